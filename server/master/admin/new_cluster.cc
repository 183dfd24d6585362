#include "server/master/admin/new_cluster.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/node/node.h"
#include "core/node/startup/applied_row.h"
#include "core/node/startup/founding.h"
#include "core/ns/namespace.h"
#include "core/ns/recovery/upgrade.h"
#include "os/posix.h"
#include "server/master/config/storage_options.h"
#include "spdlog/spdlog.h"
#include "storage/backup_manifest.h"
#include "storage/log/log_disk.h"
#include "storage/meta_directory.h"
#include "storage/state/state_directory.h"

namespace jfs::master {
namespace {

using os::JoinPath;
using storage::MetaDirectory;

constexpr uint64_t kCopyBytes = uint64_t{4} << 20;
constexpr uint64_t kCheckpoint = 1;
// The progress is logged in so many steps, if there is that much to copy.
constexpr uint64_t kSteps = 10;
constexpr uint64_t kShownBytes = uint64_t{256} << 20;
constexpr absl::Duration kPollInterval = absl::Milliseconds(100);
constexpr char kUnused[] = "unused";  // the suffix of what a master has yielded

std::string TimeText(WallMillis time) {
  return absl::FormatTime("%Y-%m-%d %H:%M:%S UTC",
                          absl::FromUnixMillis(static_cast<int64_t>(time.value)),
                          absl::UTCTimeZone());
}

absl::StatusOr<std::unique_ptr<storage::StateDirectory>> OpenState(const Config& config,
                                                                   const MetaDirectory& meta) {
  storage::StateDirectoryOptions options = StateOptions(config);
  // RocksDB warns of things that are normal here. What matters is in the results of the calls.
  options.state.warn = nullptr;
  return storage::StateDirectory::Open(std::move(options), meta.state_path());
}

// Writes the first entry of the new cluster to the log. Waits for the disk.
absl::StatusOr<node::Founding> Found(const Config& config, const MetaDirectory& meta,
                                     std::optional<node::AppliedRow> state) {
  JFS_ASSIGN_OR_RETURN(
      const std::unique_ptr<storage::LogDisk> disk,
      storage::LogDisk::Open({.directory = meta.log_path(), .writer = LogWriter(config)}));
  log::Options options;
  options.identity = {meta.first_number(), Incarnation(TrueRandom() | 1)};
  options.segment_bytes = config.log_segment_bytes;
  options.block_bytes = disk->block_bytes();
  node::Founder founder(
      options, std::move(state),
      {.caller = {FindOwnUser(config.security), {config.superuser_group}, true, ""},
       .skip = TrueRandom() % ns::kMostSkipped});
  node::Founder::Output out = founder.Start();
  while (!out.finished) {
    disk->Start(std::move(out.disk));
    out.disk.clear();
    pollfd ready = {.fd = disk->event_fd(), .events = POLLIN, .revents = 0};
    if (poll(&ready, 1, -1) < 0 && errno != EINTR) {
      return os::ErrnoStatus(errno, "wait for", meta.log_path());
    }
    for (const log::DiskCompletion& completion : disk->Take()) {
      if (out.finished) break;
      node::Founder::Output next = founder.Step(completion);
      std::move(next.disk.begin(), next.disk.end(), std::back_inserter(out.disk));
      out.finished = next.finished;
      out.status = std::move(next.status);
    }
  }
  if (!out.status.ok()) return out.status;
  return founder.founding();
}

// Says what the state has.
absl::Status Describe(kv::StateStore* store) {
  JFS_RETURN_IF_ERROR(BuildIndexes(store));
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<ns::Namespace> state, ns::Namespace::Open(*store, {}));
  if (state->recovery().state != ns::RecoveryState::kNone) {
    spdlog::warn(
        "this state was being recovered from a mirror. If the new cluster does not accept writes, "
        "recover from the mirror again, with empty meta directories");
  }
  for (const ns::Namespace::NamespaceInfo& info : state->namespaces()) {
    const ns::Namespace::Totals totals = state->totals(info.id);
    spdlog::info(Concat("the state has namespace ", info.name, " with ", totals.files, " files in ",
                        totals.directories, " directories"));
  }
  return absl::OkStatus();
}

// `missing` says what the new cluster lacks; empty: nothing.
void Conclude(const node::Founding& founding, const std::string& missing) {
  if (founding.replayed > 0) {
    spdlog::info(Concat("the log has ", founding.replayed, " entries more"));
  }
  if (!founding.lost.empty()) spdlog::warn(founding.lost);
  if (!missing.empty()) spdlog::warn(missing);
  spdlog::info(Concat("this disk is prepared: the new cluster begins with everything up to entry ",
                      founding.last.index.value, " of term ", founding.last.term.value));
  spdlog::info(
      "the new cluster is a guest in the block store: it deletes only objects that it has written "
      "itself. If it replaces the old cluster, run 'nameraft store claim' when it serves; in a "
      "rehearsal, do not. Then check the files with 'nameraft fsck /'");
}

// The files that a task creates belong to its user. A master that runs as another user could not
// open them.
absl::Status CheckUser(const Config& config) {
  struct stat info;
  // A missing directory has an error of its own.
  if (stat(config.meta_dir.c_str(), &info) != 0 || info.st_uid == geteuid()) {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(
      Concat(config.meta_dir, " belongs to user ", info.st_uid,
             ". Run this as the user that runs the master, and give the directory to that user"));
}

// With the log in Tablestore, a master would ignore the prepared disk.
absl::Status CheckBackend(const Config& config) {
  if (config.joins) {
    return absl::FailedPreconditionError(
        "this forms a new cluster: remove namespace.backend.raft.join on all its masters, and list "
        "them in initial-conf");
  }
  if (config.backend != Backend::kOts) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "with namespace.backend.type=ots, a master loads the state from Tablestore. Just start it; "
      "its namespace.meta-dir may be empty. If Tablestore has lost the state, that would form an "
      "empty cluster: see 'Restore a backup or a disk' in docs/operating/tablestore.md");
}

// Copies one file of the backup to the staged files. `copied` counts the bytes of all files.
absl::Status CopyFile(const std::string& from, const node::SnapshotFile& file, uint64_t all_bytes,
                      uint64_t* copied, storage::StateDirectory* to) {
  const os::UniqueFd fd(open(from.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd.valid()) return os::ErrnoStatus(errno, "open", from);
  std::string buffer(kCopyBytes, '\0');
  for (uint64_t offset = 0; offset < file.bytes;) {
    uint64_t got = 0;
    const uint64_t wanted = std::min(kCopyBytes, file.bytes - offset);
    if (const int error = os::ReadAt(fd.get(), offset, buffer.data(), wanted, &got)) {
      return os::ErrnoStatus(error, "read", from);
    }
    if (got < wanted) {
      return absl::DataLossError(
          Concat(from, " has ", offset + got, " bytes instead of ", file.bytes));
    }
    JFS_RETURN_IF_ERROR(
        to->WriteStaged(file.name, offset, std::string_view(buffer).substr(0, got)));
    offset += got;
    const uint64_t before = *copied * kSteps / all_bytes;
    *copied += got;
    const uint64_t now = *copied * kSteps / all_bytes;
    if (now != before && now < kSteps && all_bytes >= kShownBytes) {
      spdlog::info(Concat("copied ", now * 100 / kSteps, " %, ", *copied >> 20, " of ",
                          all_bytes >> 20, " MiB"));
    }
  }
  return absl::OkStatus();
}

absl::Status CopyFiles(const storage::BackupManifest& manifest, const std::string& backup,
                       storage::StateDirectory* state) {
  JFS_ASSIGN_OR_RETURN(const std::vector<uint64_t> have,
                       state->PrepareStaging(manifest.at, manifest.files));
  uint64_t all_bytes = 1;  // so that it is never 0
  for (const node::SnapshotFile& file : manifest.files) all_bytes += file.bytes;
  uint64_t copied = 0;
  for (const node::SnapshotFile& file : manifest.files) {
    const std::string from = JoinPath(JoinPath(backup, storage::kBackupFiles), file.name);
    JFS_RETURN_IF_ERROR(CopyFile(from, file, all_bytes, &copied, state));
  }
  return state->Install().status();
}

// Opens the state, lets `prepare` fill or verify it, and begins the new cluster with it.
absl::Status FoundOnState(const Config& config, const MetaDirectory& meta,
                          absl::FunctionRef<absl::Status(storage::StateDirectory*)> prepare,
                          node::Founding* founding) {
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<storage::StateDirectory> state,
                       OpenState(config, meta));
  JFS_RETURN_IF_ERROR(prepare(state.get()));
  JFS_ASSIGN_OR_RETURN(const std::optional<node::AppliedRow> row,
                       node::ReadAppliedRow(*state->store()));
  JFS_ASSIGN_OR_RETURN(*founding, Found(config, meta, row));
  return absl::OkStatus();
}

// Repeats `attempt` while another process has the lock that it needs, for about `timeout`.
template <typename Attempt>
auto AwaitLock(absl::Duration timeout, Attempt attempt) {
  for (absl::Duration waited;; waited += kPollInterval) {
    auto result = attempt();
    if (!absl::IsUnavailable(result.status()) || waited >= timeout) return result;
    absl::SleepFor(kPollInterval);
  }
}

absl::StatusOr<node::Founding> FillEmptyDisk(
    const Config& config, absl::FunctionRef<absl::Status(storage::StateDirectory*)> fill) {
  JFS_RETURN_IF_ERROR(CheckBackend(config));
  JFS_RETURN_IF_ERROR(CheckUser(config));
  const auto open = [&] {
    return MetaDirectory::Open(config.meta_dir, config.self, MetaDirectory::Use::kRestore);
  };
  // A master locks the request's file for a moment when it looks at it.
  const absl::StatusOr<os::UniqueFd> request =
      AwaitLock(absl::Seconds(1), [&] { return MetaDirectory(config.meta_dir).Request(); });
  // Open says more about a directory that is missing or cannot be written.
  if (absl::IsUnavailable(request.status())) return request.status();
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<MetaDirectory> meta,
                       AwaitLock(absl::Seconds(15), open));
  node::Founding founding;
  JFS_RETURN_IF_ERROR(meta->Restore([&] { return FoundOnState(config, *meta, fill, &founding); }));
  return founding;
}

