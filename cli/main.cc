#include <signal.h>

#include <algorithm>
#include <functional>
#include <iostream>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>

#include "cli/admin/cache_command.h"
#include "cli/admin/fsck_command.h"
#include "cli/admin/jfs_commands.h"
#include "cli/admin/master_commands.h"
#include "cli/common/complain.h"
#include "cli/common/service.h"
#include "cli/fs/fs_command.h"
#include "cli/history/history_commands.h"
#include "cli/import/import_command.h"
#include "core/base/concat.h"
#include "core/base/version.h"

// The command line: `jindo fs -ls /` is `hadoop fs -ls /`, `jindo jfs -metaStatus` is about the
// masters. See docs/reference/commands.md. Exit codes are Hadoop's: 0, 1 failed, 255
// wrongly called; those of some commands say more (--help).
namespace jfs::cli {
namespace {

using Run = std::function<int()>;

// A command declares its flags on `app`, and gives what is to be done once they are parsed.
struct Command {
  std::string_view name;
  std::string_view help;
  std::function<Run(CLI::App* app, ServiceFlags* flags)> declare;
};

// Where flags live until the command runs.
template <typename T>
std::shared_ptr<T> Keep() {
  return std::make_shared<T>();
}
using Paths = std::vector<std::string>;

std::shared_ptr<HistoryOptions> DeclareHistory(CLI::App* app) {
  auto options = Keep<HistoryOptions>();
  app->add_option("PATH", options->path, "/path, or jfs://namespace/path")->required();
  app->add_option("--memory", options->memory_mib, "Memory limit for the journal, in MiB")
      ->check(CLI::Range(1, 1 << 20))
      ->capture_default_str();
  return options;
}

// Defines a command that asks for confirmation.
template <int (*kCommand)(const ServiceFlags&, bool force)>
Run DefineConfirmed(CLI::App* app, ServiceFlags* flags) {
  auto force = Keep<bool>();
  app->add_flag("--force", *force, "Do not ask for confirmation");
  return [=] { return kCommand(*flags, *force); };
}

Run DeclareFsck(CLI::App* app, ServiceFlags* flags) {
  using client::FsckOptions;
  auto paths = Keep<Paths>();
  auto verify = Keep<bool>();
  auto options = Keep<FsckOptions>();
  options->parallel = 16;
  app->add_option("PATH", *paths, "/path, or jfs://namespace/path")->required();
  app->add_flag("--files", options->files, "Print a line for each file and directory");
  app->add_flag("--blocks", options->blocks, "With --files: print a line for each block");
  app->add_flag("--locations", options->locations, "With --blocks: print its data servers");
  app->add_flag("--openforwrite", options->open_files, "Print the files that are being written");
  app->add_flag("--list-corruptfileblocks", options->list_corrupt,
                "Print only the missing and corrupt blocks, with their files");
  app->add_flag("--verify", *verify, "Read all data and verify its checksums");
  app->add_option("--parallel", options->parallel, "Blocks checked in parallel")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  return [=] {
    options->depth = *verify ? FsckOptions::Depth::kBytes : FsckOptions::Depth::kObjects;
    return Fsck(*flags, *paths, *options);
  };
}

Run DeclareCache(bool evict, CLI::App* app, ServiceFlags* flags) {
  auto paths = Keep<Paths>();
  auto options = Keep<CacheCommandOptions>();
  options->evict = evict;
  app->add_option("PATH", *paths, "/path, or jfs://namespace/path")->required();
  app->add_option("--parallel", options->parallel, "Blocks in parallel")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  return [=] { return ChangeCache(*flags, *paths, *options); };
}

Run DeclareRehearse(CLI::App* app, ServiceFlags* flags) {
  auto options = Keep<RehearseOptions>();
  app->add_option(
      "--at", options->at,
      "A position such as 1:96412, or a time such as '2026-03-01 14:30'; default: the latest");
  app->add_option("--sample", options->sample, "Objects of file data to check")
      ->capture_default_str();
  app->add_option("--work-dir", options->work_directory,
                  "Directory for the scratch state; default: TMPDIR, else /tmp");
  app->add_option(
      "--metrics-file", options->metrics_file,
      "After a success, write metrics to this file, for the node exporter's textfile collector");
  return [=] { return Rehearse(*flags, *options); };
}

// Commands about files and directories that Hadoop's shell does not have.
std::vector<Command> FsCommands() {
  return {
      {"import",
       "Imports a local tree with its data, modes, owners and times.\n"
       "Skips files that are already complete, so the same command resumes an interrupted import.\n"
       "Skips and counts what HDFS cannot hold: links, devices, names with ':' or invalid UTF-8.\n"
       "Exit code 0: everything else was imported. 1: an entry was rejected or unreadable, or the\n"
       "final counts differ.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<ImportCommandOptions>();
         auto no_owner = Keep<bool>();
         app->add_option("source", options->source, "Local directory")->required();
         app->add_option("destination", options->destination, "Destination: jfs://namespace/path")
             ->required();
         app->add_flag("--names-only", options->names_only,
                       "Import only metadata. Files have their length, but cannot be read");
         app->add_flag("--overwrite", options->overwrite,
                       "Replace existing files whose length or modification time differs");
         app->add_option(
                "--parallel", options->parallel,
                "Files copied in parallel; default: 8. With --names-only: connections; default: 4")
             ->check(CLI::Range(1, 256));
         app->add_option("--batch", options->batch, "Operations per RPC")
             ->check(CLI::Range(1, 4096))
             ->capture_default_str();
         app->add_option("--in-flight", options->in_flight, "Outstanding RPCs per connection")
             ->check(CLI::Range(1, 64))
             ->capture_default_str();
         app->add_option("--replication", options->replication, "Replication of files")
             ->check(CLI::Range(1, 512))
             ->capture_default_str();
         app->add_option("--block-size", options->block_size, "Block size of files, in bytes")
             ->check(CLI::Range(uint64_t{1} << 20, uint64_t{1} << 40))
             ->capture_default_str();
         app->add_option("--log", options->log,
                         "With --names-only: log the result of each operation to this file "
                         "(docs/internals/formats/ack-log.md)");
         app->add_option("--skipped", options->skipped,
                         "Log each skipped entry to this file, with the reason");
         app->add_flag("--no-owner", *no_owner,
                       "Do not preserve owners and groups, which requires a superuser for other "
                       "users' files");
         app->add_flag("-x,--one-file-system", options->one_file_system,
                       "Skip other file systems mounted below");
         app->add_flag("--quiet", options->quiet, "No progress");
         return [=] {
           options->keep_owner = !*no_owner;
           return ImportTree(*flags, *options);
         };
       }},
      {"verify",
       "Verifies the namespace against the acknowledgement logs of imports.\n"
       "Every acknowledged operation must have taken effect, and no rejected one.\n"
       "Exit code 0: verified. 1: there is a difference, or the check failed.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto logs = Keep<Paths>();
         auto options = Keep<VerifyOptions>();
         app->add_option("log", *logs, "Files written by jindo fs -import --log")->required();
         app->add_option("--show", options->show, "How many differences to print")
             ->capture_default_str();
         app->add_option("--recovered", options->recovered,
                         "The cluster was recovered to this position, such as 1:96412: operations "
                         "up to it must be present, and later ones absent");
         return [=] { return Verify(*flags, *logs, *options); };
       }},
      {"fsck",
       "Lists the files whose data is missing or corrupt in the block store.\n"
       "Reports what the masters know, and has a data server check every object. Changes no file.\n"
       "Exit code 0: healthy. 1: an object is missing or corrupt. 2: the check is incomplete.",
       DeclareFsck},
  };
}

