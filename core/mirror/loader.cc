#include "core/mirror/loader.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "absl/status/statusor.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/backoff.h"
#include "core/mirror/data_reader.h"
#include "core/mirror/fence_watch.h"
#include "core/mirror/journal_reader.h"
#include "core/mirror/load_cursor.h"
#include "core/mirror/tables.h"
#include "core/ots/error.h"
#include "core/ots/requests.h"

namespace jfs::mirror {
namespace {

constexpr std::string_view kAfterCorruption =
    ". Restore the tables jfs_journal and jfs_data from a backup of the Tablestore instance. Then "
    "start the recovery again, with an empty namespace.meta-dir on every master";

std::string WriterText(const Fence& fence) {
  return Concat("cluster ", fence.cluster, " (lineage ", fence.lineage, ", term ", fence.term, ")");
}

// Returns whether two fences describe the same seal. Claiming a mirror changes its state, and later
// its lineage. The other columns do not matter for what is loaded, and are not replicated.
bool SameSeal(const Fence& a, const Fence& b) {
  return a.state == b.state && a.cluster == b.cluster && a.lineage == b.lineage &&
         a.last == b.last && a.chain == b.chain && a.carried == b.carried &&
         a.checkpoint == b.checkpoint && a.checkpoint_chain == b.checkpoint_chain;
}

// Calls of one kind. At most one is under way, and the pauses grow while calls fail.
class Lane {
 public:
  explicit Lane(const LoadLimits& limits) : backoff_(limits.retry_first, limits.retry_longest) {}

  bool under_way() const { return token_.has_value(); }
  bool Is(CallToken token) const { return token_ == token; }
  // Returns when the next call may begin.
  Micros next() const { return backoff_.until(); }
  Micros begun() const { return begun_; }

  void Begin(CallToken token, Micros now) {
    token_ = token;
    begun_ = now;
  }
  // Forgets the call: it has ended, or its result no longer matters.
  void End() { token_.reset(); }
  // Ends the growing pauses. The next call may begin `pause` after `from`.
  void Helped(Micros from, Duration pause = 0) {
    backoff_.Succeeded();
    backoff_.Rest(from, pause);
  }
  void DidNotHelp(Micros now) { backoff_.Failed(now); }

 private:
  Backoff backoff_;
  std::optional<CallToken> token_;
  Micros begun_;
};

}  // namespace

class Loader::Impl {
 public:
  Impl(LoadLimits limits, std::string cluster, std::optional<Fence> sealed, PlantedBugs bugs)
      : limits_(limits),
        cluster_(std::move(cluster)),
        bugs_(bugs),
        watch_(limits.quiet_time, limits.quiet_time / 3),
        fence_lane_(limits),
        page_lane_(limits),
        sealed_(std::move(sealed)) {
    CHECK_GT(limits_.chunks_ahead, 0u);
    CHECK_GT(limits_.chunk_rows, 0u);
  }

  LoadOutput Step(Micros now, const std::string& cursor, bool sealed_replicated,
                  std::span<const CallEnded> ended) {
    now_ = now;
    out_ = {};
    for (const CallEnded& end : ended) OnEnded(end);
    if (!failed_.has_value()) FollowCursor(cursor, sealed_replicated);
    if (!failed_.has_value() && !loaded_) {
      if (sealed_.has_value() && !sealed_replicated) GiveSeal();
      if (data_.has_value() || journal_.has_value()) GiveChunks();
      CallFence();
      CallPages();
      SetDeadline(sealed_replicated);
    }
    out_.failed = failed_;
    return std::exchange(out_, {});
  }

  LoadStatus status() const {
    LoadStatus status;
    status.phase = Phase();
    status.problem = problem_;
    status.failure = failed_.value_or("");
    status.rows = rows_given_;
    if (status.phase == LoadPhase::kWaiting) {
      status.waits_for_log = IsLog(*watch_.fence());
      status.waiting_for = Concat(WriterText(*watch_.fence()), "; its mirror has not changed for ",
                                  watch_.quiet() / kSecond, " s; it is sealed after ",
                                  limits_.quiet_time / kSecond, " s");
    }
    return status;
  }

 private:
  LoadPhase Phase() const {
    if (failed_.has_value()) return LoadPhase::kFailed;
    if (loaded_) return LoadPhase::kLoaded;
    if (journal_.has_value()) return LoadPhase::kLoadingJournal;
    if (sealed_.has_value()) return LoadPhase::kLoadingData;
    if (may_seal_) return LoadPhase::kSealing;
    return watch_.fence().has_value() ? LoadPhase::kWaiting : LoadPhase::kLooking;
  }

