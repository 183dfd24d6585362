#include "net/hdfs/rpc/ipc_link.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "net/hdfs/rpc/auth_context.h"

namespace jfs::rpc {

using ::hadoop::common::RpcSaslProto;

IpcLink::IpcLink(Options options, std::unique_ptr<security::SaslExchange> exchange)
    : options_(std::move(options)),
      exchange_(std::move(exchange)),
      output_(EncodeHello(exchange_ == nullptr ? kAuthNone : kAuthSasl)),
      decoder_(options_.max_response_bytes),
      unwrapped_(options_.max_response_bytes) {
  if (exchange_ == nullptr) {
    CHECK(SendContext().ok());
    return;
  }
  RpcSaslProto negotiate;
  negotiate.set_state(RpcSaslProto::NEGOTIATE);
  AppendSasl(negotiate, &output_);
}

absl::Status IpcLink::SendContext() {
  ready_ = true;
  std::string context;
  AppendContext(options_.client_id, options_.user, kClientProtocol, &context, options_.real_user);
  return Send(context);
}

absl::Status IpcLink::Send(std::string_view frames) {
  CHECK(ready_);
  if (!wraps_) {
    output_.append(frames);
    return absl::OkStatus();
  }
  RpcSaslProto message;
  message.set_state(RpcSaslProto::WRAP);
  JFS_ASSIGN_OR_RETURN(*message.mutable_token(), exchange_->Wrap(frames));
  AppendSasl(message, &output_);
  return absl::OkStatus();
}

absl::StatusOr<bool> IpcLink::Next(ResponseDecoder::Response* response) {
  while (true) {
    if (wraps_) {
      absl::StatusOr<bool> inner = unwrapped_.Next(response);
      if (!inner.ok() || *inner) return inner;
    }
    JFS_ASSIGN_OR_RETURN(const bool more, decoder_.Next(response));
    if (!more || (ready_ ? !wraps_ : response->fatal)) return more;
    JFS_RETURN_IF_ERROR(ready_ ? Unwrap(*response) : ContinueAuth(*response));
  }
}

absl::Status IpcLink::Unwrap(const ResponseDecoder::Response& response) {
  RpcSaslProto message;
  if (response.call_id != kSaslCallId || !message.ParseFromString(response.body) ||
      message.state() != RpcSaslProto::WRAP) {
    return absl::DataLossError("answer without the protection that was agreed");
  }
  const absl::StatusOr<std::string> bytes = exchange_->Unwrap(message.token());
  if (!bytes.ok()) return absl::DataLossError(bytes.status().message());
  unwrapped_.Feed(*bytes);
  return absl::OkStatus();
}

absl::Status IpcLink::ContinueAuth(const ResponseDecoder::Response& response) {
  RpcSaslProto in, out;
  if (response.call_id != kSaslCallId || !in.ParseFromString(response.body)) {
    return absl::DataLossError("response that is no part of the SASL handshake");
  }
  if (!std::exchange(initiated_, true)) {
    const auto offer =
        std::ranges::find(in.auths(), exchange_->mechanism(), &RpcSaslProto::SaslAuth::mechanism);
    if (offer == in.auths().end()) {
      return absl::UnauthenticatedError(
          "the server does not offer Kerberos, but hadoop.security.authentication is kerberos "
          "here");
    }
    out.set_state(RpcSaslProto::INITIATE);
    *out.add_auths() = *offer;
    out.mutable_auths(0)->clear_challenge();
    in.set_token(offer->challenge());
  } else if (in.state() == RpcSaslProto::SUCCESS && (exchange_->done() || in.has_token())) {
    // With a token, the proof of the server comes last.
    if (!exchange_->done()) JFS_RETURN_IF_ERROR(exchange_->Step(in.token()).status());
    if (!exchange_->done())
      return absl::UnauthenticatedError("the server ends the authentication too early");
    wraps_ = exchange_->protection() != security::kAuthentication;
    return SendContext();
  } else if (in.state() == RpcSaslProto::CHALLENGE && !exchange_->done()) {
    out.set_state(RpcSaslProto::RESPONSE);
  } else {
    return absl::UnauthenticatedError("the server has left the order of the SASL handshake");
  }
  JFS_ASSIGN_OR_RETURN(*out.mutable_token(), exchange_->Step(in.token()));
  AppendSasl(out, &output_);
  return absl::OkStatus();
}

}  // namespace jfs::rpc
