#include "sim/operator_tier/oracles/history_oracle.h"

#include <variant>

#include "core/node/startup/log_conversion.h"
#include "sim/oracle/durability.h"

namespace jfs::sim {

void HistoryOracle::OnStep(const Process& master) {
  // A sole master can commit entries in the step in which it stops.
  const raft::Status& raft = master.status().raft;
  while (master.status().phase == node::Phase::kStopped && history_->last() < raft.commit.value) {
    const raft::Entry* const entry = master.master().entry(raft::LogIndex(history_->last() + 1));
    if (entry == nullptr) break;
    history_->Observe(master.id(), raft.term, *entry);
  }
  wire_.AfterStep(master);
  raft_.AfterStep(world_->now(), master.LocalNow(), master.id(), master.run(), master.master());
}

void HistoryOracle::OnReply(uint64_t floor, const ClientPorts::Call& call,
                            const node::ClientReply& reply) {
  if (reply.outcome != node::ClientReply::Outcome::kReply || RefusedUnread(reply)) return;
  // The leader rewords this refusal. The history has checked the original.
  if (reply.reply.code == ns::Code::kSafeModeAfterRollback) return;
  probes_->Hit(Probe::kRepliesCompared);
  if (history_->reference().lineage() > 1) probes_->Hit(Probe::kRepliesAfterWayBack);
  const auto* const query = std::get_if<ns::Query>(&call.plan);
  if (query == nullptr) return clients_.WriteCompleted(floor, call.id, reply);
  // The model has neither the slices nor the permissions of a diff.
  if (!std::holds_alternative<ns::DiffSnapshots>(*query))
    clients_.ReadAnswered({call.ns, call.caller, *query}, reply);
  clients_.ReadCompleted(floor, reply);
}

bool HistoryOracle::OnRescue(const Process& founder) {
  const log::RecoveredLog log =
      RecoverFiles(founder.disk().DurableFiles(), founder.config().log).value();
  const uint64_t last = history_->last();
  if (!Holds(log, founder.state().DurablePosition(),
             {raft::LogIndex(last), history_->at(last).term}))
    return false;
  for (const log::LogEntry& entry : log.entries) {
    if (entry.index > last)
      history_->Observe(founder.id(), raft::Term(log.entries.back().term), node::FromLog(entry));
  }
  return true;
}

}  // namespace jfs::sim
