#include <iostream>
#include <memory>
#include <string_view>

#include "core/base/status_macros.h"
#include "server/daemon/http_settings.h"
#include "server/daemon/kerberos_settings.h"
#include "server/daemon/program.h"
#include "server/data/config/config.h"
#include "server/data/data_server.h"
#include "server/data/store_check.h"

// The data server: clients write the contents of files to it, and read them from it.
namespace jfs::data_server {
namespace {

absl::StatusOr<daemon::Startup> Configure(const daemon::Settings& settings,
                                          std::string_view machine_name) {
  JFS_ASSIGN_OR_RETURN(Config config, Interpret(settings, machine_name));
  if (config.kerberos.has_value()) {
    JFS_RETURN_IF_ERROR(daemon::PrepareKeytab({settings, kStoraged.keys}, kKeytabKey,
                                              config.host_name, &config.kerberos->own));
  }
  JFS_ASSIGN_OR_RETURN(config.http_auth, daemon::LoadHttpAuth({settings, kStoraged.keys},
                                                              "storage.http.", config.host_name));
  return daemon::Startup{
      .log_level = config.log_level,
      .log_label = "",
      .start = [config](net::EventLoop* loop) -> absl::StatusOr<std::unique_ptr<daemon::Daemon>> {
        return DataServer::Create(config, loop);
      },
      .perform = [config](const std::string&,
                          const std::string&) { return CheckStores(config.namespaces, std::cout); },
  };
}

}  // namespace
}  // namespace jfs::data_server

int main(int argc, char** argv) {
  return jfs::daemon::RunProgram(jfs::data_server::kStoraged, &jfs::data_server::Configure, argc,
                                 argv);
}
