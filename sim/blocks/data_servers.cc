#include "sim/blocks/data_servers.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"

namespace jfs::sim {
namespace {

constexpr Duration kRoundEvery = 500 * kMillisecond;
constexpr Duration kWayLow = 50, kWayHigh = 5 * kMillisecond;
// Most readers use a location soon, and some after a while.
constexpr Duration kUsualUse = 2 * kSecond, kLongestUse = 8 * kSecond;
constexpr Ratio kCrashes{1, 40};

}  // namespace

DataServers::DataServers(World* world, Probes* probes, BlockStore* store, uint64_t generation,
                         int count, PlantedBugs bugs, Whims whims)
    : world_(world), whims_(whims), generation_(generation) {
  const bool soon = world->Between(Stream::kBlockStore, DecisionKey::Of(5700), 0, 1) == 0;
  dead_for_millis_ = soon ? 2'000 : 25'000;
  for (int i = 1; i <= count; ++i) names_.push_back(absl::StrCat("data-", generation, "-", i));
  for (const std::string& name : names_) {
    servers_.push_back(
        std::make_unique<DataServer>(world, probes, store, &synced_, this, name, bugs));
  }
}

std::vector<std::string> DataServers::live() const {
  std::vector<std::string> live;
  for (const auto& server : servers_) {
    if (!server->down()) live.push_back(server->name());
  }
  return live;
}

DataServer* DataServers::Find(const std::string& name) const {
  for (const auto& server : servers_) {
    if (server->name() == name) return server.get();
  }
  CHECK(false) << "there is no data server " << name;
  return nullptr;
}

void DataServers::Start() {
  stopped_ = false;
  world_->After(kRoundEvery, [this] { Round(); });
}

void DataServers::Round() {
  if (stopped_ || world_->frozen()) return;
  ++round_;
  for (size_t i = 0; i < servers_.size(); ++i) {
    const DecisionKey who = DecisionKey::Of(5500, generation_, round_, i);
    if (!world_->Fault(FaultKind::kDataServerCrash, who, kCrashes)) continue;
    // A disk is rarely lost.
    const uint64_t kind = world_->Between(Stream::kNemesis, who, 0, 9);
    const Duration down = world_->Between(Stream::kNemesis, DecisionKey(who).Add(1), kMillisecond,
                                          kind % 2 == 0 ? kSecond : 10 * kSecond);
    servers_[i]->Crash(kind == 0  ? DataServer::Loss::kDisk
                       : kind < 5 ? DataServer::Loss::kUnsynced
                                  : DataServer::Loss::kNothing,
                       down);
  }
  world_->After(kRoundEvery, [this] { Round(); });
}

Duration DataServers::DrawDelay(DecisionKey who, Duration high) const {
  return world_->Between(Stream::kNetworkDelay, who.Add(1), kWayLow, high);
}

void DataServers::Write(DecisionKey who, const Transfer& transfer, DataServer::Done done) {
  world_->After(DrawDelay(who, kWayHigh), [this, who, transfer, done = std::move(done)]() mutable {
    Find(transfer.servers.front())->Write(who, transfer, std::move(done));
  });
}

void DataServers::Read(DecisionKey who, const Fetch& fetch, DataServer::Done done) {
  const bool late = world_->Between(Stream::kWorkload, who, 0, 3) == 0;
  world_->After(DrawDelay(who, late ? kLongestUse : kUsualUse),
                [this, who, fetch, done = std::move(done)]() mutable {
                  Find(fetch.server)->Read(who, fetch, std::move(done));
                });
}

void DataServers::StopPurging() {
  for (const auto& server : servers_) server->StopPurging();
}

bool DataServers::idle() const {
  return std::all_of(servers_.begin(), servers_.end(),
                     [](const auto& server) { return server->idle(); });
}

}  // namespace jfs::sim
