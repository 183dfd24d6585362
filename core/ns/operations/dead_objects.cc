#include "core/ns/operations/dead_objects.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "core/base/random.h"
#include "core/base/status_macros.h"
#include "core/ns/operations/operations.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/resolve.h"

namespace jfs::ns {
namespace {

// The holds that have not expired.
class ActiveHolds {
 public:
  explicit ActiveHolds(const State& state) {
    if (state.bugs.Has(PlantedBug::kD33HoldIgnored)) return;
    for (const auto& [id, hold] : state.holds.holds()) {
      if (MillisLeft(hold, state.counters) == 0) continue;
      holds_.push_back(hold);
      // The replicas of blocks that were open then are stored later.
      if (id == kInheritedHold) holds_.back().next_stamp = UINT64_MAX;
      // Of all that a renewal changes, only `since` can make a hold cover less.
      digest_ += Mix64(Mix64(id) + hold.since) | 1;
    }
  }

  bool Cover(const DeadObjectId& id) const {
    return std::any_of(holds_.begin(), holds_.end(),
                       [&](const HoldRecord& hold) { return hold.Covers(id); });
  }
  uint64_t digest() const { return digest_; }

 private:
  std::vector<HoldRecord> holds_;
  uint64_t digest_ = 0;
};

// Returns for how much log time an object has been dead at least.
uint64_t MillisDead(const State& state, const DeadObjectId& id, const DeadObjectRecord& record) {
  const CountersRecord& counters = state.counters;
  // The log time of an earlier lineage may be that of another log.
  const bool same = Position{id.died}.lineage() == counters.lineage;
  const uint64_t since = same ? record.log_time_millis : counters.lineage_began_millis;
  return counters.log_time_millis - std::min(since, counters.log_time_millis);
}

}  // namespace

Position LastSafeDeath(const State& state) {
  if (state.authority.superseded) return {};
  if (state.counters.safe_mode && !state.bugs.Has(PlantedBug::kD43DeletesInSafeMode)) return {};
  const MirrorRecord& mirror = state.outbox.record();
  const uint16_t lineage = state.counters.lineage;
  if (mirror.state == MirrorState::kOn) {
    if (state.bugs.Has(PlantedBug::kD01PurgeByApplied)) return state.position();
    const Position mirrored = Position::Of(lineage, mirror.mirrored);
    return std::min(mirrored, Position{mirror.floor.value_or(UINT64_MAX)});
  }
  // After an overflow, and during a backfill, a recovery gets the mirror from before.
  if (mirror.state != MirrorState::kOff && !mirror.foreign) return {};
  const bool first = mirror.last == 0 && lineage == 1;
  if (!first && state.bugs.Has(PlantedBug::kD34OnlyFirstLineageDeletes)) return {};
  return state.position();
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListDeadObjects& query) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listDeadObjects"});
  }
  const Position last = LastSafeDeath(state);
  const ActiveHolds holds(state);
  const uint64_t delay = state.bugs.Has(PlantedBug::kD12DeletedAtOnce)
                             ? 0
                             : std::max(query.dead_for_millis, state.setting(kGcDelaySetting));
  DeadObjects dead{.objects = {}, .last = query.after, .holds = holds.digest()};
  const auto at =
      view.Scan(DeadObjectKey(query.after) + '\0', EndOf(PrefixOf(Prefix::kDeadObject)));
  for (uint32_t left = std::max(query.limit, 1u); at->Valid(); at->Next(), --left) {
    DeadObjectId id;
    DeadObjectRecord record;
    if (!ParseDeadObjectKey(at->key(), &id) || !DecodeRecord(at->value(), &record)) {
      return CorruptRow(at->key());
    }
    // Rows are in the order of their deaths.
    if (id.died > last.packed) break;
    dead.more = left == 0;
    if (dead.more) break;
    if (holds.Cover(id)) {
      ++dead.held;
    } else {
      dead.waits = MillisDead(state, id, record) < delay;
      if (dead.waits) break;
      dead.objects.push_back({id, {record.volume, id.stamp, record.bytes, 0}});
    }
    dead.last = id;
  }
  JFS_RETURN_IF_ERROR(at->status());
  return Answer(std::move(dead));
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const HoldObjects& op) {
  State& state = tx->state();
  const WallMillis now = tx->wall();
  uint64_t millis = op.millis;
  if (millis == 0 && op.id == kAllHolds) {
    state.holds.Clear(&tx->rows());
    // Inherited settings are promises of a predecessor, too.
    Settings settings = state.namespaces.empty() ? Settings() : state.settings();
    settings.erase(kAuthorSetting);
    tx->PutSettings(std::move(settings));
  }
  if (millis != 0 && op.id == kInheritedHold) {
    millis = std::max(millis, state.holds.InheritedMillis(state.counters));
  }
  millis = std::min(millis, UINT64_MAX - now.value);
  const HoldRecord hold{.placed = state.counters.sequence + 1,
                        .since = op.since,
                        .next_block = tx->NextBlockId(),
                        .next_stamp = tx->LastGenerationStamp() + 1,
                        .expires = WallMillis(now.value + millis),
                        .millis = millis,
                        .lineage = state.counters.lineage,
                        .log_time_millis = state.counters.log_time_millis};
  state.holds.Put(op.id, hold, state.counters, &tx->rows());
  tx->MarkChanged();
  return Reply{};
}

}  // namespace jfs::ns
