#include "cli/admin/jfs_commands.h"
#include "cli/commands/command.h"
#include "cli/common/complain.h"
#include "cli/launch/server_process.h"

namespace jfs::cli {

std::vector<Subcommand> StoreCommands() {
  return {
      {"mirror verify", "jfs -metaVerify", "--conf cluster.cfg",
       "Compares the mirror with the masters' state online, row by row. Superusers only.\n"
       "Needs a master's configuration (--conf) to find the mirror.\n"
       "Exit code 0: equal. 1: they differ, or there is no mirror. 2: they could not be compared.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto show = Keep<uint64_t>();
         *show = 20;
         app->add_option("--show", *show, "How many differences to print")->capture_default_str();
         OfferJson(app, flags);
         return [=] { return MetaVerify(*flags, *show); };
       }},
      {"mirror rebuild", "jfs -metaBackfill", "--no-wait",
       "Rebuilds the mirror from the running cluster. Superusers only.\n"
       "Clients can keep writing. A recovery uses the previous mirror until the new one is "
       "complete.\n"
       "Exit code 0: complete. 1: not complete, with the reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto options = Keep<MetaBackfillOptions>();
         app->add_option(
             "--replace", options->replace,
             "The id of another cluster whose obsolete mirror in this store is to be replaced");
         app->add_flag_callback(
             "--no-wait", [options] { options->wait = false; }, "Do not wait until it is complete");
         return [=] { return MetaBackfill(*flags, *options); };
       }},
      {"mirror disable", "jfs -metaDisable", "",
       "Disables the mirror. Superusers only.\n"
       "Asks for confirmation. Exit code 0: disabled. 1: not disabled.",
       &DefineConfirmed<MetaDisable>},
      {.name = "store check",
       .help = "Tries every request that the block store must serve.",
       .forward =
           [](const ServiceFlags&, Words arguments) {
             arguments.emplace_back("--check-store");
             return Fail("store check", ExecServer(ServerKind::kData, std::move(arguments)));
           }},
      {"store claim", "jfs -claimStore", "",
       "Makes a guest or a superseded cluster the owner of its block store. Superusers only.\n"
       "Only the owner deletes objects from before the restore, so never do this in a rehearsal.\n"
       "Asks for confirmation. Exit code 0: this cluster is the owner. 1: it is not, with the "
       "reason.",
       &DefineConfirmed<ClaimStore>},
      {"store move", "jfs -moveVolume", "s3://old/prod s3://new/prod",
       "Records that the block store has moved to another bucket or directory. Superusers only.\n"
       "Copies nothing: first stop all data servers and copy all objects.\n"
       "Exit code 0: recorded. 1: rejected, with the reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto from = Keep<std::string>();
         auto to = Keep<std::string>();
         app->add_option("FROM_URI", *from, "The old URI, as 'nameraft status' prints it")
             ->required();
         app->add_option("TO_URI", *to, "The new URI")->required();
         return [=] { return MoveVolume(*flags, *from, *to); };
       }},
      {"store release", "jfs -releaseHolds", "",
       "Ends all holds on deleted data, to free space in the block store. Superusers only.\n"
       "Existing backups lose the data of deleted files, and inherited settings give way to\n"
       "the configuration files. Asks for confirmation.",
       &DefineConfirmed<ReleaseHolds>},
  };
}

}  // namespace jfs::cli
