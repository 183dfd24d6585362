#include <algorithm>
#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/random.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/data_client.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"

// Blocks that are written, interrupted, shortened and continued in any order, and by many clients.
namespace jfs::data_server {
namespace {

using transfer::WriteStage;

// The client of one file with one block. It knows what the block must have.
class Life {
 public:
  Life(TestServer* server, uint64_t seed) : server_(server), random_(seed) {}

  // Does one thing that a client may do at this moment.
  void Step() {
    const uint64_t choice = random_.Below(10);
    if (stored_) {
      return choice < 3 ? Read() : Append();
    }
    if (writing_ == nullptr) return choice < 2 ? Read() : GoOn(choice < 5);
    if (choice < 5) return Write();
    if (choice < 6) return Read();
    if (choice < 8) return Finish();
    Break();
  }
  // Nobody hears of the server for a moment.
  void Break() {
    if (writing_ == nullptr) return;
    // This may arrive or not.
    Produce();
    (void)writing_->Send({.offset = acked_, .sequence = 1000, .sync = random_.Chance(1, 3)},
                         std::string_view(data_).substr(acked_));
    writing_.reset();
  }
  // Ends the block, and compares it.
  void End() {
    while (!stored_ && !testing::Test::HasFailure()) writing_ == nullptr ? GoOn(true) : Finish();
    const auto stored = server_->FindStored(block_);
    ASSERT_TRUE(stored.ok()) << stored.status();
    EXPECT_TRUE(stored->data == data_) << stored->data.size() << " bytes, not " << data_.size();
  }

 private:
  // Makes new data, unless some has to be sent again.
  void Produce() {
    if (data_.size() == acked_) data_ += RandomBytes(random_.Below(1500), random_.Next());
  }
  void Begin(WriteStage stage) {
    transfer::WriteBlock request = WriteRequest(block_, stage);
    request.min_bytes = acked_;
    request.max_bytes = data_.size();
    if (stage != WriteStage::kCreate && random_.Chance(1, 2)) {
      RaiseStamp(&block_, &request);
    }
    writing_ = std::make_unique<BlockWriting>(server_->data_port(), request);
    ASSERT_EQ(writing_->Begin(), absl::OkStatus()) << acked_ << " to " << data_.size();
    if (stage == WriteStage::kStreamingRecovery || stage == WriteStage::kCloseRecovery)
      server_->masters().UpdatePipeline(block_.id, block_.generation_stamp, server_->id());
    block_.open = true;
    begun_ = true;
  }
  void GoOn(bool close) {
    if (!begun_) return Begin(WriteStage::kCreate);
    if (!close || acked_ != data_.size()) return Begin(WriteStage::kStreamingRecovery);
    Begin(WriteStage::kCloseRecovery);
    writing_.reset();
    stored_ = true;
  }
  void Write() {
    Produce();
    const uint64_t begin = random_.Chance(1, 4) ? acked_ / 512 * 512 : acked_;
    ASSERT_EQ(writing_->WriteAt(begin, std::string_view(data_).substr(begin), random_.Chance(1, 5)),
              absl::OkStatus());
    acked_ = data_.size();
  }
  void Finish() {
    Write();
    const bool refused = random_.Chance(1, 5), lost = !refused && random_.Chance(1, 5);
    if (refused) server_->masters().Refuse("storeBlock", "not now");
    if (lost) server_->masters().LoseAnswers("storeBlock");
    const absl::Status finished = writing_->Finish();
    server_->masters().Allow("storeBlock");
    EXPECT_EQ(finished.ok(), !refused && !lost) << finished;
    writing_.reset();
    // If the answer was lost, the masters may close the file. The server still has the block then.
    stored_ = finished.ok() || (lost && random_.Chance(1, 2));
    if (stored_ || !lost) return;
    // Or the client recovers its pipeline, which names this server again.
    ns::BlockState state = server_->masters().block(block_.id);
    state.writers = server_->id();
    server_->masters().SetBlock(state);
  }
  // Asks the masters where the block is now.
  void Locate() {
    const auto stored = server_->FindStored(block_);
    ASSERT_TRUE(stored.ok()) << stored.status();
    EXPECT_TRUE(stored->data == data_);
    block_.object = stored->object;
    block_.bytes = data_.size();
    block_.open = false;
  }
  void Append() {
    Locate();
    if (random_.Chance(1, 3)) data_.resize(random_.Below(data_.size() + 1));
    block_.bytes = acked_ = data_.size();
    server_->Reopen(&block_);
    stored_ = false;
    Begin(WriteStage::kAppend);
  }
  void Read() {
    if (acked_ == 0) return;
    if (stored_) Locate();
    const uint64_t offset = random_.Below(acked_);
    const uint64_t length = random_.Between(1, acked_ - offset);
    DataClient client(server_->data_port());
    const auto got = ReadRange(ReadRequest(block_, offset, length), &client);
    ASSERT_TRUE(got.ok()) << got.status();
    EXPECT_TRUE(*got == data_.substr(offset, length)) << offset << " " << length;
  }

