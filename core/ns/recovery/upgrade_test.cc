#include "core/ns/recovery/upgrade.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "core/ns/api/cluster_version.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/tables/index_builder.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

uint64_t FeatureLevelIn(const TestWorld& world) {
  SchemaRecord schema;
  EXPECT_TRUE(DecodeRecord(world.store().contents().at(MetaKey(MetaRow::kSchema)), &schema));
  return schema.feature_level;
}

// Gives the state the two numbers of another release.
void PretendRelease(TestWorld* world, uint64_t feature_level, uint64_t version) {
  world->ReplaceRow(MetaKey(MetaRow::kSchema),
                    EncodeRecord(SchemaRecord{.feature_level = feature_level}));
  world->ReplaceRow(MetaKey(MetaRow::kLimits), EncodeRecord(SetLimits{.version = version}));
}

void DropIndexes(TestWorld* world) {
  kv::WriteBatch batch;
  batch.Delete(kSummaryKey);
  ASSERT_TRUE(world->store().Write(batch).ok());
}

void ExpectRefusedUnchanged(TestWorld* world, const std::string& advice) {
  DropIndexes(world);
  const kv::MemoryStore::Map before = world->store().contents();
  for (const absl::Status& status :
       {EnsureIndexes(&world->store()), Namespace::Open(world->store(), {}).status()}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
    EXPECT_THAT(std::string(status.message()), testing::HasSubstr(advice));
  }
  EXPECT_EQ(world->store().contents(), before);
}

TEST(ClusterVersionTest, ANewStateHasTheNewest) {
  TestWorld world{TestWorld::Empty{}};
  EXPECT_EQ(world.ns().cluster_version(), std::nullopt);
  world.Run(SetLimits{});
  world.Reopen();
  EXPECT_EQ(world.ns().cluster_version(), kNewestVersion);
  EXPECT_EQ(FeatureLevelIn(world), kNewestVersion);
}

TEST(ClusterVersionTest, ItRisesWithTheFinalizationAndNeverFalls) {
  TestWorld world{TestWorld::Empty{}};
  world.Run(SetLimits{.version = kVersion040});
  world.Run(CreateNamespace{"test"});
  world.Make("/d/ /d/f");
  EXPECT_EQ(world.Run(FinalizeUpgrade{}, User("alice")).code, Code::kSuperuserRequired);
  world.Reopen();
  EXPECT_EQ(world.ns().cluster_version(), kVersion040);
  EXPECT_EQ(FeatureLevelIn(world), kFeatureLevel040);

  EXPECT_EQ(world.Run(FinalizeUpgrade{}).code, Code::kOk);
  world.Run(SetLimits{.max_name_bytes = 9, .version = kVersion040});
  world.Run(FinalizeUpgrade{kVersion040});
  world.Reopen();
  EXPECT_EQ(world.ns().limits().max_name_bytes, 9u);
  EXPECT_EQ(world.ns().cluster_version(), kNewestVersion);
  EXPECT_EQ(FeatureLevelIn(world), kNewestVersion);
  EXPECT_EQ(world.Findings(), "");
}

TEST(ClusterVersionTest, AStateFromBeforeAFinalized040IsRefusedUnchanged) {
  for (const uint64_t feature_level : {1, 9, 14, 16}) {
    TestWorld world;
    PretendRelease(&world, feature_level, 1);
    ExpectRefusedUnchanged(&world, "hdfs dfsadmin -finalizeUpgrade");
  }
}

TEST(ClusterVersionTest, AStateOfALaterReleaseIsRefusedUnchanged) {
  TestWorld world;
  PretendRelease(&world, kNewestVersion + 1, kNewestVersion + 1);
  ASSERT_TRUE(UpgradeBackup(&world.store()).ok());
  ExpectRefusedUnchanged(&world, "start the newer version again");
}

TEST(UpgradeBackupTest, ABackupOfAnyEarlierReleaseGetsTheNewestVersion) {
  const struct {
    uint64_t feature_level, version;
    bool indexed;
  } backups[] = {{1, 0, false}, {9, 1, false}, {11, 1, true}, {17, kVersion040, true}};
  for (const auto& backup : backups) {
    SCOPED_TRACE(backup.feature_level);
    TestWorld world;
    world.Make("/d/ /d/f");
    const uint64_t hash = world.ns().state_hash();
    PretendRelease(&world, backup.feature_level, backup.version);
    if (!backup.indexed) DropIndexes(&world);

    ASSERT_TRUE(UpgradeBackup(&world.store()).ok());
    EXPECT_EQ(ReadSummary(world.store())->has_value(), backup.indexed);
    ASSERT_TRUE(EnsureIndexes(&world.store()).ok());
    world.Reopen();
    EXPECT_EQ(world.ns().state_hash(), hash);
    EXPECT_EQ(world.Run(BeginLineage{7}).code, Code::kOk);
    EXPECT_EQ(world.ns().cluster_version(), kNewestVersion);
    EXPECT_EQ(world.Tree(), "/d/ /d/f");
    EXPECT_EQ(world.Findings(), "");
  }
}

}  // namespace
}  // namespace jfs::ns
