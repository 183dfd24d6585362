#include "server/webhdfs/gateway.h"

#include <string>
#include <variant>

#include "gtest/gtest.h"

#include "net/hdfs/rpc/delegation_token.h"
#include "server/webhdfs/verified_tokens.h"

namespace jfs::webhdfs {
namespace {

TEST(GatewayTest, ATokenThatNoMasterHasAcceptedTakesTheShareOfItsAddress) {
  ::hadoop::common::TokenProto token;
  token.set_identifier(rpc::EncodeTokenIdentifier({.owner = "alice"}));
  token.set_password("guessed");
  token.set_kind("");
  token.set_service("");
  const Gateway gateway(
      {.namespaces = {{"test", {{"127.0.0.1", 1}}}}, .filter = {}, .auth = {.required = true}});
  const net::HttpRoute route =
      gateway.Route({.method = "GET",
                     .target = "/webhdfs/v1/f?op=OPEN&delegation=" + rpc::EncodeTokenForUrl(token),
                     .headers = {{"host", "localhost"}},
                     .peer = "127.0.0.1",
                     .local = true});
  ASSERT_TRUE(std::holds_alternative<net::HttpWork>(route));
  EXPECT_EQ(std::get<net::HttpWork>(route).owner, "new tokens from 127.0.0.1");
}

TEST(VerifiedTokensTest, ForgetsOnlyThoseThatWereNotUsedLately) {
  VerifiedTokens tokens(/*capacity=*/2);
  for (const char* const token : {"idle", "busy", "a", "busy", "b"}) tokens.Add(token);
  EXPECT_TRUE(tokens.Contains("busy") && tokens.Contains("b"));
  EXPECT_FALSE(tokens.Contains("idle") || tokens.Contains("forged"));
}

}  // namespace
}  // namespace jfs::webhdfs
