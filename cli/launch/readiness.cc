#include "cli/launch/readiness.h"

#include "cli/admin/cluster_report.h"
#include "core/base/concat.h"
#include "net/socket.h"

namespace jfs::cli {

absl::Status CheckPortIsFree(const std::string& host, int port) {
  if (!net::Connect({host, static_cast<uint16_t>(port)}, kSecond).ok()) return absl::OkStatus();
  return absl::UnavailableError(
      Concat("port ", port, " is in use; choose other ports with --port"));
}

absl::Status CheckDataServerReady(ServiceFlags flags, const Service& service, WallMillis started) {
  flags.timeout_seconds = 2;
  rpc::IpcClient client(ClientOptions(flags, service.masters));
  const Result<ClusterReport> report = GetClusterReport(&client);
  if (!report.ok()) return absl::UnavailableError(report.failure().message);
  std::string problem = "it has sent no heartbeat";
  for (const auto& server : report->dataservers()) {
    if (!server.alive() || server.reported() <= started.value) continue;
    if (server.ready()) return absl::OkStatus();
    problem = server.problem();
  }
  return absl::UnavailableError("the data server is not ready: " + problem);
}

}  // namespace jfs::cli