constexpr char kOldMastersHelp[] = "Peer addresses, as -listMasters prints them: host:port,…";
constexpr char kNewMastersHelp[] =
    "Peer addresses: host:port,…. Append =host:port to one whose client address has another host, "
    "or another port than the leader's";

Run DeclareChange(std::string_view name, const std::shared_ptr<MasterChange>& change, CLI::App* app,
                  const ServiceFlags* flags) {
  auto wait = Keep<uint64_t>();
  *wait = 86400;
  app->add_option("--wait", *wait, "Seconds to wait for the end; the change goes on afterwards")
      ->check(CLI::Range(0, 1'000'000))
      ->capture_default_str();
  return [=] { return ChangeMasters(*flags, name, *change, *wait); };
}

std::vector<Command> JfsCommands() {
  return {
      {"metaStatus",
       "Prints the role and address of each master.\n"
       "Exit code 0: a leader is serving and every master follows it. 1: a leader is serving, but "
       "a\n"
       "master is unreachable or not participating. 2: no leader is serving, as during a recovery.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<MetaStatusOptions>();
         app->add_flag("--detail", options->detail,
                       "Print all fields, and why a master is unreachable");
         app->add_flag("--explain", options->explain,
                       "Also explain why the mirror is not synced or the recovery is not finished, "
                       "with an ETA");
         app->add_flag("--json", options->json, "As JSON, with all fields");
         return [=] { return MetaStatus(*flags, *options); };
       }},
      {"report",
       "Reports whether clients can read and write.\n"
       "Lists masters, data servers, blocks that are not stored yet, and pending garbage.\n"
       "Exit code 0: ready. 1: not ready, with the reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto json = Keep<bool>();
         app->add_flag("--json", *json, "As JSON, with sizes in bytes");
         return [=] { return Report(*flags, *json); };
       }},
      {"cache",
       "Loads a file or a tree from the bucket into the caches of the data servers.\n"
       "Skips files with the storage policy COLD. Only files with the policy HOT are pinned.\n"
       "Exit code 0: every other block was loaded. 1: some were not, with the reason.",
       std::bind_front(DeclareCache, /*evict=*/false)},
      {"uncache",
       "Evicts a file or a tree from the caches of the data servers.\n"
       "Skips files with the storage policy HOT. Exit code 0: evicted. 1: not all, with the "
       "reason.",
       std::bind_front(DeclareCache, /*evict=*/true)},
      {"transferLeadership", "Transfers leadership and waits for the new leader. Superusers only.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto address = Keep<std::string>();
         app->add_option("address", *address,
                         "The new leader's peer address, host:port; default: the most "
                         "up-to-date follower");
         return [=] { return TransferLeadership(*flags, *address); };
       }},
      {"listMasters", "Prints the set of masters, and the progress of a change.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto hdfs_site = Keep<bool>();
         app->add_flag("--hdfs-site", *hdfs_site, "Print hdfs-site.xml for stock clients instead");
         return [=] { return ListMasters(*flags, *hdfs_site); };
       }},
      {"addMaster",
       "Adds masters while the cluster serves. Superusers only.\n"
       "Start each with an empty directory and namespace.backend.raft.join. Safe to repeat.\n"
       "Exit code 0: they have joined. 1: not yet, or refused with the reason.",
       [](CLI::App* app, ServiceFlags* flags) {
         auto change = Keep<MasterChange>();
         app->add_option("NEW", change->add, kNewMastersHelp)->delimiter(',')->required();
         app->add_flag("--learner", change->learners, "As read replicas, which never vote");
         return DeclareChange("addMaster", change, app, flags);
       }},
      {"removeMaster",
       "Removes masters while the cluster serves. Superusers only.\n"
       "A leader first transfers leadership. A removed master ends by itself. Safe to repeat.\n"
       "Exit code 0: they are removed. 1: not yet, or refused with the reason.",
       [](CLI::App* app, ServiceFlags* flags) {
         auto change = Keep<MasterChange>();
         app->add_option("OLD", change->remove, kOldMastersHelp)->delimiter(',')->required();
         return DeclareChange("removeMaster", change, app, flags);
       }},
      {"replaceMaster",
       "Adds and removes masters in one change. Superusers only.\n"
       "The old ones vote until the new ones have caught up. Safe to repeat.\n"
       "Exit code 0: they are replaced. 1: not yet, or refused with the reason.",
       [](CLI::App* app, ServiceFlags* flags) {
         auto change = Keep<MasterChange>();
         app->add_option("OLD", change->remove, kOldMastersHelp)->delimiter(',')->required();
         app->add_option("--with", change->add, kNewMastersHelp)->delimiter(',')->required();
         app->add_flag("--learner", change->learners, "The new ones never vote");
         return DeclareChange("replaceMaster", change, app, flags);
       }},
      {"abortMasterChange",
       "Aborts a change of the masters that cannot finish. Superusers only.\n"
       "Masters that have no vote yet are removed again, and those that were to leave stay.",
       [](CLI::App* app, ServiceFlags* flags) {
         auto change = Keep<MasterChange>();
         change->abort = true;
         return DeclareChange("abortMasterChange", change, app, flags);
       }},
      {"metaDisable",
       "Disables the mirror. Superusers only.\n"
       "Asks for confirmation. Exit code 0: disabled. 1: not disabled.",
       &DefineConfirmed<MetaDisable>},
      {"claimStore",
       "Makes a guest or a superseded cluster the owner of its block store. Superusers only.\n"
       "Only the owner deletes objects from before the restore, so never do this in a rehearsal.\n"
       "Asks for confirmation. Exit code 0: this cluster is the owner. 1: it is not, with the "
       "reason.",
       &DefineConfirmed<ClaimStore>},
      {"releaseHolds",
       "Ends all holds on deleted data, to free space in the block store. Superusers only.\n"
       "Existing backups lose the data of deleted files, and inherited settings give way to\n"
       "the configuration files. Asks for confirmation.",
       &DefineConfirmed<ReleaseHolds>},
      {"moveVolume",
       "Records that the block store has moved to another bucket or directory. Superusers only.\n"
       "Copies nothing: first stop all data servers and copy all objects.\n"
       "Exit code 0: recorded. 1: rejected, with the reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto from = Keep<std::string>();
         auto to = Keep<std::string>();
         app->add_option("FROM_URI", *from, "The old URI, as -report prints it")->required();
         app->add_option("TO_URI", *to, "The new URI")->required();
         return [=] { return MoveVolume(*flags, *from, *to); };
       }},
      {"metaBackfill",
       "Rebuilds the mirror from the running cluster. Superusers only.\n"
       "Clients can keep writing. A recovery uses the previous mirror until the new one is "
       "complete.\n"
       "Exit code 0: complete. 1: not complete, with the reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<MetaBackfillOptions>();
         app->add_option(
             "--replace", options->replace,
             "The id of another cluster whose obsolete mirror in this store is to be replaced");
         app->add_flag_callback(
             "--no-wait", [options] { options->wait = false; }, "Do not wait until it is complete");
         return [=] { return MetaBackfill(*flags, *options); };
       }},
      {"renameNamespace",
       "Renames a namespace online. Superusers only.\n"
       "Prints the configuration changes that follow. Exit code 0: renamed. 1: rejected, with the "
       "reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto from = Keep<std::string>();
         auto to = Keep<std::string>();
         app->add_option("OLD", *from, "The present name")->required();
         app->add_option("NEW", *to, "The new name: up to 63 letters, digits and '-'")->required();
         return [=] { return RenameNamespace(*flags, *from, *to); };
       }},
      {"metaVerify",
       "Compares the mirror with the masters' state online, row by row. Superusers only.\n"
       "Needs a master's configuration (--conf) to find the mirror.\n"
       "Exit code 0: equal. 1: they differ, or there is no mirror. 2: they could not be compared.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto show = Keep<uint64_t>();
         *show = 20;
         app->add_option("--show", *show, "How many differences to print")->capture_default_str();
         return [=] { return MetaVerify(*flags, *show); };
       }},
      {"rehearse",
       "Rehearses a recovery from namespace.mirror.uri, without changing anything.\n"
       "Loads the metadata into a scratch directory, recounts it, and checks a sample of the file "
       "data.\n"
       "Needs a master's configuration (--conf), but no running master.\n"
       "Exit code 0: a recovery would succeed. 1: it would not, or the store is unreachable.",
       DeclareRehearse},
      {"backup",
       "Downloads an online backup of the metadata. Superusers only.\n"
       "The backup has the location of each file's data, but not the data.\n"
       "Exit code 0: complete, and all checksums match. 1: failed, and nothing is left in DIR.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<BackupOptions>();
         app->add_option("DIR", options->directory, "An empty or new directory for the backup")
             ->required();
         app->add_option(
                "--holdDays", options->hold_days,
                "Days for which the block store retains the data of the backup's files; 0: no hold")
             ->check(CLI::Range(0, 3650))
             ->capture_default_str();
         app->add_option("--from", options->from,
                         "The source master's client address; default: the leader. A follower is "
                         "less loaded, but may lag");
         return [=] { return Backup(*flags, *options); };
       }},
      {"dumpMetadata",
       "Prints a consistent snapshot of all files and directories. Superusers only.\n"
       "Downloads a temporary backup and reads it. Exit code 0: the list is complete.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<DumpOptions>();
         app->add_option("--format", options->format,
                         "json: one object a line. delimited: the table of hdfs oiv -p Delimited")
             ->check(CLI::IsMember({"json", "delimited"}))
             ->capture_default_str();
         app->add_option("--delimiter", options->delimiter, "Column delimiter; default: a tab");
         app->add_option("--namespace", options->name,
                         "The namespace; required if the cluster has several");
         CLI::Option* const backup =
             app->add_option("--backup", options->backup,
                             "Read the backup in this directory instead of contacting a master");
         app->add_option("--from", options->from,
                         "The source master's client address; default: the leader")
             ->excludes(backup);
         app->add_option("--work-dir", options->work_directory,
                         "Directory for the temporary backup; default: TMPDIR, else /tmp")
             ->excludes(backup);
         return [=] { return DumpMetadata(*flags, *options); };
       }},
      {"history",
       "Prints the changes of a path that the mirror's journal retains.\n"
       "Reads the mirror, so it needs a master's configuration (--conf).",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = DeclareHistory(app);
         return [=] { return History(*flags, *options); };
       }},
      {"undelete",
       "Restores a deleted file or directory from the mirror's journal. Superusers only.\n"
       "Needs a master's configuration (--conf). With Tablestore, deleted data is retained for "
       "ten\n"
       "minutes by default; garbage collection pauses while this runs. Exit code 0: everything was "
       "restored.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = DeclareHistory(app);
         app->add_option("--at", options->at,
                         "The position of the deletion, as -history prints it; default: the last");
         app->add_option("--to", options->to, "Destination; default: the original path");
         return [=] { return Undelete(*flags, *options); };
       }},
      {"stateHash",
       "Compares the masters' applied index, state hash and counts. Superusers only.\n"
       "Exit code 0: all are equal. 1: they are at different indexes, or one is unreachable.\n"
       "2: two masters differ at the same index.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto wait = Keep<uint64_t>();
         app->add_option("--wait", *wait,
                         "Seconds to wait for all masters to reach the same index");
         return [=] { return StateHash(*flags, *wait); };
       }},
  };
}

