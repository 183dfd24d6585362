#ifndef SIM_OPERATOR_TIER_PROMISES_H_
#define SIM_OPERATOR_TIER_PROMISES_H_

#include <optional>
#include <string>
#include <vector>

#include "sim/operator_tier/runbook.h"
#include "sim/operator_tier/users.h"

namespace jfs::sim {

// A state to which the operator was promised a way back: a backup, or a retained moment.
struct WayBack {
  FileRecords files;
  Micros until;
  std::optional<Runbook::Backup> backup = {};
  Runbook::Mirror* mirror = nullptr;
  ns::Position position = {};
  WallMillis time = {};
  // The mirror has lost the next change, so it cannot know that `time` came before that.
  bool precedes_gap = false;
};

// The record of which bytes are owed to users, backups and retained moments, and until when. Most
// of these promises are never used, so it looks for their bytes directly, and at each deletion of
// an object or a replica. It takes nothing from the masters.
class Promises {
 public:
  // `live` are the files of production's users.
  Promises(const World* world, BlockStore* store, const FileRecords* live);
  Promises(const Promises&) = delete;
  Promises& operator=(const Promises&) = delete;

  // The bytes of open files may be on these data servers instead. Call it before the first promise.
  void Watch(Rack* rack);
  std::vector<WayBack>& all() { return ways_; }
  const std::vector<WayBack>& all() const { return ways_; }
  // While production goes back, the users' record is ahead of it.
  void set_going_back(bool going_back) { going_back_ = going_back; }
  // The mirror is replaced.
  void ForgetMoments();

  // Throws a Violation if bytes are gone. With `deleted`, it checks only what that object had.
  void Check(const std::string* deleted = nullptr) const;
  // Returns how many of a block's first bytes the store has, or has yet to get from the masters.
  size_t CountStored(const std::string& bytes) const;
  // For a file that a forced recovery has cut short, once its servers are back. Each must still
  // have the synced bytes, unless its disk has lost them.
  static void CheckQuarantined(const std::string& path, const FileRecord& file);

 private:
  bool IsStoredOrStaged(const std::string& bytes) const;
  void CheckRemoval(const DataServer& server, const std::string& replica,
                    const FileRecords& files) const;

  const World* const world_;
  const BlockStore* const store_;
  const FileRecords* const live_;
  const Rack* rack_ = nullptr;
  bool going_back_ = false;
  std::vector<WayBack> ways_;
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_PROMISES_H_
