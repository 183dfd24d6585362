#include "server/master/rpc/group_waiter.h"

#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using rpc::kClientProtocol;
using testing::ElementsAre;

using GroupWaiterTest = RpcTest;

TEST_F(GroupWaiterTest, CallsWaitForTheGroupsOfTheirCaller) {
  auto client = Client("slow");
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  ASSERT_TRUE(Until(client.get(), [&] { return resolver_.waiting.size() == 1; }));
  EXPECT_TRUE(node_.commands.empty());
  resolver_.slow_known = true;
  resolver_.waiting[0]();
  ASSERT_EQ(node_.commands.size(), 1u);
  EXPECT_THAT(node_.commands[0].command.caller.groups, ElementsAre("slow-group"));
  node_.Reply({.call = node_.commands[0].call, .reply = Done(1)});
}

TEST_F(GroupWaiterTest, CallsThatWaitForGroupsAreBounded) {
  auto client = Client("slow");
  // A request that has not been parsed yet can have any size.
  auto large = Mkdirs();
  large.set_src('/' + std::string(7 << 20, 'x'));
  for (int i = 0; i < 10; ++i) client->Submit(kClientProtocol, "mkdirs", large);
  ASSERT_TRUE(Until(client.get(), [&] {
    const auto stats = services_.router.counts().find("(unknown)");
    return stats != services_.router.counts().end() && stats->second.errors > 0;
  }));
  EXPECT_LE(resolver_.waiting.size(), GroupWaiter::kMaxBytes / (7 << 20));
  // The clients try again, and there is room for them when the groups are known.
  resolver_.slow_known = true;
  for (const auto& done : std::exchange(resolver_.waiting, {})) done();
  EXPECT_TRUE(Until(client.get(), [&] { return results_.size() == 10; }));
  EXPECT_EQ(results_[9].error->exception_class, "org.apache.hadoop.HadoopIllegalArgumentException");
}

TEST_F(GroupWaiterTest, AFollowerWithoutTheGroupsSendsClientsOn) {
  node_.leads = false;
  auto client = Client("slow");
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  ASSERT_TRUE(Until(client.get(), [&] { return resolver_.waiting.size() == 1; }));
  resolver_.waiting[0]();
  EXPECT_TRUE(Until(client.get(), [&] { return client->failovers() > 0; }));
}

class WithoutGroupsTest : public RpcTest {
 protected:
  WithoutGroupsTest() { node_.first_namespace = 0; }  // clients then reach that of node_.world

  // Makes a call whose lookup of groups fails.
  void Send(std::string_view method, const google::protobuf::MessageLite& request) {
    client_ = Client("slow");
    client_->Submit(kClientProtocol, method, request);
    ASSERT_TRUE(Until(client_.get(), [&] { return resolver_.waiting.size() == 1; }));
    std::exchange(resolver_.waiting, {})[0]();
  }
  // Returns whether it is answered, and not made again.
  bool IsServed() {
    Until(client_.get(), [&] { return !results_.empty() || !resolver_.waiting.empty(); });
    resolver_.waiting.clear();
    return !std::exchange(results_, {}).empty();
  }
  void Complete(const std::string& path, const std::string& holder, bool by_id = true) {
    ::hadoop::hdfs::CompleteRequestProto request;
    request.set_src(path);
    request.set_clientname(holder);
    if (by_id)
      request.set_fileid(std::get<ns::FileStatus>(node_.world.Ask(ns::GetFileInfo{path}).value).id);
    Send("complete", request);
  }
  void Answer(const ns::Reply& reply) {
    node_.Reply({.call = std::exchange(node_.commands, {}).at(0).call, .reply = reply});
  }

  std::unique_ptr<IpcClient> client_;
};

TEST_F(WithoutGroupsTest, OnlyTheHolderOfALeaseIsServedAndLearnsNothingFromARefusal) {
  node_.world.Make("/closed");
  node_.world.Run(ns::Create{
      .path = "/open", .client_name = "writer", .replication = 1, .block_size = 1 << 20});
  for (const auto& [path, holder] : {std::pair{"/closed", "writer"}, {"/open", "other"}}) {
    for (const bool by_id : {true, false}) {
      Complete(path, holder, by_id);
      ASSERT_TRUE(node_.commands.empty()) << path;
      EXPECT_FALSE(IsServed());
    }
  }
  Complete("/open", "writer");
  Answer({.code = ns::Code::kLeaseFileClosed});
  EXPECT_FALSE(IsServed());
  for (const bool by_id : {true, false}) {
    Complete("/open", "writer", by_id);
    Answer(Done(1));
    EXPECT_TRUE(IsServed());
  }
}

// The first attempt has ended the lease.
TEST_F(WithoutGroupsTest, ACompleteWhoseReplyWasLostIsServedAgain) {
  node_.world.Run(ns::Create{
      .path = "/open", .client_name = "writer", .replication = 1, .block_size = 1 << 20});
  Complete("/open", "writer");
  const ns::Command first = node_.commands.at(0).command;
  ASSERT_EQ(node_.world.Run(first.operation, first.caller, first.call).code, ns::Code::kOk);
  node_.Reply({.call = std::exchange(node_.commands, {}).at(0).call,
               .outcome = node::ClientReply::Outcome::kUnknown});
  ASSERT_TRUE(Until(client_.get(), [&] { return resolver_.waiting.size() == 1; }));
  std::exchange(resolver_.waiting, {})[0]();
  ASSERT_EQ(node_.commands.size(), 1u);
  Answer(Done(1));
  EXPECT_TRUE(IsServed());
}

TEST_F(WithoutGroupsTest, NoCallPassesAListOfBlockedGroups) {
  const ::hadoop::hdfs::GetServerDefaultsRequestProto request;
  Send("getServerDefaults", request);
  EXPECT_TRUE(IsServed());
  AccessPolicy::Options options;
  options.services["client.protocol"].blocked = MakeUserList("", "guests");
  services_.authorizer.set_policy(options);
  Send("getServerDefaults", request);
  EXPECT_FALSE(IsServed());
}

TEST_F(GroupWaiterTest, ReturningUsersAreNotLimitedLikeNewOnes) {
  HostPolicy hosts({.superuser_hosts = {}});
  GroupWaiter waiter(&resolver_, &hosts);
  const auto wait = [&](const std::string& user) {
    waiter.Wait(user, "10.0.2.7", 0, [](const CallerGroups*) {});
  };
  for (int i = 0; i < 1000; ++i) wait(std::to_string(i));
  EXPECT_EQ(resolver_.waiting.size(), HostPolicy::kLookupsPerMinute);
  wait("idle");
  EXPECT_EQ(resolver_.waiting.size(), HostPolicy::kLookupsPerMinute + 1);
}

TEST_F(GroupWaiterTest, GroupsThatDoNotBecomeKnownAreAskedForAgain) {
  auto client = Client("slow");
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  ASSERT_TRUE(Until(client.get(), [&] { return resolver_.waiting.size() == 1; }));
  for (const auto& done : std::exchange(resolver_.waiting, {})) done();
  ASSERT_TRUE(Until(client.get(), [&] { return resolver_.waiting.size() == 1; }))
      << "it came again";
  EXPECT_TRUE(results_.empty());
  EXPECT_EQ(services_.router.counts().find("(unknown)")->second.errors, 1u);
}

}  // namespace
}  // namespace jfs::master
