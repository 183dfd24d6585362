// Tests how a recovered store begins its own lineage, and how a restored one does.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "core/ns/namespace.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/testing/test_mirror.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

TEST(ClaimRecoveredTest, TheNextLineageGoesOn) {
  TestWorld lost(SetMirror{.on = true});
  lost.Make("/d/ /d/f=0644,alice,users,700");
  lost.Run(Create{.path = "/open", .client_name = "writer"});
  TestMirror mirror;
  mirror.Take(lost);
  TestWorld world{TestWorld::Empty{}};
  world.wall = 500;  // the clock is behind that of the lost cluster
  world.Run(mirror.Source(1));
  EXPECT_EQ(world.Run(ClaimRecovered{2, true}).code, Code::kRecoveryNotPossible);
  world.Run(AllOf(mirror));
  EXPECT_EQ(world.Run(ClaimRecovered{2, true}).code, Code::kRecoveryNotPossible);
  world.Run(FinishRecovery{true, ""});
  for (const uint16_t lineage : {0, 1, 3}) {
    EXPECT_EQ(world.Run(ClaimRecovered{lineage, true}).code, Code::kRecoveryNotPossible);
  }
  EXPECT_EQ(world.Run(ClaimRecovered{2, true, 5'000'000}).code, Code::kOk);
  EXPECT_EQ(world.ns().recovery(), RecoveryRecord());
  EXPECT_EQ(world.ns().position(), Position::Of(2, mirror.last().last));
  const MirrorRecord expected = {MirrorState::kOn, 5'000'000, mirror.last().last,
                                 mirror.last().last, mirror.chain()};
  EXPECT_EQ(world.ns().mirror().record, expected);
  EXPECT_EQ(world.Findings(), "");
  world.Reopen();
  EXPECT_EQ(world.ns().mirror().record, expected);
  EXPECT_EQ(world.ns().recovery(), RecoveryRecord());
  // The same claim again, from a leader that did not know of it.
  EXPECT_EQ(world.Run(ClaimRecovered{2, false}).code, Code::kOk);
  EXPECT_EQ(world.ns().mirror().record, expected);
  EXPECT_EQ(world.Run(mirror.Source(1)).code, Code::kRecoveryNotPossible);

  const Reply made = world.Run(Mkdirs{"/new"});
  EXPECT_EQ(made.position, Position::Of(2, mirror.last().last + 1));
  EXPECT_EQ(IdOf(world, "/new"), uint64_t{1} << 48 | 16385);
  EXPECT_EQ(std::get<FileStatus>(world.Ask(GetFileInfo{"/new"}).value).mtime, mirror.last().wall);
  mirror.Take(world);  // dies if sequence or chain do not continue
  EXPECT_EQ(mirror.last().last, made.position.sequence());
  EXPECT_EQ(mirror.rows(), world.TreeRows());
  // The writer continues with its old lease.
  const std::vector<Namespace::LeaseInfo> leases = world.ns().leases();
  ASSERT_EQ(leases.size(), 1u);
  EXPECT_EQ(leases[0].lease, 1u);
  const Reply block =
      world.Run(AddBlock{.path = "/open", .client_name = "writer", .live_data_servers = 1});
  ASSERT_EQ(block.code, Code::kOk);
  EXPECT_EQ(std::get<Block>(block.value).id >> 48, 1u);
  EXPECT_EQ(std::get<Block>(block.value).generation_stamp >> 48, 1u);
  EXPECT_EQ(world.Findings(), "");
}

TEST(ClaimRecoveredTest, WithoutAMirror) {
  const TestMirror mirror = MirrorOf("/d/");
  TestWorld world{TestWorld::Empty{}};
  world.Run(mirror.Source(6));
  world.Run(AllOf(mirror));
  world.Run(FinishRecovery{true, ""});
  EXPECT_EQ(world.Run(ClaimRecovered{7, false}).code, Code::kOk);
  EXPECT_EQ(world.ns().mirror().record, MirrorRecord{.state = MirrorState::kOff});
  world.Make("/d/f");
  EXPECT_EQ(world.ns().position(), Position::Of(7, mirror.last().last + 1));
  EXPECT_EQ(world.ns().mirror().outbox_rows, 0u);
  EXPECT_EQ(world.Findings(), "");
}

