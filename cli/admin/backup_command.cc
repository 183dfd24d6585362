#include <algorithm>
#include <atomic>
#include <chrono>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/clock.h"

#include "cli/admin/ask_masters.h"
#include "cli/admin/backup_directory.h"
#include "cli/admin/cluster_report.h"
#include "cli/admin/cluster_view.h"
#include "cli/admin/jfs_commands.h"
#include "cli/admin/object_hold.h"
#include "cli/common/complain.h"
#include "cli/common/interrupt_handler.h"
#include "cli/common/print_json.h"
#include "cli/common/progress_line.h"
#include "cli/common/shown_size.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/blocks/held_checkpoint.h"
#include "core/mirror/position.h"
#include "net/event_loop.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/jindo/proto/jindo.pb.h"
#include "os/time_zone.h"
#include "os/wall_clock.h"
#include "storage/backup_manifest.h"
#include "storage/free_space.h"

namespace jfs::cli {
namespace {

using net::EventLoop;
using net::HostPort;
using rpc::IpcClient;

constexpr std::string_view kBackup = "backup";
constexpr uint32_t kBytesInRead = 4 << 20;  // the most that a master gives at once
constexpr auto kBackupPoll = std::chrono::milliseconds(200);

// Returns the client address of the leader.
absl::StatusOr<HostPort> FindLeader(const ServiceFlags& flags, const Service& service) {
  const Micros deadline = EventLoop::Now() + flags.timeout_seconds * kSecond;
  do {
    const std::vector<StatusAnswer> answers = AskStatus(flags, service);
    const std::vector<MasterLine> lines = ViewOf(answers);
    if (const MasterLine* const leader = LeaderOf(lines))
      return ClientAddressOf(answers, leader->node);
    // Without a master that answers, no election is under way.
    if (std::ranges::none_of(answers, [](const auto& one) { return one.response.has_value(); }))
      break;
    std::this_thread::sleep_for(kBackupPoll);
  } while (EventLoop::Now() < deadline);
  return absl::UnavailableError(
      "no leader serves now. -from HOST:PORT takes the backup from another master; see nameraft "
      "master status --detail");
}

// Shows how much has arrived, now and then.
class DownloadProgress {
 public:
  explicit DownloadProgress(uint64_t total) : total_(total) {}
  void Add(uint64_t bytes) {
    done_ += bytes;
    const auto describe = [this] {
      const uint64_t speed = done_ * kSecond / std::max<uint64_t>(EventLoop::Now() - begun_, 1);
      return Concat(ShownSize(done_), " of ", ShownSize(total_), ", ", ShownSize(speed), "/s");
    };
    line_.Show(describe, done_, total_);
  }

 private:
  const uint64_t total_;
  const Micros begun_ = EventLoop::Now();
  uint64_t done_ = 0;
  PacedProgress line_{kBackup, {.first = kSecond, .on_terminal = 200 * kMillisecond}};
};

// One backup of one master. The master drops it if it hears nothing for a minute.
class RemoteBackup {
 public:
  RemoteBackup(const ServiceFlags& flags, HostPort master)
      : flags_(flags), master_(std::move(master)), client_(OptionsForOnly(flags, master_)) {}

  const HostPort& master() const { return master_; }

  // Lets the master take a checkpoint in place of an earlier one, and returns what it has.
  absl::StatusOr<storage::BackupManifest> Begin() {
    if (std::exchange(begun_, true)) {
      End();
      ++number_;
    }
    ::jfs::jindo::BeginBackupRequestProto request;
    request.set_backup(number_);
    const Micros begun = EventLoop::Now();
    std::optional<ProgressLine> line;
    while (true) {
      JFS_ASSIGN_OR_RETURN(const auto answer,
                           Call<::jfs::jindo::BeginBackupResponseProto>("beginBackup", request));
      if (answer.has_content()) return ManifestOf(answer.content());
      if (!line.has_value() && EventLoop::Now() >= begun + kSecond) {
        line.emplace(kBackup);
        line->Show("the master copies its state, and reads it back", 0, 0);
      }
      std::this_thread::sleep_for(kBackupPoll);
    }
  }

