#ifndef SIM_NAMESPACE_TIER_BLOCK_INVENTORY_H_
#define SIM_NAMESPACE_TIER_BLOCK_INVENTORY_H_

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "sim/model/tree.h"

namespace jfs::sim {

// Checks what data servers are told about blocks against the model's trees: each block is found,
// each object is listed as used and none as garbage, and each file that waits for a block recovery
// is listed. `ask` answers a superuser's query, for which `page` rows are the limit.
void CheckBlockInventory(const std::vector<model::Tree>& roots, uint32_t page,
                         absl::FunctionRef<ns::Reply(ns::Query)> ask);

}  // namespace jfs::sim

#endif  // SIM_NAMESPACE_TIER_BLOCK_INVENTORY_H_
