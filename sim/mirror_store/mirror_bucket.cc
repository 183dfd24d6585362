#include "sim/mirror_store/mirror_bucket.h"

#include <algorithm>
#include <optional>

#include "absl/status/statusor.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/slot.h"
#include "sim/mirror_store/real_mirror_store.h"
#include "sim/world/dice.h"

namespace jfs::sim {
namespace {

using mirror::ObjectOutcome;
using mirror::ObjectRequest;

// Few slots take, seal or claim the fence, and they need their share of the faults.
bool CreatesFirstSlot(const ObjectRequest& request) {
  if (request.kind != ObjectRequest::Kind::kCreate) return false;
  const absl::StatusOr<mirror::Fence> fence = mirror::DecodeSlotHeader(request.body.view());
  return fence.ok() && fence->slot.first == fence->revision;
}

std::string DescribeRequest(const ObjectRequest& request) {
  constexpr const char* kVerbs[] = {"create ", "read ", "list ", "delete "};
  std::string text = kVerbs[static_cast<int>(request.kind)];
  for (const std::string& name :
       request.names.empty() ? std::vector{request.name} : request.names) {
    const std::optional<uint64_t> revision = mirror::ParseSlotName(name);
    text += revision.has_value() ? Concat("slot ", *revision, " ") : name + " ";
  }
  return text;
}

}  // namespace

MirrorBucket::MirrorBucket(World* world, Probes* probes, const TablestoreOptions& options)
    : world_(world), probes_(probes), options_(options) {}

MirrorBucket::~MirrorBucket() = default;

void MirrorBucket::UseDirectory() {
  const auto record = [this](const std::string& name, const std::string* body) {
    Record(name, body, sent_late_.contains(name));
  };
  real_ = RealMirrorStore::InDirectory(world_, record);
  is_directory_ = true;
}

void MirrorBucket::UseS3() {
  const auto record = [this](const std::string& name, const std::string* body) {
    Record(name, body, sent_late_.contains(name) || world_->faults().Has(FaultKind::kStoreLate));
  };
  real_ = RealMirrorStore::InBucket(world_, record);
}

ObjectOutcome MirrorBucket::Look(const ObjectRequest& request) const {
  CHECK(request.reads());
  ObjectOutcome out{.kind = ObjectOutcome::Kind::kDone};
  if (request.kind == ObjectRequest::Kind::kRead) {
    const auto found = objects_.find(request.name);
    if (found == objects_.end())
      return {.kind = ObjectOutcome::Kind::kMissing, .problem = request.name + " is missing"};
    out.body = found->second.body.substr(0, request.limit);
    out.modified = found->second.modified;
    return out;
  }
  // Pages are short.
  const uint64_t limit =
      std::min<uint64_t>(request.limit, request.name == mirror::kProbeFolder ? 1000 : 5);
  for (auto at = request.after < request.name ? objects_.lower_bound(request.name)
                                              : objects_.upper_bound(request.after);
       at != objects_.end() && at->first.starts_with(request.name) && !out.more; ++at) {
    out.more = out.listed.size() == limit;
    if (!out.more) out.listed.push_back({at->first, at->second.body.size(), at->second.modified});
  }
  return out;
}

const mirror::Fence* MirrorBucket::ChooseRetained(uint64_t draw) const {
  if (slots_.empty()) return nullptr;
  const mirror::Fence& newest = slots_.rbegin()->second.fence;
  const mirror::Floor& floor = newest.slot.floor;
  if (floor.position == 0) return nullptr;
  // The oldest is most at risk.
  const uint64_t above =
      draw % 3 == 0 && floor.revision > 1 ? 0 : draw / 3 % (newest.revision - floor.revision + 1);
  const mirror::Fence& chosen = slots_.at(floor.revision + above).fence;
  return chosen.filling.has_value() ? nullptr : &chosen;
}

void MirrorBucket::Record(const std::string& name, const std::string* body, bool late) {
  if (body == nullptr) {
    if (room_.has_value() && objects_.contains(name)) *room_ += objects_.at(name).body.size();
    if (objects_.erase(name) == 0 || name.starts_with(mirror::kProbeFolder)) return;
    deleted_.insert(name);
    probes_->Hit(name.starts_with(mirror::kSlotFolder) ? Probe::kSlotsSwept : Probe::kTablesSwept);
    return;
  }
  objects_[name] = {
      *body, WallMillis(1'700'000'000'000 + (world_->now().value + clock_ahead_) / kMillisecond),
      late || deleted_.contains(name)};
  if (const std::optional<uint64_t> revision = mirror::ParseSlotName(name)) {
    const auto [slot, is_new] =
        slots_.emplace(*revision, Slot{mirror::DecodeSlotHeader(*body).value(), world_->now()});
    probes_->Hit(Probe::kSlotsCreatedAgain, is_new ? 0 : 1);
    for (size_t i = 0; is_new && i < watchers_.size(); ++i) watchers_[i](slot->second.fence);
  }
}

void MirrorBucket::Create(const ObjectRequest& request, bool late, Done done) {
  const bool was_free = !objects_.contains(request.name);
  world_->After(
      request.hold + 100, [this, request, late, was_free, done = std::move(done)]() mutable {
        const bool taken = condition_ == Condition::kRacy ? !was_free
                                                          : condition_ == Condition::kHonored &&
                                                                objects_.contains(request.name);
        if (taken)
          return std::move(done)(
              {.kind = ObjectOutcome::Kind::kExists, .problem = request.name + " exists"});
        const std::string body(request.body.view());
        if (body.size() > room_.value_or(UINT64_MAX))
          return std::move(done)({.problem = "the bucket is full", .full = true});
        if (room_.has_value()) *room_ -= body.size();
        Record(request.name, &body, late);
        std::move(done)({.kind = ObjectOutcome::Kind::kDone});
      });
}

void MirrorBucket::Execute(const ObjectRequest& request, bool late, Done done) {
  if (world_->tracing())
    world_->Trace("bucket", DescribeRequest(request) + (late ? "lands late" : ""));
  if (real_ != nullptr) {
    if (late) sent_late_.insert(request.name);
    return real_->Execute(request, std::move(done));
  }
  if (request.reads()) return std::move(done)(Look(request));
  if (request.kind == ObjectRequest::Kind::kCreate) return Create(request, late, std::move(done));
  for (const std::string& name : request.names) Record(name, nullptr, late);
  std::move(done)({.kind = ObjectOutcome::Kind::kDone});
}

void MirrorBucket::Call(DecisionKey process, uint64_t number, ObjectRequest request,
                        Tablestore::AskCaller caller, Done done) {
  using enum FaultKind;
  Dice dice(world_, DecisionKey(process).Add(number));
  const auto fault = [&](FaultKind kind, Ratio ratio) {
    return dice.Fault(kind, ratio, static_cast<uint64_t>(request.kind));
  };
  const bool first = CreatesFirstSlot(request);
  const bool cut_off = caller() == Tablestore::Caller::kCutOff;
  Duration there = dice.Between(options_.latency_low, options_.latency_high);
  const Duration back = dice.Between(options_.latency_low, options_.latency_high);
  const Duration late = dice.Between(10 * kMillisecond, options_.late_bound);
  Done answer = [this, back, caller = std::move(caller),
                 done = std::move(done)](ObjectOutcome outcome) mutable {
    world_->After(back, [this, caller = std::move(caller), done = std::move(done),
                         outcome = std::move(outcome)]() mutable {
      world_->Note(HashCombine(static_cast<uint64_t>(outcome.kind), outcome.body.size()));
      if (caller() != Tablestore::Caller::kDead) std::move(done)(std::move(outcome));
    });
  };
  const auto fail = [&](const char* why) {
    if (world_->tracing()) world_->Trace("!bucket", DescribeRequest(request) + why);
    std::move(answer)({.problem = why});
  };
  if (cut_off) return fail("no route to host");
  if (world_->Fault(kTablestoreOutage,
                    DecisionKey::Of(4000, world_->now().value / options_.outage_slot),
                    options_.outage))
    return fail("connection refused");
  if (fault(kTablestoreError, options_.error)) return fail("409: send it again");
  if (fault(kTablestoreLate, first ? Ratio{1, 4} : options_.late)) {
    world_->After(
        late, [this, request] { Execute(request, /*late=*/true, [](const ObjectOutcome&) {}); });
    return fail("no answer in time");
  }
  // As if its sender was suspended.
  if (fault(kTablestoreSlow, first ? Ratio{1, 4} : Ratio{1, 100})) there += late;
  const bool lost = fault(kTablestoreLost, options_.lost);
  const bool retried = dice.Percent(50);
  world_->After(there, [this, request, lost, retried, answer = std::move(answer)]() mutable {
    Execute(
        request, /*late=*/false,
        [this, request, lost, retried, answer = std::move(answer)](ObjectOutcome outcome) mutable {
          if (lost && retried) return Execute(request, /*late=*/false, std::move(answer));
          std::move(answer)(lost ? ObjectOutcome{.problem = "connection reset"}
                                 : std::move(outcome));
        });
  });
}

}  // namespace jfs::sim
