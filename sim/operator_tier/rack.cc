#include "sim/operator_tier/rack.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "sim/blocks/draw_settings.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr char kOwnSite[] = "masters", kFormerSite[] = "former";

}  // namespace

Rack::Rack(Site site, Deployment* masters, uint64_t number)
    : number_(number),
      unused_(site.world, site.probes, site.store, {}),
      empty_store_(site.world, site.probes, {}),
      site_(std::move(site)) {
  site_.oracle = &unused_;
  site_.network = this;
  ConnectTo(masters);
  for (uint64_t i = 1; i <= 2; ++i) {
    servers_.push_back(std::make_unique<DataServer>(&site_, 10 * number + i));
    servers_.back()->Start();
  }
}

void Rack::CutPower(Duration down) {
  for (const auto& server : servers_) server->Crash(DataServer::Loss::kUnsynced, down);
}

void Rack::ReplaceServers() {
  for (const auto& server : servers_) {
    server->Drain(true, 15 * kSecond);
    server->Stop(kSecond, /*replace=*/true);
    Sleep(15 * kSecond);
  }
}

void Rack::LoseServers(Dice* dice) {
  for (const auto& server : servers_) {
    if (dice->Percent(60)) {
      server->Crash(DataServer::Loss::kDisk, kSecond);
    } else {
      server->Vanish(DataServer::Loss::kUnsynced,
                     FaultPeriods::kGoneTimeout + FaultPeriods::kLongestFault);
    }
  }
}

void Rack::Reconfigure(Dice* dice) {
  DrawCache(dice, &site_);
  DrawBufferSizes(dice, &site_.options);
  site_.options.page_rows = static_cast<uint32_t>(dice->Between(1, 30));
  CutPower(kSecond);
}

void Rack::RestartWith(const blocks::DataNodeOptions& options) {
  site_.options = options;
  CutPower(kSecond);
}

void Rack::StartWithoutStore(Duration time) {
  empty_store_.MoveTo(site_.store->uri());
  BlockStore* const store = std::exchange(site_.store, &empty_store_);
  CutPower(kSecond);
  Sleep(time);
  // They go on serving their other volume.
  if ((IsAnyReady() && site_.second_store == nullptr) || !empty_store_.objects().empty())
    Violate("blocks", "a data server takes an empty store for that of its cluster");
  site_.store = store;
  CutPower(kSecond);
}

void Rack::Halt() {
  admin_.Kill();
  for (const auto& server : servers_) server->Halt();
}

bool Rack::IsAnyReady() const {
  return std::ranges::any_of(servers_, [](const auto& server) {
    const std::optional<blocks::DataServerInfo> self = server->DescribeIfCalm();
    return self.has_value() && self->ready;
  });
}

bool Rack::Has(const std::string& bytes, bool anywhere) const {
  return std::ranges::any_of(servers_, [&](const auto& server) {
    return std::ranges::any_of(server->Files(), [&](const auto& file) {
      return anywhere ? file.second.find(bytes) != std::string::npos
                      : file.second.starts_with(bytes);
    });
  });
}

Deployment* Rack::ClusterAt(const net::HostPort& address) const {
  return IsOwn(address) ? masters_ : former_;
}

bool Rack::IsOwn(const net::HostPort& address) const { return address.host == kOwnSite; }

std::vector<net::HostPort> Rack::addresses() const {
  std::vector<net::HostPort> all = AddressesAt(kFormerSite);
  std::ranges::copy(AddressesAt(kOwnSite), std::back_inserter(all));
  return all;
}

absl::StatusOr<MasterGroup::Answer> Rack::Ask(net::MasterSelector* selector, net::MasterList* list,
                                              MasterGroup::Planner plan, Duration timeout) {
  const ClientCall call{.plan = plan,
                        .id = masters_->NextCallId(),
                        .timeout = timeout,
                        .declares_retries = false,
                        .list = list};
  return CallMasters(site_.world, selector, call, [&](const net::HostPort& address, bool retry) {
    Deployment* const cluster = ClusterAt(address);
    return cluster != nullptr ? cluster->Dial(address, call, retry) : CallAttempt();
  });
}

std::optional<HeartbeatResponse> Rack::Heartbeat(const net::HostPort& address,
                                                 const blocks::DataServerInfo& server,
                                                 const blocks::CacheReport& cached) {
  Deployment* const cluster = ClusterAt(address);
  return cluster != nullptr ? cluster->TakeHeartbeat(address, server, cached) : std::nullopt;
}

}  // namespace jfs::sim
