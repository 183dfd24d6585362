#include "cli/history/restore_command.h"

#include <chrono>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/match.h"

#include "cli/admin/mirror_access.h"
#include "cli/admin/object_hold.h"
#include "cli/admin/scratch_directory.h"
#include "cli/common/complain.h"
#include "cli/common/shown_size.h"
#include "cli/history/restore_client.h"
#include "cli/history/restore_workers.h"
#include "cli/recovery/load_with_progress.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/history/deleted_rows.h"
#include "core/history/find_namespace.h"
#include "core/mirror/position.h"
#include "core/ns/api/restore_staging.h"
#include "core/restore/restorer.h"
#include "net/hdfs/client/file_system.h"
#include "net/jindo/proto/jindo.pb.h"
#include "os/posix.h"
#include "server/master/config/config.h"
#include "server/master/config/storage_options.h"
#include "storage/state/rocksdb_state.h"

namespace jfs::cli {
namespace {

using history::KeptJournal;
using history::PathEvent;
using history::PathHistory;
using restore::Counts;
using restore::Restorer;
using Kind = PathEvent::Kind;

constexpr std::chrono::minutes kRestoreHold(5);

// Who the masters are, and how far they are.
struct Present {
  // The id of the masters' group, which mirrors name. Unlike that of 'nameraft status', a restore
  // changes it.
  std::string cluster;
  uint64_t position = 0;
};

absl::StatusOr<Present> AskPresent(rpc::IpcClient* masters) {
  ::hadoop::hdfs::GetFileInfoRequestProto root;
  root.set_src("/");
  // The first call finds the leader.
  const rpc::IpcClient::Result results[] = {
      masters->Call(rpc::kClientProtocol, "getFileInfo", root),
      masters->Call(rpc::kJindoProtocol, "metaStatus", ::jfs::jindo::MetaStatusRequestProto())};
  for (const rpc::IpcClient::Result& result : results) {
    if (const Result<void> call = client::CheckResponse(result); !call.ok())
      return absl::UnavailableError(call.failure().message);
  }
  ::jfs::jindo::MetaStatusResponseProto status;
  if (status.ParseFromString(results[1].response) && results[0].state_id) {
    for (const auto& master : status.masters()) {
      for (const auto& field : master.fields()) {
        if (field.name() != "cluster") continue;
        return Present{field.value(), static_cast<uint64_t>(*results[0].state_id)};
      }
    }
  }
  return absl::UnavailableError("the masters' answer cannot be read");
}

// A journal that is behind may end with an earlier deletion of the path.
absl::Status CheckCurrent(const mirror::Fence& fence, const Present& present) {
  if (present.cluster != fence.cluster) {
    return absl::FailedPreconditionError(
        Concat("the mirror belongs to cluster ", fence.cluster, ", and not to ", present.cluster));
  }
  const uint64_t mirrored = mirror::PositionOf(fence.lineage, fence.last);
  if (mirrored >= present.position) return absl::OkStatus();
  return absl::AbortedError(Concat(
      "the mirror is at ", mirror::PositionText(mirrored), ", and the masters are at ",
      mirror::PositionText(present.position), ". nameraft master status --explain says why"));
}

absl::StatusOr<PathEvent> ChooseDeletion(const PathHistory& history, const std::string& path,
                                         std::optional<uint64_t> at) {
  std::set<ns::InodeId> returned;
  for (auto event = history.events.rbegin(); event != history.events.rend(); ++event) {
    if (event->kind == Kind::kMovedHere) returned.insert(event->entry.id());
    if (at && event->moment.position != *at) continue;
    if (event->kind == Kind::kDeleted) return *event;
    // An earlier attempt may have set the path aside.
    if (event->kind == Kind::kMovedAway && !returned.contains(event->entry.id()) &&
        !event->other_path.ends_with(
            Concat(ns::kReplacedPrefix, history::FindInodeId(event->entry), "/", NameOf(path)))) {
      return absl::FailedPreconditionError(Concat(
          "it was not deleted, but ", DescribeKind(*event), " at ", FormatMoment(event->moment),
          ". To copy it as it was before, use nameraft restore --at ",
          mirror::PositionText(event->moment.position - 1)));
    }
  }
  return absl::NotFoundError(
      Concat("there is no such deletion of the cluster's path ", EscapeName(path), ". ",
             DescribeSpan(history),
             " Check the path. If it still exists, nameraft restore --at gives an earlier state"));
}

std::string DescribeCounts(const Counts& counts) {
  return Concat(Counted(counts.directories, "directory"), " and ", Counted(counts.files, "file"),
                " with ", ShownSize(counts.bytes));
}

// One run of the command, once its arguments are understood.
class RestoreRun {
 public:
  RestoreRun(const ServiceFlags& flags, const RestoreOptions& options, const Inquiry& inquiry,
             const Target& to, const std::vector<net::HostPort>& masters)
      : flags_(flags),
        options_(options),
        inquiry_(inquiry),
        to_(to),
        masters_(masters),
        ipc_(ClientOptions(flags, masters)),
        hold_channel_(&ipc_) {}

