// The part of IpcSession that finds out who the client is: SASL, and the connection context.

#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/rpc/ipc_session.h"
#include "net/security/digest_md5.h"
#include "net/utf8.h"

namespace jfs::rpc {
namespace {

using ::hadoop::common::RpcResponseHeaderProto;
using ::hadoop::common::RpcSaslProto;

constexpr char kTokenRealm[] = "default";

std::string DecodeBase64(const std::string& text) {
  std::string bytes;
  return absl::Base64Unescape(text, &bytes) ? bytes : "";
}

}  // namespace

void IpcSession::RefuseSimple(const CallIdentity& identity) {
  Fatal(identity, kAccessControlException,
        Concat("SIMPLE authentication is not enabled.  Available:[",
               auth_service_->find_password ? "TOKEN, " : "", "KERBEROS]"),
        RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
}

void IpcSession::RefuseSasl(std::string text) {
  Fatal({.call_id = kSaslCallId}, "javax.security.sasl.SaslException", std::move(text),
        RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
}

void IpcSession::SendSasl(const RpcSaslProto& message) {
  AppendSuccess({.call_id = kSaslCallId}, std::nullopt, message, &output_);
}

void IpcSession::ReadSasl(const CallIdentity& identity, std::string_view body) {
  RpcSaslProto message;
  if (!TakeMessage(&body, &message)) {
    return Fatal({.call_id = kSaslCallId, .client_id = identity.client_id}, kRpcServerException,
                 "IPC server unable to read SASL message",
                 RpcResponseHeaderProto::FATAL_DESERIALIZING_REQUEST);
  }
  if (state_ == State::kOpen) return RefuseSasl("SASL message after the connection was set up");
  if (message.state() == RpcSaslProto::NEGOTIATE) return Negotiate();
  if (message.state() == RpcSaslProto::INITIATE) return Initiate(std::move(message));
  if (message.state() == RpcSaslProto::RESPONSE && state_ == State::kChallenged) {
    return AwaitStep(std::move(*message.mutable_token()));
  }
  RefuseSasl(
      Concat("Client sent unsupported state ", RpcSaslProto::SaslState_Name(message.state())));
}

std::unique_ptr<security::SaslExchange> IpcSession::AcceptToken() const {
  const auto find = [find = auth_service_->find_password](
                        const std::string& user) -> absl::StatusOr<std::string> {
    JFS_ASSIGN_OR_RETURN(const std::string password, find(DecodeBase64(user)));
    return absl::Base64Escape(password);
  };
  return security::AcceptDigest({kTokenRealm, auth_service_->token_protections, find});
}

void IpcSession::Negotiate() {
  if (state_ != State::kNegotiating) return RefuseSasl("Client already attempted negotiation");
  RpcSaslProto answer;
  if (auth_service_ == nullptr) {
    answer.set_state(RpcSaslProto::SUCCESS);
    state_ = State::kContext;
    return SendSasl(answer);
  }
  answer.set_state(RpcSaslProto::NEGOTIATE);
  if (auth_service_->find_password) {
    // The challenge comes with the offer, which saves the client a round trip.
    exchange_ = AcceptToken();
    RpcSaslProto::SaslAuth* const offer = answer.add_auths();
    offer->set_method(kTokenMethod);
    offer->set_mechanism(security::kDigestMechanism);
    offer->set_protocol("");
    offer->set_serverid(kTokenRealm);
    offer->set_challenge(*exchange_->Step(""));
  }
  RpcSaslProto::SaslAuth* const offer = answer.add_auths();
  offer->set_method(kKerberosMethod);
  offer->set_mechanism("GSSAPI");
  offer->set_protocol(auth_service_->name);
  offer->set_serverid(auth_service_->host);
  state_ = State::kOffered;
  SendSasl(answer);
}

void IpcSession::Initiate(RpcSaslProto message) {
  const std::string method = message.auths_size() == 1 ? message.auths(0).method() : "no method";
  if (method == "SIMPLE") {
    if (auth_service_ != nullptr) return RefuseSimple({.call_id = kSaslCallId});
    // A client that chooses SIMPLE continues at once and expects no answer.
    state_ = State::kContext;
    return;
  }
  const bool by_token =
      auth_service_ != nullptr && auth_service_->find_password && method == kTokenMethod;
  if (auth_service_ == nullptr || (method != kKerberosMethod && !by_token)) {
    return RefuseSasl(Concat("Client requested ", method, ", but only ",
                             auth_service_ == nullptr ? "SIMPLE" : kKerberosMethod,
                             " authentication is enabled"));
  }
  if (method_ != AuthContext::Method::kSimple) {
    return RefuseSasl("Client already attempted authentication");
  }
  method_ = by_token ? AuthContext::Method::kToken : AuthContext::Method::kKerberos;
  if (!by_token) exchange_ = auth_service_->accept();
  if (exchange_ == nullptr) exchange_ = AcceptToken();
  AwaitStep(std::move(*message.mutable_token()));
}

void IpcSession::AwaitStep(std::string token) {
  state_ = State::kStepping;
  step_ = [exchange = exchange_, token = std::move(token)] { return exchange->Step(token); };
}

void IpcSession::RefuseAuth(const absl::Status& why) {
  const auto refuse = [&](const char* exception, RpcResponseHeaderProto::RpcErrorCodeProto detail) {
    Fatal({.call_id = kSaslCallId}, exception, MessageOf(why), detail);
  };
  if (absl::IsUnavailable(why)) {
    refuse("org.apache.hadoop.ipc.RetriableException", RpcResponseHeaderProto::FATAL_UNKNOWN);
  } else if (method_ == AuthContext::Method::kKerberos) {
    // The reason may name files and keys of this machine.
    RefuseSasl("GSS initiate failed. The log of this master says why.");
    close_reason_ = Concat("its authentication failed: ", MessageOf(why));
  } else if (absl::IsFailedPrecondition(why)) {
    refuse("org.apache.hadoop.ipc.StandbyException", RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
    close_reason_.clear();
  } else {
    refuse(absl::IsNotFound(why) ? kInvalidTokenException : "javax.security.sasl.SaslException",
           RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
    // An untrusted client may have chosen the names in it.
    close_reason_ = Concat("its token is refused: ", absl::CHexEscape(why.message()));
  }
}

void IpcSession::FinishStep(const absl::StatusOr<std::string>& result) {
  CHECK(state_ == State::kStepping && step_ == nullptr);
  state_ = State::kChallenged;
  if (!result.ok()) return RefuseAuth(result.status());
  const bool done = exchange_->done();
  if (done) {
    // The names in a token come later.
    const absl::StatusOr<std::string> user =
        method_ == AuthContext::Method::kKerberos ? FindUser(exchange_->peer()) : std::string();
    if (!user.ok()) {
      return Fatal({.call_id = kSaslCallId}, kAccessControlException, MessageOf(user.status()),
                   RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
    }
    state_ = State::kContext;
    wraps_ = exchange_->protection() != security::kAuthentication;
    unwraps_ = wraps_ && !exchange_->wraps_one_way();
  }
  RpcSaslProto answer;
  answer.set_state(done ? RpcSaslProto::SUCCESS : RpcSaslProto::CHALLENGE);
  if (!done || !result->empty()) answer.set_token(*result);
  SendSasl(answer);
}

absl::StatusOr<std::string> IpcSession::FindUser(const std::string& name) const {
  if (name.size() > limits_.max_user_bytes) {
    return absl::InvalidArgumentError(
        Concat("The user name is longer than ", limits_.max_user_bytes, " bytes."));
  }
  if (!net::IsUtf8(name)) {
    // The name would become an owner, and answers contain owners in text fields. All clients read
    // those as UTF-8.
    return absl::InvalidArgumentError(
        Concat("The user name ", absl::CHexEscape(name), " is not UTF-8."));
  }
  if (auth_service_ != nullptr) return auth_service_->find_user(name);
  // This name is not checked, so its host and realm mean nothing.
  std::string user = name.substr(0, name.find_first_of("/@"));
  if (user.empty()) return absl::InvalidArgumentError("The connection context names no user.");
  return user;
}

absl::Status IpcSession::Identify(std::string effective, std::string real) {
  AuthContext::Facts facts{.method = method_, .full_name = {}};
  // Who really calls does not depend on what a client says, unless it is a gateway.
  if (method_ == AuthContext::Method::kToken) {
    facts.token = DecodeBase64(exchange_->peer());
    TokenOwner owner = auth_service_->find_owner(facts.token);
    effective = std::move(owner.name);
    real = std::move(owner.real_name);
  } else if (method_ == AuthContext::Method::kKerberos) {
    facts.at_gateway = real.starts_with(kCheckedAtGateway) && auth_service_->is_gateway &&
                       auth_service_->is_gateway(exchange_->peer());
    real = facts.at_gateway ? real.substr(kCheckedAtGateway.size()) : exchange_->peer();
    if (effective.empty()) effective = real;
  }
  if (real.empty()) real = effective;
  JFS_ASSIGN_OR_RETURN(std::string real_user, FindUser(real));
  JFS_ASSIGN_OR_RETURN(user_, FindUser(effective));
  if (user_ != real_user) {
    facts.full_name = std::move(effective);
    facts.proxy_user = std::move(real_user);
    facts.proxy_full_name = std::move(real);
  } else if (method_ == AuthContext::Method::kSimple) {
    return absl::OkStatus();
  } else {
    facts.full_name = std::move(real);
  }
  auth_ = std::make_shared<AuthContext>(std::move(facts));
  return absl::OkStatus();
}

void IpcSession::ReadContext(const CallIdentity& identity, std::string_view body) {
  const CallIdentity of_connection{.call_id = kNoCallId, .client_id = identity.client_id};
  if (state_ != State::kContext) {
    return Fatal(of_connection, kRpcServerException,
                 state_ == State::kOpen ? "Connection context already processed"
                                        : "Connection header sent during SASL negotiation",
                 RpcResponseHeaderProto::FATAL_INVALID_RPC_HEADER);
  }
  ::hadoop::common::IpcConnectionContextProto context;
  if (!TakeMessage(&body, &context)) {
    return Fatal(of_connection, kRpcServerException, "IPC server unable to read connection context",
                 RpcResponseHeaderProto::FATAL_DESERIALIZING_REQUEST);
  }
  const absl::Status known =
      Identify(context.userinfo().effectiveuser(), context.userinfo().realuser());
  if (!known.ok()) {
    return Fatal(of_connection, kAccessControlException, MessageOf(known),
                 RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
  }
  state_ = State::kOpen;
}

void IpcSession::Unwrap(std::string_view frame) {
  if (!ReadHeader(&frame, {}, "IPC server unable to read call header", &header_)) return;
  RpcSaslProto message;
  if (header_.callid() != kSaslCallId || !TakeMessage(&frame, &message) ||
      message.state() != RpcSaslProto::WRAP) {
    return RefuseSasl(Concat("Client sent a frame without the protection that was agreed: ",
                             security::FormatProtections(exchange_->protection())));
  }
  const absl::StatusOr<std::string> bytes = exchange_->Unwrap(message.token());
  if (!bytes.ok()) return RefuseSasl(MessageOf(bytes.status()));
  unwrapped_.Append(*bytes);
}

void IpcSession::Protect(std::string* frame) {
  if (!wraps_) return;
  absl::StatusOr<std::string> token = exchange_->Wrap(*frame);
  frame->clear();
  if (!token.ok()) return CloseBecause(MessageOf(token.status()));
  RpcSaslProto message;
  message.set_state(RpcSaslProto::WRAP);
  message.set_token(*std::move(token));
  AppendSuccess({.call_id = kSaslCallId}, std::nullopt, message, frame);
}

}  // namespace jfs::rpc
