#ifndef CLI_ADMIN_ASK_MASTERS_H_
#define CLI_ADMIN_ASK_MASTERS_H_

#include <optional>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "google/protobuf/message_lite.h"

#include "cli/admin/cluster_view.h"
#include "cli/common/service.h"
#include "core/base/time.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/socket.h"

// Asks each master by itself, no matter which one leads.
namespace jfs::cli {

inline constexpr Duration kAskTimeout = 3 * kSecond;  // for a master that does not answer

// Checks within `timeout` that a process listens there. A client would keep trying for longer.
absl::Status ProbeMaster(const net::HostPort& master, Duration timeout);

// Returns the options of a client that calls only this master, and gives up after `timeout`.
rpc::IpcClient::Options OptionsForAsking(const ServiceFlags& flags, const net::HostPort& master,
                                         Duration timeout);

// Asks only this master.
template <typename Response>
MasterAnswer<Response> AskOne(const ServiceFlags& flags, const net::HostPort& master,
                              std::string_view method, const google::protobuf::MessageLite& request,
                              Duration timeout) {
  MasterAnswer<Response> out{.client_address = master.ToString()};
  if (const absl::Status reached = ProbeMaster(master, timeout); !reached.ok()) {
    out.trouble = std::string(reached.message());
    return out;
  }
  rpc::IpcClient client(OptionsForAsking(flags, master, timeout));
  const rpc::IpcClient::Result result = client.Call(rpc::kJindoProtocol, method, request);
  if (const Result<void> call = client::CheckResponse(result); !call.ok()) {
    out.trouble = call.failure().message;
    return out;
  }
  Response response;
  if (response.ParseFromString(result.response)) {
    out.response = std::move(response);
  } else {
    out.trouble = "its answer is not what the protocol says";
  }
  return out;
}

// Asks all masters at the same time, so that one that hangs does not delay the others.
template <typename Response, typename Request>
std::vector<MasterAnswer<Response>> AskAll(const ServiceFlags& flags,
                                           const std::vector<net::HostPort>& masters,
                                           std::string_view method, const Request& request,
                                           Duration timeout) {
  std::vector<MasterAnswer<Response>> out(masters.size());
  std::vector<std::thread> threads;
  for (size_t i = 0; i < masters.size(); ++i) {
    threads.emplace_back(
        [&, i] { out[i] = AskOne<Response>(flags, masters[i], method, request, timeout); });
  }
  for (std::thread& thread : threads) thread.join();
  return out;
}

// Asks all masters of the cluster, also those that `service` does not name.
std::vector<StatusAnswer> AskStatus(const ServiceFlags& flags, const Service& service);

// Returns the client address of a master. `answers` are those of AskStatus. REQUIRES: the master is
// one of those that have answered.
net::HostPort ClientAddressOf(const std::vector<StatusAnswer>& answers, uint32_t node);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_ASK_MASTERS_H_
