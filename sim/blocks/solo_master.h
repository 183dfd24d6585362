#ifndef SIM_BLOCKS_SOLO_MASTER_H_
#define SIM_BLOCKS_SOLO_MASTER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "core/kv/memory_store.h"
#include "sim/blocks/master_group.h"
#include "sim/world/dice.h"
#include "sim/world/world.h"

namespace jfs::sim {

// A cluster that is only a namespace, without a log. Its leases do not expire.
class SoloMaster final : public MasterGroup {
 public:
  // Begins with these rows.
  SoloMaster(World* world, kv::MemoryStore::Map rows, const blocks::BlockManager::Options& options);

  // From now on it restarts, calls are delayed, and answers are lost.
  void AllowFaults() { dice_.emplace(world_, DecisionKey::Of(5150)); }

  // Executes a command at once.
  ns::Reply Apply(const ns::Operation& operation);
  const kv::MemoryStore::Map& rows() const override { return store_.contents(); }

  absl::StatusOr<Answer> Ask(Planner plan) override;
  void Heartbeat(const blocks::DataServerInfo& server) override;
  void Leave(const std::string& server) override;
  void Start() override;
  void Watch(Watcher watcher) override { watcher_ = std::move(watcher); }
  const ns::Namespace& state() const override { return *state_; }
  ns::Reply Query(ns::Query query) const override;

 private:
  World* const world_;
  const blocks::BlockManager::Options options_;
  Watcher watcher_;
  std::optional<Dice> dice_;
  kv::MemoryStore store_;
  std::unique_ptr<ns::Namespace> state_;
  std::shared_ptr<blocks::BlockManager> manager_;
  uint64_t index_ = uint64_t{1} << 32;  // above those of any run
  Micros applied_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_SOLO_MASTER_H_
