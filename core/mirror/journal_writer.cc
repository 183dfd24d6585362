#include "core/mirror/journal_writer.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/journal.h"

namespace jfs::mirror {
namespace {

// How long the checkpoint may be out of date while no append can carry it.
constexpr Duration kCheckpointPause = kSecond;
// A writer applies changes only for this many heartbeat intervals after it last saw that it holds
// the fence. After a pause of hours it must check the fence first, because the tombstones that
// would stop its old rows may be gone.
constexpr uint64_t kConfirmedIntervals = 6;

}  // namespace

JournalWriter::JournalWriter(const UploadLimits& limits, const Writer& writer, PlantedBugs bugs,
                             Keeper* keeper, Backoff* backoff, UploadIo* io)
    : limits_(limits),
      lineage_(writer.lineage),
      bugs_(bugs),
      keeper_(keeper),
      backoff_(backoff),
      io_(io) {}

void JournalWriter::Start(AcquiredFence acquired) {
  holds_fence_ = true;
  fence_ = std::move(acquired.fence);
  changed_at_ = io_->now();
  confirmed_at_ = acquired.confirmed_at;
  renewed_at_ = acquired.renewed_at;
  change_.reset();
  appending_.reset();
}

bool JournalWriter::Confirmed() const {
  return io_->now() < confirmed_at_ + kConfirmedIntervals * limits_.touch_interval;
}

Micros JournalWriter::renewed_at() const { return renewed_at_; }

void JournalWriter::ReportProgress() {
  if (fence_.last <= reported_ || !io_->Due(reported_at_ + limits_.progress_interval)) return;
  reported_ = fence_.last;
  reported_at_ = io_->now();
  io_->ReportProgress(reported_);
}

void JournalWriter::Advance() {
  if (io_->FenceBusy()) return;
  const Keeper::Wishes wishes = keeper_->wishes(fence_);
  if (wishes.wait) return;
  if (!change_.has_value()) {
    change_ = NextChange(wishes);
    if (change_.has_value()) keeper_->ledger().Stamp(fence_, io_->wall(), &*change_);
  }
  if (!change_.has_value() || !io_->Due(backoff_->until())) return;
  if (change_->read_first) {
    io_->Send(CallPurpose::kReadFence, keeper_->ledger().Read());
  } else {
    io_->Send(CallPurpose::kWriteFence, keeper_->ledger().Write(*change_));
  }
}

std::optional<JournalWriter::Change> JournalWriter::NextChange(const Keeper::Wishes& wishes) {
  if (appending_.has_value()) return NextPart();
  if (wishes.verify) return Heartbeat();
  if (io_->outbox_end().last > fence_.last) {
    if (!io_->Due(next_run_at_) || !LoadRun()) return std::nullopt;
    return NextPart();
  }
  if (gives_up_) {
    Change change = Checkpoint();
    change.after.vacant = true;
    return change;
  }
  if (wishes.news) {
    if (!io_->Due(changed_at_ + kCheckpointPause)) return std::nullopt;
    return Checkpoint();
  }
  if (!io_->Due(changed_at_ + limits_.touch_interval)) return std::nullopt;
  return Heartbeat();
}

// Returns a change that only records the progress. The caller may add more to it.
JournalWriter::Change JournalWriter::Checkpoint() const {
  Change change{{.after = fence_}, io_->now()};
  ++change.after.revision;
  keeper_->Record(fence_, &change.after);
  return change;
}

JournalWriter::Change JournalWriter::Heartbeat() const {
  Change change = Checkpoint();
  ++change.after.touches;
  return change;
}

// Sets `appending_` to the outbox rows after the fence's last sequence. Returns false if there are
// none.
bool JournalWriter::LoadRun() {
  JournalRun run{.first = fence_.last + 1, .chain = fence_.chain, .lineage = lineage_};
  std::vector<std::string> rows;
  if (!io_->CheckState(io_->state().ReadOutbox(run.first, limits_.run_bytes, &rows))) return false;
  if (rows.empty()) {
    // The store has given up its outbox, or is about to report an error.
    io_->status().problem = Concat("the outbox has no row of sequence ", run.first);
    io_->WakeAt(io_->now() + limits_.retry_first);
    return false;
  }
  if (limits_.buggify.Draw(BuggifyPoint::kShortRun, fence_.revision)) rows.resize(1);
  const absl::Status status = DecodeRun(rows, run.first, &run.chain, &run.rows);
  if (!status.ok()) {
    return io_->CheckState(absl::DataLossError(
        Concat("the outbox of this store is corrupt: ", ToStd(status.message()))));
  }
  run.last = run.rows.back().last;
  uint64_t bytes = 0;
  for (const std::string& row : rows) bytes += row.size();
  next_run_at_ = io_->now() + (bytes >= limits_.run_bytes / 2 ? 0 : limits_.append_interval);
  appending_ = PackedRun{.run = std::move(run), .packed = PackRun(rows)};
  // The parts are views of `packed`, so it must be in its final place.
  appending_->parts = CutIntoParts(appending_->packed, keeper_->part_bytes());
  return true;
}

JournalWriter::Change JournalWriter::NextPart() const {
  Change change = Checkpoint();
  const JournalRun& run = appending_->run;
  const uint64_t part = fence_.parts;
  const uint64_t parts = appending_->parts.size();
  CHECK_LT(part, parts);
  change.part = {.first = run.first,
                 .last = run.last,
                 .part = part,
                 .parts = parts,
                 .lineage = lineage_,
                 .copy = fence_.copy,
                 .bytes = std::string(appending_->parts[part])};
  if (part + 1 < parts) {
    change.after.parts = part + 1;
    return change;
  }
  change.after.parts = 0;
  change.after.last = run.last;
  change.after.chain = run.chain;
  change.after.carried = run.rows.back();
  return change;
}

std::optional<Commit> JournalWriter::OnWritten(const Ledger::Result& result, Micros sent_at) {
  using Result = Ledger::Result::Kind;
  switch (result.kind) {
    case Result::kDone:
      io_->Succeeded();
      return Committed(sent_at);
    case Result::kRefused:
      // An earlier attempt of this change, or another writer, has changed the fence.
      change_->read_first = true;
      break;
    case Result::kUnknown:
      change_->read_first = true;
      io_->Failed("no certain answer to a write of the mirror's journal", result.problem);
      break;
    case Result::kLocked:
    case Result::kFailed:
    case Result::kBroken:
      backoff_->Failed(io_->now());
      io_->Failed("cannot write the mirror's journal", result.problem);
      break;
  }
  return std::nullopt;
}

std::optional<Commit> JournalWriter::OnRead(const std::optional<Fence>& fence, Micros sent_at) {
  CHECK(change_.has_value());
  if (fence == change_->after) return Committed(sent_at);
  if (bugs_.Has(PlantedBug::kJ16RivalFenceCountsAsOwn) && fence.has_value() &&
      fence->revision == change_->after.revision) {
    return Committed(sent_at);
  }
  if (fence == fence_) {
    // The change has not taken effect yet, and perhaps never will. A retry does no harm, because
    // one of the two attempts will be refused.
    confirmed_at_ = sent_at;
    change_->read_first = false;
    // The service responds, so the long backoff of an outage is over. A recovery would also take a
    // writer that stays silent for dead.
    backoff_->Succeeded();
    backoff_->Failed(io_->now());
    return std::nullopt;
  }
  io_->Log(Event::Severity::kWarning,
           Concat("another writer has changed the fence: ",
                  fence.has_value() ? FormatFence(*fence) : "it is gone"));
  holds_fence_ = false;
  return std::nullopt;
}

std::optional<Commit> JournalWriter::Committed(Micros sent_at) {
  CHECK_EQ(change_->after.revision, fence_.revision + 1);
  CHECK_GE(change_->after.last, fence_.last);
  UploadStatus& status = io_->status();
  const bool run_ended = change_->after.last > fence_.last;
  if (run_ended || change_->after.parts > fence_.parts) ++status.appended_parts;
  fence_ = std::move(change_->after);
  renewed_at_ = change_->begun;
  change_.reset();
  io_->ReportFence(fence_);
  if (fence_.vacant) {
    io_->Finish();
    return std::nullopt;
  }
  changed_at_ = io_->now();
  confirmed_at_ = sent_at;
  backoff_->Succeeded();
  Commit commit{.confirmed_at = sent_at};
  if (run_ended) {
    ++status.appends;
    status.appended_rows += appending_->run.rows.size();
    status.appended_bytes += appending_->packed.size();
    commit.run = std::move(appending_->run);
    appending_.reset();
  }
  return commit;
}

}  // namespace jfs::mirror
