#include "net/peer/peer_channel.h"

#include <utility>

#include "core/base/bytes.h"
#include "core/base/status_macros.h"

namespace jfs::net {

void PeerChannel::BeginTls(Connection& connection, std::shared_ptr<const TlsKeys> keys,
                           TlsSession::Side side) {
  tls_ = std::make_unique<TlsSession>(std::move(keys), side);
  connection.Send(tls_->TakeOutput());
}

absl::Status PeerChannel::Feed(Connection& connection, std::string_view bytes) {
  if (!encrypted()) {
    decoder_.Feed(bytes);
    return absl::OkStatus();
  }
  std::string plain;
  absl::Status received = tls_->Receive(bytes, &plain);
  connection.Send(tls_->TakeOutput());
  decoder_.Feed(plain);
  return received;
}

absl::Status PeerChannel::SendFrame(Connection& connection, std::string_view payload) {
  std::string bytes = node::EncodeFrame(payload);
  if (encrypted()) {
    JFS_RETURN_IF_ERROR(tls_->Send(bytes));
    bytes = tls_->TakeOutput();
  }
  connection.Send(SharedBytes(std::move(bytes)));
  return absl::OkStatus();
}

}  // namespace jfs::net
