#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "released/core/node/factory.h"
#include "sim/released/adapter/convert.h"
#include "sim/released/released.h"

namespace jfs::sim {
namespace {

class ReleasedMaster : public Master {
 public:
  ReleasedMaster(const node::Config& config, kv::StateStore* store, Micros now, uint64_t seed) {
    released::node::Config old = ToReleased(config);
    // If this master creates the cluster, its log begins as if release 0.3.0 had done that.
    if (seed % 2 == 0) {
      upgraded_limits_ = old.limits;
      old.limits.rules = released::ns::kExactRules;
    }
    node_ = released::node::MakeNode(std::move(old), store, now, seed);
  }

  node::Output Start(Micros now) override { return EndStep(node_->Start(now)); }
  node::Output Step(Micros now, WallMillis wall, std::span<const node::Input> inputs) override {
    std::vector<released::node::Input> converted;
    // Before there is a namespace, because the model knows only today's effects of client calls.
    if (upgraded_limits_.has_value() && HasSeenCommand()) {
      converted.emplace_back(released::node::LimitsReloaded{*std::exchange(upgraded_limits_, {})});
    }
    for (const node::Input& input : inputs) converted.push_back(ToReleased(input));
    return EndStep(node_->Step(now, wall, converted));
  }
  bool LeaseValid(Micros now) const override { return node_->LeaseValid(now); }
  const node::NodeStatus& status() const override { return status_; }
  const raft::Entry* entry(raft::LogIndex index) const override {
    const released::raft::Entry* found = node_->entry(released::raft::LogIndex(index.value));
    if (found == nullptr) return nullptr;
    entry_ = ToCurrent(*found);
    return &entry_;
  }
  const node::Node* current() const override { return nullptr; }

 private:
  bool HasSeenCommand() const {
    if (status_.state_hash != 0) return true;
    for (uint64_t index = 1; index <= status_.raft.last_index.value; ++index) {
      const raft::Entry* const found = entry(raft::LogIndex(index));
      if (found == nullptr || found->kind == raft::EntryKind::kCommand) return true;
    }
    return false;
  }

  node::Output EndStep(released::node::Output output) {
    status_ = ToCurrent(node_->status());
    return ToCurrent(std::move(output));
  }

  std::unique_ptr<released::node::Node> node_;
  std::optional<released::ns::SetLimits> upgraded_limits_;
  node::NodeStatus status_;
  mutable raft::Entry entry_;
};

std::unique_ptr<Master> MakeReleasedMaster(node::Config config, kv::StateStore* store, Micros now,
                                           uint64_t seed) {
  return std::make_unique<ReleasedMaster>(config, store, now, seed);
}

}  // namespace

absl::StatusOr<MasterFactory> FindReleasedMaster() { return &MakeReleasedMaster; }

}  // namespace jfs::sim
