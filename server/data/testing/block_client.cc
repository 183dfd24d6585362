#include "server/data/testing/block_client.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/block_token.h"
#include "server/data/testing/fake_masters.h"

namespace jfs::data_server {

using transfer::TransferStatus;

std::string TokenOf(const ClientBlock& block, bool open) {
  return blocks::EncodeBlockToken({.cluster = block.cluster,
                                   .ns = FakeMasters::kNamespace,
                                   .file_id = block.file_id,
                                   .open = open,
                                   .object = block.object,
                                   .volume = block.cluster,
                                   .bytes = std::min(block.bytes, block.object.bytes),
                                   .generation_stamp = open ? block.generation_stamp : 0});
}

void RaiseStamp(ClientBlock* block, transfer::WriteBlock* request) {
  request->latest_generation_stamp = ++block->generation_stamp;
  request->token = TokenOf(*block, /*open=*/true);
}

transfer::WriteBlock WriteRequest(const ClientBlock& block, transfer::WriteStage stage) {
  return {.block = {.pool = "BP-1", .id = block.id, .generation_stamp = block.generation_stamp},
          .client_name = "DFSClient_NONMAPREDUCE_1_1",
          .token = TokenOf(block, /*open=*/true),
          .stage = stage,
          .min_bytes = block.bytes,
          .max_bytes = block.bytes,
          .latest_generation_stamp = 0,
          .size_hint = 128 << 20};
}

transfer::ReadBlock ReadRequest(const ClientBlock& block, uint64_t offset, uint64_t length) {
  return {.block = {.pool = "BP-1", .id = block.id, .generation_stamp = block.generation_stamp},
          .client_name = "DFSClient_NONMAPREDUCE_2_1",
          .token = TokenOf(block, block.open),
          .offset = offset,
          .length = length};
}

transfer::BlockChecksum ChecksumRequest(const ClientBlock& block, uint64_t length,
                                        transfer::DigestType digest) {
  return {.block = {.pool = "BP-1", .id = block.id, .generation_stamp = block.generation_stamp},
          .token = TokenOf(block, block.open),
          .length = length,
          .digest = digest};
}

BlockWriting::BlockWriting(uint16_t port, transfer::WriteBlock request)
    : connection_(port), request_(std::move(request)), offset_(request_.min_bytes) {}

absl::Status BlockWriting::Begin() {
  JFS_ASSIGN_OR_RETURN(const transfer::Answer answer, connection_.Begin(request_));
  if (answer.status == TransferStatus::kSuccess) return absl::OkStatus();
  return absl::FailedPreconditionError(answer.message);
}

absl::Status BlockWriting::Send(transfer::PacketHeader header, std::string_view data) {
  std::string bytes;
  transfer::AppendPacket(header, request_.checksum, data, &bytes);
  return connection_.Send(bytes);
}

absl::Status BlockWriting::AwaitAck(int64_t sequence) {
  JFS_ASSIGN_OR_RETURN(const transfer::Ack ack, connection_.ReadAck());
  if (ack.sequence != sequence || ack.replies.size() != 1 + request_.targets.size()) {
    return absl::InternalError(
        Concat("packet ", ack.sequence, " was acknowledged in place of ", sequence));
  }
  for (const TransferStatus reply : ack.replies) {
    if (reply == TransferStatus::kSuccess) continue;
    return absl::AbortedError(Concat("packet ", sequence, " got status ", static_cast<int>(reply)));
  }
  return absl::OkStatus();
}

absl::Status BlockWriting::WriteAt(uint64_t offset, std::string_view data, bool sync) {
  JFS_RETURN_IF_ERROR(Send({.offset = offset, .sequence = sequence_, .sync = sync}, data));
  offset_ = offset + data.size();
  return AwaitAck(sequence_++);
}

absl::Status BlockWriting::Write(std::string_view data, bool sync) {
  return WriteAt(offset_, data, sync);
}

absl::Status BlockWriting::WriteAll(std::string_view data, size_t packet_bytes) {
  const int64_t first = sequence_;
  while (!data.empty()) {
    const std::string_view part = data.substr(0, packet_bytes);
    JFS_RETURN_IF_ERROR(Send({.offset = offset_, .sequence = sequence_++}, part));
    offset_ += part.size();
    data.remove_prefix(part.size());
  }
  for (int64_t i = first; i < sequence_; ++i) JFS_RETURN_IF_ERROR(AwaitAck(i));
  return absl::OkStatus();
}

absl::Status BlockWriting::Finish(bool sync) {
  JFS_RETURN_IF_ERROR(
      Send({.offset = offset_, .sequence = sequence_, .last = true, .sync = sync}, ""));
  const absl::Status ended = AwaitAck(sequence_++);
  // The server closes when it has let go of the block.
  JFS_ASSIGN_OR_RETURN(const std::string rest, connection_.ReadToEnd());
  JFS_RETURN_IF_ERROR(ended);
  if (rest.empty()) return absl::OkStatus();
  return absl::InternalError(Concat(rest.size(), " bytes came after the last acknowledgement"));
}

absl::Status WriteNew(uint16_t port, const ClientBlock& block, std::string_view data) {
  BlockWriting writing(port, WriteRequest(block, transfer::WriteStage::kCreate));
  JFS_RETURN_IF_ERROR(writing.Begin());
  constexpr size_t kJavaPacketBytes = 64512;
  JFS_RETURN_IF_ERROR(writing.WriteAll(data, kJavaPacketBytes));
  return writing.Finish();
}

}  // namespace jfs::data_server