absl::Status VerifyRescued(const MetaDirectory& meta, storage::StateDirectory* state) {
  constexpr char kElsewhere[] =
      ". Use the disk of another master, a backup (--restore), or the mirror";
  if (!state->corruption().ok()) {
    return absl::DataLossError(Concat(MessageOf(state->corruption()), kElsewhere));
  }
  spdlog::info(Concat("verifying the state in ", meta.state_path()));
  const absl::StatusOr<storage::StateDirectory::Checkpoint> whole =
      state->TakeCheckpoint(kCheckpoint);
  if (!whole.ok()) {
    return absl::Status(whole.status().code(), Concat(MessageOf(whole.status()), kElsewhere));
  }
  JFS_RETURN_IF_ERROR(state->DropCheckpoint(kCheckpoint));
  return Describe(state->store());
}

}  // namespace

absl::StatusOr<storage::BackupManifest> ReadManifest(const std::string& backup) {
  const std::string file = JoinPath(backup, storage::kBackupManifestName);
  const absl::StatusOr<std::string> text =
      os::ReadSmallFile(file, storage::kMaxBackupManifestBytes);
  if (absl::IsNotFound(text.status())) {
    return absl::NotFoundError(
        Concat("there is no ", file, ": this is no backup, or one that was interrupted"));
  }
  if (!text.ok()) return text.status();
  absl::StatusOr<storage::BackupManifest> manifest = storage::DecodeBackupManifest(*text);
  if (!manifest.ok()) {
    return absl::Status(manifest.status().code(), Concat(file, ": ", MessageOf(manifest.status())));
  }
  return manifest;
}

