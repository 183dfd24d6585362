#ifndef CORE_MIRROR_TABLESTORE_WRITING_OLD_COPIES_H_
#define CORE_MIRROR_TABLESTORE_WRITING_OLD_COPIES_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/mirror/backoff.h"
#include "core/mirror/tablestore/rows/journal_trim.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Deletes what backfills have left behind: the journal rows and the data tables of copies that no
// recovery reads. One call at a time.
//
// A deletion that arrives late does no harm, because the number of a copy is never used again. A
// copy that begins gets the next revision of the fence as its number. So a leader that has lost the
// fence without knowing it does not take a newer copy for an old one.
class OldCopies {
 public:
  OldCopies(const UploadLimits& limits, UploadIo* io);

  // These make a check due: the fence was just acquired, or a backfill has replaced a copy.
  void Start() { backoff_.Succeeded(); }
  void OnBackfilled();
  // Begins a check if one is due. `fence` is the one that this writer last wrote. REQUIRES:
  // JournalWriter::Confirmed.
  void Advance(const Fence& fence);
  void OnResponse(const ots::Outcome& outcome);

 private:
  enum class Stage : uint8_t { kList, kTrim, kDeleteTable };

  // These return the next call, or nothing if everything is deleted or a call has failed.
  std::optional<ots::Request> Continue(const ots::Outcome& outcome);
  std::optional<ots::Request> Next();

  const Duration interval_;
  UploadIo* const io_;
  Backoff backoff_;
  bool check_again_ = false;  // a backfill was completed during the check
  std::set<uint64_t> keep_;   // the copies in the fence
  uint64_t newest_ = 0;       // later copies stay, too
  Stage stage_ = Stage::kList;
  std::vector<uint64_t> copies_;  // to be deleted
  JournalTrim trim_;
  std::string problem_;  // why a call of this check failed
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_WRITING_OLD_COPIES_H_
