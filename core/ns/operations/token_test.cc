#include <string>
#include <variant>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/ns/api/error_text.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

constexpr char kTokenPassword[] = "a password of a token";

class TokenTest : public testing::Test {
 protected:
  static IssueToken Wanted(const std::string& renewer = "yarn") {
    return {"alice@EMR", renewer, "", kTokenPassword, 15'000, 35'000};
  }
  Token Issue(const std::string& renewer = "yarn") {
    return std::get<Token>(world_.Run(Wanted(renewer), User("alice")).value);
  }
  void Wait(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      world_.Run({.wall = {}, .elapsed_millis = 1000, .commands = {}});
    }
  }
  Code Check(const Token& token) const { return world_.Ask(FindToken{token.identifier}).code; }
  Reply Renew(const Token& token, const std::string& user = "yarn") {
    return world_.Run(RenewToken{token, 15'000}, User(user));
  }

  TestWorld world_{SetMirror{.on = true}};
};

TEST_F(TokenTest, OutlivesAStart) {
  const Token token = Issue();
  EXPECT_EQ(token.identifier.id, world_.ns().position().packed);
  world_.Reopen();
  EXPECT_EQ(world_.Ask(FindToken{token.identifier}).value, Value(token));
  EXPECT_EQ(world_.Findings(), "");
}

TEST_F(TokenTest, OnlyItsOwnRowHasThePassword) {
  Renew(Issue());
  std::string prefixes;
  for (const auto& [key, value] : world_.store().contents()) {
    if (value.find(kTokenPassword) != std::string::npos) prefixes += key[0];
  }
  EXPECT_EQ(prefixes, "t");
  EXPECT_FALSE(IsMirrored("t") || IsCarriedOn("t"));
}

TEST_F(TokenTest, ExpiresInLogTimeWhateverTheClockSays) {
  const Token token = Issue();
  world_.wall += 1'000'000'000;
  world_.Run(Advance{});
  Wait(14);
  EXPECT_EQ(Check(token), Code::kOk);
  Wait(1);
  EXPECT_EQ(Check(token), Code::kTokenExpired);
  EXPECT_EQ(Renew(token).code, Code::kTokenExpired);
  EXPECT_TRUE(world_.ns().anything_can_expire());
  Wait(600);
  EXPECT_EQ(Check(token), Code::kTokenUnknown);
  EXPECT_FALSE(world_.ns().anything_can_expire());
}

TEST_F(TokenTest, RenewalsEndOnTheLastDay) {
  const Token token = Issue();
  Wait(14);
  EXPECT_EQ(Renew(token).value, Value(TokenExpiry{WallMillis(world_.wall + 15'000)}));
  Wait(14);
  EXPECT_EQ(Renew(token).value, Value(TokenExpiry{WallMillis(world_.wall + 7'000)}));
  Wait(7);
  EXPECT_EQ(Check(token), Code::kTokenExpired);
}

TEST_F(TokenTest, OnlyTheRenewerRenews) {
  Token token = Issue();
  EXPECT_EQ(Renew(token, "alice").code, Code::kTokenOfOtherRenewer);
  EXPECT_EQ(Renew(Issue("")).code, Code::kTokenWithoutRenewer);
  token.password = "a guess";
  EXPECT_EQ(Renew(token).code, Code::kTokenWithWrongPassword);
}

TEST_F(TokenTest, OwnerAndRenewerCancel) {
  for (const char* user : {"alice", "yarn"}) {
    const Token token = Issue();
    EXPECT_EQ(world_.Run(CancelToken{token.identifier}, User("bob")).code, Code::kTokenNotYours);
    EXPECT_EQ(world_.Run(CancelToken{token.identifier}, User(user)).code, Code::kOk);
    world_.Reopen();
    EXPECT_EQ(Check(token), Code::kTokenUnknown);
  }
}

TEST_F(TokenTest, AChangedIdentifierIsUnknown) {
  Token token = Issue();
  token.identifier.owner = "hdfs@EMR";
  EXPECT_EQ(Check(token), Code::kTokenUnknown);
}

TEST_F(TokenTest, ARestoredClusterSaysWhyItRefuses) {
  const Token token = Issue();
  world_.Run(BeginLineage{});
  const Reply refusal = world_.Ask(FindToken{token.identifier});
  EXPECT_THAT(TextOf(refusal.code, refusal.arguments).message,
              testing::HasSubstr("is of lineage 1. The cluster was recovered since then"));
  EXPECT_EQ(world_.ns().tokens(), 0u);
}

TEST_F(TokenTest, OneUserCannotFillTheMemory) {
  const Command issue{.caller = User("alice"), .call = {}, .operation = Wanted()};
  const Token first = Issue();
  const CommandBatch many{.wall = {}, .commands = std::vector<Command>(100'000, issue)};
  EXPECT_EQ(world_.Run(many).back().code, Code::kTooManyTokens);
  EXPECT_EQ(world_.Run(Wanted(), User("bob")).code, Code::kOk);
  world_.Run(CancelToken{first.identifier}, User("alice"));
  EXPECT_EQ(world_.Run(Wanted(), User("alice")).code, Code::kOk);
}

TEST_F(TokenTest, NoneIsIssuedIfTheLogIsInTablestore) {
  TestWorld world(SetMirror{.on = true, .whole = true});
  EXPECT_EQ(world.Run(Wanted(), User("alice")).code, Code::kNotSupportedYet);
}

}  // namespace
}  // namespace jfs::ns
