#include "server/daemon/server_keys.h"
#include "server/master/config/config.h"

namespace jfs::master {
namespace {

constexpr daemon::TaskInfo kTasks[] = {
    {kRestore, "DIR",
     "Initialize the empty meta directory for a new cluster from the backup in DIR, and exit"},
    {kRescue, "",
     "Turn the meta directory into that of a new cluster, after the other masters' disks were "
     "lost, and exit"},
    {kMoved, "",
     "Confirm that the meta directory was copied here after its master had stopped, and is "
     "unchanged since, and exit"},
};

}  // namespace

constinit const daemon::ProgramInfo kNamespaced = {
    .name = "nameraft-master",
    .description = "A NameRaft master: serves and replicates the metadata.",
    .config_file = "conf/namespace.cfg",
    .keys = daemon::kMasterKeys,
    .tasks = kTasks,
    .log_name = "namespaced",
};

}  // namespace jfs::master
