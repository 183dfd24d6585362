#include "server/master/rpc/write_shares.h"

#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::master {
namespace {

using testing::ElementsAre;

class WriteSharesTest : public testing::Test {
 protected:
  void Add(uint64_t call, const std::string& user, ns::Operation operation) {
    shares_.Add({node::CallHandle(call), {.caller = {user}, .operation = std::move(operation)}},
                &inputs_);
  }
  std::vector<uint64_t> TakePassed() {
    std::vector<uint64_t> calls;
    for (const node::Input& input : std::exchange(inputs_, {})) {
      calls.push_back(std::get<node::ClientCommand>(input).call.value);
    }
    return calls;
  }

  uint64_t extra_weight_ = 0;
  WriteShares shares_{[this](const ns::Operation&) { return extra_weight_; }};
  std::vector<node::Input> inputs_;
};

TEST_F(WriteSharesTest, AUserBeyondHisShareWaitsAlone) {
  for (uint64_t call = 1; call <= kWriteShare + 2; ++call) Add(call, "alice", ns::Delete{"/f"});
  EXPECT_EQ(TakePassed().size(), kWriteShare);
  Add(5000, "bob", ns::Delete{"/f"});
  shares_.OnReply(node::CallHandle(5000), &inputs_);
  shares_.OnReply(node::CallHandle(6000), &inputs_);  // of a read
  shares_.OnReply(node::CallHandle(1), &inputs_);
  EXPECT_THAT(TakePassed(), ElementsAre(5000, kWriteShare + 1));
}

TEST_F(WriteSharesTest, AnExpensiveStateMakesAllCommandsHeavier) {
  extra_weight_ = 31;
  for (uint64_t call = 1; call <= kWriteShare; ++call) Add(call, "alice", ns::Delete{"/f"});
  EXPECT_EQ(TakePassed().size(), kWriteShare / 32);
}

TEST_F(WriteSharesTest, ExpensiveCommandsGoFewAtATimeAndInOrder) {
  Add(1, "alice", ns::Concat{});
  for (uint64_t call = 2; call < 100; ++call)
    Add(call, "alice", ns::Mkdirs{std::string(2000, '/')});
  EXPECT_THAT(TakePassed(), ElementsAre(1));
  shares_.OnReply(node::CallHandle(1), &inputs_);
  EXPECT_THAT(TakePassed(), ElementsAre(2, 3));
}

}  // namespace
}  // namespace jfs::master
