#ifndef NET_PEER_PEER_CHANNEL_H_
#define NET_PEER_PEER_CHANNEL_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/node/peer_wire.h"
#include "net/connection.h"
#include "net/peer/peer_tls.h"

namespace jfs::net {

// The frames of one connection between masters, plain or inside TLS. After an error, the owner must
// close the connection.
class PeerChannel {
 public:
  // Limit for frames before the other side's hello. Whoever connects must not be able to fill much
  // memory.
  static constexpr uint32_t kMaxHelloBytes = 64 << 10;

  PeerChannel() { decoder_.set_max_payload(kMaxHelloBytes); }

  // REQUIRES: nothing was sent or fed yet.
  void BeginTls(Connection& connection, std::shared_ptr<const TlsKeys> keys, TlsSession::Side side);
  void AllowLargeFrames() { decoder_.set_max_payload(node::kMaxFrameBytes); }

  // Takes bytes that have arrived, and sends what TLS answers.
  absl::Status Feed(Connection& connection, std::string_view bytes);
  // Returns true and sets `*payload` if a frame is complete.
  absl::StatusOr<bool> Next(std::string* payload) { return decoder_.Next(payload); }
  // REQUIRES: !shaking_hands().
  absl::Status SendFrame(Connection& connection, std::string_view payload);

  bool encrypted() const { return tls_ != nullptr; }
  bool shaking_hands() const { return encrypted() && !tls_->established(); }
  // As TlsSession::CheckHost. A plain connection passes.
  absl::Status CheckHost(const std::string& host) const {
    return encrypted() ? tls_->CheckHost(host) : absl::OkStatus();
  }

 private:
  std::unique_ptr<TlsSession> tls_;
  node::FrameDecoder decoder_;
};

}  // namespace jfs::net

#endif  // NET_PEER_PEER_CHANNEL_H_
