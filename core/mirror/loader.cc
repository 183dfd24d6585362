#include "core/mirror/loader.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/mirror/backoff.h"
#include "core/mirror/chunk_feed.h"
#include "core/mirror/fence_watch.h"
#include "core/mirror/ledger.h"
#include "core/mirror/position.h"

namespace jfs::mirror {
namespace {

constexpr std::string_view kStartAgain =
    "start the recovery again, with an empty namespace.meta-dir on every master";

// All calls may be repeated. They are reads, or the seal, which is a compare-and-set: an attempt
// that arrives late changes nothing.
ots::CallOptions LoadOptions(const LoadLimits& limits) {
  ots::CallOptions options{.repeatable = true, .deadline = limits.call_deadline};
  options.attempt_timeout = std::min(options.attempt_timeout, limits.call_deadline);
  return options;
}

std::string WriterText(const Fence& fence) {
  return Concat("cluster ", fence.cluster, " (lineage ", fence.lineage, ", term ", fence.term, ")");
}

}  // namespace

class Loader::Impl {
 public:
  Impl(const Destination& destination, LoadLimits limits, std::string cluster,
       std::optional<Fence> sealed, PlantedBugs bugs)
      : destination_(destination),
        limits_(limits),
        cluster_(std::move(cluster)),
        bugs_(bugs),
        ledger_(destination.NewLedger(LoadOptions(limits), bugs)),
        watch_(limits.quiet_time, limits.quiet_time / 3),
        fence_backoff_(limits.retry_first, limits.retry_longest),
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
    if (!failed_.has_value() && (!feed_.loaded() || IsClone())) {
      if (sealed_.has_value() && !sealed_replicated) GiveSeal();
      out_.chunks = feed_.Give(now, confirmed_);
      CallFence();
      feed_.StartReads(
          now, [this](StoreRequest read) { return Start(std::move(read), LoadOptions(limits_)); });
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
    status.rows = feed_.rows_given();
    if (status.phase == LoadPhase::kWaiting) {
      status.waits_for_log = IsLog(*watch_.fence());
      status.waiting_for = Concat(WriterText(*watch_.fence()), "; its mirror has not changed for ",
                                  watch_.quiet() / kSecond, " s; it is sealed after ",
                                  limits_.quiet_time / kSecond, " s");
    }
    return status;
  }

 private:
  enum class FenceCall : uint8_t { kLook, kCheckLock, kSeal, kFind, kCheckTarget };
  using Ending = Ledger::Result::Kind;

  bool IsClone() const { return sealed_.has_value() && sealed_->state == FenceState::kOpen; }

  LoadPhase Phase() const {
    if (failed_.has_value()) return LoadPhase::kFailed;
    if (feed_.loaded()) return LoadPhase::kLoaded;
    if (feed_.in_journal()) return LoadPhase::kLoadingJournal;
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
    if (fence_token_ == end.token) return FollowLedger(ledger_->Continue(now_, end.outcome));
    const absl::Status read = feed_.OnEnded(end, now_);
    if (absl::IsUnavailable(read)) return Trouble(MessageOf(read));
    if (!absl::IsNotFound(read)) NoTrouble();
  }

  void FollowLedger(Ledger::Step step) {
    if (auto* next = std::get_if<Ledger::NextCall>(&step)) {
      fence_token_ = Start(std::move(next->request), next->options);
      return;
    }
    fence_token_.reset();
    const auto& result = std::get<Ledger::Result>(step);
    switch (fence_call_) {
      case FenceCall::kLook:
        return OnLook(result);
      case FenceCall::kCheckLock:
        return OnLockChecked(result);
      case FenceCall::kSeal:
        return OnSealed(result);
      case FenceCall::kFind:
        return OnFound(result);
      case FenceCall::kCheckTarget:
        return OnTargetChecked(result);
    }
  }

