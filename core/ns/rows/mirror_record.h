#ifndef CORE_NS_ROWS_MIRROR_RECORD_H_
#define CORE_NS_ROWS_MIRROR_RECORD_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "core/kv/view.h"
#include "core/ns/api/request.h"

// What this store knows about its mirror (docs/internals/formats/state.md).
namespace jfs::ns {

// Whether this store has a mirror. This is decided while the store is empty, or later by a
// backfill. The numbers are stored.
enum class MirrorState : uint8_t {
  kUndecided = 0,
  kOff = 1,
  kOn = 2,
  // The outbox became larger than its limit, or the mirror belongs to the cluster before this one.
  // The mirror stays as it was at its last position.
  kStale = 3,
  // A backfill builds the mirror from the state of the running cluster. Until it is complete, a
  // recovery gets the mirror from before, if there was one.
  kFilling = 4,
};

struct MirrorRecord {
  MirrorState state = MirrorState::kUndecided;
  uint64_t cap_bytes = 0;  // the limit of the outbox, in bytes of rows
  uint64_t mirrored = 0;   // the mirror is known to have everything up to this sequence
  uint64_t last = 0;       // the last sequence that is in the outbox
  uint64_t chain = 0;      // over all outbox rows since the mirror began
  // After a backfill: the sequence at which it began. The outbox has nothing from before. 0: the
  // mirror has been kept since the store was empty.
  uint64_t begins = 0;
  // The first id of an inode that was made since then. Such inodes are in the outbox.
  InodeId new_inodes = 0;
  // While a backfill is under way: a recovery gets the mirror from before, with everything up to
  // this sequence.
  uint64_t before = 0;
  // The cluster whose mirror the backfill may replace, besides its own. Empty: none.
  std::string replaces;
  // The journal of the mirror is the log of this cluster. It has every change of the state, and not
  // only those of the tree, so that another master can go on with it.
  bool whole = false;
  // The mirror is stale because it belongs to the cluster before a restore or rescue. So no
  // recovery can give a state of this cluster. Only set once a volume is bound.
  bool foreign = false;
  // Set: the mirror is in a bucket, and retains earlier moments. Objects stay that have died after
  // this position.
  std::optional<uint64_t> floor = {};
  // Returns whether the outbox records mutations.
  bool recording() const { return state == MirrorState::kOn || state == MirrorState::kFilling; }
  // Returns whether bulk work should wait for the mirror, so that the outbox does not overflow.
  bool IsFallingBehind(uint64_t outbox_bytes) const {
    return recording() && !whole && mirrored < last && outbox_bytes > cap_bytes / 2;
  }

  static void Fields(auto& a, auto& self) {
    // The version says which of these there is. All from 2 on have the fields of a backfill.
    const bool later = a.Since(2, self.begins != 0);
    a.Since(3, self.whole);
    a.Since(4, self.foreign && !self.whole);
    a.Assign(self.whole, a.version() == 3);
    a.Assign(self.foreign, a.version() == 4);
    a.Choice(self.state, later ? MirrorState::kFilling : MirrorState::kStale);
    a.Require(!self.foreign || self.state == MirrorState::kStale);
    a(self.cap_bytes, self.mirrored, self.last);
    a.Fixed(self.chain);
    if (later) a(self.begins, self.new_inodes, self.before, self.replaces);
    if (!a.Since(5, self.floor.has_value())) return;
    uint64_t position = self.floor.value_or(0);
    a(position);
    a.Assign(self.floor, position);
  }
  friend bool operator==(const MirrorRecord&, const MirrorRecord&) = default;
};

std::string EncodeRecord(const MirrorRecord& record);
bool DecodeRecord(std::string_view bytes, MirrorRecord* record);

// Returns whether a row with this key is copied to the mirror. Those of the tree are. Remembered
// calls, limits, counters, the outbox, and rows that can be derived from others are not.
bool IsMirrored(std::string_view key);
// Returns whether another master needs the row, besides the mirrored ones, to go on with the same
// state.
bool IsCarriedOn(std::string_view key);

// Visits the mirrored rows in the order of their keys, from the first one after `after` on, until
// `visit` returns false. Leaves out inodes from id `before` on, if it is not 0. An error is a read
// error of the store.
absl::Status VisitMirroredRows(
    const kv::View& store, const std::string& after, InodeId before,
    const std::function<bool(std::string_view key, std::string_view value)>& visit);

}  // namespace jfs::ns

#endif  // CORE_NS_ROWS_MIRROR_RECORD_H_
