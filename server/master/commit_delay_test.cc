#include "server/master/commit_delay.h"

#include "gtest/gtest.h"

namespace jfs::master {
namespace {

class CommitDelayTest : public testing::Test {
 protected:
  // Returns how many calls go on to the node.
  size_t Submit(ns::Operation operation) {
    node::ClientCommand call = {node::CallHandle(++calls_)};
    call.command.operation = std::move(operation);
    inputs_.clear();
    delay_.Submit(Micros(calls_), std::move(call), &inputs_);
    return inputs_.size();
  }
  void Begin(uint64_t files, bool cpus_busy = true) {
    for (uint64_t file = 1; file <= files; ++file) Submit(ns::AddBlock{.file_id = file});
    delay_.BeginPeriod(cpus_busy);
  }

  CommitDelay delay_;
  uint64_t calls_ = 0;
  std::vector<node::Input> inputs_;
};

TEST_F(CommitDelayTest, HalfOfTheWritersGoTogetherAndInOrder) {
  Begin(6);
  EXPECT_EQ(Submit(ns::StoreBlock{}), 0u);
  EXPECT_EQ(Submit(ns::Create{}), 0u);
  ASSERT_EQ(Submit(ns::StoreBlock{}), 3u);
  for (size_t i = 0; i < 3; ++i)
    EXPECT_EQ(std::get<node::ClientCommand>(inputs_[i]).call.value, 7 + i);
  EXPECT_EQ(delay_.deadline(), kNever);
}

TEST_F(CommitDelayTest, TheOldestCallSetsTheDeadline) {
  Begin(100);
  Submit(ns::Create{});
  Submit(ns::Create{});
  EXPECT_EQ(delay_.deadline(), Micros(101) + CommitDelay::kLongest);
}

TEST_F(CommitDelayTest, AnotherCallTakesAllWithIt) {
  Begin(100);
  Submit(ns::Create{});
  EXPECT_EQ(Submit(ns::Mkdirs{}), 2u);
}

TEST_F(CommitDelayTest, NothingWaitsWhileProcessorsAreFree) {
  Begin(100, /*cpus_busy=*/false);
  EXPECT_EQ(Submit(ns::Create{}), 1u);
}

TEST_F(CommitDelayTest, ThreeWritersAreTooFew) {
  Begin(4);
  EXPECT_EQ(Submit(ns::Complete{.file_id = 1}), 1u);
}

TEST_F(CommitDelayTest, OneWriterOfManyFilesSoonStopsWaiting) {
  Begin(100);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(Submit(ns::Create{}), 0u);
    delay_.GiveUp(&inputs_);
    EXPECT_EQ(inputs_.size(), 1u);
  }
  EXPECT_EQ(Submit(ns::Create{}), 1u);
}

TEST_F(CommitDelayTest, NobodyWaitsForFilesThatStayOpen) {
  Begin(100);
  delay_.BeginPeriod(true);
  EXPECT_EQ(Submit(ns::Create{}), 1u);
}

}  // namespace
}  // namespace jfs::master
