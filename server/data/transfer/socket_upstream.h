#ifndef SERVER_DATA_TRANSFER_SOCKET_UPSTREAM_H_
#define SERVER_DATA_TRANSFER_SOCKET_UPSTREAM_H_

#include <cstddef>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/blocks/pipeline.h"
#include "net/hdfs/transfer/connection.h"
#include "net/hdfs/transfer/operation.h"
#include "server/data/transfer/stream.h"

namespace jfs::data_server {

// A write pipeline in HDFS's DataTransferProtocol. Between two servers, a verdict is a
// ClientReadStatusProto: SUCCESS for kStored, and ERROR_CHECKSUM for kStoreIt.
class SocketUpstream final : public blocks::Upstream {
 public:
  // `operation` has come from `stream`, which must outlive this object.
  SocketUpstream(transfer::WriteBlock operation, Stream* stream)
      : operation_(std::move(operation)), stream_(stream) {}

  absl::Status Accept() override;
  void Refuse(const absl::Status& why) override;
  absl::StatusOr<std::unique_ptr<blocks::Downstream>> Connect(const blocks::WriteRequest& request,
                                                              const blocks::SumFormat& sums,
                                                              Duration timeout) override;
  absl::StatusOr<bool> TakePacket(blocks::Packet* packet) override;
  absl::Status AwaitMore(Duration timeout, bool or_downstream) override;
  absl::Status SendAcks(std::span<const blocks::Ack> acks) override;
  absl::StatusOr<blocks::Verdict> AwaitVerdict(Duration timeout) override;
  bool AwaitClose(Duration timeout) override { return stream_->AwaitClose(timeout); }

  void Interrupt() override;

 private:
  const transfer::WriteBlock operation_;
  Stream* const stream_;
  size_t wanted_ = 1;       // bytes that the stream needs for the next packet
  std::string_view taken_;  // the last packet as it has arrived; none in a transfer
  std::string bad_target_;  // whom a refusal blames; empty: this server
  std::mutex mutex_;        // guards the next one against Interrupt
  std::weak_ptr<const transfer::Connection> downstream_;
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_SOCKET_UPSTREAM_H_
