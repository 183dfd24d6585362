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

#include "cli/admin/fsck_command.h"
#include "cli/admin/jfs_commands.h"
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
  app->add_option("--memory", options->memory_mib, "MiB for what is kept of the journal")
      ->check(CLI::Range(1, 1 << 20))
      ->capture_default_str();
  return options;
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
  app->add_flag("--verify", *verify, "Read all bytes, and compare them with their checksums");
  app->add_option("--parallel", options->parallel, "Blocks that are checked at once")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  return [=] {
    options->depth = *verify ? FsckOptions::Depth::kBytes : FsckOptions::Depth::kObjects;
    return Fsck(*flags, *paths, *options);
  };
}

// Commands about files and directories that Hadoop's shell does not have.
std::vector<Command> FsCommands() {
  return {
      {"import",
       "Imports a local tree: directories and files with contents, modes, owners and times.\n"
       "Leaves alone what is there already and complete. So the same command goes on after an "
       "interruption.\n"
       "What HDFS cannot hold (links, devices, names with ':' or not UTF-8) is skipped and "
       "counted.\n"
       "Exit code 0: all the rest is there. 1: something was refused or unreadable, or the counts "
       "at the end differ.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<ImportCommandOptions>();
         auto no_owner = Keep<bool>();
         app->add_option("source", options->source, "Local directory")->required();
         app->add_option("destination", options->destination,
                         "Where its tree goes: jfs://namespace/path")
             ->required();
         app->add_flag("--names-only", options->names_only,
                       "Import everything but the contents of files. They have their length, and "
                       "cannot be read");
         app->add_flag("--overwrite", options->overwrite,
                       "Replace files that are there with another length or modification time");
         app->add_option("--parallel", options->parallel,
                         "Files that are copied at once; default: 8. With --names-only: "
                         "connections; default: 4")
             ->check(CLI::Range(1, 256));
         app->add_option("--batch", options->batch, "Operations in a call")
             ->check(CLI::Range(1, 4096))
             ->capture_default_str();
         app->add_option("--in-flight", options->in_flight, "Calls under way on a connection")
             ->check(CLI::Range(1, 64))
             ->capture_default_str();
         app->add_option("--replication", options->replication, "Replication of files")
             ->check(CLI::Range(1, 512))
             ->capture_default_str();
         app->add_option("--block-size", options->block_size, "Block size of files, in bytes")
             ->check(CLI::Range(uint64_t{1} << 20, uint64_t{1} << 40))
             ->capture_default_str();
         app->add_option("--log", options->log,
                         "With --names-only: writes a line for each operation that was answered "
                         "(docs/internals/formats/ack-log.md)");
         app->add_option("--skipped", options->skipped,
                         "Writes a line for each entry that was not imported, with the reason");
         app->add_flag("--no-owner", *no_owner,
                       "Do not keep owners and groups; otherwise only a superuser can import what "
                       "is not his");
         app->add_flag("-x,--one-file-system", options->one_file_system,
                       "Skip other file systems mounted below");
         app->add_flag("--quiet", options->quiet, "No progress");
         return [=] {
           options->keep_owner = !*no_owner;
           return ImportTree(*flags, *options);
         };
       }},
      {"verify",
       "Checks that what acknowledgement logs of imports say is so: all that was acknowledged is "
       "there as it was\n"
       "acknowledged, and nothing that was refused. Exit code 0: it is so. 1: it is not, or cannot "
       "be found out.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto logs = Keep<Paths>();
         auto options = Keep<VerifyOptions>();
         app->add_option("log", *logs, "Files written by jindo fs -import --log")->required();
         app->add_option("--show", options->show, "How many differences to print")
             ->capture_default_str();
         app->add_option(
             "--recovered", options->recovered,
             "The tree was lost and has come back as of this position, as 1:96412: what "
             "was acknowledged up to there\nmust be there, and nothing that was made "
             "behind it");
         return [=] { return Verify(*flags, *logs, *options); };
       }},
      {"fsck",
       "Names the files whose contents are missing or corrupt in the block store.\n"
       "It reports what the masters know, and has a data server look at every object. It changes "
       "no file.\n"
       "Exit code 0: healthy. 1: an object is missing or corrupt. 2: something could not be "
       "checked.",
       DeclareFsck},
  };
}

