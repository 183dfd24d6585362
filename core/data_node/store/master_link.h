#ifndef CORE_DATA_NODE_STORE_MASTER_LINK_H_
#define CORE_DATA_NODE_STORE_MASTER_LINK_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/authority.h"
#include "core/blocks/env.h"
#include "core/blocks/master_protocol.h"
#include "core/blocks/object_format.h"

namespace jfs::blocks {

// The way to the leader of the masters. Any thread may call it.
class Masters {
 public:
  virtual ~Masters() = default;
  // Waits for the response, but not much longer than the client of a data server would. A call is
  // executed at most once. FailedPrecondition if the masters refuse; the message is theirs.
  // Unavailable if none has answered in time; then nobody knows whether it was executed.
  virtual absl::StatusOr<MasterResponse> Call(const MasterRequest& request) = 0;
};

// Calls the masters in the name of one cluster. Any thread may call any function. The errors are
// those of Masters::Call.
class MasterLink {
 public:
  MasterLink(Env* env, Masters* masters)
      : masters_(masters), monitor_(env->NewMonitor()), reserving_(env->NewMonitor()) {}

  uint64_t cluster();
  void set_cluster(uint64_t cluster);

  // Returns the state that has answered last. To judge one answer, use its own source.
  MasterState last_master_state();

  // Makes a call whose response is a `Value`. `master_state` may be null.
  template <typename Value>
  absl::StatusOr<Value> Ask(MasterRequest::Call call, MasterState* master_state = nullptr) {
    absl::StatusOr<MasterResponse> response = Call(std::move(call), master_state);
    if (!response.ok()) return response.status();
    if (auto* value = std::get_if<Value>(&response->value)) return std::move(*value);
    return absl::InternalError("a master has sent the response of another call");
  }
  // Like Ask, but Aborted unless the present state of `cluster` has answered.
  template <typename Value>
  absl::StatusOr<Value> AskOf(const Owner& cluster, MasterRequest::Call call,
                              MasterState* master_state = nullptr) {
    MasterState answered;
    absl::StatusOr<Value> value = Ask<Value>(std::move(call), &answered);
    if (master_state != nullptr) *master_state = answered;
    const bool other =
        answered.cluster() != cluster || answered.cluster_mode.kind == ns::ClusterMode::Kind::kPast;
    if (value.ok() && other) return absl::AbortedError("other masters have answered");
    return value;
  }
  absl::Status Tell(MasterRequest::Call call) {
    return Ask<std::monostate>(std::move(call)).status();
  }
  absl::StatusOr<ns::BlockState> FindBlock(ns::InodeId file, ns::BlockId block,
                                           MasterState* master_state = nullptr) {
    return Ask<ns::BlockState>(ns::FindBlock{file, block}, master_state);
  }

  // See ns::FindExtent.
  absl::StatusOr<ns::BlockState> FindExtent(ns::InodeId file, ns::BlockId block, uint64_t stamp);
  // NotFound if its snapshot was deleted.
  absl::StatusOr<ns::Capture> FindCapture(ns::BlockId block, ns::SnapshotId snapshot,
                                          MasterState* master_state);
  // Returns whether what was written under `stamp` agrees with the bytes that a snapshot captured.
  // REQUIRES: `capture` came with `master_state`.
  absl::StatusOr<bool> IsWriterOf(const MasterState& master_state, const ns::Capture& capture,
                                  uint64_t stamp);
  // Returns whether the masters have handed out these generation stamps, and so know of every
  // truncation before them. MasterState::Owns also holds for a history that a rollback has undone.
  // Whoever takes the bytes of a later stamp without comparing them must ask this.
  absl::StatusOr<bool> AreOfHistory(const MasterState& master_state,
                                    const std::vector<uint64_t>& stamps);
  // Returns the captures of a block that are not stored yet.
  absl::StatusOr<std::vector<ns::Capture>> ListCapturesOf(ns::BlockId block);

  // Returns the verified contents of a pending object, or an empty text if it is not pending.
  absl::StatusOr<std::string> ReadPendingObject(const ObjectId& id);

  // Returns a number for a new object. No other object ever gets the same one. With `fresh`, it is
  // above all stamps that were handed out before this call.
  absl::StatusOr<uint64_t> TakeStamp(bool fresh = false);

 private:
  absl::StatusOr<MasterResponse> Call(MasterRequest::Call call, MasterState* master_state);

  Masters* const masters_;
  const std::unique_ptr<Monitor> monitor_;  // guards the next three
  MasterState last_master_state_;
  uint64_t cluster_ = 0;
  uint64_t attempts_ = 0;                     // to reserve stamps, that have ended
  const std::unique_ptr<Monitor> reserving_;  // guards all below, also during a call
  uint64_t next_stamp_ = 0, stamps_end_ = 0;
  absl::Status last_attempt_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_STORE_MASTER_LINK_H_
