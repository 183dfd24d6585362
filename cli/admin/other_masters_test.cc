#include "cli/admin/other_masters.h"

#include <map>
#include <string>
#include <vector>

#include "gtest/gtest.h"

#include "cli/common/service.h"
#include "core/base/concat.h"

namespace jfs::cli {
namespace {

class OtherMastersTest : public testing::Test {
 protected:
  // Adds one of three masters, which have the hosts HOST1 to HOST3. With `node` 0, it is a master
  // of the backend ots.
  void Add(const std::string& address, uint32_t node, const std::string& role,
           const std::string& told, const std::string& host = "m") {
    auto& status = masters_[address];
    status.set_answeredby(node);
    for (uint32_t n = node == 0 ? 0 : 1; n <= (node == 0 ? 0 : 3); ++n) {
      auto* const master = status.add_masters();
      master->set_node(n);
      master->set_address(Concat(host, n, ":8103"));
      master->set_role(n == node ? role : "FOLLOWER");
      if (n != node || told.empty()) continue;
      auto* const field = master->add_fields();
      field->set_name(std::string(kClientAddressesField));
      field->set_value(told);
    }
  }

  std::string Look(const std::string& given) {
    asked_.clear();
    auto answers = AskWholeCluster(*net::ParseAddresses(given), [&](const auto& addresses) {
      std::vector<StatusAnswer> out;
      for (const net::HostPort& address : addresses) {
        asked_ += address.ToString() + " ";
        out.push_back({.client_address = address.ToString()});
        const auto found = masters_.find(address.ToString());
        if (found != masters_.end()) out.back().response = found->second;
      }
      return out;
    });
    NumberMasters(&answers);
    std::string lines;
    for (const MasterLine& line : ViewOf(answers)) lines += FormatMasterLine(line, true) + ", ";
    return lines;
  }

  std::map<std::string, ::jfs::jindo::MetaStatusResponseProto> masters_;
  std::string asked_;
};

TEST_F(OtherMastersTest, AFollowerLeadsToTheOthers) {
  Add("alias:1", 1, "FOLLOWER", "m1:1,m2:2,m3:3");
  Add("m2:2", 2, "LEADER", "m1:1,m2:2,m3:3");
  EXPECT_EQ(Look("alias:1"),
            "FOLLOWER m1:8103, LEADER m2:8103, "
            "UNREACHABLE m3:8103 leader_says=FOLLOWER, ");
  EXPECT_EQ(asked_, "alias:1 m2:2 m3:3 ");
  // Nobody waits twice for a silent master.
  Look("m3:3,alias:1");
  EXPECT_EQ(asked_, "m3:3 alias:1 m2:2 ");
  Look("alias:1,m2:2,other:3");
  EXPECT_EQ(asked_, "alias:1 m2:2 other:3 ");
}

TEST_F(OtherMastersTest, WithoutAListThePortIsGuessed) {
  Add("m1:9", 1, "FOLLOWER", "");
  Add("m2:9", 2, "LEADER", "");
  Add("m3:9", 3, "FOLLOWER", "");
  EXPECT_EQ(Look("m3:9"), "FOLLOWER m1:8103, LEADER m2:8103, FOLLOWER m3:8103, ");
}

TEST_F(OtherMastersTest, TheLeaderOfAnotherClusterDoesNotCount) {
  Add("m1:9", 1, "FOLLOWER", "");
  Add("m2:9", 2, "LEADER", "", "foreign");
  EXPECT_EQ(Look("m1:9"), "FOLLOWER m1:8103, UNREACHABLE m2:8103, UNREACHABLE m3:8103, ");
}

TEST_F(OtherMastersTest, MastersWithoutNumbersAreShownOnce) {
  Add("alias:1", 0, "FOLLOWER", "a:1,b:1");
  EXPECT_EQ(Look("alias:1"), "FOLLOWER alias:1, ");
  Add("a:1", 0, "FOLLOWER", "a:1,b:1");
  Add("b:1", 0, "LEADER", "a:1,b:1");
  EXPECT_EQ(Look("alias:1"), "FOLLOWER a:1, LEADER b:1, ");
}

}  // namespace
}  // namespace jfs::cli
