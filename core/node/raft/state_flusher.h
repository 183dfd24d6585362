#ifndef CORE_NODE_RAFT_STATE_FLUSHER_H_
#define CORE_NODE_RAFT_STATE_FLUSHER_H_

#include <cstdint>
#include <optional>

#include "core/node/node.h"
#include "core/node/raft/raft_storage.h"
#include "core/node/snapshot_sender.h"
#include "core/node/startup/applied_row.h"

namespace jfs::node {

// Decides when the state store is flushed, which lets Raft compact the log. At most one flush is in
// flight.
class StateFlusher {
 public:
  // Both must outlive this object.
  StateFlusher(const Config& config, JobTokens* tokens) : config_(config), tokens_(tokens) {}

  // The state on disk is `durable`: at the start, and after a snapshot.
  void Reset(const AppliedRow& durable);
  // One flush follows when the state has reached `index`, so that the next start need not apply the
  // same entries again.
  void FlushAt(raft::LogIndex index) { replay_end_ = index; }
  // The growth of the log is measured from this size on.
  void SetBaseline(LogUsage log) { baseline_bytes_ = log.bytes; }

  // Starts a flush of the state `written` if one is due.
  void MaybeFlush(const AppliedRow& written, LogUsage log, Output* out);
  // Forgets the flush in flight, which proves nothing about a state that replaces this one.
  void Cancel() { job_.reset(); }
  // Returns whether `token` is the flush in flight, and ends it.
  bool Finish(JobToken token);
  // Takes the result of the flush just finished. Returns what to tell Raft, if there is progress.
  std::optional<raft::StateDurable> OnFlushed(raft::EntryId persisted, raft::EntryId applied,
                                              LogUsage log);

  raft::EntryId durable() const { return durable_; }

 private:
  const Config& config_;
  JobTokens* const tokens_;
  std::optional<JobToken> job_;
  raft::EntryId durable_;
  uint64_t baseline_bytes_ = 0;
  raft::LogIndex replay_end_;
  raft::LogIndex excess_reported_;  // Raft was told to drop the entries up to here
  ClusterId durable_cluster_;       // that the durable state names
  ClusterId flushing_cluster_;      // the same, once the flush in flight is done
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_STATE_FLUSHER_H_
