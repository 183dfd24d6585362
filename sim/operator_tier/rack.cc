#include "sim/operator_tier/rack.h"

#include <algorithm>
#include <utility>

namespace jfs::sim {

Rack::Rack(Site site, uint64_t number)
    : number_(number), unused_(site.world, site.probes, site.store, {}), site_(std::move(site)) {
  site_.oracle = &unused_;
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

void Rack::Halt() {
  for (const auto& server : servers_) server->Halt();
}

bool Rack::Has(const std::string& bytes, bool anywhere) const {
  return std::ranges::any_of(servers_, [&](const auto& server) {
    return std::ranges::any_of(server->Files(), [&](const auto& file) {
      return anywhere ? file.second.find(bytes) != std::string::npos
                      : file.second.starts_with(bytes);
    });
  });
}

}  // namespace jfs::sim
