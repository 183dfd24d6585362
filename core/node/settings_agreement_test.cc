#include "core/node/settings_agreement.h"

#include "gtest/gtest.h"

namespace jfs::node {
namespace {

class SettingsAgreementTest : public ::testing::Test {
 protected:
  // The first masters of three report these values.
  ns::Settings Decide(const std::string& name, const ns::Settings& present,
                      const std::vector<uint64_t>& values) {
    now_ = now_ + 2 * SettingsAgreement::kFresh;
    for (size_t i = 0; i < values.size(); ++i)
      agreement_.Hear(NodeId(i + 1), {{name, values[i]}}, now_);
    return agreement_.Decide(present, {NodeId(1), NodeId(2), NodeId(3)}, now_);
  }

  SettingsAgreement agreement_;
  Micros now_;
};

TEST_F(SettingsAgreementTest, OneMasterLengthensARetentionAndAllShortenIt) {
  const std::string name = ns::kRetentionSetting;
  const ns::Settings present = {{name, 30}};
  EXPECT_EQ(Decide(name, present, {40}).at(name), 40u);
  EXPECT_EQ(Decide(name, present, {1, 1}), present);
  EXPECT_EQ(Decide(name, present, {1, 1, 30}), present);
  EXPECT_EQ(Decide(name, present, {1, 2, 1}).at(name), 2u);
}

TEST_F(SettingsAgreementTest, APortChangesItsNamespaceOnlyIfAllAgree) {
  const std::string name = std::string(kPortSetting) + "port 1";
  const ns::Settings present = {{name, 1}};
  EXPECT_EQ(Decide(name, {}, {2, 1, 1}), present);
  EXPECT_EQ(Decide(name, present, {2, 2, 2}).at(name), 2u);
  EXPECT_EQ(Decide(name, present, {2, 2}), present);
  EXPECT_EQ(Decide(name, present, {2, 2, 1}), present);
  EXPECT_FALSE(agreement_.RoutesAlike(NodeId(1), present, now_));
  EXPECT_TRUE(agreement_.RoutesAlike(NodeId(3), present, now_));
}

TEST_F(SettingsAgreementTest, OtherSettingsAreOnlyCompared) {
  EXPECT_TRUE(Decide("a", {}, {1, 2, 1}).empty());
  EXPECT_EQ(agreement_.FindDifference(NodeId(2), {{"a", 1}}, now_), "a");
  EXPECT_EQ(agreement_.FindDifference(NodeId(3), {{"a", 1}, {"b", 1}}, now_), "");
}

}  // namespace
}  // namespace jfs::node
