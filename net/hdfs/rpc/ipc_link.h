#ifndef NET_HDFS_RPC_IPC_LINK_H_
#define NET_HDFS_RPC_IPC_LINK_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/hdfs/rpc/response_decoder.h"
#include "net/security/sasl.h"

namespace jfs::rpc {

// The client's side of one connection, as a state machine over bytes. It authenticates, and wraps
// and unwraps frames if that was agreed. It has no socket, but its exchange may wait for a KDC.
class IpcLink {
 public:
  struct Options {
    std::string client_id;
    std::string user;  // with Kerberos: the one to act for; empty: that of the ticket
    uint32_t max_response_bytes = 128 << 20;
    std::string real_user = {};  // for a gateway: see kCheckedAtGateway
  };

  // With `exchange`, for Kerberos or a token, the server must prove itself, too. Null: SIMPLE.
  IpcLink(Options options, std::unique_ptr<security::SaslExchange> exchange);

  // Returns whether calls may be sent.
  bool ready() const { return ready_; }
  // Adds frames of calls to output(). REQUIRES: ready().
  absl::Status Send(std::string_view frames);
  // The bytes for the server. The caller erases what it has sent.
  std::string& output() { return output_; }

  void Feed(std::string_view bytes) { decoder_.Feed(bytes); }
  // Takes the next response, and goes on with the authentication. Returns false if more bytes are
  // needed. Before ready(), only fatal responses come. After an error, give the connection up.
  // Unauthenticated: the authentication has failed. Other errors may pass.
  absl::StatusOr<bool> Next(ResponseDecoder::Response* response);

 private:
  absl::Status ContinueAuth(const ResponseDecoder::Response& response);
  absl::Status SendContext();
  absl::Status Unwrap(const ResponseDecoder::Response& response);

  const Options options_;
  const std::unique_ptr<security::SaslExchange> exchange_;
  bool initiated_ = false, ready_ = false, wraps_ = false;
  std::string output_;
  ResponseDecoder decoder_, unwrapped_;
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_IPC_LINK_H_
