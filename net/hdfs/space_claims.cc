#include "net/hdfs/space_claims.h"

#include <cstdint>
#include <variant>

#include "core/base/overload.h"

namespace jfs::net {
namespace {

constexpr int64_t kMaxClaimedBlockBytes = int64_t{2} << 30;
constexpr int kMaxClaimedReplication = 32;
constexpr uint64_t kMaxImportedBytes = uint64_t{64} << 20;

// These two pass what the namespace refuses for everybody, so that clients get the errors of HDFS:
// sizes that are negative in Java, and a replication above the maximum.
std::string_view BlockClaim(uint64_t bytes) {
  return static_cast<int64_t>(bytes) > kMaxClaimedBlockBytes ? "writing blocks above 2 GiB" : "";
}
std::string_view ReplicationClaim(uint32_t replication) {
  const int64_t copies = static_cast<int16_t>(replication);
  const bool excessive =
      copies > kMaxClaimedReplication && copies <= ns::SetLimits().max_replication;
  return excessive ? "setting a replication above 32" : "";
}

std::string_view ShapeClaim(uint64_t block_size, uint32_t replication) {
  const std::string_view claim = BlockClaim(block_size);
  return claim.empty() ? ReplicationClaim(replication) : claim;
}

}  // namespace

std::string_view FindExcessiveClaim(const ns::Operation& operation) {
  return std::visit(
      Overload{
          [](const ns::Create& op) { return ShapeClaim(op.block_size, op.replication); },
          [](const ns::ImportFile& op) -> std::string_view {
            if (op.length > kMaxImportedBytes) return "importing a length above 64 MiB";
            return ShapeClaim(op.block_size, op.replication);
          },
          [](const ns::SetReplication& op) { return ReplicationClaim(op.replication); },
          [](const ns::AddBlock& op) { return BlockClaim(op.previous ? op.previous->bytes : 0); },
          [](const ns::Complete& op) { return BlockClaim(op.last ? op.last->bytes : 0); },
          [](const ns::Fsync& op) { return BlockClaim(op.last_block_length.value_or(0)); },
          [](const ns::UpdatePipeline& op) { return BlockClaim(op.new_block.bytes); },
          [](const auto&) { return std::string_view(); },
      },
      operation);
}

}  // namespace jfs::net
