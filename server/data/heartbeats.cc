#include "server/data/heartbeats.h"

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/jindo/translate.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

// Masters take a server for dead after 20 s.
constexpr Duration kHeartbeatInterval = 2 * kSecond;
// A server that is starting should get clients as soon as it can serve them.
constexpr Duration kStartingInterval = 200 * kMillisecond;
constexpr int kStartingHeartbeats = 50;
constexpr Duration kHeartbeatTimeout = 5 * kSecond;

}  // namespace

Heartbeats::Heartbeats(blocks::Env* env, const rpc::IpcClient::Options& masters,
                       std::function<blocks::DataServerInfo()> describe, OnAnswer on_answer)
    : options_(masters),
      describe_(std::move(describe)),
      on_answer_(std::move(on_answer)),
      threads_(env) {
  for (const net::HostPort& master : options_.addresses) {
    masters_.push_back({master.ToString(), absl::UnavailableError("not asked yet")});
  }
}

absl::Status Heartbeats::Start() {
  for (size_t i = 0; i < options_.addresses.size(); ++i) {
    if (!threads_.Spawn([this, i] { Run(i); })) {
      return absl::ResourceExhaustedError("cannot start a thread for heartbeats");
    }
  }
  return absl::OkStatus();
}

void Heartbeats::Stop() {
  threads_.Stop();
  threads_.Join();
}

std::vector<Heartbeats::Master> Heartbeats::masters() {
  const std::lock_guard lock(mutex_);
  return masters_;
}

void Heartbeats::Run(size_t master) {
  rpc::IpcClient::Options options = options_;
  options.addresses = {options_.addresses[master]};
  options.give_up_after = kHeartbeatTimeout;
  rpc::IpcClient client(options);
  int quick = kStartingHeartbeats;
  do {
    const blocks::DataServerInfo server = describe_();
    absl::Status status = Send(master, server, /*leaving=*/false, &client);
    quick = server.ready || quick == 0 ? 0 : quick - 1;
    const std::lock_guard lock(mutex_);
    Master& known = masters_[master];
    if (status.code() != known.status.code()) {
      spdlog::info(
          Concat("master ", known.address, ": ", status.ok() ? "reached" : MessageOf(status)));
    }
    known.status = std::move(status);
  } while (threads_.Sleep(quick > 0 ? kStartingInterval : kHeartbeatInterval));
  (void)Send(master, describe_(), /*leaving=*/true, &client);
}

absl::Status Heartbeats::Send(size_t master, const blocks::DataServerInfo& server, bool leaving,
                              rpc::IpcClient* client) {
  ::jfs::jindo::ReportDataServerRequestProto in;
  net::jindo::FillHeartbeat(server, &in);
  if (leaving) in.set_leaving(true);
  const rpc::IpcClient::Result result = client->Call(rpc::kJindoProtocol, "reportDataServer", in);
  JFS_RETURN_IF_ERROR(result.status);
  if (result.error) return absl::FailedPreconditionError(result.error->message);
  ::jfs::jindo::ReportDataServerResponseProto out;
  if (!out.ParseFromString(result.response)) {
    return absl::InternalError("the master's answer cannot be read");
  }
  on_answer_(master, out);
  return absl::OkStatus();
}

}  // namespace jfs::data_server
