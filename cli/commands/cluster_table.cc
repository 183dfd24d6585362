#include "cli/admin/drain_command.h"
#include "cli/admin/jfs_commands.h"
#include "cli/commands/command.h"
#include "cli/common/complain.h"
#include "cli/launch/local_command.h"
#include "cli/launch/server_process.h"

namespace jfs::cli {
namespace {

Invocation DeclareLocal(CLI::App* app, ServiceFlags*) {
  auto options = Keep<LocalOptions>();
  app->add_option("ACTION", options->action,
                  "start, status, stop, or init, which only writes the configuration")
      ->check(CLI::IsMember({"init", "start", "status", "stop"}))
      ->capture_default_str();
  app->add_option(
      "--dir", options->directory,
      "Configuration, data and logs; default: JFS_CLUSTER_DIR, else ~/nameraft-cluster");
  app->add_option("--port", options->port,
                  "The first of the 54 ports that a new cluster may use; default: 8101")
      ->check(CLI::Range(1024, 65482));
  return [=] { return RunLocalCluster(*options); };
}

Invocation DeclareReport(bool as_jindo, CLI::App* app, ServiceFlags* flags) {
  OfferJson(app, flags);
  return [=] { return Report(*flags, as_jindo); };
}

int RunServer(ServerKind kind, const ServiceFlags&, Words arguments) {
  return Fail("run", ExecServer(kind, std::move(arguments)));
}

}  // namespace

std::vector<Subcommand> ClusterCommands() {
  return {
      {"local", "", "start",
       "Runs a cluster on this machine, for trying things out.\n"
       "It has three masters and a data server on the loopback interface, and trusts all local "
       "users.",
       DeclareLocal, Subcommand::Flags::kNone},
      {.name = "master run",
       .help = "Runs a master in the foreground.",
       .forward = std::bind_front(RunServer, ServerKind::kMaster)},
      {.name = "data run",
       .help = "Runs a data server in the foreground.",
       .forward = std::bind_front(RunServer, ServerKind::kData)},
      {"status", "", "--conf cluster.cfg",
       "Reports whether clients can read and write, and what needs attention.\n"
       "Also shows files, stored bytes, the mirror's lag, and all servers.\n"
       "Exit code 0: ready. 1: not ready, with the reason.",
       std::bind_front(DeclareReport, /*as_jindo=*/false)},
      {"", "jfs -report", "--conf cluster.cfg",
       "Prints the facts of nameraft status in JindoFS's layout.\n"
       "Exit code 0: ready. 1: not ready, with the reason.",
       std::bind_front(DeclareReport, /*as_jindo=*/true)},
      {"drain", "", "worker-7",
       "Takes a data server out of service, and waits until it is safe to stop.\n"
       "Its writers move to other servers, and its open blocks to the store. The drain goes on if "
       "this command is interrupted, and ends with --cancel or a restart of the server. Superusers "
       "only.\n"
       "Exit code 0: its disks may be discarded. 3: drained, but a disk has failed or has files in "
       "lost+found. 1: failed, with the reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto server = Keep<std::string>();
         auto cancel = Keep<bool>();
         app->add_option("SERVER", *server, "Its host, or HOST:PORT as in nameraft status")
             ->required();
         app->add_flag("--cancel", *cancel, "Put it back into service");
         return [=] { return DrainDataServer(*flags, *server, *cancel); };
       }},
      {"namespace rename", "jfs -renameNamespace", "test prod",
       "Renames a namespace online. Superusers only.\n"
       "Prints the configuration changes that follow. Exit code 0: renamed. 1: rejected, with the "
       "reason.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto from = Keep<std::string>();
         auto to = Keep<std::string>();
         app->add_option("OLD", *from, "The present name")->required();
         app->add_option("NEW", *to, "The new name: up to 63 letters, digits and '-'")->required();
         return [=] { return RenameNamespace(*flags, *from, *to); };
       }},
  };
}

}  // namespace jfs::cli
