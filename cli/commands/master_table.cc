#include "cli/admin/jfs_commands.h"
#include "cli/admin/master_commands.h"
#include "cli/commands/command.h"

namespace jfs::cli {
namespace {

constexpr char kOldMastersHelp[] =
    "Peer addresses, as 'nameraft master list' prints them: host:port,…";
constexpr char kNewMastersHelp[] =
    "Peer addresses: host:port,…. Append =host:port to one whose client address has another host, "
    "or another port than the leader's";

Invocation DeclareChange(std::string_view name, const std::shared_ptr<MasterChange>& change,
                         CLI::App* app, const ServiceFlags* flags) {
  auto wait = Keep<uint64_t>();
  *wait = 86400;
  app->add_option("--wait", *wait, "Seconds to wait for the end; the change goes on afterwards")
      ->check(CLI::Range(0, 1'000'000))
      ->capture_default_str();
  return [=] { return ChangeMasters(*flags, name, *change, *wait); };
}

}  // namespace

std::vector<Subcommand> MasterCommands() {
  return {
      {"master status", "jfs -metaStatus", "--detail --explain",
       "Prints the role and address of each master.\n"
       "Exit code 0: a leader is serving and every master follows it. 1: a leader is serving, but "
       "a\n"
       "master is unreachable or not participating. 2: no leader is serving, as during a recovery.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto options = Keep<MetaStatusOptions>();
         app->add_flag("--detail", options->detail,
                       "Print all fields, and why a master is unreachable");
         app->add_flag("--explain", options->explain,
                       "Also explain why the mirror is not synced or the recovery is not finished, "
                       "with an ETA");
         OfferJson(app, flags);
         return [=] { return MetaStatus(*flags, *options); };
       }},
      {"master list", "jfs -listMasters", "--hdfs-site",
       "Prints the set of masters, and the progress of a change.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto hdfs_site = Keep<bool>();
         app->add_flag("--hdfs-site", *hdfs_site, "Print hdfs-site.xml for stock clients instead");
         OfferJson(app, flags);
         return [=] { return ListMasters(*flags, *hdfs_site); };
       }},
      {"master add", "jfs -addMaster", "m4:8103,m5:8103",
       "Adds masters while the cluster serves. Superusers only.\n"
       "Start each with an empty directory and namespace.backend.raft.join. Safe to repeat.\n"
       "Exit code 0: they have joined. 1: not yet, or refused with the reason.",
       [](CLI::App* app, ServiceFlags* flags) {
         auto change = Keep<MasterChange>();
         app->add_option("NEW", change->add, kNewMastersHelp)->delimiter(',')->required();
         app->add_flag("--learner", change->learners, "As read replicas, which never vote");
         return DeclareChange("addMaster", change, app, flags);
       }},
      {"master remove", "jfs -removeMaster", "m5:8103",
       "Removes masters while the cluster serves. Superusers only.\n"
       "A leader first transfers leadership. A removed master ends by itself. Safe to repeat.\n"
       "Exit code 0: they are removed. 1: not yet, or refused with the reason.",
       [](CLI::App* app, ServiceFlags* flags) {
         auto change = Keep<MasterChange>();
         app->add_option("OLD", change->remove, kOldMastersHelp)->delimiter(',')->required();
         return DeclareChange("removeMaster", change, app, flags);
       }},
      {"master replace", "jfs -replaceMaster", "m1:8103 --with m4:8103",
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
      {"master abort", "jfs -abortMasterChange", "",
       "Aborts a change of the masters that cannot finish. Superusers only.\n"
       "Masters that have no vote yet are removed again, and those that were to leave stay.",
       [](CLI::App* app, ServiceFlags* flags) {
         auto change = Keep<MasterChange>();
         change->abort = true;
         return DeclareChange("abortMasterChange", change, app, flags);
       }},
      {"master transfer", "jfs -transferLeadership", "m2:8103",
       "Transfers leadership and waits for the new leader. Superusers only.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto address = Keep<std::string>();
         app->add_option("address", *address,
                         "The new leader's peer address, host:port; default: the most "
                         "up-to-date follower");
         return [=] { return TransferLeadership(*flags, *address); };
       }},
      {"master compare", "jfs -stateHash", "--wait 10",
       "Compares the masters' applied index, state hash and counts. Superusers only.\n"
       "Exit code 0: all are equal. 1: they are at different indexes, or one is unreachable.\n"
       "2: two masters differ at the same index.",
       [](CLI::App* app, ServiceFlags* flags) -> Invocation {
         auto wait = Keep<uint64_t>();
         app->add_option("--wait", *wait,
                         "Seconds to wait for all masters to reach the same index");
         OfferJson(app, flags);
         return [=] { return StateHash(*flags, *wait); };
       }},
  };
}

}  // namespace jfs::cli
