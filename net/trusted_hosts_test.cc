#include "net/trusted_hosts.h"

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/testing/eventually.h"
#include "os/testing/thread_shortage.h"

namespace jfs::net {
namespace {

constexpr int kUnknownName = 0, kHangs = -1;

// A name server that knows one address: 10.0.0.`last`.
struct NameServer {
  std::atomic<int> last = kUnknownName, questions = 0;
};

TrustedHosts::Options Ask(const std::shared_ptr<NameServer>& server) {
  return {.least_pause = kMillisecond,
          .usual_pause = 3600 * kSecond,
          .lookup = [server](const std::string&) -> absl::StatusOr<std::vector<IpAddress>> {
            Eventually([&] { return server->last != kHangs; });
            ++server->questions;
            const int last = server->last;
            if (last == kUnknownName) return absl::UnavailableError("no such name");
            return std::vector<IpAddress>{*ParseIpAddress(Concat("10.0.0.", last))};
          }};
}

TEST(TrustedHosts, LocalIsThisMachineOnly) {
  const TrustedHosts hosts(*ParseHostList("local"));
  EXPECT_TRUE(hosts.complete());
  EXPECT_TRUE(hosts.Contains("127.3.2.1"));
  EXPECT_TRUE(hosts.Contains("::1"));
  EXPECT_FALSE(hosts.Contains("203.0.113.77"));
  EXPECT_FALSE(hosts.Contains("unknown"));
  EXPECT_FALSE(TrustedHosts(*ParseHostList("10.0.0.1")).Contains("127.0.0.1"));
}

TEST(TrustedHosts, AsksTheSystem) {
  const TrustedHosts hosts(*ParseHostList("localhost"));
  EXPECT_TRUE(Eventually([&] { return hosts.Contains("127.0.0.1"); }));
}

TEST(TrustedHosts, WaitsForAThread) {
  std::optional<ThreadShortage> shortage(std::in_place);
  const TrustedHosts hosts(*ParseHostList("localhost"));
  EXPECT_FALSE(hosts.complete());
  EXPECT_FALSE(hosts.Contains("127.0.0.1"));
  shortage.reset();
  ASSERT_TRUE(Eventually([&] { return hosts.complete(); }));
  EXPECT_TRUE(hosts.Contains("127.0.0.1"));
}

TEST(TrustedHosts, ANameMayAppearLateAndMove) {
  const auto server = std::make_shared<NameServer>();
  const TrustedHosts hosts(*ParseHostList("one"), Ask(server));
  ASSERT_TRUE(Eventually([&] { return hosts.complete(); }));
  EXPECT_FALSE(hosts.Contains("10.0.0.1"));
  server->last = 1;
  ASSERT_TRUE(Eventually([&] { return hosts.Contains("10.0.0.1"); }));
  server->last = 2;
  ASSERT_TRUE(Eventually([&] { return hosts.Contains("10.0.0.2"); }));
  EXPECT_FALSE(hosts.Contains("10.0.0.1"));
}

TEST(TrustedHosts, OutlivesAFailingNameServerForAWhile) {
  for (const Duration stale : {3600 * kSecond, Duration{0}}) {
    const auto server = std::make_shared<NameServer>();
    server->last = 1;
    TrustedHosts::Options options = Ask(server);
    options.stale = stale;
    const TrustedHosts hosts(*ParseHostList("one"), options);
    ASSERT_TRUE(Eventually([&] { return hosts.Contains("10.0.0.1"); }));
    server->last = kUnknownName;
    const int before = server->questions;
    ASSERT_TRUE(
        Eventually([&] { return !hosts.Contains("10.0.0.9") && server->questions > before + 2; }));
    EXPECT_EQ(hosts.Contains("10.0.0.1"), stale > 0);
  }
}

TEST(TrustedHosts, NobodyWaitsForTheNameServer) {
  const auto server = std::make_shared<NameServer>();
  server->last = kHangs;
  const TrustedHosts hosts(*ParseHostList("one,10.0.0.5"), Ask(server));
  EXPECT_TRUE(hosts.Contains("10.0.0.5"));
  EXPECT_FALSE(hosts.Contains("10.0.0.1"));
  EXPECT_FALSE(hosts.complete());
  server->last = 1;
  ASSERT_TRUE(Eventually([&] { return hosts.complete(); }));
  EXPECT_TRUE(hosts.Contains("10.0.0.1"));
}

}  // namespace
}  // namespace jfs::net
