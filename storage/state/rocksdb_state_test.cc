#include "storage/state/rocksdb_state.h"

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "gtest/gtest.h"
#include "rocksdb/env.h"
#include "rocksdb/file_system.h"
#include "rocksdb/perf_context.h"

#include "core/kv/state_store.h"
#include "core/kv/write_batch.h"
#include "storage/state/state_files.h"
#include "storage/state/testing/dropping_file_system.h"
#include "storage/state/testing/state_model.h"

namespace jfs::storage {
namespace {

// Refuses to create files after it is told so. Then flushes fail. It can also make them wait.
class FailingFileSystem : public rocksdb::FileSystemWrapper {
 public:
  explicit FailingFileSystem(const std::shared_ptr<rocksdb::FileSystem>& below)
      : FileSystemWrapper(below) {}
  const char* Name() const override { return "FailingFileSystem"; }
  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* context) override {
    stalled.wait(true);
    if (failing) return rocksdb::IOStatus::IOError("planted");
    return FileSystemWrapper::NewWritableFile(path, options, file, context);
  }
  void GoOn() {
    stalled = false;
    stalled.notify_all();
  }
  std::atomic<bool> failing = false, stalled = false;
};

class RocksdbStateTest : public testing::Test {
 protected:
  void SetUp() override {
    auto disk = std::make_shared<DroppingFileSystem>();
    ASSERT_TRUE(StateFiles(disk).MakeDirectory("/state").ok());
    files_ = std::make_shared<FailingFileSystem>(disk);
    env_ = rocksdb::NewCompositeEnv(files_);
    absl::StatusOr<std::unique_ptr<RocksdbState>> opened =
        RocksdbState::Open(StateModel::Options(env_.get()), "/state/db", /*create=*/true);
    ASSERT_TRUE(opened.ok()) << opened.status();
    state_ = *std::move(opened);
  }

  absl::Status Put(const std::string& key, const std::string& value) {
    kv::WriteBatch batch;
    batch.Put(key, value);
    return state_->Write(batch);
  }
  std::string Get(const std::string& key) {
    std::string value;
    bool found = false;
    const absl::Status status = state_->Get(key, &value, &found);
    return !status.ok() ? "error" : found ? value : "nothing";
  }
  std::vector<std::string> TableFiles() {
    const std::vector<std::string> names = *StateFiles(files_).List("/state/db");
    std::vector<std::string> tables;
    for (const std::string& name : names) {
      if (name.ends_with(".sst")) tables.push_back("/state/db/" + name);
    }
    return tables;
  }

