#include "cli/recovery/recover_command.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <iostream>

#include "cli/admin/mirror_access.h"
#include "cli/common/complain.h"
#include "cli/common/server_settings.h"
#include "cli/recovery/load_with_progress.h"
#include "cli/recovery/running_masters.h"
#include "cli/recovery/sources.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "os/system_names.h"
#include "server/daemon/resolve.h"
#include "server/master/admin/new_cluster.h"
#include "server/master/config/storage_options.h"
#include "spdlog/spdlog.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kRecover = "recover", kFromMirror = "mirror", kFromDisk = "disk";

// A directory that root creates would be closed to the master.
absl::Status CheckOwnerOfParent(const std::filesystem::path& directory) {
  struct stat info;
  if (stat(directory.c_str(), &info) == 0 || stat(directory.parent_path().c_str(), &info) != 0 ||
      geteuid() != 0 || info.st_uid == 0) {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(Concat(directory.parent_path().string(), " belongs to user ",
                                              info.st_uid,
                                              ". Run this as the user that runs the master"));
}

absl::StatusOr<master::Config> ConfigureLocalMaster(const daemon::Settings& settings) {
  if (!settings.contains("namespace.meta-dir")) {
    return absl::InvalidArgumentError(
        "this configuration has no dir, so it is a client's. Name a master's file with --conf");
  }
  JFS_ASSIGN_OR_RETURN(master::Config config, master::Interpret(settings, os::MachineName()));
  JFS_RETURN_IF_ERROR(CheckOwnerOfParent(config.meta_dir));
  JFS_RETURN_IF_ERROR(daemon::CreateOwnDirectory(settings));
  if (config.security.kerberos.has_value()) {
    JFS_RETURN_IF_ERROR(master::PrepareKerberos(
        {settings, master::kNamespaced.keys}, config.own_client.host, &*config.security.kerberos));
  }
  return config;
}

absl::Status CheckSource(const ServiceFlags& flags, const daemon::Settings& settings,
                         const master::Config& config, const RecoverOptions& options) {
  if (options.from == kFromDisk) return absl::OkStatus();
  if (options.from != kFromMirror) {
    const std::string problem = ExamineBackup(options.from).problem;
    return problem.empty() ? absl::OkStatus() : absl::FailedPreconditionError(problem);
  }
  if (config.mirror.clone)
    return absl::InvalidArgumentError("this is the configuration of a clone");
  if (!options.at.empty()) JFS_RETURN_IF_ERROR(ParseMoment(options.at).status());
  const RecoverySource source = ExamineMirror(flags, settings);
  // The loader says more about a corrupt mirror, and may get around the corruption with --at.
  if (source.place.empty()) return absl::FailedPreconditionError(source.problem);
  std::cout << "mirror:    " << source.place << std::endl;
  return absl::OkStatus();
}

absl::Status RecoverFromMirror(const ServiceFlags& flags, master::Config config,
                               const std::string& at) {
  if (!at.empty()) {
    JFS_ASSIGN_OR_RETURN(config.mirror.target, ParseMoment(at));
  }
  return master::RestoreLoaded(config, [&](kv::StateStore* store) {
    Findings findings(/*json=*/false);
    return LoadWithProgress(flags, config.mirror, config.limits, store, &findings).status();
  });
}

absl::Status RecoverCluster(const ServiceFlags& flags, const daemon::Settings& settings,
                            const RecoverOptions& options) {
  JFS_ASSIGN_OR_RETURN(const master::Config config, ConfigureLocalMaster(settings));
  JFS_RETURN_IF_ERROR(CheckMastersAreUnused(config).status());
  JFS_RETURN_IF_ERROR(CheckSource(flags, settings, config, options));
  JFS_ASSIGN_OR_RETURN(std::vector<net::HostPort> stopped, KeepMastersUnused(config));
  spdlog::set_level(spdlog::level::info);
  const absl::Status prepared = options.from == kFromMirror
                                    ? RecoverFromMirror(flags, config, options.at)
                                : options.from == kFromDisk ? master::Rescue(config)
                                                            : master::Restore(config, options.from);
  // A master does not yield if a write has come first, and that is the reason to give.
  if (!prepared.ok()) JFS_RETURN_IF_ERROR(CheckMastersAreUnused(config).status());
  JFS_RETURN_IF_ERROR(prepared);
  // A master that has yielded to an earlier attempt has been waiting with its ports closed.
  if (master::HasYielded(config)) std::erase_if(stopped, StartsSoon);
  if (stopped.size() == config.all_rpc_addresses.size()) {
    master::SayHowToStart(config);
  } else if (!stopped.empty()) {
    for (const net::HostPort& address : stopped)
      spdlog::info(Concat("next, start the master at ", address.ToString(),
                          address == config.own_client
                              ? ""
                              : ", after 'nameraft master reset' there if it still has files"));
  } else {
    spdlog::info("waiting for the masters to restart");
    JFS_RETURN_IF_ERROR(AwaitRecoveredLeader(config, flags.timeout_seconds * kSecond));
    spdlog::info("the recovered cluster has a leader. Check it with 'nameraft status'");
  }
  return absl::OkStatus();
}

int ListSources(const ServiceFlags& flags, const daemon::Settings& settings) {
  const int code =
      PrintSources({ExamineMirror(flags, settings), ExamineDisk(settings)}, flags.json);
  if (flags.json) return code;
  std::cout << "\nIf a majority of the masters have their old disks, just start all masters. "
               "Otherwise run\n"
               "on one of them: nameraft recover --from mirror|disk|BACKUP_DIRECTORY\n";
  return code;
}

}  // namespace

