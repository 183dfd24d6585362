#include "server/master/auth/host_policy.h"

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::master {
namespace {

using testing::HasSubstr;

constexpr Micros kNow(1000 * kSecond);

HostPolicy::Options Narrow() {
  return {.superuser_hosts = *net::ParseHostList("10.0.0.1"),
          .data_server_hosts = *net::ParseHostList("10.0.1.0/24")};
}

TEST(HostPolicy, ADataServersMachineGetsOnlyItsCalls) {
  HostPolicy hosts(Narrow());
  EXPECT_TRUE(hosts.CheckSuperuser("root", "10.0.0.1", false, kNow).superuser);
  EXPECT_TRUE(hosts.CheckSuperuser("root", "10.0.0.1", true, kNow).superuser);
  EXPECT_TRUE(hosts.CheckSuperuser("root", "10.0.1.7", true, kNow).superuser);
  const HostPolicy::Verdict worker = hosts.CheckSuperuser("root", "10.0.1.7", false, kNow);
  EXPECT_FALSE(worker.superuser || worker.refusal.has_value());
  EXPECT_THAT(worker.hint, HasSubstr("namespace.superuser.hosts"));
  const HostPolicy::Verdict unlisted = hosts.CheckSuperuser("root", "10.0.2.7", true, kNow);
  EXPECT_FALSE(unlisted.superuser);
  EXPECT_THAT(unlisted.hint, HasSubstr("namespace.data-server.hosts"));
}

TEST(HostPolicy, ADataServerWhoseNameHasNoAddressTriesAgain) {
  HostPolicy::Options options{.superuser_hosts = {},
                              .data_server_hosts = *net::ParseHostList("worker")};
  options.lookups.lookup = [](const std::string&) { return absl::UnavailableError("no answer"); };
  HostPolicy hosts(options);
  HostPolicy::Verdict verdict;
  // The hint comes once the name has been tried.
  while (verdict.hint.empty()) verdict = hosts.CheckSuperuser("root", "10.0.1.7", true, kNow);
  ASSERT_TRUE(verdict.refusal.has_value());
  EXPECT_EQ(verdict.refusal->exception_class, "org.apache.hadoop.ipc.RetriableException");
}

TEST(HostPolicy, OnlyATrustedGatewayNamesTheOriginOfACall) {
  HostPolicy::Options options = Narrow();
  options.refuse_elsewhere = true;
  const HostPolicy hosts(options);
  EXPECT_EQ(hosts.FindOrigin("10.0.0.1", "10.0.2.7"), "10.0.2.7");
  EXPECT_EQ(hosts.FindOrigin("10.0.2.7", "10.0.0.1"), "10.0.2.7");
  EXPECT_EQ(hosts.FindOrigin("10.0.0.1", "nonsense"), "10.0.0.1");
  EXPECT_EQ(hosts.FindOrigin("10.0.0.1", "::1%\tcmd=delete"), "10.0.0.1");
  EXPECT_TRUE(hosts.CheckRelayedSuperuser("root").refusal.has_value());
}

TEST(HostPolicy, ASuperuserIsNotRefusedBeforeTheNamesAreKnown) {
  const auto answers = std::make_shared<std::atomic<bool>>(false);
  HostPolicy::Options options{.superuser_hosts = *net::ParseHostList("edge")};
  options.lookups.lookup = [answers](const std::string&) {
    answers->wait(false);
    return std::vector<net::IpAddress>();
  };
  HostPolicy hosts(options);
  const HostPolicy::Verdict verdict = hosts.CheckSuperuser("root", "10.0.0.1", false, kNow);
  *answers = true;
  answers->notify_all();
  ASSERT_TRUE(verdict.refusal.has_value());
  EXPECT_EQ(verdict.refusal->exception_class, "org.apache.hadoop.ipc.RetriableException");
}

TEST(HostPolicy, MadeUpUsersUseUpOnlyTheShareOfTheirAddress) {
  HostPolicy hosts(Narrow());
  size_t of_other = 0, of_trusted = 0;
  for (int i = 0; i < 1000; ++i) {
    of_other += hosts.AdmitLookup(Concat("user", i), "10.0.2.7", kNow);
    of_trusted += hosts.AdmitLookup(Concat("user", i), "10.0.0.1", kNow);
  }
  EXPECT_EQ(of_other, HostPolicy::kLookupsPerMinute);
  EXPECT_EQ(of_trusted, 1000u);
  EXPECT_TRUE(hosts.AdmitLookup("user0", "10.0.2.7", kNow));
  EXPECT_TRUE(hosts.AdmitLookup("alice", "10.0.2.8", kNow));
  EXPECT_TRUE(hosts.AdmitLookup("alice", "10.0.2.7", kNow + 61 * kSecond));
}

}  // namespace
}  // namespace jfs::master
