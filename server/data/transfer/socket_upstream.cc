#include "server/data/transfer/socket_upstream.h"

#include <iterator>
#include <vector>

#include "absl/strings/numbers.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/transfer/answer.h"
#include "net/hdfs/transfer/messages.h"
#include "net/hdfs/transfer/packet.h"

namespace jfs::data_server {
namespace {

using transfer::Connection;
using transfer::TransferStatus;

// By blocks::Verdict.
constexpr TransferStatus kVerdictStatuses[] = {
    TransferStatus::kSuccess, TransferStatus::kErrorChecksum, TransferStatus::kChecksumOk};

// Packets that have arrived together are forwarded with one system call, so that the next server
// also writes and acknowledges them together.
class SocketDownstream final : public blocks::Downstream {
 public:
  SocketDownstream(std::shared_ptr<Connection> connection, std::string address,
                   const Stream* source, const std::string_view* taken)
      : connection_(std::move(connection)),
        address_(std::move(address)),
        source_(source),
        taken_(taken) {}

  absl::Status Send(const blocks::Packet& packet) override {
    if (!taken_->empty()) return ForwardTaken(packet.sync || packet.last);
    std::string header;
    transfer::AppendPacketHeader({.offset = packet.offset,
                                  .sequence = packet.sequence,
                                  .last = packet.last,
                                  .sync = packet.sync,
                                  .checksum_bytes = static_cast<uint32_t>(packet.sums.size()),
                                  .data_bytes = static_cast<uint32_t>(packet.data.size())},
                                 &header);
    return connection_->Send({header, packet.sums, packet.data});
  }

  absl::StatusOr<blocks::Ack> AwaitAck() override {
    // After other errors, its last acks may still say which server is at fault.
    if (absl::Status sent = SendBatch(); absl::IsDeadlineExceeded(sent)) return sent;
    JFS_ASSIGN_OR_RETURN(const transfer::Ack ack, connection_->ReadAck());
    blocks::Ack out{.sequence = ack.sequence};
    for (const TransferStatus reply : ack.replies) {
      const bool known =
          reply <= TransferStatus::kErrorChecksum || reply == TransferStatus::kRestart;
      out.replies.push_back(known ? static_cast<blocks::AckStatus>(reply)
                                  : blocks::AckStatus::kError);
    }
    return out;
  }

  bool HasNews() override { return connection_->HasNews(); }
  const std::string& address() const override { return address_; }

  absl::Status SendVerdict(blocks::Verdict verdict) override {
    std::string bytes;
    transfer::AppendReadStatus(kVerdictStatuses[static_cast<size_t>(verdict)], &bytes);
    return connection_->Send(bytes);
  }

 private:
  absl::Status ForwardTaken(bool urgent) {
    CHECK(batch_.empty() || batch_.end() == taken_->begin());
    batch_ = {taken_->begin() - batch_.size(), taken_->end()};
    const bool another_is_there = source_->data().size() >= taken_->size();
    return another_is_there && !urgent ? absl::OkStatus() : SendBatch();
  }

  absl::Status SendBatch() {
    return batch_.empty() ? absl::OkStatus() : connection_->Send(std::exchange(batch_, {}));
  }

