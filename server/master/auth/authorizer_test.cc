#include "server/master/auth/authorizer.h"

#include <optional>
#include <string>

#include "gtest/gtest.h"

namespace jfs::master {
namespace {

std::string Summarize(const Authorizer::Decision& decision) {
  if (decision.refusal.has_value()) return decision.denied ? "denied" : "refused";
  if (decision.superuser) return "superuser";
  return decision.hint.empty() ? "user" : "demoted";
}

TEST(Authorizer, CombinesAclsProxiesHostsAndGateways) {
  using Method = rpc::AuthContext::Method;
  Authorizer authorizer({.superuser_hosts = *net::ParseHostList("10.0.0.1"),
                         .data_server_hosts = *net::ParseHostList("10.0.1.0/24")});
  AccessPolicy::Options policy;
  policy.proxies["hive"] = {{.everybody = true}, {.everybody = true}};
  policy.services["client.protocol"].blocked_hosts = *net::ParseHostList("10.0.9.9");
  authorizer.set_policy(policy);
  const rpc::AuthContext hive(
      {.full_name = "bob", .proxy_user = "hive", .proxy_full_name = "hive"});
  const rpc::AuthContext eve({.full_name = "bob", .proxy_user = "eve", .proxy_full_name = "eve"});
  const rpc::AuthContext web(
      {.method = Method::kKerberos, .full_name = "bob@EMR", .at_gateway = true});
  const struct {
    const char* wanted;
    std::string user, address;
    std::string gateway = {};
    const rpc::AuthContext* auth = nullptr;
    bool heartbeat = false;
  } kCases[] = {
      {"user", "bob", "10.0.5.5"},
      {"denied", "bob", "10.0.9.9"},
      {"denied", "bob", "10.0.5.5", "10.0.9.9"},
      {"user", "bob", "10.0.5.5", "", &hive},
      {"denied", "bob", "10.0.5.5", "", &eve},
      {"user", "bob", "10.0.5.5", "10.0.0.1", &web},
      {"denied", "bob", "10.0.5.5", "", &web},
      {"superuser", "root", "10.0.0.1"},
      {"demoted", "root", "10.0.1.7"},
      {"superuser", "root", "10.0.1.7", "", nullptr, true},
      {"demoted", "root", "10.0.5.5", "10.0.0.1"},
  };
  for (const auto& c : kCases) {
    rpc::IpcCall call{.protocol = c.heartbeat ? rpc::kJindoProtocol : rpc::kClientProtocol,
                      .method = c.heartbeat ? "reportDataServer" : "mkdirs"};
    if (!c.gateway.empty()) call.context.relayed_for = c.address;
    const ns::Caller caller{c.user, {}, c.user == "root", c.address};
    EXPECT_EQ(Summarize(authorizer.Authorize(call, caller, c.auth, c.gateway)), c.wanted)
        << "case " << &c - kCases;
  }
}

TEST(Authorizer, ASuperuserBehindARouterNeedsBothAddresses) {
  Authorizer authorizer({.superuser_hosts = *net::ParseHostList("10.0.0.1,10.0.0.2")});
  authorizer.set_policy(
      {.proxies = {
           {"router", {{.everybody = true}, *net::ParseHostList("10.0.0.1,10.0.0.3"), true}},
           {"hive", {{.everybody = true}, {.everybody = true}}}}});
  const rpc::AuthContext auth({.full_name = "root", .proxy_user = "router"});
  const auto call = [&](const char* client, const char* router, const char* method = "mkdirs") {
    const rpc::IpcCall ipc{.method = method,
                           .context = {.router_client = rpc::RouterClient{client}}};
    return Summarize(authorizer.Authorize(ipc, {"root", {}, true, client}, &auth, router));
  };
  EXPECT_EQ(call("10.0.0.2", "10.0.0.1"), "superuser");
  EXPECT_EQ(call("10.0.5.5", "10.0.0.1"), "demoted");
  EXPECT_EQ(call("10.0.5.5", "10.0.0.1", "getDatanodeReport"), "superuser");
  EXPECT_EQ(call("10.0.0.2", "10.0.0.3"), "demoted");

  const rpc::AuthContext token(
      {.method = rpc::AuthContext::Method::kToken, .proxy_user = "router"});
  const AccessPolicy& policy = authorizer.policy();
  EXPECT_TRUE(policy.IsRouter("root", &auth, "10.0.0.3"));
  EXPECT_TRUE(policy.IsRouter("router", nullptr, "10.0.0.3"));
  EXPECT_FALSE(policy.IsRouter("root", &auth, "10.0.0.2"));
  EXPECT_FALSE(policy.IsRouter("root", &token, "10.0.0.3"));
  EXPECT_FALSE(policy.IsRouter("hive", nullptr, "10.0.0.3"));
}

}  // namespace
}  // namespace jfs::master
