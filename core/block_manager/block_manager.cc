#include "core/block_manager/block_manager.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <type_traits>
#include <utility>

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/blocks/authority.h"
#include "core/blocks/object_format.h"
#include "core/blocks/ownership.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/api/server_list.h"

namespace jfs::blocks {
namespace {

constexpr size_t kMaxListed = 16;  // cached copies of a block
// Each further copy costs one fetch from the store, which so many hosts then share.
constexpr size_t kHostsPerCopy = 8;

// Limit for the rows behind one response. The server asks again for the rest.
constexpr uint32_t kMaxListedRows = 10'000;
constexpr size_t kMaxFavoredBlocks = 20'000;

// Clients send what a reverse lookup gives them, with or without the domain.
bool IsNameOf(const std::string& host, const DataServerInfo& server) {
  return (host == "localhost" ? "127.0.0.1" : host) == server.address || host == server.host_name ||
         host.starts_with(server.host_name + ".") || server.host_name.starts_with(host + ".");
}

constexpr size_t kMaxSuspects = 1'000, kSuspectsPerPoll = 16;
// Servers repeat their reports every second. An older one may be from a process that has ended.
constexpr Duration kReportLifetime = 5 * kSecond;
// How long the servers of a cluster may take to come back, one after the other.
constexpr Duration kRejoinTime = 30 * kSecond;
// Longer than a failover, so that only recoveries that have ended are dropped.
constexpr Duration kRecoveryLifetime = 120 * kSecond;
// A claim or a drain must not take effect long after its operator has given up.
constexpr Duration kClaimLifetime = 6 * kSecond;

// Returns what an operator may call a server.
std::vector<std::string> NamesOf(const DataServerInfo& server) {
  return {server.id, server.host_name, server.address,
          Concat(server.host_name, ":", server.data_port),
          Concat(server.address, ":", server.data_port)};
}

absl::Status ForeignCluster(uint64_t theirs, uint64_t ours) {
  return absl::FailedPreconditionError(
      Concat("This data server belongs to cluster ", ClusterName(theirs), ", but this master to ",
             ours == 0 ? "a cluster without data" : ClusterName(ours), "."));
}

}  // namespace

void BlockManager::SetVolumes(const std::vector<ns::VolumeInfo>& volumes) {
  cluster_ = volumes.empty() ? 0 : ClusterOf(volumes.front().id);
  cluster_mode_.branch = volumes.empty() ? 0 : volumes.front().branch;
  volume_tags_.clear();
  for (const ns::VolumeInfo& volume : volumes) volume_tags_[volume.number] = TagOf(volume.id);
}

void BlockManager::FollowClusterMode(const ns::Namespace& state) {
  cluster_mode_ = state.cluster_mode();
  agreed_gone_ = state.setting(ns::kGoneSetting) * kMillisecond;
  const ns::MirrorRecord mirror = state.mirror().record;
  oldest_retained_ = {mirror.state == ns::MirrorState::kOn ? mirror.floor.value_or(UINT64_MAX)
                                                           : UINT64_MAX};
  // A mirror that has only the writer's new stamp takes its block for complete.
  if (std::exchange(resumed_blocks_, state.resumed_blocks()) != state.resumed_blocks())
    awaited_ = {};
  if (mirror.state != ns::MirrorState::kOn || mirror.whole) {
    mirrored_stamp_ = UINT64_MAX;
    awaited_ = {};
  } else if (mirror.mirrored >= awaited_.sequence) {
    const Awaited now{state.position().sequence(), cluster_mode_.last_stamp};
    mirrored_stamp_ = mirror.mirrored >= now.sequence ? now.stamp : awaited_.stamp;
    awaited_ = now;
  }
}

bool BlockManager::Follow(const ns::Namespace* state, Micros now) {
  if (state == nullptr) return false;
  FollowClusterMode(*state);
  pending_.Follow(*state, now);
  if (state->volume_count() == volume_count()) return false;
  SetVolumes(state->volumes());
  if (volume_count() == 0) return false;
  // A master that has just started must not tell writers that there are no data servers.
  if (!servers_.exist()) servers_.Expect(now);
  for (auto& [id, server] : std::exchange(early_heartbeats_, {})) {
    const Micros heard = server.heard;
    if (now < heard + DataServerRegistry::kSettling)
      OnHeartbeat(std::move(server), heard).IgnoreError();
  }
  return true;
}

// ---- Calls of data servers ----

bool BlockManager::ShowsRollback(const DataServerInfo& server, const ns::Namespace& state) const {
  return server.cluster == cluster_ && server.seen.branch == cluster_mode_.branch &&
         !DescendsFrom({server.seen.position, server.seen.last_stamp},
                       MasterState{state.position(), cluster_mode_}.observed_position(),
                       state.authority().gaps);
}

bool BlockManager::IsForeign(uint64_t cluster) const {
  return cluster != cluster_ && !options_.bugs.Has(PlantedBug::kD32ClusterNotChecked);
}

void BlockManager::KeepEarlyHeartbeat(const DataServerInfo& server, Micros now) {
  servers_.MissHeartbeat(now);
  // Live servers are back within one heartbeat interval.
  if (early_heartbeats_.size() >= DataServerRegistry::kMaxServers) early_heartbeats_.clear();
  (early_heartbeats_[server.id] = server).heard = now;
}

absl::Status BlockManager::OnHeartbeat(DataServerInfo server, Micros now) {
  if (server.cluster != 0 && IsForeign(server.cluster)) {
    // Without a state, as on a follower of the backend `ots`, this may be one of our own servers.
    if (cluster_ == 0) KeepEarlyHeartbeat(server, now);
    return ForeignCluster(server.cluster, cluster_);
  }
  if (server.ready && server.cluster != 0 && server.seen.branch != cluster_mode_.branch) {
    server.ready = false;
    server.problem = "it still works for the masters of another cluster on this block store";
  }
  if (server.admin_state == AdminState::kInService && IsExcluded(server))
    server.admin_state = AdminState::kDraining;
  return servers_.Report(std::move(server), now);
}

absl::Status BlockManager::Admit(const StorePending& call) const {
  // From here on, these bytes may be the only copy.
  const std::optional<Footer> footer = VerifyObject(call.contents);
  if (!footer.has_value() || footer->id.block != call.block ||
      footer->extent() != call.object.last())
    return absl::FailedPreconditionError("The object is corrupt.");
  if (pending_.Admit(call.client, call.contents.size())) return absl::OkStatus();
  return absl::FailedPreconditionError("There is no budget for a pending object.");
}

absl::StatusOr<BlockManager::Plan> BlockManager::PlanCall(const MasterRequest& request) const {
  const bool joins = std::holds_alternative<ns::OpenVolume>(request.call) && request.cluster == 0;
  if (!joins && !std::holds_alternative<ns::ListVolumes>(request.call) &&
      IsForeign(request.cluster)) {
    return ForeignCluster(request.cluster, cluster_);
  }
  if (const auto* const pending = std::get_if<StorePending>(&request.call)) {
    JFS_RETURN_IF_ERROR(Admit(*pending));
  }
  return std::visit(
      [this]<typename Call>(Call call) {  // NOLINT(performance-unnecessary-value-param)
        if constexpr (requires { call.limit; }) {
          call.limit = std::clamp<uint32_t>(call.limit, 1, kMaxListedRows);
        }
        if constexpr (std::is_same_v<Call, ns::ListDeadObjects>) {
          call.dead_for_millis = options_.gc_delay / kMillisecond;
        }
        if constexpr (std::is_same_v<Call, Poll>) {
          return Plan(
              ns::Query(ns::ListBlockRecoveries{call.after, LimitOf(Knob::kRecoveriesPerPage)}));
        } else if constexpr (std::is_same_v<Call, FindLiveWriters>) {
          return Plan(ns::Query(ns::FindBlock{call.file_id, call.block}));
        } else if constexpr (std::is_same_v<Call, PlanPrefetch>) {
          return Plan(
              ns::Query(ns::ListNextFiles{call.file_id, prefetches_.CountEntriesFor(call)}));
        } else if constexpr (std::is_same_v<Call, StorePending>) {
          return Plan(ns::Operation(static_cast<ns::StoreBlock&&>(call)));
        } else if constexpr (std::is_constructible_v<ns::Query, Call>) {
          return Plan(ns::Query(std::move(call)));
        } else {
          return Plan(ns::Operation(std::move(call)));
        }
      },
      request.call);
}

MasterResponse BlockManager::Respond(const MasterRequest& request, const ns::Reply& reply,
                                     Micros now) {
  MasterResponse response{.position = reply.position,
                          .cluster_mode = cluster_mode_,
                          .mirrored_stamp = mirrored_stamp_,
                          .oldest_retained = oldest_retained_};
  std::visit(
      [&]<typename Value>(const Value& value) {
        if constexpr (std::is_same_v<Value, ns::BlockRecoveries>) {
          response.value = Assign(std::get<Poll>(request.call), value, now);
        } else if constexpr (std::is_same_v<Value, ns::NextFiles>) {
          response.value = prefetches_.Plan(
              std::get<PlanPrefetch>(request.call), value.blocks,
              [this](const ns::Block& block) { return !FindCaching(block).empty(); }, now);
        } else if constexpr (std::is_constructible_v<MasterResponse::Value, Value>) {
          response.value = value;
        }
      },
      reply.value);
  if (const auto* const find = std::get_if<FindLiveWriters>(&request.call)) {
    std::string& writers = std::get<ns::BlockState>(response.value).writers;
    std::vector<std::string> live = ns::ServersIn(writers);
    std::erase_if(live, [&](const std::string& id) {
      const DataServerInfo* const server = servers_.FindLive(id);
      return server == nullptr || now - server->heard > find->period;
    });
    writers = ns::ServerList(live);
  }
  return response;
}

bool BlockManager::IsExcluded(const DataServerInfo& server) const {
  return !excluded_.empty() &&
         std::ranges::any_of(NamesOf(server),
                             [this](const std::string& name) { return excluded_.contains(name); });
}

Tasks BlockManager::OrdersFor(const std::string& server, Micros now) const {
  Tasks tasks;
  const auto order = orders_.find(server);
  if (order != orders_.end() && now < order->second.second) tasks.order = order->second.first;
  const DataServerInfo* const known = servers_.Find(server);
  tasks.excluded = known != nullptr && IsExcluded(*known);
  for (const DataServerInfo& other : servers_.live()) {
    if (&other != known && other.takes_replicas()) ++tasks.other_servers;
  }
  return tasks;
}

Tasks BlockManager::Assign(const Poll& poll, const ns::BlockRecoveries& listed, Micros now) {
  if (last_poll_ == Micros() || now > last_poll_ + DataServerRegistry::kSilence)
    polled_since_ = now;
  last_poll_ = now;
  if (now > swept_ + kRecoveryLifetime) {
    swept_ = now;
    std::erase_if(recoveries_,
                  [now](const auto& one) { return now > one.second.polled + kRecoveryLifetime; });
  }
  // The store may be that of a living cluster.
  if (cluster_mode_.kind == ns::ClusterMode::Kind::kPast) return {};
  Tasks tasks = OrdersFor(poll.server, now);
  // A restart ends a drain, so the next process must not get the order again.
  orders_.erase(poll.server);
  tasks.next = listed.next;
  tasks.maintained = MaintainedBy(poll.server);
  for (const Tasks::Claim& claim : claims_) {
    if (now < claims_until_ && std::ranges::count(tasks.maintained, claim.volume) > 0) {
      tasks.claims.push_back(claim);
    }
  }
  if (cluster_mode_.kind == ns::ClusterMode::Kind::kSuperseded) return {.claims = tasks.claims};
  tasks.takes_objects = pending_.is_open();
  for (const OverdueObject& one : pending_.overdue()) {
    if (std::ranges::count(tasks.maintained, one.volume) > 0) tasks.uploads.push_back(one);
  }
  std::map<ns::BlockId, const ReplicaReport*> reported;
  for (const ReplicaReport& replica : poll.replicas) reported[replica.block] = &replica;

  for (const ns::BlockState& state : listed.blocks) {
    Recovery& recovery = recoveries_[state.block.id];
    if (recovery.generation_stamp != state.block.generation_stamp) {
      recovery = {.generation_stamp = state.block.generation_stamp, .began = now};
    }
    recovery.polled = now;
    const auto report = reported.find(state.block.id);
    if (report != reported.end() && report->second->generation_stamp == recovery.generation_stamp) {
      recovery.reports[poll.server] = {*report->second, now};
    } else {
      recovery.reports.erase(poll.server);
    }
    const std::vector<std::string> writers = ns::ServersIn(state.writers);
    const bool writes = std::ranges::contains(writers, poll.server);
    if (writes) {
      Recovery::Polls& polls = recovery.polls.try_emplace(poll.server, now, now).first->second;
      if (now > std::exchange(polls.last, now) + DataServerRegistry::kSilence) polls.first = now;
    }
    std::optional<RecoveryTask> task = TaskFor(poll.server, state, writers, recovery, now);
    if (!task.has_value()) continue;
    // It may search the store and copy an object, which not all servers need do.
    if (task->forced && !writes && tasks.maintained.empty()) continue;
    tasks.recoveries.push_back(*std::move(task));
  }
  while (!tasks.maintained.empty() && !suspects_.empty() &&
         tasks.suspects.size() < kSuspectsPerPoll) {
    tasks.suspects.push_back(suspects_.extract(suspects_.begin()).value());
  }
  return tasks;
}

std::optional<RecoveryTask> BlockManager::TaskFor(const std::string& server,
                                                  const ns::BlockState& state,
                                                  const std::vector<std::string>& writers,
                                                  const Recovery& recovery, Micros now) const {
  std::vector<Participant> pipeline;
  for (const std::string& writer : writers) {
    Participant& one = pipeline.emplace_back();
    one.alive = servers_.FindLive(writer) != nullptr;
    Micros asked_since = recovery.began;
    if (const auto report = recovery.reports.find(writer); report != recovery.reports.end()) {
      asked_since = report->second.at + kReportLifetime;
      if (now <= asked_since) one.report = report->second.replica;
    }
    if (one.report.has_value()) continue;
    // However long it was away, it has only just been asked for its replica.
    if (const auto polls = recovery.polls.find(writer);
        polls != recovery.polls.end() && now < polls->second.first + options_.recovery.straggler) {
      one.alive = true;
      continue;
    }
    // A server can send heartbeats, and still be unable to read its disk.
    one.silence = std::max(servers_.SilenceOf(writer), now - asked_since);
    if (one.silence == DataServerRegistry::kForever) continue;
    // After a long outage of a rack, the first server that is back must not end all recoveries.
    if (now - recovery.began < kRejoinTime) one.silence = now - asked_since;
    // While this master did not lead, or no server reached it, it may have been cut off itself.
    one.silence = std::min(one.silence, now - polled_since_);
  }
  const auto place =
      static_cast<size_t>(std::find(writers.begin(), writers.end(), server) - writers.begin());
  const bool writes = place < writers.size();
  RecoveryTimeouts timeouts = options_.recovery;
  timeouts.gone = std::max(timeouts.gone, agreed_gone_);
  const std::optional<RecoveryDecision> decision =
      DecideRecovery(pipeline, state, timeouts, options_.bugs);
  if (decision.has_value() && decision->store == place) {
    return RecoveryTask{state, RecoveryTask::Action::kStore, pipeline[place].report->bytes,
                        decision->forced};
  }
  if (decision.has_value() && !decision->store.has_value()) {
    return RecoveryTask{state, RecoveryTask::Action::kClose, 0, decision->forced};
  }
  if (writes) return RecoveryTask{state};
  return std::nullopt;
}

// One server for each volume is enough. Several would get in each other's way. It is the first that
// can write. If none can, the store may be full, and the first that can read has to make room.
std::vector<uint32_t> BlockManager::MaintainedBy(const std::string& server) const {
  std::map<uint32_t, const DataServerInfo*> readers, writers;
  for (const DataServerInfo& one : servers_.live()) {
    for (const VolumeStatus& volume : one.volumes) {
      if (!one.ready || !volume.readable) continue;
      readers.try_emplace(volume.number, &one);
      if (volume.writable) writers.try_emplace(volume.number, &one);
    }
    if (one.id >= server && writers.size() == readers.size()) break;
  }
  writers.merge(readers);
  std::vector<uint32_t> volumes;
  for (const auto& [number, one] : writers) {
    if (one->id == server) volumes.push_back(number);
  }
  return volumes;
}

// ---- Calls of clients ----

std::string BlockManager::ChoosePipeline(const std::set<std::string>& excluded, uint64_t sequence,
                                         const Writer& writer) const {
  std::vector<const DataServerInfo*> chosen;
  const auto score = [&](const DataServerInfo& server) {
    int favor = 0;
    for (const std::string& node : writer.favored) {
      // HBase names its region servers, so the host is enough.
      const std::string host = node.substr(0, node.rfind(':'));
      if (IsNameOf(host, server))
        favor = std::max(favor, node == Concat(host, ":", server.data_port) ? 32 : 16);
    }
    const bool new_host = std::ranges::none_of(
        chosen, [&](const DataServerInfo* other) { return other->address == server.address; });
    const int distance = server.DistanceTo(writer.place);
    int place = 2 - distance;
    if (!chosen.empty()) {
      const bool two_racks = chosen.back()->rack != chosen.front()->rack;
      place = (server.rack == chosen.back()->rack) == two_racks ? 1 : 0;
    }
    return favor + (writer.avoids_local && distance == 0 ? 0 : 8) + (new_host ? 4 : 0) + place;
  };
  std::vector<std::string> ids;
  std::set<std::string> others = excluded;
  while (chosen.size() < kMaxPipeline) {
    const DataServerInfo* const server = servers_.ChooseWriter(others, sequence, score);
    if (server == nullptr) break;
    // An excluded or full server is better than none.
    if ((!others.insert(server->id).second || !server->takes_replicas()) && !chosen.empty()) break;
    chosen.push_back(server);
    ids.push_back(server->id);
  }
  return ns::ServerList(ids);
}

void BlockManager::NoteFavored(ns::BlockId block, const std::string& pipeline) {
  favored_[block] = pipeline;
  if (favored_.size() > kMaxFavoredBlocks) favored_.erase(favored_.begin());
}

void BlockManager::AddHomes(ns::BlockId block, size_t count,
                            std::vector<const DataServerInfo*>* servers) const {
  if (servers->size() >= count) return;
  std::vector<const DataServerInfo*> homes = servers_.RankFor(block, count);
  if (const auto pipeline = favored_.find(block); pipeline != favored_.end()) {
    for (const DataServerInfo* const server : servers_.FindReady(ns::ServersIn(pipeline->second))) {
      if (server->takes_readers()) homes.insert(homes.begin(), server);
    }
  }
  for (const DataServerInfo* const home : homes) {
    if (servers->size() < count && std::ranges::count(*servers, home) == 0)
      servers->push_back(home);
  }
}

std::vector<const DataServerInfo*> BlockManager::FindCaching(const ns::Block& block) const {
  // The largest extent stands for the block.
  ns::Extent largest = block.object.last();
  for (const ns::Extent& extent : block.object.base) {
    if (extent.bytes() > largest.bytes()) largest = extent;
  }
  return servers_.FindReady(caches_.Find(largest.stamp));
}

size_t BlockManager::NoteReader(const ns::BlockLocations& file, const NetworkPlace& reader) const {
  // Each task opens the whole file, but reads one block of it.
  const uint64_t blocks =
      (std::max<uint64_t>(file.file_length, 1) - 1) / std::max<uint64_t>(file.block_size, 1) + 1;
  return 1 +
         demand_.NoteReader(file.file_id, reader.address, servers_.now()) / blocks / kHostsPerCopy;
}

std::vector<const DataServerInfo*> BlockManager::Locate(const ns::Block& block,
                                                        const NetworkPlace& reader,
                                                        bool for_scheduler, size_t count,
                                                        size_t copies) const {
  std::vector<const DataServerInfo*> found = FindCaching(block);
  if (const std::string* const prefetching = prefetches_.FindServer(block.id, servers_.now());
      found.empty() && prefetching != nullptr)
    found = servers_.FindReady({*prefetching});
  if (copies > 1) AddHomes(block.id, copies, &found);
  // Readers at the same distance spread over the copies.
  const uint64_t spread = HashCombine(Hash64(reader.address), block.id);
  std::ranges::sort(found, {}, [&](const DataServerInfo* server) {
    return std::tuple(!server->takes_readers(), server->DistanceTo(reader),
                      HashCombine(Hash64(server->id), spread));
  });
  if (found.size() < (for_scheduler ? 1 : count)) {
    const auto first_group = static_cast<ptrdiff_t>(found.size());
    AddHomes(block.id, count, &found);
    std::ranges::stable_sort(found.begin() + first_group, found.end(), {},
                             [&](const DataServerInfo* home) { return home->DistanceTo(reader); });
  }
  found.resize(std::min(found.size(), for_scheduler ? kMaxListed : count));
  return found;
}

BlockManager::Replacement BlockManager::ChooseReplacement(
    const std::vector<DataServerInfo>& pipeline, const std::set<std::string>& failed, bool needed,
    uint64_t sequence, Micros asked, Micros now) const {
  // The writer may not know yet that a server has been replaced at its address.
  // With a replica, its successor would take the writes for it, and no recovery would ask for them.
  std::set<std::string> taken;
  for (const DataServerInfo& member : pipeline) {
    taken.insert(member.id);
    for (const DataServerInfo& one : servers_.live()) {
      if (one.HasAddressOf(member)) taken.insert(one.id);
    }
  }
  std::set<std::string> excluded = failed;
  excluded.insert(taken.begin(), taken.end());
  const DataServerInfo* const best = servers_.ChooseWriter(excluded, sequence);
  if (best != nullptr && best->takes_replicas() && !excluded.contains(best->id)) return {best};

  bool expected = !servers_.settled();
  size_t restarting = 0;
  for (const std::string& id : failed) {
    if (servers_.Find(id) == nullptr && servers_.IsRestarting(id)) ++restarting;
    const DataServerInfo* const server = servers_.FindLive(id);
    // The operator may take it back into service, or start its successor.
    if (server != nullptr && server->admin_state != AdminState::kInService) ++restarting;
    if (server == nullptr || taken.contains(id) || !server->in_service() || !server->works() ||
        asked > server->in_service_since + DataServerRegistry::kAwaited) {
      continue;
    }
    if (server->heard > asked) return {server};
    expected = expected || now < server->heard + DataServerRegistry::kSettling;
  }
  if (!needed) return {};
  for (const auto* const servers : {&servers_.live(), &servers_.dead()}) {
    for (const DataServerInfo& server : *servers)
      restarting += servers_.IsRestarting(server.id) ? 1 : 0;
  }
  // The writers of a smaller cluster do not insist on a replacement.
  if (expected || (restarting > 0 && servers_.CountReady() + restarting >= kMaxPipeline))
    return {.expected = true};
  if (WritersReplication(kMaxPipeline) < kMaxPipeline) return {};
  // Only the writer can tell a server that is paused from one that has ended.
  for (const DataServerInfo* const server : ListSilentWriters()) {
    const auto has_its_address = [&](const auto& member) { return server->HasAddressOf(member); };
    if (!excluded.contains(server->id) && std::ranges::none_of(pipeline, has_its_address))
      return {server};
  }
  return {};
}

std::vector<const DataServerInfo*> BlockManager::ListSilentWriters() const {
  std::vector<const DataServerInfo*> silent;
  for (const DataServerInfo& server : servers_.dead()) {
    if (IsSilent(server) && server.takes_replicas()) silent.push_back(&server);
  }
  return silent;
}

bool BlockManager::IsSilent(const DataServerInfo& server) const {
  return servers_.FindLive(server.id) == nullptr && server.left == Micros() &&
         servers_.SilenceOf(server.id) < options_.recovery.gone;
}

uint32_t BlockManager::WritersReplication(uint32_t replication) const {
  size_t servers = 0;
  for (const auto* const list : {&servers_.live(), &servers_.dead()}) {
    for (const DataServerInfo& one : *list) {
      if (servers >= kMaxPipeline) break;
      if (one.admin_state != AdminState::kInService || one.staging == Staging::kNone) continue;
      if (list == &servers_.live() || servers_.SilenceOf(one.id) < options_.recovery.gone)
        ++servers;
    }
  }
  return servers < kMaxPipeline ? 1 : std::min<uint32_t>(replication, kMaxPipeline);
}

BlockToken BlockManager::MakeToken(ns::NamespaceId ns, ns::InodeId file, const ns::Block& block,
                                   bool open, ns::StoragePolicy policy) const {
  BlockToken token{.cluster = cluster_, .ns = ns, .file_id = file, .open = open};
  if (open) token.generation_stamp = block.generation_stamp;
  if (!block.object.exists()) return token;
  token.object = block.object;
  token.policy = CachePolicyOf(policy);
  token.bytes = std::min(block.bytes, block.object.bytes);
  token.partial = !open && token.bytes < block.bytes;
  const auto tag = volume_tags_.find(block.object.volume);
  if (tag != volume_tags_.end()) token.volume = tag->second;
  return token;
}

void BlockManager::Suspect(ns::InodeId file, ns::BlockId block) {
  if (suspects_.size() < kMaxSuspects) suspects_.insert({file, block});
}

absl::Status BlockManager::CheckVersions() const {
  for (const DataServerInfo& server : servers_.live()) {
    if (server.feature_level >= ns::kNewestVersion) continue;
    return absl::FailedPreconditionError(Concat("The data server on ", server.host_name, ":",
                                                server.data_port,
                                                " runs an older version. Upgrade it first."));
  }
  if (servers_.settled()) return absl::OkStatus();
  return absl::UnavailableError(
      "The leader may not have heard from all data servers yet. Try again in a few seconds.");
}

absl::StatusOr<bool> BlockManager::ClaimVolumes(Micros now) {
  if (cluster_mode_.kind == ns::ClusterMode::Kind::kPast) {
    return absl::InvalidArgumentError(
        "A clone, or a cluster in recovery mode, cannot own the block store.");
  }
  std::map<uint32_t, VolumeStatus> newest;
  std::set<uint32_t> used;
  for (const DataServerInfo& server : servers_.live()) {
    for (const VolumeStatus& volume : server.volumes) {
      used.insert(volume.number);
      if (!server.ready || server.seen.branch != cluster_mode_.branch ||
          volume.role == StoreRole::kUnknown)
        continue;
      VolumeStatus& known = newest.try_emplace(volume.number, volume).first->second;
      if (volume.claims > known.claims) known = volume;
    }
  }
  if (newest.empty() && volume_count() > 0) {
    return absl::FailedPreconditionError(
        "No data server has opened the block store. Start one, and try again.");
  }
  claims_.clear();
  for (const auto& [number, volume] : newest) {
    if (volume.role != StoreRole::kOwner) claims_.push_back({number, volume.claims});
  }
  claims_until_ = now + kClaimLifetime;
  // The owner of a store that is away is unknown.
  return claims_.empty() && newest.size() == used.size();
}

absl::StatusOr<const DataServerInfo*> BlockManager::Drain(std::string_view name, bool drains,
                                                          Micros now) {
  std::vector<const DataServerInfo*> named;
  for (const DataServerInfo& server : servers_.live()) {
    if (std::ranges::count(NamesOf(server), name) > 0) named.push_back(&server);
  }
  if (named.size() != 1) {
    return absl::NotFoundError(
        Concat(named.empty() ? "No live data server has" : "Several data servers have",
               " this name. Give ADDRESS:PORT as `nameraft status` shows it."));
  }
  const DataServerInfo& server = *named.front();
  if (!MasterState{.cluster_mode = cluster_mode_}.acts())
    return absl::FailedPreconditionError("This cluster is read-only, and cannot store replicas.");
  if (!drains && IsExcluded(server))
    return absl::FailedPreconditionError(
        "Remove it from dfs.hosts.exclude, and run hdfs dfsadmin -refreshNodes.");
  if (drains && server.in_service() && servers_.CountReady() == 1)
    return absl::FailedPreconditionError(
        "This is the last data server in service. Start another one, or just stop it.");
  std::erase_if(
      orders_, [&](const auto& one) { return one.second.second <= now || one.first == server.id; });
  if (drains == (server.admin_state == AdminState::kInService))
    orders_[server.id] = {drains ? Tasks::Order::kDrain : Tasks::Order::kResume,
                          now + kClaimLifetime};
  return &server;
}

}  // namespace jfs::blocks
