#include "server/master/auth/caller_gate.h"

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

CallerGate::Options Narrow() {
  return {.superuser_hosts = *net::ParseHostList("10.0.0.1"),
          .data_server_hosts = *net::ParseHostList("10.0.1.0/24")};
}

TEST(CallerGate, ADataServersMachineGetsOnlyItsCalls) {
  CallerGate gate(Narrow());
  EXPECT_TRUE(gate.JudgeSuperuser("root", "10.0.0.1", false, kNow).superuser);
  EXPECT_TRUE(gate.JudgeSuperuser("root", "10.0.0.1", true, kNow).superuser);
  EXPECT_TRUE(gate.JudgeSuperuser("root", "10.0.1.7", true, kNow).superuser);
  const CallerGate::Verdict worker = gate.JudgeSuperuser("root", "10.0.1.7", false, kNow);
  EXPECT_FALSE(worker.superuser || worker.refusal.has_value());
  EXPECT_THAT(worker.hint, HasSubstr("namespace.superuser.hosts"));
  const CallerGate::Verdict stranger = gate.JudgeSuperuser("root", "10.0.2.7", true, kNow);
  EXPECT_FALSE(stranger.superuser);
  EXPECT_THAT(stranger.hint, HasSubstr("namespace.data-server.hosts"));
}

TEST(CallerGate, ADataServerWhoseNameHasNoAddressTriesAgain) {
  CallerGate::Options options{.superuser_hosts = {},
                              .data_server_hosts = *net::ParseHostList("worker")};
  options.lookups.lookup = [](const std::string&) { return absl::UnavailableError("no answer"); };
  CallerGate gate(options);
  CallerGate::Verdict verdict;
  // The hint comes once the name has been tried.
  while (verdict.hint.empty()) verdict = gate.JudgeSuperuser("root", "10.0.1.7", true, kNow);
  ASSERT_TRUE(verdict.refusal.has_value());
  EXPECT_EQ(verdict.refusal->exception_class, "org.apache.hadoop.ipc.RetriableException");
}

TEST(CallerGate, OnlyATrustedGatewayNamesTheOriginOfACall) {
  CallerGate::Options options = Narrow();
  options.refuse_elsewhere = true;
  const CallerGate gate(options);
  EXPECT_EQ(gate.FindOrigin("10.0.0.1", "10.0.2.7"), "10.0.2.7");
  EXPECT_EQ(gate.FindOrigin("10.0.2.7", "10.0.0.1"), "10.0.2.7");
  EXPECT_EQ(gate.FindOrigin("10.0.0.1", "nonsense"), "10.0.0.1");
  EXPECT_EQ(gate.FindOrigin("10.0.0.1", "::1%\tcmd=delete"), "10.0.0.1");
  EXPECT_TRUE(gate.JudgeRelayedSuperuser("root").refusal.has_value());
}

TEST(CallerGate, ASuperuserIsNotRefusedBeforeTheNamesAreKnown) {
  const auto answers = std::make_shared<std::atomic<bool>>(false);
  CallerGate::Options options{.superuser_hosts = *net::ParseHostList("edge")};
  options.lookups.lookup = [answers](const std::string&) {
    answers->wait(false);
    return std::vector<net::IpAddress>();
  };
  CallerGate gate(options);
  const CallerGate::Verdict verdict = gate.JudgeSuperuser("root", "10.0.0.1", false, kNow);
  *answers = true;
  answers->notify_all();
  ASSERT_TRUE(verdict.refusal.has_value());
  EXPECT_EQ(verdict.refusal->exception_class, "org.apache.hadoop.ipc.RetriableException");
}

TEST(CallerGate, MadeUpUsersUseUpOnlyTheShareOfTheirAddress) {
  CallerGate gate(Narrow());
  size_t of_stranger = 0, of_trusted = 0;
  for (int i = 0; i < 1000; ++i) {
    of_stranger += gate.AdmitLookup(Concat("user", i), "10.0.2.7", kNow);
    of_trusted += gate.AdmitLookup(Concat("user", i), "10.0.0.1", kNow);
  }
  EXPECT_EQ(of_stranger, CallerGate::kLookupsPerMinute);
  EXPECT_EQ(of_trusted, 1000u);
  EXPECT_TRUE(gate.AdmitLookup("user0", "10.0.2.7", kNow));
  EXPECT_TRUE(gate.AdmitLookup("alice", "10.0.2.8", kNow));
  EXPECT_TRUE(gate.AdmitLookup("alice", "10.0.2.7", kNow + 61 * kSecond));
}

}  // namespace
}  // namespace jfs::master
