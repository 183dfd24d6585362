#include "core/blocks/master_protocol.h"

#include <algorithm>
#include <array>
#include <type_traits>
#include <utility>

#include "core/base/codec.h"
#include "core/base/variant.h"
#include "core/blocks/block_token.h"
#include "core/ns/api/codec_fields.h"

namespace jfs::blocks {
namespace {

constexpr uint8_t kLegacyMessageVersion = 1, kMessageVersion = 2;
// Room for a full page of replica reports or deleted objects.
constexpr size_t kMaxRequestBytes = 512 << 10;

constexpr std::array<std::string_view, std::variant_size_v<MasterRequest::Call>> kMethods = {
    "listVolumes",  "openVolume",       "reserveStamps",   "storeBlock",    "findBlock",
    "pollTasks",    "endBlockRecovery", "listDeadObjects", "forgetObjects", "listUsedObjects",
    "markBlock",    "listFaultyBlocks", "supersede",       "inheritHolds",  "discardObject",
    "listCaptures", "findCapture",      "storeCapture",    "findExtent"};

template <typename T, typename Wanted>
constexpr bool kIs = std::is_same_v<std::remove_const_t<T>, Wanted>;

// One list of fields serves both directions, as in core/ns/api/codec_fields.h.
template <typename Archive, typename T>
void CallFields(Archive& a, T& call) {
  if constexpr (requires { call.file_id; }) {
    a.Number(call.file_id);
    a.Number(call.block);
  }
  if constexpr (requires { call.generation_stamp; }) {
    a.Number(call.generation_stamp);
    ns::ObjectFields(a, call.object);
  }
  if constexpr (requires { call.limit; }) a.Number(call.limit);

  if constexpr (kIs<T, ns::OpenVolume>) {
    a.Text(call.uri);
    a.Text(call.id);
    a.Number(call.ns);
  } else if constexpr (kIs<T, ns::ReserveStamps>) {
    a.Number(call.count);
  } else if constexpr (kIs<T, Poll>) {
    a.Text(call.server);
    a.Number(call.after);
    a.List(call.replicas, [&a](auto& replica) {
      a.Number(replica.block);
      a.Number(replica.generation_stamp);
      a.Choice(replica.state, ReplicaReport::State::kUnknown);
      a.Number(replica.bytes);
      a.Number(replica.failures);
    });
  } else if constexpr (kIs<T, ns::EndBlockRecovery>) {
    a.Flag(call.forced);
  } else if constexpr (kIs<T, ns::ListDeadObjects>) {
    ns::DeadObjectIdFields(a, call.after);
  } else if constexpr (kIs<T, ns::ForgetObjects>) {
    a.List(call.objects, [&a](auto& id) { ns::DeadObjectIdFields(a, id); });
  } else if constexpr (kIs<T, ns::ListUsedObjects> || kIs<T, ns::ListCaptures>) {
    a.Text(call.from);
  } else if constexpr (kIs<T, ns::MarkBlock>) {
    a.Number(call.stamp);
    a.Choice(call.fault, ns::BlockFault::kCorrupt);
  } else if constexpr (kIs<T, ns::ListBlockFaults>) {
    a.Number(call.after);
  } else if constexpr (kIs<T, ns::Supersede>) {
    a.Number(call.epoch);
  } else if constexpr (kIs<T, ns::HoldObjects>) {
    a.Number(call.millis);
    if constexpr (!std::is_const_v<T>) call.id = ns::kInheritedHold;
  } else if constexpr (kIs<T, ns::FindCapture>) {
    a.Number(call.block);
    a.Number(call.snapshot);
  } else if constexpr (kIs<T, ns::StoreCapture>) {
    ns::StoreCaptureFields(a, call);
  } else if constexpr (kIs<T, ns::FindExtent>) {
    a.Number(call.stamp);
  } else if constexpr (kIs<T, ns::DiscardObject>) {
    a.Number(call.block);
    ns::ObjectFields(a, call.object);
  }
}

template <typename Archive, typename T>
void TasksFields(Archive& a, T& tasks) {
  a.List(tasks.recoveries, [&a](auto& task) {
    ns::BlockStateFields(a, task.state);
    a.Choice(task.action, RecoveryTask::Action::kClose);
    a.Number(task.bytes);
    a.Flag(task.forced);
  });
  a.Number(tasks.next);
  a.List(tasks.maintained, [&a](auto& volume) { a.Number(volume); });
  a.List(tasks.claims, [&a](auto& claim) {
    a.Number(claim.volume);
    a.Number(claim.markers);
  });
  a.List(tasks.suspects, [&a](auto& suspect) {
    a.Number(suspect.file_id);
    a.Number(suspect.block);
  });
}

template <typename Archive, typename T>
void ValueFields(Archive& a, T& value) {
  if constexpr (kIs<T, ns::VolumeList>) {
    ns::VolumeListFields(a, value);
  } else if constexpr (kIs<T, ns::Volume>) {
    ns::VolumeFields(a, value);
  } else if constexpr (kIs<T, ns::NewStamps>) {
    ns::NewStampsFields(a, value);
  } else if constexpr (kIs<T, ns::BlockState>) {
    ns::BlockStateFields(a, value);
    // Left out unless it matters, because earlier builds do not know it.
    if constexpr (std::is_const_v<T>) {
      if (CachePolicyOf(value.policy) != ns::StoragePolicy::kNone)
        a.Choice(value.policy, ns::StoragePolicy::kLast);
    }
  } else if constexpr (kIs<T, Tasks>) {
    TasksFields(a, value);
  } else if constexpr (kIs<T, ns::DeadObjects>) {
    ns::DeadObjectsFields(a, value);
  } else if constexpr (kIs<T, ns::UsedObjects>) {
    ns::UsedObjectsFields(a, value);
  } else if constexpr (kIs<T, ns::BlockFaults>) {
    ns::BlockFaultsFields(a, value);
  } else if constexpr (kIs<T, ns::Captures>) {
    ns::CapturesFields(a, value);
  }
}

// What legacy responses lack.
template <typename Archive, typename S, typename T>
void ClusterModeFields(Archive& a, S& cluster_mode, T& value) {
  a.Choice(cluster_mode.kind, ns::ClusterMode::Kind::kPast);
  a.Number(cluster_mode.branch);
  a.Number(cluster_mode.last_stamp);
  // One byte has all three, as it had the first alone.
  auto rules = static_cast<uint8_t>(cluster_mode.snapshots   ? 3
                                    : cluster_mode.extents   ? 2
                                    : cluster_mode.finalized ? 1
                                                             : 0);
  a.Choice(rules, uint8_t{3});
  if constexpr (!std::is_const_v<S>) {
    cluster_mode.finalized = rules >= 1;
    cluster_mode.extents = rules >= 2;
    cluster_mode.snapshots = rules >= 3;
  }
  if (cluster_mode.snapshots) {
    a.Flag(cluster_mode.captures);
    if constexpr (kIs<T, ns::BlockState>) a.Number(value.captured_bytes);
  }
  a.Flag(cluster_mode.mirrored);
  if constexpr (kIs<T, ns::VolumeList>) {
    ns::FencingTokenFields(a, value.cluster_marker.mirror);
    a.Number(value.cluster_marker.hold_seconds);
    a.Number(value.cluster_marker.retention_seconds);
    a.Number(value.marker_version);
    ns::FencingTokenFields(a, value.fenced);
    a.Number(value.epoch);
    ns::GapFields(a, value.gaps);
    a.Number(value.last_stamp);
  } else if constexpr (kIs<T, Tasks>) {
    a.Choice(value.order, Tasks::Order::kResume);
    a.Flag(value.excluded);
    a.Number(value.other_servers);
  }
}

bool IsLegacy(std::string_view message) { return Decoder(message).U8() == kLegacyMessageVersion; }

template <typename Variant, typename Fields>
std::string EncodeMessage(bool legacy, uint64_t header, const Variant& body, const Fields& fields) {
  std::string bytes;
  Encoder out(&bytes);
  out.U8(legacy ? kLegacyMessageVersion : kMessageVersion);
  out.U64(header);
  out.U8(static_cast<uint8_t>(body.index()));
  ns::Out archive(&out);
  std::visit([&](const auto& one) { fields(archive, one); }, body);
  return bytes;
}

template <typename Variant, typename Fields>
bool DecodeMessage(std::string_view bytes, uint64_t* header, Variant* body, const Fields& fields) {
  Decoder in(bytes);
  if (in.U8() != kMessageVersion && !IsLegacy(bytes)) return false;
  *header = in.U64();
  if (!EmplaceAlternative(in.U8(), body)) return false;
  ns::In archive(&in);
  std::visit(
      [&]<typename T>(T& one) {
        fields(archive, one);
        if constexpr (kIs<T, ns::BlockState>) {
          if (in.rest().empty()) return;
          archive.Choice(one.policy, ns::StoragePolicy::kLast);
          if (CachePolicyOf(one.policy) == ns::StoragePolicy::kNone) in.Fail();
        }
      },
      *body);
  return in.Done();
}

constexpr auto kCallFields = [](auto& archive, auto& call) { CallFields(archive, call); };

template <typename Response>
auto ResponseFields(Response& response) {
  return [&response](auto& archive, auto& value) {
    if (response.cluster_mode.has_value()) {
      archive.Number(response.mirrored_stamp);
      archive.Number(response.oldest_retained.packed);
      ClusterModeFields(archive, *response.cluster_mode, value);
    }
    ValueFields(archive, value);
  };
}

}  // namespace

std::string_view MethodOf(const MasterRequest::Call& call) { return kMethods[call.index()]; }

bool IsMasterMethod(std::string_view method) {
  return std::find(kMethods.begin(), kMethods.end(), method) != kMethods.end();
}

std::string EncodeMasterRequest(const MasterRequest& request) {
  return EncodeMessage(request.legacy, request.cluster, request.call, kCallFields);
}

std::string EncodeMasterResponse(const MasterResponse& response) {
  return EncodeMessage(!response.cluster_mode.has_value(), response.position.packed, response.value,
                       ResponseFields(response));
}

std::optional<MasterRequest> DecodeMasterRequest(std::string_view bytes) {
  MasterRequest request{.legacy = IsLegacy(bytes)};
  if (bytes.size() > kMaxRequestBytes) return std::nullopt;
  if (!DecodeMessage(bytes, &request.cluster, &request.call, kCallFields)) return std::nullopt;
  return request;
}

std::optional<MasterResponse> DecodeMasterResponse(std::string_view bytes) {
  MasterResponse response;
  if (IsLegacy(bytes)) response.cluster_mode.reset();
  if (!DecodeMessage(bytes, &response.position.packed, &response.value, ResponseFields(response))) {
    return std::nullopt;
  }
  return response;
}

}  // namespace jfs::blocks
