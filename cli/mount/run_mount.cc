#include "cli/mount/run_mount.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <memory>
#include <thread>
#include <utility>

#include "absl/synchronization/notification.h"

#include "cli/common/complain.h"
#include "cli/mount/errors.h"
#include "cli/mount/fuse_server.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/api/path.h"
#include "net/event_loop.h"
#include "net/socket.h"
#include "os/posix.h"
#include "os/thread_pool.h"
#include "spdlog/sinks/basic_file_sink.h"
#include "spdlog/sinks/stdout_sinks.h"
#include "spdlog/sinks/syslog_sink.h"
#include "spdlog/spdlog.h"

namespace jfs::mount {
namespace {

constexpr std::string_view kCommand = "mount";
constexpr Duration kKeepAliveInterval = 10 * kSecond;

absl::Status OpenLog(const cli::MountOptions& options) {
  if (!options.log.empty() && !std::ofstream(options.log, std::ios::app))
    return os::ErrnoStatus(errno, "open --log", options.log);
  spdlog::set_default_logger(!options.log.empty() ? spdlog::basic_logger_mt("mount", options.log)
                             : options.foreground
                                 ? spdlog::stderr_logger_mt("mount")
                                 : spdlog::syslog_logger_mt("mount", "nameraft-mount", LOG_PID));
  spdlog::set_pattern("%Y-%m-%dT%H:%M:%S.%e%z %l %v");
  spdlog::flush_on(spdlog::level::info);
  return absl::OkStatus();
}

absl::Status CheckMountPoint(const std::string& directory) {
  struct stat info;
  if (stat(directory.c_str(), &info) != 0) return os::ErrnoStatus(errno, "mount on", directory);
  return S_ISDIR(info.st_mode) ? absl::OkStatus() : os::ErrnoStatus(ENOTDIR, "mount on", directory);
}

// Returns the file with the kernel's readahead for a mount. It sends the mount no request.
std::string ReadaheadFileOf(const std::string& directory) {
  struct statx info = {};
  statx(AT_FDCWD, directory.c_str(), AT_STATX_DONT_SYNC, 0, &info);
  return Concat("/sys/class/bdi/", info.stx_dev_major, ":", info.stx_dev_minor, "/read_ahead_kb");
}

// The parts of a mount, and its background work.
class MountedTree {
 public:
  MountedTree(const cli::ServiceFlags& flags, const cli::MountOptions& options,
              std::vector<net::HostPort> masters)
      : options_(options),
        accounts_(flags, std::move(masters), options.multi_user),
        spools_(options.spool, options.spool_limit),
        watchdog_(options.timeout_seconds * kSecond) {}

  absl::Status Mount(const std::string& path) {
    JFS_RETURN_IF_ERROR(spools_.NewSpool().status());
    JFS_ASSIGN_OR_RETURN(const auto root, Checked(accounts_.own()->NewClient().GetFileInfo(path)));
    if (!root.has_value()) {
      return absl::NotFoundError(
          Concat(path, " is not in the cluster: create it with nameraft fs -mkdir"));
    }
    if (root->filetype() != root->IS_DIR || path.find("/.snapshot") != path.npos ||
        path.starts_with("/.reserved")) {
      return absl::NotFoundError(Concat(options_.source, " is no directory that can be mounted"));
    }
    tree_ = std::make_unique<FileTree>(path == "/" ? ns::PathOfInode(root->fileid()) : path,
                                       &accounts_, &spools_);
    Publish();
    if (options_.metrics_port != 0)
      JFS_RETURN_IF_ERROR(metrics_.Start({options_.metrics_host, options_.metrics_port}));
    JFS_ASSIGN_OR_RETURN(server_,
                         FuseServer::Mount(options_, {tree_.get(), &accounts_, &watchdog_, &log_}));
    return absl::OkStatus();
  }

  absl::Status Serve() {
    spdlog::info(Concat("serving ", options_.source, " on ", options_.directory));
    absl::Notification stopped;
    std::thread keeper([&, readahead = ReadaheadFileOf(options_.directory)] {
      // The kernel's first request limits it to 128 KiB. Only root can raise it afterwards.
      if (!stopped.WaitForNotificationWithTimeout(absl::Milliseconds(20)))
        std::ofstream(readahead) << 512;
      Keep(stopped);
    });
    absl::Status served = server_->Serve();
    stopped.Notify();
    keeper.join();
    server_.reset();
    // No program has been promised these changes. Without this, the leases would stay for a while.
    Progress::Own().abandoned = false;
    for (const std::shared_ptr<OpenFile>& file : tree_->nodes().ListOpen()) {
      const auto abandon = [](Writer* writer) {
        if (writer != nullptr) writer->Abandon();
        return absl::OkStatus();
      };
      file->Change(abandon).IgnoreError();
    }
    spdlog::info("unmounted");
    return served;
  }

