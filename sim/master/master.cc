#include "sim/master/master.h"

#include <utility>

#include "core/node/backends/factory.h"

namespace jfs::sim {
namespace {

class CurrentMaster : public Master {
 public:
  CurrentMaster(node::Config config, kv::StateStore* store, Micros now, uint64_t seed)
      : node_(node::MakeNode(std::move(config), store, now, seed)) {}

  node::Output Start(Micros now) override {
    node::Output output = node_->Start(now);
    node_->ReadStatus(&status_);
    return output;
  }
  node::Output Step(Micros now, WallMillis wall, std::span<const node::Input> inputs) override {
    node::Output output = node_->Step(now, wall, inputs);
    node_->ReadStatus(&status_);
    return output;
  }
  bool LeaseValid(Micros now) const override { return node_->LeaseValid(now); }
  const node::NodeStatus& status() const override { return status_; }
  const raft::Entry* entry(raft::LogIndex index) const override { return node_->entry(index); }
  const node::Node* current() const override { return node_.get(); }

 private:
  const std::unique_ptr<node::Node> node_;
  node::NodeStatus status_;
};

}  // namespace

std::unique_ptr<Master> MakeCurrentMaster(node::Config config, kv::StateStore* store, Micros now,
                                          uint64_t seed) {
  return std::make_unique<CurrentMaster>(std::move(config), store, now, seed);
}

}  // namespace jfs::sim