  const std::shared_ptr<Connection> connection_;
  const std::string address_;
  const Stream* const source_;
  const std::string_view* const taken_;
  // In the buffer of `source_`, which the receiver refills only after it has awaited all acks.
  std::string_view batch_;
};

absl::StatusOr<net::HostPort> AddressOf(const transfer::Target& target) {
  // An IPv6 address has no brackets there.
  const size_t colon = target.address.rfind(':');
  uint32_t port = 0;
  if (!absl::SimpleAtoi(target.address.substr(colon + 1), &port) || port > UINT16_MAX) {
    return absl::InvalidArgumentError(
        Concat("'", target.address, "' is not the address of a server"));
  }
  return net::HostPort{target.address.substr(0, colon), static_cast<uint16_t>(port)};
}

}  // namespace

absl::Status SocketUpstream::Accept() {
  std::string answer;
  transfer::AppendWriteAccepted(&answer);
  return stream_->Send({answer});
}

void SocketUpstream::Refuse(const absl::Status& why) {
  std::string answer;
  if (bad_target_.empty()) {
    transfer::AppendError(TransferStatus::kError, MessageOf(why), &answer);
  } else {
    transfer::AppendBadTarget(bad_target_, MessageOf(why), &answer);
  }
  (void)stream_->Send({answer});
}

absl::StatusOr<std::unique_ptr<blocks::Downstream>> SocketUpstream::Connect(
    const blocks::WriteRequest& request, const blocks::SumFormat& sums, Duration timeout) {
  const transfer::Target& target = operation_.targets.front();
  bad_target_ = target.address;
  JFS_ASSIGN_OR_RETURN(const net::HostPort address, AddressOf(target));
  JFS_ASSIGN_OR_RETURN(Connection opened, Connection::Open(address, timeout));
  auto connection = std::make_shared<Connection>(std::move(opened));
  {
    const std::lock_guard lock(mutex_);
    if (stream_->interrupted()) connection->Shutdown();
    downstream_ = connection;
  }
  transfer::WriteBlock next = operation_;
  next.targets.erase(next.targets.begin());
  next.forwarded = true;
  next.checksum = sums;
  next.target_id = IdOf(target);
  if (request.stage == blocks::WriteStage::kTransfer) {
    next.stage = transfer::WriteStage::kTransferOpen;
    next.start = request.start;
    next.crc32c = request.crc32c;
  }
  const absl::StatusOr<transfer::Answer> answer = connection->Begin(next);
  // The target is not at fault if this server ends.
  if (stream_->interrupted()) bad_target_.clear();
  JFS_RETURN_IF_ERROR(answer.status());
  if (answer->status != TransferStatus::kSuccess) {
    if (!answer->bad_target.empty()) bad_target_ = answer->bad_target;
    return absl::FailedPreconditionError(
        Concat("data server ", target.address, " refuses the block: ", answer->message));
  }
  bad_target_.clear();
  return std::make_unique<SocketDownstream>(std::move(connection), target.address, stream_,
                                            &taken_);
}

absl::StatusOr<bool> SocketUpstream::TakePacket(blocks::Packet* packet) {
  if (stream_->interrupted()) return absl::CancelledError("the connection was interrupted here");
  const size_t held = stream_->data().size();
  std::string_view rest = stream_->data();
  transfer::PacketHeader header;
  JFS_ASSIGN_OR_RETURN(const bool has_header,
                       transfer::TakePacketHeader(&rest, operation_.checksum, &header));
  wanted_ = has_header ? held - rest.size() + header.checksum_bytes + header.data_bytes : held + 1;
  if (held < wanted_) return false;
  *packet = {.sequence = header.sequence,
             .offset = header.offset,
             .data = rest.substr(header.checksum_bytes, header.data_bytes),
             .sums = rest.substr(0, header.checksum_bytes),
             .sync = header.sync,
             .last = header.last};
  taken_ = stream_->data().substr(0, wanted_);
  stream_->Consume(wanted_);
  return true;
}

absl::Status SocketUpstream::AwaitMore(Duration timeout, bool or_downstream) {
  const auto next = or_downstream ? downstream_.lock() : nullptr;
  if (next != nullptr && next->HasNews()) return absl::OkStatus();
  return stream_->Fill(wanted_, timeout, next != nullptr ? next->descriptor() : -1);
}

absl::Status SocketUpstream::SendAcks(std::span<const blocks::Ack> acks) {
  std::string bytes;
  std::vector<TransferStatus> replies;
  for (const blocks::Ack& ack : acks) {
    replies.clear();
    for (const blocks::AckStatus reply : ack.replies) {
      replies.push_back(static_cast<TransferStatus>(reply));
    }
    transfer::AppendAck(ack.sequence, replies, &bytes);
  }
  return stream_->Send({bytes});
}

absl::StatusOr<blocks::Verdict> SocketUpstream::AwaitVerdict(Duration timeout) {
  JFS_ASSIGN_OR_RETURN(const TransferStatus status, stream_->AwaitStatus(timeout));
  for (size_t verdict = 0; verdict < std::size(kVerdictStatuses); ++verdict) {
    if (status == kVerdictStatuses[verdict]) return static_cast<blocks::Verdict>(verdict);
  }
  return absl::InvalidArgumentError("the server upstream has sent no verdict");
}

void SocketUpstream::Interrupt() {
  const std::lock_guard lock(mutex_);
  stream_->Interrupt();
  if (const auto connection = downstream_.lock()) connection->Shutdown();
}

}  // namespace jfs::data_server
