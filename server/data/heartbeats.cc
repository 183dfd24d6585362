#include "server/data/heartbeats.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/api/cluster_version.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/jindo/translate.h"
#include "os/version.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

// Masters take a server for dead after 20 s.
constexpr Duration kHeartbeatInterval = 2 * kSecond;
// A server that is starting should get clients as soon as it can serve them, and a block that was
// just written should be read where it is cached.
constexpr Duration kShortInterval = 200 * kMillisecond;
constexpr int kStartingHeartbeats = 50;
constexpr Duration kHeartbeatTimeout = 5 * kSecond;

}  // namespace

Heartbeats::Heartbeats(blocks::Env* env, const rpc::IpcClient::Options& masters,
                       blocks::CacheReports* reports,
                       std::function<blocks::DataServerInfo()> describe, OnAnswer on_answer)
    : options_(masters),
      reports_(reports),
      describe_(std::move(describe)),
      on_answer_(std::move(on_answer)),
      threads_(env) {}

absl::Status Heartbeats::Follow() {
  const std::lock_guard lock(mutex_);
  net::MasterSet set = options_.masters->learned();
  if (set == followed_) return absl::OkStatus();
  for (const net::HostPort& address : options_.masters->addresses(/*with_removed=*/true)) {
    if (statuses_.contains(address) || threads_.stopped()) continue;
    if (!threads_.Spawn([this, number = next_number_++, address] { Run(number, address); })) {
      return absl::ResourceExhaustedError("cannot start a thread for heartbeats");
    }
    statuses_[address] = absl::UnavailableError("not asked yet");
  }
  followed_ = std::move(set);
  return absl::OkStatus();
}

void Heartbeats::Stop(Micros deadline) {
  threads_.Stop();
  threads_.Join(deadline);
}

std::vector<Heartbeats::Master> Heartbeats::masters() {
  const std::vector<net::HostPort> learned = options_.masters->learned().members;
  std::vector<Master> out;
  const std::lock_guard lock(mutex_);
  for (const auto& [address, status] : statuses_) {
    if (learned.empty() || status.ok() || std::ranges::count(learned, address) > 0) {
      out.push_back({address.ToString(), status});
    }
  }
  return out;
}

std::set<net::HostPort> Heartbeats::leaders() {
  const std::lock_guard lock(mutex_);
  std::erase_if(leaders_, [&](const net::HostPort& one) {
    return !statuses_.contains(one) || !statuses_.at(one).ok();
  });
  return leaders_;
}

// It may be another name of a member, which must not get two sequences of cache reports.
bool Heartbeats::IsSuperseded(const net::HostPort& address) {
  const std::vector<net::HostPort> learned = options_.masters->learned().members;
  const std::lock_guard lock(mutex_);
  const auto node = nodes_.find(address);
  if (node == nodes_.end() || std::ranges::count(learned, address) > 0) return false;
  return std::ranges::any_of(nodes_, [&](const auto& other) {
    return other.second == node->second && statuses_.at(other.first).ok() &&
           std::ranges::count(learned, other.first) > 0;
  });
}

void Heartbeats::Run(size_t master, const net::HostPort& address) {
  rpc::IpcClient::Options options = options_;
  options.addresses = {address};
  options.pinned = true;
  options.give_up_after = kHeartbeatTimeout;
  // A new master opens its port a moment after it is announced.
  options.backoff_max = kShortInterval;
  rpc::IpcClient client(options);
  blocks::DataServerInfo server;
  int quick = kStartingHeartbeats;
  do {
    if (std::ranges::count(options_.masters->addresses(/*with_removed=*/true), address) == 0) {
      reports_->Finish(master, /*accepted=*/false);
      const std::lock_guard lock(mutex_);
      statuses_.erase(address);
      nodes_.erase(address);
      followed_.reset();  // the address may come back with the same set
      return;
    }
    server = describe_();
    absl::Status status =
        absl::CancelledError("is another name of a master that is reached already");
    if (IsSuperseded(address)) {
      reports_->Finish(master, /*accepted=*/false);
    } else {
      status = Send(master, address, server, /*leaving=*/false, &client);
    }
    // This answer, or that to any other call, may have announced a new master.
    (void)Follow();
    quick = server.ready || quick == 0 ? 0 : quick - 1;
    const std::lock_guard lock(mutex_);
    absl::Status& known = statuses_[address];
    if (status.code() != known.code()) {
      spdlog::info(
          Concat("master ", address.ToString(), ": ", status.ok() ? "reached" : MessageOf(status)));
    }
    known = std::move(status);
  } while (Pause(master, server, /*starting=*/quick > 0));
  if (!IsSuperseded(address)) (void)Send(master, address, describe_(), /*leaving=*/true, &client);
}

bool Heartbeats::Pause(size_t master, const blocks::DataServerInfo& sent, bool starting) {
  const auto fitness = [](const blocks::DataServerInfo& one) {
    return std::tuple(one.ready, one.healthy(), one.staging, one.admin_state);
  };
  for (Duration waited = 0; waited < kHeartbeatInterval; waited += kShortInterval) {
    if (!threads_.Sleep(kShortInterval)) return false;
    if (starting || reports_->HasNews(master) || fitness(describe_()) != fitness(sent)) break;
  }
  return true;
}

absl::Status Heartbeats::Send(size_t master, const net::HostPort& address,
                              const blocks::DataServerInfo& server, bool leaving,
                              rpc::IpcClient* client) {
  ::jfs::jindo::ReportDataServerRequestProto in;
  net::jindo::FillHeartbeat(server, &in);
  in.set_version(os::FullVersion());
  in.set_featurelevel(ns::kNewestVersion);
  {
    const std::lock_guard lock(mutex_);
    for (const std::string& id : predecessors_.ids()) in.add_predecessors(id);
  }
  const net::MasterSet known = options_.masters->confirmed();
  in.mutable_masters()->set_raftgroup(known.cluster);
  in.mutable_masters()->set_revision(known.revision);
  if (leaving) in.set_leaving(true);
  net::jindo::FillCacheReport(reports_->Take(master), &in);
  const rpc::IpcClient::Result result = client->Call(rpc::kJindoProtocol, "reportDataServer", in);
  ::jfs::jindo::ReportDataServerResponseProto out;
  const bool answered = result.status.ok() && !result.error && out.ParseFromString(result.response);
  reports_->Finish(master, answered && out.cacheaccepted());
  JFS_RETURN_IF_ERROR(result.status);
  if (result.error) return absl::FailedPreconditionError(result.error->message);
  if (!answered) return absl::InternalError("the master's answer cannot be read");
  {
    const std::lock_guard lock(mutex_);
    predecessors_.Update(out.replaced(), out.returned());
    if (out.has_node()) nodes_[address] = {out.process(), out.node()};
    leaders_.erase(address);
    if (out.leads()) leaders_.insert(address);
  }
  on_answer_(master, out);
  return absl::OkStatus();
}

}  // namespace jfs::data_server
