#ifndef CORE_DATA_NODE_CONTEXT_SLOW_PEERS_H_
#define CORE_DATA_NODE_CONTEXT_SLOW_PEERS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/blocks/env.h"
#include "core/blocks/slow_watch.h"

namespace jfs::blocks {

// The data servers for which this one keeps waiting in pipelines. The cause may be on either side,
// so the masters decide which server to avoid. Any thread may call any function.
class SlowPeers {
 public:
  explicit SlowPeers(Env* env) : env_(env), monitor_(env->NewMonitor()) {}

  // Takes the time that the server at `address` has needed to receive and acknowledge `bytes`.
  void Note(const std::string& address, uint64_t bytes, Duration latency);
  // Returns the addresses of the slow ones, at most DataServerInfo::kMaxSlowPeers.
  std::vector<std::string> List();

 private:
  Env* const env_;
  const std::unique_ptr<Monitor> monitor_;
  std::map<std::string, SlowWatch> peers_;  // only those that were slow lately
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_CONTEXT_SLOW_PEERS_H_