 private:
  void Keep(const absl::Notification& stopped) {
    // Only libfuse's main thread can act on a signal.
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, nullptr);
    // A silent data server must not delay the leases of other files.
    os::ThreadPool threads({.name = "keep-alive", .max_threads = 64});
    for (Micros due; !stopped.WaitForNotificationWithTimeout(absl::Milliseconds(100));) {
      watchdog_.Check();
      if (options_.metrics_port != 0) Publish();
      if (net::EventLoop::Now() < due) continue;
      due = net::EventLoop::Now() + kKeepAliveInterval;
      for (std::shared_ptr<OpenFile>& file : tree_->nodes().ListOpen()) {
        if (file->has_writer()) threads.Run([file = std::move(file)] { file->KeepAlive(); });
      }
    }
  }

  void Publish() {
    auto snapshot = std::make_shared<net::StatusSnapshot>();
    snapshot->title = Concat(options_.source, " on ", options_.directory);
    snapshot->healthy = true;
    snapshot->health = "mounted";
    log_.AddMetrics(snapshot.get());
    const std::vector<std::shared_ptr<OpenFile>> open = tree_->nodes().ListOpen();
    Gauge(snapshot.get(), "jfs_mount_open_files", "Files that are open",
          static_cast<double>(open.size()));
    Gauge(snapshot.get(), "jfs_mount_failed_files", "Files whose changes were lost",
          static_cast<double>(std::ranges::count_if(open, &OpenFile::failed)));
    Gauge(snapshot.get(), "jfs_mount_spool_bytes", "Size of the files that are being rewritten",
          static_cast<double>(spools_.used()));
    metrics_.Publish(std::move(snapshot));
  }

  const cli::MountOptions options_;
  Accounts accounts_;
  SpoolDirectory spools_;
  Watchdog watchdog_;
  CallLog log_;
  net::StatusServer metrics_;
  std::unique_ptr<FileTree> tree_;
  std::unique_ptr<FuseServer> server_;
};

// Returns "" for a server that cannot tell, such as a Router.
absl::StatusOr<std::string> AskForCluster(const cli::ServiceFlags& flags,
                                          const std::vector<net::HostPort>& masters) {
  rpc::IpcClient client(cli::ClientOptions(flags, masters));
  const Result<cli::ClusterReport> report = cli::GetClusterReport(&client);
  if (!report.ok() && report.failure().exception_class.ends_with("RpcNoSuchProtocolException"))
    return "";
  JFS_RETURN_IF_ERROR(Checked(report).status());
  // The first volume gives a cluster the id that it keeps.
  if (!report->volumes().empty()) return report->cluster();
  return absl::FailedPreconditionError(
      "no data server has ever joined these masters. Start one, or recover the cluster");
}

// `ready` is the pipe to the waiting parent, or -1.
absl::Status MountAndServe(cli::ServiceFlags flags, cli::MountOptions options, int ready) {
  JFS_RETURN_IF_ERROR(CheckMountPoint(options.directory));
  JFS_RETURN_IF_ERROR(OpenLog(options));
  JFS_ASSIGN_OR_RETURN(cli::ServedPath source, cli::FindServedPath(flags, options.source));
  options.directory = std::filesystem::canonical(options.directory);
  std::error_code ignored;
  if ((std::filesystem::weakly_canonical(options.spool, ignored) / "")
          .string()
          .starts_with(options.directory + "/"))
    return absl::InvalidArgumentError("--spool lies in the mount point: choose another directory");
  net::RaiseOpenFileLimit();
  JFS_ASSIGN_OR_RETURN(flags.cluster, AskForCluster(flags, source.masters));
  MountedTree tree(flags, options, std::move(source.masters));
  JFS_RETURN_IF_ERROR(tree.Mount(source.path));
  if (ready >= 0) {
    const os::UniqueFd null(open("/dev/null", O_RDWR | O_CLOEXEC));
    for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(null.get(), fd);
    setsid();
    if (write(ready, "", 1) != 1) return absl::CancelledError("the parent has gone");
  }
  return tree.Serve();
}

}  // namespace

int RunMount(const cli::ServiceFlags& flags, const cli::MountOptions& options) {
  signal(SIGPIPE, SIG_IGN);
  os::UniqueFd ready;
  if (!options.foreground) {
    int ends[2];
    const pid_t child = pipe2(ends, O_CLOEXEC) == 0 ? fork() : -1;
    if (child < 0) return cli::Fail(kCommand, os::ErrnoStatus(errno, "start", "a process"));
    const os::UniqueFd waiting(ends[0]);
    ready = os::UniqueFd(ends[1]);
    if (char byte; child > 0) {
      ready.Reset();
      return read(waiting.get(), &byte, 1) == 1 ? 0 : 1;
    }
  }
  const absl::Status served = MountAndServe(flags, options, ready.get());
  return served.ok() ? 0 : cli::Fail(kCommand, MessageOf(served));
}

}  // namespace jfs::mount
