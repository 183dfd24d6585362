#include "cli/recovery/running_masters.h"

#include "absl/time/clock.h"
#include "absl/time/time.h"

#include "cli/admin/ask_masters.h"
#include "core/base/concat.h"
#include "core/node/node.h"
#include "net/event_loop.h"
#include "net/security/kerberos.h"
#include "os/system_names.h"
#include "spdlog/spdlog.h"

namespace jfs::cli {
namespace {

using Status = ::jfs::jindo::MetaStatusResponseProto;

constexpr absl::Duration kPollInterval = absl::Milliseconds(200);

rpc::IpcClient::Options AsMaster(const master::Config& config, const net::HostPort& address) {
  rpc::IpcClient::Options options{.addresses = {address}, .user = os::ProcessUser()};
  options.pinned = true;
  options.connect_timeout = options.answer_timeout = options.give_up_after = kAskTimeout;
  if (const auto& kerberos = config.security.kerberos; kerberos.has_value()) {
    options.user.clear();
    options.sasl =
        security::StartKerberos({kerberos->masters, kerberos->protections, kerberos->keytab});
  }
  return options;
}

Result<Status> AskAsMaster(const master::Config& config, const net::HostPort& address) {
  rpc::IpcClient client(AsMaster(config, address));
  const rpc::IpcClient::Result result =
      client.Call(rpc::kJindoProtocol, "metaStatus", ::jfs::jindo::MetaStatusRequestProto());
  if (const Result<void> call = client::CheckResponse(result); !call.ok()) return call.failure();
  Status status;
  if (!status.ParseFromString(result.response)) status.Clear();
  return status;
}

}  // namespace

absl::StatusOr<std::vector<net::HostPort>> CheckMastersAreUnused(const master::Config& config) {
  std::vector<net::HostPort> stopped;
  for (const net::HostPort& address : config.all_rpc_addresses) {
    if (!ProbeMaster(address, kAskTimeout).ok()) {
      stopped.push_back(address);
      continue;
    }
    const Result<Status> status = AskAsMaster(config, address);
    if (!status.ok()) {
      return absl::FailedPreconditionError(Concat("the master at ", address.ToString(),
                                                  " does not say whether it has files (",
                                                  status.failure().message, "). Stop it first"));
    }
    if (OwnFieldOf(*status, "unused") != "1") {
      return absl::FailedPreconditionError(Concat(
          "the master at ", address.ToString(),
          " is running, and may have files or an earlier recovery: see 'nameraft status'. To "
          "replace them, stop and reset it first"));
    }
  }
  return stopped;
}

absl::StatusOr<std::vector<net::HostPort>> KeepMastersUnused(const master::Config& config) {
  Micros deadline;
  for (const net::HostPort& address : config.all_rpc_addresses) {
    if (!ProbeMaster(address, kAskTimeout).ok()) continue;
    const Result<Status> status = AskAsMaster(config, address);
    if (!status.ok() || OwnFieldOf(*status, "unused") != "1" ||
        OwnFieldOf(*status, "serving") != "1")
      continue;
    rpc::IpcClient client(AsMaster(config, address));
    client::IpcChannel channel(&client);
    if (!client::FileSystem(&channel).SetSafeMode(true).ok()) continue;
    spdlog::warn("the empty cluster is in safe mode now. To use it, run 'nameraft safemode leave'");
    // Until a follower has applied that, it cannot know that the writes behind it are refused.
    deadline = net::EventLoop::Now() + kAskTimeout;
    break;
  }
  for (;; absl::SleepFor(kPollInterval)) {
    absl::StatusOr<std::vector<net::HostPort>> stopped = CheckMastersAreUnused(config);
    if (stopped.ok() || net::EventLoop::Now() >= deadline) return stopped;
  }
}

bool StartsSoon(const net::HostPort& address) {
  const Micros deadline = net::EventLoop::Now() + 2 * node::NodeStatus::kYieldPause;
  for (; net::EventLoop::Now() < deadline; absl::SleepFor(kPollInterval)) {
    if (ProbeMaster(address, kAskTimeout).ok()) return true;
  }
  return false;
}

absl::Status AwaitRecoveredLeader(const master::Config& config, Duration timeout) {
  const Micros deadline = net::EventLoop::Now() + timeout;
  for (; net::EventLoop::Now() < deadline; absl::SleepFor(kPollInterval)) {
    for (const net::HostPort& address : config.all_rpc_addresses) {
      if (!ProbeMaster(address, kAskTimeout).ok()) continue;
      const Result<Status> status = AskAsMaster(config, address);
      // Every recovery begins a later lineage than the first.
      if (status.ok() && OwnFieldOf(*status, "serving") == "1" &&
          !OwnFieldOf(*status, "position").starts_with("1:")) {
        return absl::OkStatus();
      }
    }
  }
  return absl::DeadlineExceededError(
      "this disk is prepared, but the new cluster has no leader yet. Do not repeat the recovery: "
      "'nameraft status' shows what the masters wait for");
}

}  // namespace jfs::cli
