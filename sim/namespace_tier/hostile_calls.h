#ifndef SIM_NAMESPACE_TIER_HOSTILE_CALLS_H_
#define SIM_NAMESPACE_TIER_HOSTILE_CALLS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/random.h"
#include "core/kv/memory_store.h"
#include "core/kv/view.h"
#include "core/ns/namespace.h"

// Calls for which the model has no answer.
namespace jfs::sim {

// Applies commands to a copy of `state`, whose last entry is at `index`: those of `next` with
// altered arguments, those of `earlier` out of turn, and administrative ones. Violates if one of
// them stops the master, has another effect after a restart, or lets a user make the rows
// inconsistent.
void TryHostileCommands(const kv::MemoryStore& state, uint64_t index, const ns::CommandBatch& next,
                        const std::vector<ns::Command>& earlier, PlantedBugs bugs, Random* random);

// Makes every kind of query about everything in `rows`, and ignores the answers. Returns the first
// error. `visit` gets each request.
absl::Status AskEverything(const ns::Namespace& state, const kv::View& rows,
                           const std::string& odd_path, Random* random,
                           const std::function<void(const ns::ReadRequest&)>& visit = nullptr);

}  // namespace jfs::sim

#endif  // SIM_NAMESPACE_TIER_HOSTILE_CALLS_H_
