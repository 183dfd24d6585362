#include "cli/admin/drain_command.h"

#include <chrono>
#include <iostream>
#include <thread>

#include "cli/admin/cluster_report.h"
#include "cli/common/complain.h"
#include "cli/common/progress_line.h"
#include "core/base/concat.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/client/java_text.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kDrainCommand = "drain";

// A new leader does not know of the request, and a restart of the server ends its drain.
Result<ClusterReport::DataServer> RepeatUntilDone(
    rpc::IpcClient* client, ::jfs::jindo::DrainDataServerRequestProto request) {
  PacedProgress progress(kDrainCommand, {.first = 3 * kSecond, .on_terminal = kSecond});
  while (true) {
    const rpc::IpcClient::Result result =
        client->Call(rpc::kJindoProtocol, "drainDataServer", request);
    JFS_RETURN_IF_FAILED(client::CheckResponse(result));
    ClusterReport::DataServer server;
    if (!server.ParseFromString(result.response))
      return Failure{.message = "the answer of the leader cannot be parsed"};
    if (server.adminstate() ==
        (request.cancel() ? ::jfs::jindo::IN_SERVICE : ::jfs::jindo::DRAINED))
      return server;
    request.set_server(server.id());
    progress.Show([&] {
      return client::WithoutUnprintable(server.obstacle().empty()
                                            ? Concat("waiting for the server. ", server.problem())
                                            : server.obstacle());
    });
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
}

}  // namespace

int DrainDataServer(const ServiceFlags& flags, const std::string& server, bool cancel) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kDrainCommand, service.status(), kUsageError);
  rpc::IpcClient client(ClientOptions(flags, service->masters));
  ::jfs::jindo::DrainDataServerRequestProto request;
  request.set_server(server);
  request.set_cancel(cancel);
  const Result<ClusterReport::DataServer> done = RepeatUntilDone(&client, request);
  if (!done.ok()) return Fail(kDrainCommand, done.failure().message);
  std::cout << server << (cancel ? " is in service.\n" : " is drained, and safe to stop.\n");
  if (cancel || done->lostandfound() + done->faileddisks() == 0) return 0;
  std::cout << "Keep its disks: " << done->lostandfound() << " replicas are in lost+found, and "
            << done->faileddisks() << " disks have failed.\n";
  return 3;
}

}  // namespace jfs::cli
