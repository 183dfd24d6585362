#ifndef SIM_OPERATOR_TIER_RACK_H_
#define SIM_OPERATOR_TIER_RACK_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/blocks/data_server.h"

namespace jfs::sim {

// Two data servers. They work for whichever masters have the address in their configuration, so
// they can outlive a cluster. It must outlive the events of its world.
class Rack {
 public:
  // Starts the servers. `site` needs no oracle. `number` is unique in the run.
  Rack(Site site, uint64_t number);

  // Other masters take the address.
  void ConnectTo(MasterGroup* masters) { site_.masters = masters; }
  void CutPower(Duration down);
  // Drains each server, and replaces its machine if that is called safe.
  void ReplaceServers();
  void Halt();

  uint64_t number() const { return number_; }
  const std::vector<std::unique_ptr<DataServer>>& servers() const { return servers_; }
  const Site& site() const { return site_; }
  // Returns whether a file on a staging disk begins with these bytes, or has them `anywhere`.
  bool Has(const std::string& bytes, bool anywhere = false) const;

 private:
  const uint64_t number_;
  ContentOracle unused_;  // it hears of no writer
  Site site_;
  std::vector<std::unique_ptr<DataServer>> servers_;
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_RACK_H_
