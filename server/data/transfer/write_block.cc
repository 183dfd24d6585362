#include "core/base/hash.h"
#include "core/data_node/write_setup.h"
#include "server/data/transfer/operations.h"
#include "server/data/transfer/socket_upstream.h"

// Operations that write replicas.
namespace jfs::data_server {
namespace {

// The buffers of both connections, and that of an upload.
constexpr size_t kWriterBytes = 640 << 10;

blocks::WriteStage StageOf(transfer::WriteStage stage) {
  switch (stage) {
    case transfer::WriteStage::kCreate:
      return blocks::WriteStage::kCreate;
    case transfer::WriteStage::kAppend:
    case transfer::WriteStage::kAppendRecovery:
      return blocks::WriteStage::kAppend;
    case transfer::WriteStage::kStreamingRecovery:
      return blocks::WriteStage::kStreamingRecovery;
    case transfer::WriteStage::kCloseRecovery:
      return blocks::WriteStage::kCloseRecovery;
    case transfer::WriteStage::kTransferOpen:
    case transfer::WriteStage::kTransferFinished:
      break;
  }
  return blocks::WriteStage::kTransfer;
}

blocks::WriteOperation OperationOf(const transfer::WriteBlock& request,
                                   const blocks::BlockToken& token) {
  return {.request = {.stage = StageOf(request.stage),
                      .block = request.block.id,
                      .generation_stamp = request.block.generation_stamp,
                      .new_generation_stamp = request.latest_generation_stamp,
                      .min_bytes = request.min_bytes,
                      .max_bytes = request.max_bytes,
                      .start = request.start,
                      .crc32c = request.crc32c},
          .token = token,
          .sums = request.checksum,
          .size_hint = request.size_hint,
          .targets = request.targets.size(),
          .forwarded = request.forwarded,
          .target_id = request.target_id,
          .client = Hash64(request.client_name)};
}

}  // namespace

absl::Status WriteBlock(const Services& services, const transfer::WriteBlock& request,
                        Stream* stream) {
  ++services.counters->writes;
  const absl::StatusOr<blocks::BlockToken> token = ReadToken(request.token);
  if (!token.ok()) return Refuse(token.status(), stream);
  const MemoryLease lease(services.buffers, kWriterBytes);
  if (!lease.status().ok()) return Refuse(lease.status(), stream);
  SocketUpstream upstream(request, stream);
  return blocks::WriteBlock(services.context(), services.node->id(), OperationOf(request, *token),
                            &upstream);
}

absl::Status TransferBlock(const Services& services, const transfer::TransferBlock& request,
                           Stream* stream) {
  const absl::StatusOr<blocks::BlockToken> token = ReadToken(request.token);
  if (!token.ok()) return Refuse(token.status(), stream);
  const MemoryLease lease(services.buffers, kWriterBytes);
  if (!lease.status().ok()) return Refuse(lease.status(), stream);
  // What the target gets.
  const transfer::WriteBlock write{.block = request.block,
                                   .client_name = request.client_name,
                                   .token = request.token,
                                   .password = request.password,
                                   .stage = transfer::WriteStage::kTransferOpen,
                                   .min_bytes = request.min_bytes,
                                   .max_bytes = request.min_bytes,
                                   .size_hint = request.min_bytes,
                                   .targets = request.targets};
  SocketUpstream upstream(write, stream);
  return blocks::TransferBlock(services.context(), OperationOf(write, *token), &upstream);
}

}  // namespace jfs::data_server