  absl::Status Download(const storage::BackupManifest& manifest, BackupDirectory* directory) {
    DownloadProgress progress(BytesOf(manifest));
    ::jfs::jindo::ReadBackupRequestProto request;
    request.set_backup(number_);
    for (size_t i = 0; i < manifest.files.size(); ++i) {
      const node::SnapshotFile& file = manifest.files[i];
      request.set_file(static_cast<uint32_t>(i));
      JFS_RETURN_IF_ERROR(directory->Open(file));
      for (uint64_t offset = 0; offset < file.bytes; offset += request.bytes()) {
        request.set_offset(offset);
        request.set_bytes(
            static_cast<uint32_t>(std::min<uint64_t>(kBytesInRead, file.bytes - offset)));
        JFS_ASSIGN_OR_RETURN(const auto part,
                             Call<::jfs::jindo::ReadBackupResponseProto>("readBackup", request));
        if (part.data().size() != request.bytes()) {
          return absl::DataLossError(Concat(master_.ToString(), " sent ", part.data().size(),
                                            " bytes instead of ", request.bytes()));
        }
        JFS_RETURN_IF_ERROR(directory->Append(part.data()));
        progress.Add(part.data().size());
      }
      JFS_RETURN_IF_ERROR(directory->Close());
    }
    return absl::OkStatus();
  }

  // Tells the master to drop the checkpoint. It also does so by itself, after a minute. Another
  // thread may call this.
  void End() const {
    ::jfs::jindo::EndBackupRequestProto request;
    request.set_backup(number_);
    AskOne<::jfs::jindo::EndBackupResponseProto>(flags_, master_, "endBackup", request,
                                                 kAskTimeout);
  }

  static uint64_t BytesOf(const storage::BackupManifest& manifest) {
    uint64_t sum = 0;
    for (const node::SnapshotFile& file : manifest.files) sum += file.bytes;
    return sum;
  }

 private:
  // Repeats the call for --timeout seconds if the master does not answer.
  template <typename Response>
  absl::StatusOr<Response> Call(std::string_view method,
                                const google::protobuf::MessageLite& request) {
    const IpcClient::Result result = client_.Call(rpc::kJindoProtocol, method, request);
    if (!result.status.ok()) {
      return absl::UnavailableError(
          Concat(master_.ToString(), ": ", MessageOf(result.status),
                 ". Nothing was kept. Begin a new backup; -from takes it from another master"));
    }
    if (const Result<void> call = client::CheckResponse(result); !call.ok()) {
      return absl::FailedPreconditionError(
          Concat(master_.ToString(), ": ", call.failure().message));
    }
    Response response;
    if (response.ParseFromString(result.response)) return response;
    return absl::InternalError(Concat(master_.ToString(), " does not answer ", method,
                                      " as the protocol says. Use the nameraft of its version"));
  }

  absl::StatusOr<storage::BackupManifest> ManifestOf(
      const ::jfs::jindo::BeginBackupResponseProto::Content& content) const {
    storage::BackupManifest manifest{
        .at = {raft::LogIndex(content.index()), raft::Term(content.term())},
        .cluster = Concat(absl::Hex(content.cluster(), absl::kZeroPad16)),
        .position = content.position(),
        .taken = os::WallNow(),
        .from = master_.ToString()};
    for (const auto& file : content.files()) {
      manifest.files.push_back(
          {.name = file.name(), .bytes = file.bytes(), .crc32c = file.crc32c()});
    }
    JFS_RETURN_IF_ERROR(storage::CheckBackupManifest(manifest));
    return manifest;
  }

  const ServiceFlags& flags_;
  const HostPort master_;
  std::atomic<uint64_t> number_ = DrawHoldId();
  bool begun_ = false;
  IpcClient client_;
};

// Returns the client addresses of `master` and its peers. The configuration may be that of another
// cluster, if the user has named the master with -from.
std::vector<HostPort> FindClusterOf(const ServiceFlags& flags, const HostPort& master) {
  Service service = FindService(flags).value_or(Service());
  if (std::count(service.masters.begin(), service.masters.end(), master) == 0) {
    service = {.masters = {master}};
  }
  std::vector<HostPort> out = {master};
  for (const StatusAnswer& answer : AskStatus(flags, service)) {
    const absl::StatusOr<HostPort> address = net::ParseHostPort(answer.client_address);
    if (address.ok() && *address != master) out.push_back(*address);
  }
  return out;
}

// Keeps garbage collection from deleting the objects that a backup names.
class BackupHold final : private blocks::BackupSteps {
 public:
  BackupHold(const ServiceFlags& flags, uint32_t days) : flags_(flags), duration_(24 * days) {}

