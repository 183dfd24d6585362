#include "core/data_node/data_node.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/data_node/maintenance/capture_uploader.h"
#include "core/data_node/maintenance/replica_cleaner.h"
#include "core/data_node/pipeline/cache_upkeep.h"
#include "core/data_node/replicas/server_identity.h"

namespace jfs::blocks {
namespace {

constexpr size_t kMostQueuedSuspects = 1'000;
// While a recovery is under way, the server polls so many times as often.
constexpr Duration kHurry = 10;
// In poll intervals. After so long, a block recovery may have gone on without this server.
constexpr Duration kPollsOfSilence = 5;

constexpr Duration kAbortInterval = 6 * (3600 * kSecond);
// Servers that maintain no volume together check the stores about as often as so many would.
constexpr Duration kCheckingServers = 3;

}  // namespace

DataNode::DataNode(Env* env, Masters* masters, const DataNodeOptions& options,
                   const std::vector<CacheDiskConfig>& cache_disks)
    : tasks_(env),
      masters_(env, masters),
      suspects_(env, kMostQueuedSuspects),
      cache_(env, cache_disks, options.cache, options.bugs),
      fetcher_(env, &tasks_, options.cache),
      pending_(env, &tasks_, &masters_),
      slow_peers_(env),
      context_{.options = options,
               .env = env,
               .tasks = &tasks_,
               .masters = &masters_,
               .suspects = &suspects_,
               .cache = &cache_,
               .fetcher = &fetcher_,
               .pending = &pending_,
               .drainer = &drainer_,
               .prefetcher = &prefetcher_,
               .slow_peers = &slow_peers_},
      prefetcher_(context_, id_),
      drainer_(context_),
      recovery_(context_),
      collector_(context_),
      orphans_(context_),
      orphan_searches_(context_, "orphans", options.orphan_interval, options.orphan_interval),
      upload_aborts_(context_, "uploads", kAbortInterval, 0),
      scrubber_(context_, [this] { return maintained(); }),
      monitor_(env->NewMonitor()) {}

absl::StatusOr<std::unique_ptr<DataNode>> DataNode::Open(
    Env* env, const std::vector<Disk*>& disks, Masters* masters, std::vector<StoreConfig> stores,
    const DataNodeOptions& options, const std::vector<CacheDiskConfig>& cache_disks) {
  std::unique_ptr<DataNode> node(new DataNode(env, masters, options, cache_disks));
  JFS_ASSIGN_OR_RETURN(const ServerIdentity identity, LoadIdentity(env, disks));
  node->id_ = identity.id;
  node->began_without_cluster_ = identity.cluster == 0;
  node->masters_.set_cluster(identity.cluster);
  JFS_ASSIGN_OR_RETURN(node->replicas_,
                       ReplicaMap::Open(env, disks, options.reserve_bytes, options.bugs));
  node->volumes_ = std::make_unique<Volumes>(env, &node->replicas_->disks(), &node->masters_,
                                             std::move(stores), options.bugs);
  node->context_.replicas = node->replicas_.get();
  node->context_.volumes = node->volumes_.get();
  return node;
}

absl::Status DataNode::Start() {
  const DataNodeOptions& options = context_.options;
  const auto every = [](Duration interval) { return [interval] { return interval; }; };
  const auto refresh_pause = [this, &options] {
    return volumes_->ready().ok() ? options.refresh_interval : options.poll_interval;
  };
  const auto poll_pause = [this, &options] {
    return options.poll_interval / (recovery_.busy() ? kHurry : 1);
  };
  const bool started =
      StartDiskChecks() && StartCache() && tasks_.Spawn([this] { drainer_.Run(); }) &&
      tasks_.Repeat("reach the cluster", refresh_pause, [this] { return Refresh(); }) &&
      tasks_.Repeat("ask for block recoveries", poll_pause, [this] { return PollMasters(); }) &&
      tasks_.Repeat("check the leases of writers", every(options.poll_interval),
                    [this] { return CheckWriters(); }) &&
      tasks_.Repeat("store the open files of snapshots", every(options.poll_interval),
                    [this, captures = CaptureUploader(context_, id_)]() mutable {
                      return captures.Step(!maintained().empty());
                    }) &&
      tasks_.Repeat("delete objects", every(options.gc_interval),
                    [this] { return CollectGarbage(); }) &&
      tasks_.Repeat("clean the staging disks", every(options.cleanup_interval),
                    [this] { return CleanReplicas(context_); }) &&
      tasks_.Repeat("check an object", every(options.poll_interval),
                    [this] {
                      for (Volume* const volume : volumes_->all()) volume->RecheckFailedRead();
                      return CheckSuspects(context_);
                    }) &&
      tasks_.Repeat("scrub", every(options.refresh_interval),
                    [this] { return scrubber_.Scrub(); }) &&
      tasks_.Repeat("check lost objects again", every(options.cleanup_interval),
                    [this] { return scrubber_.RecheckFaults(); }) &&
      (options.orphan_interval == 0 ||
       tasks_.Repeat("search for orphans",
                     every(std::min(options.orphan_interval, options.gc_interval)),
                     [this] { return SearchOrphans(); }));
  return started ? absl::OkStatus() : absl::ResourceExhaustedError("cannot start a thread");
}

bool DataNode::StartDiskChecks() {
  return std::ranges::all_of(replicas_->disks().all(), [this](const DiskHealth::Status& one) {
    return tasks_.Spawn([this, disk = one.disk] {
      DiskHealth& health = replicas_->disks();
      const auto pause = [&] {
        const DiskHealth::Status status = health.StatusOf(disk);
        const bool good = status.complete() && status.staging() != Staging::kNone;
        return good ? context_.options.refresh_interval : context_.options.poll_interval;
      };
      do {
        health.Check(disk, [&] { return CheckDisk(disk); }).IgnoreError();
      } while (tasks_.Sleep(pause()));
    });
  });
}

absl::Status DataNode::CheckDisk(Disk* disk) {
  DiskHealth& health = replicas_->disks();
  const absl::StatusOr<bool> is_new = disk->Attach();
  if (is_new.value_or(true)) {
    health.SetScanned(disk, false);
    // No restart would find what they sync there. If one comes back, its replica moves.
    for (const ReplicaMap::Listed& one : replicas_->List()) {
      if (one.disk == disk) replicas_->Evict(one.block.id, Eviction::kAsRestart);
    }
  }
  JFS_RETURN_IF_ERROR(is_new.status());
  const bool scanned = health.StatusOf(disk).scanned;
  const uint64_t cluster = masters_.cluster();
  bool named = true;
  if (cluster != 0 || !scanned) {
    JFS_ASSIGN_OR_RETURN(named, HasClusterId(disk, volumes_->cluster_on_disks()));
  }
  JFS_RETURN_IF_ERROR(replicas_->Scan(disk));
  if (!named && cluster != 0) JFS_RETURN_IF_ERROR(WriteClusterId(disk, cluster));
  return WriteServerId(disk, id_);
}

// Each disk has its own threads, so that one that hangs delays no other.
bool DataNode::StartCache() {
  const DataNodeOptions& options = context_.options;
  return std::ranges::all_of(cache_.disks(), [&](const std::unique_ptr<CacheDisk>& disk) {
    const auto maintain = [this, &disk] {
      disk->Maintain([this] { return tasks_.stopped(); });
      fetcher_.Sweep();
      return absl::OkStatus();
    };
    const auto review_pause = [this, &options] {
      return options.cache.review_interval * cache_.disks().size();
    };
    return tasks_.Repeat(
               "maintain the cache", [&options] { return options.poll_interval; }, maintain) &&
           tasks_.Repeat(
               "review the cache", review_pause,
               [review = CacheReview(context_, disk.get())]() mutable { return review.Step(); });
  });
}

void DataNode::BeginStop() {
  tasks_.Stop();
  drainer_.Stop();
}

bool DataNode::Stop(Duration timeout) {
  BeginStop();
  const bool ended = tasks_.Join(context_.env->Now() + timeout);
  replicas_->Close();
  return ended;
}

bool DataNode::HasJoinedInVain() {
  const auto has_cached = [](const auto& disk) { return disk->status().objects > 0; };
  return began_without_cluster_ && volumes_->IsUnusedWithForeignMasters() &&
         !replicas_->HasHadReplica() && Describe().lost_and_found == 0 &&
         std::ranges::none_of(cache_.disks(), has_cached);
}

absl::Status DataNode::LeaveCluster(Duration timeout) {
  (void)Stop(timeout);
  if (!HasJoinedInVain()) return absl::OkStatus();
  for (const DiskHealth::Status& one : replicas_->disks().all()) {
    // A disk that has come back with the id of a third cluster may have replicas of that one.
    if (HasClusterId(one.disk, masters_.cluster()).value_or(false))
      JFS_RETURN_IF_ERROR(RemoveClusterId(one.disk));
  }
  return absl::OkStatus();
}

std::vector<uint32_t> DataNode::maintained() {
  const MonitorLock lock(*monitor_);
  return maintained_;
}

absl::Status DataNode::CollectGarbage() {
  const std::vector<uint32_t> numbers = maintained();
  if (!numbers.empty() && volumes_->ready().ok()) {
    JFS_RETURN_IF_ERROR(volumes_->Refresh(numbers));
    JFS_RETURN_IF_ERROR(collector_.Collect(numbers));
  }
  return upload_aborts_.RunIfDue(numbers, [](Volume* volume, Schedule*) {
    volume->AbortAbandonedUploads();
    return absl::OkStatus();
  });
}

absl::Status DataNode::SearchOrphans() {
  const std::vector<uint32_t> numbers = maintained();
  orphans_.KeepOnly(numbers);
  return orphan_searches_.RunIfDue(numbers, [this](Volume* volume, Schedule* schedule) {
    return orphans_.Clean(volume, {{schedule->cluster(), &schedule->progress()}});
  });
}

absl::Status DataNode::Refresh() {
  Duration fresh_for = 0;
  if (const MonitorLock lock(*monitor_); maintained_.empty())
    fresh_for = context_.options.refresh_interval * other_servers_ / kCheckingServers;
  const absl::Status joined = volumes_->Refresh({}, fresh_for);
  // It has logged why it is not ready.
  if (!volumes_->ready().ok() && joined == volumes_->ready()) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(joined);
  const Owner self = volumes_->self();
  // A stamp of a copy of the masters is neither before nor after those of their original.
  if (begun_for_ != self || !volumes_->HasHandedOut(begun_at_)) {
    // Masters in recovery mode refuse this. Stored blocks can be read nevertheless.
    begun_at_ = volumes_->contradicted() ? UINT64_MAX
                                         : masters_.TakeStamp(/*fresh=*/true).value_or(UINT64_MAX);
    begun_for_ = self;
    replicas_->BeginAt(begun_at_);
  }
  const MonitorLock lock(*monitor_);
  if (!std::exchange(announced_, true))
    context_.env->Log(Env::Severity::kInfo, "ready for clients");
  return absl::OkStatus();
}

absl::Status DataNode::PollMasters() {
  if (!volumes_->ready().ok()) return absl::OkStatus();
  ns::InodeId after = 0;
  do {
    MasterState master_state;
    JFS_ASSIGN_OR_RETURN(
        const Tasks tasks,
        masters_.Ask<Tasks>(Poll{id_, after, recovery_.ReportsAfter(after)}, &master_state));
    // Other masters have taken the address, and the volumes have not noticed it yet.
    if (master_state.cluster() != volumes_->self()) return absl::OkStatus();
    for (const Tasks::Claim& claim : tasks.claims) {
      JFS_RETURN_IF_ERROR(volumes_->Claim(master_state.cluster(), claim));
    }
    drainer_.OnTasks(tasks);
    pending_.OnTasks(master_state.cluster(), tasks, volumes_->all());
    recovery_.OnTasks(after, tasks);
    for (const Suspect& suspect : tasks.suspects) suspects_.Add(suspect);
    after = tasks.next;
    const MonitorLock lock(*monitor_);
    maintained_ = tasks.maintained;
    other_servers_ = tasks.other_servers;
    const Micros now = context_.env->Now();
    if (now - std::exchange(polled_, now) > kPollsOfSilence * context_.options.poll_interval)
      was_away_ = true;
  } while (after != 0 && !tasks_.stopped());
  return absl::OkStatus();
}

absl::Status DataNode::CheckWriters() {
  const auto was_away = [this] {
    const MonitorLock lock(*monitor_);
    return std::exchange(was_away_, false);
  };
  if (was_away()) {
    for (const ReplicaMap::Listed& one : replicas_->List()) {
      if (one.writer.has_value()) unchecked_writers_.insert(one.writer->id);
    }
  }
  return DropFencedWriters(context_, &unchecked_writers_);
}

DataServerInfo DataNode::Describe() {
  const ReplicaMap::Totals totals = replicas_->GetTotals();
  const Drainer::Progress drain = drainer_.progress();
  const absl::Status ready = volumes_->ready();
  DataServerInfo info{.id = id_,
                      .cluster = masters_.cluster(),
                      .seen = volumes_->seen(),

                      .used = totals.bytes,

                      .open_blocks = totals.replicas,
                      .written_blocks = totals.written,

                      .problem = MessageOf(ready),
                      .staging = Staging::kNone,
                      .admin_state = drain.state,
                      .obstacle = drain.obstacle};
  for (const auto& [number, why] : volumes_->unopened()) {
    info.volumes.push_back({.number = number, .readable = false, .writable = false});
    if (info.problem.empty()) info.problem = MessageOf(why);
  }
  bool slow_store = false;
  for (const Volume* const volume : volumes_->all()) {
    slow_store = slow_store || volume->slow();
    info.volumes.push_back(volume->status());
    if (info.problem.empty()) info.problem = volume->problem();
  }
  for (const DiskHealth::Status& disk : replicas_->disks().all()) {
    info.staging = std::min(info.staging, disk.staging());
    info.lost_and_found += disk.quarantined;
    if (disk.failure.ok()) {
      info.capacity += disk.capacity;
      info.remaining += disk.full ? 0 : disk.free;
    }
    // Either way, the operator must keep the disk.
    if (!disk.failure.ok() || !disk.unreadable.ok()) ++info.failed_disks;
    info.AddProblem(disk.problem());
  }
  if (slow_store) info.staging = std::max(info.staging, Staging::kSlow);
  info.slow_peers = slow_peers_.List();
  for (const std::string& peer : info.slow_peers) info.AddProblem("slow peer " + peer);
  const MonitorLock lock(*monitor_);
  info.ready = ready.ok() && announced_;
  if (!info.ready && info.problem.empty()) info.problem = "it is starting";
  return info;
}

}  // namespace jfs::blocks
