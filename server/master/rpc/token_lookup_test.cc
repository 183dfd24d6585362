#include "server/master/rpc/token_lookup.h"

#include <string>

#include "gtest/gtest.h"

#include "net/hdfs/rpc/delegation_token.h"
#include "server/master/rpc/testing/fake_node.h"

namespace jfs::master {
namespace {

TEST(TokenLookup, OnlyTheLeaderRefusesAToken) {
  FakeNode fake;
  TokenLookup lookup(nullptr, &fake);
  using Outcome = node::ClientReply::Outcome;
  using absl::StatusCode;
  constexpr struct {
    Outcome outcome;
    ns::Code code;
    bool by_follower;
    StatusCode wanted;
  } kCases[] = {
      {Outcome::kReply, ns::Code::kOk, false, StatusCode::kOk},
      {Outcome::kReply, ns::Code::kOk, true, StatusCode::kOk},
      {Outcome::kReply, ns::Code::kTokenExpired, false, StatusCode::kNotFound},
      {Outcome::kReply, ns::Code::kTokenExpired, true, StatusCode::kFailedPrecondition},
      {Outcome::kNotLeader, ns::Code::kOk, false, StatusCode::kFailedPrecondition},
      // The lease has ended before the answer could leave.
      {Outcome::kNotReady, ns::Code::kOk, false, StatusCode::kUnavailable},
      {Outcome::kReply, ns::Code::kRecoveryLoading, false, StatusCode::kUnavailable},
  };
  ns::Token token;
  token.identifier.id = ns::Position::Of(1, 70).packed;
  for (const auto& [outcome, code, by_follower, wanted] : kCases) {
    absl::Status got = absl::UnknownError("no answer");
    lookup.Start(rpc::EncodeTokenIdentifier(token.identifier),
                 [&](const absl::StatusOr<std::string>& found) { got = found.status(); });
    EXPECT_EQ(fake.reads.back().seen, ns::Position::Of(1, 0));
    node::ClientReply reply{
        .call = fake.reads.back().call, .outcome = outcome, .by_follower = by_follower};
    reply.reply.code = code;
    if (code == ns::Code::kOk) reply.reply.value = token;
    fake.Reply(reply);
    EXPECT_EQ(got.code(), wanted) << got;
  }
}

}  // namespace
}  // namespace jfs::master
