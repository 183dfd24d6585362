#include "core/block_manager/cache_map.h"

namespace jfs::blocks {
namespace {

constexpr size_t kSweptPairs = 50'000;

}  // namespace

void CacheMap::Forget(const Series& series) {
  // The present pass may be beyond some of its pairs.
  if (by_series_.erase(series.number) > 0) passes_due_ = 2;
}

bool CacheMap::Apply(const std::string& server, const CacheReport& report) {
  Series& series = by_server_[server];
  if (report.sequence == CacheReport::kFirst) {
    Forget(series);
    series = {.number = ++last_series_};
    by_series_[series.number] = server;
  }
  if (report.sequence != series.sequence + 1) return false;
  series.sequence = report.sequence;
  for (const uint64_t stamp : report.removed)
    series.objects -= cached_.erase({stamp, series.number});
  for (const uint64_t stamp : report.added) {
    if (cached_.size() < limit_ && cached_.insert({stamp, series.number}).second) ++series.objects;
  }
  return true;
}

std::vector<std::string> CacheMap::Find(uint64_t stamp) const {
  std::vector<std::string> servers;
  for (auto at = cached_.lower_bound({stamp, 0}); at != cached_.end() && at->first == stamp; ++at) {
    if (const auto server = by_series_.find(at->second); server != by_series_.end())
      servers.push_back(server->second);
  }
  return servers;
}

uint64_t CacheMap::CountOf(const std::string& server) const {
  const auto at = by_server_.find(server);
  return at == by_server_.end() ? 0 : at->second.objects;
}

void CacheMap::Sweep(absl::FunctionRef<bool(const std::string&)> exists) {
  for (auto at = by_server_.begin(); at != by_server_.end();) {
    const bool gone = !exists(at->first);
    if (gone) Forget(at->second);
    at = gone ? by_server_.erase(at) : std::next(at);
  }
  if (passes_due_ == 0) return;
  auto at = cached_.lower_bound(cursor_);
  for (size_t i = 0; i < kSweptPairs && at != cached_.end(); ++i) {
    at = by_series_.contains(at->second) ? std::next(at) : cached_.erase(at);
  }
  cursor_ = at == cached_.end() ? Cached() : *at;
  if (at == cached_.end()) --passes_due_;
}

}  // namespace jfs::blocks
