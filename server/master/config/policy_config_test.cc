// From lines of the configuration to the verdicts about calls.

#include "server/master/config/policy_config.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/master/config/config.h"

namespace jfs::master {
namespace {

using testing::HasSubstr;

absl::StatusOr<SecurityConfig> ReadSecurity(const std::string& lines) {
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings,
                       daemon::ParseFile("f.cfg", lines, kNamespaced.keys));
  return ReadSecurityConfig(
      {settings, kNamespaced.keys},
      std::make_shared<net::MasterHosts>(std::vector<std::string>{"10.0.0.1"}), false);
}

struct PolicyCase {
  std::string lines;
  const char* verdict;
  const char* proxy_user = "";
  const char* protocol = rpc::kClientProtocol;
  const char* method = "mkdirs";
};

// Checks a call for bob, of the group staff, from 10.0.0.7.
void ExpectVerdicts(const std::vector<PolicyCase>& cases) {
  for (const PolicyCase& c : cases) {
    const absl::StatusOr<SecurityConfig> config = ReadSecurity(c.lines);
    ASSERT_TRUE(config.ok()) << config.status();
    const rpc::AuthContext auth(
        {rpc::AuthContext::Method::kKerberos, "bob", c.proxy_user, Concat(c.proxy_user, "@EMR")});
    const auto refusal = AccessPolicy(config->policy)
                             .Check({"bob", {"staff"}, &auth, "10.0.0.7", c.protocol, c.method});
    EXPECT_THAT(refusal ? refusal->message : "passes", HasSubstr(c.verdict)) << c.lines;
  }
}

TEST(Policy, AProxyUserNeedsTheUserAndTheHost) {
  const std::string anywhere = "hadoop.proxyuser.hive.hosts=*\nhadoop.proxyuser.hive.";
  const std::string anybody = "hadoop.proxyuser.hive.users=*\nhadoop.proxyuser.hive.hosts=";
  constexpr char kWrongUser[] = "User: hive@EMR is not allowed to impersonate bob";
  constexpr char kWrongHost[] =
      "Unauthorized connection for super-user: hive@EMR from IP /10.0.0.7";
  ExpectVerdicts({
      {"", "passes"},
      {"", kWrongUser, "hive"},
      {anywhere + "users=alice, bob", "passes", "hive"},
      {anywhere + "groups=staff", "passes", "hive"},
      {anywhere + "groups=*", "passes", "hive"},
      {anywhere + "groups=*", "oozie@EMR is not allowed to", "oozie"},
      {anywhere + "groups=bob", kWrongUser, "hive"},
      {anywhere + "users=staff", kWrongUser, "hive"},
      {anywhere + "users=", kWrongUser, "hive"},
      {anybody + "10.0.0.0/24", "passes", "hive"},
      {anybody + "10.0.1.0/24,masters", kWrongHost, "hive"},
      {anybody, kWrongHost, "hive"},
  });
}

TEST(Policy, EachServiceHasItsLists) {
  const std::string on = "hadoop.security.authorization=true\nsecurity.";
  const std::string nobody = on + "service.authorization.default.acl=\n";
  constexpr char kDenied[] = "User bob (auth:KERBEROS) is not authorized for protocol interface";
  constexpr char kWrongHost[] = "Host 10.0.0.7 is not authorized";
  const char* const jindo = rpc::kJindoProtocol;
  ExpectVerdicts({
      {on + "client.protocol.acl=bob", "passes"},
      {on + "client.protocol.acl=alice staff", "passes"},
      {on + "client.protocol.acl=, staff", "passes"},
      {on + "client.protocol.acl=staff", kDenied},
      {on + "client.protocol.acl=alice", kDenied, "", jindo, "importBatch"},
      {on + "client.protocol.acl=alice", "passes", "", jindo, "storeBlock"},
      {on + "datanode.protocol.acl=alice", kDenied, "", jindo, "storeBlock"},
      {on + "client.protocol.acl=alice", "passes", "", rpc::kHaServiceProtocol},
      {on + "client.protocol.acl.blocked=, staff", kDenied},
      {on + "client.protocol.hosts=10.0.0.7", "passes"},
      {on + "client.protocol.hosts=10.0.0.8", kWrongHost},
      {on + "client.protocol.hosts.blocked=10.0.0.0/8", kWrongHost},
      {nobody, kDenied},
      {nobody + "security.client.protocol.acl=*", "passes"},
      {"hadoop.security.authorization=false\nsecurity.client.protocol.acl=alice", "passes"},
  });
}

TEST(Policy, ATicketDoesNotLiftTheLimitsOfAddresses) {
  HostPolicy host_policy(ReadSecurity("hadoop.security.authentication=kerberos\n"
                                      "dfs.namenode.kerberos.principal=nn/_HOST@EMR\n"
                                      "dfs.namenode.keytab.file=/k\n"
                                      "namespace.data-server.hosts=10.0.1.0/24")
                             ->callers);
  const std::string elsewhere = "192.0.2.7";
  EXPECT_TRUE(
      host_policy.CheckSuperuser("hdfs", elsewhere, /*data_server_call=*/false, {}).superuser);
  EXPECT_FALSE(
      host_policy.CheckSuperuser("hdfs", elsewhere, /*data_server_call=*/true, {}).superuser);
  for (size_t i = 0; i < HostPolicy::kLookupsPerMinute; ++i)
    host_policy.AdmitLookup(Concat(i), elsewhere, {});
  EXPECT_FALSE(host_policy.AdmitLookup("one more", elsewhere, {}));
}

TEST(Policy, SlipsThatWouldLeaveADoorOpenAreErrors) {
  const std::string on = "hadoop.security.authorization=true\nsecurity.";
  const std::string kerberos = "hadoop.security.authentication=kerberos\n";
  const std::string complete =
      kerberos + "dfs.namenode.kerberos.principal=nn/_HOST@EMR\ndfs.namenode.keytab.file=/k\n";
  const std::pair<std::string, const char*> cases[] = {
      {on + "clinet.protocol.acl=alice", "f.cfg:2: security.clinet.protocol.acl: a master has"},
      {on + "client.protocol.acl.blocked= staff", "users or of groups?"},
      {on + "client.protocol.acl.blocked= staff, guests", "users or of groups?"},
      {"[bigboot]\n" + on + "client.protocol.acls=alice", "there is no such key"},
      {"[bigboot-client]\nhadoop.rpc.protection=privacy", "move it to [bigboot]"},
      {on + "client.protocol.acl=~hive", "not supported"},
      {"security.client.protocol.acl=alice", "holds only with hadoop.security.authorization"},
      {"hadoop.proxyuser.hive.users=*", "needs hadoop.proxyuser.hive.hosts"},
      {"hadoop.security.authentication=kerberso", "neither simple nor kerberos"},
      {"[bigboot-client]\n" + kerberos, "move it to [bigboot]"},
      {kerberos, "dfs.namenode.kerberos.principal: is needed"},
      {kerberos + "dfs.namenode.kerberos.principal=nn@EMR", "is no principal like"},
      {complete + "hadoop.rpc.protection=secret", "is none of"},
      {complete + "hadoop.security.auth_to_local=RULE", "no rule begins"},
      {complete + "dfs.webhdfs.enabled=true", "is needed for WebHDFS with Kerberos"},
      {complete + "dfs.namenode.delegation.token.renew-interval=24", "renew-interval"},
      {"dfs.encrypt.data.transfer=true", "hadoop.security.authentication"},
  };
  for (const auto& [lines, why] : cases) {
    EXPECT_THAT(MessageOf(ReadSecurity(lines).status()), HasSubstr(why));
  }
  EXPECT_TRUE(ReadSecurity(complete)->callers.superusers_anywhere);
  EXPECT_FALSE(
      ReadSecurity(complete + "namespace.superuser.hosts=local")->callers.superusers_anywhere);
}

}  // namespace
}  // namespace jfs::master