void PrintUsage(std::ostream& out, std::string_view group, const std::vector<Command>& commands) {
  for (const Command& command : commands) {
    const std::string_view first_line = command.help.substr(0, command.help.find('\n'));
    out << "  jindo " << group << " -" << command.name
        << std::string(20 - std::min<size_t>(19, command.name.size()), ' ') << first_line << '\n';
  }
}

// Hadoop's long flags have one dash: -skipTrash, -detail.
std::vector<std::string> WithTwoDashes(const CLI::App& app, std::vector<std::string> arguments) {
  for (std::string& argument : arguments) {
    if (argument == "--") break;
    if (argument.size() < 3 || argument[0] != '-' || argument[1] == '-') continue;
    const std::string name = argument.substr(1, argument.find('=') - 1);
    if (app.get_option_no_throw("--" + name) != nullptr) argument.insert(0, "-");
  }
  return arguments;
}

ServiceFlags FlagsOfEnvironment() {
  ServiceFlags flags;
  if (const char* masters = std::getenv("JINDO_MASTERS"); masters != nullptr)
    flags.environment = masters;
  return flags;
}

int RunCommand(std::string_view group, const Command& command, std::vector<std::string> arguments) {
  CLI::App app(std::string(command.help), Concat("jindo ", group, " -", command.name));
  app.set_help_flag("--help", "Print this");
  ServiceFlags flags = FlagsOfEnvironment();
  const Run run = command.declare(&app, &flags);
  constexpr char kGroup[] = "Which masters";
  app.add_option("--masters", flags.masters, "host:port,host:port,…; default: JINDO_MASTERS")
      ->group(kGroup);
  app.add_option("--conf", flags.conf,
                 "Configuration file with jfs.namespace.server.rpc-address; default: "
                 "/etc/jfs/client.cfg, else conf/namespace.cfg")
      ->group(kGroup);
  app.add_option("--user", flags.user,
                 "The user; default: HADOOP_USER_NAME, else the system's. With Kerberos: the user "
                 "to impersonate; default: HADOOP_PROXY_USER, else none")
      ->group(kGroup);
  app.add_option("--timeout", flags.timeout_seconds, "RPC timeout in seconds, including retries")
      ->check(CLI::Range(1, 86400))
      ->capture_default_str()
      ->group(kGroup);
  try {
    arguments = WithTwoDashes(app, std::move(arguments));
    std::reverse(arguments.begin(), arguments.end());  // CLI11 takes them from the end
    app.parse(std::move(arguments));
  } catch (const CLI::CallForHelp&) {
    std::cout << app.help();
    return 0;
  } catch (const CLI::ParseError& error) {
    std::cerr << "-" << command.name << ": " << error.what() << "\nTry jindo " << group << " -"
              << command.name << " --help\n";
    return kUsageError;
  }
  return run();
}

