#ifndef CORE_BLOCK_MANAGER_READ_DEMAND_H_
#define CORE_BLOCK_MANAGER_READ_DEMAND_H_

#include <bitset>
#include <cstdint>
#include <map>
#include <string_view>

#include "core/base/time.h"
#include "core/ns/api/query.h"

namespace jfs::blocks {

// Estimates how many hosts have recently opened a file at this master. It counts hosts and not
// opens, because more copies do not help a single host. The estimate is never too high. Its memory
// is bounded, and a scan does not displace the files that many hosts read. One caller at a time.
class ReadDemand {
 public:
  // A host counts for one to two periods.
  static constexpr Duration kPeriod = 30 * kSecond;

  // Notes that the host with this address opens the file, and returns the estimate with it.
  size_t NoteReader(ns::InodeId file, std::string_view address, Micros now);

 private:
  using Hosts = std::bitset<512>;  // by the hashes of their addresses
  struct Entry {
    ns::InodeId file = 0;
    uint64_t period = 0;
    Hosts current = {}, previous = {};
  };

  std::map<uint64_t, Entry> entries_;  // by slot, which several files share
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_READ_DEMAND_H_
