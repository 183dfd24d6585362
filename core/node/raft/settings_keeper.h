#ifndef CORE_NODE_RAFT_SETTINGS_KEEPER_H_
#define CORE_NODE_RAFT_SETTINGS_KEEPER_H_

#include <map>
#include <string>
#include <utility>

#include "core/node/calls.h"
#include "core/node/node.h"
#include "core/node/raft/peers.h"
#include "core/node/raft/settings_agreement.h"
#include "core/node/raft/step_context.h"

namespace jfs::node {

// One master's part in keeping the settings of the cluster: a follower reports those of its file,
// and the leader replicates what the SettingsAgreement decides.
class SettingsKeeper {
 public:
  // All must outlive this object.
  SettingsKeeper(const Config& config, const Peers* peers, Calls* calls)
      : config_(config), peers_(peers), calls_(calls) {}

  void OnReport(NodeId from, ns::Settings settings, Micros now) {
    agreement_.Hear(from, std::move(settings), now);
  }
  // Acts once a second, for which Raft's heartbeats are frequent enough. Returns the master that
  // should lead instead (SettingsAgreement::MayLead), or NodeId{}.
  NodeId Step(const StepContext& step, const ns::Namespace& state,
              const raft::Membership& membership);

  // For the leader: the names of the settings in which a master differs from it, or an empty text.
  std::string FindDifference(NodeId master, Micros now) const {
    return agreement_.FindDifference(master, own_, now);
  }
  // Returns a sentence about the masters that differ, or an empty text.
  const std::string& disagreement() const { return disagreement_; }

 private:
  ns::Settings ReadOwn(const ns::Namespace& state) const;
  void NoteDisagreement(const StepContext& step, const std::string& text);
  std::string Compare(const StepContext& step, const raft::Membership& membership) const;

  const Config& config_;
  const Peers* const peers_;
  Calls* const calls_;
  SettingsAgreement agreement_;
  ns::Settings own_;
  Micros due_;
  std::string disagreement_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_SETTINGS_KEEPER_H_
