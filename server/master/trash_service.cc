#include "server/master/trash_service.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "os/time_zone.h"
#include "server/master/log_events.h"

namespace jfs::master {
namespace {

absl::Duration ToDuration(uint64_t minutes) {
  // Longer times would not fit into an absl::Time.
  constexpr uint64_t kMostMinutes = uint64_t{1} << 40;
  return absl::Minutes(static_cast<int64_t>(std::min(minutes, kMostMinutes)));
}

}  // namespace

TrashService::TrashService(const Config& config, NodeClient* node,
                           std::function<absl::Time()> clock)
    : node_(node),
      clock_(std::move(clock)),
      listeners_(config.namespaces.size()),
      caller_{FindOwnUser(config.security), {config.superuser_group}, true, "127.0.0.1"},
      emptier_({.keep = ToDuration(config.trash_interval_minutes),
                .round_interval = ToDuration(config.trash_checkpoint_minutes),
                .zone = os::LocalZone(),
                .snapshot_trash = config.namenode.snapshot_trash},
               clock_()) {}

void TrashService::Tick() {
  if (!node_->serving() || node_->state() == nullptr) return;
  std::vector<ns::NamespaceId> served;
  for (uint32_t listener = 0; listener < listeners_; ++listener) {
    if (const ns::NamespaceId ns = node_->NamespaceOf(listener); ns != 0) served.push_back(ns);
  }
  emptier_.KeepAtLeast(ToDuration(node_->state()->setting(ns::kTrashSetting)));
  Submit(emptier_.Tick(clock_(), served));
}

void TrashService::Submit(std::optional<trash::TrashEmptier::Call> call) {
  LogEvents(emptier_.TakeEvents());
  if (!call) return;
  const CallContext context = {.internal = !call->changes_tree};
  const auto on_reply = [this](const node::ClientReply& reply) {
    Submit(emptier_.OnReply(clock_(), reply, node_->state() != nullptr ? &node_->rows() : nullptr));
  };
  if (auto* const operation = std::get_if<ns::Operation>(&call->request)) {
    node_->Submit({call->ns, caller_, {}, std::move(*operation)}, context, on_reply);
  } else {
    node_->Submit({call->ns, caller_, std::get<ns::Query>(std::move(call->request))}, {}, context,
                  on_reply);
  }
}

}  // namespace jfs::master
