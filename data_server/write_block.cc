#include "core/blocks/write_setup.h"
#include "data_server/operations.h"
#include "data_server/socket_upstream.h"

// Operations that write replicas.
namespace jfs::data_server {
namespace {

blocks::WriteStage StageOf(net::data::WriteStage stage) {
  switch (stage) {
    case net::data::WriteStage::kCreate:
      return blocks::WriteStage::kCreate;
    case net::data::WriteStage::kAppend:
    case net::data::WriteStage::kAppendRecovery:
      return blocks::WriteStage::kAppend;
    case net::data::WriteStage::kStreamingRecovery:
      return blocks::WriteStage::kStreamingRecovery;
    case net::data::WriteStage::kCloseRecovery:
      return blocks::WriteStage::kCloseRecovery;
    case net::data::WriteStage::kTransferOpen:
    case net::data::WriteStage::kTransferFinished:
      break;
  }
  return blocks::WriteStage::kTransfer;
}

blocks::WriteOperation OperationOf(const net::data::WriteBlock& request,
                                   const blocks::BlockToken& token) {
  return {.request = {.stage = StageOf(request.stage),
                      .block = request.block.id,
                      .generation_stamp = request.block.generation_stamp,
                      .new_generation_stamp = request.latest_generation_stamp,
                      .min_bytes = request.min_bytes,
                      .max_bytes = request.max_bytes},
          .token = token,
          .sums = request.checksum,
          .size_hint = request.size_hint,
          .targets = request.targets.size(),
          .forwarded = request.forwarded};
}

}  // namespace

absl::Status WriteBlock(const Services& services, const net::data::WriteBlock& request,
                        Stream* stream) {
  ++services.counters->writes;
  const absl::StatusOr<blocks::BlockToken> token = ReadToken(request.token);
  if (!token.ok()) return Refuse(token.status(), stream);
  SocketUpstream upstream(request, stream);
  return blocks::WriteBlock(services.context(), services.node->id(), OperationOf(request, *token),
                            &upstream);
}

absl::Status TransferBlock(const Services& services, const net::data::TransferBlock& request,
                           Stream* stream) {
  const absl::StatusOr<blocks::BlockToken> token = ReadToken(request.token);
  if (!token.ok()) return Refuse(token.status(), stream);
  // What the target gets.
  const net::data::WriteBlock write{.block = request.block,
                                    .client_name = request.client_name,
                                    .token = request.token,
                                    .password = request.password,
                                    .stage = net::data::WriteStage::kTransferOpen,
                                    .min_bytes = request.min_bytes,
                                    .max_bytes = request.min_bytes,
                                    .size_hint = request.min_bytes,
                                    .targets = request.targets};
  SocketUpstream upstream(write, stream);
  return blocks::TransferBlock(services.context(), OperationOf(write, *token), &upstream);
}

}  // namespace jfs::data_server
