#include "sim/run/generation.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/ns/namespace.h"
#include "sim/blocks/cluster_masters.h"
#include "sim/workload/backfill_starter.h"
#include "sim/workload/generator.h"
#include "sim/workload/loyal_reader.h"
#include "sim/workload/narrow_writer.h"
#include "sim/workload/safe_mode_ender.h"
#include "sim/workload/search_source.h"
#include "sim/workload/snapshot_user.h"
#include "sim/workload/token_user.h"

namespace jfs::sim {
namespace {

constexpr int kSearchClients = 3;

node::MirrorStatus MirrorStatusOf(const Process& process) {
  const node::Node* const node = process.master().current();
  return node == nullptr ? node::MirrorStatus() : node->mirror_status();
}

RunConfig With(RunConfig config, const node::MirrorConfig& mirror) {
  config.node.mirror = mirror;
  return config;
}

}  // namespace

Generation::Generation(World* world, Probes* probes, const RunConfig& config, uint64_t number,
                       const node::MirrorConfig& mirror, MirrorService* service, BlockStore* store,
                       std::vector<SearchOperation>* history)
    : config_(With(config, mirror)),
      number_(number),
      cluster_(world, probes, config_, number, service),
      data_path_(world, probes, store, config_, number,
                 [&](const auto& options) {
                   return std::make_unique<ClusterMasters>(world, &cluster_, number, options);
                 }),
      maintenance_(world, probes, &cluster_, &data_path_.masters(), service, number),
      nemesis_(world, probes, &cluster_),
      upgrader_(world, probes, &cluster_) {
  const auto add = [&](int client, std::unique_ptr<CallSource> source) {
    clients_.push_back(std::make_unique<Client>(world, probes, &cluster_, /*needed=*/false, client,
                                                std::move(source)));
  };
  int client = 0;
  for (; client < config_.clients; ++client) {
    add(client, std::make_unique<Generator>(world, client, config_.read_percent,
                                            mirror.upload && config.clients_begin_backfills,
                                            config.clients_finalize));
    if (config_.follower_reads && client % 2 == 1) clients_.back()->ReadFromFollowers();
  }
  if (history != nullptr) {
    for (; client < config_.clients + kSearchClients; ++client) {
      add(client, std::make_unique<SearchSource>(world, client, history));
      search_clients_.push_back(clients_.back().get());
    }
  }
  operator_ = std::make_unique<Client>(world, probes, &cluster_, /*needed=*/true, client++,
                                       std::make_unique<SafeModeEnder>());
  operator_->Stop();
  if (config.loyal_reader) add(client++, std::make_unique<LoyalReader>());
  for (int i = 0; i < config.narrow_writers; ++i)
    add(client++, std::make_unique<NarrowWriter>(world, i));
  if (mirror.upload && config.backfill_after > 0) {
    add(client++, std::make_unique<BackfillStarter>(world, world->now() + config.backfill_after));
  }
  for (int i = 0; config.tokens && i < 2; ++i, ++client) {
    add(client, std::make_unique<TokenUser>(world, probes, client, config.options.bugs, &tokens_));
    if (i == 1) clients_.back()->ReadFromFollowers();
  }
  if (config.snapshots) add(client, std::make_unique<SnapshotUser>(world, client));
}

void Generation::GoOnFrom(const Generation& before) {
  tokens_ = before.tokens_;
  for (int i = 0; i < config_.clients; ++i) clients_[i]->GoOnFrom(*before.clients_[i]);
}

void Generation::Start() {
  if (cluster_.mixed()) upgrader_.Start();
  cluster_.StartAll();
  nemesis_.Start();
}

void Generation::StartClients() {
  for (auto& client : clients_) client->Start();
  data_path_.Start();
  maintenance_.Start();
}

void Generation::StopClients() {
  for (auto& client : clients_) client->Stop();
  data_path_.StopClients();
  maintenance_.Stop();
}

void Generation::StopSearching() {
  for (Client* client : search_clients_) client->Stop();
}

void Generation::Destroy() {
  nemesis_.Stop();
  StopClients();
  data_path_.Halt();
  maintenance_.Halt();
  operator_->Stop();
  for (const NodeId node : cluster_.nodes()) {
    cluster_.LeaveDown(node);
    cluster_.Crash(node, kSecond);
  }
}

void Generation::FallAsleep() {
  nemesis_.Stop();
  StopClients();
  data_path_.Halt();
  maintenance_.Halt();
  operator_->Stop();
  // Nodes that are down must not start by themselves: a majority of them would be a living cluster.
  cluster_.HoldStarts(true);
  for (const NodeId node : cluster_.nodes()) {
    // Faults that are due now strike when the node wakes up, and it may stop because of them.
    cluster_.Excuse(node);
    cluster_.CutClients(node, kNever);
    cluster_.process(node).PauseUntil(kNever);
  }
}

void Generation::WakeUp() {
  cluster_.HoldStarts(false);
  for (const NodeId node : cluster_.nodes()) {
    cluster_.StartIfDown(node);
    cluster_.process(node).ResumeNow();
  }
}

void Generation::Reconfigure(const node::MirrorConfig& mirror, uint64_t odd) {
  for (const NodeId node : cluster_.nodes()) {
    if (node.value == odd) continue;
    cluster_.process(node).Configure(mirror);
    cluster_.Crash(node, 500 * kMillisecond);
  }
}

uint64_t Generation::acknowledged() const {
  uint64_t sum = 0;
  for (const auto& client : clients_) sum += client->acknowledged();
  return sum;
}

uint64_t Generation::writes_acknowledged() const {
  uint64_t sum = operator_->writes_acknowledged();
  for (const auto& client : clients_) sum += client->writes_acknowledged();
  return sum;
}

void Generation::EndSafeMode() {
  const bool on = cluster_.history().reference().safe_mode();
  if (on) StartOperator();
  if (!on) operator_->Stop();
}

bool Generation::AtRest(const std::vector<NodeId>& healed) {
  for (const auto& client : clients_) {
    if (!client->idle()) return false;
  }
  if (cluster_.history().reference().safe_mode() || !operator_->idle()) return false;
  // Without data servers, files that wait for them stay open. Their lease belongs to the master.
  for (const auto& [holder, lease] : cluster_.history().reference().leases()) {
    if (holder != "HDFS_NameNode" || config_.data_servers > 0) return false;
  }
  const uint64_t last = cluster_.history().last();
  if (cluster_.history().configuration().changing()) return false;
  for (const NodeId node : healed) {
    if (!cluster_.IsMember(node)) continue;
    const Process& process = cluster_.process(node);
    if (!process.running()) return false;
    const node::NodeStatus& status = process.status();
    if (status.phase != node::Phase::kRunning || status.raft.recovering) return false;
    const ns::Namespace* state = process.node().state();
    if (cluster_.journal() != nullptr) {
      if (status.position.sequence() != cluster_.history().mutations()) return false;
      if (state == nullptr) continue;
      // Until the state says that the journal has a deletion, its objects stay.
      if (state->mirror().record.mirrored + 1 < status.position.sequence()) return false;
    } else if (status.raft.applied.value != last || status.raft.last_index.value != last) {
      return false;
    }
    if (state == nullptr || state->deletes_pending()) return false;
    const bool leads = status.raft.role == raft::Role::kLeader;
    const ns::MirrorState mirrored = state->mirror().record.state;
    // A backfill begins by itself, and ends.
    if (mirrored == ns::MirrorState::kStale || mirrored == ns::MirrorState::kFilling) return false;
    if (leads && mirrored == ns::MirrorState::kOn) {
      const node::MirrorStatus mirror = process.node().mirror_status();
      // Everything must be applied as well, so that no more calls follow.
      if (!mirror.synced || mirror.upload->applied < mirror.upload->mirrored) return false;
    }
  }
  return maintenance_.idle() && data_path_.FindUnrest().empty();
}

bool Generation::DeletesPending(const std::vector<NodeId>& healed) const {
  return std::any_of(healed.begin(), healed.end(), [&](NodeId node) {
    const Process& process = cluster_.process(node);
    if (!cluster_.IsMember(node)) return false;
    const ns::Namespace* state = process.running() ? process.node().state() : nullptr;
    return state != nullptr && state->deletes_pending();
  });
}

uint64_t Generation::ShortestLog(const std::vector<NodeId>& nodes) const {
  uint64_t shortest = UINT64_MAX;
  for (const NodeId node : nodes) {
    if (!cluster_.IsMember(node)) continue;
    const Process& process = cluster_.process(node);
    if (!process.running()) return 0;
    shortest = std::min(shortest, process.status().raft.last_index.value);
  }
  return shortest;
}

uint64_t Generation::MirrorProgress() const {
  uint64_t progress = 0;
  for (const NodeId node : cluster_.nodes()) {
    const Process& process = cluster_.process(node);
    if (!process.running()) continue;
    const node::MirrorStatus mirror = MirrorStatusOf(process);
    if (mirror.upload.has_value()) {
      // A long run is appended in parts and applied row by row. `mirrored` and `applied` change
      // only when all of it is done, so count the parts and rows too.
      const mirror::UploadStatus& upload = *mirror.upload;
      progress = std::max(progress, upload.mirrored + upload.appended_parts + upload.applied +
                                        upload.applied_rows + upload.backfilled_rows);
    }
  }
  return progress;
}

bool Generation::Settled() const {
  const ns::Namespace& state = cluster_.history().state();
  return state.recovery().state == ns::RecoveryState::kNone &&
         state.mirror().record.state != ns::MirrorState::kUndecided;
}

std::string Generation::StatusTable() const {
  std::string table = "Nodes:";
  for (const NodeId node : cluster_.nodes()) {
    const Process& process = cluster_.process(node);
    absl::StrAppend(&table, " ", node.value, ": ");
    if (!process.running()) {
      absl::StrAppend(&table, "down;");
      continue;
    }
    const node::NodeStatus& status = process.status();
    static constexpr const char* kRoles[] = {"forming", "follower", "pre-candidate", "candidate",
                                             "leader"};
    static constexpr const char* kPhases[] = {"reading its log", "running", "installing",
                                              "without a state", "stopped"};
    absl::StrAppend(&table, kPhases[static_cast<int>(status.phase)], " ",
                    kRoles[static_cast<int>(status.raft.role)], " term ", status.raft.term.value,
                    " last ", status.raft.last_index.value, " commit ", status.raft.commit.value,
                    " applied ", status.raft.applied.value, " durable ", status.raft.durable.value,
                    status.raft.recovering ? " recovering" : "",
                    status.raft.disk_low ? " disk low" : "", process.paused() ? " paused" : "",
                    status.serving ? " serving" : "");
    for (const raft::FollowerStatus& follower : status.raft.followers) {
      absl::StrAppend(&table, " (", follower.node.value, " has ", follower.match.value, " next ",
                      follower.next.value, follower.counts ? "" : " recovering",
                      follower.snapshotting ? " snapshot" : "", ")");
    }
    if (process.master().current() == nullptr) absl::StrAppend(&table, ", the last release");
    const node::MirrorStatus mirror = MirrorStatusOf(process);
    if (!mirror.problem.empty()) absl::StrAppend(&table, " mirror: ", mirror.problem);
    if (mirror.upload.has_value()) {
      absl::StrAppend(&table, " mirrored ", mirror.upload->mirrored, " applied ",
                      mirror.upload->applied);
    }
    absl::StrAppend(&table, ";");
  }
  return table;
}

}  // namespace jfs::sim
