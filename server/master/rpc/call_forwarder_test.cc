#include "server/master/rpc/call_forwarder.h"

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "server/master/rpc/forwarded_calls.h"
#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

struct FakeLink : ForwardingLink {
  NodeId ForwardingTarget() const override { return leader; }
  bool SendForwarding(NodeId, const Forwarding& message) override {
    EXPECT_TRUE(message.IsInitialized());
    sent.push_back(message);
    return true;
  }

  NodeId leader{1};
  std::vector<Forwarding> sent;
};

// The services of RpcTest are the leader's.
class CallForwarderTest : public RpcTest, public rpc::ReplySink {
 protected:
  CallForwarderTest() {
    follower_node_.leads = false;
    follower_.namenode.set_forwarder(&forwarder_);
    services_.namenode.set_forwarder(&forwarder_);
  }

  static rpc::IpcCall Retry() {
    return {.identity = {7, 1, "0123456789abcdef"},
            .protocol = rpc::kClientProtocol,
            .protocol_version = 1,
            .method = "mkdirs",
            .request = Mkdirs().SerializeAsString()};
  }
  bool Forwards(rpc::IpcCall call, std::shared_ptr<const rpc::AuthContext> auth = nullptr) {
    const size_t before = link_.sent.size();
    follower_.router.Accept({0, 1, call, user_, "192.0.2.7", std::move(auth)}, this);
    return link_.sent.size() > before;
  }
  void DeliverCall() { leader_.OnCall(NodeId(2), Forwarding(link_.sent.back())); }
  void DeliverAnswer() { forwarder_.OnAnswer(NodeId(1), link_.sent.back()); }

  void Reply(rpc::IpcHandle, std::optional<int64_t> state_id, std::string_view) override {
    answers_.push_back("done at " + std::to_string(state_id.value_or(0) & 0xff));
  }
  void ReplyError(rpc::IpcHandle, std::optional<int64_t>, const rpc::IpcError& error) override {
    answers_.push_back(error.message);
  }
  void Abandon(rpc::IpcHandle) override { answers_.emplace_back("unknown"); }

  std::string user_ = "bob";
  FakeLink link_;
  FakeNode follower_node_;
  CallForwarder forwarder_{&follower_node_, &link_, 100};
  TestServices follower_{&follower_node_, &resolver_};
  ForwardedCalls leader_{&node_, &link_, &services_.router, 2, /*requires_kerberos=*/false};
  std::vector<std::string> answers_;
};

TEST_F(CallForwarderTest, TheLeaderExecutesARetryForItsClient) {
  ASSERT_TRUE(Forwards(Retry()));
  DeliverCall();
  const node::ClientCommand submitted = node_.commands.at(0);
  EXPECT_EQ(submitted.command.ns, node_.NamespaceOf(1));
  EXPECT_EQ(submitted.command.caller.user, "bob");
  EXPECT_EQ(submitted.command.caller.address, "192.0.2.7");
  EXPECT_EQ(submitted.command.call.client, Retry().identity.client_id);
  EXPECT_EQ(submitted.command.call.call, 7);
  node_.Reply({.call = submitted.call, .reply = Done(5)});
  forwarder_.OnAnswer(NodeId(3), link_.sent.back());
  EXPECT_TRUE(answers_.empty());
  DeliverAnswer();
  DeliverAnswer();
  EXPECT_THAT(answers_, testing::ElementsAre("done at 5"));
}

TEST_F(CallForwarderTest, OtherCallsStay) {
  std::vector calls(4, Retry());
  calls[0].identity.retry_count = 0;
  calls[1].identity.client_id.clear();
  calls[2].context.relayed_for = "192.0.2.8";
  calls[3].method = "getHAServiceState";
  calls[3].request.clear();
  for (const rpc::IpcCall& call : calls) EXPECT_FALSE(Forwards(call));
  link_.leader = {};
  EXPECT_FALSE(Forwards(Retry()));
}

