#ifndef CORE_BLOCKS_MASTER_PROTOCOL_H_
#define CORE_BLOCKS_MASTER_PROTOCOL_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/time.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"

// The calls of a data server to the leader of the masters, except heartbeats, which go to all
// masters. docs/internals/formats/jindo-protocol.md describes the encoding.
namespace jfs::blocks {

// What a data server has of a block that is being recovered. When it reports, it has stopped the
// block's writer, and lets none begin again.
struct ReplicaReport {
  enum class State : uint8_t {
    // The server has not restarted since the writer last used it. So it has all acknowledged bytes;
    // without a replica, there are none.
    kComplete = 0,
    kRestarted = 1,  // the replica has all synced bytes, but may lack flushed ones
    kCorrupt = 2,    // only the first `bytes` bytes are intact
    kUnknown = 3,    // the server has restarted, and has no replica
  };
  ns::BlockId block = 0;
  uint64_t generation_stamp = 0;  // with which the block was listed
  State state = State::kUnknown;
  uint64_t bytes = 0;
  uint32_t failures = 0;  // attempts of this server to store the replica
  friend bool operator==(const ReplicaReport&, const ReplicaReport&) = default;
};

// Asks for work. A server polls about every second, and repeats its reports each time, because the
// leader keeps them only in memory.
struct Poll {
  std::string server;
  ns::InodeId after = 0;  // Tasks::next of the page before
  std::vector<ReplicaReport> replicas = {};
};

struct RecoveryTask {
  enum class Action : uint8_t {
    kReport = 0,  // stop the writer, and report the replica
    kStore = 1,   // store the replica, which has `bytes` bytes, and close the file
    kClose = 2,   // close the file with what is stored
  };
  ns::BlockState state;
  Action action = Action::kReport;
  uint64_t bytes = 0;
  bool forced = false;  // see ns::EndBlockRecovery
  friend bool operator==(const RecoveryTask&, const RecoveryTask&) = default;
};

// An object that a reader could not read.
struct Suspect {
  ns::InodeId file_id = 0;
  ns::BlockId block = 0;
  uint64_t stamp = 0;  // of the extent, if it was read in a snapshot; not encoded
  friend auto operator<=>(const Suspect&, const Suspect&) = default;
};

// A pending object whose own server seems to have given up.
struct OverdueObject {
  uint32_t volume = 0;
  ns::PendingObjectId id;

  static void Fields(auto& a, auto& self) { a(self.volume, self.id); }
  friend bool operator==(const OverdueObject&, const OverdueObject&) = default;
};

struct Tasks {
  std::vector<RecoveryTask> recoveries;
  ns::InodeId next = 0;  // 0: this is the last page
  // The volumes in which this server collects garbage and scrubs.
  std::vector<uint32_t> maintained = {};
  // An operator wants this cluster to own a volume that had so many owner markers then.
  struct Claim {
    uint32_t volume = 0, markers = 0;
    friend bool operator==(const Claim&, const Claim&) = default;
  };
  std::vector<Claim> claims = {};
  std::vector<Suspect> suspects = {};  // to check now

  enum class Order : uint8_t { kNone = 0, kDrain = 1, kResume = 2 };
  Order order = Order::kNone;  // of an operator; it holds until the next one, or a restart
  bool excluded = false;       // the server is to stay drained for as long as this is set
  uint32_t other_servers = 0;  // that take new replicas

  // Only a finalized cluster sets these two.
  bool takes_objects = false;               // StorePending has a chance
  std::vector<OverdueObject> uploads = {};  // in the maintained volumes
  friend bool operator==(const Tasks&, const Tasks&) = default;
};

// As ns::FindBlock, but the response has only those writers from which the leader has had a
// heartbeat within `period`. Release 0.4.0 refuses it.
struct FindLiveWriters {
  ns::InodeId file_id = 0;
  ns::BlockId block = 0;
  Duration period = 0;
};

// Returns whether an object is small enough to be fetched before its file is opened. A stream gets
// all of such a block with its first request, however little it reads.
inline bool IsPrefetched(const ns::Object& object) { return object.bytes <= (1 << 20); }

// Says that a client reads a small block that the server has not cached, or Prefetch::trigger.
// Release 0.4.0 refuses it.
struct PlanPrefetch {
  ns::InodeId file_id = 0;
  ns::BlockId block = 0;
  std::string server;
  uint64_t client = 0;        // a hash of its name
  uint64_t window_bytes = 0;  // the most that the server's cache should get ahead of it
};

struct Prefetch {
  std::vector<ns::BlockState> blocks = {};  // for the server's cache, the most urgent first
  ns::BlockId trigger = 0;                  // the server is to ask again when it is read; 0: none
  friend bool operator==(const Prefetch&, const Prefetch&) = default;
};

// A StoreBlock with contents. The leader refuses it beyond its budget, and then nothing has
// changed.
struct StorePending : ns::StoreBlock {
  uint64_t client = 0;  // a hash of the writer's name
};

struct MasterRequest {
  // The place of a call is its number on the wire.
  using Call =
      std::variant<ns::ListVolumes, ns::OpenVolume, ns::ReserveStamps, ns::StoreBlock,
                   ns::FindBlock, Poll, ns::EndBlockRecovery, ns::ListDeadObjects,
                   ns::ForgetObjects, ns::ListUsedObjects, ns::MarkBlock, ns::ListBlockFaults,
                   ns::Supersede, ns::HoldObjects, ns::DiscardObject, ns::ListCaptures,
                   ns::FindCapture, ns::StoreCapture, ns::FindExtent, FindLiveWriters, PlanPrefetch,
                   StorePending, ns::ReadPendingObject, ns::ConfirmUploads, ns::BeginAppend>;
  // The cluster that the server belongs to. Masters of another one refuse all calls but
  // ListVolumes. 0 is only good for ListVolumes and OpenVolume.
  uint64_t cluster = 0;
  Call call;
};

struct MasterResponse {
  using Value = std::variant<std::monostate, ns::VolumeList, ns::Volume, ns::NewStamps,
                             ns::BlockState, Tasks, ns::DeadObjects, ns::UsedObjects,
                             ns::BlockFaults, ns::Captures, Prefetch, ns::PendingObject>;
  ns::Position position;  // of the state that has answered
  Value value;
  ns::ClusterMode cluster_mode = {};  // of that state
  // The mirror knows all blocks that were opened with a stamp up to this one.
  uint64_t mirrored_stamp = UINT64_MAX;
  ns::Position oldest_retained = {UINT64_MAX};  // by a mirror in a bucket
  friend bool operator==(const MasterResponse&, const MasterResponse&) = default;
};

// Returns the name of the RPC method that carries a call, as in "storeBlock".
std::string_view MethodOf(const MasterRequest::Call& call);
// Returns whether some call has this method.
bool IsMasterMethod(std::string_view method);

std::string EncodeMasterRequest(const MasterRequest& request);
std::string EncodeMasterResponse(const MasterResponse& response);
// Return nothing if the bytes are not such a message, or come from a cluster that is older than
// ns::kVersion040.
std::optional<MasterRequest> DecodeMasterRequest(std::string_view bytes);
std::optional<MasterResponse> DecodeMasterResponse(std::string_view bytes);

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_MASTER_PROTOCOL_H_
