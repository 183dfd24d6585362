#include "core/node/raft/raft_storage.h"

#include <optional>
#include <utility>

#include "gtest/gtest.h"

#include "core/log/testing/memory_disk.h"
#include "core/node/testing/parts.h"

namespace jfs::node {
namespace {

class RaftStorageTest : public testing::Test {
 protected:
  RaftStorageTest() {
    log::Recovery recovery(
        {.identity = {NodeId(1), Incarnation(7)}, .segment_bytes = 64 << 10, .block_bytes = 512});
    for (log::RecoveryOutput step = recovery.Start(); !step.finished;) {
      disk_.Submit(std::move(step.requests));
      step = recovery.Step(disk_.CompleteOne(0));
    }
    storage_.emplace(config_, &recovery, raft::Recovered{});
  }

  // Orders entry `n`, with token `n`.
  void Persist(uint64_t n) {
    const raft::Persist order{.token = raft::PersistToken(n),
                              .entries = {{raft::Term(1), raft::LogIndex(n)}}};
    EXPECT_TRUE(storage_->Persist(Micros(5), order, &out_).durable.empty());
  }

  RaftStorage::Completions RunDisk() {
    RaftStorage::Completions all;
    while (true) {
      disk_.Submit(std::exchange(out_.disk, {}));
      if (disk_.under_way().empty()) return all;
      const RaftStorage::Completions done = storage_->OnDiskDone(disk_.CompleteOne(0), &out_);
      all.durable.insert(all.durable.end(), done.durable.begin(), done.durable.end());
      all.reads.insert(all.reads.end(), done.reads.begin(), done.reads.end());
      all.error.Update(done.error);
    }
  }

  const Config config_ = FirstOfThree();
  log::MemoryDisk disk_{512};
  Output out_;
  std::optional<RaftStorage> storage_;
};

TEST_F(RaftStorageTest, MessagesWaitForTheirOwnOrder) {
  for (uint64_t n = 1; n <= 2; ++n) {
    Persist(n);
    EXPECT_TRUE(storage_->Hold(raft::PersistToken(n), {{.to = NodeId(n)}}).empty());
  }
  const RaftStorage::Completions done = RunDisk();
  ASSERT_EQ(done.durable.size(), 2u);
  for (const raft::Durable& durable : done.durable) {
    const auto released = storage_->Release(durable.token);
    ASSERT_EQ(released.size(), 1u);
    EXPECT_EQ(released[0].to.value, durable.last.value);
  }
  EXPECT_EQ(storage_->Hold(raft::PersistToken(2), {{.to = NodeId(3)}}).size(), 1u);
}

TEST_F(RaftStorageTest, RaftDoesNotHearOfAReset) {
  EXPECT_TRUE(storage_->Reset({raft::LogIndex(4), raft::Term(1)}, &out_).error.ok());
  Persist(5);
  const RaftStorage::Completions done = RunDisk();
  ASSERT_EQ(done.durable.size(), 1u);
  EXPECT_EQ(done.durable[0].last, raft::LogIndex(5));
}

TEST_F(RaftStorageTest, AnIdleLogGetsOneWatermark) {
  Persist(1);
  RunDisk();
  EXPECT_EQ(storage_->watermark_due(), Micros(5) + config_.idle_watermark_delay);
  storage_->WriteWatermark(storage_->watermark_due(), &out_);
  RunDisk();
  EXPECT_EQ(storage_->watermark_due(), kNever);
}

TEST_F(RaftStorageTest, ReadingACorruptEntryIsFatal) {
  Persist(1);
  RunDisk();
  const raft::ReadLog order{NodeId(2), {raft::LogIndex(1), raft::LogIndex(2)}, 1000};
  storage_->Read(order, &out_);
  EXPECT_EQ(RunDisk().reads.at(0).entries.size(), 1u);
  for (auto& [name, bytes] : disk_.files()) bytes.assign(bytes.size(), 'x');
  storage_->Read(order, &out_);
  const RaftStorage::Completions done = RunDisk();
  EXPECT_TRUE(absl::IsDataLoss(done.error));
  EXPECT_TRUE(done.reads.empty());
}

}  // namespace
}  // namespace jfs::node
