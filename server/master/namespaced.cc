#include <memory>
#include <string_view>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/daemon/exposure.h"
#include "server/daemon/http_settings.h"
#include "server/daemon/program.h"
#include "server/master/admin/new_cluster.h"
#include "server/master/config/config.h"
#include "server/master/config/namespace_names.h"
#include "server/master/config/security_warnings.h"
#include "server/master/master.h"
#include "spdlog/spdlog.h"

// The namespace service: one master.
namespace jfs::master {
namespace {

absl::StatusOr<std::unique_ptr<daemon::Daemon>> StartMaster(const Config& config,
                                                            net::EventLoop* loop) {
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<Master> master, Master::Create(config, loop));
  spdlog::info(Concat("master ", config.self.value, " of ", config.masters.size(),
                      " listens for clients on port ", config.rpc_port));
  for (const std::string& sentence : DescribeOpenPorts(config)) spdlog::warn(sentence);
  return master;
}

absl::StatusOr<daemon::Startup> ConfigureMaster(const daemon::Settings& settings,
                                                std::string_view machine_name) {
  JFS_ASSIGN_OR_RETURN(Config config, Interpret(settings, machine_name));
  const daemon::ConfigReader reader(settings, kNamespaced.keys);
  JFS_RETURN_IF_ERROR(CheckTlsFiles(reader, config.security));
  const auto& addresses = config.rpc_addresses.empty() ? config.masters : config.rpc_addresses;
  const std::string host = addresses[config.self.value - 1].host;
  if (config.security.kerberos.has_value()) {
    JFS_RETURN_IF_ERROR(PrepareKerberos(reader, host, &*config.security.kerberos));
  }
  JFS_ASSIGN_OR_RETURN(config.security.http, daemon::LoadHttpAuth(reader, "namespace.http.", host));
  config.security.exposure = daemon::DescribeExposure(settings, true);
  JFS_ASSIGN_OR_RETURN(const auto warnings, CheckUsableNames(settings, config));
  return daemon::Startup{
      .log_level = config.log_level,
      .log_label = Concat(config.self.value),
      .start = [config](net::EventLoop* loop) { return StartMaster(config, loop); },
      .perform =
          [config](const std::string& task, const std::string& value) {
            if (task == kRestore) return Restore(config, value);
            return task == kRescue ? Rescue(config) : AcceptMove(config);
          },
      .warnings = warnings,
  };
}

}  // namespace
}  // namespace jfs::master

// Read by jemalloc. Without a thread of its own, it returns freed memory only while the program
// allocates. So an idle master would keep the log segments that it has read at its start.
const char* malloc_conf = "background_thread:true";

int main(int argc, char** argv) {
  return jfs::daemon::RunProgram(jfs::master::kNamespaced, &jfs::master::ConfigureMaster, argc,
                                 argv);
}
