#include "core/node/raft/settings_agreement.h"

#include "gtest/gtest.h"

namespace jfs::node {
namespace {

class SettingsAgreementTest : public ::testing::Test {
 protected:
  // The first masters of three report these values. The result has an author only if it is
  // inherited.
  ns::Settings Decide(const std::string& name, const ns::Settings& present,
                      const std::vector<uint64_t>& values) {
    now_ = now_ + 2 * SettingsAgreement::kFresh;
    for (size_t i = 0; i < values.size(); ++i)
      agreement_.Hear(NodeId(i + 1), {{name, values[i]}}, now_);
    ns::Settings next =
        agreement_.Decide(present, {NodeId(1), NodeId(2), NodeId(3)}, /*author=*/2, now_);
    if (next.at(ns::kAuthorSetting) == 2) next.erase(ns::kAuthorSetting);
    return next;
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
  EXPECT_FALSE(agreement_.MayLead(NodeId(1), present, now_));
  EXPECT_TRUE(agreement_.MayLead(NodeId(3), present, now_));
}

TEST_F(SettingsAgreementTest, InheritedSettingsHoldUntilTheFilesHaveThem) {
  for (const std::string name : {ns::kRetentionSetting, ns::kTrashSetting, kPortSetting}) {
    const ns::Settings inherited = {{name, 30}, {ns::kAuthorSetting, 1}};
    EXPECT_EQ(Decide(name, inherited, {1, 1}), inherited);
    EXPECT_EQ(Decide(name, inherited, {1, 1, 1}), inherited);
    EXPECT_EQ(Decide(name, inherited, {30, 30, 30}), (ns::Settings{{name, 30}}));
  }
}

TEST_F(SettingsAgreementTest, AWrongFileLeavesInheritedPortsAlone) {
  const std::string port = kPortSetting;
  const ns::Settings inherited = {{port + "a", 1}, {port + "b", 2}, {ns::kAuthorSetting, 1}};
  agreement_.Hear(NodeId(1), {{port + "a", 2}, {port + "c", 1}}, now_);
  EXPECT_EQ(agreement_.Decide(inherited, {NodeId(1)}, /*author=*/2, now_), inherited);
}

TEST_F(SettingsAgreementTest, ASafeguardBeginsWithAMajorityAndEndsWithAll) {
  for (const std::string name : {ns::kSecuredSetting, kLdapSetting}) {
    EXPECT_EQ(Decide(name, {{name, 0}}, {1, 0, 0}).at(name), 0u);
    EXPECT_EQ(Decide(name, {{name, 0}}, {1, 1, 0}).at(name), 1u);
    EXPECT_EQ(Decide(name, {{name, 1}}, {0, 0, 1}).at(name), 1u);
    EXPECT_EQ(Decide(name, {{name, 1}}, {0, 0, 0}).at(name), 0u);
  }
}

TEST_F(SettingsAgreementTest, AVoterThatIsDownDelaysOnlyTheEndOfASafeguard) {
  const std::vector voters = {NodeId(1), NodeId(2), NodeId(3)};
  for (const uint64_t value : {0, 1}) {
    for (const NodeId up : {NodeId(1), NodeId(2)})
      agreement_.Hear(up, {{ns::kSecuredSetting, value}}, now_);
    const ns::Settings present = {{ns::kSecuredSetting, 1 - value}};
    EXPECT_EQ(agreement_.Decide(present, voters, /*author=*/1, now_).at(ns::kSecuredSetting), 1u);
  }
}

TEST_F(SettingsAgreementTest, AMasterThatDoesNotKnowASettingHasNotAgreed) {
  agreement_.Hear(NodeId(1), {{kLdapSetting, 1}}, now_);
  agreement_.Hear(NodeId(2), {}, now_);
  EXPECT_EQ(agreement_.Decide({}, {NodeId(1), NodeId(2)}, /*author=*/1, now_).at(kLdapSetting), 0u);
}

TEST_F(SettingsAgreementTest, AMasterThatWaitsForTheMirrorLeads) {
  const ns::Settings next = Decide(ns::kWaitSetting, {}, {0, 1, 0});
  EXPECT_FALSE(agreement_.MayLead(NodeId(1), next, now_));
  EXPECT_TRUE(agreement_.MayLead(NodeId(2), next, now_));
}

TEST_F(SettingsAgreementTest, OtherSettingsAreOnlyCompared) {
  EXPECT_TRUE(Decide("a", {}, {1, 2, 1}).empty());
  EXPECT_EQ(agreement_.FindDifference(NodeId(2), {{"a", 1}}, now_), "a");
  EXPECT_EQ(agreement_.FindDifference(NodeId(3), {{"a", 1}, {"b", 1}}, now_), "");
}

}  // namespace
}  // namespace jfs::node
