#include "core/ns/tree/subtree_check.h"

#include <optional>
#include <string>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

// Changes the tree below /t at random, mostly in ways that leave alice her rights.
void ChangeAtRandom(Random& random, TestWorld* world) {
  const auto path = [&] {
    std::string made = "/t";
    for (uint64_t depth = 1 + random.Below(3); depth > 0; --depth) {
      made += jfs::Concat("/", random.Below(3));
    }
    return made;
  };
  const uint64_t kind = random.Below(40);
  if (kind < 16) {
    world->Run(Mkdirs{.path = path(), .create_parent = true}, User("alice"));
  } else if (kind < 22) {
    world->Run(ImportFile{.path = path()}, User("alice"));
  } else if (kind < 30) {
    world->Run(Rename{path(), path()});
  } else if (kind < 32) {
    world->Run(Delete{path(), true});
  } else if (kind < 37) {
    constexpr uint16_t kModes[] = {0700, 0777, 01777, 01777, 0300};
    world->Run(SetPermission{path(), kModes[random.Below(5)]});
  } else {
    world->Run(SetOwner{.path = path(), .user = "bob"});
  }
}

TEST(SubtreeCheckTest, SlicesOfAChangingTreeGiveTheVerdictOfItsLastState) {
  int denied = 0, survived = 0, restarted = 0;
  for (uint64_t seed = 1; seed <= 3000; ++seed) {
    Random random(seed);
    TestWorld world;
    world.Make("/t/=0700,alice");
    for (int i = 0; i < 25; ++i) ChangeAtRandom(random, &world);
    const SubtreeCheck fresh(static_cast<SubtreeCheck::Kind>(seed % 3), User("alice"),
                             IdOf(world, "/t"));
    const DirectoryTree& tree = world.ns().tree();
    SubtreeCheck check = fresh;
    std::optional<SubtreeVerdict> verdict;
    world.ns().TakeChanges(/*watch=*/true);
    while (!(verdict = *check.Advance(tree, world.store(), 1)).has_value()) {
      ChangeAtRandom(random, &world);
      const bool valid = *check.Survives(tree, world.store(), world.ns().TakeChanges(true));
      if (!valid) check.Restart();
      ++(valid ? survived : restarted);
    }
    ASSERT_EQ(verdict, *SubtreeCheck(fresh).Advance(tree, world.store(), UINT64_MAX)) << seed;
    denied += verdict->denied != 0 ? 1 : 0;
  }
  EXPECT_GT(denied, 500);
  EXPECT_LT(denied, 2500);
  EXPECT_GT(restarted, 200);
  EXPECT_GT(survived, 5 * restarted);
}

TEST(SubtreeCheckTest, ACorruptNameRepeatsNoPage) {
  using enum SubtreeCheck::Kind;
  for (const char* const name : {"", "0", "z"}) {
    for (int corrupt = 10; corrupt < 50; ++corrupt) {
      TestWorld world;
      world.Make("/t/=0700,alice");
      for (int i = 10; i < 50; ++i) world.Make(jfs::Concat("/t/", i, "/=0700,alice"));
      const InodeId top = IdOf(world, "/t");
      const std::string key = DirectoryKey(IdOf(world, jfs::Concat("/t/", corrupt)));
      DirectoryRecord record;
      ASSERT_TRUE(DecodeRecord(world.store().contents().at(key), &record));
      record.name = name;
      world.ReplaceRow(key, EncodeRecord(record));
      world.Reopen();
      for (const SubtreeCheck::Kind kind : {kRemove, kSummary}) {
        const auto verdict =
            SubtreeCheck(kind, User("alice"), top).Advance(world.ns().tree(), world.store(), 1000);
        EXPECT_TRUE(!verdict.ok() || verdict->has_value()) << corrupt << " as '" << name << "'";
      }
    }
  }
}

TEST(SubtreeCheckTest, ACommandWithoutAVerdictChecksOnlySoMuch) {
  TestWorld world;
  world.Make("/p/=0777 /p/t/=0755,alice");
  for (uint64_t i = 0; i <= SubtreeCheck::kMaxRowsInCommand; ++i) {
    world.Run(Mkdirs{.path = jfs::Concat("/p/t/", i)}, User("alice"));
  }
  const CallId call{.client = "0123456789abcdef", .call = 1};
  EXPECT_EQ(world.Run(Delete{"/p/t", true}, User("alice"), call).code, Code::kSubtreeNotChecked);
  EXPECT_EQ(world.Run(Delete{"/p/t", true, {IdOf(world, "/p")}}, User("alice"), call).code,
            Code::kSubtreeNotChecked)
      << "the verdict is about another directory";
  EXPECT_EQ(world.Run(Delete{"/p/t", true, {IdOf(world, "/p/t")}}, User("alice"), call).code,
            Code::kOk);
}

}  // namespace
}  // namespace jfs::ns
