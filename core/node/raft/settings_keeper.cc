#include "core/node/raft/settings_keeper.h"

#include <algorithm>
#include <vector>

#include "core/base/concat.h"

namespace jfs::node {
namespace {

// Returns an empty text if each port of this master leads to the namespace that clients expect.
std::string DescribeWrongPort(const Config& config, const ns::Namespace& state) {
  for (const auto& [setting, name] : config.ports) {
    for (const ns::Namespace::NamespaceInfo& agreed : state.namespaces()) {
      if (agreed.id != state.setting(setting) || state.FindNamespace(name) == agreed.id) continue;
      return Concat("this master and the cluster differ in ", setting, ": ", name, " instead of ",
                    agreed.name, ", so this master does not serve that port (see jfs.namespaces)");
    }
  }
  return "";
}

// Returns an empty text unless a longer duration is in force than `own` has.
std::string DescribeLonger(const ns::Settings& own, const ns::Settings& in_force, bool inherited) {
  std::string values;
  for (const auto& [name, value] : in_force) {
    if (!IsProtectiveDuration(name) || !own.contains(name) || value <= own.at(name)) continue;
    const uint64_t unit = name.ends_with("-minutes")   ? 60'000
                          : name.ends_with("-seconds") ? 1000
                                                       : 1;
    values += Concat(name, "=", value / unit, " ");
  }
  if (values.empty()) return "";
  if (!inherited) {
    return Concat("this master and the cluster differ: ", values,
                  "stays in force until all voters run without it");
  }
  return Concat("this master and its predecessor differ: ", values,
                "stays in force until all masters have it, or until 'nameraft store release'");
}

}  // namespace

ns::Settings SettingsKeeper::ReadOwn(const ns::Namespace& state) const {
  ns::Settings own = config_.settings;
  if (config_.mirror.bucket) {
    own[ns::kRetentionSetting] = config_.mirror.upload_limits.bucket.retention / kMillisecond;
  }
  for (const auto& [setting, name] : config_.ports) {
    if (const auto id = state.FindNamespace(name)) own[setting] = *id;
  }
  return own;
}

NodeId SettingsKeeper::Step(const StepContext& step, const ns::Namespace& state,
                            const raft::Membership& membership) {
  if (step.now < due_ || !state.has_namespaces() || step.raft.leader == NodeId{} ||
      (step.leads() && !step.raft.ready)) {
    return {};
  }
  due_ = step.now + kSecond;
  own_ = ReadOwn(state);
  if (own_.empty()) return {};
  if (!step.leads()) {
    NoteDisagreement(step, DescribeWrongPort(config_, state));
    peers_->SendIfKnown(step.raft.leader, Lane::kControl, SettingsReport{own_}, step.out);
    return {};
  }
  agreement_.Hear(config_.raft.self, own_, step.now);
  // The masters of the backend ots do not hear each other, so each inherits from the last leader.
  const uint64_t author = ns::Position::Of(state.position().lineage(),
                                           config_.mirror.whole() ? step.raft.term.value : 0)
                              .packed;
  const std::vector<NodeId> voters = membership.voters();
  const ns::Settings next = agreement_.Decide(state.settings(), voters, author, step.now);
  std::string text = DescribeWrongPort(config_, state);
  if (text.empty()) text = Compare(step, membership);
  if (text.empty() && !config_.mirror.load_limits.clone)
    text = DescribeLonger(own_, next, /*inherited=*/next.at(ns::kAuthorSetting) != author);
  NoteDisagreement(step, text);
  if (state.cluster_mode().kind == ns::ClusterMode::Kind::kPast) return {};
  if (next != state.settings()) calls_->AddInternal(ns::SetSettings{next});
  const auto fit = [&](NodeId master) { return agreement_.MayLead(master, next, step.now); };
  const auto successor = std::ranges::find_if(voters, fit);
  return fit(config_.raft.self) || successor == voters.end() ? NodeId{} : *successor;
}

std::string SettingsKeeper::Compare(const StepContext& step,
                                    const raft::Membership& membership) const {
  std::string text;
  for (const NodeId voter : membership.voters()) {
    const std::string name = FindDifference(voter, step.now);
    if (name.empty()) continue;
    text += Concat(text.empty() ? "" : "; ", "masters ", config_.raft.self.value, " and ",
                   voter.value, " differ in ", name);
  }
  return text;
}

void SettingsKeeper::NoteDisagreement(const StepContext& step, const std::string& text) {
  if (std::exchange(disagreement_, text) == text || text.empty()) return;
  step.out->events.push_back(
      {Event::Severity::kWarning, text + ". Make their configuration files agree"});
}

}  // namespace jfs::node
