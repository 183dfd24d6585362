#ifndef SIM_MAINTENANCE_TRASH_CHORE_H_
#define SIM_MAINTENANCE_TRASH_CHORE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/trash/trash_emptier.h"
#include "sim/maintenance/chore.h"

namespace jfs::sim {

// Users put directories into their trash. From the first one on, each master runs a
// trash::TrashEmptier. Violates if that deletes anything too early, by both the time of the
// cluster and its log time.
class TrashChore final : public Chore {
 public:
  using Chore::Chore;
  void Do(uint64_t call, Dice* dice) override;

 private:
  void RunEmptier(NodeId node);
  // Returns nothing if the process has ended meanwhile.
  std::optional<node::ClientReply> Submit(Process& process, trash::TrashEmptier::Call call);
  void CheckCommitted();

  uint64_t submitted_ = 0, checked_ = 0;
  struct Time {
    WallMillis wall;
    uint64_t log_millis = 0;
  };
  Time cluster_time_;
  std::map<std::string, uint64_t> waiting_;  // each Current, with the index that has made it
  std::map<std::string, Time> last_filled_;  // by the path of Current or of a checkpoint
};

}  // namespace jfs::sim

#endif  // SIM_MAINTENANCE_TRASH_CHORE_H_
