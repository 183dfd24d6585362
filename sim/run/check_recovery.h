#ifndef SIM_RUN_CHECK_RECOVERY_H_
#define SIM_RUN_CHECK_RECOVERY_H_

#include <cstdint>

#include "sim/run/generation.h"

// Oracles for a cluster that has loaded the mirror of a lost one. Each can throw a Violation.
namespace jfs::sim {

// The recovered rows must be exactly those of the reported position. Everything that was reported
// as mirrored must be there.
void CheckRecovered(const Generation& racer, const Generation& lost, const BlockStore& store,
                    Probes* probes);

// `last` is the sequence that was recovered.
void CheckNothingMirroredIsLost(uint64_t last, const Generation& lost);

void CompareRows(const char* oracle, const kv::MemoryStore::Map& expected,
                 const kv::MemoryStore::Map& found);

}  // namespace jfs::sim

#endif  // SIM_RUN_CHECK_RECOVERY_H_