  void Say(Event::Severity severity, std::string text) {
    out_.events.push_back({severity, std::move(text)});
  }

  // ---- What calls brought ----

  void OnEnded(const CallEnded& end) {
    if (failed_.has_value()) return;
    if (fence_lane_.Is(end.token)) {
      fence_lane_.End();
      if (std::exchange(seal_under_way_, false)) {
        OnSealed(end.outcome);
      } else if (std::exchange(probe_due_, false)) {
        OnProbed(end.outcome);
      } else {
        OnLook(end.outcome);
      }
    } else if (page_lane_.Is(end.token)) {
      page_lane_.End();
      if (const std::optional<ots::RangePage> page = ReadPage(end.outcome)) {
        if (const absl::Status added = journal_->Add(*page); !added.ok()) Suspect(added);
      }
    } else if (const auto call = data_calls_.extract(end.token)) {
      const std::optional<ots::RangePage> page = ReadPage(end.outcome);
      if (!page.has_value()) return data_->Repeat(call.mapped());
      if (const absl::Status added = data_->Add(call.mapped(), *page); !added.ok()) Suspect(added);
    }
  }

  void Trouble(Lane* lane, std::string problem) {
    // Calls that fail together make the pause longer only once.
    if (lane != &page_lane_ || now_ >= lane->next()) lane->DidNotHelp(now_);
    if (problem_.empty()) {
      Say(Event::Severity::kWarning, Concat("the mirror cannot be read, trying again: ", problem));
    }
    problem_ = std::move(problem);
  }
  void NoTrouble() {
    if (problem_.empty()) return;
    Say(Event::Severity::kInfo, "the mirror can be read again");
    problem_.clear();
  }

  void Fail(std::string why) {
    Say(Event::Severity::kError, Concat("the recovery has failed: ", why));
    failed_ = std::move(why);
    data_.reset();
    journal_.reset();
    given_.clear();
  }

  // Remembers that something inconsistent was read. This is corruption only if the mirror is still
  // sealed. Otherwise another cluster has claimed it and may be writing.
  void Suspect(std::string why) {
    if (suspicion_.empty()) suspicion_ = std::move(why);
  }
  void Suspect(const absl::Status& why) { Suspect(std::string(ToStd(why.message()))); }

  void OnLook(const ots::Outcome& outcome) {
    const absl::StatusOr<std::optional<ots::Row>> read = FenceRowOf(outcome);
    if (!read.ok()) return Trouble(&fence_lane_, std::string(ToStd(read.status().message())));
    const std::optional<ots::Row>& row = *read;
    NoTrouble();
    fence_lane_.Helped(fence_lane_.begun(), limits_.look_interval);
    if (!row.has_value()) {
      return Fail(
          sealed_.has_value()
              ? Concat("the mirror is gone: table ", kJournalTable,
                       " has no fence any more. The fence was: ", FormatFence(*sealed_),
                       kAfterCorruption)
              : Concat(
                    "there is no mirror in this instance: table ", kJournalTable,
                    outcome.kind == ots::Outcome::Kind::kDone ? " has no fence" : " does not exist",
                    ". Check namespace.ots.instance and namespace.ots.endpoint. Then start the "
                    "recovery again, with an empty namespace.meta-dir on every master"));
    }
    absl::StatusOr<Fence> fence = DecodeFence(*row);
    if (!fence.ok()) {
      return Fail(absl::IsFailedPrecondition(fence.status())
                      ? Concat(ToStd(fence.status().message()),
                               ". Recover with the version of this software that wrote it")
                      : Concat("table ", kJournalTable, ": ", ToStd(fence.status().message()),
                               kAfterCorruption));
    }
    if (sealed_.has_value()) return OnConfirmed(*fence);
    if (fence->state == FenceState::kSealed) return HoldSealed(*fence);
    OnOpen(*fence);
  }

