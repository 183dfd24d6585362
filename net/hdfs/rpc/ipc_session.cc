#include "net/hdfs/rpc/ipc_session.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/delimited.h"
#include "net/security/digest_md5.h"
#include "net/utf8.h"

namespace jfs::rpc {
namespace {

using ::hadoop::common::RpcRequestHeaderProto;
using ::hadoop::common::RpcResponseHeaderProto;
using ::hadoop::common::RpcSaslProto;

// Headers are freed after a longer one. The strings of protobuf keep the capacity of their longest
// text.
constexpr size_t kKeepHeaderBytes = 1 << 10;

// More than wrapping adds to a frame.
constexpr uint32_t kWrappingBytes = 1 << 10;

constexpr char kTokenRealm[] = "default";

std::string DecodeBase64(const std::string& text) {
  std::string bytes;
  return absl::Base64Unescape(text, &bytes) ? bytes : "";
}

}  // namespace

void IpcSession::Feed(std::string_view bytes) {
  if (!closing_) input_.Append(bytes);
}

std::string IpcSession::TakeOutput() { return std::exchange(output_, {}); }

void IpcSession::CloseBecause(std::string reason) {
  closing_ = true;
  close_reason_ = std::move(reason);
  input_.Clear();
  unwrapped_.Clear();
}

void IpcSession::Fatal(const CallIdentity& identity, std::string exception_class,
                       std::string message, RpcResponseHeaderProto::RpcErrorCodeProto detail) {
  CloseBecause(message);
  std::string frame;
  AppendError(identity, std::nullopt,
              {.exception_class = std::move(exception_class),
               .message = std::move(message),
               .detail = detail},
              &frame);
  Protect(&frame);
  output_ += frame;
}

bool IpcSession::ReadHello() {
  const std::string_view in = input_.unread();
  if (in.size() < 4) return false;
  if (in.starts_with("GET ")) {
    // A browser was pointed at this port. The rest of its request stays unread.
    constexpr std::string_view kText =
        "This port is for Hadoop clients. In a browser, please open the HTTP port of this master "
        "(namespace.http.port, by default 8104).\r\n";
    output_ = Concat("HTTP/1.1 404 Not Found\r\nContent-type: text/plain\r\nContent-Length: ",
                     kText.size(), "\r\nConnection: close\r\n\r\n", kText);
    CloseBecause("an HTTP request on the port for Hadoop clients");
    return false;
  }
  if (in.size() < kIpcHelloBytes) {
    // Wait for seven bytes even if the first ones are wrong. They are needed for an answer that the
    // client understands.
    if (!kIpcMagic.starts_with(in.substr(0, 4))) {
      CloseBecause(
          Concat("not Hadoop IPC: the first bytes are ", absl::BytesToHexString(ToAbsl(in))));
    }
    return false;
  }
  const uint8_t version = static_cast<uint8_t>(in[4]);
  const uint8_t auth = static_cast<uint8_t>(in[6]);
  if (!in.starts_with(kIpcMagic)) {
    CloseBecause(Concat("not Hadoop IPC: the first bytes are ",
                        absl::BytesToHexString(ToAbsl(in.substr(0, kIpcHelloBytes)))));
    return false;
  }
  if (version != kIpcVersion) {
    const std::string text = Concat("Server IPC version ", kIpcVersion,
                                    " cannot communicate with client version ", version);
    constexpr char kVersionMismatch[] = "org.apache.hadoop.ipc.RPC$VersionMismatch";
    if (version > kIpcVersion) {
      Fatal({}, kVersionMismatch, text, RpcResponseHeaderProto::FATAL_VERSION_MISMATCH);
    } else {
      if (version >= 3) {
        // The answer that clients before version 9 can read: call id, status, class, text.
        Encoder encoder(&output_);
        encoder.U32(0xffffffff);
        encoder.U32(0xffffffff);
        for (const std::string_view part :
             {std::string_view(kVersionMismatch), std::string_view(text)}) {
          encoder.U32(static_cast<uint32_t>(part.size()));
          encoder.Raw(part);
        }
      }
      CloseBecause(text);
    }
    return false;
  }
  if (auth != kAuthNone && auth != kAuthSasl) {
    Fatal({}, "org.apache.hadoop.ipc.IpcException",
          Concat("Unknown auth protocol:", static_cast<int>(static_cast<int8_t>(auth))),
          RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
    return false;
  }
  if (auth == kAuthNone && auth_service_ != nullptr) {
    RefuseSimple({});
    return false;
  }
  state_ = auth == kAuthSasl ? State::kNegotiating : State::kContext;
  input_.Skip(kIpcHelloBytes);
  return true;
}

uint32_t IpcSession::MaxFrameBytes() const {
  // Frames of the set-up are small. A client may use more memory only after it has named its user.
  return state_ == State::kOpen ? limits_.max_frame_bytes
                                : std::min(limits_.max_frame_bytes, limits_.max_header_bytes);
}

size_t IpcSession::memory_bytes() const {
  return sizeof *this + input_.capacity() + unwrapped_.capacity() + output_.capacity() +
         user_.capacity() + header_.SpaceUsedLong() + request_header_.SpaceUsedLong();
}

bool IpcSession::TakeFrame(InputBuffer* from, uint32_t limit, std::string_view* frame) {
  const std::string_view in = from->unread();
  if (in.size() < 4) return false;
  const uint32_t size = Decoder(in).U32();
  if (size > limit) {
    CloseBecause(Concat("a frame of ", static_cast<int32_t>(size), " bytes; the limit is ", limit,
                        state_ == State::kOpen ? "" : " until the connection is set up"));
    return false;
  }
  if (in.size() - 4 < size) return false;
  from->Skip(4 + size);
  *frame = in.substr(4, size);
  return true;
}

bool IpcSession::TakePlainFrame(std::string_view* frame) {
  if (!unwraps_) return TakeFrame(&input_, MaxFrameBytes(), frame);
  // One wrapped frame may have several plain ones, or a part of one.
  while (!TakeFrame(&unwrapped_, MaxFrameBytes(), frame)) {
    if (!TakeFrame(&input_, limits_.max_frame_bytes + kWrappingBytes, frame)) return false;
    Unwrap(*frame);
  }
  return true;
}

bool IpcSession::Next(IpcCall* call) {
  if (state_ == State::kHello && !closing_ && !ReadHello()) return false;
  std::string_view frame;
  while (!closing_ && !stepping() && TakePlainFrame(&frame)) {
    ++frames_;
    const bool is_call = ReadFrame(frame, call);
    if (std::exchange(large_headers_, false)) {
      header_ = RpcRequestHeaderProto();
      request_header_ = ::hadoop::common::RequestHeaderProto();
    }
    if (is_call) return true;
  }
  input_.Shrink();
  unwrapped_.Shrink();
  return false;
}

bool IpcSession::ReadHeader(std::string_view* frame, const CallIdentity& identity,
                            const char* unreadable, google::protobuf::MessageLite* header) {
  std::string_view bytes;
  const bool whole = net::TakeDelimited(frame, &bytes).value_or(false);
  if (whole && bytes.size() > limits_.max_header_bytes) {
    Fatal(identity, kRpcServerException,
          Concat("IPC server received a call header of ", bytes.size(), " bytes; the limit is ",
                 limits_.max_header_bytes),
          RpcResponseHeaderProto::FATAL_INVALID_RPC_HEADER);
    return false;
  }
  if (bytes.size() > kKeepHeaderBytes) large_headers_ = true;
  if (!whole || !header->ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    Fatal(identity, kRpcServerException, unreadable,
          RpcResponseHeaderProto::FATAL_DESERIALIZING_REQUEST);
    return false;
  }
  return true;
}

bool IpcSession::ReadFrame(std::string_view frame, IpcCall* call) {
  if (!ReadHeader(&frame, {}, "IPC server unable to read call header", &header_)) return false;
  CallIdentity identity{.call_id = header_.callid(),
                        .retry_count = header_.retrycount(),
                        .client_id = header_.clientid()};
  const auto bad_header = [&](std::string text) {
    Fatal(identity, kRpcServerException, std::move(text),
          RpcResponseHeaderProto::FATAL_INVALID_RPC_HEADER);
    return false;
  };
  if (!header_.has_rpcop()) return bad_header("IPC server received RPC header without rpcOp");
  if (header_.rpcop() != RpcRequestHeaderProto::RPC_FINAL_PACKET) {
    return bad_header(Concat("IPC server does not implement rpc header operation ",
                             RpcRequestHeaderProto::OperationProto_Name(header_.rpcop())));
  }
  if (!header_.has_rpckind()) return bad_header("IPC server received RPC header without rpcKind");
  if (!identity.client_id.empty() && identity.client_id.size() != 16) {
    return bad_header(Concat("IPC server received a client id of ", identity.client_id.size(),
                             " bytes; it has 16 or none"));
  }
  if (identity.call_id < 0) {
    switch (identity.call_id) {
      case kContextCallId:
        ReadContext(identity, frame);
        return false;
      case kPingCallId:
        return false;
      case kSaslCallId:
        ReadSasl(identity, frame);
        return false;
      default:
        return bad_header(Concat("Unknown out of band call #", identity.call_id));
    }
  }
  if (state_ != State::kOpen) {
    return bad_header("Connection context not established");
  }
  if (header_.rpckind() != ::hadoop::common::RPC_PROTOCOL_BUFFER) {
    Fatal(identity, kRpcServerException,
          Concat("Unknown rpc kind in rpc header ",
                 ::hadoop::common::RpcKindProto_Name(header_.rpckind())),
          RpcResponseHeaderProto::FATAL_INVALID_RPC_HEADER);
    return false;
  }
  constexpr char kUnreadable[] = "IPC server unable to read call parameters";
  if (!ReadHeader(&frame, identity, kUnreadable, &request_header_)) return false;
  std::string_view request;
  if (!net::TakeDelimited(&frame, &request).value_or(false)) {
    Fatal(identity, kRpcServerException, kUnreadable,
          RpcResponseHeaderProto::FATAL_DESERIALIZING_REQUEST);
    return false;
  }
  call->identity = std::move(identity);
  call->protocol = request_header_.declaringclassprotocolname();
  call->protocol_version = request_header_.clientprotocolversion();
  call->method = request_header_.methodname();
  call->request.assign(request);
  call->state_id.reset();
  if (header_.has_stateid()) call->state_id = header_.stateid();
  call->context = ParseCallerContext(header_.callercontext().context());
  return true;
}

void IpcSession::RefuseSimple(const CallIdentity& identity) {
  Fatal(identity, kAccessControlException,
        Concat("SIMPLE authentication is not enabled.  Available:[",
               auth_service_->find_password ? "TOKEN, " : "", "KERBEROS]"),
        RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
}

void IpcSession::RefuseSasl(std::string text) {
  Fatal({.call_id = kSaslCallId}, kSaslException, std::move(text),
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
    refuse(kRetriableException, RpcResponseHeaderProto::FATAL_UNKNOWN);
  } else if (method_ == AuthContext::Method::kKerberos) {
    // The reason may name files and keys of this machine.
    RefuseSasl("GSS initiate failed. The log of this master says why.");
    close_reason_ = Concat("its authentication failed: ", MessageOf(why));
  } else if (absl::IsFailedPrecondition(why)) {
    refuse(kStandbyException, RpcResponseHeaderProto::FATAL_UNAUTHORIZED);
    close_reason_.clear();
  } else {
    refuse(absl::IsNotFound(why) ? kInvalidTokenException : kSaslException,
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
