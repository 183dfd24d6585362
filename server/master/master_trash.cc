#include <algorithm>
#include <utility>

#include "absl/time/clock.h"

#include "core/base/overload.h"
#include "core/ns/keys.h"
#include "core/ns/records.h"
#include "server/master/master.h"

// The master makes the calls of the trash emptier.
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

void Master::WatchTrash() {
  if (!trash_) {
    trash_.emplace(
        TrashEmptier::Options{.keep = ToDuration(config_.trash_interval_minutes),
                              .round_interval = ToDuration(config_.trash_checkpoint_minutes),
                              .zone = absl::LocalTimeZone()},
        absl::Now());
    trash_caller_ = {FindOwnUser(config_.security), {config_.superuser_group}, true, "127.0.0.1"};
  }
  loop_->After(kSecond, [this] { WatchTrash(); });
  if (!Serving() || draining_ || node_->state() == nullptr) return;
  std::vector<ns::NamespaceId> served;
  for (uint32_t listener = 0; listener < config_.namespaces.size(); ++listener) {
    if (const ns::NamespaceId ns = NamespaceOf(listener); ns != 0) served.push_back(ns);
  }
  CallForTrash(trash_->Tick(absl::Now(), served));
}

void Master::CallForTrash(std::optional<TrashEmptier::Call> call) {
  Report(trash_->TakeEvents());
  if (!call) return;
  trash_call_ = node::CallHandle(trash_call_.value + 1);
  trash_asks_time_ = std::holds_alternative<TrashEmptier::AskTime>(call->request);
  const ns::Caller& caller = trash_caller_;
  const auto command = [&](ns::Operation operation) {
    return node::ClientCommand{trash_call_, {call->ns, caller, {}, std::move(operation)}};
  };
  std::visit(
      Overload{
          // Any command gets the time. Deletions also get it while the disks are short of space.
          // The root cannot be deleted, so this one does nothing and needs no audit line.
          [&](TrashEmptier::AskTime) {
            inputs_.push_back(command(ns::Delete{.path = "/", .recursive = false}));
          },
          [&](ns::Operation& operation) { Submit(command(std::move(operation))); },
          [&](ns::Query& query) {
            inputs_.push_back(node::ClientRead{trash_call_, {call->ns, caller, std::move(query)}});
          },
      },
      call->request);
  // The empty task makes the next turn begin at once.
  loop_->Post([] {});
}

void Master::AnswerTrash(const node::ClientReply& reply) {
  const absl::Time now = absl::Now();
  if (reply.outcome == node::ClientReply::Outcome::kDiskLow && !trash_asks_time_) {
    return CallForTrash(trash_->OnNoSpace(now));
  }
  if (reply.outcome != node::ClientReply::Outcome::kReply) return trash_->OnFailure(now);
  if (!trash_asks_time_) return CallForTrash(trash_->OnReply(now, reply.reply));
  // Other refusals are those of safe mode and recovery mode. The round waits for their end.
  const ns::Code code = reply.reply.code;
  const bool writable = code == ns::Code::kOk || code == ns::Code::kDirectoryNotEmpty;
  const std::optional<absl::Time> agreed =
      writable && node_->state() != nullptr ? ReadClusterTime(node_->rows()) : std::nullopt;
  if (!agreed) return trash_->OnFailure(now);
  CallForTrash(trash_->OnTime(now, *agreed));
}

}  // namespace jfs::master
