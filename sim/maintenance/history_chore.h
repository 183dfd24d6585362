#ifndef SIM_MAINTENANCE_HISTORY_CHORE_H_
#define SIM_MAINTENANCE_HISTORY_CHORE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"

#include "core/history/path_history.h"
#include "core/kv/view.h"
#include "sim/maintenance/chore.h"

namespace jfs::sim {

// Reads what `-history` and `-undelete` read about a path that has changed lately, while the leader
// goes on with the mirror. Violates if the events or the deleted rows differ from the model's.
class HistoryChore final : public Chore {
 public:
  using Chore::Chore;
  void Do(uint64_t call, Dice* dice) override;

 private:
  std::string ChoosePath(Dice* dice) const;
  mirror::StoreOutcome Ask(const mirror::StoreRequest& request, Dice* dice);
  absl::Status Inquire(const history::KeptJournal& journal, const std::string& path);
  // Returns what the model has at `path` after the entry with this index.
  std::optional<ns::FileStatus> FindAt(uint64_t index, const std::string& path) const;
  void CheckDeleted(const kv::View& rows, const std::string& key, const std::string& path,
                    uint64_t index) const;

  uint64_t requests_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_MAINTENANCE_HISTORY_CHORE_H_