  // Ends the growing pauses between calls about the fence. The next one may begin at `at`.
  void CallFenceAt(Micros at) {
    fence_backoff_.Succeeded();
    fence_backoff_.Rest(at, 0);
  }

  void FenceTrouble(std::string problem) {
    fence_backoff_.Failed(now_);
    Trouble(std::move(problem));
  }

  void Trouble(std::string problem) {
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
    feed_.Restart("", nullptr);
  }

  std::string AfterCorruption() const {
    return Concat(". Restore ", destination_.terms().contents, " from a backup. Then ",
                  kStartAgain);
  }

  void OnLook(const Ledger::Result& read) {
    if (read.kind == Ending::kFailed) return FenceTrouble(read.problem);
    NoTrouble();
    CallFenceAt(fence_begun_ + (feed_.loaded() ? 2 * limits_.quiet_time : limits_.look_interval));
    if (read.kind == Ending::kBroken) {
      return Fail(read.problem + (read.too_new
                                      ? ". Recover with the version of this software that wrote it"
                                      : AfterCorruption()));
    }
    if (!read.fence.has_value()) {
      return Fail(sealed_.has_value()
                      ? Concat("the mirror is gone from ", read.problem,
                               ". The fence was: ", FormatFence(*sealed_), AfterCorruption())
                      : Concat("there is no mirror in ", read.problem, ". Check ",
                               destination_.terms().keys, ". Then ", kStartAgain));
    }
    if (sealed_.has_value()) return OnConfirmed(*read.fence);
    if (read.fence->slot.secured && limits_.refuses_secured) return Fail(kUnsecuredMaster);
    if (read.fence->state == FenceState::kSealed || limits_.clone) return HoldSealed(*read.fence);
    const bool has_target = limits_.target.position.has_value() || limits_.target.time.has_value();
    if (!has_target || target_checked_ || !ReadableCopy(*read.fence).has_value())
      return OnOpen(*read.fence);
    fence_call_ = FenceCall::kCheckTarget;
    FollowLedger(ledger_->Find(*read.fence, limits_.target));
  }

  // A mistyped target must not cost a stopped cluster its mirror.
  void OnTargetChecked(const Ledger::Result& found) {
    if (found.kind == Ending::kBroken) return Fail(found.problem);
    if (found.kind != Ending::kDone) return FenceTrouble(found.problem);
    target_checked_ = true;
    CallFenceAt(now_);
  }

  void OnOpen(const Fence& fence) {
    const bool new_writer = !watch_.fence().has_value() ||
                            watch_.fence()->cluster != fence.cluster ||
                            watch_.fence()->lineage != fence.lineage;
    if (!watch_.fence().has_value()) watch_.MayBeLocked();  // until the first probe
    may_seal_ =
        watch_.Saw(fence, fence_begun_, now_) || bugs_.Has(PlantedBug::kA07SealsLivingWriter);
    if (may_seal_ && !ReadableCopy(fence).has_value()) return FailIncomplete(fence);
    probe_due_ = !may_seal_;
    looked_at_ = fence_begun_;
    CallFenceAt(now_);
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
    const uint64_t position = PositionOf(sealed_->lineage, sealed_->last);
    if (IsClone() && found.slot.floor.position > position) {
      return Fail(
          Concat("the mirror no longer retains position ", PositionText(position),
                 ", so file data of that moment may be deleted. Its oldest position is ",
                 PositionText(found.slot.floor.position),
                 ". Clone a later moment, or raise namespace.mirror.retention-minutes of the "
                 "original first"));
    }
    // The slots of an idle cluster expire although its position stays.
    if (IsClone() && !feed_.suspicion().empty() && found.slot.floor.revision > sealed_->revision) {
      return Fail(Concat("the mirror no longer retains the objects that this clone was loading (",
                         feed_.suspicion(), "). Start the clone again"));
    }
    if (!IsClone() && !destination_.IsSameSeal(fence, *sealed_)) {
      return Fail(Concat("the mirror has been claimed by cluster ", fence.cluster,
                         " while this cluster was loading it. The fence was: ",
                         FormatFence(*sealed_), "; it is now: ", FormatFence(fence),
                         ". The loaded rows may be a mixture of both. When no other cluster uses "
                         "this mirror, ",
                         kStartAgain));
    }
    if (!feed_.suspicion().empty())
      return Fail(Concat("the mirror is corrupt: ", feed_.suspicion(), AfterCorruption()));
    confirmed_ = feed_.all_read();
    // This is not replicated.
    sealed_->copy = fence.copy;
    copy_known_ = true;
  }