int Recover(const ServiceFlags& flags, const RecoverOptions& options) {
  spdlog::set_pattern("%v");
  spdlog::set_level(flags.json ? spdlog::level::off : spdlog::level::warn);
  const auto settings = LoadServerSettings(flags, master::kNamespaced.keys, options.overrides);
  if (!settings.ok()) return Fail(kRecover, settings.status(), kUsageError);
  const bool from_bucket =
      options.from == kFromMirror && !daemon::ConfigReader(*settings, master::kNamespaced.keys)
                                          .Text("namespace.mirror.uri")
                                          .empty();
  if (!(options.at.empty() && options.metrics_file.empty()) && !from_bucket) {
    return Fail(kRecover,
                Concat(options.at.empty() ? "--metrics-file" : "--at",
                       " needs --from mirror, with a mirror in a bucket or a directory"),
                kUsageError);
  }
  if (options.from.empty()) return ListSources(flags, *settings);
  if (!options.dry_run) {
    if (flags.json) return Fail(kRecover, "--json with --from needs --dry-run", kUsageError);
    const absl::Status recovered = RecoverCluster(flags, *settings, options);
    return recovered.ok() ? 0 : Fail(kRecover, recovered);
  }
  if (options.from == kFromMirror) WarnOfOutdatedMirror(kRecover, flags);
  if (from_bucket) return Rehearse(flags, *settings, options);
  if (options.from == kFromMirror)
    return PrintSources({ExamineMirror(flags, *settings)}, flags.json);
  return PrintSources(
      {options.from == kFromDisk ? ExamineDisk(*settings) : ExamineBackup(options.from)},
      flags.json);
}

int ResetMaster(const ServiceFlags& flags, const std::vector<std::string>& overrides, bool force) {
  constexpr std::string_view kCommand = "master reset";
  const auto settings = LoadServerSettings(flags, master::kNamespaced.keys, overrides);
  if (!settings.ok()) return Fail(kCommand, settings.status(), kUsageError);
  const absl::StatusOr<master::Config> config = ConfigureLocalMaster(*settings);
  if (!config.ok()) return Fail(kCommand, config.status());
  const std::string warning = Concat("This sets the log and the state in ", config->meta_dir,
                                     " aside.\nA cluster in which most masters are reset does not "
                                     "start without 'nameraft recover'.");
  if (!force && !Confirm(kCommand, warning)) return 1;
  const absl::StatusOr<std::string> aside = master::SetDiskAside(*config);
  if (!aside.ok()) return Fail(kCommand, aside.status());
  std::cout << (aside->empty() ? config->meta_dir + " is already empty.\n"
                               : Concat("The old content is in ", *aside,
                                        ". Delete it when the cluster is back.\n"));
  return 0;
}

}  // namespace jfs::cli
