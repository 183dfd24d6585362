// Rows with the extension prefix take the same paths as those with a letter.
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/ns/rows/keys.h"
#include "core/ns/rows/mirror_record.h"
#include "core/ns/rows/rows.h"
#include "core/ns/testing/test_mirror.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr InodeId kInode = 16386;

// Recovers `world` from a mirror that also has this row.
void RecoverWith(const std::string& key, TestWorld* world) {
  const TestMirror mirror = MirrorOf("/d/");
  LoadRows rows = AllOf(mirror);
  rows.rows.push_back({key, "value"});
  world->Run(mirror.Source(1));
  world->Run(rows);
  world->Run(FinishRecovery{.ok = true});
}

class ExtensionRowTest : public testing::Test {
 protected:
  void SetUp() override {
    RecoverWith(key_, &world_);
    ASSERT_EQ(world_.ns().recovery().state, RecoveryState::kFinished);
    ASSERT_EQ(world_.Run(ClaimRecovered{.lineage = 2, .mirror_on = true}).code, Code::kOk);
  }

  void Overwrite(const std::string& key) {
    kv::WriteBatch batch;
    batch.Put(key, "other");
    ASSERT_TRUE(world_.store().Write(batch).ok());
  }

  std::vector<std::string> MirroredKeys(const std::string& after, InodeId before) {
    std::vector<std::string> keys;
    const auto note = [&keys](std::string_view key, std::string_view) {
      keys.emplace_back(key);
      return true;
    };
    EXPECT_TRUE(VisitMirroredRows(world_.store(), after, before, note).ok());
    return keys;
  }

  const std::string key_ = PrefixOf(Prefix::kReserved, kInode);
  TestWorld world_{TestWorld::Empty{}};
};

TEST_F(ExtensionRowTest, IsRecovered) {
  world_.Reopen();
  EXPECT_EQ(world_.store().contents().at(key_), "value");
  EXPECT_EQ(world_.Findings(), "");
}

TEST_F(ExtensionRowTest, IsInTheStateHash) {
  Overwrite(key_);
  EXPECT_THAT(world_.Findings(), HasSubstr("hash"));
}

TEST_F(ExtensionRowTest, IsInTheScanOfABackfill) {
  const std::vector<std::string> all = MirroredKeys("", 0);
  ASSERT_EQ(all.back(), key_);
  EXPECT_EQ(MirroredKeys(all[all.size() - 2], 0), std::vector{key_});
  EXPECT_THAT(MirroredKeys("", kInode + 1), Contains(key_));
  EXPECT_THAT(MirroredKeys("", kInode), Not(Contains(key_)));
}

TEST_F(ExtensionRowTest, ItsChangesAreInTheOutbox) {
  kv::WriteBatch batch;
  uint64_t hash = 0;
  EntryChanges changes(&world_.store());
  RowWriter(&batch, &hash, &changes).Replace(key_, RowHash(key_, "value"), "other");
  EXPECT_EQ(changes.Take(), (std::vector<outbox::RowChange>{{key_, "value", "other"}}));
}

TEST_F(ExtensionRowTest, AnUnknownKindIsNotSkipped) {
  for (const std::string key : {"~", "~\xff"}) {
    Overwrite(key);
    EXPECT_THAT(world_.Findings(), HasSubstr("row " + KeyText(key) + " cannot be decoded"));
    TestWorld recovered{TestWorld::Empty{}};
    RecoverWith(key, &recovered);
    EXPECT_EQ(recovered.ns().recovery().state, RecoveryState::kFailed);
  }
}

}  // namespace
}  // namespace jfs::ns
