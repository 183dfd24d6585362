#include "storage/ranger/compiler.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include <nlohmann/json.hpp>

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/policy/evaluator.h"

namespace jfs::ranger {
namespace {

using nlohmann::json;
using policy::kExecute;
using policy::kRead;
using policy::kWrite;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

json Grant(const std::vector<std::string>& types, const char* kind = "users",
           const char* name = "ann") {
  json item = {{kind, json::array({name})}};
  for (const std::string& type : types) item["accesses"].push_back({{"type", type}});
  return json::array({item});
}

class CompilerTest : public ::testing::Test {
 protected:
  // Adds a recursive policy with one list of items.
  json& Add(const std::string& path, const char* list, const json& items) {
    json& all = service_["policies"];
    all.push_back(
        {{"id", all.size() + 1},
         {"name", "p"},
         {"resources", {{"path", {{"values", json::array({path})}, {"isRecursive", true}}}}},
         {list, items}});
    return all.back();
  }

  absl::StatusOr<policy::PolicySet> Run() const {
    const Document documents[] = {
        {"policies", service_.dump()}, {"roles", roles_.dump()}, {"tags", tags_.dump()}};
    return Compile([&](DocumentKind kind) { return &documents[static_cast<int>(kind)]; });
  }

  // Returns the deciding policy, negative for a denial, or 0.
  int64_t Ask(const std::string& path, uint8_t access = kRead) {
    question_.path = path;
    question_.access = access;
    const auto [kind, id, work] =
        policy::Evaluator(*policy::Decode(Encode(*Run()))).Decide(question_);
    return static_cast<int64_t>(id) * (kind == policy::Decision::Kind::kDeny ? -1 : 1);
  }

  json service_ =
      json::parse(R"({"serviceName": "prod", "policies": [], "serviceDef": {"resources": [{
      "name": "path", "matcherOptions": {"ignoreCase": "false"},
      "matcher": "org.apache.ranger.plugin.resourcematcher.RangerPathResourceMatcher"}],
      "markerAccessTypes": [{"name": "_ALL", "impliedGrants": ["read", "write", "execute"]}]}})");
  json roles_ = json::object(), tags_ = json::object();
  const std::vector<std::string> groups_ = {"staff"};
  policy::Question question_{.user = "ann", .groups = groups_, .path = "", .owner = "bob"};
};

TEST_F(CompilerTest, RecursionEndsAtNames) {
  Add("/data", "policyItems", Grant({"read"}));
  Add("/logs/", "policyItems", Grant({"read"}));
  Add("/a*b?", "policyItems", Grant({"read"}));
  EXPECT_THAT(
      (std::vector{Ask("/data"), Ask("/data/x/y"), Ask("/database"), Ask("/Data"), Ask("/")}),
      ElementsAre(1, 1, 0, 0, 0));
  EXPECT_THAT((std::vector{Ask("/logs"), Ask("/logs/x")}), ElementsAre(0, 2));
  EXPECT_THAT((std::vector{Ask("/a/x/bb/bé/y"), Ask("/ab"), Ask("/ab😀")}), ElementsAre(3, 0, 0));
}

TEST_F(CompilerTest, TokensAreInsertedLiterally) {
  Add("/home/{USER}", "policyItems", Grant({"read"}, "users", "{USER}"));
  Add("/in/{BASE_FILENAME}.csv", "policyItems", Grant({"read"}, "groups", "public"));
  Add("/\\{USER}", "policyItems", Grant({"read"}, "users", "{OWNER}"));
  EXPECT_THAT((std::vector{Ask("/home/ann/x"), Ask("/home/bob"), Ask("/in/a.csv"), Ask("/{USER}")}),
              ElementsAre(1, 0, 0, 0));
  question_ = {.user = "*", .groups = {}, .path = "", .owner = "*", .is_file = true};
  EXPECT_THAT((std::vector{Ask("/home/ann"), Ask("/in/a.csv"), Ask("/{USER}")}),
              ElementsAre(0, 2, 3));
}

