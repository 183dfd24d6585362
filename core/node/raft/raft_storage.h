#ifndef CORE_NODE_RAFT_RAFT_STORAGE_H_
#define CORE_NODE_RAFT_RAFT_STORAGE_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/log/log.h"
#include "core/node/node.h"

namespace jfs::node {

struct LogUsage {
  uint64_t bytes = 0;     // of the live segments
  raft::LogIndex excess;  // the entries up to here make the log exceed Config::max_log_bytes
};

// Raft's stable storage. Turns Raft's orders into log batches and the log's completions into Raft's
// inputs, and holds votes and acknowledgements back until what they promise is durable.
class RaftStorage {
 public:
  // What the caller must pass on to Raft, in this order.
  struct Completions {
    std::vector<raft::Durable> durable;  // call Release for each one first
    std::vector<raft::LogRead> reads;
    absl::Status error;  // fatal
  };

  // Takes the log of `recovery`, which has succeeded. Raft starts from `begin`. `config` must
  // outlive this object.
  RaftStorage(const Config& config, log::Recovery* recovery, const raft::Recovered& begin);

  // These add their disk requests to `out`.
  Completions Persist(Micros now, const raft::Persist& order, Output* out);
  Completions Read(const raft::ReadLog& order, Output* out);
  Completions Compact(raft::EntryId through, Output* out);
  Completions OnDiskDone(const log::DiskCompletion& completion, Output* out);
  // Restarts the log after `base` (Startup::reset_log_to). REQUIRES: nothing was persisted yet.
  Completions Reset(raft::EntryId base, Output* out);
  // Covers the last batch with a watermark. Call it at watermark_due().
  Completions WriteWatermark(Micros now, Output* out);
  Micros watermark_due() const;

  // Both return the messages that may leave now, oldest first. Hold keeps `messages` until the
  // order `after` is released.
  std::vector<raft::Message> Hold(raft::PersistToken after, std::vector<raft::Message> messages);
  std::vector<raft::Message> Release(raft::PersistToken durable);

  LogUsage usage() const;
  // Fills in the fields about the log.
  void ReadStatus(NodeStatus* status) const;

 private:
  struct PendingBatch {
    uint64_t token = 0;
    std::optional<raft::Durable> durable;  // unset: Raft did not order it
  };
  struct HeldMessages {
    raft::PersistToken after;
    std::vector<raft::Message> messages;
  };

  Completions Append(log::Batch batch, std::optional<raft::Durable> durable, Output* out);
  Completions Translate(log::LogOutput output, Output* out);

  const Config& config_;
  const Incarnation incarnation_;
  const std::string corruption_;  // what the recovery found
  // A corrupt log is repaired by Reset if the state has all that it lost, and otherwise by Raft.
  const bool reset_repairs_;
  bool awaits_repair_;
  const std::string initial_hard_state_;  // encoded
  const std::unique_ptr<log::Log> log_;

  uint64_t last_token_ = 0;
  std::deque<PendingBatch> pending_;
  Micros last_append_;
  raft::PersistToken released_;
  std::deque<HeldMessages> held_;
  uint64_t entries_persisted_ = 0, batches_ = 0;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_RAFT_STORAGE_H_
