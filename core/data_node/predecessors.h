#ifndef CORE_DATA_NODE_PREDECESSORS_H_
#define CORE_DATA_NODE_PREDECESSORS_H_

#include <algorithm>
#include <string>
#include <vector>

#include "core/blocks/heartbeat.h"

namespace jfs::blocks {

// The servers that had this one's address before it, as masters have told it. Its heartbeats pass
// them on, so that the block recoveries of a restarted master do not wait for them. Not
// thread-safe.
class Predecessors {
 public:
  // Takes the two lists of ids in a master's response to a heartbeat.
  void Update(const auto& replaced, const auto& returned) {
    for (const std::string& id : returned) std::erase(ids_, id);
    for (const std::string& id : replaced) {
      if (std::ranges::count(ids_, id) > 0) continue;
      if (ids_.size() == DataServerInfo::kMaxPredecessors) ids_.erase(ids_.begin());
      ids_.push_back(id);
    }
  }

  const std::vector<std::string>& ids() const { return ids_; }

 private:
  std::vector<std::string> ids_;  // the oldest first
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PREDECESSORS_H_
