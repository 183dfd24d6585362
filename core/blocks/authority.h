#ifndef CORE_BLOCKS_AUTHORITY_H_
#define CORE_BLOCKS_AUTHORITY_H_

#include <compare>
#include <cstdint>
#include <span>

#include "core/base/planted_bug.h"
#include "core/blocks/open_block.h"
#include "core/blocks/ownership.h"
#include "core/ns/api/reply.h"

// What may be destroyed on the word of a state. Garbage collection, the orphan search, block
// recovery, the cleanup of replicas and the retention of the mirror all ask here
// (docs/internals/decisions/0029-authority.md).
namespace jfs::blocks {

// Returns whether `later` was handed out after `earlier`, or is the same, by one cluster.
bool FollowsInSameCluster(uint64_t later, uint64_t earlier);

// A state as a witness remembers it.
struct ObservedPosition {
  ns::Position position;
  uint64_t last_stamp = 0;  // 0: the state is past, or not finalized
  friend auto operator<=>(const ObservedPosition&, const ObservedPosition&) = default;
};

// The state that has given an answer. Several clusters can have one id, and take turns at one
// address.
struct MasterState {
  ns::Position position = ns::Position::Of(1, 0);
  ns::ClusterMode cluster_mode = {};
  uint64_t mirrored_stamp = UINT64_MAX;         // see MasterResponse
  ns::Position oldest_retained = {UINT64_MAX};  // likewise

  Owner cluster() const { return {cluster_mode.branch, position.lineage()}; }
  ObservedPosition observed_position() const;
  // Returns whether the cluster changes the store without being asked by an operator.
  bool acts() const;
  // Returns whether that cluster has handed out a generation stamp or an object's stamp, by now.
  bool Owns(uint64_t stamp) const;
  // Returns whether a recovery would not know the block of this replica, and so not look for its
  // object. Only the replica can then bring its bytes to lost+found.
  bool MirrorLacks(uint64_t replica_stamp) const {
    return replica_stamp > mirrored_stamp && Owns(replica_stamp);
  }
  // Returns whether a replica belongs to the writer that has a block with `block_stamp`, or to a
  // later one. The stamps of a cluster beside this one say nothing about that.
  bool IsCurrent(uint64_t replica_stamp, uint64_t block_stamp) const;
  // Returns whether a replica begins with the bytes of a capture. REQUIRES: this state has given
  // the capture after the replica was looked at.
  bool HasCapture(const OpenBlock& replica, const ns::Capture& capture) const;
};

// Returns whether the state `now`, which has these gaps, may be `seen` or have come from it. If it
// was read later and does not, the masters' disks were rolled back.
bool DescendsFrom(const ObservedPosition& seen, const ObservedPosition& now,
                  std::span<const ns::StampGap> gaps);

// What becomes of a replica that no writer uses.
struct Disposal {
  enum class Action : uint8_t {
    kKeep,
    kRemove,      // the block has all its acknowledged bytes, or they were deleted
    kQuarantine,  // it may have acknowledged bytes that no file has, and nobody has deleted
  };
  Action action = Action::kKeep;
  // The block is open in a state that can come back, so the replica is stored first.
  bool preserve = false;
  friend bool operator==(const Disposal&, const Disposal&) = default;
};

// The weight of one answer, in one volume. The default allows nothing.
class Authority {
 public:
  Authority() = default;
  // `role` is what the store says of the source's cluster. `present`: the store has been asked, and
  // no witness has seen a later state of that cluster.
  Authority(const MasterState& master_state, StoreRole role, bool present, PlantedBugs bugs = {});

  const MasterState& master_state() const { return master_state_; }
  // Returns the role by which objects are deleted: kUnknown unless the answer can be believed.
  StoreRole role() const { return believed_ ? role_ : StoreRole::kUnknown; }

  // For the earlier moments in a mirror whose fence the source has.
  bool MayExpireHistory() const { return believed_; }
  // For an object that the source lists as garbage.
  bool MayDeleteGarbage(uint64_t stamp) const;
  // For an object that the source does not know. Own stamps from `before_stamp` on are too new.
  bool MayDeleteOrphan(uint64_t stamp, uint64_t before_stamp) const;
  // For a replica with this generation stamp, whose bytes the source has or does not need.
  bool MayRemoveReplica(uint64_t stamp) const;
  // `known` is the answer. `needs_room`: a new writer of the block is to replace the replica.
  Disposal Dispose(const OpenBlock& replica, const ns::BlockState& known, bool needs_room) const;

 private:
  MasterState master_state_;
  StoreRole role_ = StoreRole::kUnknown;
  bool believed_ = false;
  PlantedBugs bugs_;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_AUTHORITY_H_