TEST_F(CallForwarderTest, TheLeaderAppliesItsOwnPolicy) {
  follower_.authorizer.set_policy(
      {.proxies = {{"hive", {{.groups = {"bob-group"}}, {.everybody = true}}}}, .services = {}});
  ASSERT_TRUE(
      Forwards(Retry(), std::make_shared<rpc::AuthContext>(rpc::AuthContext::Facts{
                            .full_name = "bob", .proxy_user = "hive", .proxy_full_name = "hive"})));
  DeliverCall();
  DeliverAnswer();
  EXPECT_THAT(answers_, testing::ElementsAre("User: hive is not allowed to impersonate bob"));
}

TEST_F(CallForwarderTest, AFollowerWithoutKerberosDoesNotOpenTheLeader) {
  ForwardedCalls secured(&node_, &link_, &services_.router, 2, /*requires_kerberos=*/true);
  using Method = rpc::AuthContext::Method;
  const auto by = [](Method method) {
    return std::make_shared<rpc::AuthContext>(rpc::AuthContext::Facts{method, "bob"});
  };
  for (const auto& auth : {decltype(by({}))(), by(Method::kSimple)}) {
    ASSERT_TRUE(Forwards(Retry(), auth));
    secured.OnCall(NodeId(2), Forwarding(link_.sent.back()));
    ASSERT_TRUE(node_.commands.empty());
    DeliverAnswer();
    EXPECT_THAT(answers_.back(), testing::HasSubstr("SIMPLE authentication is not enabled"));
  }
  ASSERT_TRUE(Forwards(Retry(), by(Method::kKerberos)));
  secured.OnCall(NodeId(2), Forwarding(link_.sent.back()));
  node_.Reply({.call = node_.commands.at(0).call, .reply = Done(5)});
  DeliverAnswer();
  EXPECT_EQ(answers_.back(), "done at 5");
}

TEST_F(CallForwarderTest, AnUnknownOutcomeIsNoError) {
  ASSERT_TRUE(Forwards(Retry()));
  DeliverCall();
  node_.Reply({.call = node_.commands.at(0).call, .outcome = node::ClientReply::Outcome::kUnknown});
  DeliverAnswer();
  ASSERT_TRUE(Forwards(Retry()));
  forwarder_.Expire(Micros());
  EXPECT_EQ(answers_.size(), 1u);
  link_.leader = NodeId(3);
  forwarder_.Expire(Micros());
  EXPECT_THAT(answers_, testing::ElementsAre("unknown", "unknown"));
}

// The follower gives up after two seconds. A later append would open the file for nobody.
TEST_F(CallForwarderTest, ACallThatWouldWaitForDataServersIsSentBack) {
  AddSilentServer();
  rpc::IpcCall append = Retry();
  append.method = "append";
  append.request = AppendRequest("/f").SerializeAsString();
  ASSERT_TRUE(Forwards(append));
  DeliverCall();
  DeliverAnswer();
  EXPECT_THAT(answers_, testing::ElementsAre(testing::HasSubstr("state standby")));
  Heartbeat(net::EventLoop::Now());
  services_.namenode.RetryHeldCalls();
  EXPECT_TRUE(node_.commands.empty());
}

TEST_F(CallForwarderTest, WaitingCallsAreBounded) {
  for (const char* const user : {"bob", "carol"}) {
    user_ = user;
    for (size_t i = 0; i < net::ForwardingTable::kMaxPendingPerUser; ++i)
      ASSERT_TRUE(Forwards(Retry()));
    EXPECT_FALSE(Forwards(Retry()));
  }
  user_ = "dave";
  EXPECT_FALSE(Forwards(Retry()));
  forwarder_.Expire(net::EventLoop::Now() + net::ForwardingTable::kTimeout);
  EXPECT_EQ(answers_.size(), net::ForwardingTable::kMaxPending);
  EXPECT_TRUE(Forwards(Retry()));
}

}  // namespace
}  // namespace jfs::master