  absl::Status FromDeletion(std::optional<uint64_t> at) {
    JFS_ASSIGN_OR_RETURN(const Present present, Begin());
    const uint64_t memory = options_.memory_mib << 20;
    PathHistory history;
    PathEvent deletion;
    history::DeletionStart start;
    kv::MemoryStore rows;
    JFS_RETURN_IF_ERROR(WithJournal(flags_, inquiry_, [&](const KeptJournal& journal) {
      JFS_RETURN_IF_ERROR(CheckCurrent(journal.fence(), present));
      JFS_ASSIGN_OR_RETURN(
          history, ReadPathHistory(journal, inquiry_.namespace_name, inquiry_.target.path, memory));
      JFS_ASSIGN_OR_RETURN(deletion, ChooseDeletion(history, inquiry_.target.path, at));
      JFS_ASSIGN_OR_RETURN(start, FindDeletionStart(journal, deletion, memory));
      JFS_ASSIGN_OR_RETURN(rows, ReadDeletedRows(journal, deletion, start, memory));
      return absl::OkStatus();
    }));
    JFS_RETURN_IF_ERROR(Restore({rows, deletion.entry_key}, history.ns, "before", start.moment));
    if (start.moment.position != deletion.moment.position) {
      std::cout << "It was deleted entry by entry, until " << FormatMoment(deletion.moment)
                << ". If that began earlier or later, use nameraft restore --at TIME.\n";
    }
    return absl::OkStatus();
  }

  absl::Status FromMoment(const master::MirrorConfig& mirror) {
    JFS_ASSIGN_OR_RETURN(const Present present, Begin());
    JFS_RETURN_IF_ERROR(WithJournal(flags_, inquiry_, [&](const KeptJournal& journal) {
      return CheckCurrent(journal.fence(), present);
    }));
    const ScratchDirectory scratch(ScratchDirectory::NewName(options_.work_directory, "restore"));
    JFS_RETURN_IF_ERROR(os::MakeDirectory(scratch.path()));
    JFS_ASSIGN_OR_RETURN(const auto rows,
                         storage::RocksdbState::Open(master::StateOptions({}).state, scratch.path(),
                                                     /*create=*/true));
    const absl::Cleanup skip_flush = [&] { rows->Abandon(); };
    Findings unprinted(/*json=*/true);
    JFS_ASSIGN_OR_RETURN(const auto loaded,
                         LoadWithProgress(flags_, mirror, {}, rows.get(), &unprinted));
    const ns::BeginRecovery& source = loaded->state().recovery().source;
    const history::Moment moment{mirror::PositionOf(source.lineage, source.last), source.wall};
    JFS_ASSIGN_OR_RETURN(const auto space, history::FindNamespace(*rows, inquiry_.namespace_name));
    const auto tree = restore::OldTree::Find(*rows, space.root, inquiry_.target.path);
    if (absl::IsNotFound(tree.status())) {
      return absl::NotFoundError(Concat(MessageOf(tree.status()), " at ", FormatMoment(moment),
                                        ". nameraft history shows when it did"));
    }
    JFS_RETURN_IF_ERROR(tree.status());
    return Restore(*tree, space.id, "at", moment);
  }