  absl::StatusOr<storage::BackupManifest> Begin(RemoteBackup* remote, bool from_leader) {
    remote_ = remote;
    JFS_ASSIGN_OR_RETURN(cover_, blocks::TakeHeldCheckpoint(this, from_leader));
    return manifest_;
  }

  // Another thread may call this.
  void Release() const {
    if (!requested_) return;
    IpcClient client(MakeOptions());
    client::IpcChannel channel(&client);
    (void)HoldObjects(&channel, id_, 0, {});
  }

  void ReportOutcome(Findings* findings) const {
    if (cover_ == blocks::HoldCover::kLate) {
      Complain(
          kBackup,
          "WARNING: the backup is older than its hold. Files that were deleted in between may "
          "be unreadable after a restore, and a restored cluster that claims the store deletes "
          "objects that the backup needs. Take another one, from the leader");
    }
    if (!hold_.ok()) {
      Complain(kBackup,
               Concat("WARNING: the contents of its files are NOT held: ", hold_.failure().message,
                      ". Files that are deleted from now on cannot be read after a restore"));
    } else if (cover_ == blocks::HoldCover::kComplete) {
      findings->Add(Concat("The contents of its files are held in the block store until ",
                           absl::FormatTime("%Y-%m-%d %H:%M %Z", until_, os::LocalZone()), "."),
                    {{"held_until", absl::ToUnixMillis(until_)}});
      if (AwaitClusterMarkers()) return;
      Complain(
          kBackup,
          "WARNING: no data server has recorded the hold in the block store yet. Until one has, a "
          "return to an earlier moment or backup would end it");
    }
  }

 private:
  // Returns whether the block store knows the hold, so that later owners keep it.
  bool AwaitClusterMarkers() const {
    IpcClient client(MakeOptions());
    for (int poll = 0; poll < 80; ++poll) {
      const Result<ClusterReport> report = GetClusterReport(&client);
      if (!report.ok() || CountLive(*report) == 0 || report->superseded()) return false;
      const auto lags = [&](const ClusterReport::Volume& volume) {
        return volume.servers() > 0 && volume.has_marker_position() &&
               volume.marker_position() < manifest_.position;
      };
      if (std::ranges::none_of(report->volumes(), lags)) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(250));
    }
    return false;
  }

  std::optional<ns::Position> Hold(ns::Position since) override {
    if (duration_.count() == 0) return std::nullopt;
    if (!requested_ && !FindMastersWithVolumes(remote_->master())) return std::nullopt;
    IpcClient client(MakeOptions());
    client::IpcChannel channel(&client);
    until_ = absl::Now() + absl::FromChrono(duration_);
    requested_ = true;
    hold_ = HoldObjects(&channel, id_, since.packed, duration_);
    return hold_.ok() ? std::optional(ns::Position{channel.position()}) : std::nullopt;
  }
  absl::StatusOr<ns::Position> TakeCheckpoint() override {
    JFS_ASSIGN_OR_RETURN(manifest_, remote_->Begin());
    return ns::Position{manifest_.position};
  }
  void Sleep(Duration time) override {
    std::this_thread::sleep_for(std::chrono::microseconds(time));
  }

  // Returns false if the cluster has nothing to hold, or does not answer.
  bool FindMastersWithVolumes(const HostPort& source) {
    masters_ = FindClusterOf(flags_, source);
    IpcClient client(MakeOptions());
    const Result<ClusterReport> report = GetClusterReport(&client);
    if (!report.ok()) {
      hold_ = report.failure();
      return false;
    }
    // Masters of earlier builds report no volumes and no counts of faults.
    return !report->has_missingblocks() || !report->volumes().empty();
  }

  IpcClient::Options MakeOptions() const {
    IpcClient::Options options = ClientOptions(flags_, masters_);
    // Both calls must end before the master drops its checkpoint, which is after a minute.
    options.give_up_after = std::min(options.give_up_after, 10 * kSecond);
    options.answer_timeout = 5 * kSecond;
    return options;
  }

