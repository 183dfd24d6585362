#include "core/blocks/data_node.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/cache_upkeep.h"
#include "core/blocks/replica_cleaner.h"

namespace jfs::blocks {
namespace {

constexpr char kIdFile[] = "server-id";
constexpr size_t kIdDigits = 32;
constexpr size_t kMostQueuedSuspects = 1'000;
// While a recovery is under way, the server polls so many times as often.
constexpr Duration kHurry = 10;

// The id is beside the replicas, because the masters find them by it.
absl::StatusOr<std::string> ReadServerId(Env* env, Disk* disk) {
  absl::StatusOr<std::string> known = ReadSmallFile(disk, kIdFile);
  if (known.ok() && known->size() != kIdDigits) {
    return absl::DataLossError(
        Concat(disk->path(), "/", kIdFile, " is corrupt: it should have 32 hexadecimal digits"));
  }
  if (!absl::IsNotFound(known.status())) return known;
  std::string id = absl::BytesToHexString(env->RandomId());
  JFS_RETURN_IF_ERROR(ReplaceFile(disk, kIdFile, id));
  return id;
}

}  // namespace

DataNode::DataNode(Env* env, Masters* masters, const DataNodeOptions& options,
                   const std::vector<CacheDiskConfig>& cache_disks)
    : tasks_(env),
      masters_(env, masters),
      suspects_(env, kMostQueuedSuspects),
      cache_(env, cache_disks, options.cache, options.bugs),
      fetcher_(env, &tasks_, options.cache),
      context_{.options = options,
               .env = env,
               .tasks = &tasks_,
               .masters = &masters_,
               .suspects = &suspects_,
               .cache = &cache_,
               .fetcher = &fetcher_},
      recovery_(context_),
      collector_(context_),
      orphans_(context_),
      monitor_(env->NewMonitor()) {}

absl::StatusOr<std::unique_ptr<DataNode>> DataNode::Open(
    Env* env, const std::vector<Disk*>& disks, Masters* masters, std::vector<StoreConfig> stores,
    const DataNodeOptions& options, const std::vector<CacheDiskConfig>& cache_disks) {
  std::unique_ptr<DataNode> node(new DataNode(env, masters, options, cache_disks));
  JFS_ASSIGN_OR_RETURN(node->id_, ReadServerId(env, disks.front()));
  JFS_ASSIGN_OR_RETURN(node->replicas_,
                       ReplicaMap::Open(env, disks, options.reserve_bytes, options.bugs));
  JFS_ASSIGN_OR_RETURN(node->volumes_, Volumes::Open(env, disks.front(), &node->masters_,
                                                     std::move(stores), options.bugs));
  node->context_.replicas = node->replicas_.get();
  node->context_.volumes = node->volumes_.get();
  node->scrubber_ = std::make_unique<Scrubber>(node->context_, disks.front(),
                                               [self = node.get()] { return self->maintained(); });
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
  const auto search_orphans = [this, first = true]() mutable {
    if (!std::exchange(first, false)) return orphans_.Run(maintained());
    context_.env->Log(Env::Severity::kInfo,
                      Concat("the first orphan scan starts in ",
                             context_.options.orphan_interval / (3600 * kSecond), " h"));
    return absl::OkStatus();
  };
  const bool started =
      StartCache() &&
      tasks_.Repeat("reach the cluster", refresh_pause, [this] { return Refresh(); }) &&
      tasks_.Repeat("ask for block recoveries", poll_pause, [this] { return PollMasters(); }) &&
      tasks_.Repeat("delete objects", every(options.gc_interval),
                    [this] { return CollectGarbage(); }) &&
      tasks_.Repeat("clean the staging disks", every(options.cleanup_interval),
                    [this] { return CleanReplicas(context_); }) &&
      tasks_.Repeat("check an object", every(options.poll_interval),
                    [this] { return CheckSuspects(context_); }) &&
      tasks_.Repeat("scrub", every(options.refresh_interval),
                    [this] { return scrubber_->Scrub(); }) &&
      tasks_.Repeat("check lost objects again", every(options.cleanup_interval),
                    [this] { return scrubber_->RecheckFaults(); }) &&
      (options.orphan_interval == 0 ||
       tasks_.Repeat("search for orphans", every(options.orphan_interval), search_orphans));
  return started ? absl::OkStatus() : absl::ResourceExhaustedError("cannot start a thread");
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

bool DataNode::Stop(Duration timeout) {
  tasks_.Stop();
  const bool ended = tasks_.Join(context_.env->Now() + timeout);
  replicas_->Close();
  return ended;
}

std::vector<uint32_t> DataNode::maintained() {
  const MonitorLock lock(*monitor_);
  return maintained_;
}

absl::Status DataNode::CollectGarbage() {
  const std::vector<uint32_t> numbers = maintained();
  if (numbers.empty() || !volumes_->ready().ok()) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(volumes_->Refresh(numbers));
  JFS_RETURN_IF_ERROR(collector_.Collect(numbers));
  for (const uint32_t number : numbers) {
    const absl::StatusOr<Volume*> volume = volumes_->Numbered(number);
    if (!volume.ok() || !(*volume)->problem().empty()) continue;
    (*volume)->AbortAbandonedUploads();
  }
  return absl::OkStatus();
}

absl::Status DataNode::Refresh() {
  const absl::Status joined = volumes_->Refresh();
  // It has logged why it is not ready.
  if (!volumes_->ready().ok() && joined == volumes_->ready()) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(joined);
  const Owner self = volumes_->self();
  if (begun_for_ != self) {
    // Masters in recovery mode refuse this. Stored blocks can be read nevertheless.
    const absl::StatusOr<uint64_t> stamp = masters_.TakeStamp(/*fresh=*/true);
    replicas_->BeginAt(stamp.value_or(UINT64_MAX));
    begun_for_ = stamp.ok() ? std::optional(self) : std::nullopt;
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
    Source source;
    JFS_ASSIGN_OR_RETURN(
        const Tasks tasks,
        masters_.Ask<Tasks>(Poll{id_, after, recovery_.ReportsAfter(after)}, &source));
    // Other masters have taken the address, and the volumes have not noticed it yet.
    if (source.cluster() != volumes_->self()) break;
    for (const Tasks::Claim& claim : tasks.claims) {
      JFS_RETURN_IF_ERROR(volumes_->Claim(source.cluster(), claim));
    }
    recovery_.OnTasks(after, tasks);
    for (const Suspect& suspect : tasks.suspects) suspects_.Add(suspect);
    after = tasks.next;
    const MonitorLock lock(*monitor_);
    maintained_ = tasks.maintained;
  } while (after != 0 && !tasks_.stopped());
  return absl::OkStatus();
}

DataServerInfo DataNode::Describe() {
  const ReplicaMap::Totals totals = replicas_->GetTotals();
  const absl::Status ready = volumes_->ready();
  DataServerInfo info{.id = id_,
                      .cluster = masters_.cluster(),
                      .seen = volumes_->seen(),
                      .capacity = totals.capacity,
                      .used = totals.bytes,
                      .remaining = totals.free,
                      .open_blocks = totals.replicas,
                      .written_blocks = totals.written,
                      .lost_and_found = totals.quarantined,
                      .problem = MessageOf(ready)};
  for (const Volume* const volume : volumes_->all()) {
    info.volumes.push_back(volume->status());
    if (info.problem.empty()) info.problem = volume->problem();
  }
  const MonitorLock lock(*monitor_);
  info.ready = ready.ok() && announced_;
  if (!info.ready && info.problem.empty()) info.problem = "it is starting";
  return info;
}

}  // namespace jfs::blocks
