#ifndef SIM_BLOCKS_DATA_PATH_H_
#define SIM_BLOCKS_DATA_PATH_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/blocks/content_oracle.h"
#include "sim/blocks/data_server.h"
#include "sim/blocks/solo_master.h"
#include "sim/cluster/run_config.h"

namespace jfs::sim {

// All that one cluster has for the contents of files: data servers, their faults, writers, readers
// and an operator. Without RunConfig::data_servers it does nothing.
class DataPath {
 public:
  using MakeMasters =
      absl::FunctionRef<std::unique_ptr<MasterGroup>(const blocks::BlockManager::Options&)>;
  // `config` must outlive this object.
  DataPath(World* world, Probes* probes, BlockStore* store, const RunConfig& config,
           uint64_t generation, MakeMasters make_masters);
  DataPath(const DataPath&) = delete;
  DataPath& operator=(const DataPath&) = delete;

  // REQUIRES: it is called once.
  void Start();
  // Clients finish what they do, and begin nothing new.
  void StopClients() {
    stopping_ = true;
    news_.Notify();
  }
  // Ends all servers and clients for good.
  void Halt();

  MasterGroup& masters() { return *masters_; }
  bool clients_done() const { return clients_.empty(); }

  // In some runs, checks a rolling restart or a forced recovery under a live writer. REQUIRES: it
  // is at rest, and no lease expires.
  void StartWriterDrill();
  // Returns what has not come to rest yet since StopClients, or an empty text. At rest no replica
  // is left outside lost+found, and no garbage that the masters would list.
  std::string FindUnrest();
  // Violates if bytes are lost or space is leaked. REQUIRES: it is at rest.
  void CheckAtRest();

 private:
  void RunClient(uint64_t client, const std::function<void(uint64_t call)>& step);
  void CheckRemoval(const DataServer& server, ns::BlockId block, const std::string& bytes) const;
  void RunNemesis();
  void Strike(size_t index, Dice* dice);
  void RunOperator();
  void ClaimStore();
  bool AllServersCalm();

  const RunConfig& config_;
  const uint64_t first_number_;  // of servers and clients
  Dice dice_;
  const blocks::BlockManager::Options options_;
  ContentOracle oracle_;
  const std::unique_ptr<MasterGroup> masters_;
  std::vector<std::unique_ptr<SoloMaster>> empty_masters_;
  Site site_;
  std::vector<std::unique_ptr<DataServer>> servers_;
  bool stopping_ = false;
  Signal news_;  // for clients
  Threads clients_, operator_, nemesis_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_DATA_PATH_H_
