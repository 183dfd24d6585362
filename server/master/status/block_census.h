#ifndef SERVER_MASTER_STATUS_BLOCK_CENSUS_H_
#define SERVER_MASTER_STATUS_BLOCK_CENSUS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/kv/view.h"

namespace jfs::master {

// Counts the blocks of all files, and the objects that wait to be deleted, for which the state has
// no totals. It reads a few rows at a time, so the counts of a large tree lag behind.
class BlockCensus {
 public:
  static constexpr int kRowsPerStep = 2'000;

  struct Counts {
    uint64_t blocks = 0, dead_objects = 0;
    uint64_t kept_objects = 0;  // that only snapshots need
  };

  // Does nothing if a whole pass has seen this `version` of the rows.
  void Step(const kv::View& rows, uint64_t version);
  // Those of the last pass, or during the first one what it has found so far.
  Counts counts() const { return last_.value_or(running_); }

 private:
  std::optional<Counts> last_;
  Counts running_;
  uint64_t version_ = 0;  // at the start of the pass
  std::string next_;      // key; empty between passes
};

}  // namespace jfs::master

#endif  // SERVER_MASTER_STATUS_BLOCK_CENSUS_H_
