#include "cli/launch/local_command.h"

#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <iostream>

#include "absl/time/clock.h"

#include "cli/admin/ask_masters.h"
#include "cli/admin/jfs_commands.h"
#include "cli/admin/master_change.h"
#include "cli/common/complain.h"
#include "cli/launch/readiness.h"
#include "cli/launch/server_process.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "os/posix.h"
#include "os/wall_clock.h"

namespace jfs::cli {
namespace {

constexpr char kLoopback[] = "127.0.0.1";
constexpr int kLocalMasters = 3;
constexpr char kCoreSite[] = R"(<?xml version="1.0"?>
<configuration>
  <property><name>fs.defaultFS</name><value>hdfs://test</value></property>
  <property><name>fs.jfs.impl</name><value>org.apache.hadoop.hdfs.DistributedFileSystem</value></property>
</configuration>
)";

std::string DefaultLocalDirectory() {
  if (const char* const chosen = std::getenv("JFS_CLUSTER_DIR");
      chosen != nullptr && *chosen != '\0')
    return chosen;
  const char* const home = std::getenv("HOME");
  return Concat(home == nullptr ? "." : home, "/nameraft-cluster");
}

class LocalCluster {
 public:
  explicit LocalCluster(std::string directory)
      : directory_(std::move(directory)), flags_{.conf = directory_ + "/conf/client.cfg"} {
    // The data server stops first, because it reports its last blocks to the masters.
    servers_.emplace_back(ServerKind::kData, directory_, "data-1");
    for (int n = 1; n <= kLocalMasters; ++n)
      servers_.emplace_back(ServerKind::kMaster, directory_, Concat("master-", n));
  }

  absl::Status Run(const LocalOptions& options) {
    const bool creates = options.action == "init" || options.action == "start";
    if (!creates && !configured())
      return absl::NotFoundError(Concat("there is no cluster in ", directory_));
    JFS_ASSIGN_OR_RETURN(const os::UniqueFd lock, Lock());
    if (!creates) return options.action == "stop" ? Stop() : PrintStatus();
    if (!configured()) {
      JFS_RETURN_IF_ERROR(Configure(options.port == 0 ? 8101 : options.port));
      if (options.action == "init") return absl::OkStatus();
    }
    JFS_ASSIGN_OR_RETURN(const Service service, FindService(flags_));
    if (options.action == "init" ||
        (options.port != 0 && options.port != service.masters[0].port)) {
      return absl::AlreadyExistsError(
          Concat(directory_, " already has a cluster, whose ports are in conf/"));
    }
    return Start(service);
  }

 private:
  bool configured() const { return access(flags_.conf.c_str(), F_OK) == 0; }

  // The files say which processes get signals and where the servers write. So they must be this
  // user's, and not a copy that still names the original.
  absl::StatusOr<os::UniqueFd> Lock() const {
    std::error_code ignored;
    std::filesystem::create_directories(directory_, ignored);
    JFS_ASSIGN_OR_RETURN(os::UniqueFd lock, os::OpenDirectory(directory_));
    if (struct stat info;
        fstat(lock.get(), &info) != 0 || info.st_uid != geteuid() || (info.st_mode & 022) != 0) {
      return absl::PermissionDeniedError(
          Concat(directory_, " must belong to you, and must not be writable by others"));
    }
    if (flock(lock.get(), LOCK_EX) != 0) return os::ErrnoStatus(errno, "lock", directory_);
    const std::string run = directory_ + "/run", here = directory_ + "\n";
    const std::string original = os::ReadSmallFile(run + "/directory", 4096).value_or("");
    if (original.empty()) {
      JFS_RETURN_IF_ERROR(os::MakeDirectory(run));
      JFS_RETURN_IF_ERROR(os::ReplaceFile(run, "directory", here));
    } else if (original != here) {
      return absl::FailedPreconditionError(
          Concat(directory_, " was copied or moved from ", original,
                 "To use it, change the paths in conf/, and delete run/"));
    }
    return lock;
  }

  absl::Status Configure(int port) const {
    if (directory_.find_first_of(",#\n") != std::string::npos) {
      return absl::InvalidArgumentError("a configuration cannot name a directory with ',' or '#'");
    }
    for (const int offset : {0, 2, 3, 10, 12, 13, 20, 22, 23, 50, 51, 53})
      JFS_RETURN_IF_ERROR(CheckPortIsFree(kLoopback, port + offset));
    for (const char* const folder : {"/conf", "/conf/hadoop", "/log", "/store"})
      JFS_RETURN_IF_ERROR(os::MakeDirectory(directory_ + folder));
    const auto address = [port](int offset) { return Concat(kLoopback, ":", port + offset); };
    const std::string conf = directory_ + "/conf";
    const std::string shared = Concat("name=test\nmasters=", address(0), ",", address(10), ",",
                                      address(20), "\nstore.uri=file://", directory_, "/store\n");
    const auto write = [&](const std::string& name, const std::string& own) {
      JFS_RETURN_IF_ERROR(os::MakeDirectory(os::JoinPath(directory_, name)));
      return os::ReplaceFile(conf, name + ".cfg",
                             Concat(shared, "dir=", directory_, "/", name, "\nbind-host=",
                                    kLoopback, "\ndfs.webhdfs.enabled=true\n", own, "\n"));
    };
    MasterListing listing;
    listing.set_namespace_("test");
    for (int n = 0; n < kLocalMasters; ++n) {
      JFS_RETURN_IF_ERROR(write(Concat("master-", n + 1),
                                Concat("namespace.backend.raft.hostname=", address(10 * n + 2),
                                       "\nnamespace.http.port=", port + 10 * n + 3)));
      listing.add_masters()->set_node(n + 1);
      listing.mutable_masters(n)->set_clientaddress(address(10 * n));
    }
    JFS_RETURN_IF_ERROR(write(
        "data-1", Concat("storage.advertised-hostname=localhost\nstorage.rpc.port=", port + 50,
                         "\nstorage.ipc.port=", port + 51, "\nstorage.http.port=", port + 53)));
    JFS_RETURN_IF_ERROR(os::ReplaceFile(conf + "/hadoop", "core-site.xml", kCoreSite));
    JFS_RETURN_IF_ERROR(
        os::ReplaceFile(conf + "/hadoop", "hdfs-site.xml", FormatHdfsSite(listing)));
    // Last, because it marks the configuration as complete.
    JFS_RETURN_IF_ERROR(os::ReplaceFile(conf, "client.cfg", shared));
    std::cout << "The configuration is in " << conf << std::endl;
    return absl::OkStatus();
  }

