#ifndef SIM_BLOCKS_DATA_SERVERS_H_
#define SIM_BLOCKS_DATA_SERVERS_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/planted_bug.h"
#include "sim/block_store/block_store.h"
#include "sim/blocks/data_server.h"
#include "sim/cluster/call_source.h"
#include "sim/oracle/synced_bytes.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// All data servers of one cluster, and their crashes.
class DataServers : public DataServerGroup {
 public:
  // `generation` is the number of the cluster. Its servers have names of their own.
  DataServers(World* world, Probes* probes, BlockStore* store, uint64_t generation, int count,
              PlantedBugs bugs, Whims whims);
  DataServers(const DataServers&) = delete;
  DataServers& operator=(const DataServers&) = delete;

  const std::vector<std::unique_ptr<DataServer>>& servers() const override { return servers_; }
  const std::vector<std::string>& names() const override { return names_; }
  std::vector<std::string> live() const override;
  DataServer* Find(const std::string& name) const override;
  Whims whims() const override { return whims_; }
  uint64_t dead_for_millis() const override { return dead_for_millis_; }
  Duration readers_time() const override { return dead_for_millis_ > 20'000 ? 2 * kSecond : 0; }
  // Must hear of all commands of the masters.
  SyncedBytes* synced() { return &synced_; }

  // Begins to let servers crash. This ends when the world's faults are frozen, or with Stop.
  void Start();
  void Stop() { stopped_ = true; }

  // Passes a call to its server. `who` identifies it.
  void Write(DecisionKey who, const Transfer& transfer, DataServer::Done done);
  void Read(DecisionKey who, const Fetch& fetch, DataServer::Done done);
  // Stops deleting objects, so that the cluster can come to rest.
  void StopPurging();
  bool idle() const;

 private:
  void Round();
  Duration DrawDelay(DecisionKey who, Duration high) const;

  World* world_;
  Whims whims_;
  uint64_t generation_;
  uint64_t dead_for_millis_;
  SyncedBytes synced_;
  std::vector<std::string> names_;
  std::vector<std::unique_ptr<DataServer>> servers_;
  uint64_t round_ = 0;
  bool stopped_ = false;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_DATA_SERVERS_H_
