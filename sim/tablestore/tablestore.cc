#include "sim/tablestore/tablestore.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/overload.h"
#include "core/base/random.h"
#include "core/mirror/tablestore/rows/fence_row.h"
#include "core/mirror/tablestore/rows/tables.h"
#include "core/ots/error.h"
#include "core/ots/plain_buffer.h"
#include "core/ots/proto/tablestore.pb.h"
#include "core/ots/requests.h"

namespace jfs::sim {
namespace {

// In a batch that fails in part, one row in this many fails.
constexpr uint64_t kRowFailsOneIn = 4;

// The first write of a process takes, seals or claims the fence. There are few of those.
constexpr Ratio kFirstWriteLate{1, 3};

// The service may end a page anywhere, even before its first row.
void CutPage(uint64_t draw, std::string* body) {
  ots::RangePage page = ots::ReadGetRange(*body).value();
  if (page.rows.empty()) return;
  const size_t kept = draw % 2 == 0 ? 0 : draw / 2 % page.rows.size();
  ots::wire::GetRangeResponse response;
  CHECK(response.ParseFromString(*body));
  response.set_next_start_primary_key(ots::EncodeKey(page.rows[kept].primary_key));
  page.rows.resize(kept);
  response.set_rows(ots::EncodeRows(page.rows));
  *body = response.SerializeAsString();
}

// Returns whether a request for a part of a data table has got only the beginning of that part.
bool EndsBeforeSlice(const ots::Request& request, const ots::Answer& answer) {
  if (request.operation != ots::Operation::kGetRange || answer.error.has_value()) return false;
  ots::wire::GetRangeRequest range;
  CHECK(range.ParseFromString(request.body));
  if (!mirror::CopyOfTable(range.table_name()).has_value()) return false;
  const ots::Value end = ots::DecodeRow(range.exclusive_end_primary_key())->primary_key[0].value;
  if (!end.is(ots::ValueType::kInteger) || end.integer() == INT64_MAX) return false;
  ots::wire::GetRangeResponse page;
  CHECK(page.ParseFromString(answer.body));
  return page.has_next_start_primary_key();
}

// Most writes are batches for the data table.
bool MayChangeFence(const ots::Request& request) {
  if (request.operation != ots::Operation::kBatchWriteRow) return !ots::IsRead(request.operation);
  return request.body.find(mirror::kJournalTable) != std::string::npos;
}

std::string NameOf(const ots::Request& request) {
  return std::string(ots::OperationName(request.operation));
}

ots::AttemptAnswered Failed(ots::ErrorCode code) {
  ots::AttemptAnswered answered;
  answered.answer.error = ots::MakeError(code);
  return answered;
}

}  // namespace

struct Tablestore::UnderWay {
  uint64_t process = 0;
  DecisionKey who;
  ots::Request request;
  ots::RetryingCall machine;
  AskCaller caller;
  Done done;
  uint64_t attempts = 0;
};

Tablestore::Tablestore(World* world, Probes* probes, TablestoreOptions options)
    : world_(world), probes_(probes), options_(options) {
  ots_mock::EngineOptions engine;
  engine.honours_atomic_batches = options_.atomic_batches;
  engine.transaction_lifetime_millis = options_.transaction_lifetime / kMillisecond;
  absl::StatusOr<std::unique_ptr<ots_mock::Engine>> opened =
      ots_mock::Engine::Open(engine, &store_);
  CHECK(opened.ok()) << opened.status().ToString();
  engine_ = *std::move(opened);
}

WallMillis Tablestore::ServiceTime() const {
  return WallMillis(1'700'000'000'000 + world_->now().value / kMillisecond);
}

ots::Answer Tablestore::Look(const ots::Request& request) {
  CHECK(ots::IsRead(request.operation));
  return Execute(request, 0, false);
}

ots::Answer Tablestore::Execute(const ots::Request& request, uint64_t row_seed, bool partial) {
  const ots_mock::Engine::FailsRow fails = [row_seed](size_t row) {
    return Mix64(row_seed + row) % kRowFailsOneIn == 0;
  };
  absl::StatusOr<ots::Answer> answer =
      engine_->Execute(request, ServiceTime(), partial ? fails : nullptr);
  CHECK(answer.ok()) << answer.status().ToString();
  if (partial && request.operation == ots::Operation::kGetRange && !answer->error) {
    CutPage(row_seed, &answer->body);
  }
  if (EndsBeforeSlice(request, *answer)) probes_->Hit(Probe::kSlicesCut);
  if (!MayChangeFence(request)) return *std::move(answer);
  fence_is_known_ = false;
  if (!watchers_.empty()) {
    const std::optional<mirror::Fence> fence = MirrorFence();
    if (fence.has_value() && std::exchange(watched_, fence) != fence) {
      for (FenceWatcher& watcher : watchers_) watcher(*fence);
    }
  }
  return *std::move(answer);
}

std::optional<mirror::Fence> Tablestore::MirrorFence() {
  if (!std::exchange(fence_is_known_, true)) fence_ = ReadFence();
  return fence_;
}

std::optional<mirror::Fence> Tablestore::ReadFence() {
  const ots::Answer answer = Look(ots::GetRow(mirror::kJournalTable, mirror::FenceKey()));
  if (answer.error.has_value()) return std::nullopt;
  const absl::StatusOr<std::optional<ots::Row>> row = ots::ReadGetRow(answer.body);
  if (!row.ok() || !row->has_value()) return std::nullopt;
  absl::StatusOr<mirror::Fence> fence = mirror::DecodeFence(**row);
  if (!fence.ok()) return std::nullopt;
  return *std::move(fence);
}

bool Tablestore::MirrorIsSealed() {
  const std::optional<mirror::Fence> fence = MirrorFence();
  return fence.has_value() && fence->state == mirror::FenceState::kSealed;
}

ots::Answer Tablestore::ExecuteUnheard(const ots::Request& request, uint64_t row_seed,
                                       bool partial) {
  const bool before = MirrorIsSealed();
  ots::Answer answer = Execute(request, row_seed, partial);
  if (!before && MirrorIsSealed()) probes_->Hit(Probe::kSealsLost);
  return answer;
}

void Tablestore::Land(uint64_t late) {
  const auto found = late_.extract(late);
  if (found.empty()) return;
  const ots::Request& request = found.mapped().request;
  if (world_->tracing()) world_->Trace("ots", absl::StrCat(NameOf(request), " lands late"));
  world_->Note(HashCombine(0x1a7e, ExecuteUnheard(request, 0, false).error.has_value()));
}

void Tablestore::Collide(const UnderWay& call, Late::Aim aim) {
  if (ots::IsRead(call.request.operation)) return;
  const auto found = std::find_if(late_.rbegin(), late_.rend(), [&](const auto& one) {
    return one.second.aim == aim && one.second.process != call.process;
  });
  if (found == late_.rend()) return;
  probes_->Hit(Probe::kCollisions);
  Land(found->first);
}

void Tablestore::Call(DecisionKey process, uint64_t number, ots::Request request,
                      const ots::CallOptions& options, AskCaller caller, Done done) {
  const ots::Operation operation = request.operation;
  auto call = std::make_shared<UnderWay>(
      UnderWay{process.hash(), DecisionKey(process).Add(number), std::move(request),
               ots::RetryingCall(operation, options), std::move(caller), std::move(done)});
  ots::NextStep first = call->machine.Start(world_->now());
  Take(std::move(call), std::move(first));
}

void Tablestore::Take(std::shared_ptr<UnderWay> call, ots::NextStep step) {
  if (auto* outcome = std::get_if<ots::Outcome>(&step)) {
    world_->Note(HashCombine(call->who.hash(), static_cast<uint64_t>(outcome->kind)));
    if (world_->tracing()) {
      world_->Trace("ots",
                    absl::StrCat(NameOf(call->request), " => ", ots::FormatOutcome(*outcome)));
    }
    std::move(call->done)(std::move(*outcome));
  } else if (const auto* pause = std::get_if<ots::Pause>(&step)) {
    world_->At(std::max(pause->until, world_->now()), [this, call = std::move(call)]() mutable {
      if (call->caller() == Caller::kDead) return;
      ots::NextStep next = call->machine.Resume(world_->now());
      Take(std::move(call), std::move(next));
    });
  } else {
    Attempt(call, std::get<ots::MakeAttempt>(step).until);
  }
}

void Tablestore::EndAt(Micros at, std::shared_ptr<UnderWay> call, ots::AttemptEnd end) {
  world_->At(
      std::max(at, world_->now()), [this, call = std::move(call), end = std::move(end)]() mutable {
        if (call->caller() == Caller::kDead) return;
        const uint64_t jitter =
            world_->Draw(Stream::kTablestore, DecisionKey(call->who).Add(call->attempts).Add(9));
        ots::NextStep next = call->machine.AttemptEnded(end, world_->now(), jitter);
        Take(std::move(call), std::move(next));
      });
}

bool Tablestore::MeetOutage() {
  if (planned_outage_ && planned_outage_->after_attempts-- == 0) {
    away_until_ = world_->now() + planned_outage_->length;
    planned_outage_.reset();
  }
  const uint64_t slot = world_->now().value / options_.outage_slot;
  return world_->now() < away_until_ ||
         world_->Fault(FaultKind::kTablestoreOutage, DecisionKey::Of(4000, slot), options_.outage);
}

void Tablestore::Attempt(const std::shared_ptr<UnderWay>& call, Micros until) {
  ++call->attempts;
  const DecisionKey decision = DecisionKey(call->who).Add(call->attempts);
  const auto fault = [&](FaultKind kind, Ratio ratio) {
    return world_->Fault(kind, DecisionKey(decision).Add(static_cast<uint64_t>(kind)), ratio,
                         static_cast<uint64_t>(call->request.operation));
  };
  const auto draw = [&](uint64_t what, Duration low, Duration high) {
    return world_->Between(Stream::kTablestore, DecisionKey(decision).Add(what), low, high);
  };
  const Micros arrives = world_->now() + draw(1, options_.latency_low, options_.latency_high);
  const Micros back = arrives + draw(2, options_.latency_low, options_.latency_high);

  // Requests that set things up are few, and need their share.
  const ots::Operation operation = call->request.operation;
  const bool common =
      operation == ots::Operation::kBatchWriteRow || operation == ots::Operation::kGetRow;
  const Ratio odd_rate = {1, common ? 300u : 40u};

  if (call->caller() == Caller::kCutOff) {
    EndAt(back, call, ots::AttemptFailed{false, "no route to host"});
    return;
  }
  if (MeetOutage()) {
    probes_->Hit(Probe::kTablestoreOutages);
    EndAt(back, call, ots::AttemptFailed{false, "connection refused"});
    return;
  }
  const bool overloaded =
      options_.slow_data_table && !ots::IsRead(operation) && !MayChangeFence(call->request);
  if (fault(FaultKind::kTablestoreThrottle, overloaded ? Ratio{29, 30} : options_.throttle)) {
    probes_->Hit(Probe::kTablestoreThrottled);
    EndAt(back, call, Failed(ots::ErrorCode::kServerBusy));
    return;
  }
  if (fault(FaultKind::kTablestoreDenied, odd_rate)) {
    EndAt(back, call, Failed(ots::ErrorCode::kAuthFailed));
    return;
  }
  const bool error = fault(FaultKind::kTablestoreError, options_.error);
  if (error && draw(3, 0, 1) == 0) {
    EndAt(back, call, Failed(ots::ErrorCode::kInternalServerError));
    return;
  }
  // The caller gets no answer in time, and the request takes effect much later.
  const bool first = operation == ots::Operation::kPutRow && ++puts_[call->process] <= 2;
  if (fault(FaultKind::kTablestoreLate, first ? kFirstWriteLate : options_.late)) {
    probes_->Hit(Probe::kTablestoreLate);
    // Mostly soon, while the caller goes on with other requests.
    const uint64_t shift = draw(4, 0, 6);
    const Duration late = draw(5, 10 * kMillisecond, options_.late_bound >> shift);
    const bool aims = !ots::IsRead(call->request.operation) && draw(8, 0, 2) == 0;
    const Late::Aim aim = draw(10, 0, 1) == 0 ? Late::Aim::kBefore : Late::Aim::kAfter;
    late_[++last_late_] = {call->request, call->process, aims ? aim : Late::Aim::kNone};
    world_->At(arrives + (aims ? options_.late_bound : late),
               [this, number = last_late_] { Land(number); });
    EndAt(std::min(back + draw(6, 0, kSecond), until), call,
          ots::AttemptFailed{true, "no answer in time"});
    return;
  }
  const bool partial =
      (operation == ots::Operation::kBatchWriteRow || operation == ots::Operation::kGetRange) &&
      fault(FaultKind::kTablestorePartial, options_.partial);
  if (partial) probes_->Hit(Probe::kTablestorePartial);
  const bool lost = fault(FaultKind::kTablestoreLost, options_.lost);
  const bool garbled = fault(FaultKind::kTablestoreGarbled, odd_rate);
  world_->At(arrives, [this, call, back, until, partial, error, lost, garbled,
                       seed = draw(7, 0, UINT32_MAX)] {
    Collide(*call, Late::Aim::kBefore);
    ots::Answer answer =
        lost ? ExecuteUnheard(call->request, seed, partial) : Execute(call->request, seed, partial);
    Collide(*call, Late::Aim::kAfter);
    if (garbled && !answer.error.has_value()) answer.body.assign(1, '\xff');
    if (lost) {
      probes_->Hit(Probe::kTablestoreLost);
      EndAt(back, call, ots::AttemptFailed{true, "connection reset"});
    } else if (back > until) {
      EndAt(until, call, ots::AttemptFailed{true, "no answer in time"});
    } else if (error) {
      probes_->Hit(Probe::kTablestoreErrorAfter);
      EndAt(back, call, Failed(ots::ErrorCode::kInternalServerError));
    } else {
      EndAt(back, call, ots::AttemptAnswered{std::move(answer)});
    }
  });
}

}  // namespace jfs::sim
