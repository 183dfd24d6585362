#ifndef SIM_NAMESPACE_TIER_STATE_DRILL_H_
#define SIM_NAMESPACE_TIER_STATE_DRILL_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"

#include "core/base/planted_bug.h"
#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/ns/namespace.h"
#include "sim/world/world.h"

namespace jfs::sim {

// Tries calls on copies of one state, under faults that would end a master. Each copy begins with
// an empty directory cache. The state stays as it is, so any tier can lend its own. All functions
// can throw a Violation.
class StateDrill {
 public:
  // `index` is that of the last entry in `rows`, or higher. The pointers must outlive the drill.
  StateDrill(World* world, const kv::MemoryStore* rows, uint64_t index, PlantedBugs bugs,
             Random* random)
      : world_(world), rows_(*rows), index_(index), bugs_(bugs), random_(random) {}

  // Each read of the state fails in turn, which must come back as an error.
  void FailReads(const ns::ReadRequest& read) const;
  void FailReads(const ns::CommandBatch& batch) const;
  // The same for a start, an upgrade, a recount, fsck, and some queries about what the state has.
  void FailReadsOfTools() const;

  // Corrupts one row, which fsck must notice. The other tools must cope with it, but a master that
  // serves `batch` or `read` may abort.
  void Corrupt(const ns::CommandBatch& batch, const ns::ReadRequest& read) const;

  // Whatever `batch` does, the rows must stay consistent. `what` names it in the violation.
  void ExpectHarmless(const ns::CommandBatch& batch, const std::string& what) const;

 private:
  std::unique_ptr<ns::Namespace> Open() const;
  // Applies an entry to a namespace of its own.
  absl::Status TryEntry(const kv::View& opened_from, const kv::View& view,
                        const ns::CommandBatch& batch, kv::WriteBatch* changes = nullptr) const;
  void FailReadsOfIndexing() const;

  World* const world_;
  const kv::MemoryStore& rows_;
  const uint64_t index_;
  const PlantedBugs bugs_;
  Random* const random_;
};

// Returns what a recount finds wrong, or "".
absl::StatusOr<std::string> Recount(const kv::View& view, uint64_t rows_per_step);

}  // namespace jfs::sim

#endif  // SIM_NAMESPACE_TIER_STATE_DRILL_H_
