#include "server/master/rpc/node_client.h"

#include <variant>

#include "core/kv/memory_store.h"

namespace jfs::master {

rpc::IpcError NotServingError(const NodeClient& node, protocol::Category category) {
  const std::optional<ns::Reply> refusal = node.Recovering();
  return refusal.has_value() ? protocol::ErrorOf(*refusal) : protocol::StandbyError(category);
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