  absl::Status Start(const Service& service) const {
    const WallMillis started = os::WallNow();
    for (size_t n = 1; n < servers_.size() && n <= service.masters.size(); ++n) {
      const net::HostPort& master = service.masters[n - 1];
      if (servers_[n].FindPid() == 0)
        JFS_RETURN_IF_ERROR(CheckPortIsFree(master.host, master.port));
    }
    for (const ServerProcess& server : servers_) {
      if (server.FindPid() != 0) continue;
      JFS_RETURN_IF_ERROR(server.Start(ServerProcess::Lifetime::kIndependent));
      std::cout << "started " << server.name() << std::endl;
    }
    for (const absl::Time deadline = absl::Now() + absl::Minutes(2);;
         absl::SleepFor(absl::Milliseconds(200))) {
      const std::vector<MasterLine> masters = ViewOf(AskStatus(flags_, service));
      const absl::Status ready =
          HealthOf(masters) == kAllFine && MirrorStandingOf(masters) != MirrorStanding::kRecovering
              ? CheckDataServerReady(flags_, service, started)
              : absl::UnavailableError(ExplainMirror(masters));
      for (const ServerProcess& server : servers_) JFS_RETURN_IF_ERROR(server.CheckRunning());
      if (ready.ok()) break;
      if (absl::Now() < deadline) continue;
      return absl::DeadlineExceededError(Concat("not ready after 2 minutes: ", ready.message(),
                                                ". The servers keep running, and log to ",
                                                directory_, "/log"));
    }
    std::error_code ignored;
    const bool is_default =
        std::filesystem::equivalent(directory_, DefaultLocalDirectory(), ignored);
    const std::string web =
        Concat("http://", service.masters[0].host, ":", service.masters[0].port + 3);
    std::cout << "The cluster is ready. Try:\n";
    if (!is_default) std::cout << "  export NAMERAFT_CONF='" << flags_.conf << "'\n";
    std::cout << "  nameraft status\n  nameraft fs -ls /\n  hadoop --config '" << directory_
              << "/conf/hadoop' fs -ls /\n  " << web << "/status\n  " << web << "/browse\n";
    return absl::OkStatus();
  }

  absl::Status Stop() const {
    absl::Status result;
    for (const ServerProcess& server : servers_) {
      if (server.FindPid() == 0) continue;
      if (!server.Stop(SIGTERM)) result = absl::AbortedError(server.name() + " had to be killed");
      std::cout << "stopped " << server.name() << std::endl;
    }
    return result;
  }

  absl::Status PrintStatus() const {
    size_t running = 0;
    for (const ServerProcess& server : servers_) {
      const pid_t pid = server.FindPid();
      running += pid != 0 ? 1 : 0;
      std::cout << server.name() << (pid != 0 ? Concat(": process ", pid) : ": not running")
                << '\n';
    }
    if (running > 0 && MetaStatus(flags_, {}) == 0 && running == servers_.size())
      return absl::OkStatus();
    return absl::UnavailableError("the cluster is not healthy");
  }

  const std::string directory_;
  const ServiceFlags flags_;
  std::vector<ServerProcess> servers_;
};

}  // namespace

std::string FindRunningLocalCluster() {
  const std::string directory = DefaultLocalDirectory();
  for (int n = 1; n <= kLocalMasters; ++n) {
    if (ServerProcess(ServerKind::kMaster, directory, Concat("master-", n)).FindPid() != 0)
      return directory + "/conf/client.cfg";
  }
  return "";
}

int RunLocalCluster(const LocalOptions& options) {
  std::filesystem::path directory =
      options.directory.empty() ? DefaultLocalDirectory() : options.directory;
  std::error_code error;
  directory = std::filesystem::weakly_canonical(std::filesystem::absolute(directory), error);
  if (error) return Fail("local", "--dir: " + error.message());
  umask(umask(0) | 022);
  const absl::Status done = LocalCluster((directory / "").parent_path()).Run(options);
  return done.ok() ? 0 : Fail("local", done);
}

}  // namespace jfs::cli