  TestServer* const server_;
  Random random_;
  ClientBlock block_ = server_->NewBlock();
  std::unique_ptr<BlockWriting> writing_;
  bool begun_ = false, stored_ = false;
  std::string data_;    // that was sent
  uint64_t acked_ = 0;  // of it
};

TEST(RandomLifeTest, NothingAcknowledgedIsEverLost) {
  TestServer server;
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    SCOPED_TRACE(Concat("seed ", seed));
    Random random(seed);
    ASSERT_EQ(server.Serve(), absl::OkStatus());
    Life life(&server, seed);
    for (int i = 0; i < 25; ++i) {
      life.Step();
      ASSERT_FALSE(testing::Test::HasFailure()) << "step " << i;
      if (!random.Chance(1, 12)) continue;
      life.Break();
      ASSERT_EQ(server.Serve(), absl::OkStatus());
    }
    life.End();
  }
}

TEST(RandomLifeTest, ManyAtOnce) {
  TestServer server;
  ASSERT_EQ(server.Serve(), absl::OkStatus());
  std::vector<std::thread> clients;
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    clients.emplace_back([&server, seed] {
      Random random(seed);
      for (int round = 0; round < 4; ++round) {
        const std::string data = RandomBytes(random.Below(200'000), random.Next());
        ClientBlock block = server.NewBlock();
        EXPECT_EQ(WriteNew(server.data_port(), block, data), absl::OkStatus());
        const auto stored = server.FindStored(block);
        EXPECT_TRUE(stored.ok() && stored->data == data) << stored.status();
      }
    });
  }
  for (std::thread& client : clients) client.join();
}

// A client whose network comes and goes may have many connections, and each believes to be the
// writer. One may resume the block that another has stored.
TEST(RandomLifeTest, WritersThatFightForABlock) {
  TestServer server;
  ASSERT_EQ(server.Serve(), absl::OkStatus());
  const std::string data = RandomBytes(5000, 1);
  ClientBlock block = server.NewBlock();
  BlockWriting first(server.data_port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(first.Begin(), absl::OkStatus());
  ASSERT_EQ(first.Write(std::string_view(data).substr(0, 700)), absl::OkStatus());
  std::vector<std::thread> writers;
  for (int i = 0; i < 6; ++i) {
    writers.emplace_back([&] {
      for (int attempt = 0; attempt < 5; ++attempt) {
        transfer::WriteBlock request = WriteRequest(block, WriteStage::kStreamingRecovery);
        request.min_bytes = 700;
        request.max_bytes = data.size();
        BlockWriting writing(server.data_port(), request);
        if (writing.Begin().ok() &&
            writing.WriteAll(std::string_view(data).substr(700), 500).ok() &&
            writing.Finish().ok()) {
          const auto stored = server.FindStored(block);
          EXPECT_TRUE(stored.ok() && stored->data == data) << stored.status();
        }
      }
    });
  }
  for (std::thread& writer : writers) writer.join();
  block.bytes = 700;
  transfer::WriteBlock request = WriteRequest(block, WriteStage::kStreamingRecovery);
  request.max_bytes = data.size();
  BlockWriting last(server.data_port(), request);
  ASSERT_EQ(last.Begin(), absl::OkStatus());
  ASSERT_EQ(last.WriteAll(std::string_view(data).substr(700), 500), absl::OkStatus());
  ASSERT_EQ(last.Finish(), absl::OkStatus());
  const auto stored = server.FindStored(block);
  ASSERT_TRUE(stored.ok()) << stored.status();
  EXPECT_TRUE(stored->data == data);
}

}  // namespace
}  // namespace jfs::data_server
