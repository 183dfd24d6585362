#ifndef CORE_NODE_RAFT_CHANGE_TEXT_H_
#define CORE_NODE_RAFT_CHANGE_TEXT_H_

#include <string>

#include "absl/status/status.h"

#include "core/raft/raft.h"

namespace jfs::node {

// Returns the reason for an operator, or OK for kBegun. `status` is the leader's.
absl::Status ExplainChange(raft::ChangeOutcome outcome, const raft::Status& status);

// Returns a line for the log.
std::string DescribeConfiguration(const raft::Configuration& configuration);

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_CHANGE_TEXT_H_
