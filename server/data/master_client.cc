#include "server/data/master_client.h"

#include <algorithm>
#include <optional>

#include "core/base/concat.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::data_server {
namespace {

constexpr size_t kMostIdleClients = 32;

}  // namespace

MasterClient::MasterClient(rpc::IpcClient::Options options) : options_(std::move(options)) {
  options_.give_up_after = std::min(options_.give_up_after, kCallTimeout);
  options_.retry_timeout = kRetryTimeout;
}

std::optional<MasterClient::Leader> MasterClient::last_leader() {
  const std::lock_guard lock(mutex_);
  return last_leader_;
}

std::unique_ptr<blocks::LeaderClient> MasterClient::PinnedTo(const net::HostPort& address,
                                                             Duration timeout) {
  rpc::IpcClient::Options only = options_;
  only.addresses = {address};
  only.masters = nullptr;
  only.give_up_after = timeout;
  return std::make_unique<MasterClient>(std::move(only));
}

std::unique_ptr<rpc::IpcClient> MasterClient::TakeClient() {
  const std::lock_guard lock(mutex_);
  if (options_.masters != nullptr) {
    const std::vector<net::HostPort> wanted = options_.masters->addresses();
    std::erase_if(idle_,
                  [&](const auto& one) { return std::ranges::count(wanted, one->current()) == 0; });
  }
  if (idle_.empty()) return std::make_unique<rpc::IpcClient>(options_);
  std::unique_ptr<rpc::IpcClient> client = std::move(idle_.back());
  idle_.pop_back();
  return client;
}

absl::StatusOr<blocks::MasterResponse> MasterClient::Call(const blocks::MasterRequest& request) {
  const std::string_view method = blocks::MethodOf(request.call);
  ::jfs::jindo::DataServerMessageProto message;
  message.set_encoded(blocks::EncodeMasterRequest(request));
  std::unique_ptr<rpc::IpcClient> client = TakeClient();
  if (options_.masters != nullptr && options_.masters->revision() > 0) {
    const net::MasterSet known = options_.masters->confirmed();
    message.mutable_masters()->set_raftgroup(known.cluster);
    message.mutable_masters()->set_revision(known.revision);
  }
  const rpc::IpcClient::Result result = client->Call(rpc::kJindoProtocol, method, message);
  {
    const std::lock_guard lock(mutex_);
    const bool same = last_leader_.has_value() && last_leader_->address == client->current() &&
                      last_leader_->announced == client->announced();
    if (!same && result.ok()) last_leader_ = {client->current(), client->announced()};
    if (idle_.size() < kMostIdleClients) idle_.push_back(std::move(client));
  }
  if (!result.status.ok()) {
    return absl::UnavailableError(
        Concat("no master has answered ", method, ": ", result.status.message()));
  }
  if (result.error.has_value()) return absl::FailedPreconditionError(result.error->message);
  std::optional<blocks::MasterResponse> response;
  if (message.ParseFromString(result.response)) {
    response = blocks::DecodeMasterResponse(message.encoded());
  }
  if (!response.has_value()) {
    return absl::UnavailableError(
        Concat("a master has answered ", method,
               " in another format. Upgrade whichever is older: the masters, or this data server. "
               "Masters of release 0.4.0 must have finalized their own upgrade"));
  }
  return *std::move(response);
}

}  // namespace jfs::data_server
