// Copies the state of a running cluster into the data table, and deletes the copies from before.

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/concat.h"
#include "core/mirror/uploader_impl.h"

namespace jfs::mirror {
namespace {

// While clients write, a back-fill is slower by this factor, because they share the processors.
constexpr uint64_t kSlowerUnderLoad = 4;

}  // namespace

// ---- Copying the state ----

void Uploader::Impl::AdvanceBackfill() {
  // As with folding: the next touch will show whether this writer still has the fence.
  if (!backfill_.has_value() || !Confirmed()) return;
  ReadState();
  if (!out_.fatal.ok()) return;
  if (!backfill_backoff_.Ready(now_)) return WakeAt(backfill_backoff_.until());
  while (std::optional<Backfill::Batch> batch = backfill_->Take()) {
    SendRows(Purpose::kBackfill, batch->number, std::move(batch->changes));
  }
}

// Reads one piece at most. Reading takes the time of the thread that answers clients.
void Uploader::Impl::ReadState() {
  if (!backfill_->reading() || backfill_->pending() >= limits_.backfill_calls) return;
  if (now_ < next_read_) return WakeAt(next_read_);
  std::vector<StateRow> rows;
  bool end = false;
  out_.fatal = state_->ReadRows(backfill_->read_through(), limits_.fold_rows, limits_.fold_bytes,
                                &rows, &end);
  if (!out_.fatal.ok()) return;
  const bool clients_write = end_.last != std::exchange(read_at_, end_.last);
  const uint64_t slower = clients_write ? kSlowerUnderLoad : 1;
  next_read_ = now_ + std::max<Duration>(
                          slower * rows.size() * kSecond / limits_.backfill_rows_per_second, 1);
  backfill_->Add(std::move(rows), end_.last, end);
  // After the last piece, this is for the fence, which may say now that the copy is complete.
  WakeAt(next_read_);
}

void Uploader::Impl::BackfillEnded(const UnderWay& call, const ots::Outcome& outcome) {
  std::string problem;
  const std::vector<bool> done = RowsDone(outcome, call.rows, &problem);
  backfill_->Ended(call.batch, done);
  if (std::find(done.begin(), done.end(), false) == done.end()) {
    backfill_backoff_.Succeeded();
    return Succeeded();
  }
  backfill_backoff_.Failed(now_);
  Failed("cannot copy all rows of the state to the mirror", problem);
}

bool Uploader::Impl::BackfillHasNews() const {
  if (!backfill_.has_value()) return false;
  Fence after = fence_;
  DescribeBackfill(&after);
  return after.filling != fence_.filling;
}

void Uploader::Impl::DescribeBackfill(Fence* after) const {
  if (!backfill_.has_value()) return;
  // Rows were read at different moments. From the last of these on, the copy is consistent.
  const bool reached =
      fence_.last >= backfill_->sequence() || bugs_.Has(PlantedBug::kA12BackfillEndsEarly);
  if (backfill_->complete() && reached) {
    after->filling.reset();
    return;
  }
  const bool ahead = bugs_.Has(PlantedBug::kA20BackfillCursorAhead);
  after->filling->through = ahead ? backfill_->read_through() : backfill_->through();
  after->filling->rows = backfill_->rows();
}

void Uploader::Impl::BackfillCompleted() {
  AddNote(Event::Severity::kInfo, Concat("the back-fill is complete, with ", backfill_->rows(),
                                         " rows: ", FormatFence(fence_)));
  fold_->Inherit(backfill_->sequence());
  backfill_.reset();
  old_copies_backoff_.Succeeded();
  check_again_ = checking_old_copies_;
}

// ---- Copies from before ----

void Uploader::Impl::AdvanceOldCopies() {
  if (checking_old_copies_ || !Confirmed()) return;
  if (!old_copies_backoff_.Ready(now_)) return WakeAt(old_copies_backoff_.until());
  std::set<uint64_t> keep = {fence_.copy};
  if (fence_.filling.has_value() && fence_.filling->before.has_value() &&
      !bugs_.Has(PlantedBug::kA18OldCopyGoesFirst)) {
    keep.insert(fence_.filling->before->copy);
  }
  checking_old_copies_ = true;
  Send(Purpose::kOldCopies, old_copies_.Start(std::move(keep), fence_.revision),
       /*repeatable=*/true);
}

void Uploader::Impl::OldCopiesEnded(const ots::Outcome& outcome) {
  if (std::optional<ots::Request> next = old_copies_.Ended(outcome)) {
    return Send(Purpose::kOldCopies, *std::move(next), /*repeatable=*/true);
  }
  checking_old_copies_ = false;
  if (!old_copies_.problem().empty()) {
    old_copies_backoff_.Failed(now_);
    return Failed("cannot delete a copy that the mirror had before", old_copies_.problem());
  }
  Succeeded();
  old_copies_backoff_.Succeeded();
  // A table may be created late, by a leader that has lost the fence meanwhile.
  if (!std::exchange(check_again_, false)) {
    old_copies_backoff_.Rest(now_, limits_.tombstone_interval);
  }
}

}  // namespace jfs::mirror
