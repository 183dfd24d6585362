#include "server/master/new_master.h"

#include <filesystem>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/node/snapshot_wire.h"
#include "server/master/config/master_set.h"
#include "spdlog/spdlog.h"

namespace jfs::master {

absl::StatusOr<std::unique_ptr<NewMaster>> NewMaster::Create(const Config& config,
                                                             net::EventLoop* loop) {
  if (std::error_code error; !std::filesystem::is_directory(config.meta_dir, error)) {
    return absl::NotFoundError(
        Concat("namespace.meta-dir ", config.meta_dir, " is no directory: create it"));
  }
  std::unique_ptr<NewMaster> self(new NewMaster(config, loop));
  self->config_.self = NodeId{};
  Receiver* const receiver = self.get();
  self->peers_ = std::make_unique<net::PeerTransport>(loop, &self->resolver_, receiver,
                                                      MakePeerOptions(self->config_));
  JFS_RETURN_IF_ERROR(self->peers_->Listen({config.security.peer_bind_host, config.own_peer.port}));
  self->peers_->SetIdentity({}, {});
  spdlog::info(Concat("waiting for its cluster. If this master is new, run 'nameraft master add ",
                      config.own_peer.ToString(), "=", config.own_client.ToString(),
                      "'. If no other master is left, see docs/operating/recover.md"));
  return self;
}

void NewMaster::OnPayload(const node::PeerHello& hello, SharedBytes payload) {
  // Any other master may have an old configuration, in which this address has another number.
  const absl::StatusOr<node::PeerBody> body = node::DecodePeerPayload(payload);
  const auto* const message = body.ok() ? std::get_if<raft::Message>(&*body) : nullptr;
  if (message == nullptr || !std::holds_alternative<raft::Heartbeat>(message->body)) return;
  if (config_.self != NodeId{} || hello.to == NodeId{}) return;
  config_.self = hello.to;
  // In a changed cluster, places in initial-conf mean nothing.
  if (hello.configuration_hash == 0) config_.place = NodeId{};
  loop_->Post([this] { BecomeMaster(); });
}

void NewMaster::BecomeMaster() {
  peers_.reset();
  spdlog::info(Concat("joining as master ", config_.self.value));
  absl::StatusOr<std::unique_ptr<Master>> master = Master::Create(config_, loop_);
  if (!master.ok()) {
    fatal_ = master.status();
    return loop_->Stop();
  }
  master_ = *std::move(master);
  master_->load_settings = load_settings;
  master_->reconfigure = reconfigure;
}

}  // namespace jfs::master
