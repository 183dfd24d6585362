#include "server/data/leader_chooser.h"

#include <algorithm>
#include <map>

#include "core/base/concat.h"
#include "core/data_node/store/volumes.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {

void LeaderChooser::SetLeaders(std::set<net::HostPort> leaders) {
  const std::lock_guard lock(mutex_);
  leaders_ = std::move(leaders);
}

void LeaderChooser::Avoid(const std::vector<net::HostPort>& addresses) {
  options_.masters->Avoid(addresses);
  if (std::exchange(avoided_, addresses) == addresses || addresses.empty()) return;
  spdlog::warn(Concat("ignoring the leader at ", net::JoinAddresses(addresses),
                      ", which does not own the block store"));
}

rpc::IpcClient::Options LeaderChooser::OptionsFor(const net::HostPort& address) const {
  rpc::IpcClient::Options only = options_;
  only.addresses = {address};
  only.masters = nullptr;
  only.give_up_after = kSecond;
  return only;
}

// A copy of the masters' disks has the same Raft group, and can reach a higher revision. So a set
// counts against other leaders only if the answer that announces it also shows the present owner.
void LeaderChooser::ConfirmMasters() {
  net::MasterList& list = *options_.masters;
  const std::optional<MasterClient::Leader> used = client_->last_leader();
  if (!used.has_value() ||
      (used->announced == list.confirmed() && used->announced == list.learned()))
    return;
  const blocks::MasterState master_state = context_.masters->last_master_state();
  const auto is_owned = [&](const blocks::Volume* volume) {
    return context_.volumes->AuthorityOf(master_state, volume->number()).role() ==
           blocks::StoreRole::kOwner;
  };
  if (std::ranges::none_of(context_.volumes->all(), is_owned)) return;
  MasterClient leader(OptionsFor(used->address));
  const auto rank = context_.volumes->Examine(&leader);
  if (!rank.ok() || *rank != blocks::Volumes::Rank::kOwner) return;
  const net::MasterSet set = leader.last_leader()->announced;
  // Without a set only the configuration is left, which must then lead to this master.
  if (set.revision > 0 || std::ranges::count(list.configured(), used->address) > 0)
    list.Confirm(set);
}

absl::Status LeaderChooser::Choose() {
  ConfirmMasters();
  // The verdict outlasts an election in the chosen cluster.
  if (context_.env->Now() >= avoided_until_) Avoid({});
  // The leader in use may be of a release whose heartbeats do not say that it leads.
  std::set<net::HostPort> leaders = {options_.masters->addresses().front()};
  {
    const std::lock_guard lock(mutex_);
    leaders.insert(leaders_.begin(), leaders_.end());
  }
  if (leaders.size() < 2) return absl::OkStatus();
  std::multimap<blocks::Volumes::Rank, net::HostPort> ranked;
  for (const net::HostPort& address : leaders) {
    MasterClient leader(OptionsFor(address));
    if (const auto rank = context_.volumes->Examine(&leader); rank.ok())
      ranked.emplace(*rank, address);
  }
  if (ranked.size() < 2) return absl::OkStatus();
  std::vector<net::HostPort> worse;
  for (const auto& [rank, address] : ranked) {
    if (rank < ranked.rbegin()->first) worse.push_back(address);
  }
  avoided_until_ = context_.env->Now() + 30 * kSecond;
  Avoid(worse);
  if (!worse.empty()) options_.masters->NoteLeader(ranked.rbegin()->second);
  return absl::OkStatus();
}

}  // namespace jfs::data_server
