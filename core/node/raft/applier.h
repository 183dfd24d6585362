#ifndef CORE_NODE_RAFT_APPLIER_H_
#define CORE_NODE_RAFT_APPLIER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/node/calls.h"
#include "core/node/node.h"
#include "core/node/startup/applied_row.h"

namespace jfs::node {

// Returns `status` with "`action`: " before its message.
absl::Status Annotate(std::string_view action, const absl::Status& status);

// The replicated state machine: the namespace in its store, and how much of the log it includes.
//
// DataLoss from any function means that the state is corrupt. After an error of ApplyCommitted the
// memory may be ahead of the store, so the state must not be used again.
class Applier {
 public:
  // `config` must outlive this object.
  Applier(const Config& config, kv::StateStore* store) : config_(config), store_(store) {}

  // Loads the namespace and returns how far the state goes, or nothing if the store is empty.
  absl::StatusOr<std::optional<AppliedRow>> Open();
  void Close() { namespace_.reset(); }
  void ReplaceStore(kv::StateStore* store) { store_ = store; }

  // Continues after `row`, with the log that Raft starts from.
  absl::Status Start(const AppliedRow& row, const raft::Recovered& begin);
  // Continues after `row`, where an installed snapshot ends.
  void SkipTo(const AppliedRow& row);
  // Returns FailedPrecondition if the configuration contradicts the state, and warns about settings
  // that are out of date. REQUIRES: state().
  absl::Status CheckConfig(Output* out);

  // REQUIRES: `range` begins at commit_end().
  void Commit(raft::IndexRange range);
  bool has_backlog() const { return applied_.index + 1 < commit_end_; }
  // Applies committed entries in one write, and answers their calls. The batch is limited, so that
  // a follower that catches up still handles heartbeats. REQUIRES: state() and has_backlog().
  absl::Status ApplyCommitted(absl::FunctionRef<const raft::Entry*(raft::LogIndex)> entry_at,
                              const raft::Membership& membership, Calls* calls, Output* out);

  // Returns whether the cluster recovers from a mirror. REQUIRES: state().
  bool InRecovery() const;

  // See ns::Namespace::TakeChanges. REQUIRES: state().
  ns::ChangedDirectories TakeChanges(bool watch) { return namespace_->TakeChanges(watch); }

  const ns::Namespace* state() const { return namespace_.get(); }  // null unless open
  const kv::View& rows() const { return *store_; }
  raft::EntryId applied() const { return applied_; }
  const AppliedRow& row() const { return row_; }             // as last written
  raft::LogIndex commit_end() const { return commit_end_; }  // first index not known as committed
  uint64_t commands_applied() const { return commands_applied_; }

 private:
  // An old state may predate a decision about the mirror or the renaming of a namespace, so
  // those checks wait until everything that was in the log at the start is applied.
  bool caught_up() const { return applied_.index >= log_end_at_start_; }
  absl::Status CheckAgainstState() const;
  void WarnOfFormerNames(Output* out);

  const Config& config_;
  kv::StateStore* store_;
  std::unique_ptr<ns::Namespace> namespace_;
  raft::EntryId applied_;
  AppliedRow row_;
  raft::LogIndex commit_end_;
  raft::LogIndex log_end_at_start_;
  bool warned_of_names_ = false;
  kv::WriteBatch batch_;  // a member only to reuse its memory
  uint64_t commands_applied_ = 0;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_APPLIER_H_