absl::Status Rescue(const Config& config) {
  JFS_RETURN_IF_ERROR(CheckBackend(config));
  JFS_RETURN_IF_ERROR(CheckUser(config));
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<MetaDirectory> meta,
                       MetaDirectory::Open(config.meta_dir, config.self));
  JFS_ASSIGN_OR_RETURN(const NodeId kept, meta->ReadNumber());
  const auto verify = [&](storage::StateDirectory* state) { return VerifyRescued(*meta, state); };
  node::Founding founding;
  JFS_RETURN_IF_ERROR(
      meta->Rescue(config.place, [&] { return FoundOnState(config, *meta, verify, &founding); }));
  if (meta->copied())
    spdlog::warn("the disk still counts as a copy, until the other masters admit it");
  // One master alone has had everything, unless its cluster had others.
  Conclude(founding,
           config.masters.size() == 1 && kept == NodeId{}
               ? ""
               : "the last changes may be missing: those that the other masters had, and this one "
                 "not yet");
  return absl::OkStatus();
}

absl::Status AcceptMove(const Config& config) {
  JFS_RETURN_IF_ERROR(CheckUser(config));
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<MetaDirectory> meta,
                       MetaDirectory::Open(config.meta_dir, config.self));
  JFS_RETURN_IF_ERROR(meta->AcceptPlace());
  spdlog::info("the move is confirmed. Start this master, and never the original again");
  return absl::OkStatus();
}

