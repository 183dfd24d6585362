#include "server/daemon/server_keys.h"
#include "server/data/config/config.h"

namespace jfs::data_server {
namespace {

constexpr daemon::TaskInfo kTasks[] = {
    {"check-store", "",
     "Try every request that the block store of each namespace must serve, and exit"},
};

}  // namespace

constinit const daemon::ProgramInfo kStoraged = {
    .name = "nameraft-data",
    .description =
        "A NameRaft data server: receives blocks from clients, stores them, and serves reads.",
    .config_file = "conf/storage.cfg",
    .keys = daemon::kDataServerKeys,
    .tasks = kTasks,
    .log_name = "storaged",
};

}  // namespace jfs::data_server
