#ifndef CORE_DATA_NODE_PIPELINE_BLOCK_RECEIVER_H_
#define CORE_DATA_NODE_PIPELINE_BLOCK_RECEIVER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/blocks/pipeline.h"
#include "core/data_node/context/context.h"
#include "core/data_node/pipeline/replica_uploader.h"

namespace jfs::blocks {

// One server's part in a write pipeline. The order of its steps is the promise of a data server:
//   - A packet is acknowledged when this server and all downstream have its bytes in their files,
//     and durably if it asks for that. Only then do readers see them.
//   - The first server acknowledges the last packet when the block is in the store, and the masters
//     know its object. A small block that was not flushed may go to the masters instead, as a
//     pending object. So a closed file never depends on a data server.
//   - All keep their replicas until the store has the object. If the first one's is corrupt, the
//     next one stores the block.
//
// For one thread. The arguments must outlive it.
class BlockReceiver {
 public:
  // `server` is the id of this one. The claim has the replica, as `block`. `downstream` may be
  // null.
  BlockReceiver(const Context& context, const std::string& server, const WriteOperation& operation,
                ReplicaMap::Claim* claim, const OpenBlock& block, Volume* volume,
                Upstream* upstream, std::unique_ptr<Downstream> downstream);

  // Says that the replica replaces one which was waiting for the mirror, so it must wait, too.
  void InheritSync() { inherits_sync_ = true; }
  // Receives packets up to the last one, and ends the block. The operation has been accepted.
  absl::Status Receive();
  // Ends a block that has all its bytes already, and answers the operation.
  absl::Status Close();
  // If the block has ended with a pending object, this uploads it or waits for that, and removes
  // the replica. REQUIRES: the claim has been given back, so that no append waits.
  void SettlePendingObject();

 private:
  // A packet that waits for its acknowledgement.
  struct Pending {
    int64_t sequence = 0;
    uint64_t bytes = 0;  // of the block, with this packet
  };

  // Only the server that has stored it knows more than that there is one.
  struct PendingObject {
    Owner cluster = {};
    uint64_t stamp = 0;
    std::string contents = {};
  };

  absl::Status AwaitPacket(Packet* packet);
  // An idle writer must hear of a restart downstream before the next server restarts, too.
  absl::Status RelayRestart();
  absl::Status LeavePipeline();
  // Fails if the writer has outlived its cluster, so that no file would get its bytes.
  absl::Status CheckStillOpen();
  absl::Status AddToReplica(Packet packet);
  absl::Status WriteHeldBack();
  // Writes what is held back, and acknowledges it.
  absl::Status Flush();
  absl::Status Fail(int64_t sequence, AckStatus status, absl::Status why);
  void Forward(const Packet& packet);
  // Waits for the servers downstream, and puts their replies behind this one's, which is kOk. If a
  // server leaves the pipeline as planned, returns its notice instead.
  Ack Gather(int64_t sequence);
  // Keeps the writer from timing out while this server waits for a slow store.
  void SendHeartbeat();

  absl::Status EndBlock(int64_t sequence);
  absl::Status FollowVerdict();
  // Returns the place of this server among those of a fan-out writer, from 0.
  size_t FindRank();
  absl::Status AwaitOrStore();
  absl::Status Store();
  bool MayStorePending() const;
  // Returns false if the masters do not take the object.
  absl::StatusOr<bool> StorePendingObject();
  // Lets the next server store the block, if `failure` is about this replica.
  absl::Status Delegate(absl::Status failure);
  void DropReplicas();
  void SendVerdict(Verdict verdict);
  bool AwaitsMirror(const ReplicaMap::Claim& claim) const;

  const Context& context_;
  const std::string& server_;
  const WriteOperation& operation_;
  ReplicaMap::Claim* const claim_;
  Volume* const volume_;
  Upstream* const upstream_;
  const std::unique_ptr<Downstream> downstream_;
  bool downstream_lost_ = false;
  std::optional<Ack> restart_notice_;  // why it is lost, if that was planned
  bool synced_ = false;                // the writer has asked for that
  bool flushed_ = false;               // it has repeated the end of a packet
  bool inherits_sync_ = false;
  bool fans_out_ = true;  // as far as FindRank knows
  std::optional<PendingObject> pending_object_;
  ReplicaUploader uploader_;
  std::optional<Owner> confirmed_by_;  // a later cluster that has the block open, too
  std::optional<size_t> rank_;
  Micros last_ack_ = kNever;  // kNever until the operation has been accepted
  OpenBlock block_;

  // While the next packet is already here, writes and acknowledgements are held back. Then many
  // packets need only one system call of each kind.
  uint64_t written_ = 0;       // bytes of the block in the files
  uint64_t synced_bytes_ = 0;  // of the block, at its last sync on this connection
  uint64_t acked_bytes_ = 0;   // of the block
  Duration sending_time_ = 0;  // to the next server, since the last acks
  std::vector<Addition> additions_;
  std::vector<Pending> pending_;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_BLOCK_RECEIVER_H_
