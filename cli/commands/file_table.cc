#include "cli/admin/cache_command.h"
#include "cli/admin/fsck_command.h"
#include "cli/admin/jfs_commands.h"
#include "cli/commands/command.h"
#include "cli/fs/fs_command.h"
#include "cli/import/import_command.h"

namespace jfs::cli {
namespace {

Invocation DeclareFsck(CLI::App* app, ServiceFlags* flags) {
  using client::FsckOptions;
  auto paths = Keep<Words>();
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
  app->add_flag("--includeSnapshots", options->snapshots, "Also check the files in snapshots");
  app->add_flag("--verify", *verify, "Read all data and verify its checksums");
  app->add_option("--parallel", options->parallel, "Blocks checked in parallel")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  OfferJson(app, flags)->excludes("--files", "--list-corruptfileblocks");
  return [=] {
    options->depth = *verify ? FsckOptions::Depth::kBytes : FsckOptions::Depth::kObjects;
    return Fsck(*flags, *paths, *options);
  };
}

Invocation DeclareCache(bool evict, CLI::App* app, ServiceFlags* flags) {
  auto paths = Keep<Words>();
  auto options = Keep<CacheCommandOptions>();
  options->evict = evict;
  app->add_option("PATH", *paths, "/path, or jfs://namespace/path")->required();
  app->add_option("--parallel", options->parallel, "Blocks in parallel")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  return [=] { return ChangeCache(*flags, *paths, *options); };
}

}  // namespace

std::vector<Subcommand> FileCommands() {
  return {
      {.name = "fs",
       .help = "Runs a command of `hadoop fs`, without a JVM.",
       .forward =
           [](const ServiceFlags& flags, const Words& arguments) {
             return RunFs(
                 flags,
                 "\nCommands of our own, which say more with --help: -import, -verify, -fsck\n",
                 arguments);
           }},
      {"fsck", "fs -fsck", "/ --openforwrite",
       "Lists the files whose data is missing or corrupt in the block store.\n"
       "Reports what the masters know, and has a data server check every object. Changes no file.\n"
       "Exit code 0: healthy. 1: an object is missing or corrupt. 2: the check is incomplete.",
       DeclareFsck},
      {"import", "fs -import", "/srv/sales /warehouse/sales",
       "Imports a local tree with its data, modes, owners and times.\n"
       "Skips files that are already complete, so the same command resumes an interrupted import.\n"
       "Skips and counts what HDFS cannot hold: links, devices, names with ':' or invalid UTF-8.\n"
       "Exit code 0: everything else was imported. 1: an entry was rejected or unreadable, or the\n"
       "final counts differ.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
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
      {"", "fs -verify", "import.ack",
       "Verifies the namespace against the acknowledgement logs of imports.\n"
       "Every acknowledged operation must have taken effect, and no rejected one.\n"
       "Exit code 0: verified. 1: there is a difference, or the check failed.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto logs = Keep<Words>();
         auto options = Keep<VerifyOptions>();
         app->add_option("log", *logs, "Files written by nameraft import --log")->required();
         app->add_option("--show", options->show, "How many differences to print")
             ->capture_default_str();
         app->add_option("--recovered", options->recovered,
                         "The cluster was recovered to this position, such as 1:96412: operations "
                         "up to it must be present, and later ones absent");
         return [=] { return Verify(*flags, *logs, *options); };
       }},
      {"dump", "jfs -dumpMetadata", "--format delimited > files.tsv",
       "Prints a consistent list of all files and directories. Superusers only.\n"
       "Downloads a temporary backup and reads it. Exit code 0: the list is complete.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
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
      {"cache load", "jfs -cache", "/warehouse/sales",
       "Loads a file or a tree from the bucket into the caches of the data servers.\n"
       "Skips files with the storage policy COLD. Only files with the policy HOT are pinned.\n"
       "Exit code 0: every other block was loaded. 1: some were not, with the reason.",
       std::bind_front(DeclareCache, /*evict=*/false)},
      {"cache evict", "jfs -uncache", "/warehouse/sales",
       "Evicts a file or a tree from the caches of the data servers.\n"
       "Skips files with the storage policy HOT. Exit code 0: evicted. 1: not all, with the "
       "reason.",
       std::bind_front(DeclareCache, /*evict=*/true)},
  };
}

}  // namespace jfs::cli
