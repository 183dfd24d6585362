#include "sim/oracle/upgrade_oracle.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

#include "core/ns/api/codec.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr uint8_t kLastReleasedOperation = 75;
// After this time, a leader may take a silent master for gone.
constexpr Duration kSilence = 50 * kSecond;

}  // namespace

bool IsNewerThanRelease(const ns::Command& command) {
  if (const auto* finalize = std::get_if<ns::FinalizeUpgrade>(&command.operation))
    return finalize->version > ns::kVersion040;
  if (const auto* limits = std::get_if<ns::SetLimits>(&command.operation))
    return limits->version > ns::kVersion040;
  return ns::OperationNumber(command.operation) > kLastReleasedOperation;
}

UpgradeOracle::Seen& UpgradeOracle::SeenOf(NodeId node, uint64_t run) {
  Seen& seen = seen_[node];
  if (seen.run != run) seen = {.run = run};
  return seen;
}

void UpgradeOracle::Delivered(Micros now, NodeId node, uint64_t run, NodeId from, bool old) {
  Seen& seen = SeenOf(node, run);
  if (old) {
    seen.old[from] = now;
  } else {
    seen.old.erase(from);
    seen.known_old.erase(from);
  }
}

void UpgradeOracle::AfterStep(Micros now, NodeId node, uint64_t run, const Master& master) {
  const raft::Status& status = master.status().raft;
  Seen& seen = SeenOf(node, run);
  if (master.current() != nullptr) CheckOldEntries(node, master.status(), &seen);
  std::map<NodeId, Micros> old = std::exchange(seen.known_old, seen.old);
  std::erase_if(old, [now](const auto& one) { return now > one.second + kSilence; });
  const raft::LogIndex before = std::exchange(seen.last_index, status.last_index);
  const bool led = std::exchange(seen.leads, status.role == raft::Role::kLeader);
  if (!led || !seen.leads || old.empty() || IsFinal()) return;
  for (raft::LogIndex index = before + 1; index <= status.last_index; ++index) {
    const raft::Entry* const entry = master.entry(index);
    if (entry == nullptr || entry->kind != raft::EntryKind::kCommand) continue;
    const ns::CommandBatch batch = ns::DecodeCommandBatch(entry->payload.view()).value();
    if (std::none_of(batch.commands.begin(), batch.commands.end(), IsNewerThanRelease)) continue;
    Violate("upgrade", absl::StrCat("node ", node.value, " proposes entry ", index.value,
                                    ", which the last release cannot apply, and knows that node ",
                                    old.begin()->first.value, " runs that release"));
  }
}

void UpgradeOracle::CheckOldEntries(NodeId node, const node::NodeStatus& status, Seen* seen) const {
  if (status.phase != node::Phase::kRunning) return;
  const uint64_t old = history_->last_old_entry();
  if (status.state_hash == 0) {
    seen->began_empty = true;
  } else if (old != 0 && (status.raft.applied.value <= old ||
                          (seen->began_empty && status.snapshots_installed == 0))) {
    Violate("upgrade",
            absl::StrCat("node ", node.value, " runs with a state that it has from entry ", old,
                         ", which is older than the last release"));
  }
}

bool UpgradeOracle::IsFinal() {
  while (!final_ && entries_read_ < history_->last()) {
    for (const CommittedHistory::Command& one : history_->at(++entries_read_).commands) {
      final_ = final_ || IsNewerThanRelease(one.command);
    }
  }
  return final_;
}

}  // namespace jfs::sim
