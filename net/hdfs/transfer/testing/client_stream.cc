#include "net/hdfs/transfer/testing/client_stream.h"

#include <utility>
#include <variant>

#include "absl/status/statusor.h"

namespace jfs::transfer {

void ClientStream::Feed(std::string_view bytes) {
  if (end_.has_value()) return;
  rest_.append(bytes);
  std::string_view in = rest_;
  while (!end_.has_value()) {
    const absl::StatusOr<bool> taken = Take(&in);
    if (!taken.ok()) end_ = taken.status();
    if (!taken.ok() || !*taken) break;
  }
  rest_.erase(0, rest_.size() - in.size());
}

absl::StatusOr<bool> ClientStream::Take(std::string_view* in) {
  switch (state_) {
    case State::kOperation:
      return TakeBegin(in);
    case State::kPackets:
      return TakePacket(in);
    case State::kReadStatus:
      break;
  }
  TransferStatus status;
  const absl::StatusOr<bool> taken = TakeReadStatus(in, &status);
  if (taken.ok() && *taken) {
    read_statuses_.push_back(status);
    state_ = State::kOperation;
  }
  return taken;
}

absl::StatusOr<bool> ClientStream::TakeBegin(std::string_view* in) {
  Operation operation;
  const absl::StatusOr<bool> taken = TakeOperation(in, &operation);
  if (!taken.ok() || !*taken) return taken;
  if (const auto* write = std::get_if<WriteBlock>(&operation)) {
    checksum_ = write->checksum;
    state_ = State::kPackets;
    if (write->stage == WriteStage::kCloseRecovery) end_ = absl::OkStatus();
  } else if (std::holds_alternative<ReadBlock>(operation)) {
    state_ = State::kReadStatus;
  } else {
    end_ = absl::OkStatus();
  }
  operations_.push_back(std::move(operation));
  return true;
}

absl::StatusOr<bool> ClientStream::TakePacket(std::string_view* in) {
  std::string_view rest = *in;
  Packet packet;
  const absl::StatusOr<bool> taken = TakePacketHeader(&rest, checksum_, &packet.header);
  if (!taken.ok() || !*taken) return taken;
  const size_t checksum_bytes = packet.header.checksum_bytes, data_bytes = packet.header.data_bytes;
  if (rest.size() < checksum_bytes + data_bytes) return false;
  packet.checksums = rest.substr(0, checksum_bytes);
  packet.data = rest.substr(checksum_bytes, data_bytes);
  *in = rest.substr(checksum_bytes + data_bytes);
  if (packet.header.last) end_ = absl::OkStatus();
  packets_.push_back(std::move(packet));
  return true;
}

}  // namespace jfs::transfer
