#include "core/blocks/replica_cleaner.h"

#include <optional>

#include "core/base/status_macros.h"

namespace jfs::blocks {

absl::Status DisposeOfReplica(const Context& context, const ns::BlockState& known,
                              ReplicaMap::Claim* claim) {
  std::optional<OpenBlock> block = claim->header();
  if (!block.has_value()) return absl::OkStatus();
  const bool own = IsOwnStamp(context.volumes->self(), block->generation_stamp);
  const auto decide = [&] { return DecideDisposal(*block, known, own, context.options.bugs); };
  if (decide() == Disposal::kKeep) return absl::OkStatus();
  if (known.forced_stamp != 0 || !own) {
    // Only then does its length matter, which takes a while to find.
    const absl::StatusOr<std::optional<Replica>> replica = claim->Look();
    if (replica.ok() && replica->has_value()) block = (*replica)->block;
    if (!replica.ok()) block->corrupt = true;
  }
  if (decide() == Disposal::kQuarantine) return claim->Quarantine(known.stored_bytes());
  claim->Remove(known.stored_bytes());
  return absl::OkStatus();
}

absl::Status CleanReplicas(const Context& context) {
  const std::vector<OpenBlock> idle = context.replicas->ListIdle(context.options.cleanup_interval);
  if (idle.empty() || !context.volumes->ready().ok()) return absl::OkStatus();
  absl::Status problem;
  for (const OpenBlock& block : idle) {
    if (context.tasks->stopped()) break;
    ns::Position position;
    JFS_ASSIGN_OR_RETURN(
        const ns::BlockState known,
        context.masters->Ask<ns::BlockState>(ns::FindBlock{block.file_id, block.id}, &position));
    // The cluster has been restored, and the volumes have not noticed it yet.
    if (position.lineage() != context.volumes->self().lineage) break;
    std::optional<ReplicaMap::Claim> claim = context.replicas->TakeIdle(block);
    if (claim.has_value()) problem.Update(DisposeOfReplica(context, known, &*claim));
  }
  return problem;
}

}  // namespace jfs::blocks