  const ServiceFlags& flags_;
  const std::chrono::hours duration_;
  const uint64_t id_ = DrawHoldId();
  std::vector<HostPort> masters_;  // does not change once requested_ is set
  std::atomic<bool> requested_ = false;
  RemoteBackup* remote_ = nullptr;
  storage::BackupManifest manifest_;
  blocks::HoldCover cover_ = blocks::HoldCover::kNone;
  absl::Time until_;
  Result<void> hold_;
};

absl::Status CheckRoom(const std::string& directory, uint64_t bytes) {
  JFS_ASSIGN_OR_RETURN(const uint64_t free, storage::FreeBytes(directory));
  if (bytes <= free) return absl::OkStatus();
  return absl::ResourceExhaustedError(Concat("the backup has ", ShownSize(bytes), ", but only ",
                                             ShownSize(free), " are free in ", directory));
}

absl::StatusOr<storage::BackupManifest> Take(RemoteBackup* remote, BackupDirectory* target,
                                             const std::string& directory, BackupHold* hold,
                                             bool from_leader) {
  JFS_ASSIGN_OR_RETURN(storage::BackupManifest manifest, hold->Begin(remote, from_leader));
  JFS_RETURN_IF_ERROR(CheckRoom(directory, RemoteBackup::BytesOf(manifest)));
  JFS_RETURN_IF_ERROR(remote->Download(manifest, target));
  JFS_RETURN_IF_ERROR(target->Finish(manifest));
  return manifest;
}

int DownloadAndHold(std::string_view command, const ServiceFlags& flags,
                    const std::string& directory, const std::string& from, BackupHold* hold,
                    storage::BackupManifest* out) {
  const auto fail = [&](const absl::Status& status) {
    // After an interruption, the handler ends the process.
    if (!absl::IsCancelled(status)) Complain(command, MessageOf(status));
    return 1;
  };
  absl::StatusOr<HostPort> master = absl::UnknownError("");
  if (!from.empty()) {
    master = net::ParseHostPort(from);
    if (!master.ok())
      return Fail(command, Concat("-from: ", MessageOf(master.status())), kUsageError);
  } else {
    const absl::StatusOr<Service> service = FindService(flags);
    if (!service.ok()) return Fail(command, service.status(), kUsageError);
    master = FindLeader(flags, *service);
    if (!master.ok()) return fail(master.status());
  }
  if (const absl::Status reached = ProbeMaster(*master, kAskTimeout); !reached.ok()) {
    return fail(reached);
  }
  InterruptHandler::Defer();
  absl::StatusOr<std::unique_ptr<BackupDirectory>> target = BackupDirectory::Create(directory);
  if (!target.ok()) return fail(target.status());
  RemoteBackup remote(flags, *master);
  const InterruptHandler on_interrupt([&] {
    (*target)->Remove();
    remote.End();
    hold->Release();
  });
  const absl::StatusOr<storage::BackupManifest> manifest =
      Take(&remote, target->get(), directory, hold, /*from_leader=*/from.empty());
  remote.End();
  if (!manifest.ok()) {
    hold->Release();
    return fail(manifest.status());
  }
  *out = *manifest;
  return 0;
}

}  // namespace

int DownloadBackup(std::string_view command, const ServiceFlags& flags,
                   const std::string& directory, const std::string& from,
                   storage::BackupManifest* out) {
  BackupHold none(flags, /*days=*/0);
  return DownloadAndHold(command, flags, directory, from, &none, out);
}

int Backup(const ServiceFlags& flags, const BackupOptions& options) {
  const std::string& directory = options.directory;
  BackupHold hold(flags, options.hold_days);
  storage::BackupManifest manifest;
  if (const int code = DownloadAndHold(kBackup, flags, directory, options.from, &hold, &manifest))
    return code;
  const uint64_t bytes = RemoteBackup::BytesOf(manifest);
  const std::string position = mirror::PositionText(manifest.position);
  Findings findings(flags.json);
  findings.Add(
      Concat("The backup is in ", directory, ": ", ShownSize(bytes), " in ", manifest.files.size(),
             " files, from ", manifest.from, ".\nIt has the metadata as of position ", position,
             " (log entry ", manifest.at.index.value,
             ").\nTo start new masters with it: nameraft recover --from ", directory),
      {{"place", directory},
       {"bytes", bytes},
       {"from", manifest.from},
       {"position", position},
       {"time", manifest.taken.value},
       {"held_until", nullptr}});
  hold.ReportOutcome(&findings);
  findings.Finish();
  return 0;
}

}  // namespace jfs::cli