TEST_F(CompilerTest, DenialWinsUnlessItIsOverridden) {
  Add("/", "denyPolicyItems", Grant({"write", "execute"}, "groups", "staff"));
  Add("/a", "policyItems", Grant({"_ALL"}));
  Add("/a/b", "policyItems", Grant({"read"}))["policyPriority"] = 1;
  EXPECT_THAT((std::vector{Ask("/a"), Ask("/a", kWrite), Ask("/a", kRead | kExecute)}),
              ElementsAre(2, -1, -1));
  EXPECT_EQ(Ask("/a/b", kRead | kExecute), 3);
  EXPECT_EQ(Ask("/a/b", kRead | kWrite), -1);
  service_["policies"][0]["denyExceptions"] = Grant({"write"});
  EXPECT_EQ(Ask("/a", kWrite), 2);
  EXPECT_EQ(Ask("/b", kWrite), 0);
}

TEST_F(CompilerTest, UserWithoutGroupsGetsTheirDenialsButNotTheirGrants) {
  Add("/denied", "denyPolicyItems", Grant({"read"}, "groups", "other"));
  Add("/granted", "policyItems", Grant({"read"}, "groups", "other"));
  EXPECT_EQ(Ask("/denied"), 0);
  question_.groups_unknown = true;
  EXPECT_THAT((std::vector{Ask("/denied"), Ask("/granted")}), ElementsAre(-1, 0));
}

TEST_F(CompilerTest, RolesMayFormCycles) {
  Add("/a", "denyPolicyItems", Grant({"read"}, "roles", "outer"));
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("roles: it lacks the role outer"));
  roles_ = json::parse(R"({"rangerRoles": [{"name": "outer", "roles": [{"name": "inner"}]}]})");
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("roles: it lacks the role inner"));
  roles_ = json::parse(R"({"rangerRoles": [{"name": "outer", "roles": [{"name": "inner"}]},
      {"name": "inner", "roles": [{"name": "outer"}], "groups": [{"name": "staff"}]}]})");
  EXPECT_EQ(Ask("/a"), -1);
}

TEST_F(CompilerTest, PeriodsIncludeBothEnds) {
  Add("/a", "policyItems", Grant({"read"}))["validitySchedules"] = json::parse(
      R"([{"startTime": "1970/01/01 01:00:10", "endTime": "1970/01/01 01:00:20",
           "timeZone": "Europe/Berlin"}])");
  const policy::Evaluator evaluator(*Run());
  std::vector<int64_t> answers, epochs;
  for (const uint64_t millis : {9'999, 10'000, 20'000, 20'001}) {
    question_.now = WallMillis(millis);
    answers.push_back(Ask("/a"));
    epochs.push_back(static_cast<int64_t>(evaluator.EpochAt(question_.now)));
  }
  EXPECT_THAT(answers, ElementsAre(0, 1, 1, 0));
  EXPECT_THAT(epochs, ElementsAre(0, 1, 1, 2));
}

TEST_F(CompilerTest, OnlyItsOwnPoliciesCountInAZone) {
  Add("/", "denyPolicyItems", Grant({"read"}));
  for (const char* const path : {"/z", "/z/both"})
    service_["securityZones"][path]["resources"] = {{{"path", json::array({path})}}};
  EXPECT_THAT((std::vector{Ask("/a"), Ask("/z/a"), Ask("/z/both")}), ElementsAre(-1, 0, -1));
}

TEST_F(CompilerTest, UnsupportedFeaturesNeverGrant) {
  const json condition = json::parse(R"([{"type": "ip-range", "values": ["10.*"]}])");
  Add("/1", "policyItems", Grant({"read"}))["policyItems"][0]["conditions"] = condition;
  Add("/2", "denyPolicyItems", Grant({"read"}))["denyPolicyItems"][0]["conditions"] = condition;
  Add("/3", "policyItems", Grant({"read"}))["conditions"] = condition;
  Add("/4", "policyItems", Grant({"read"}))["validitySchedules"] = {{{"timeZone", "Nowhere"}}};
  Add("/${{USER.dept}}", "denyPolicyItems", Grant({"write"}))["policyItems"] = Grant({"read"});
  Add("/tagged", "policyItems", Grant({"read"}))["policyPriority"] = 1;
  service_["tagPolicies"]["policies"] = {{{"id", 70}}};
  tags_ = json::parse(
      R"({"serviceResources": [{"resourceElements": {"path": {"values": ["/tagged"]}}}]})");
  EXPECT_THAT((std::vector{Ask("/1"), Ask("/2"), Ask("/3"), Ask("/4"), Ask("/any", kWrite),
                           Ask("/tagged")}),
              ElementsAre(0, -2, 0, 0, -5, -70));
  EXPECT_THAT(Run()->unsupported,
              ElementsAre("policy 1 (p) has a condition, which is not supported",
                          HasSubstr("policy 2"), HasSubstr("policy 3"), HasSubstr("schedule"),
                          HasSubstr("expression"), HasSubstr("/tagged has a tag")));
}

