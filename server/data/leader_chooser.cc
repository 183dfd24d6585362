#include "server/data/leader_chooser.h"

#include <map>

#include "core/base/concat.h"
#include "core/blocks/volumes.h"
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

absl::Status LeaderChooser::Choose() {
  const blocks::Source source = context_.masters->last_source();
  for (const blocks::Volume* const volume : context_.volumes->all()) {
    if (context_.volumes->AuthorityOf(source, volume->number()).role() == blocks::StoreRole::kOwner)
      client_->SetOwner(source.cluster());
  }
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
    rpc::IpcClient::Options only = options_;
    only.addresses = {address};
    only.masters = nullptr;
    only.give_up_after = kSecond;
    MasterClient leader(std::move(only));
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
