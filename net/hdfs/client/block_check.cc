#include "net/hdfs/client/block_check.h"

#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/client/data_servers.h"
#include "net/hdfs/transfer/block_reader.h"

namespace jfs::client {
namespace {

absl::Status ReadChecksums(const LocatedBlock& block, transfer::Connection* connection) {
  JFS_ASSIGN_OR_RETURN(const transfer::Answer answer, connection->Begin(transfer::BlockChecksum{
                                                          .block = BlockOf(block.b()),
                                                          .token = block.blocktoken().identifier(),
                                                          .password = block.blocktoken().password(),
                                                          .length = block.b().numbytes(),
                                                          .digest = transfer::DigestType::kMd5,
                                                          .as_stored = true}));
  if (answer.status == transfer::TransferStatus::kSuccess) return absl::OkStatus();
  return absl::FailedPreconditionError(answer.message);
}

// Reads from *offset to the end of the block, and advances *offset.
absl::Status ReadBytes(const LocatedBlock& block, transfer::Connection* connection,
                       uint64_t* offset) {
  JFS_ASSIGN_OR_RETURN(
      transfer::BlockReader reader,
      transfer::BlockReader::Begin({.block = BlockOf(block.b()),
                                    .client_name = std::string(transfer::kFsckClient),
                                    .token = block.blocktoken().identifier(),
                                    .password = block.blocktoken().password(),
                                    .offset = *offset,
                                    .length = block.b().numbytes() - *offset},
                                   connection));
  while (true) {
    JFS_ASSIGN_OR_RETURN(const std::string_view piece, reader.Next());
    if (piece.empty()) return absl::OkStatus();
    *offset += piece.size();
  }
}

}  // namespace

BlockHealth::State ClassifyFailure(const absl::Status& failure) {
  using enum BlockHealth::State;
  if (absl::IsDataLoss(failure)) return kCorrupt;
  if (!absl::IsFailedPrecondition(failure)) return kUnchecked;
  const std::string refusal = MessageOf(failure);
  if (refusal.find(" is missing from ") != std::string::npos) return kMissing;
  return refusal.find(" is corrupt") != std::string::npos ? kCorrupt : kUnchecked;
}

BlockHealth BlockChecker::Check(const LocatedBlock& block) {
  using enum BlockHealth::State;
  BlockHealth out{kUnchecked, "no data server is available"};
  for (const DataServerInfo& server : block.locs()) {
    const absl::Status status = CheckAt(block, server);
    if (status.ok()) return {};
    const BlockHealth::State state = ClassifyFailure(status);
    if (state == kUnchecked && out.state != kUnchecked) continue;
    out = {state,
           Concat("data server ", DataAddressOf(server).ToString(), ": ", MessageOf(status))};
    // All servers read the same object. But bytes can also be corrupted on their way here.
    if (state != kUnchecked && !absl::IsDataLoss(status)) break;
  }
  return out;
}

absl::Status BlockChecker::CheckAt(const LocatedBlock& block, const DataServerInfo& server) {
  uint64_t offset = 0;
  while (true) {
    const uint64_t before = offset;
    absl::Status status = connections_.Use(server, [&](transfer::Connection* connection) {
      return read_all_ ? ReadBytes(block, connection, &offset) : ReadChecksums(block, connection);
    });
    // In the middle of a read a server can only disconnect, so it takes another request to learn
    // the reason.
    if (status.ok() || absl::IsFailedPrecondition(status) || absl::IsDataLoss(status) ||
        offset == before)
      return status;
  }
}

}  // namespace jfs::client
