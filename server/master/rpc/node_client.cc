#include "server/master/rpc/node_client.h"

#include <variant>

#include "core/kv/memory_store.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::master {

rpc::IpcError NotServingError(const NodeClient& node, protocol::Category category) {
  const std::optional<ns::Reply> refusal = node.Recovering();
  return refusal.has_value() ? protocol::ErrorOf(*refusal) : protocol::StandbyError(category);
}

std::optional<uint64_t> FindClusterVersion(const NodeClient& node) {
  if (node.state() != nullptr) return node.state()->cluster_version();
  if (node.status().phase != node::Phase::kRunning) return std::nullopt;
  // A follower of the backend `ots` has only the rows.
  const auto limits = ns::ReadRecord<ns::SetLimits>(node.rows(), ns::MetaKey(ns::MetaRow::kLimits));
  if (!limits.ok() || !limits->has_value()) return std::nullopt;
  return (*limits)->record.version;
}

UpgradeState UpgradeStateOf(const NodeClient& node) {
  const std::optional<uint64_t> version = FindClusterVersion(node);
  if (!version.has_value()) return UpgradeState::kUnknown;
  return *version < ns::kNewestVersion ? UpgradeState::kOpen : UpgradeState::kFinalized;
}

bool InSafeMode(const ns::Namespace& state, ns::NamespaceId ns) {
  // The answer is in memory: no row is read for it.
  const kv::MemoryStore no_rows;
  ns::Reply reply;
  const absl::Status read =
      state.Read(no_rows, {.ns = ns, .caller = {}, .query = ns::GetSafeMode{}}, &reply);
  const auto* truth = std::get_if<ns::Truth>(&reply.value);
  return read.ok() && truth != nullptr && truth->value;
}

std::optional<ns::Namespace::Totals> TotalsOf(const ns::Namespace* state, ns::NamespaceId ns) {
  if (state == nullptr) return std::nullopt;
  for (const ns::Namespace::NamespaceInfo& info : state->namespaces()) {
    if (info.id == ns) return state->totals(ns);
  }
  return std::nullopt;
}

}  // namespace jfs::master