  void OnOpen(const Fence& fence) {
    const bool new_writer = !watch_.fence().has_value() ||
                            watch_.fence()->cluster != fence.cluster ||
                            watch_.fence()->lineage != fence.lineage;
    if (!watch_.fence().has_value()) watch_.MayBeLocked();  // until the first probe
    may_seal_ = watch_.Saw(fence, fence_lane_.begun(), now_) ||
                bugs_.Has(PlantedBug::kA07SealsLivingWriter);
    if (may_seal_ && !ReadableCopy(fence).has_value()) return FailIncomplete(fence);
    probe_due_ = !may_seal_;
    looked_at_ = fence_lane_.begun();
    fence_lane_.Helped(now_);
    if (!may_seal_ && new_writer) {
      Say(Event::Severity::kInfo,
          Concat("the mirror is open for ", WriterText(fence),
                 fence.cluster == cluster_ ? ", which is this one" : "",
                 ": waiting until it has not changed for ", limits_.quiet_time / kSecond,
                 " s, then it is sealed. To keep that cluster alive, stop this recovery"));
    }
  }

  void FailIncomplete(const Fence& fence) {
    Fail(
        Concat("the mirror is not complete: its cluster has ended while it built the mirror for "
               "the first time, and there is no other copy (",
               FormatFence(fence), "). Start that cluster again, or begin with a backup"));
  }

  // Checks that the mirror is still as it was when loading began.
  void OnConfirmed(const Fence& found) {
    const Fence fence = ReadableCopy(found).value_or(found);
    if (!SameSeal(fence, *sealed_)) {
      return Fail(Concat("the mirror has been claimed by cluster ", fence.cluster,
                         " while this cluster was loading it. The fence was: ",
                         FormatFence(*sealed_), "; it is now: ", FormatFence(fence),
                         ". The loaded rows may be a mixture of both. When no other cluster uses "
                         "this mirror, start the recovery again, with an empty namespace.meta-dir "
                         "on every master"));
    }
    if (!suspicion_.empty())
      return Fail(Concat("the mirror is corrupt: ", suspicion_, kAfterCorruption));
    confirmed_ = AllRead();
    // This is not replicated.
    sealed_->copy = fence.copy;
    copy_known_ = true;
  }

  void OnProbed(const ots::Outcome& outcome) {
    if (ots::Is(outcome.error, ots::ErrorCode::kConditionCheckFail)) {
      watch_.Unlocked(now_);
      lock_reported_ = false;
    } else if (ots::Is(outcome.error, ots::ErrorCode::kRowOperationConflict)) {
      OnLocked();
    } else {
      return Trouble(&fence_lane_, outcome.problem);
    }
    NoTrouble();
    fence_lane_.Helped(std::min(looked_at_ + limits_.look_interval, watch_.due()));
  }

  void OnLocked() {
    if (!std::exchange(lock_reported_, true)) {
      Say(Event::Severity::kInfo,
          Concat("a writer has locked the fence of the mirror: waiting for another ",
                 limits_.quiet_time / kSecond, " s after the lock is gone"));
    }
    watch_.MayBeLocked();
  }

  void OnSealed(const ots::Outcome& outcome) {
    if (outcome.kind == ots::Outcome::Kind::kDone) {
      NoTrouble();
      return HoldSealed(seal_);
    }
    // Read the fence again: it shows what has happened, and whether another writer was faster.
    may_seal_ = false;
    if (ots::Is(outcome.error, ots::ErrorCode::kConditionCheckFail)) {
      fence_lane_.Helped(now_);
    } else if (ots::Is(outcome.error, ots::ErrorCode::kRowOperationConflict)) {
      OnLocked();
      fence_lane_.Helped(now_);
    } else if (bugs_.Has(PlantedBug::kA21FailedSealCounts)) {
      HoldSealed(seal_);
    } else {
      Trouble(&fence_lane_, outcome.problem);
    }
  }

  void HoldSealed(const Fence& fence) {
    may_seal_ = false;
    sealed_ = ReadableCopy(fence);
    if (!sealed_.has_value()) return FailIncomplete(fence);
    copy_known_ = true;
    Say(Event::Severity::kInfo, Concat("the mirror is sealed: ", FormatFence(fence)));
  }

  // Returns the page that a call has brought. If there is none, notes why.
  std::optional<ots::RangePage> ReadPage(const ots::Outcome& outcome) {
    if (outcome.kind != ots::Outcome::Kind::kDone) {
      if (ots::Is(outcome.error, ots::ErrorCode::kObjectNotExist)) {
        Suspect(Concat("table ",
                       data_.has_value() ? DataTableOf(sealed_->copy) : std::string(kJournalTable),
                       " does not exist"));
      } else {
        Trouble(&page_lane_, outcome.problem);
      }
      return std::nullopt;
    }
    absl::StatusOr<ots::RangePage> page = ots::ReadGetRange(outcome.body);
    if (!page.ok()) {
      Trouble(&page_lane_, std::string(ToStd(page.status().message())));
      return std::nullopt;
    }
    NoTrouble();
    page_lane_.Helped(now_);
    return *std::move(page);
  }