absl::Status Restore(const Config& config, const std::string& backup) {
  JFS_RETURN_IF_ERROR(CheckBackend(config));
  JFS_ASSIGN_OR_RETURN(const storage::BackupManifest manifest, ReadManifest(backup));
  const auto copy = [&](storage::StateDirectory* state) {
    spdlog::info(
        Concat("restoring the backup of ", TimeText(manifest.taken), " from ", manifest.from));
    JFS_RETURN_IF_ERROR(CopyFiles(manifest, backup, state));
    JFS_RETURN_IF_ERROR(ns::UpgradeBackup(state->store()));
    JFS_RETURN_IF_ERROR(Describe(state->store()));
    return state->Flush().status();
  };
  JFS_ASSIGN_OR_RETURN(const node::Founding founding, FillEmptyDisk(config, copy));
  Conclude(founding, Concat("changes after ", TimeText(manifest.taken), " are missing"));
  return absl::OkStatus();
}

absl::Status RestoreLoaded(const Config& config,
                           absl::FunctionRef<absl::Status(kv::StateStore*)> load) {
  const auto fill = [&](storage::StateDirectory* state) {
    JFS_RETURN_IF_ERROR(load(state->store()));
    return state->Flush().status();
  };
  JFS_RETURN_IF_ERROR(FillEmptyDisk(config, fill).status());
  spdlog::info("this disk is prepared");
  return absl::OkStatus();
}

absl::StatusOr<std::string> SetDiskAside(const Config& config) {
  JFS_RETURN_IF_ERROR(CheckUser(config));
  return MetaDirectory(config.meta_dir)
      .SetAside(absl::FormatTime("%Y%m%dT%H%M%E3SZ", absl::Now(), absl::UTCTimeZone()));
}

absl::Status YieldDisk(std::shared_ptr<MetaDirectory> meta) {
  JFS_ASSIGN_OR_RETURN(const std::string aside, meta->SetAside(kUnused));
  const std::string path = meta->path();
  meta.reset();
  spdlog::warn(Concat(
      "this master has never had a file, and yields to a recovery. Its log and state are in ",
      aside));
  absl::SleepFor(absl::Microseconds(node::NodeStatus::kYieldPause));
  for (uint64_t polls = 0;; ++polls, absl::SleepFor(kPollInterval)) {
    MetaDirectory unlocked(path);
    if (unlocked.IsRequested()) {
      if (polls % 300 == 0) spdlog::info("waiting for 'nameraft recover' on this machine");
      continue;
    }
    if (!unlocked.IsRestoring()) return absl::OkStatus();
    // The next attempt may be on another machine, and needs this master.
    const absl::Status emptied = unlocked.SetAside(kUnused).status();
    if (absl::IsUnavailable(emptied)) continue;
    spdlog::warn("the recovery has failed, so this master starts empty again");
    return emptied;
  }
}

bool HasYielded(const Config& config) {
  return access(JoinPath(config.meta_dir, Concat("set-aside-", kUnused)).c_str(), F_OK) == 0;
}

void SayHowToStart(const Config& config) {
  spdlog::info(config.masters.size() == 1
                   ? "next, start this master and the data servers, and check 'nameraft status'"
                   : "next, run 'nameraft master reset' on each other master whose directory is "
                     "not empty, and start all masters and data servers");
}

}  // namespace jfs::master
