#include "server/master/rpc/rpc_router.h"

#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/testing/fake_kerberos.h"
#include "net/security/cipher.h"
#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using rpc::kClientProtocol;

class RpcRouterTest : public RpcTest {
 protected:
  // Serves a second port, which demands authentication. Superusers and gateways may be at
  // `trusted`.
  void Secure(const char* trusted = "127.0.0.1") {
    const auto auth_service =
        std::make_shared<rpc::AuthService>(rpc::MakeFakeAuthService(security::kAuthentication));
    secure_.emplace(&node_, &resolver_,
                    HostPolicy::Options{.superuser_hosts = *net::ParseHostList(trusted, {})});
    secure_->facts.security = {.token_renew_millis = 5,
                               .token_max_millis = 9,
                               .block_keys = {kSecond, security::MakeRandomBytes},
                               .find_user = auth_service->find_user};
    secure_->authorizer.set_policy(AllowHive());
    port_.emplace(loop_.get(), &secure_->router,
                  rpc::IpcServer::Options{.auth_service = auth_service});
    secure_->router.set_server(&*port_);
    ASSERT_TRUE(port_->Listen({.host = "127.0.0.1", .port = 0}, 1).ok());
  }
  static AccessPolicy::Options AllowHive() {
    return {.proxies = {{"hive", {{.groups = {"bob-group"}}, {.everybody = true}}}},
            .services = {}};
  }
  static security::SaslStarter Ticket(const std::string& principal) {
    return [principal](const std::string&) {
      return std::make_unique<security::FakeExchange>(security::kAuthentication, principal);
    };
  }
  // Returns the refusal, or "submitted".
  std::string Try(IpcClient::Options options, std::string_view method,
                  const google::protobuf::MessageLite& request,
                  const char* protocol = rpc::kClientProtocol) {
    options.addresses = {{"127.0.0.1", port_ ? port_->port(1) : server_.port(1)}};
    IpcClient client(options);
    node_.commands.clear();
    results_.clear();
    client.Submit(protocol, method, request);
    EXPECT_TRUE(Until(&client, [&] { return !results_.empty() || !node_.commands.empty(); }));
    return results_.empty() ? "submitted" : results_[0].error.value().message;
  }
  std::string Fetch(IpcClient::Options options) {
    ::hadoop::common::GetDelegationTokenRequestProto request;
    request.set_renewer("yarn/rm@EMR");
    return Try(std::move(options), "getDelegationToken", request);
  }

  std::optional<TestServices> secure_;
  std::optional<rpc::IpcServer> port_;
};

TEST_F(RpcRouterTest, NamesThatNobodyServesAreCountedTogether) {
  auto client = Client("alice");
  for (const char* method : {"a", "b"}) {
    client->Submit(kClientProtocol, method, "");
    ASSERT_TRUE(Result(client.get()));
    results_.clear();
    client->Submit("x.Y", method, "");
    ASSERT_TRUE(Result(client.get()));
    results_.clear();
  }
  EXPECT_EQ(services_.router.counts().size(), 1u);
  EXPECT_EQ(services_.router.counts().at("(unknown)").errors, 4u);
}

TEST_F(RpcRouterTest, CallsForALeaderWaitForTheElection) {
  bool electing = true;
  services_.router.HoldDuringElections([&] { return electing; });
  auto client = Client("alice");
  client->Submit(kClientProtocol, "mkdirs", Mkdirs());
  client->Submit(kClientProtocol, "getHAServiceState", "");
  ASSERT_TRUE(Result(client.get()));
  EXPECT_FALSE(services_.router.ReleaseHeldCalls());
  EXPECT_TRUE(node_.commands.empty());
  electing = false;
  EXPECT_TRUE(services_.router.ReleaseHeldCalls());
  EXPECT_EQ(node_.commands.size(), 1u);
}