  // ---- Chunks ----

  void FollowCursor(const std::string& cursor, bool sealed_replicated) {
    if (!sealed_.has_value() || !sealed_replicated) {
      CHECK(cursor.empty()) << "rows were loaded before the seal was replicated";
      return;
    }
    if (loaded_ || !copy_known_ || cursor == cursor_) return;
    const auto at = std::find_if(given_.begin(), given_.end(),
                                 [&](const Chunk& chunk) { return chunk.to == cursor; });
    if (at == given_.end()) return StartAt(cursor);
    given_.erase(given_.begin(), at + 1);
    given_at_ = now_;
    cursor_ = cursor;
    loaded_ = cursor == kEnd;
    if (loaded_) Say(Event::Severity::kInfo, "the whole mirror is loaded");
  }

  // Starts to read at the cursor. It is at the beginning, or where an earlier leader has stopped.
  void StartAt(const std::string& cursor) {
    const std::optional<LoadPlace> place = DecodeCursor(cursor);
    CHECK(place.has_value()) << "cannot decode the replicated cursor of " << cursor.size()
                             << " bytes";
    cursor_ = cursor;
    given_.clear();
    data_.reset();
    journal_.reset();
    // Calls under way belong to earlier reads.
    page_lane_.End();
    data_calls_.clear();
    fence_lane_.End();
    confirmed_ = false;
    end_given_ = false;
    if (const auto* data = std::get_if<DataPlace>(&*place)) {
      data_.emplace(limits_, *sealed_, *data, bugs_);
    } else if (const auto* journal = std::get_if<JournalPlace>(&*place)) {
      journal_.emplace(limits_, *sealed_, *journal, bugs_);
    } else {
      loaded_ = true;
    }
    if (!loaded_) {
      Say(Event::Severity::kInfo,
          Concat("loading the mirror, starting at ", LoadedPermille(cursor, *sealed_) / 10, " %"));
    }
  }

  // Returns whether the whole mirror was read, and all chunks except the last one were given out.
  bool AllRead() const { return journal_.has_value() && journal_->finished(); }

  void GiveSeal() {
    if (seal_given_at_.has_value() && now_ < *seal_given_at_ + limits_.give_again) return;
    seal_given_at_ = now_;
    out_.sealed = sealed_;
  }

  void GiveChunks() {
    if (!given_.empty() && now_ >= given_at_ + limits_.give_again) {
      out_.chunks.assign(given_.begin(), given_.end());
      given_at_ = now_;
    }
    while (given_.size() < limits_.chunks_ahead && suspicion_.empty()) {
      std::optional<Chunk> chunk = NextChunk();
      if (!chunk.has_value()) break;
      if (given_.empty()) given_at_ = now_;
      rows_given_ += chunk->rows.size();
      out_.chunks.push_back(*chunk);
      given_.push_back(*std::move(chunk));
    }
  }

  std::optional<Chunk> NextChunk() {
    if (data_.has_value()) {
      if (std::optional<Chunk> chunk = data_->Take()) return chunk;
      if (!data_->finished()) return std::nullopt;
      data_.reset();
      journal_.emplace(limits_, *sealed_, JournalStart(*sealed_), bugs_);
    }
    absl::StatusOr<std::optional<Chunk>> chunk = journal_->Take();
    if (!chunk.ok()) {
      Suspect(chunk.status());
      return std::nullopt;
    }
    if (chunk->has_value()) return *std::move(chunk);
    if (!AllRead() || !confirmed_ || end_given_) return std::nullopt;
    end_given_ = true;
    return Chunk{.from = EncodeCursor(journal_->place()), .to = kEnd, .rows = {}};
  }

  // ---- Calls ----

  bool WantsFence() const {
    return !copy_known_ || !suspicion_.empty() || (AllRead() && !confirmed_);
  }

