#include "core/data_node/maintenance/replica_cleaner.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/data_node/pipeline/block_salvage.h"
#include "core/data_node/pipeline/replica_uploader.h"

namespace jfs::blocks {

absl::StatusOr<ns::Object> UploadReplica(const Context& context, ReplicaMap::Claim* claim) {
  const OpenBlock block = *claim->header();
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(block.volume));
  JFS_RETURN_IF_ERROR(claim->Continue(block));
  return ReplicaUploader(context, claim, volume).Finish(block);
}

absl::Status PreserveReplica(const Context& context, const MasterState& master_state,
                             ReplicaMap::Claim* claim) {
  const OpenBlock block = *claim->header();
  JFS_ASSIGN_OR_RETURN(const ns::Object object, UploadReplica(context, claim));
  // A guest does not know for how long the owner needs it.
  if (!context.volumes->AuthorityOf(master_state, block.volume)
           .MayRemoveReplica(block.generation_stamp)) {
    return absl::OkStatus();
  }
  return context.masters->Tell(ns::DiscardObject{block.id, object});
}

absl::Status DisposeOfReplica(const Context& context, const MasterState& master_state,
                              const ns::BlockState& known, bool needs_room,
                              ReplicaMap::Claim* claim) {
  using Action = Disposal::Action;
  std::optional<OpenBlock> block = claim->header();
  if (!block.has_value()) return absl::OkStatus();
  const Authority authority = context.volumes->AuthorityOf(master_state, block->volume);
  // Its length takes a while to find, and seldom matters for this.
  if (authority.Dispose(*block, known, needs_room).action == Action::kKeep) return absl::OkStatus();
  const absl::StatusOr<std::optional<Replica>> replica = claim->Look();
  if (replica.ok() && replica->has_value()) block = (*replica)->block;
  // The error may pass, and a snapshot may have no other copy.
  if (!replica.ok() && known.captured_bytes != 0 && !needs_room) return replica.status();
  if (!replica.ok()) {
    // Its length is not known, so it must not pass for empty.
    block->bytes = std::max<uint64_t>(block->bytes, 1);
    block->corrupt = true;
  }
  const Disposal disposal = authority.Dispose(*block, known, needs_room);
  if (disposal.action == Action::kKeep) return absl::OkStatus();
  if (authority.MayRemoveReplica(block->generation_stamp))
    JFS_RETURN_IF_ERROR(context.volumes->CheckNoRollback(master_state.cluster()));
  // A replica that is needed and cannot be read goes to lost+found. Unlike a capture, which another
  // server can complete, nothing would end the wait for a bad sector, and a drain would wait too.
  const bool quarantines =
      disposal.action == Action::kQuarantine || (disposal.preserve && !replica.ok());
  // Preserving cuts a corrupt replica, all of which an operator may need.
  if (disposal.preserve && replica.ok() && !(quarantines && block->corrupt)) {
    const absl::Status preserved = PreserveReplica(context, master_state, claim);
    if (!preserved.ok() && !claim->Recheck()) return claim->Quarantine(known.stored_bytes());
    const bool corrupt = absl::IsDataLoss(preserved) && claim->header()->bytes < block->bytes;
    if (corrupt && !quarantines)
      return DisposeOfReplica(context, master_state, known, needs_room, claim);
    // What a forced recovery has missed is promised only in lost+found, so it must fail no writer.
    const bool optional = quarantines && needs_room && master_state.Owns(block->generation_stamp);
    if (!corrupt && !optional) JFS_RETURN_IF_ERROR(preserved);
    // The object has added its footer to the file, and may share it.
    if (quarantines) JFS_RETURN_IF_ERROR(claim->Continue(*block));
  }
  if (quarantines) {
    if (block->prefix.bytes == 0 || !replica.ok()) return claim->Quarantine(known.stored_bytes());
    JFS_RETURN_IF_ERROR(QuarantineCopy(context, known, claim));
  }
  claim->Remove(known.stored_bytes());
  return absl::OkStatus();
}

absl::StatusOr<bool> DropWriter(const Context& context, const MasterState& master_state,
                                const OpenBlock& block) {
  if (master_state.cluster_mode.kind != ns::ClusterMode::Kind::kLive ||
      !context.volumes->AuthorityOf(master_state, block.volume)
           .MayRemoveReplica(block.generation_stamp))
    return false;
  JFS_RETURN_IF_ERROR(context.volumes->CheckNoRollback(master_state.cluster()));
  // An append may have begun since the masters answered.
  context.replicas->Evict(block.id, Eviction::kAsFailure, block.generation_stamp);
  return true;
}

absl::Status DropFencedWriters(const Context& context, std::set<ns::BlockId>* unchecked) {
  if (unchecked->empty()) return absl::OkStatus();
  absl::Status undecided;
  std::set<ns::BlockId> spared;
  for (const ReplicaMap::Listed& one : context.replicas->List()) {
    if (!one.writer.has_value() || !unchecked->contains(one.writer->id)) continue;
    const OpenBlock& block = *one.writer;
    MasterState master_state;
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context.masters->FindBlock(block.file_id, block.id, &master_state));
    if (known.open && known.block.generation_stamp <= block.generation_stamp) continue;
    JFS_ASSIGN_OR_RETURN(const bool dropped, DropWriter(context, master_state, block));
    if (!dropped) {
      spared.insert(block.id);
      undecided = absl::FailedPreconditionError(
          Concat("block ", block.id, " has a fenced writer, but the masters are read-only, ",
                 "or another cluster may need its replica"));
    }
  }
  *unchecked = std::move(spared);
  return undecided;
}

absl::Status CleanReplicas(const Context& context) {
  const std::vector<OpenBlock> idle = context.replicas->ListIdle(context.options.cleanup_interval);
  if (idle.empty() || !context.volumes->ready().ok()) return absl::OkStatus();
  absl::Status problem;
  for (const OpenBlock& block : idle) {
    if (context.tasks->stopped()) break;
    MasterState master_state;
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context.volumes->FindBlock(block, &master_state));
    std::optional<ReplicaMap::Claim> claim = context.replicas->TakeIdle(block);
    if (claim.has_value())
      problem.Update(DisposeOfReplica(context, master_state, known, /*needs_room=*/false, &*claim));
  }
  return problem;
}

}  // namespace jfs::blocks