TEST_F(CompilerTest, WrongTypeIsNoDefault) {
  Add("/a", "denyPolicyItems", Grant({"read"})[0]);
  EXPECT_EQ(MessageOf(Run().status()), "policies: 'denyPolicyItems' is not a list");
  service_ = json::object();
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("has no serviceDef"));
  service_["serviceDef"] = json::object();
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("serviceDef is not that of HDFS"));
  const Document typo{"typo", "{\n \"a\": 1\n \"b\": 2}"};
  EXPECT_EQ(MessageOf(Compile([&](DocumentKind) { return &typo; }).status()),
            "typo: it has invalid JSON in line 3, column 4");
  const Document deep{"deep", std::string(5'000'000, '[')};
  EXPECT_EQ(MessageOf(Compile([&](DocumentKind) { return &deep; }).status()),
            "deep: it has more than 4000000 values");
}

TEST_F(CompilerTest, AMalformedDocumentDropsNoDenial) {
  Add("/a", "denyPolicyItems", Grant({"read"}))["policyType"] = 7;
  EXPECT_EQ(Ask("/a"), -1);
  service_["policies"][0]["denyPolicyItems"][0]["groups"] = json::array({nullptr});
  EXPECT_EQ(MessageOf(Run().status()), "policies: 'groups' is not a list without null");
  service_.erase("policies");
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("no policies"));
  service_["policyVersion"] = 2;
  EXPECT_EQ(Run().status(), absl::OkStatus()) << "the last policy was deleted";
  service_["policyDeltas"] = json::array();
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("only changes"));
}

TEST_F(CompilerTest, EmptyItemsAndPoliciesHaveABoundedCost) {
  Add("/a", "policyItems", json(std::vector<json>(1000, json::object())));
  EXPECT_TRUE(Run()->policies.at(0).allow.empty());
  service_["policies"] = std::vector<json>(200'001, json::object());
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("more than 200000 policies"));
}

TEST_F(CompilerTest, PoliciesThatDifferAfterAWildcardAreNotAllTried) {
  for (int i = 0; i < 1000; ++i)
    Add(Concat("/warehouse/*/t", i, "x"), "policyItems", Grant({"read"}));
  question_.path = "/warehouse/db/t17x/part";
  question_.access = kRead;
  const policy::Decision decision = policy::Evaluator(*Run()).Decide(question_);
  EXPECT_EQ(decision.policy, 18u);
  EXPECT_LT(decision.work, 300u);
}

TEST_F(CompilerTest, WildcardsAreCounted) {
  for (int i = 0; i < 130; ++i) Add(std::string(7990, '?'), "policyItems", Grant({"read"}));
  EXPECT_THAT(MessageOf(Run().status()), HasSubstr("more than 1000000 paths, wildcards"));
}

// Logs, mirrors and backups have these bytes.
TEST_F(CompilerTest, EncodingStays) {
  roles_ = json::parse(R"({"rangerRoles": [{"name": "r", "users": [{"name": "bob"}]}]})");
  Add("/a/{USER}/?*", "denyPolicyItems",
      Grant({"read"}, "roles", "r"))["validitySchedules"] = {{{"endTime", "2030/01/01 00:00:00"}}};
  Add("/b", "allowExceptions", Grant({"write"}, "groups", "g"))["policyPriority"] = 1;
  EXPECT_EQ(Hash64(Encode(*Run())), 5963859595112637363u);
}

}  // namespace
}  // namespace jfs::ranger