  void CallFence() {
    if (!WantsFence() || fence_lane_.under_way()) return;
    // Pause only before the mirror is sealed, or after a failure. Otherwise check the fence at
    // once.
    const bool waits = !sealed_.has_value() || !problem_.empty();
    if (waits && now_ < fence_lane_.next()) return;
    if (may_seal_ || probe_due_) {
      seal_ = *watch_.fence();
      seal_.state = FenceState::kSealed;
      ++seal_.revision;
      ots::RowChange change = may_seal_ ? ChangeFence(seal_) : ProbeFence(*watch_.fence());
      if (may_seal_ && bugs_.Has(PlantedBug::kA08SealUnconditional)) change.condition = {};
      seal_under_way_ = may_seal_;
      // Only one attempt: the pause would end after the deadline. A second one could hide a
      // conflict, and seal right after a lock that has kept a living writer away.
      ots::CallOptions once = MakeOptions();
      once.first_pause = once.longest_pause = 2 * once.deadline;
      return fence_lane_.Begin(Start(ots::WriteRow(kJournalTable, change), once), now_);
    }
    fence_lane_.Begin(Start(ots::GetRow(kJournalTable, FenceKey()), MakeOptions()), now_);
  }

  void CallPages() {
    if (page_lane_.under_way() || !suspicion_.empty() || now_ < page_lane_.next()) return;
    if (data_.has_value()) {
      while (const std::optional<TableSlices::Request> page = data_->StartPage()) {
        data_calls_.emplace(Start(ots::GetRange(page->range), MakeOptions()), page->slice);
      }
    } else if (journal_.has_value()) {
      const std::optional<ots::RangeRequest> range = journal_->NextPage();
      if (range.has_value()) page_lane_.Begin(Start(ots::GetRange(*range), MakeOptions()), now_);
    }
  }

  ots::CallOptions MakeOptions() const {
    // All calls may be repeated. They are reads, or the seal, which is a compare-and-set: an
    // attempt that arrives late changes nothing.
    ots::CallOptions options;
    options.repeatable = true;
    options.deadline = limits_.call_deadline;
    options.attempt_timeout = std::min(options.attempt_timeout, limits_.call_deadline);
    return options;
  }

  CallToken Start(ots::Request request, const ots::CallOptions& options) {
    out_.calls.push_back({++last_token_, std::move(request), options});
    return last_token_;
  }

  void SetDeadline(bool sealed_replicated) {
    const auto until = [&](Micros time) {
      out_.next_deadline = std::min(out_.next_deadline, std::max(time, now_));
    };
    if (WantsFence() && !fence_lane_.under_way()) until(fence_lane_.next());
    if (!page_lane_.under_way() && page_lane_.next() > now_) until(page_lane_.next());
    if (!given_.empty()) until(given_at_ + limits_.give_again);
    if (seal_given_at_.has_value() && !sealed_replicated) {
      until(*seal_given_at_ + limits_.give_again);
    }
  }

  const LoadLimits limits_;
  const std::string cluster_;
  const PlantedBugs bugs_;
  Micros now_;
  LoadOutput out_;  // of this step

  FenceWatch watch_;
  Lane fence_lane_;
  Lane page_lane_;  // the call for the journal, and the pauses for both tables
  std::map<CallToken, TableSlices::Id> data_calls_;
  CallToken last_token_;
  bool may_seal_ = false;  // the fence has not changed for long enough
  Fence seal_;             // being written
  bool seal_under_way_ = false;
  bool probe_due_ = false;  // or under way; one follows each look at an open fence
  bool lock_reported_ = false;
  Micros looked_at_;

  std::optional<Fence> sealed_;
  bool copy_known_ = false;  // sealed_->copy is right
  std::optional<Micros> seal_given_at_;
  std::optional<DataReader> data_;        // while the data table is read
  std::optional<JournalReader> journal_;  // afterwards
  std::string suspicion_;                 // what made no sense, until the fence has been looked at
  bool confirmed_ = false;                // all is read, and the mirror was still sealed
  bool end_given_ = false;

  std::optional<std::string> cursor_;  // the replicated one; unset before reading starts
  std::deque<Chunk> given_;            // given out and not loaded
  Micros given_at_;                    // when the last of them moved, or all were given out
  uint64_t rows_given_ = 0;
  bool loaded_ = false;
  std::optional<std::string> failed_;
  std::string problem_;
};

Loader::Loader(LoadLimits limits, std::string cluster, std::optional<Fence> sealed,
               PlantedBugs bugs)
    : impl_(std::make_unique<Impl>(limits, std::move(cluster), std::move(sealed), bugs)) {}
Loader::~Loader() = default;

LoadOutput Loader::Step(Micros now, const std::string& cursor, bool sealed_replicated,
                        std::span<const CallEnded> ended) {
  return impl_->Step(now, cursor, sealed_replicated, ended);
}

LoadStatus Loader::status() const { return impl_->status(); }

}  // namespace jfs::mirror