TEST_F(RpcRouterTest, APingNeedsNeitherALeaderNorRights) {
  services_.router.HoldDuringElections([] { return true; });
  services_.authorizer.set_policy(
      {.proxies = {}, .services = {{"client.protocol", {.allowed = {}}}}});
  auto client = Client("alice");
  client->Submit(rpc::kJindoProtocol, rpc::kPingMethod, "");
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
  results_.clear();
  EXPECT_THAT(Try({.user = "alice"}, "mkdirs", Mkdirs()), testing::HasSubstr("not authorized"));
}

TEST_F(RpcRouterTest, AProxyUserIsCheckedWithoutKerberosToo) {
  services_.authorizer.set_policy(AllowHive());
  EXPECT_EQ(Try({.user = "bob", .real_user = "hive"}, "mkdirs", Mkdirs()), "submitted");
  EXPECT_EQ(node_.commands[0].command.caller.user, "bob");
  EXPECT_EQ(Try({.user = "root", .real_user = "hive"}, "mkdirs", Mkdirs()),
            "User: hive is not allowed to impersonate root");
}

TEST_F(RpcRouterTest, ATokenGetsTheNamesOfTheAuthAndAPasswordOfItsOwn) {
  Secure();
  ASSERT_EQ(Fetch({.user = "bob", .sasl = Ticket("hive@EMR")}), "submitted");
  const auto first = std::get<ns::IssueToken>(node_.commands[0].command.operation);
  EXPECT_EQ(first.owner + " " + first.renewer + " " + first.real_user, "bob yarn hive@EMR");
  ASSERT_EQ(Fetch({.sasl = Ticket("alice@EMR")}), "submitted");
  const auto second = std::get<ns::IssueToken>(node_.commands[0].command.operation);
  EXPECT_EQ(second.owner + second.real_user, "alice@EMR");
  EXPECT_NE(first.password, second.password);
}

TEST_F(RpcRouterTest, ATokenGetsNoToken) {
  Secure();
  // The policy does not know oozie. It counted when the token was issued.
  const auto token = rpc::StartWithToken("alice via oozie@EMR", "secret");
  EXPECT_EQ(Try({.sasl = token}, "mkdirs", Mkdirs()), "submitted");
  EXPECT_THAT(Fetch({.sasl = token}), testing::HasSubstr("issued only with kerberos"));
}

TEST_F(RpcRouterTest, TheTokenOfASuperuserGetsNoSecrets) {
  Secure();
  const auto token = rpc::StartWithToken("root", "secret");
  for (const char* const method : {"beginBackup", "reportDataServer", "grantOldBlock"}) {
    EXPECT_THAT(Try({.sasl = token}, method, Mkdirs(), rpc::kJindoProtocol),
                testing::HasSubstr("needs a ticket"));
  }
}

TEST_F(RpcRouterTest, TheNameOfAWriterIsNoUseToAnotherUser) {
  Secure();
  ::hadoop::hdfs::AddBlockRequestProto request;
  request.set_src("/f");
  for (const auto& [user, said, holder] :
       {std::tuple("alice", "c1", "c1/alice"), {"eve", "c1/alice", "c1/alice/eve"}}) {
    request.set_clientname(said);
    ASSERT_EQ(Try({.sasl = Ticket(std::string(user) + "@EMR")}, "addBlock", request), "submitted");
    EXPECT_EQ(std::get<ns::AddBlock>(node_.commands[0].command.operation).client_name, holder);
  }
}

TEST_F(RpcRouterTest, AGatewayCountsOnlyAtATrustedAddress) {
  Secure("192.0.2.1");
  EXPECT_EQ(Fetch({.user = "alice@EMR",
                   .sasl = Ticket("nn/m1@EMR"),
                   .real_user = std::string(rpc::kCheckedAtGateway) + "alice@EMR"}),
            "A gateway must be in namespace.superuser.hosts.");
}

}  // namespace
}  // namespace jfs::master
