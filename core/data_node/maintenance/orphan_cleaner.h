#ifndef CORE_DATA_NODE_MAINTENANCE_ORPHAN_CLEANER_H_
#define CORE_DATA_NODE_MAINTENANCE_ORPHAN_CLEANER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/data_node/context/context.h"
#include "core/data_node/maintenance/orphan_search.h"

namespace jfs::blocks {

// Looks for orphans (orphan_search.h), says how many there are, and deletes them if that is wanted.
class OrphanCleaner {
 public:
  explicit OrphanCleaner(const Context& context)
      : context_(context), monitor_(context.env->NewMonitor()) {}

  // Carries some of the findings in one cluster over to another process.
  struct Saved {
    Owner cluster;
    std::string* findings = nullptr;
  };
  // Searches a volume once, and deletes what the search before found, too. For one caller at a
  // time. Aborted if `saved` belongs to another cluster than the masters.
  absl::Status Clean(Volume* volume, const std::optional<Saved>& saved = std::nullopt);
  // Forgets what it has found in all other volumes.
  void KeepOnly(const std::vector<uint32_t>& volumes);

  // What the last complete searches have found, in all volumes together. Any thread may ask.
  struct Totals {
    uint64_t orphans = 0, bytes = 0, foreign = 0;
  };
  Totals totals();

 private:
  absl::StatusOr<OrphanSearch::Result> Search(const Volume& volume,
                                              const OrphanSearch::Options& options);

  // Takes those out of *useless that a retained moment may need.
  void SpareRetained(uint32_t volume, const MasterState& master_state,
                     const OrphanSearch::Result& result, std::vector<ObjectId>* useless);

  const Context& context_;
  const std::unique_ptr<Monitor> monitor_;         // guards the next one
  std::map<uint32_t, OrphanSearch::Result> last_;  // by volume
  // By volume, when each orphan of an earlier cluster was first found.
  std::map<uint32_t, std::map<ObjectId, ns::Position>> first_found_;
  Owner cluster_;  // whose positions both maps have
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_MAINTENANCE_ORPHAN_CLEANER_H_
