#ifndef SIM_ORACLE_SAME_ROWS_H_
#define SIM_ORACLE_SAME_ROWS_H_

#include <string>

#include "core/kv/memory_store.h"

namespace jfs::sim {

// Compares rows of two states. Names the first one that differs, or returns an empty text.
std::string FindDifference(const kv::MemoryStore::Map& expected, const kv::MemoryStore::Map& found);

}  // namespace jfs::sim

#endif  // SIM_ORACLE_SAME_ROWS_H_
