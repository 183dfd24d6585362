#include "net/hdfs/rpc/ipc_session.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/codec.h"
#include "core/base/concat.h"

namespace jfs::rpc {
namespace {

using ::hadoop::common::RpcRequestHeaderProto;
using ::hadoop::common::RpcResponseHeaderProto;

// Headers are freed after a longer one. The strings of protobuf keep the capacity of their longest
// text.
constexpr size_t kKeepHeaderBytes = 1 << 10;

// More than wrapping adds to a frame.
constexpr uint32_t kWrappingBytes = 1 << 10;

constexpr size_t kLongestAddress = 64;  // IPv6, with a zone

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
  const bool whole = TakeDelimited(frame, &bytes);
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
  if (!TakeDelimited(&frame, &request)) {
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
  call->relayed_for.reset();
  if (const std::string& context = header_.callercontext().context();
      context.starts_with(kRelayedFor)) {
    call->relayed_for = context.substr(kRelayedFor.size(), kLongestAddress);
  }
  return true;
}

}  // namespace jfs::rpc
