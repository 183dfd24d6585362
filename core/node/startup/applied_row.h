#ifndef CORE_NODE_STARTUP_APPLIED_ROW_H_
#define CORE_NODE_STARTUP_APPLIED_ROW_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/raft/types.h"

namespace jfs::node {

// Key of the row that says up to which log entry the state goes. The row belongs to the node and
// sorts before all rows of the namespace. It is part of every batch that is written to the state
// store, so it is correct after any crash.
inline constexpr std::string_view kAppliedKey = std::string_view("\0applied", 8);

struct AppliedRow {
  raft::EntryId at;
  // The members of the cluster, as known when the row was written. This can include admissions
  // that come after `at`. A snapshot, or a state that lost its log, needs them.
  raft::Membership membership;
  friend bool operator==(const AppliedRow&, const AppliedRow&) = default;
};

std::string EncodeAppliedRow(const AppliedRow& row);
// Returns DataLoss if the bytes are not such a row, FailedPrecondition if a later version wrote
// them.
absl::StatusOr<AppliedRow> DecodeAppliedRow(std::string_view bytes);

// Returns nothing if `view` is empty, and DataLoss if it has rows but not this one.
absl::StatusOr<std::optional<AppliedRow>> ReadAppliedRow(const kv::View& view);

}  // namespace jfs::node

#endif  // CORE_NODE_STARTUP_APPLIED_ROW_H_
