#include "core/blocks/master_protocol.h"

#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>

#include "core/base/archive.h"
#include "core/base/codec.h"
#include "core/base/variant.h"
#include "core/blocks/block_token.h"

namespace jfs::blocks {
namespace {

constexpr uint8_t kMessageVersion = 2;
// In each response. Release 0.4.0 sends less until its upgrade is finalized.
constexpr uint8_t kFinalizedMark = 3;
// Room for a full page of replica reports or deleted objects.
constexpr size_t kMaxRequestBytes = 512 << 10;

constexpr std::array<std::string_view, std::variant_size_v<MasterRequest::Call>> kMethods = {
    "listVolumes",  "openVolume",       "reserveStamps",     "storeBlock",     "findBlock",
    "pollTasks",    "endBlockRecovery", "listDeadObjects",   "forgetObjects",  "listUsedObjects",
    "markBlock",    "listFaultyBlocks", "supersede",         "inheritHolds",   "discardObject",
    "listCaptures", "findCapture",      "storeCapture",      "findExtent",     "findLiveWriters",
    "planPrefetch", "storePending",     "readPendingObject", "confirmUploads", "beginAppend"};

template <typename T, typename Wanted>
constexpr bool kIs = std::is_same_v<std::remove_const_t<T>, Wanted>;

// These differ from the `Fields` of the same commands in the log.
template <typename Archive, typename T>
void CallFields(Archive& a, T& call) {
  if constexpr (requires { call.file_id; }) {
    a(call.file_id, call.block);
  }
  if constexpr (requires { call.generation_stamp; }) {
    a(call.generation_stamp, call.object);
  }
  if constexpr (requires { call.limit; }) a(call.limit);

  if constexpr (kIs<T, ns::OpenVolume>) {
    a(call.uri, call.id, call.ns);
  } else if constexpr (kIs<T, ns::ReserveStamps>) {
    a(call.count);
  } else if constexpr (kIs<T, Poll>) {
    a(call.server, call.after);
    a.List(call.replicas, [&a](auto& replica) {
      a(replica.block, replica.generation_stamp);
      a.Choice(replica.state, ReplicaReport::State::kUnknown);
      a(replica.bytes, replica.failures);
    });
  } else if constexpr (kIs<T, ns::EndBlockRecovery>) {
    a(call.forced);
  } else if constexpr (kIs<T, ns::ListDeadObjects>) {
    a(call.after);
  } else if constexpr (kIs<T, ns::ForgetObjects>) {
    a(call.objects);
  } else if constexpr (kIs<T, ns::ListUsedObjects> || kIs<T, ns::ListCaptures>) {
    a(call.from);
  } else if constexpr (kIs<T, ns::MarkBlock>) {
    a(call.stamp);
    a.Choice(call.fault, ns::BlockFault::kCorrupt);
  } else if constexpr (kIs<T, ns::ListBlockFaults>) {
    a(call.after);
  } else if constexpr (kIs<T, ns::Supersede>) {
    a(call.epoch);
  } else if constexpr (kIs<T, ns::HoldObjects>) {
    a(call.millis);
    if constexpr (!std::is_const_v<T>) call.id = ns::kInheritedHold;
  } else if constexpr (kIs<T, ns::FindCapture>) {
    a(call.block, call.snapshot);
  } else if constexpr (kIs<T, ns::StoreCapture> || kIs<T, ns::ConfirmUploads>) {
    a(call);
  } else if constexpr (kIs<T, ns::FindExtent> || kIs<T, ns::BeginAppend>) {
    a(call.stamp);
  } else if constexpr (kIs<T, FindLiveWriters>) {
    a(call.period);
  } else if constexpr (kIs<T, PlanPrefetch>) {
    a(call.server, call.client, call.window_bytes);
  } else if constexpr (kIs<T, StorePending>) {
    a(call.contents, call.client);
    a.Require(call.contents.size() <= ns::kMaxPendingObjectBytes);
  } else if constexpr (kIs<T, ns::ReadPendingObject>) {
    a(call.id);
  } else if constexpr (kIs<T, ns::DiscardObject>) {
    a(call.block, call.object);
  }
}

template <typename Archive, typename T>
void TasksFields(Archive& a, T& tasks) {
  a.List(tasks.recoveries, [&a](auto& task) {
    a(task.state);
    a.Choice(task.action, RecoveryTask::Action::kClose);
    a(task.bytes, task.forced);
  });
  a(tasks.next, tasks.maintained);
  a.List(tasks.claims, [&a](auto& claim) { a(claim.volume, claim.markers); });
  a.List(tasks.suspects, [&a](auto& suspect) { a(suspect.file_id, suspect.block); });
  if (!a.Tail(tasks.takes_objects || !tasks.uploads.empty())) return;
  a(tasks.takes_objects, tasks.uploads);
  a.Require(tasks.takes_objects || !tasks.uploads.empty());
}

// Each of these is left out unless it matters, because earlier builds do not know it.
template <typename Archive, typename T>
void BlockStateTail(Archive& a, T& state) {
  const auto has_policy = [&] { return CachePolicyOf(state.policy) != ns::StoragePolicy::kNone; };
  const auto has_more = [&] { return state.pending_from.has_value() || state.awaits_appender; };
  if (!a.Tail(has_policy() || has_more())) return;
  ns::StoragePolicy policy = has_policy() ? state.policy : ns::StoragePolicy::kNone;
  a.Choice(policy, ns::StoragePolicy::kLast);
  a.Assign(state.policy, policy);
  const bool goes_on = a.Tail(has_more());
  if (goes_on) a(state.pending_from, state.awaits_appender);
  a.Require(goes_on == has_more());
  a.Require(has_policy() || (goes_on && policy == ns::StoragePolicy::kNone));
}

template <typename Archive, typename T>
void ValueFields(Archive& a, T& value) {
  if constexpr (kIs<T, Tasks>) {
    TasksFields(a, value);
  } else if constexpr (kIs<T, Prefetch>) {
    a(value.blocks, value.trigger);
  } else {
    a(value);
  }
  if constexpr (kIs<T, ns::BlockState>) BlockStateTail(a, value);
}

// What precedes the value of a response.
template <typename Archive, typename S, typename T>
void ClusterModeFields(Archive& a, S& cluster_mode, T& value) {
  a.Choice(cluster_mode.kind, ns::ClusterMode::Kind::kPast);
  a(cluster_mode.branch, cluster_mode.last_stamp);
  uint8_t mark = kFinalizedMark;
  a.Fixed(mark);
  a.Require(mark == kFinalizedMark);
  a(cluster_mode.captures);
  if constexpr (kIs<T, ns::BlockState>) a(value.captured_bytes);
  a(cluster_mode.mirrored);
  if constexpr (kIs<T, ns::VolumeList>) {
    a(value.cluster_marker.mirror, value.cluster_marker.hold_seconds,
      value.cluster_marker.retention_seconds, value.marker_version, value.fenced, value.epoch,
      value.gaps, value.last_stamp);
  } else if constexpr (kIs<T, Tasks>) {
    a.Choice(value.order, Tasks::Order::kResume);
    a(value.excluded, value.other_servers);
  }
}

template <typename Variant, typename Fields>
std::string EncodeMessage(uint64_t header, const Variant& body, const Fields& fields) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(kMessageVersion);
  out.U64(header);
  out.U8(static_cast<uint8_t>(body.index()));
  OutArchive archive(&out);
  std::visit([&](const auto& one) { fields(archive, one); }, body);
  return bytes;
}

template <typename Variant, typename Fields>
bool DecodeMessage(std::string_view bytes, uint64_t* header, Variant* body, const Fields& fields) {
  Decoder in(bytes);
  if (in.U8() != kMessageVersion) return false;
  *header = in.U64();
  if (!EmplaceAlternative(in.U8(), body)) return false;
  InArchive archive(&in);
  std::visit([&](auto& one) { fields(archive, one); }, *body);
  return in.Done();
}

constexpr auto kCallFields = [](auto& archive, auto& call) { CallFields(archive, call); };

template <typename Response>
auto ResponseFields(Response& response) {
  return [&response](auto& archive, auto& value) {
    archive(response.mirrored_stamp, response.oldest_retained.packed);
    ClusterModeFields(archive, response.cluster_mode, value);
    ValueFields(archive, value);
  };
}

}  // namespace

std::string_view MethodOf(const MasterRequest::Call& call) { return kMethods[call.index()]; }

bool IsMasterMethod(std::string_view method) {
  return std::find(kMethods.begin(), kMethods.end(), method) != kMethods.end();
}

std::string EncodeMasterRequest(const MasterRequest& request) {
  return EncodeMessage(request.cluster, request.call, kCallFields);
}

std::string EncodeMasterResponse(const MasterResponse& response) {
  return EncodeMessage(response.position.packed, response.value, ResponseFields(response));
}

std::optional<MasterRequest> DecodeMasterRequest(std::string_view bytes) {
  MasterRequest request;
  if (bytes.size() > kMaxRequestBytes) return std::nullopt;
  if (!DecodeMessage(bytes, &request.cluster, &request.call, kCallFields)) return std::nullopt;
  return request;
}

std::optional<MasterResponse> DecodeMasterResponse(std::string_view bytes) {
  MasterResponse response;
  if (!DecodeMessage(bytes, &response.position.packed, &response.value, ResponseFields(response))) {
    return std::nullopt;
  }
  return response;
}

}  // namespace jfs::blocks
