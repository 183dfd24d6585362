#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/ns/operations/operations.h"
#include "core/ns/tree/resolve.h"

// Calls about volumes: where the contents of each namespace are stored.
namespace jfs::ns {
namespace {

constexpr size_t kVolumeIdBytes = 16;
constexpr size_t kMaxUriBytes = 4096;

bool IsVolumeUri(const std::string& uri) { return !uri.empty() && uri.size() <= kMaxUriBytes; }

// Returns the number of the first volume whose record matches, or 0.
template <typename Predicate>
uint32_t FindVolume(const State& state, const Predicate& matches) {
  for (const auto& [number, record] : state.volumes) {
    if (matches(record)) return number;
  }
  return 0;
}

uint32_t NextVolumeNumber(const State& state) {
  return state.volumes.empty() ? 1 : state.volumes.rbegin()->first + 1;
}

Reply AnswerVolume(const State& state, uint32_t number) {
  const VolumeRecord& record = state.volumes.at(number);
  return Answer(Volume{number, record.id, record.uri});
}

uint32_t OpenByUri(Transaction* tx, const OpenVolume& op) {
  uint32_t number = FindVolume(tx->state(), [&](const VolumeRecord& v) { return v.uri == op.uri; });
  if (number != 0) return number;
  number = NextVolumeNumber(tx->state());
  tx->PutVolume(number, {op.id, op.uri});
  return number;
}

// Notes what the beginning of this lineage would have noted, had a volume been bound then.
void AdoptLineage(State* state) {
  if (state->counters.lineage == 1) return;
  state->counters.lineage_began_millis = state->counters.log_time_millis;
  // After a restore or rescue, only a backfill can have given the cluster a mirror of its own.
  if (state->Branch() != 0 && state->outbox.record().begins == 0) state->outbox.MarkForeign();
}

uint32_t OpenForNamespace(Transaction* tx, const OpenVolume& op) {
  State& state = tx->state();
  uint32_t number = FindVolume(state, [&](const VolumeRecord& v) {
    return std::find(v.namespaces.begin(), v.namespaces.end(), op.ns) != v.namespaces.end();
  });
  if (number != 0) return number;
  if (!state.Bound()) AdoptLineage(&state);
  number = FindVolume(state, [&](const VolumeRecord& v) { return v.id == op.id; });
  VolumeRecord record{.id = op.id, .uri = op.uri, .origin = state.Branch()};
  if (number != 0) {
    record = state.volumes.at(number);
  } else {
    number = NextVolumeNumber(state);
  }
  record.branch = state.Branch();
  record.namespaces.push_back(op.ns);
  tx->PutVolume(number, std::move(record));
  return number;
}

// Rounds up by an eighth at most, so that an expiring hold seldom changes the cluster marker.
uint64_t CoarseSeconds(uint64_t millis) {
  constexpr uint64_t kLeastStep = 16;
  if (millis == 0) return 0;
  const uint64_t seconds = millis / 1000;
  const uint64_t step = std::max(kLeastStep, std::bit_floor(seconds) / 8);
  return (seconds / step + 1) * step;
}

ClusterMarker ClusterMarkerOf(const State& state) {
  ClusterMarker cluster_marker{.mirror = state.authority.kept};
  for (const auto& [id, hold] : state.holds.holds()) {
    cluster_marker.hold_seconds =
        std::max(cluster_marker.hold_seconds, CoarseSeconds(MillisLeft(hold, state.counters)));
  }
  if (cluster_marker.mirror.place != 0) {
    cluster_marker.retention_seconds = state.setting(kRetentionSetting) / 1000;
  }
  return cluster_marker;
}

}  // namespace

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const OpenVolume& op) {
  if (!IsVolumeUri(op.uri) || op.id.size() != kVolumeIdBytes) {
    return Refuse(Code::kUnfitVolume, {op.uri});
  }
  if (op.ns != 0 && tx->state().Root(op.ns) == nullptr) {
    return Refuse(Code::kNoSuchNamespace, {std::to_string(op.ns)});
  }
  return AnswerVolume(tx->state(), op.ns == 0 ? OpenByUri(tx, op) : OpenForNamespace(tx, op));
}

absl::StatusOr<Reply> ExecuteForServer(Transaction* tx, const MoveVolume& op) {
  if (!IsVolumeUri(op.uri)) return Refuse(Code::kUnfitVolume, {op.uri});
  const auto at = tx->state().volumes.find(op.number);
  if (at == tx->state().volumes.end()) {
    return Refuse(Code::kUnfitVolume, {absl::StrCat("number ", op.number)});
  }
  if (at->second.uri != op.uri) {
    VolumeRecord record = at->second;
    record.uri = op.uri;
    tx->PutVolume(op.number, std::move(record));
  }
  return AnswerVolume(tx->state(), op.number);
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View&, const CallContext& call,
                             const ListVolumes&) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listVolumes"});
  }
  const CountersRecord& counters = state.counters;
  VolumeList list{
      .volumes = state.DescribeVolumes(),
      .cluster_marker = ClusterMarkerOf(state),
      .marker_version = counters.sequence + counters.log_time_millis + state.authority.changes,
      .fenced = state.authority.fenced,
      .epoch = state.authority.epoch,
      .gaps = state.authority.gaps,
      .last_stamp = state.DescribeClusterMode().last_stamp};
  for (const auto& [id, record] : state.namespaces) {
    // A data server would put a new volume into a store that may be another cluster's.
    const bool bound = std::ranges::any_of(list.volumes, [&id = id](const VolumeInfo& volume) {
      return volume.namespaces.empty() || std::ranges::count(volume.namespaces, id) > 0;
    });
    if (!bound && state.recovery.state != RecoveryState::kNone) continue;
    list.names.push_back({record.name, id});
    for (const std::string& name : record.former_names) list.names.push_back({name, id});
  }
  return Answer(std::move(list));
}

}  // namespace jfs::ns
