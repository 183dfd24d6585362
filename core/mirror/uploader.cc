#include "core/mirror/uploader.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/mirror/destination.h"
#include "core/mirror/fence_acquirer.h"
#include "core/mirror/journal_writer.h"
#include "core/mirror/keeper.h"
#include "core/mirror/take_over.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// Routes responses to the parts, and the results of one part to the others.
class Uploader::Impl {
 public:
  Impl(const Destination& destination, const UploadLimits& limits, Writer writer, PlantedBugs bugs);

  UploadOutput Step(Micros now, WallMillis wall, OutboxEnd end, StateReader* state,
                    std::span<const CallEnded> ended);
  UploadStatus status() const;
  void GiveUp() { journal_.GiveUp(); }
  void RetainAtLeast(Duration retention, bool paused) { io_.RetainAtLeast(retention, paused); }

 private:
  void Advance();
  void Route(const PendingCall& call, const StoreOutcome& outcome);
  void RouteFenceRead(const Ledger::Result& read, Micros sent_at);
  // These do nothing without a value.
  void OnAcquired(std::optional<AcquiredFence> acquired);
  void OnCommitted(const std::optional<Commit>& commit);

  const Terms& terms_;
  UploadIo io_;
  Backoff fence_backoff_;
  const std::unique_ptr<Keeper> keeper_;
  JournalWriter journal_;
  FenceAcquirer acquirer_;
};

Uploader::Impl::Impl(const Destination& destination, const UploadLimits& limits, Writer writer,
                     PlantedBugs bugs)
    : terms_(destination.terms()),
      io_(limits.call_deadline),
      fence_backoff_(limits.retry_first, std::min(limits.retry_longest, limits.touch_interval)),
      keeper_(destination.NewKeeper(limits, writer, bugs, &io_)),
      journal_(limits, writer, bugs, keeper_.get(), &fence_backoff_, &io_),
      acquirer_(terms_, std::move(writer), bugs, keeper_.get(), &fence_backoff_, &io_) {}

UploadOutput Uploader::Impl::Step(Micros now, WallMillis wall, OutboxEnd end, StateReader* state,
                                  std::span<const CallEnded> ended) {
  io_.BeginStep(now, end, state, wall);
  for (const CallEnded& response : ended) {
    const std::optional<PendingCall> call = io_.TakeCall(response.token);
    // Only the end of a call about the fence stops the uploader, so no transaction is left open.
    if (call.has_value() && !io_.stopped()) Route(*call, response.outcome);
  }
  if (!io_.stopped() && io_.state_ok()) Advance();
  return io_.EndStep();
}

UploadStatus Uploader::Impl::status() const {
  UploadStatus status = io_.status();
  if (io_.stopped()) return status;
  if (status.corrupt_since.has_value() && status.problem.empty())
    status.problem = "the mirror has lost an object, and a new checkpoint is repairing it";
  if (!status.unfit.empty()) status.problem = status.unfit;
  status.phase = journal_.holds_fence() ? UploadPhase::kRunning : acquirer_.phase();
  if (journal_.holds_fence()) status.renewed_at = journal_.renewed_at();
  return status;
}

void Uploader::Impl::Advance() {
  if (!journal_.holds_fence()) return acquirer_.Advance();
  journal_.Advance();
  keeper_->Advance(journal_.fence(), journal_.Confirmed());
  journal_.ReportProgress();
}

void Uploader::Impl::Route(const PendingCall& call, const StoreOutcome& outcome) {
  if (!IsAboutFence(call.purpose)) return keeper_->OnResponse(journal_.fence(), call, outcome);
  Ledger::Step step = keeper_->ledger().Continue(io_.now(), outcome);
  if (auto* next = std::get_if<Ledger::NextCall>(&step)) {
    return io_.Send(call.purpose, std::move(*next));
  }
  const auto& result = std::get<Ledger::Result>(step);
  if (call.purpose == CallPurpose::kReadFence) return RouteFenceRead(result, call.sent_at);
  if (result.kind == Ledger::Result::Kind::kBroken) {
    return io_.Refuse(result.problem, Event::Severity::kError);
  }
  if (call.purpose == CallPurpose::kTakeFence) {
    return OnAcquired(acquirer_.OnWritten(result, call.sent_at));
  }
  OnCommitted(journal_.OnWritten(result, call.sent_at));
}

void Uploader::Impl::RouteFenceRead(const Ledger::Result& read, Micros sent_at) {
  if (read.kind == Ledger::Result::Kind::kBroken) {
    return io_.Refuse(Concat("It is not known which cluster has the mirror: ", read.problem, ". ",
                             WaysOut(terms_, acquirer_.StillClaims())),
                      Event::Severity::kError);
  }
  if (read.kind != Ledger::Result::Kind::kDone) {
    fence_backoff_.Failed(io_.now());
    return io_.Failed("cannot read the mirror's fence", read.problem);
  }
  io_.Succeeded();
  if (journal_.holds_fence()) OnCommitted(journal_.OnRead(read.fence, sent_at));
  // The read that shows the loss of the fence also serves to acquire it again.
  if (!journal_.holds_fence()) OnAcquired(acquirer_.OnRead(read.fence, sent_at));
}

void Uploader::Impl::OnAcquired(std::optional<AcquiredFence> acquired) {
  if (!acquired.has_value()) return;
  io_.AbandonCalls();
  journal_.Start(*std::move(acquired));
  keeper_->Start(journal_.fence());
}

void Uploader::Impl::OnCommitted(const std::optional<Commit>& commit) {
  if (commit.has_value()) keeper_->OnCommitted(journal_.fence(), *commit);
}

Uploader::Uploader(const Destination& destination, UploadLimits limits, Writer writer,
                   PlantedBugs bugs)
    : impl_(std::make_unique<Impl>(destination, limits, std::move(writer), bugs)) {}

Uploader::~Uploader() = default;

UploadOutput Uploader::Step(Micros now, WallMillis wall, OutboxEnd end, StateReader* state,
                            std::span<const CallEnded> ended) {
  return impl_->Step(now, wall, end, state, ended);
}

UploadStatus Uploader::status() const { return impl_->status(); }
void Uploader::GiveUp() { impl_->GiveUp(); }
void Uploader::RetainAtLeast(Duration retention, bool paused) {
  impl_->RetainAtLeast(retention, paused);
}

}  // namespace jfs::mirror
