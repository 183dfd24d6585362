#ifndef CORE_BLOCKS_AUTHORITY_H_
#define CORE_BLOCKS_AUTHORITY_H_

#include <compare>
#include <cstdint>
#include <span>

#include "core/base/planted_bug.h"
#include "core/blocks/open_block.h"
#include "core/blocks/ownership.h"
#include "core/ns/api/reply.h"

// Decides whether a data server may delete an object or a replica, given a master's response and
// the store's owner marker. Garbage collection, the orphan search, block recovery, replica cleanup
// and the mirror's retention all use it.
//
// A response alone is not enough, because metadata can be copied: after a restore, a recovery or a
// clone, several clusters have the same id and block store, and each may need data that another has
// deleted. So a cluster deletes nothing unless it is live: not in safe mode, not a clone or an
// unfinished recovery, and not superseded by another that has taken over its store or mirror. Nor
// may its masters have been rolled back. The store's markers name one cluster as its owner, which
// may delete any garbage. Any other is a guest, and deletes only garbage that it wrote itself.
//
// A stamp is a block's generation stamp, or the number in an object's name. Each cluster allocates
// stamps in increasing order from its own random start, so a stamp tells which cluster wrote the
// data. That start is the cluster's branch, within its lineage: a number that each recovery,
// restore and rescue increases. See docs/internals/decisions/0029-authority.md for alternatives.
namespace jfs::blocks {

// Returns whether `later` is not before `earlier`, and so near (2^32) that one cluster very
// probably allocated both.
bool FollowsInSameCluster(uint64_t later, uint64_t earlier);

// How far a cluster had progressed when a data server saw it, or recorded it in the block store.
// Used to detect a rollback of the masters.
struct ObservedPosition {
  ns::Position position;
  uint64_t last_stamp = 0;  // 0 for a clone or a recovery
  friend auto operator<=>(const ObservedPosition&, const ObservedPosition&) = default;
};

// Describes the metadata from which a master has responded. Responses from one address can come
// from different clusters, so a deletion must use the MasterState of the response that it is based
// on.
struct MasterState {
  ns::Position position = ns::Position::Of(1, 0);
  ns::ClusterMode cluster_mode = {};
  uint64_t mirrored_stamp = UINT64_MAX;  // the mirror knows the blocks opened up to this stamp
  ns::Position oldest_retained = {UINT64_MAX};  // of the history in a bucket's mirror

  Owner cluster() const { return {cluster_mode.branch, position.lineage()}; }
  ObservedPosition observed_position() const;
  // Returns whether the cluster runs background work on the store: it is neither superseded, nor a
  // clone, nor an unfinished recovery. In safe mode it acts, but is not live.
  bool acts() const;
  // Returns whether this cluster allocated the stamp, possibly after this response.
  bool Owns(uint64_t stamp) const;
  // Returns whether the masters also know what was done under that stamp. A clone and an
  // unfinished recovery have the identity of a history that went on without them. So has a cluster
  // that was rolled back, which the caller must exclude.
  bool Knows(uint64_t stamp) const { return acts() && Owns(stamp); }
  // Returns whether the mirror has not recorded the replica's block yet. A cluster that is
  // recovered from the mirror would not look for the block's object, so the replica must stay for
  // lost+found.
  bool MirrorLacks(uint64_t replica_stamp) const {
    return replica_stamp > mirrored_stamp && Owns(replica_stamp);
  }
  // Returns whether a replica is not stale: it was written under `block_stamp`, or under a later
  // stamp of the same or of this cluster. A higher stamp of an unrelated cluster does not count.
  bool IsCurrent(uint64_t replica_stamp, uint64_t block_stamp) const;
  // Returns whether a replica with this stamp begins with the bytes of a capture: the state of an
  // open block that a snapshot has recorded. The caller must exclude a rollback.
  bool MayBeWriterOf(const ns::Capture& capture, uint64_t stamp) const;
};

// Returns whether `now` can be `seen` or a later state of the same history. `gaps` are the stamps
// that the leaders of `now` have skipped. If `now` was read after `seen`, false means that the
// masters' disks were rolled back.
bool DescendsFrom(const ObservedPosition& seen, const ObservedPosition& now,
                  std::span<const ns::StampGap> gaps);

// Returns whether the history of `list` has handed out a stamp of its cluster. Masters that were
// rolled back skip most stamps of the history that they have lost, long before anybody notices.
bool WasHandedOut(uint64_t stamp, const ns::VolumeList& list);

// What to do with a replica that has no writer.
struct Disposal {
  enum class Action : uint8_t {
    kKeep,
    kRemove,      // its acknowledged bytes are in the block store, or were deleted
    kQuarantine,  // move it to lost+found: it may have acknowledged bytes that no file has
  };
  Action action = Action::kKeep;
  // Upload the replica first: the block is still open in a backup or in the mirror, and a cluster
  // that starts from there needs its bytes.
  bool preserve = false;
  friend bool operator==(const Disposal&, const Disposal&) = default;
};

// The deletions that one response permits in one volume. A default Authority permits none.
class Authority {
 public:
  Authority() = default;
  // `role` is the cluster's role according to the volume's owner markers. `present`: the markers in
  // the store were read, and nothing indicates a rollback of the masters.
  Authority(const MasterState& master_state, StoreRole role, bool present, PlantedBugs bugs = {});

  const MasterState& master_state() const { return master_state_; }
  // Returns the role that governs deletions: kUnknown unless the cluster is live and `present`.
  StoreRole role() const { return believed_ ? role_ : StoreRole::kUnknown; }

  // Whether the mirror's history beyond the retention may be deleted. REQUIRES: the cluster holds
  // the mirror's fence.
  bool MayExpireHistory() const { return believed_; }
  // Whether an object may be deleted that the master lists as garbage.
  bool MayDeleteGarbage(uint64_t stamp) const;
  // Whether an object may be deleted that the master does not know; only the owner may. Its objects
  // with stamps from `before_stamp` on may still be being written.
  bool MayDeleteOrphan(uint64_t stamp, uint64_t before_stamp) const;
  // Whether a replica with this generation stamp may be removed, given that the master has recorded
  // its bytes as stored or no longer needs them.
  bool MayRemoveReplica(uint64_t stamp) const;
  // `known` is the master's state of the block. `needs_room`: a new writer of the block is about to
  // replace the replica, so it cannot stay in place.
  Disposal Dispose(const OpenBlock& replica, const ns::BlockState& known, bool needs_room) const;

 private:
  MasterState master_state_;
  StoreRole role_ = StoreRole::kUnknown;
  bool believed_ = false;
  PlantedBugs bugs_;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_AUTHORITY_H_
