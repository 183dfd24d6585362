#include "server/master/rpc/rpc_call.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::master {
namespace {

using Outcome = node::ClientReply::Outcome;

class RecordingPorts : public rpc::IpcPorts {
 public:
  absl::Status Listen(const net::HostPort&, uint32_t) override { return absl::OkStatus(); }
  uint16_t port(uint32_t) const override { return 0; }
  void StopListening() override {}
  void Reply(rpc::IpcHandle, std::optional<int64_t>, std::string_view response) override {
    answers.emplace_back(response);
  }
  void ReplyError(rpc::IpcHandle, std::optional<int64_t>, const rpc::IpcError& error) override {
    answers.push_back(error.message);
  }
  void Abandon(rpc::IpcHandle) override { answers.emplace_back("abandoned"); }
  rpc::IpcStats stats() const override { return {}; }

  std::vector<std::string> answers;
};

TEST(Responder, TheHintAndTheCounterMoveWithIt) {
  RecordingPorts ports;
  MethodCounts counts;
  Responder first(&ports, 1, &counts);
  first.CountAs("mkdirs");
  first.set_hint("Call from a master.");
  Responder second(std::move(first));
  EXPECT_FALSE(first.open());  // NOLINT(bugprone-use-after-move)
  second.Refuse(rpc::SuperuserError("root", "mkdirs"));
  EXPECT_FALSE(second.open());
  EXPECT_THAT(ports.answers, testing::ElementsAre(testing::EndsWith("Call from a master.")));
  EXPECT_EQ(counts.size(), 1u);
  EXPECT_EQ(counts.at("mkdirs").errors, 1u);
}

TEST(Responder, AnUnknownOutcomeOutweighsAllOthers) {
  RecordingPorts ports;
  MethodCounts counts;
  Responder responder(&ports, 1, &counts);
  std::vector<node::ClientReply> replies = {{}, {.outcome = Outcome::kDiskLow}};
  EXPECT_FALSE(responder.RefuseIfAnyNeedsRetry(replies, protocol::Category::kWrite));
  replies.push_back({.outcome = Outcome::kUnknown});
  replies.push_back({.outcome = Outcome::kNotLeader});
  EXPECT_TRUE(responder.RefuseIfAnyNeedsRetry(replies, protocol::Category::kWrite));
  EXPECT_THAT(ports.answers, testing::ElementsAre("abandoned"));
}

}  // namespace
}  // namespace jfs::master
