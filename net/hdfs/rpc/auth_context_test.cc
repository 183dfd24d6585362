// Authentications between IpcLink and IpcSession. The mechanism is a fake;
// tests/compat/test_kerberos.py has the real one.

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/hdfs/rpc/ipc_link.h"
#include "net/hdfs/rpc/ipc_session.h"
#include "net/hdfs/rpc/testing/fake_kerberos.h"
#include "net/hdfs/rpc/testing/raw_client.h"

namespace jfs::rpc {
namespace {

using ::hadoop::common::RpcSaslProto;
using security::FakeExchange;
using testing::HasSubstr;

// A client and a server whose bytes the test carries.
struct AuthPair {
  // Without a principal, the client uses SIMPLE.
  AuthPair(security::Protection protection, const std::string& principal,
           const std::string& user = "", bool server_has_kerberos = true)
      : service(MakeFakeKerberos(protection)),
        session({.max_frame_bytes = 1 << 20}, server_has_kerberos ? &service : nullptr),
        link({.client_id = kRawClientId, .user = user},
             principal.empty() ? nullptr : std::make_unique<FakeExchange>(protection, principal)) {
    while (!link.output().empty()) Carry();
  }

  // The server also takes tokens.
  AuthPair(security::Protection protection, std::unique_ptr<security::SaslExchange> exchange,
           const std::string& user, const std::string& real_user)
      : service(MakeFakeAuthService(protection)),
        session({}, &service),
        link({.client_id = kRawClientId, .user = user, .real_user = real_user},
             std::move(exchange)) {
    while (!link.output().empty()) Carry();
  }

  void Carry() {
    for (const char byte : std::exchange(link.output(), {})) {
      session.Feed({&byte, 1});
      for (IpcCall call; session.Next(&call);) calls.push_back(call);
      if (const IpcSession::Step step = session.TakeStep()) session.FinishStep(step());
    }
    Answer(session.TakeOutput());
  }
  void Answer(const std::string& bytes) {
    link.Feed(bytes);
    ResponseDecoder::Response response;
    const absl::StatusOr<bool> got = link.Next(&response);
    if (!got.ok()) outcome = MessageOf(got.status());
    if (got.value_or(false)) outcome = response.error ? response.error->message : response.body;
    if (response.error) exception = response.error->exception_class;
  }
  void SendSasl(RpcSaslProto::SaslState state, const std::string& token) {
    RpcSaslProto message;
    message.set_state(state);
    message.set_token(token);
    AppendSasl(message, &link.output());
    Carry();
  }

