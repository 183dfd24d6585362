#include "core/data_node/context/slow_peers.h"

#include "core/base/concat.h"
#include "core/blocks/heartbeat.h"

namespace jfs::blocks {

void SlowPeers::Note(const std::string& address, uint64_t bytes, Duration latency) {
  const Duration allowed = SlowWatch::kDiskOrPeer.For(bytes);
  const MonitorLock lock(*monitor_);
  if (!peers_.contains(address) &&
      (latency <= allowed || peers_.size() >= DataServerInfo::kMaxSlowPeers))
    return;
  SlowWatch& peer = peers_[address];
  const Micros now = env_->Now();
  if (!peer.Count(now, latency, allowed) || !peer.slow(now)) return;
  env_->Log(Env::Severity::kWarning, Concat("slow peer ", address, ": its acks keep taking ",
                                            latency / kMillisecond, " ms"));
}

std::vector<std::string> SlowPeers::List() {
  const MonitorLock lock(*monitor_);
  const Micros now = env_->Now();
  std::erase_if(peers_, [now](const auto& peer) { return !peer.second.remembers(now); });
  std::vector<std::string> slow;
  for (const auto& [address, peer] : peers_) {
    if (peer.slow(now)) slow.push_back(address);
  }
  return slow;
}

}  // namespace jfs::blocks
