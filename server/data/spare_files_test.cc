#include "core/data_node/replicas/spare_files.h"

#include <filesystem>

#include "gtest/gtest.h"

#include "core/data_node/replicas/replica_map.h"
#include "os/testing/temporary_directory.h"
#include "server/data/posix_disk.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/thread_env.h"

namespace jfs::data_server {
namespace {

class SpareFilesTest : public testing::Test {
 protected:
  void Write(ns::BlockId id, size_t bytes) {
    blocks::OpenBlock block = {.file_id = 5, .id = id, .generation_stamp = 1001, .volume = 7};
    blocks::ReplicaMap::Claim claim = Take(id);
    ASSERT_EQ(claim.Create(block, bytes, /*hidden=*/false), absl::OkStatus());
    ASSERT_EQ(Append(RandomBytes(bytes, id), &block, &claim.files()), absl::OkStatus());
    claim.Publish(block);
    EXPECT_TRUE(claim.files().Check().value() == block);
  }
  blocks::ReplicaMap::Claim Take(ns::BlockId id) { return blocks_->Take(id).value(); }
  void Store(ns::BlockId id) { Take(id).Remove(10); }
  size_t CountSpares() const {
    size_t count = 0;
    for (const auto& file : std::filesystem::directory_iterator(directory_.path())) {
      count += file.path().extension() == ".spare";
    }
    return count;
  }

  const os::TemporaryDirectory directory_;
  ThreadEnv env_;
  const std::unique_ptr<PosixDisk> disk_ = PosixDisk::Lock(directory_.path()).value();
  std::unique_ptr<blocks::ReplicaMap> blocks_ =
      blocks::ReplicaMap::Open(&env_, {disk_.get()}, 0).value();
};

TEST_F(SpareFilesTest, ABlockWithASpareFileSurvivesARestart) {
  Write(1, 9000);
  Store(1);
  EXPECT_EQ(CountSpares(), 1u);
  Write(2, 700);
  EXPECT_EQ(CountSpares(), 0u);
  blocks_->Close();
  blocks_ = blocks::ReplicaMap::Open(&env_, {disk_.get()}, 0).value();
  EXPECT_EQ(blocks_->Look(2).value().value().block.bytes, 700u);
  EXPECT_FALSE(blocks_->Look(1).value().has_value());
}

TEST_F(SpareFilesTest, AReaderKeepsItsChecksums) {
  Write(1, 9000);
  const blocks::Replica view = blocks_->Look(1).value().value();
  Store(1);
  Write(2, 700);
  EXPECT_TRUE(view.files->Check().value() == view.block);
}

TEST_F(SpareFilesTest, AFileNeverServesOneBlockTwice) {
  Write(1, 700);
  Store(1);
  Write(1, 700);
  EXPECT_EQ(CountSpares(), 1u);
}

TEST_F(SpareFilesTest, TheNameOfOneThatAScanHasRemovedIsNotUsedAgain) {
  Write(1, 700);
  Store(1);
  ASSERT_TRUE(blocks::ReplicaFiles::List(disk_.get()).ok());
  Write(1, 700);
  Store(1);
  Write(2, 700);
  blocks_ = blocks::ReplicaMap::Open(&env_, {disk_.get()}, 0).value();
  EXPECT_EQ(blocks_->Look(2).value().value_or(blocks::Replica()).block.bytes, 700u);
}

TEST_F(SpareFilesTest, FewAreKeptAndNoneAfterTheEnd) {
  for (ns::BlockId id = 1; id <= 50; ++id) Write(id, 1);
  for (ns::BlockId id = 1; id <= 50; ++id) Store(id);
  EXPECT_EQ(CountSpares(), 32u);
  blocks_->Close();
  EXPECT_EQ(CountSpares(), 0u);
}

TEST_F(SpareFilesTest, AStartRemovesThemAndNobodyMissesThem) {
  Write(1, 700);
  Store(1);
  EXPECT_TRUE(blocks::ReplicaFiles::List(disk_.get()).value().empty());
  EXPECT_EQ(CountSpares(), 0u);
  Write(2, 700);
}

}  // namespace
}  // namespace jfs::data_server
