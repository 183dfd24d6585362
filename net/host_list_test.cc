#include "net/host_list.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/master_hosts.h"

namespace jfs::net {
namespace {

bool InNetwork(const std::string& network, const std::string& address) {
  return ParseHostList(network)->networks.at(0).Contains(*ParseIpAddress(address));
}

TEST(HostList, HasEveryKindOfEntry) {
  const auto masters = std::make_shared<MasterHosts>(std::vector<std::string>{"10.1.1.1"});
  const auto list = ParseHostList("local, masters ,edge-1,11.0.0.0/8", masters);
  ASSERT_TRUE(list.ok()) << list.status();
  EXPECT_TRUE(list->local);
  EXPECT_FALSE(list->everybody);
  EXPECT_THAT(list->names, testing::ElementsAre("edge-1"));
  EXPECT_EQ(list->networks.size(), 1u);
  EXPECT_EQ(list->masters, masters);
  EXPECT_TRUE(ParseHostList("a,*")->everybody);
}

TEST(HostList, TheMastersFollowTheirSet) {
  const auto masters = std::make_shared<MasterHosts>(std::vector<std::string>{"10.1.1.1"});
  const TrustedHosts trusted(*ParseHostList("masters", masters));
  EXPECT_TRUE(trusted.Contains("10.1.1.1"));
  EXPECT_FALSE(trusted.Contains("10.1.1.2"));
  masters->Set({"10.1.1.2"});
  EXPECT_FALSE(trusted.Contains("10.1.1.1"));
  EXPECT_TRUE(trusted.Contains("10.1.1.2"));
}

TEST(HostList, NetworksEndAtTheirBit) {
  EXPECT_TRUE(InNetwork("10.0.4.0/22", "10.0.7.255"));
  EXPECT_FALSE(InNetwork("10.0.4.0/22", "10.0.8.0"));
  EXPECT_FALSE(InNetwork("10.0.4.0/22", "10.0.3.255"));
  EXPECT_TRUE(InNetwork("10.0.0.1", "::ffff:10.0.0.1"));
  EXPECT_FALSE(InNetwork("10.0.0.1", "10.0.0.0"));
  EXPECT_TRUE(InNetwork("0.0.0.0/0", "8.8.8.8"));
  EXPECT_FALSE(InNetwork("0.0.0.0/0", "fd00::1"));
  EXPECT_TRUE(InNetwork("fe80::/64", "fe80::1%eth0"));
  EXPECT_FALSE(InNetwork("fd00::/64", "fd00:0:0:1::1"));
}

TEST(HostList, NamesAWrongEntry) {
  for (const char* entry : {"", "10.0.1", "10.0.0.256", "10.0.*", "10.0.0.0/33", "10.0.0.0/",
                            "10.0.0.0/-1", "::/129", "host/8", "host:8101", "a b"}) {
    EXPECT_THAT(MessageOf(ParseHostList(Concat("local,", entry)).status()),
                testing::StartsWith(Concat("'", entry, "' is not")));
  }
}

}  // namespace
}  // namespace jfs::net
