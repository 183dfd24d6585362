#include "core/block_manager/data_server_registry.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "core/base/concat.h"
#include "core/base/hash.h"

namespace jfs::blocks {
namespace {

constexpr size_t kMaxIdBytes = 128;
constexpr size_t kMaxHostBytes = 255;
// Sums over all servers must fit into a signed number of Java.
constexpr uint64_t kMaxBytes = INT64_MAX / DataServerRegistry::kMaxServers;

// Names of servers appear in logs and on pages.
bool IsWord(std::string_view text, size_t max_bytes) {
  return !text.empty() && text.size() <= max_bytes &&
         std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
}

template <typename Servers>
auto Place(Servers& servers, std::string_view id) {
  return std::lower_bound(servers.begin(), servers.end(), id,
                          [](const DataServerInfo& server, std::string_view wanted) {
                            return server.id.compare(wanted) < 0;
                          });
}

// Returns the server with this id, or the end.
template <typename Servers>
auto FindIn(Servers& servers, std::string_view id) {
  const auto at = Place(servers, id);
  return at != servers.end() && at->id == id ? at : servers.end();
}

const DataServerInfo* PointerTo(const std::vector<DataServerInfo>& servers, std::string_view id) {
  const auto at = FindIn(servers, id);
  return at == servers.end() ? nullptr : &*at;
}

}  // namespace

// Lists of servers are separated by commas.
bool IsServerId(std::string_view id) {
  return IsWord(id, kMaxIdBytes) && id.find(',') == std::string_view::npos;
}

absl::Status DataServerRegistry::Report(DataServerInfo server, Micros now) {
  for (const auto& [name, text, limit] : {std::tuple("id", &server.id, kMaxIdBytes),
                                          {"address", &server.address, kMaxHostBytes},
                                          {"host name", &server.host_name, kMaxHostBytes}}) {
    if (IsWord(*text, limit)) continue;
    return absl::InvalidArgumentError(Concat("The ", name, " of a data server has 1 to ", limit,
                                             " visible characters of ASCII."));
  }
  if (!IsServerId(server.id)) {
    return absl::InvalidArgumentError("The id of a data server has no ','.");
  }
  Advance(now);
  server.heard = now;
  const DataServerInfo* const before = Find(server.id);
  const bool stays = FindLive(server.id) != nullptr && before->takes_replicas();
  server.in_service_since = stays ? before->in_service_since : now;
  if (before != nullptr && !server.ready) server.left = before->left;
  std::erase_if(server.predecessors, [](const std::string& id) { return !IsServerId(id); });
  if (server.predecessors.size() > DataServerInfo::kMaxPredecessors)
    server.predecessors.resize(DataServerInfo::kMaxPredecessors);
  server.capacity = std::min(server.capacity, kMaxBytes);
  server.used = std::min(server.used, kMaxBytes);
  server.remaining = std::min(server.remaining, kMaxBytes);
  if (slow_.contains(server.id)) {
    server.staging = std::max(server.staging, Staging::kSlow);
    server.AddProblem("slow in pipelines, so new blocks avoid it");
  }
  if (const auto known = FindIn(live_, server.id); known != live_.end()) {
    if (server.ready) last_heard_ = now;
    *known = std::move(server);
    return absl::OkStatus();
  }
  // A server that lost its disk has a new id. Clients must not be sent to the old one.
  const auto same_address = [&](const DataServerInfo& other) { return other.HasAddressOf(server); };
  if (const auto old = std::find_if(live_.begin(), live_.end(), same_address); old != live_.end()) {
    MarkDead(std::string(old->id), /*left=*/false);
  }
  for (const DataServerInfo& old : dead_) {
    if (same_address(old)) replaced_.insert(old.id);
  }
  replaced_.erase(server.id);
  if (const auto back = FindIn(dead_, server.id); back != dead_.end()) dead_.erase(back);
  if (live_.size() + dead_.size() >= kMaxServers) {
    if (dead_.empty()) {
      return absl::ResourceExhaustedError(Concat("There are ", kMaxServers, " data servers."));
    }
    dead_.erase(std::min_element(
        dead_.begin(), dead_.end(),
        [](const DataServerInfo& a, const DataServerInfo& b) { return a.heard < b.heard; }));
  }
  last_heard_ = now;
  live_.insert(Place(live_, server.id), std::move(server));
  return absl::OkStatus();
}

void DataServerRegistry::MissHeartbeat(Micros now) {
  Advance(now);
  listening_since_ = now_;
}

void DataServerRegistry::Leave(std::string_view id) { MarkDead(id, /*left=*/true); }

void DataServerRegistry::MarkDead(std::string_view id, bool left) {
  const auto at = FindIn(live_, id);
  if (at == live_.end()) return;
  DataServerInfo server = std::move(*at);
  live_.erase(at);
  server.left = left ? now_ : Micros();
  dead_.insert(Place(dead_, server.id), std::move(server));
}

std::vector<DataServerInfo> DataServerRegistry::Expire(Micros now) {
  Advance(now);
  std::vector<DataServerInfo> silent;
  for (const DataServerInfo& server : live_) {
    if (server.heard + kSilence <= now) silent.push_back(server);
  }
  for (const DataServerInfo& server : silent) MarkDead(server.id, /*left=*/false);
  std::erase_if(dead_,
                [&](const DataServerInfo& server) { return server.heard + kRemembered <= now; });
  std::erase_if(replaced_, [&](const std::string& id) { return Find(id) == nullptr; });
  FindSlowServers();
  return silent;
}

// Either end can be the cause of a slow link. The downstream one is suspected first, but a server
// that waits for several others is probably at fault itself.
void DataServerRegistry::FindSlowServers() {
  slow_.clear();
  if (std::ranges::all_of(live_, [](const auto& one) { return one.slow_peers.empty(); })) return;
  std::map<std::string, std::string_view> ids;
  for (const DataServerInfo& server : live_)
    ids[Concat(server.address, ":", server.data_port)] = server.id;
  for (const DataServerInfo& server : live_) {
    std::set<std::string_view> peers;
    for (const std::string& address : server.slow_peers) {
      if (const auto peer = ids.find(address); peer != ids.end()) peers.insert(peer->second);
    }
    if (!peers.empty()) slow_.emplace(peers.size() == 1 ? *peers.begin() : server.id);
  }
}

void DataServerRegistry::Expect(Micros now) {
  Advance(now);
  last_heard_ = now;
}

const DataServerInfo* DataServerRegistry::Find(std::string_view id) const {
  const DataServerInfo* const live = FindLive(id);
  return live != nullptr ? live : PointerTo(dead_, id);
}

const DataServerInfo* DataServerRegistry::FindLive(std::string_view id) const {
  return PointerTo(live_, id);
}

std::vector<const DataServerInfo*> DataServerRegistry::FindReady(
    const std::vector<std::string>& ids) const {
  std::vector<const DataServerInfo*> ready;
  for (const std::string& id : ids) {
    const DataServerInfo* const server = FindLive(id);
    if (server != nullptr && server->ready) ready.push_back(server);
  }
  return ready;
}

const DataServerInfo* DataServerRegistry::ChooseWriter(
    const std::set<std::string>& excluded, uint64_t sequence,
    absl::FunctionRef<int(const DataServerInfo&)> score) const {
  constexpr uint64_t kRoomBytes = 256 << 20;
  std::vector<const DataServerInfo*> fit;
  int best = 0;
  for (const DataServerInfo& server : live_) {
    if (!server.in_service()) continue;
    const int rank = (excluded.contains(server.id) ? 0 : 1024) +
                     (server.takes_replicas() ? 512 : 0) + (server.works() ? 256 : 0) +
                     (server.healthy() ? 128 : 0) +
                     (server.remaining >= kRoomBytes ? 64 + score(server) : 0);
    if (rank > best) fit.clear();
    best = std::max(best, rank);
    if (rank == best) fit.push_back(&server);
  }
  if (fit.empty()) return nullptr;
  // A full server keeps a small chance: if all are full, one still has to say so.
  const auto weight = [](const DataServerInfo* server) {
    return static_cast<double>(server->remaining) + 1;
  };
  double sum = 0;
  for (const DataServerInfo* server : fit) sum += weight(server);
  // Multiples of the golden ratio, without their whole part, are spread evenly. So even a few
  // writers get different servers.
  constexpr uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
  double place = static_cast<double>((sequence * kGoldenRatio) >> 11) * 0x1p-53 * sum;
  for (const DataServerInfo* server : fit) {
    place -= weight(server);
    if (place < 0) return server;
  }
  return fit.back();
}

std::vector<const DataServerInfo*> DataServerRegistry::RankFor(uint64_t block, size_t count) const {
  std::vector<std::pair<uint64_t, const DataServerInfo*>> ranked;
  ranked.reserve(live_.size());
  const bool any_fit = std::ranges::any_of(live_, &DataServerInfo::takes_readers);
  for (const DataServerInfo& server : live_) {
    if (any_fit ? server.takes_readers() : server.ready)
      ranked.emplace_back(HashCombine(Hash64(server.id), block), &server);
  }
  count = std::min(count, ranked.size());
  std::partial_sort(ranked.begin(), ranked.begin() + static_cast<ptrdiff_t>(count), ranked.end());
  std::vector<const DataServerInfo*> best;
  for (size_t i = 0; i < count; ++i) best.push_back(ranked[i].second);
  return best;
}

size_t DataServerRegistry::CountReady() const {
  return static_cast<size_t>(std::ranges::count_if(live_, &DataServerInfo::in_service));
}

bool DataServerRegistry::IsRestarting(std::string_view id) const {
  const DataServerInfo* const server = Find(id);
  if (server == nullptr) return now_ < listening_since_ + kAwaited;
  return server->left != Micros() && now_ < server->left + kAwaited;
}

Duration DataServerRegistry::SilenceOf(std::string_view id) const {
  if (replaced_.contains(id)) return kForever;
  const DataServerInfo* const server = Find(id);
  const auto succeeds = [id](const DataServerInfo& other) {
    return std::ranges::count(other.predecessors, id) > 0;
  };
  // What this master has heard itself comes first, and a server that has moved gets time to report.
  if (server == nullptr && settled() && std::ranges::any_of(live_, succeeds)) return kForever;
  return now_ - std::max(listening_since_, server == nullptr ? Micros() : server->heard);
}

DataServerRegistry::Succession DataServerRegistry::SuccessionOf(std::string_view id) const {
  Succession out;
  const DataServerInfo* const server = FindLive(id);
  if (server == nullptr) return out;
  for (const std::string& other : replaced_) {
    const DataServerInfo* const old = Find(other);
    if (old != nullptr && old->HasAddressOf(*server)) {
      out.replaced.push_back(other);
    }
  }
  for (const std::string& other : server->predecessors) {
    if (Find(other) != nullptr && !replaced_.contains(other)) out.returned.push_back(other);
  }
  return out;
}

void DataServerRegistry::Advance(Micros now) {
  // Heartbeats can be lost while this process is paused. Their timeout began before the pause.
  if (now_ == Micros() || now > now_ + (kSilence - kSettling)) listening_since_ = now;
  now_ = std::max(now_, now);
}

}  // namespace jfs::blocks