 private:
  // The hold comes first, because reading the mirror can take long.
  absl::StatusOr<Present> Begin() {
    if (!options_.dry_run) hold_.emplace(&hold_channel_, kRestoreHold);
    JFS_RETURN_IF_ERROR(CheckHold());
    rpc::IpcClient client(ClientOptions(flags_, masters_));
    return AskPresent(&client);
  }

  absl::Status CheckHold() const {
    const Result<void> held = hold_.has_value() ? hold_->Check() : Result<void>();
    return held.ok() ? absl::OkStatus() : absl::UnavailableError(held.failure().message);
  }

  absl::Status Restore(const restore::OldTree& tree, ns::NamespaceId ns, std::string_view relation,
                       const history::Moment& moment) const {
    const auto connect = [&] {
      return std::make_unique<RestoreClient>(ClientOptions(flags_, masters_), UserName(flags_), ns);
    };
    const std::unique_ptr<RestoreClient> client = connect();
    const std::string source =
        Concat(inquiry_.target.path, " ", relation, " ", mirror::PositionText(moment.position),
               ns == 1 ? "" : Concat(" in namespace ", ns));
    const bool in_place =
        to_.path == inquiry_.target.path && to_.namespace_name == inquiry_.target.namespace_name;
    Restorer restorer(tree, client.get(),
                      {.source = source,
                       .target = to_.path,
                       .replace = in_place && !options_.undelete,
                       .same_parent = options_.to.empty()});
    JFS_RETURN_IF_ERROR(client->FindDataServers());
    JFS_ASSIGN_OR_RETURN(const Restorer::Survey survey, restorer.Check());
    const std::string as_it_was = Concat(" as it was ", relation, " ", FormatMoment(moment), ": ");
    const std::string_view kind_of_moment =
        options_.at.empty() ? "That moment is the path's last deletion. To choose another one, use "
                              "--at; nameraft history lists them.\n"
                            : "";
    if (options_.dry_run) {
      std::cout << to_.path << " would come back" << as_it_was << DescribeCounts(survey.counts)
                << ".\n";
      if (survey.resumes) std::cout << "A part is in " << restorer.staging_path() << " already.\n";
      if (survey.replaces) std::cout << "What is there now would be set aside.\n" << kind_of_moment;
      PrintOpenFiles(survey);
      return absl::OkStatus();
    }
    auto progress = std::make_optional<PacedProgress>(inquiry_.command, kInquiryPauses);
    RestoreWorkers workers(options_.threads, connect, [&](const Counts& done) {
      progress->Show(
          [&] {
            return Concat(done.files, " of ", Counted(survey.counts.files, "file"), ", ",
                          ShownSize(done.bytes), " of ", ShownSize(survey.counts.bytes));
          },
          done.bytes, survey.counts.bytes);
      return CheckHold();
    });
    const absl::StatusOr<Restorer::Outcome> outcome = restorer.Run(&workers);
    progress.reset();
    if (!outcome.ok()) {
      const absl::StatusOr<std::optional<restore::Inode>> staging =
          client->Find(restorer.staging_path());
      if (staging.ok() && !staging->has_value()) return outcome.status();
      return absl::Status(
          outcome.status().code(),
          Concat(MessageOf(outcome.status()), "\nThe restore of ", source,
                 " is unfinished. Repeat it to resume, or remove ", restorer.staging_path()));
    }
    std::cout << to_.path
              << (outcome->delivered_earlier ? " was already put back by an earlier run,"
                                             : " is back")
              << as_it_was << DescribeCounts(outcome->counts) << ".\n";
    for (const std::string& path : outcome->replaced)
      std::cout << "What was there is now " << path
                << ". Delete it when nobody needs or writes it.\n";
    if (!outcome->replaced.empty()) std::cout << kind_of_moment;
    if (const uint64_t files = outcome->counts.reshaped_files; files > 0) {
      std::cout << Counted(files, "file")
                << " got the default replication and at least the default "
                   "block size, because of the limits for new files.\n";
    }
    PrintOpenFiles(survey);
    return absl::OkStatus();
  }

