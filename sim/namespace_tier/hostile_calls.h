#ifndef SIM_NAMESPACE_TIER_HOSTILE_CALLS_H_
#define SIM_NAMESPACE_TIER_HOSTILE_CALLS_H_

#include <string>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/random.h"
#include "core/kv/view.h"
#include "core/ns/namespace.h"
#include "sim/namespace_tier/production.h"

// Calls for which the model has no answer.
namespace jfs::sim {

// Applies commands to a copy of `state`: those of `next` with altered arguments, those of `earlier`
// out of turn, and administrative ones. Violates if one of them stops the master, has another
// effect after a restart, or lets a user make the rows inconsistent.
void TryHostileCommands(const model::Production& state, const ns::CommandBatch& next,
                        const std::vector<ns::Command>& earlier, PlantedBugs bugs, Random* random);

// Applies earlier calls of data servers once more, to a copy of `state`. Violates unless the rows
// stay consistent.
void TryLateDuplicates(const model::Production& state, const std::vector<ns::Command>& earlier,
                       PlantedBugs bugs);

// Makes every kind of query about everything in `rows`, and ignores the answers. Returns the first
// error.
absl::Status AskEverything(const ns::Namespace& state, const kv::View& rows,
                           const std::string& odd_path, Random* random);

}  // namespace jfs::sim

#endif  // SIM_NAMESPACE_TIER_HOSTILE_CALLS_H_