  void OnLockChecked(const Ledger::Result& result) {
    probe_due_ = false;
    if (result.kind == Ending::kRefused) {
      watch_.Unlocked(now_);
      lock_reported_ = false;
    } else if (result.kind == Ending::kLocked) {
      OnLocked();
    } else {
      return FenceTrouble(result.problem);
    }
    NoTrouble();
    CallFenceAt(std::min(looked_at_ + limits_.look_interval, watch_.due()));
  }

  void OnLocked() {
    if (!std::exchange(lock_reported_, true)) {
      Say(Event::Severity::kInfo,
          Concat("a writer has locked the fence of the mirror: waiting for another ",
                 limits_.quiet_time / kSecond, " s after the lock is gone"));
    }
    watch_.MayBeLocked();
  }

  void OnSealed(const Ledger::Result& result) {
    if (result.kind == Ending::kDone) {
      NoTrouble();
      return HoldSealed(seal_);
    }
    // Read the fence again: it shows what has happened, and whether another writer was faster.
    may_seal_ = false;
    if (result.kind == Ending::kRefused) {
      CallFenceAt(now_);
    } else if (result.kind == Ending::kLocked) {
      OnLocked();
      CallFenceAt(now_);
    } else {
      FenceTrouble(result.problem);
    }
  }

  void HoldSealed(const Fence& fence) {
    may_seal_ = false;
    if (!ReadableCopy(fence).has_value()) return FailIncomplete(fence);
    if (!limits_.clone)
      Say(Event::Severity::kInfo, Concat("the mirror is sealed: ", FormatFence(fence)));
    fence_call_ = FenceCall::kFind;
    FollowLedger(ledger_->Find(fence, limits_.target));
  }

  void OnFound(const Ledger::Result& found) {
    if (found.kind == Ending::kBroken) return Fail(found.problem);
    if (found.kind != Ending::kDone) return FenceTrouble(found.problem);
    sealed_ = found.fence;
    if (limits_.clone) sealed_->state = FenceState::kOpen;
    copy_known_ = true;
  }

  // ---- Chunks ----

  void FollowCursor(const std::string& cursor, bool sealed_replicated) {
    if (!sealed_.has_value() || !sealed_replicated) {
      CHECK(cursor.empty()) << "rows were loaded before the seal was replicated";
      return;
    }
    if (feed_.loaded() || !copy_known_) return;
    if (!feed_.Follow(cursor, now_)) return StartAt(cursor);
    if (feed_.loaded()) Say(Event::Severity::kInfo, "the whole mirror is loaded");
  }

  // Starts to read at the cursor. It is at the beginning, or where an earlier leader has stopped.
  void StartAt(const std::string& cursor) {
    // A look at the fence that is under way cannot confirm later reads.
    fence_token_.reset();
    confirmed_ = false;
    if (cursor == kEnd) return feed_.Restart(cursor, nullptr);
    feed_.Restart(cursor, destination_.NewChunkReader(limits_, *sealed_, cursor, bugs_));
    Say(Event::Severity::kInfo, cursor.empty()
                                    ? "loading the mirror"
                                    : "loading the mirror, where an earlier leader has stopped");
  }

  void GiveSeal() {
    if (seal_given_at_.has_value() && now_ < *seal_given_at_ + limits_.give_again) return;
    seal_given_at_ = now_;
    out_.sealed = sealed_;
  }