TEST(ClaimRecoveredTest, AMirrorOfNothing) {
  TestWorld world{TestWorld::Empty{}};
  world.Run(TestMirror().Source(1));
  world.Run(LoadRows{"", kRecoveryEnd, {}});
  world.Run(FinishRecovery{true, ""});
  ASSERT_EQ(world.ns().recovery().state, RecoveryState::kFinished);
  EXPECT_EQ(world.Run(ClaimRecovered{2, true}).code, Code::kOk);
  world.Run(CreateNamespace{"test"});
  TestMirror mirror;
  mirror.Take(world);
  EXPECT_EQ(mirror.rows(), world.TreeRows());
  EXPECT_EQ(mirror.last().last, 1u);
  EXPECT_EQ(world.Findings(), "");
}

TEST(BeginLineageTest, NewIdsAreDifferentAndTheMirrorIsLeft) {
  TestWorld world(SetMirror{.on = true});
  world.Make("/d/");
  const Position before = world.ns().position();
  const MirrorRecord mirror = world.ns().mirror().record;
  ASSERT_EQ(world.Run(BeginLineage{1000}).code, Code::kOk);
  EXPECT_EQ(world.ns().position(), Position::Of(2, before.sequence()));
  EXPECT_EQ(world.ns().mirror().record.state, MirrorState::kStale);
  EXPECT_EQ(world.ns().mirror().record.last, mirror.last);
  world.Make("/e/");
  EXPECT_EQ(IdOf(world, "/e"), uint64_t{1} << 48 | (16385 + 1000));
  EXPECT_EQ(world.Findings(), "");
  world.Reopen();
  EXPECT_EQ(world.ns().position().lineage(), 2);
  EXPECT_EQ(world.Tree(), "/d/ /e/");
  // No number of ids that are left out reaches the next lineage.
  ASSERT_EQ(world.Run(BeginLineage{UINT64_MAX}).code, Code::kOk);
  world.Make("/f/");
  EXPECT_EQ(IdOf(world, "/f") >> 48, 2u);
}

TEST(BeginLineageTest, NotInTheMiddleOfARecovery) {
  const TestMirror mirror = MirrorOf("/d/");
  TestWorld world{TestWorld::Empty{}};
  world.Run(mirror.Source(1));
  EXPECT_EQ(world.Run(BeginLineage{1}).code, Code::kRecoveryNotPossible);
}

// It does not matter how the commands of a recovery are distributed over entries.
TEST(ClaimRecoveredTest, AllInOneEntryWithTheFirstMutation) {
  TestMirror mirror = MirrorOf("/d/ /d/f");
  CommandBatch batch;
  batch.wall = WallMillis(2'000'000);
  for (const Operation& operation : std::vector<Operation>{
           mirror.Source(1), AllOf(mirror), Mkdirs{"/too early"}, FinishRecovery{true, ""},
           ClaimRecovered{2, true}, Mkdirs{"/new"}, Delete{"/d/f"}}) {
    batch.commands.push_back({1, Superuser(), {}, operation});
  }
  TestWorld world{TestWorld::Empty{}};
  const std::vector<Reply> replies = world.Run(batch);
  EXPECT_EQ(replies[2].code, Code::kRecoveryMode);
  EXPECT_EQ(replies[6].value, Value(Truth{true}));
  EXPECT_EQ(world.Tree(), "/d/ /new/");
  const uint64_t last = mirror.last().last;
  mirror.Take(world);
  EXPECT_EQ(mirror.last().last, last + 2);
  EXPECT_EQ(mirror.rows(), world.TreeRows());
  EXPECT_EQ(world.Findings(), "");
}

// The same for the decision about a mirror, together with the first mutation.
TEST(SetMirrorTest, InOneEntryWithTheFirstMutation) {
  CommandBatch batch;
  batch.wall = WallMillis(2'000'000);
  for (const Operation& operation :
       std::vector<Operation>{SetMirror{.on = true}, CreateNamespace{"test"}, Mkdirs{"/d"}}) {
    batch.commands.push_back({1, Superuser(), {}, operation});
  }
  TestWorld world{TestWorld::Empty{}};
  world.Run(batch);
  TestMirror mirror;
  mirror.Take(world);
  EXPECT_EQ(mirror.last().last, 2u);
  EXPECT_EQ(mirror.rows(), world.TreeRows());
}

}  // namespace
}  // namespace jfs::ns
