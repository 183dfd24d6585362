#ifndef SIM_ORACLE_SYNCED_BYTES_H_
#define SIM_ORACLE_SYNCED_BYTES_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/ns/reply.h"
#include "core/ns/request.h"

namespace jfs::sim {

// Checks the promise of hsync. If a writer was told that bytes are durable, the block still has
// them when it is stored, as long as one of its data servers has kept its disk. A server that the
// writer has left out since does not count: its copy is an old one.
class SyncedBytes {
 public:
  // A writer is told that the first `bytes` bytes of a block are durable on these data servers.
  // This means nothing if the writer has lost the block before.
  void OnAcknowledged(ns::BlockId block, uint64_t bytes, std::set<std::string> servers);
  // A writer begins to fill a block up to `bytes` bytes.
  void OnSending(ns::BlockId block, uint64_t bytes);
  // A data server has lost its disk.
  void OnDiskLost(const std::string& server);
  // The namespace has executed this command. Violates if it takes bytes away, or if a recovery
  // brings back bytes that an earlier writer has left on a server.
  void OnCommand(const ns::Operation& operation, const ns::Reply& reply);

 private:
  struct Promise {
    uint64_t bytes = 0;
    std::set<std::string> servers;  // that still write the block, and have their disks
  };
  void CheckRecovered(ns::BlockId block, uint64_t bytes) const;
  void Keep(ns::BlockId block, uint64_t bytes);

  std::map<ns::BlockId, Promise> promises_;
  // The lengths that a block can have since it was last opened by an append.
  struct Lengths {
    uint64_t least = 0, most = 0;
  };
  std::map<ns::BlockId, Lengths> appended_;
  std::map<ns::BlockId, uint64_t> stored_;  // bytes of the newest object
  std::set<ns::BlockId> ended_;             // blocks that nobody writes, until an append
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_SYNCED_BYTES_H_
