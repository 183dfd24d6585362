#include <memory>
#include <string_view>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/daemon/exposure.h"
#include "server/daemon/http_settings.h"
#include "server/daemon/program.h"
#include "server/master/admin/new_cluster.h"
#include "server/master/config/config.h"
#include "server/master/config/key_classes.h"
#include "server/master/config/namespace_names.h"
#include "server/master/config/security_warnings.h"
#include "server/master/master.h"
#include "server/master/new_master.h"
#include "spdlog/spdlog.h"
#include "storage/meta_directory.h"

// The namespace service: one master.
namespace jfs::master {
namespace {

using storage::MetaDirectory;

absl::StatusOr<std::unique_ptr<daemon::Daemon>> StartMaster(Config config, net::EventLoop* loop) {
  for (const std::string& sentence : DescribeOpenPorts(config)) spdlog::warn(sentence);
  const NodeId kept = MetaDirectory(config.meta_dir).ReadNumber().value_or(NodeId{});
  if (kept != NodeId{} && config.backend != Backend::kOts) {
    config.self = kept;
  } else if (config.joins && !MetaDirectory(config.meta_dir).HasLog()) {
    return NewMaster::Create(config, loop);
  } else if (config.place == NodeId{}) {
    return absl::FailedPreconditionError(
        Concat(config.meta_dir, " belongs to another master: a new one needs an empty directory"));
  } else if (config.joins && config.masters.size() > 1) {
    // Its file may have the new set already, although it was down during the change.
    config.self = MetaDirectory(config.meta_dir).ReadFirstNumber().value_or(config.place);
  }
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<Master> master, Master::Create(config, loop));
  spdlog::info(
      Concat("master ", config.self.value, " listens for clients on port ", config.rpc_port));
  return master;
}

absl::StatusOr<daemon::Startup> ConfigureMaster(const daemon::Settings& settings,
                                                std::string_view machine_name) {
  JFS_ASSIGN_OR_RETURN(Config config, Interpret(settings, machine_name));
  const daemon::ConfigReader reader(settings, kNamespaced.keys);
  JFS_RETURN_IF_ERROR(CheckCredentialFiles(reader, config.security));
  const std::string host = config.own_client.host;
  if (config.security.kerberos.has_value()) {
    JFS_RETURN_IF_ERROR(PrepareKerberos(reader, host, &*config.security.kerberos));
  }
  JFS_ASSIGN_OR_RETURN(config.security.http, daemon::LoadHttpAuth(reader, "namespace.http.", host));
  config.cluster_settings = ListClusterSettings(reader, config);
  config.security.exposure = daemon::DescribeExposure(settings, true);
  JFS_ASSIGN_OR_RETURN(auto warnings, CheckUsableNames(settings, config));
  const IdleKeys idle = FindIdleKeys(reader, config);
  warnings.insert(warnings.end(), idle.all.begin(), idle.all.end());
  NodeId label = MetaDirectory(config.meta_dir).ReadNumber().value_or(NodeId{});
  if (label == NodeId{} && !config.joins) label = config.place;
  return daemon::Startup{
      .log_level = config.log_level,
      .log_label = label == NodeId{} ? "" : Concat(label.value),
      .start = [config](net::EventLoop* loop) { return StartMaster(config, loop); },
      .perform =
          [config](const std::string& task, const std::string& value) {
            if (task != kRestore && task != kRescue) return AcceptMove(config);
            JFS_RETURN_IF_ERROR(task == kRestore ? Restore(config, value) : Rescue(config));
            SayHowToStart(config);
            return absl::OkStatus();
          },
      .warnings = warnings,
      .misleading = idle.misleading,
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