  const AuthService service;
  IpcSession session;
  IpcLink link;
  std::vector<IpcCall> calls;
  std::string outcome;  // the last answer or error that the client got
  std::string exception;
};

TEST(AuthContext, CallsAndAnswersPassWithEveryProtection) {
  for (const auto protection : {security::kAuthentication, security::kPrivacy}) {
    AuthPair pair(protection, "alice/host@EMR");
    ASSERT_TRUE(pair.session.established()) << pair.outcome;
    EXPECT_EQ(pair.session.user(), "alice");
    EXPECT_EQ(pair.session.auth()->text(), "alice/host@EMR (auth:KERBEROS)");
    // A wrapped frame may end anywhere in a call.
    const std::string calls = CallBytes(0, "one") + CallBytes(1, "two") + CallBytes(2, "three");
    ASSERT_TRUE(pair.link.Send(calls.substr(0, calls.size() - 3)).ok());
    ASSERT_TRUE(pair.link.Send(calls.substr(calls.size() - 3)).ok());
    pair.Carry();
    ASSERT_EQ(pair.calls.size(), 3u);
    EXPECT_EQ(pair.calls[2].request, "three");
    std::string answer;
    AppendSuccess(pair.calls[0].identity, std::nullopt, "fine", &answer);
    pair.session.Protect(&answer);
    pair.Answer(answer);
    EXPECT_EQ(pair.outcome, "fine");
  }
}

TEST(AuthContext, AnotherNameInTheContextMakesTheClientAProxyUser) {
  const AuthPair pair(security::kAuthentication, "hive/host@EMR", "bob");
  EXPECT_EQ(pair.session.user(), "bob");
  EXPECT_EQ(pair.session.auth()->facts().proxy_user, "hive");
  EXPECT_EQ(pair.session.auth()->text(), "bob (auth:PROXY) via hive/host@EMR (auth:KERBEROS)");
  EXPECT_EQ(AuthPair(security::kAuthentication, "hive/host@EMR", "hive")
                .session.auth()
                ->facts()
                .proxy_user,
            "");
}

TEST(AuthContext, ATokenNamesTheUserWhateverTheClientSays) {
  for (const auto protection :
       {security::kAuthentication, security::kIntegrity, security::kPrivacy}) {
    AuthPair pair(protection, StartWithToken("bob via hive@EMR", "secret")(""), "hdfs", "hdfs");
    ASSERT_TRUE(pair.link.Send(CallBytes(0, "one")).ok());
    pair.Carry();
    ASSERT_EQ(pair.calls.size(), 1u) << pair.outcome;
    EXPECT_EQ(pair.session.user(), "bob");
    EXPECT_EQ(pair.session.auth()->text(), "bob (auth:PROXY) via hive@EMR (auth:TOKEN)");
  }
}

TEST(AuthContext, TheClassOfARefusalTellsTheClientWhatToDo) {
  constexpr struct {
    const char *identifier, *password, *exception;
  } kCases[] = {{"alice@EMR", "a guess", "SaslException"},
                {"expired", "secret", "InvalidToken"},
                {"too new", "secret", "StandbyException"}};
  for (const auto& [identifier, password, exception] : kCases) {
    const AuthPair pair(security::kPrivacy, StartWithToken(identifier, password)(""), "", "");
    EXPECT_THAT(pair.exception, testing::EndsWith(exception));
    EXPECT_TRUE(pair.session.closing());
  }
}

TEST(AuthContext, OnlyAGatewayMaySayWhoHasLoggedInThere) {
  const auto describe = [](const char* principal, const char* user) {
    const AuthPair pair(security::kPrivacy,
                        std::make_unique<FakeExchange>(security::kPrivacy, principal), user,
                        Concat(kCheckedAtGateway, "hue@EMR"));
    return pair.session.auth()->text();
  };
  EXPECT_EQ(describe("nn/m1@EMR", "hue@EMR"), "hue@EMR (auth:KERBEROS)");
  EXPECT_EQ(describe("nn/m1@EMR", "bob"), "bob (auth:PROXY) via hue@EMR (auth:KERBEROS)");
  EXPECT_EQ(describe("eve@EMR", "bob"), "bob (auth:PROXY) via eve@EMR (auth:KERBEROS)");
}

TEST(AuthContext, NamesOfOtherRealmsAreRefused) {
  EXPECT_EQ(AuthPair(security::kPrivacy, "hdfs@OTHER").outcome, "No rules applied to hdfs@OTHER");
  EXPECT_EQ(AuthPair(security::kPrivacy, "alice@EMR", "alice@OTHER").outcome,
            "No rules applied to alice@OTHER");
}

TEST(AuthContext, NeitherSideFallsBackToSimple) {
  EXPECT_THAT(AuthPair(security::kPrivacy, "", "hdfs").outcome,
              HasSubstr("SIMPLE authentication is not enabled"));
  const AuthPair pair(security::kPrivacy, "alice@EMR", "", /*server_has_kerberos=*/false);
  EXPECT_THAT(pair.outcome, HasSubstr("does not offer Kerberos"));
  EXPECT_FALSE(pair.link.ready());
}

TEST(AuthContext, NoStepCanBeLeftOutOrRepeated) {
  const auto sasl = [](RpcSaslProto::SaslState state, const char* method, const char* token) {
    RpcSaslProto message;
    message.set_state(state);
    message.set_token(token);
    message.add_auths()->set_method(method);
    message.mutable_auths(0)->set_mechanism("");
    std::string out;
    AppendSasl(message, &out);
    return out;
  };
  const std::string negotiate = sasl(RpcSaslProto::NEGOTIATE, "", ""),
                    initiate = sasl(RpcSaslProto::INITIATE, "KERBEROS", "I am alice@EMR"),
                    respond = sasl(RpcSaslProto::RESPONSE, "", "yes"),
                    simple = sasl(RpcSaslProto::INITIATE, "SIMPLE", "");
  const std::pair<std::string, const char*> cases[] = {
      {"", "during SASL negotiation"},
      {negotiate, "during SASL negotiation"},
      {negotiate + initiate, "during SASL negotiation"},
      {negotiate + negotiate, "already attempted negotiation"},
      {negotiate + respond, "unsupported state RESPONSE"},
      {negotiate + simple, "SIMPLE authentication is not enabled"},
      {initiate + simple, "SIMPLE authentication is not enabled"},
      {initiate + initiate, "already attempted authentication"},
      {initiate + respond + respond, "unsupported state RESPONSE"},
      {initiate + sasl(RpcSaslProto::RESPONSE, "", "no"), "its authentication failed: wrong words"},
      {sasl(RpcSaslProto::INITIATE, "TOKEN", ""), "only KERBEROS"},
      {sasl(RpcSaslProto::SUCCESS, "", ""), "unsupported state SUCCESS"},
  };
  const AuthService service = MakeFakeKerberos(security::kAuthentication);
  for (const auto& [frames, why] : cases) {
    IpcSession session({}, &service);
    session.Feed(EncodeHello(kAuthSasl) + frames + SetupBytes().substr(kIpcHelloBytes) +
                 CallBytes(0));
    IpcCall call;
    EXPECT_FALSE(session.Next(&call));
    while (const IpcSession::Step step = session.TakeStep()) {
      session.FinishStep(step());
      EXPECT_FALSE(session.Next(&call));
    }
    EXPECT_THAT(session.close_reason(), HasSubstr(why));
  }
}

TEST(AuthContext, AClientDoesNotBelieveAnEarlySuccess) {
  IpcLink link({.client_id = kRawClientId},
               std::make_unique<FakeExchange>(security::kPrivacy, "a"));
  RpcSaslProto message;
  message.set_state(RpcSaslProto::SUCCESS);
  message.add_auths()->set_method(kKerberosMethod);
  message.mutable_auths(0)->set_mechanism("GSSAPI");
  std::string frame;
  AppendSuccess({.call_id = kSaslCallId}, std::nullopt, message, &frame);
  link.Feed(frame + frame);
  ResponseDecoder::Response response;
  EXPECT_TRUE(absl::IsUnauthenticated(link.Next(&response).status()));
}

TEST(AuthContext, FramesWithoutTheAgreedProtectionEndTheConnection) {
  AuthPair plain(security::kIntegrity, "alice@EMR");
  plain.link.output() = CallBytes(0);
  plain.Carry();
  EXPECT_TRUE(plain.calls.empty());
  EXPECT_THAT(plain.outcome, HasSubstr("without the protection that was agreed: integrity"));

  AuthPair changed(security::kIntegrity, "alice@EMR");
  changed.SendSasl(RpcSaslProto::WRAP, CallBytes(0));
  EXPECT_EQ(changed.outcome, "the token was changed");

  AuthPair large(security::kIntegrity, "alice@EMR");
  large.SendSasl(RpcSaslProto::WRAP, "<\x7f\xff\xff\xff");
  EXPECT_THAT(large.session.close_reason(), HasSubstr("the limit is 1048576"));

  AuthPair client(security::kIntegrity, "alice@EMR");
  std::string answer;
  AppendSuccess({.call_id = 0}, std::nullopt, "forged", &answer);
  client.Answer(answer);
  EXPECT_THAT(client.outcome, HasSubstr("without the protection"));
}

}  // namespace
}  // namespace jfs::rpc