// As with `hadoop fs`, the options of all commands may come before the command.
size_t FindCommandWord(const std::vector<std::string>& arguments) {
  constexpr std::string_view kCommon[] = {"--masters", "--conf", "--user", "--timeout"};
  size_t at = 1;
  while (at < arguments.size() && std::ranges::count(kCommon, arguments[at]) > 0) at += 2;
  return at;
}

int Main(std::vector<std::string> arguments) {
  const std::map<std::string, std::vector<Command>> groups = {{"fs", FsCommands()},
                                                              {"jfs", JfsCommands()}};
  const auto usage = [&](std::ostream& out) {
    out << "usage: jindo fs|jfs -COMMAND [flags] [arguments]      (each command has --help)\n"
           "       jindo --version\n"
           "\n";
    out << "  jindo fs -COMMAND             The commands of `hadoop fs`; see jindo fs -help\n";
    for (const auto& [group, commands] : groups) PrintUsage(out, group, commands);
  };
  const auto is_help = [](const std::string& word) {
    return word == "--help" || word == "-help" || word == "help";
  };
  if (arguments.empty()) {
    usage(std::cerr);
    return kUsageError;
  }
  if (is_help(arguments[0])) {
    usage(std::cout);
    return 0;
  }
  if (arguments[0] == "--version" || arguments[0] == "-version") {
    std::cout << "jindo of " << kProject << ' ' << kVersion << '\n';
    return 0;
  }
  const auto group = groups.find(arguments[0]);
  if (group == groups.end()) {
    std::cerr << "jindo: there is no '" << arguments[0] << "'; there are fs and jfs\n";
    return kUsageError;
  }
  const bool fs = group->first == "fs";
  if (!fs && (arguments.size() < 2 || is_help(arguments[1]))) {
    PrintUsage(arguments.size() < 2 ? std::cerr : std::cout, group->first, group->second);
    return arguments.size() < 2 ? kUsageError : 0;
  }
  const size_t at = FindCommandWord(arguments);
  for (const Command& command : group->second) {
    if (at >= arguments.size()) break;
    if (arguments[at] == Concat("-", command.name) || arguments[at] == Concat("--", command.name)) {
      arguments.erase(arguments.begin() + static_cast<ptrdiff_t>(at));
      return RunCommand(group->first, command, {arguments.begin() + 1, arguments.end()});
    }
  }
  if (fs) {
    std::ostringstream own;
    own << "\nCommands of our own, which say more with --help:\n";
    PrintUsage(own, group->first, group->second);
    return RunFs(FlagsOfEnvironment(), own.str(),
                 std::vector<std::string>(arguments.begin() + 1, arguments.end()));
  }
  std::cerr << arguments[1] << ": Unknown command\n";
  PrintUsage(std::cerr, group->first, group->second);
  return kUsageError;
}

}  // namespace
}  // namespace jfs::cli

int main(int argc, char** argv) {
  signal(SIGPIPE, SIG_DFL);  // jindo … | head ends quietly
  return jfs::cli::Main(std::vector<std::string>(argv + 1, argv + argc));
}