  // ---- Calls ----

  bool WantsFence() const {
    return feed_.loaded() || !copy_known_ || !feed_.suspicion().empty() ||
           (feed_.all_read() && !confirmed_);
  }

  void CallFence() {
    if (!WantsFence() || fence_token_.has_value()) return;
    // Pause only before the mirror is sealed, or after a failure. Otherwise check the fence at
    // once.
    const bool waits = feed_.loaded() || !sealed_.has_value() || !problem_.empty();
    if (waits && !fence_backoff_.Ready(now_)) return;
    fence_begun_ = now_;
    if (may_seal_) {
      seal_ = *watch_.fence();
      seal_.state = FenceState::kSealed;
      ++seal_.revision;
      fence_call_ = FenceCall::kSeal;
      FenceChange change{FenceChange::Kind::kSeal, seal_};
      // Without a time of its own, the seal is the same whoever writes it.
      ledger_->Stamp(*watch_.fence(), seal_.slot.written, &change);
      seal_ = change.after;
      FollowLedger(ledger_->Write(change));
    } else if (probe_due_) {
      fence_call_ = FenceCall::kCheckLock;
      FollowLedger(ledger_->CheckLock(*watch_.fence()));
      // A store without locks needs no call for that.
      if (!fence_token_.has_value() && !probe_due_) CallFence();
    } else {
      fence_call_ = FenceCall::kLook;
      FollowLedger(ledger_->Read());
    }
  }

  CallToken Start(StoreRequest request, const ots::CallOptions& options) {
    out_.calls.push_back({++last_token_, std::move(request), options});
    return last_token_;
  }

  void SetDeadline(bool sealed_replicated) {
    const auto until = [&](Micros time) {
      out_.next_deadline = std::min(out_.next_deadline, std::max(time, now_));
    };
    if (WantsFence() && !fence_token_.has_value()) until(fence_backoff_.until());
    until(feed_.NextDeadline(now_));
    if (seal_given_at_.has_value() && !sealed_replicated) {
      until(*seal_given_at_ + limits_.give_again);
    }
  }

  const Destination& destination_;
  const LoadLimits limits_;
  const std::string cluster_;
  const PlantedBugs bugs_;
  Micros now_;
  LoadOutput out_;  // of this step

  const std::unique_ptr<Ledger> ledger_;
  FenceWatch watch_;
  Backoff fence_backoff_;
  // The ledger's operation, while it is under way.
  FenceCall fence_call_ = FenceCall::kLook;
  std::optional<CallToken> fence_token_;
  Micros fence_begun_;
  CallToken last_token_;
  bool may_seal_ = false;   // the fence has not changed for long enough
  Fence seal_;              // being written
  bool probe_due_ = false;  // or under way; one follows each look at an open fence
  bool target_checked_ = false;
  bool lock_reported_ = false;
  Micros looked_at_;

  std::optional<Fence> sealed_;
  bool copy_known_ = false;  // sealed_->copy is right
  std::optional<Micros> seal_given_at_;
  ChunkFeed feed_{limits_};
  bool confirmed_ = false;  // all is read, and the mirror was still sealed
  std::optional<std::string> failed_;
  std::string problem_;
};

Loader::Loader(const Destination& destination, LoadLimits limits, std::string cluster,
               std::optional<Fence> sealed, PlantedBugs bugs)
    : impl_(std::make_unique<Impl>(destination, limits, std::move(cluster), std::move(sealed),
                                   bugs)) {}
Loader::~Loader() = default;

LoadOutput Loader::Step(Micros now, const std::string& cursor, bool sealed_replicated,
                        std::span<const CallEnded> ended) {
  return impl_->Step(now, cursor, sealed_replicated, ended);
}

LoadStatus Loader::status() const { return impl_->status(); }

}  // namespace jfs::mirror
