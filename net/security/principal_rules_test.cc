#include "net/security/principal_rules.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/security/principal.h"
#include "net/security/sasl.h"

namespace jfs::security {
namespace {

using testing::HasSubstr;

std::string Map(const char* rules, const char* principal) {
  const absl::StatusOr<PrincipalRules> parsed = PrincipalRules::Parse(rules);
  if (!parsed.ok()) return "wrong: " + MessageOf(parsed.status());
  const absl::StatusOr<std::string> user = parsed->FindUser(principal, "EMR");
  return user.ok() ? *user : "refused: " + MessageOf(user.status());
}

TEST(PrincipalRules, GiveTheUsersThatHadoopGives) {
  const struct {
    const char *rules, *principal, *user;
  } cases[] = {
      {"DEFAULT", "alice@EMR", "alice"},
      {"DEFAULT", "nn/m1.example.com@EMR", "nn"},
      {"DEFAULT/L", "Alice@EMR", "Alice"},
      {"", "alice", "alice"},
      {"RULE:[2:$1@$0](nn@EMR)s/.*/hdfs/ DEFAULT", "nn/m1@EMR", "hdfs"},
      {"RULE:[2:$1@$0](nn@EMR)s/.*/hdfs/ DEFAULT", "nn@EMR", "nn"},
      {"RULE:[2:$1@$0](nn@EMR)s/.*/hdfs/ DEFAULT", "ann/m1@EMR", "ann"},
      {"RULE:[1:$1@$0](.*@CORP\\.COM)s/@.*///L", "Alice@CORP.COM", "alice"},
      {"RULE:[1:$1]/L", "Alice@ANY", "alice"},
      {"RULE:[2:$2_$1]", "a/b@ANY", "b_a"},
      {"RULE:[1:$1]s/\\./_/", "a.b.c@EMR", "a_b.c"},
      {"RULE:[1:$1]s/\\./_/g", "a.b.c@EMR", "a_b_c"},
      {"RULE:[1:$1]s/.*/x/g", "a@EMR", "xx"},
      {"RULE:[1:$1]s/(.)(.*)/$2\\$$1/", "abc@EMR", "bc$a"},
      {"RULE:[1:$1](a)s/a/b/RULE:[1:$1]s/c/d/", "c@EMR", "d"},
  };
  for (const auto& c : cases) EXPECT_EQ(Map(c.rules, c.principal), c.user) << c.rules;
}

TEST(PrincipalRules, RefuseNamesThatNoRuleMakesSimple) {
  const struct {
    const char *rules, *principal, *why;
  } cases[] = {
      {"DEFAULT", "hdfs@OTHER", "No rules applied to hdfs@OTHER"},
      {"DEFAULT", "hdfs/host", "No rules applied"},
      {"RULE:[1:$1@$0](hdfs@EMR)s/@.*//", "hdfs@EMR.EVIL", "No rules applied"},
      {"RULE:[1:$1@$0] DEFAULT", "alice@EMR", "Non-simple name 'alice@EMR'"},
      {"RULE:[1:$1]s/.*//", "alice@EMR", "Non-simple name ''"},
      {"DEFAULT", "a/b/c@EMR", "Malformed"},
      {"DEFAULT", "hdfs\\/x@EMR", "Malformed"},
      {"DEFAULT", "@EMR", "Malformed"},
      {"DEFAULT", "", "Malformed"},
  };
  for (const auto& c : cases) {
    EXPECT_THAT(Map(c.rules, c.principal), HasSubstr(Concat("refused: ", c.why))) << c.principal;
  }
}

TEST(PrincipalRules, WrongRulesAreFoundBeforeAnybodyLogsIn) {
  const struct {
    const char *rules, *why;
  } cases[] = {
      {"DEFAULT RULE:[x:$1]", "no rule begins at 'RULE:[x"},
      {"RULE:[1:$2]", "one digit from 0 to 1"},
      {"RULE:[1:$10]", "one digit"},
      {"RULE:[1:a$]", "one digit"},
      {"RULE:[1:$1]s/a/$1/", "one digit from 0 to 0"},
      {"RULE:[1:$1]s/a/b\\/", "ends with a backslash"},
      {"RULE:[1:$1]([)", "no regular expression"},
      {"RULE:[1:$1]s/(?=a)//", "no regular expression"},
  };
  for (const auto& c : cases) EXPECT_THAT(Map(c.rules, "a@EMR"), HasSubstr(c.why)) << c.rules;
}

TEST(Principal, OnlyAWholePartIsFilledIn) {
  EXPECT_EQ(FillInHost("nn/_HOST@EMR", "127.0.0.1").find("_HOST"), std::string::npos);
  EXPECT_EQ(FillInHost("nn/my_HOST@EMR", "127.0.0.1"), "nn/my_HOST@EMR");
}

TEST(Protections, AreReadAsHadoopReadsThem) {
  EXPECT_EQ(FormatProtections(*ParseProtections("Privacy, authentication")),
            "authentication,privacy");
  EXPECT_FALSE(ParseProtections("").ok());
  EXPECT_FALSE(ParseProtections("auth-conf").ok());
}

}  // namespace
}  // namespace jfs::security