  std::shared_ptr<FailingFileSystem> files_;
  std::unique_ptr<rocksdb::Env> env_;
  std::unique_ptr<RocksdbState> state_;
};

TEST_F(RocksdbStateTest, WhatIsBufferedIsThereForReadersAndWalks) {
  ASSERT_TRUE(Put("a", "1").ok());
  ASSERT_TRUE(state_->Flush().ok());
  ASSERT_TRUE(Put("a", "2").ok());
  ASSERT_TRUE(Put("b", "3").ok());
  kv::WriteBatch batch;
  batch.Delete("a");
  ASSERT_TRUE(state_->Write(batch).ok());
  EXPECT_EQ(Get("a"), "nothing");
  EXPECT_EQ(Get("b"), "3");
  const std::unique_ptr<kv::Iterator> all = state_->Scan("", "~");
  ASSERT_TRUE(all->Valid());
  EXPECT_EQ(all->key(), "b");
  all->Next();
  EXPECT_FALSE(all->Valid());
}

TEST_F(RocksdbStateTest, RowsThatWereReadAheadDoNotHideLaterChanges) {
  constexpr int kRows = 2000;
  const auto key = [](int i) { return "directory-" + std::to_string(kRows + i); };
  for (int i = 0; i < kRows; ++i) ASSERT_TRUE(Put(key(i), "old").ok());
  ASSERT_TRUE(state_->Flush().ok());
  for (int i = 0; i < 1000; ++i) ASSERT_EQ(Get(key(i)), "old");
  // More deletions than a read ahead skips.
  kv::WriteBatch batch;
  batch.Put(key(1000), "new");
  for (int i = 1001; i < 1500; ++i) batch.Delete(key(i));
  ASSERT_TRUE(state_->Write(batch).ok());
  EXPECT_EQ(Get(key(1000)), "new");
  ASSERT_TRUE(state_->Flush().ok());
  EXPECT_EQ(Get(key(1000)), "new");
  for (int i = 1001; i < kRows; ++i) {
    ASSERT_EQ(Get(key(i)), i < 1500 ? "nothing" : "old");
    ASSERT_EQ(state_->Scan(key(i), key(i + 1))->Valid(), i >= 1500);
  }
}

TEST_F(RocksdbStateTest, OnlyTheFirstScanStepsOverTheTombstonesOfAFile) {
  constexpr uint64_t kRows = 1000;
  const auto key = [](uint64_t i) { return "directory-" + std::to_string(kRows + i); };
  ASSERT_TRUE(Put(key(kRows), "stays").ok());
  ASSERT_TRUE(state_->Flush().ok());
  kv::WriteBatch batch;
  for (uint64_t i = 0; i < kRows; ++i) batch.Delete(key(i));
  ASSERT_TRUE(state_->Write(batch).ok());
  ASSERT_TRUE(state_->Flush().ok());
  const auto tombstones_before = [&](const std::string& first) {
    rocksdb::get_perf_context()->Reset();
    EXPECT_EQ(state_->Scan("d", "e")->key(), first);
    return rocksdb::get_perf_context()->internal_delete_skipped_count;
  };
  EXPECT_GE(tombstones_before(key(kRows)), kRows);
  EXPECT_EQ(tombstones_before(key(kRows)), 0);
  ASSERT_TRUE(Put(key(500), "new").ok());
  EXPECT_EQ(tombstones_before(key(500)), 1) << "that of the row itself";
}

TEST_F(RocksdbStateTest, AfterAFailedWriteNobodyReadsTheStateBeforeIt) {
  ASSERT_TRUE(Put("a", "1").ok());
  ASSERT_TRUE(state_->Flush().ok());
  files_->failing = true;
  ASSERT_TRUE(Put("a", "2").ok());
  EXPECT_FALSE(state_->Flush().ok());
  EXPECT_EQ(Get("a"), "error");
  EXPECT_FALSE(Put("b", "4").ok());
  EXPECT_FALSE(state_->Scan("", "~")->status().ok());
  state_->Abandon();
}

TEST_F(RocksdbStateTest, TheNewestOfSeveralBuffersDecides) {
  const std::string filler(StateModel::Options(nullptr).write_buffer_bytes, 'x');
  ASSERT_TRUE(Put("a", "in a file").ok());
  ASSERT_TRUE(Put("b", "in a file").ok());
  ASSERT_TRUE(state_->Flush().ok());
  files_->stalled = true;
  for (const char* value : {"older", "newer"}) {
    kv::WriteBatch batch;
    batch.Put("a", value);
    batch.Delete("b");
    batch.Put("filler", filler);
    EXPECT_TRUE(state_->Write(batch).ok());
  }
  EXPECT_EQ(Get("a"), "newer");
  EXPECT_EQ(Get("b"), "nothing");
  const std::unique_ptr<kv::Iterator> rows = state_->Scan("a", "c");
  // The buffers go to RocksDB in the middle of the scan.
  files_->GoOn();
  ASSERT_TRUE(state_->Flush().ok());
  ASSERT_TRUE(rows->Valid());
  EXPECT_EQ(rows->value(), "newer");
  rows->Next();
  EXPECT_FALSE(rows->Valid());
  EXPECT_EQ(Get("a"), "newer");
}

TEST_F(RocksdbStateTest, WritesWaitForAStalledDisk) {
  const std::string filler(StateModel::Options(nullptr).write_buffer_bytes, 'x');
  files_->stalled = true;
  std::atomic<int> written = 0;
  std::thread writer([&] {
    for (; written < 100; ++written) EXPECT_TRUE(Put(std::to_string(written), filler).ok());
  });
  while (written < 4) std::this_thread::yield();
  // Time for a store without a limit to go on. A slow machine makes the test weaker, not wrong.
  std::this_thread::sleep_for(std::chrono::milliseconds(100));
  EXPECT_EQ(written, 4);
  files_->GoOn();
  writer.join();
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(Get(std::to_string(i)) == filler) << i;
}

TEST_F(RocksdbStateTest, FlushesWaitForCompactions) {
  // Takes every thread for compactions. The flag outlives the test, as the threads do.
  static std::atomic<bool> busy;
  busy = true;
  for (int i = 0; i < env_->GetBackgroundThreads(rocksdb::Env::LOW); ++i) {
    env_->Schedule([](void*) { busy.wait(true); }, nullptr, rocksdb::Env::LOW);
  }
  std::atomic<int> flushed = 0;
  std::thread writer([&] {
    for (; flushed < 60; ++flushed) EXPECT_TRUE(Put("a", "1").ok() && state_->Flush().ok());
  });
  // The first file goes to the last level.
  while (flushed < 37) std::this_thread::yield();
  std::this_thread::sleep_for(std::chrono::milliseconds(100));
  EXPECT_EQ(flushed, 37);
  busy = false;
  busy.notify_all();
  writer.join();
}

// RocksDB gives the file a second name, and then removes the first one. A crash can come between.
TEST_F(RocksdbStateTest, ALeftOverNameOfATableFileDoesNoHarm) {
  ASSERT_TRUE(Put("a", "1").ok());
  state_.reset();
  const std::string table = TableFiles().at(0);
  ASSERT_TRUE(files_->LinkFile(table, "/state/db/incoming", {}, nullptr).ok());
  const absl::StatusOr<uint32_t> before = StateFiles(files_).Checksum(table);
  state_ = *RocksdbState::Open(StateModel::Options(env_.get()), "/state/db", /*create=*/false);
  ASSERT_TRUE(Put("b", "2").ok());
  ASSERT_TRUE(state_->Flush().ok());
  EXPECT_EQ(StateFiles(files_).Checksum(table), before);
  EXPECT_EQ(Get("a"), "1");
}

TEST_F(RocksdbStateTest, StartsLeaveNoFilesBehind) {
  const auto restart = [&] {
    for (int i = 0; i < 5; ++i) {
      state_.reset();
      state_ = *RocksdbState::Open(StateModel::Options(env_.get()), "/state/db", /*create=*/false);
    }
    return StateFiles(files_).List("/state/db")->size();
  };
  const size_t files = restart();
  EXPECT_EQ(restart(), files);
}

TEST_F(RocksdbStateTest, TableFilesInEachOthersPlaceAreNoticed) {
  for (const char* value : {"1", "2"}) {
    ASSERT_TRUE(Put("a", value).ok());
    ASSERT_TRUE(state_->Flush().ok());
  }
  state_.reset();
  const std::vector<std::string> tables = TableFiles();
  ASSERT_EQ(tables.size(), 2u);
  const StateFiles io(files_);
  ASSERT_EQ(io.Size(tables[0]), io.Size(tables[1]));
  ASSERT_TRUE(io.Rename(tables[0], "/state/aside").ok());
  ASSERT_TRUE(io.Rename(tables[1], tables[0]).ok());
  ASSERT_TRUE(io.Rename("/state/aside", tables[1]).ok());
  const absl::Status opened =
      RocksdbState::Open(StateModel::Options(env_.get()), "/state/db", /*create=*/false).status();
  EXPECT_TRUE(absl::IsDataLoss(opened)) << opened;
}

}  // namespace
}  // namespace jfs::storage
