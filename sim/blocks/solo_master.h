#ifndef SIM_BLOCKS_SOLO_MASTER_H_
#define SIM_BLOCKS_SOLO_MASTER_H_

#include <cstdint>
#include <functional>
#include <memory>

#include "core/kv/memory_store.h"
#include "sim/blocks/master_group.h"
#include "sim/world/world.h"

namespace jfs::sim {

// A second cluster beside the one of a run: a namespace without a log, which never fails. Its
// leases do not expire.
class SoloMaster final : public MasterGroup {
 public:
  using Watcher = std::function<void(const ns::Operation&, const ns::Reply&)>;

  // Begins with these rows. `watcher` hears of every command, and may be null.
  SoloMaster(World* world, kv::MemoryStore::Map rows, const blocks::BlockManager::Options& options,
             Watcher watcher);

  // Executes a command at once.
  ns::Reply Apply(const ns::Operation& operation);
  const kv::MemoryStore::Map& rows() const { return store_.contents(); }

  absl::StatusOr<Answer> Ask(Planner plan) override;
  void Heartbeat(const blocks::DataServerInfo& server) override;

 private:
  World* const world_;
  const Watcher watcher_;
  kv::MemoryStore store_;
  std::unique_ptr<ns::Namespace> state_;
  const std::shared_ptr<blocks::BlockManager> manager_;
  uint64_t index_ = uint64_t{1} << 32;  // above those of any run
  Micros applied_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_SOLO_MASTER_H_
