#ifndef CORE_BLOCKS_PIPELINE_H_
#define CORE_BLOCKS_PIPELINE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/blocks/block_token.h"
#include "core/blocks/open_block.h"
#include "core/blocks/packet.h"

// The connections of a write pipeline, as messages. net/hdfs/transfer has their encoding, which is
// HDFS's.
namespace jfs::blocks {

// Clients see one storage on each server. Its id is this, followed by the server's.
inline constexpr char kStorageIdPrefix[] = "DS-";

// What a client or another server asks for when it connects.
struct WriteOperation {
  WriteRequest request;
  BlockToken token;
  SumFormat sums;          // of the packets
  uint64_t size_hint = 0;  // how large the block may become
  size_t targets = 0;      // servers downstream
  bool forwarded = false;  // the packets come from another server
  // The id of the server that it is meant for. Empty if the sender does not say.
  std::string target_id = {};
  uint64_t client = 0;  // a hash of the writer's name

  // Returns whether the client may send its packets to each server of the pipeline by itself, as
  // HBase does. Nothing in its request tells that from a pipeline of one server.
  bool may_fan_out() const { return !forwarded && targets == 0; }
};

// The numbers are those of HDFS.
enum class AckStatus : uint8_t { kOk = 0, kError = 1, kChecksumError = 2, kRestart = 8 };

// The sequence of an Ack that ends with kRestart: that server leaves the pipeline as planned. A
// Java client waits 30 s for it if it is on its host or the only one, and otherwise replaces it.
inline constexpr int64_t kRestartSequence = -2;

struct Ack {
  int64_t sequence = 0;
  // Of the server that sends it, and of those downstream, up to the first that has failed.
  std::vector<AckStatus> replies;
};

// What a server hears from the one upstream after the last packet. Until then it keeps its replica.
enum class Verdict : uint8_t {
  kStored,   // the masters know the block's object
  kStoreIt,  // the replica upstream is corrupt. An Ack with one reply tells the result.
  kPending,  // the masters have the object's contents. kStored follows when the store has them.
};

// The connection to the next server. For one thread. After an error only the destructor is of use.
class Downstream {
 public:
  virtual ~Downstream() = default;
  // DeadlineExceeded if the server takes nothing. After other errors, it may have sent acks.
  virtual absl::Status Send(const Packet& packet) = 0;
  virtual absl::StatusOr<Ack> AwaitAck() = 0;
  // Returns whether the server has sent something, or has closed.
  virtual bool HasNews() = 0;
  virtual absl::Status SendVerdict(Verdict verdict) = 0;
  // Returns the "address:port" of the server.
  virtual const std::string& address() const = 0;
};

// The connection of the client or server that has sent an operation. For one thread.
class Upstream {
 public:
  virtual ~Upstream() = default;

  // Answer the operation. A refusal blames this server, unless Connect has failed: then it blames
  // the server that was at fault there, and the client goes on without that one.
  virtual absl::Status Accept() = 0;
  virtual void Refuse(const absl::Status& why) = 0;
  // Sends `request` to the first target of the operation, with the other targets and the same
  // token, and waits until all have accepted it. `timeout` limits each wait of the new connection,
  // which must be destroyed before this object.
  virtual absl::StatusOr<std::unique_ptr<Downstream>> Connect(const WriteRequest& request,
                                                              const SumFormat& sums,
                                                              Duration timeout) = 0;

  // Takes the next packet, if it has arrived completely. Its views are valid until AwaitMore. Its
  // checksums may be missing. Cancelled after Interrupt.
  virtual absl::StatusOr<bool> TakePacket(Packet* packet) = 0;
  // Waits until more has arrived, or with `or_downstream` until the connection from Connect has
  // news. Cancelled after Interrupt.
  virtual absl::Status AwaitMore(Duration timeout, bool or_downstream) = 0;
  virtual absl::Status SendAcks(std::span<const Ack> acks) = 0;
  virtual absl::StatusOr<Verdict> AwaitVerdict(Duration timeout) = 0;
  // Sends nothing more, and discards what arrives. Returns true once the other end has closed, and
  // false after `timeout`. Interrupt does not end this wait.
  virtual bool AwaitClose(Duration timeout) = 0;

  // Ends all present and later waits, also for the connection from Connect. Any thread may call it,
  // and it does not wait.
  virtual void Interrupt() = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_PIPELINE_H_
