#include "core/blocks/authority.h"

#include <algorithm>

#include "core/ns/rows/records.h"

namespace jfs::blocks {

bool FollowsInSameCluster(uint64_t later, uint64_t earlier) {
  // Clusters of one lineage begin at random stamps, from a range that is 2^14 times as large.
  constexpr uint64_t kNear = uint64_t{1} << 32;
  return later >= earlier && later - earlier < kNear;
}

// A mirror does not have the last stamp.
ObservedPosition MasterState::observed_position() const {
  const bool stamped = cluster_mode.kind != ns::ClusterMode::Kind::kPast;
  return {position, stamped ? cluster_mode.last_stamp : 0};
}

bool MasterState::acts() const {
  return cluster_mode.kind == ns::ClusterMode::Kind::kLive ||
         cluster_mode.kind == ns::ClusterMode::Kind::kSafeMode;
}

bool MasterState::Owns(uint64_t stamp) const {
  const uint64_t first =
      (uint64_t{position.lineage() - 1u} << ns::kLineageShift) + cluster_mode.branch;
  return stamp >= first && (stamp <= cluster_mode.last_stamp ||
                            FollowsInSameCluster(stamp, std::max(first, cluster_mode.last_stamp)));
}

bool MasterState::IsCurrent(uint64_t replica_stamp, uint64_t block_stamp) const {
  return FollowsInSameCluster(replica_stamp, block_stamp) ||
         (replica_stamp > block_stamp && Owns(replica_stamp));
}

bool MasterState::MayBeWriterOf(const ns::Capture& capture, uint64_t stamp) const {
  const uint64_t first = capture.block.generation_stamp;
  // A later stamp of an earlier cluster may follow a truncation.
  return stamp == first || (stamp > first && Knows(stamp) &&
                            (capture.last_stamp == 0 || stamp <= capture.last_stamp));
}

bool DescendsFrom(const ObservedPosition& seen, const ObservedPosition& now,
                  std::span<const ns::StampGap> gaps) {
  if (seen.position > now.position) return false;
  if (seen.last_stamp == 0) return true;
  return seen.last_stamp <= now.last_stamp &&
         std::ranges::all_of(gaps, [&](const ns::StampGap& gap) {
           return (seen.position <= gap.at && seen.last_stamp <= gap.before) ||
                  (seen.position >= gap.at && seen.last_stamp >= gap.after);
         });
}

bool WasHandedOut(uint64_t stamp, const ns::VolumeList& list) {
  return stamp <= list.last_stamp && std::ranges::none_of(list.gaps, [&](const ns::StampGap& gap) {
           return gap.before < stamp && stamp <= gap.after;
         });
}

Authority::Authority(const MasterState& master_state, StoreRole role, bool present,
                     PlantedBugs bugs)
    : master_state_(master_state), role_(role), bugs_(bugs) {
  using Kind = ns::ClusterMode::Kind;
  const Kind kind = master_state.cluster_mode.kind;
  const bool live = kind == Kind::kLive ||
                    (kind == Kind::kSafeMode && bugs.Has(PlantedBug::kD43DeletesInSafeMode));
  believed_ = live && present && role != StoreRole::kSuperseded;
}

bool Authority::MayDeleteGarbage(uint64_t stamp) const {
  if (role() != StoreRole::kGuest) return role() == StoreRole::kOwner;
  return master_state_.Owns(stamp) || bugs_.Has(PlantedBug::kD37GuestDeletesOlder);
}

// The orphans of a guest may be replicas that it has preserved for the owner.
bool Authority::MayDeleteOrphan(uint64_t stamp, uint64_t before_stamp) const {
  return role() == StoreRole::kOwner && (LineageOf(stamp) < master_state_.position.lineage() ||
                                         (master_state_.Owns(stamp) && stamp < before_stamp));
}

bool Authority::MayRemoveReplica(uint64_t stamp) const {
  return believed_ && (role_ == StoreRole::kOwner || master_state_.Owns(stamp));
}

Disposal Authority::Dispose(const OpenBlock& replica, const ns::BlockState& known,
                            bool needs_room) const {
  using enum Disposal::Action;
  const uint64_t stamp = replica.generation_stamp;
  const bool can_preserve = replica.bytes > 0;
  // Also a stale one: it has the beginning of the block, and the others may yet be lost.
  if (!needs_room && known.open && !known.writers.empty()) return {kKeep};
  if (!needs_room && known.IsCapturedIn(replica.bytes)) return {kKeep};
  // An append's replica has the pending bytes, too.
  if (!needs_room && known.pending_from.has_value()) return {kKeep};
  if (!needs_room && master_state_.MirrorLacks(stamp)) return {kKeep};
  const bool own = master_state_.Owns(stamp);
  if (!MayRemoveReplica(stamp)) {
    return needs_room ? Disposal{kQuarantine, can_preserve && !own} : Disposal{kKeep};
  }
  const bool missed =
      stamp <= known.forced_stamp && (replica.bytes > known.forced_bytes || replica.corrupt);
  if (own) {
    // An earlier moment has the block open, and no object has these bytes.
    const bool wanted = (missed || known.block.id == 0) && master_state_.cluster_mode.mirrored;
    return {missed ? kQuarantine : kRemove, can_preserve && wanted};
  }
  // The cluster was restored or recovered since, and may never have heard of these bytes.
  const bool stored =
      replica.bytes == known.block.object.bytes && replica.crc32c == known.block.object.crc32c;
  const bool lost = replica.corrupt || (replica.bytes > 0 && !stored);
  return {missed || lost ? kQuarantine : kRemove, can_preserve && !stored};
}

}  // namespace jfs::blocks
