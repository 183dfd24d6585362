#include "core/data_node/leader_chooser.h"

#include <algorithm>
#include <map>
#include <utility>

#include "core/base/concat.h"
#include "core/data_node/store/volumes.h"

namespace jfs::blocks {
namespace {

constexpr Duration kChoiceInterval = 2 * kSecond, kExamineTimeout = kSecond;

}  // namespace

absl::Status LeaderChooser::Start() {
  const bool started = context_.tasks->Repeat(
      "choose a leader", [] { return kChoiceInterval; }, [this] { return Choose(); });
  return started ? absl::OkStatus() : absl::ResourceExhaustedError("cannot start a thread");
}

void LeaderChooser::SetLeaders(std::set<net::HostPort> leaders) {
  const MonitorLock lock(*monitor_);
  leaders_ = std::move(leaders);
}

void LeaderChooser::Avoid(const std::vector<net::HostPort>& addresses) {
  list_->Avoid(addresses);
  if (std::exchange(avoided_, addresses) == addresses || addresses.empty()) return;
  context_.env->Log(Env::Severity::kWarning,
                    Concat("ignoring the leader at ", net::JoinAddresses(addresses),
                           ", which does not own the block store"));
}

// A copy of the masters' disks has the same Raft group, and can reach a higher revision. So a set
// counts against other leaders only if the answer that announces it also shows the present owner.
void LeaderChooser::ConfirmMasters() {
  const std::optional<LeaderClient::Leader> used = client_->last_leader();
  if (!used.has_value() ||
      (used->announced == list_->confirmed() && used->announced == list_->learned()))
    return;
  const MasterState master_state = context_.masters->last_master_state();
  const auto is_owned = [&](const Volume* volume) {
    return context_.volumes->AuthorityOf(master_state, volume->number()).role() ==
           StoreRole::kOwner;
  };
  if (std::ranges::none_of(context_.volumes->all(), is_owned)) return;
  const std::unique_ptr<LeaderClient> leader = client_->PinnedTo(used->address, kExamineTimeout);
  const auto rank = context_.volumes->Examine(leader.get());
  if (!rank.ok() || *rank != Volumes::Rank::kOwner) return;
  const net::MasterSet set = leader->last_leader()->announced;
  // Without a set only the configuration is left, which must then lead to this master.
  if (set.revision > 0 || std::ranges::count(list_->configured(), used->address) > 0)
    list_->Confirm(set);
}

absl::Status LeaderChooser::Choose() {
  ConfirmMasters();
  // The verdict outlasts an election in the chosen cluster.
  if (context_.env->Now() >= avoided_until_) Avoid({});
  // The leader in use may be of a release whose heartbeats do not say that it leads.
  std::set<net::HostPort> leaders = {list_->addresses().front()};
  {
    const MonitorLock lock(*monitor_);
    leaders.insert(leaders_.begin(), leaders_.end());
  }
  if (leaders.size() < 2) return absl::OkStatus();
  std::multimap<Volumes::Rank, net::HostPort> ranked;
  for (const net::HostPort& address : leaders) {
    const std::unique_ptr<LeaderClient> leader = client_->PinnedTo(address, kExamineTimeout);
    if (const auto rank = context_.volumes->Examine(leader.get()); rank.ok())
      ranked.emplace(*rank, address);
  }
  if (ranked.size() < 2) return absl::OkStatus();
  std::vector<net::HostPort> worse;
  for (const auto& [rank, address] : ranked) {
    if (rank < ranked.rbegin()->first) worse.push_back(address);
  }
  avoided_until_ = context_.env->Now() + 30 * kSecond;
  Avoid(worse);
  if (!worse.empty()) list_->NoteLeader(ranked.rbegin()->second);
  return absl::OkStatus();
}

}  // namespace jfs::blocks
