#ifndef NET_HDFS_RPC_IPC_SESSION_H_
#define NET_HDFS_RPC_IPC_SESSION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "google/protobuf/message_lite.h"

#include "net/hdfs/rpc/auth_context.h"
#include "net/hdfs/rpc/caller_context.h"
#include "net/hdfs/rpc/input_buffer.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::rpc {

// One call as it came in. Its content has not been checked.
struct IpcCall {
  CallIdentity identity;
  std::string protocol;
  uint64_t protocol_version = 0;
  std::string method;
  std::string request;              // serialized request message
  std::optional<int64_t> state_id;  // the newest position that the client has seen
  CallerContext context;
};

struct IpcLimits {
  // Limit for one frame from a client. A longer frame ends the connection, and none of it is kept.
  // Hadoop's default is 128 MiB, but calls to a name service are far smaller.
  uint32_t max_frame_bytes = 8 << 20;
  // Limit for each of the two headers in front of a request, and for frames during set-up. Longer
  // ones are refused before they are parsed. Hadoop's own clients send a few hundred bytes: names,
  // a caller context of 128 bytes and its signature.
  uint32_t max_header_bytes = 64 << 10;
  uint32_t max_user_bytes = 1024;
};

// The server side of one connection of Hadoop IPC version 9, as a state machine over bytes.
//
// With a AuthService, every client has to authenticate. Without one, a client that asks for SASL
// is told to continue as SIMPLE. Clients that hold tokens do this.
//
// Set-up errors, malformed frames and exceeded limits get the answers of Hadoop's own server. After
// that closing() is true and nothing more is read. The caller sends TakeOutput() and closes.
class IpcSession {
 public:
  // A step of an authentication. It may wait for files, and owns all that it uses.
  using Step = std::function<absl::StatusOr<std::string>()>;

  // `auth_service` may be null. It must outlive the session.
  explicit IpcSession(const IpcLimits& limits = {}, const AuthService* auth_service = nullptr)
      : limits_(limits), auth_service_(auth_service) {}

  // Adds bytes from the client. Keeps what is incomplete: at most one frame and the bytes of this
  // call.
  void Feed(std::string_view bytes);

  // Takes the next complete call: returns true and sets *call. Also handles what comes before it,
  // such as set-up and pings. Call it until it returns false. Or stop earlier; then the other calls
  // wait inside.
  bool Next(IpcCall* call);

  // Returns the step that the authentication needs now, or null. Run it on any thread, and give its
  // result to FinishStep. Until then, stepping() is true and Next returns false. The result
  // Unavailable tells the client to try again.
  Step TakeStep() { return std::exchange(step_, nullptr); }
  void FinishStep(const absl::StatusOr<std::string>& result);
  bool shows_token() const { return method_ == AuthContext::Method::kToken; }
  bool stepping() const { return state_ == State::kStepping; }

  // Wraps one answer to a call, if the authentication has agreed on that. Answers must leave in the
  // order in which they were wrapped. Send TakeOutput() first.
  void Protect(std::string* frame);

  // Returns the bytes to send for what was read (set-up answers, fatal errors), and forgets them.
  // Answers to calls are made with AppendSuccess and AppendError.
  std::string TakeOutput();

  bool closing() const { return closing_; }
  // The reason for the log. Empty for an ordinary end, which needs no log line.
  const std::string& close_reason() const { return close_reason_; }

  // The user whose rights count. Known when the first call has come.
  const std::string& user() const { return user_; }
  // Null if the client has only said who it is. Check its proxy user before you serve a call.
  const std::shared_ptr<const AuthContext>& auth() const { return auth_; }
  bool established() const { return state_ == State::kOpen; }
  size_t buffered_bytes() const { return input_.unread().size() + unwrapped_.unread().size(); }
  // The number of frames read so far. If it does not grow while bytes are buffered, they belong to
  // one incomplete frame.
  uint64_t frames() const { return frames_; }
  // All memory that the session holds, for read and unread bytes.
  size_t memory_bytes() const;

 private:
  enum class State : uint8_t {
    kHello,
    kNegotiating,
    kOffered,     // the client knows our methods
    kStepping,    // the caller runs a step
    kChallenged,  // the client has to respond
    kContext,
    kOpen,
  };
  static constexpr char kRpcServerException[] = "org.apache.hadoop.ipc.RpcServerException";

  bool ReadHello();
  uint32_t MaxFrameBytes() const;
  // Return false if there is no whole frame, or after a fatal error. The second one unwraps.
  bool TakeFrame(InputBuffer* from, uint32_t limit, std::string_view* frame);
  bool TakePlainFrame(std::string_view* frame);
  // Takes one header off the front of *frame. After a fatal error it returns false; the error says
  // `unreadable` if the header cannot be parsed.
  bool ReadHeader(std::string_view* frame, const CallIdentity& identity, const char* unreadable,
                  google::protobuf::MessageLite* header);
  // Returns true if the frame was a call for the caller.
  bool ReadFrame(std::string_view frame, IpcCall* call);
  void Fatal(const CallIdentity& identity, std::string exception_class, std::string message,
             ::hadoop::common::RpcResponseHeaderProto::RpcErrorCodeProto detail);
  void CloseBecause(std::string reason);

  // Authentication: SASL, and the connection context.
  void ReadSasl(const CallIdentity& identity, std::string_view body);
  void Negotiate();
  std::unique_ptr<security::SaslExchange> AcceptToken() const;
  void RefuseAuth(const absl::Status& why);
  void Initiate(::hadoop::common::RpcSaslProto message);
  void AwaitStep(std::string token);
  void SendSasl(const ::hadoop::common::RpcSaslProto& message);
  void RefuseSasl(std::string text);
  void RefuseSimple(const CallIdentity& identity);
  void ReadContext(const CallIdentity& identity, std::string_view body);
  absl::Status Identify(std::string effective, std::string real);
  absl::StatusOr<std::string> FindUser(const std::string& name) const;
  void Unwrap(std::string_view frame);

  const IpcLimits limits_;
  const AuthService* const auth_service_;
  State state_ = State::kHello;
  InputBuffer input_;
  std::shared_ptr<security::SaslExchange> exchange_;  // shared with a step that runs
  Step step_;
  AuthContext::Method method_ = AuthContext::Method::kSimple;  // that the client has chosen
  // Frames travel inside messages of SASL: to the client, and from it.
  bool wraps_ = false, unwraps_ = false;
  InputBuffer unwrapped_;
  uint64_t frames_ = 0;
  std::string output_;
  std::string user_;
  std::shared_ptr<const AuthContext> auth_;
  bool closing_ = false;
  std::string close_reason_;
  // reused, because parsing into it allocates little
  ::hadoop::common::RpcRequestHeaderProto header_;
  ::hadoop::common::RequestHeaderProto request_header_;
  bool large_headers_ = false;  // a header of this frame was large: create both anew
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_IPC_SESSION_H_
