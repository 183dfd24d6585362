#include "server/master/trash_service.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/overload.h"
#include "core/ns/keys.h"
#include "core/ns/records.h"
#include "server/master/log_events.h"

namespace jfs::master {
namespace {

absl::Duration ToDuration(uint64_t minutes) {
  // Longer times would not fit into an absl::Time.
  constexpr uint64_t kMostMinutes = uint64_t{1} << 40;
  return absl::Minutes(static_cast<int64_t>(std::min(minutes, kMostMinutes)));
}

// Returns the time that the leader has given to the last entry.
std::optional<absl::Time> ReadClusterTime(const kv::View& rows) {
  std::string row;
  bool found = false;
  ns::CountersRecord counters;
  if (!rows.Get(ns::MetaKey(ns::MetaRow::kCounters), &row, &found).ok() || !found ||
      !ns::DecodeRecord(row, &counters)) {
    return std::nullopt;
  }
  return absl::FromUnixMillis(static_cast<int64_t>(counters.wall.value));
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
                .zone = absl::LocalTimeZone()},
               clock_()) {}

void TrashService::Tick() {
  if (!node_->serving() || node_->state() == nullptr) return;
  std::vector<ns::NamespaceId> served;
  for (uint32_t listener = 0; listener < listeners_; ++listener) {
    if (const ns::NamespaceId ns = node_->NamespaceOf(listener); ns != 0) served.push_back(ns);
  }
  Submit(emptier_.Tick(clock_(), served));
}

void TrashService::Submit(std::optional<TrashEmptier::Call> call) {
  LogEvents(emptier_.TakeEvents());
  if (!call) return;
  const auto on_reply = [this](const node::ClientReply& reply) { OnReply(reply); };
  std::visit(
      Overload{
          // Any command gets the time. Deletions also get it while the disks are short of space.
          // The root cannot be deleted, so this one does nothing and needs no audit line.
          [&](TrashEmptier::AskTime) {
            node_->Submit({call->ns, caller_, {}, ns::Delete{.path = "/", .recursive = false}},
                          {.internal = true},
                          [this](const node::ClientReply& reply) { OnTime(reply); });
          },
          [&](ns::Operation& operation) {
            node_->Submit({call->ns, caller_, {}, std::move(operation)}, {}, on_reply);
          },
          [&](ns::Query& query) {
            node_->Submit({call->ns, caller_, std::move(query)}, {}, {.internal = true}, on_reply);
          },
      },
      call->request);
}

void TrashService::OnTime(const node::ClientReply& reply) {
  // Other refusals are those of safe mode and recovery mode. The round waits for their end.
  const ns::Code code = reply.reply.code;
  const bool writable = reply.outcome == node::ClientReply::Outcome::kReply &&
                        (code == ns::Code::kOk || code == ns::Code::kDirectoryNotEmpty);
  const std::optional<absl::Time> agreed =
      writable && node_->state() != nullptr ? ReadClusterTime(node_->rows()) : std::nullopt;
  if (!agreed) return emptier_.OnFailure(clock_());
  Submit(emptier_.OnTime(clock_(), *agreed));
}

void TrashService::OnReply(const node::ClientReply& reply) {
  using Outcome = node::ClientReply::Outcome;
  if (reply.outcome == Outcome::kDiskLow) return Submit(emptier_.OnNoSpace(clock_()));
  if (reply.outcome != Outcome::kReply) return emptier_.OnFailure(clock_());
  Submit(emptier_.OnReply(clock_(), reply.reply));
}

}  // namespace jfs::master