std::vector<Command> JfsCommands() {
  return {
      {"metaStatus",
       "Prints one line a master: role and address, with -detail all that is known.\n"
       "Exit code 0: a leader serves and every master follows it. 1: a leader serves, but a master "
       "does not answer or does\n"
       "not take part. 2: no leader serves; one that still loads the namespace from its mirror "
       "does "
       "not.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<MetaStatusOptions>();
         app->add_flag("--detail", options->detail, "All fields, and why masters do not answer");
         app->add_flag(
             "--explain", options->explain,
             "And a sentence: why the mirror is not synced, or the recovery not finished, "
             "and when it will be");
         app->add_flag("--json", options->json, "As JSON, with all fields");
         return [=] { return MetaStatus(*flags, *options); };
       }},
      {"report",
       "Says whether clients can read and write, and which bytes are where: masters, data servers, "
       "blocks that are not stored yet,\n"
       "and objects that wait to be deleted. Exit code 0: clients can read and write. 1: they "
       "cannot, and why.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto json = Keep<bool>();
         app->add_flag("--json", *json, "As JSON, with sizes in bytes");
         return [=] { return Report(*flags, *json); };
       }},
      {"transferLeadership", "Hands leadership over and waits until that is done. Superusers only.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto address = Keep<std::string>();
         app->add_option(
             "address", *address,
             "The master to lead, as in initial-conf: host:port; default: whoever is best");
         return [=] { return TransferLeadership(*flags, *address); };
       }},
      {"metaDisable",
       "Gives up the mirror in Tablestore. Superusers only.\n"
       "Asks before it does so. Exit code 0: it is given up. 1: it is not.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto force = Keep<bool>();
         app->add_flag("--force", *force, "Do not ask");
         return [=] { return MetaDisable(*flags, *force); };
       }},
      {"claimStore",
       "Makes a restored or rescued cluster the owner of its block store. Superusers only.\n"
       "Only the owner deletes objects from before the restore, so never do this in a rehearsal. "
       "Asks before it does so.\n"
       "Exit code 0: this cluster is the owner. 1: it is not, and why.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto force = Keep<bool>();
         app->add_flag("--force", *force, "Do not ask");
         return [=] { return ClaimStore(*flags, *force); };
       }},
      {"moveVolume",
       "Records that the block store has moved to another bucket or directory. Superusers only.\n"
       "It copies nothing: first stop all data servers, and copy all objects. Exit code 0: it is "
       "recorded. 1: it was\nrefused, and why.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto from = Keep<std::string>();
         auto to = Keep<std::string>();
         app->add_option("FROM_URI", *from, "Where it was, as -report prints it")->required();
         app->add_option("TO_URI", *to, "Where the copy is")->required();
         return [=] { return MoveVolume(*flags, *from, *to); };
       }},
      {"metaBackfill",
       "Builds the mirror in Tablestore anew, from the running cluster. Superusers only.\n"
       "Clients can go on writing. A recovery gets the mirror from before until the new one is "
       "complete. Exit code 0: it is\n"
       "complete. 1: it is not, and why.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<MetaBackfillOptions>();
         app->add_option("--replace", options->replace,
                         "The id of another cluster whose mirror is in this Tablestore instance, "
                         "and that nobody needs any more");
         app->add_flag("!--no-wait", options->wait, "Do not wait until it is complete");
         return [=] { return MetaBackfill(*flags, *options); };
       }},
      {"renameNamespace",
       "Gives a namespace another name, while clients go on. Superusers only.\n"
       "Then prints what to change in the configurations. Exit code 0: it has the new name. 1: it "
       "was refused, and why.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto from = Keep<std::string>();
         auto to = Keep<std::string>();
         app->add_option("OLD", *from, "The present name")->required();
         app->add_option("NEW", *to, "The new name: up to 63 letters, digits and '-'")->required();
         return [=] { return RenameNamespace(*flags, *from, *to); };
       }},
      {"metaVerify",
       "Compares the mirror in Tablestore with what the masters have, row by row, while both go "
       "on. "
       "Superusers only.\n"
       "Needs --conf FILE, a master's configuration, for namespace.ots.*. Exit code 0: equal. 1: "
       "they "
       "differ, and how,\n"
       "or this cluster has no mirror. 2: they could not be compared.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto show = Keep<uint64_t>();
         *show = 20;
         app->add_option("--show", *show, "How many differences to print")->capture_default_str();
         return [=] { return MetaVerify(*flags, *show); };
       }},
      {"backup",
       "Downloads a copy of a master's state, while the cluster goes on. Superusers only.\n"
       "It has the names and attributes of all files, and where their contents are. Exit code 0: "
       "it is complete, and all\n"
       "checksums are right. 1: it failed, and nothing is left in DIR.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<BackupOptions>();
         app->add_option("DIR", options->directory,
                         "Where the backup goes: an empty or a new directory")
             ->required();
         app->add_option("--holdDays", options->hold_days,
                         "For so many days, the block store keeps the contents of its files, even "
                         "if they are deleted; 0: it does not")
             ->check(CLI::Range(0, 3650))
             ->capture_default_str();
         app->add_option("--from", options->from,
                         "The master to copy, by its address for clients: host:port; default: the "
                         "leader. A follower is\nless busy, and may be a little behind");
         return [=] { return Backup(*flags, *options); };
       }},
      {"dumpMetadata",
       "Prints every file and directory as it was at one moment. Superusers only.\n"
       "It downloads a backup, reads it and removes it. The cluster goes on meanwhile. Exit code "
       "0: "
       "the list is complete.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = Keep<DumpOptions>();
         app->add_option("--format", options->format,
                         "json: one object a line. delimited: the table of hdfs oiv -p Delimited")
             ->check(CLI::IsMember({"json", "delimited"}))
             ->capture_default_str();
         app->add_option("--delimiter", options->delimiter, "Between the columns; default: a tab");
         app->add_option("--namespace", options->name, "Needed if the cluster has several");
         CLI::Option* const backup = app->add_option(
             "--backup", options->backup, "Read the backup in this directory, and ask no master");
         app->add_option("--from", options->from,
                         "The master to copy, by its address for clients; default: the leader")
             ->excludes(backup);
         app->add_option("--work-dir", options->work_directory,
                         "Where the download stays meanwhile; default: TMPDIR, else /tmp")
             ->excludes(backup);
         return [=] { return DumpMetadata(*flags, *options); };
       }},
      {"history",
       "Prints what has happened at a path, as far back as the mirror's journal goes.\n"
       "It reads Tablestore, so it needs the configuration file of a master (--conf).",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = DeclareHistory(app);
         return [=] { return History(*flags, *options); };
       }},
      {"undelete",
       "Brings a deleted file or directory back, from the mirror's journal. Superusers only.\n"
       "It needs the configuration file of a master (--conf). Hurry: by default, the contents of "
       "deleted files\nare kept for ten minutes. Nothing is deleted while it runs. Exit code 0: "
       "everything is back.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto options = DeclareHistory(app);
         app->add_option("--at", options->at,
                         "The position of the deletion, as -history prints it; default: the last");
         app->add_option("--to", options->to, "Where it goes; default: where it was");
         return [=] { return Undelete(*flags, *options); };
       }},
      {"stateHash",
       "Prints each master's last applied entry, the hash of its state and its counts.\n"
       "Superusers only.\n"
       "Exit code 0: all masters at the same entry, with the same hash and counts. 1: at different "
       "entries, or a master does\n"
       "not answer. 2: two masters differ at the same entry.",
       [](CLI::App* app, ServiceFlags* flags) -> Run {
         auto wait = Keep<uint64_t>();
         app->add_option("--wait", *wait,
                         "Seconds to wait until all masters stand at the same entry");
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
                 "Act as this user; default: HADOOP_USER_NAME, else who runs this. With Kerberos: "
                 "act for this user; default: HADOOP_PROXY_USER, else who has the ticket")
      ->group(kGroup);
  app.add_option("--timeout", flags.timeout_seconds,
                 "Seconds after which a call without an answer fails")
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
    out << "usage: jindo fs|jfs -COMMAND [flags] [arguments]      (--help after a command says "
           "more)\n"
           "       jindo --version\n\n";
    out << "  jindo fs -COMMAND           All of `hadoop fs` that is about names and attributes; "
           "jindo fs -help says more\n";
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
