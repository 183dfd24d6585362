#ifndef CORE_MIRROR_BUCKET_SWEEPER_H_
#define CORE_MIRROR_BUCKET_SWEEPER_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "core/base/time.h"
#include "core/mirror/backoff.h"
#include "core/mirror/bucket/manifest.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Deletes what the floor has given up: slots but first ones, and the tables and manifests before
// its manifest that this does not name. Later manifests descend from that one, so they have no
// other old tables. A floor never falls, so a sweep does no harm however late it is.
//
// On the way it notices if the newest checkpoint, or the journal after it, has lost an object.
// Between sweeps it checks the new slots, because the restore of an older copy removes those and
// does not keep the writer from appending. One call at a time.
//
// It is for one acquisition of the fence. `fence` is always the one that this writer last wrote.
class Sweeper {
 public:
  Sweeper(const UploadLimits& limits, UploadIo* io);

  // `manifest` is that of the fence, or null.
  void Advance(const Fence& fence, const Manifest* manifest);
  // Returns what is wrong with an object that the fence needs, or an empty text.
  std::string OnResponse(const ObjectOutcome& outcome);
  void Record(Fence* next) const { next->slot.swept = std::max(next->slot.swept, swept_); }

 private:
  enum class Stage : uint8_t {
    kCheckSlots,
    kReadFirstSlot,
    kDeleteSlots,
    kReadManifest,
    kList,
    kDeleteListed
  };

  Duration interval() const;
  void Send(Stage stage, ObjectRequest request);
  void CheckSlots(std::string after);
  void OnSlotsListed(const ObjectOutcome& outcome);
  void OnFirstSlot(const ObjectOutcome& outcome);
  void DeleteSlots();
  void OnManifest(const ObjectOutcome& outcome);
  void OnListed(const ObjectOutcome& outcome);
  void List();

  const Duration retention_, check_interval_;
  UploadIo* const io_;
  Backoff backoff_;
  uint64_t swept_ = 0;

  // The slots from revision `unchecked_` on are checked next. A check goes down from `expected_`.
  uint64_t unchecked_ = 0, expected_ = 0, checking_to_ = 0;
  bool checks_all_ = false;  // after a sweep: the whole journal since the checkpoint
  Micros next_check_;

  // Of this sweep.
  Stage stage_ = Stage::kReadFirstSlot;
  SlotInfo begun_;
  std::set<uint64_t> first_slots_;
  uint64_t deleting_to_ = 0;
  std::optional<std::set<std::string>> kept_;  // the floor's tables; unset: not known
  std::set<std::string> unseen_;               // of the newest checkpoint
  std::optional<std::string> listed_to_;       // unset: the list is complete
  std::string loss_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_SWEEPER_H_
