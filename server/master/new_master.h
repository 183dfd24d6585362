#ifndef SERVER_MASTER_NEW_MASTER_H_
#define SERVER_MASTER_NEW_MASTER_H_

#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/event_loop.h"
#include "net/peer/peer_transport.h"
#include "net/resolver.h"
#include "server/daemon/program.h"
#include "server/master/config/config.h"
#include "server/master/master.h"

namespace jfs::master {

// A master that joins a cluster with an empty directory. It has no number yet, so it opens only its
// peer port. The first heartbeat of a leader says what its number is, and it becomes a Master.
class NewMaster : public daemon::Daemon, private net::PeerTransport::Receiver {
 public:
  // `loop` outlives the master.
  static absl::StatusOr<std::unique_ptr<NewMaster>> Create(const Config& config,
                                                           net::EventLoop* loop);

  void Drain() override { master_ != nullptr ? master_->Drain() : loop_->Stop(); }
  absl::Status fatal() const override { return master_ != nullptr ? master_->fatal() : fatal_; }
  bool retired() const override { return master_ != nullptr && master_->retired(); }
  absl::Status Reload() override {
    return master_ != nullptr ? master_->Reload() : absl::OkStatus();
  }
  bool Reloads(std::string_view key) const override {
    return master_ != nullptr && master_->Reloads(key);
  }

 private:
  NewMaster(const Config& config, net::EventLoop* loop)
      : config_(config), loop_(loop), resolver_(loop) {}
  void OnPayload(const node::PeerHello& hello, SharedBytes payload) override;
  void BecomeMaster();

  Config config_;
  net::EventLoop* const loop_;
  net::Resolver resolver_;
  std::unique_ptr<net::PeerTransport> peers_;
  std::unique_ptr<Master> master_;
  absl::Status fatal_;
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_NEW_MASTER_H_
