#ifndef CORE_NS_RECOVERY_RECOVERY_H_
#define CORE_NS_RECOVERY_RECOVERY_H_

#include <optional>

#include "absl/status/statusor.h"

#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/recovery_record.h"
#include "core/ns/tree/state.h"

// Loads the state of a sealed mirror into an empty store (docs/internals/formats/state.md,
// "Recovery"). If something is wrong with the mirror's rows, the recovery fails on all nodes alike.
// A status is a read error or corruption of this node's own rows, and is terminal.
namespace jfs::ns {

// Returns what a store under recovery answers to a command. This comes before all other checks.
// Returns nothing if the command must be executed.
std::optional<Reply> AnswerUnderRecovery(const State& state, const Operation& operation);
// Refuses reads until the tree is complete.
std::optional<Reply> RefuseReadUnderRecovery(const RecoveryRecord& recovery);

// Execute the commands of a recovery. A command that comes at the wrong time is refused with
// kRecoveryNotPossible. The reply is kOk also if there was nothing to do, or if the recovery has
// just failed: see State::recovery.
absl::StatusOr<Reply> Recover(Transaction* tx, const BeginRecovery& op);
absl::StatusOr<Reply> Recover(Transaction* tx, const LoadRows& op);
absl::StatusOr<Reply> Recover(Transaction* tx, const FinishRecovery& op);
absl::StatusOr<Reply> Recover(Transaction* tx, const ClaimRecovered& op);
// Begins the next lineage. Refused under recovery, and after the last lineage.
absl::StatusOr<Reply> Recover(Transaction* tx, const BeginLineage& op);

}  // namespace jfs::ns

#endif  // CORE_NS_RECOVERY_RECOVERY_H_
