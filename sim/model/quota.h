#ifndef SIM_MODEL_QUOTA_H_
#define SIM_MODEL_QUOTA_H_

#include <cstdint>
#include <optional>
#include <string>

#include "sim/model/tree.h"

// Quotas: limits on the names and the space below a directory (docs/reference/hdfs-semantics.md,
// "Quotas").
namespace jfs::sim::model {

struct Charge {
  int64_t names = 0;
  int64_t space = 0;  // bytes times replication
};
// Returns what the node, with everything below it, adds to quotas.
Charge ChargeOf(const Tree& node);

// Checks that the quotas allow to add `more` to `directory`. Throws the refusal of the nearest
// directory whose quota would be exceeded.
//
// Directories with at most `exempt` names in their path are not checked: something is moved below
// them, and was below them before.
void CheckQuota(const Tree& root, const Names& directory, Charge more,
                std::optional<size_t> exempt = std::nullopt);

// Returns a number of bytes as Hadoop writes it in messages: "100 B", "1.50 KB".
std::string BytesInWords(int64_t bytes);

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_QUOTA_H_