  void PrintOpenFiles(const Restorer::Survey& survey) const {
    if (survey.open_files == 0) return;
    std::cout << "Open for writing at that moment, with only the bytes that the block store had: "
              << Counted(survey.open_files, "file") << '\n';
    for (const std::string& path : survey.open_paths)
      std::cout << "  " << EscapeName(to_.path + path) << '\n';
    if (survey.open_files > survey.open_paths.size()) std::cout << "  ...\n";
  }

  const ServiceFlags& flags_;
  const RestoreOptions& options_;
  const Inquiry& inquiry_;
  const Target& to_;
  const std::vector<net::HostPort>& masters_;
  rpc::IpcClient ipc_;  // only for the hold
  client::IpcChannel hold_channel_;
  std::optional<RenewedHold> hold_;
};

absl::StatusOr<master::MirrorConfig> ReadMomentConfig(const ServiceFlags& flags,
                                                      const std::string& at) {
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings, ReadMasterSettings(flags));
  const daemon::ConfigReader reader(settings, master::kNamespaced.keys);
  if (reader.Text("namespace.mirror.uri").empty()) {
    return absl::InvalidArgumentError(
        "--at needs a mirror in a bucket or a directory. Without it, a deleted path comes back");
  }
  JFS_ASSIGN_OR_RETURN(master::MirrorConfig config, ReadCloneConfig(reader, at));
  // The living masters decide who may restore.
  config.refuses_secured = false;
  return config;
}

}  // namespace

int RestorePath(const ServiceFlags& flags, const RestoreOptions& options) {
  const std::string_view command = options.undelete ? "undelete" : "restore";
  const absl::StatusOr<Inquiry> inquiry = PrepareInquiry(command, flags, options);
  if (!inquiry.ok()) return Fail(command, inquiry.status(), kUsageError);
  absl::StatusOr<Target> to = inquiry->target;
  if (!options.to.empty()) to = ParseTarget(options.to, UserName(flags));
  if (!to.ok()) return Fail(command, to.status(), kUsageError);
  if (inquiry->target.path == "/" || to->path == "/")
    return Fail(command, "for all of /, use nameraft recover --from mirror --at", kUsageError);
  if (absl::StrContains(inquiry->target.path + "/", "/.snapshot/"))
    return Fail(command, "copy from a snapshot with nameraft fs -cp -ptopax", kUsageError);
  if (to->namespace_name.empty()) to->namespace_name = inquiry->target.namespace_name;
  const absl::StatusOr<std::vector<net::HostPort>> masters = MastersOf(inquiry->service, *to);
  if (!masters.ok()) return Fail(command, masters.status(), kUsageError);

  RestoreRun run(flags, options, *inquiry, *to, *masters);
  absl::Status restored;
  if (options.undelete || options.at.empty()) {
    const std::optional<uint64_t> at = mirror::ParsePosition(options.at);
    if (!options.at.empty() && !at) {
      return Fail(command,
                  "--at needs a position as 'nameraft history' prints it, such as 1:96412. "
                  "For a time, use nameraft restore",
                  kUsageError);
    }
    restored = run.FromDeletion(at);
  } else {
    const absl::StatusOr<master::MirrorConfig> mirror = ReadMomentConfig(flags, options.at);
    if (!mirror.ok()) return Fail(command, mirror.status(), kUsageError);
    restored = run.FromMoment(*mirror);
  }
  return restored.ok() ? 0 : Fail(command, restored);
}

}  // namespace jfs::cli
