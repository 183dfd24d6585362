#ifndef CORE_NODE_IO_H_
#define CORE_NODE_IO_H_

#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"

#include "core/base/bytes.h"
#include "core/base/event.h"
#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/kv/state_store.h"
#include "core/log/disk.h"
#include "core/mirror/io.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ots/retrying_call.h"
#include "core/raft/io.h"
#include "core/raft/reconfiguration.h"
#include "core/raft/types.h"

// Everything that goes into and comes out of one master. Effects that take time are *jobs* with
// tokens; the driver carries them out and answers each exactly once, unless the process dies first.
namespace jfs::node {

// Chosen by the driver, unique within one run of the process.
using CallHandle = StrongInt<struct CallHandleTag>;
// Chosen by the node, unique within one run of the process.
using JobToken = StrongInt<struct JobTokenTag>;

// Which connection to a peer a payload takes: votes and heartbeats never wait behind entries,
// nothing waits behind a snapshot.
enum class Lane : uint8_t { kControl = 0, kAppend = 1, kSnapshot = 2 };
inline constexpr int kLanes = 3;

// A snapshot is a set of files, as a checkpoint of the state store left them.
struct SnapshotFile {
  std::string name;  // plain, without '/'
  uint64_t bytes = 0;
  uint32_t crc32c = 0;
  friend bool operator==(const SnapshotFile&, const SnapshotFile&) = default;
};

// ---- Inputs ----

struct Tick {};

// A payload from a peer whose frame was whole (peer_wire.h). The payload itself may still be
// anything.
struct PeerPayload {
  NodeId from;
  SharedBytes payload;
  uint64_t feature_level = ns::kNewestVersion;  // from the hello of the connection
};

struct DiskDone {
  log::DiskCompletion completion;
};

// A mutating call. `command.operation` must not be one of those that only the leader proposes.
// Namespace 0 stands for one that the leader has not made yet, in reads as well: kNotReady.
struct ClientCommand {
  CallHandle call;
  ns::Command command;
};

// The clients of these commands have disconnected. Those that are not proposed yet are answered
// with kBusy and never take effect: by their turn, their paths may mean other files.
struct CancelCommands {
  std::set<CallHandle> calls;
};

struct ClientRead {
  CallHandle call;
  ns::ReadRequest request;
  // Set: the client has seen this position, and takes any answer that is not older. So a follower
  // may answer. Not set: the read is linearizable.
  ns::Position seen = {};
};

// The holders of open files are alive. Answered like a read that asks for nothing; kNotReady while
// the files of one of them are being taken away.
struct RenewLeases {
  CallHandle call;
  std::vector<std::string> holders;
};

// Answer to FlushState: what is now persisted, as read back from the persisted data.
struct StateFlushed {
  JobToken token;
  absl::Status status;
  raft::EntryId persisted;
};

// Answer to TakeCheckpoint. `at` is read from inside the checkpoint. DataLoss: the state is
// corrupt.
struct CheckpointTaken {
  JobToken token;
  absl::Status status;
  raft::EntryId at;
  std::vector<SnapshotFile> files;
};

// Answer to ReadCheckpoint: exactly the bytes asked for.
struct CheckpointRead {
  JobToken token;
  absl::Status status;
  SharedBytes data;
};

// Answer to PrepareStaging: how many bytes of each file asked for are already there from an earlier
// attempt.
struct StagingPrepared {
  JobToken token;
  absl::Status status;
  std::vector<uint64_t> have;
};

// Answer to WriteStaged (the data is in the file, not necessarily durable).
struct StagedWritten {
  JobToken token;
  absl::Status status;
};

// Answer to InstallStaged. OK: the state is now the snapshot's, durably; `store` replaces the one
// before. Not OK with store == nullptr: nothing changed (a checksum was wrong, the disk is full).
struct StagedInstalled {
  JobToken token;
  absl::Status status;
  kv::StateStore* store = nullptr;
};

// Answer to CallMirror.
struct MirrorAnswered {
  JobToken token;
  mirror::StoreOutcome outcome;
};

// The driver has tried to open the directory of the mirror. It tries until it succeeds.
struct MirrorIdentified {
  absl::Status status;
  std::string instance, site;  // if it is OK: see MirrorConfig
};

// The state store has failed in the background, although no call has failed yet. DataLoss: what it
// had stored is corrupt.
struct StoreFailed {
  absl::Status status;
};

// Free space on the disk crossed the threshold.
struct DiskSpace {
  bool low = false;
};

// The operator has changed Config::limits, and with them Config::settings.
struct LimitsReloaded {
  ns::SetLimits limits;
  ns::Settings settings;
};

// The process wants to end: hand leadership over. Output::drained turns true when it may.
struct Drain {};

// An operator wants another leader (NodeId{}: whoever is best).
struct TransferLeadership {
  NodeId to;
};

// An operator changes the set of masters. The answer is kReply once the change has begun or is
// refused for good, with ClientReply::change. Not for a master with Config::journal.
struct ChangeMasters {
  CallHandle call;
  raft::ChangeRequest request;
};

// Somebody outside the Raft group has seen this position of the cluster (rollback_guard.h).
struct PositionSeen {
  ns::Position position;
  std::string witness;      // for messages, as in "data server x"
  uint64_t last_stamp = 0;  // as in blocks::ObservedPosition
};

using Input =
    std::variant<Tick, PeerPayload, DiskDone, ClientCommand, ClientRead, RenewLeases, StateFlushed,
                 CheckpointTaken, CheckpointRead, StagingPrepared, StagedWritten, StagedInstalled,
                 StoreFailed, MirrorAnswered, DiskSpace, Drain, TransferLeadership, PositionSeen,
                 CancelCommands, ChangeMasters, LimitsReloaded, raft::PeerGone, MirrorIdentified>;

// ---- Outputs ----

struct SendPayload {
  NodeId to;
  Lane lane = Lane::kControl;
  SharedBytes payload;
};

// Make everything written to the state store so far survive a crash.
struct FlushState {
  JobToken token;
};
// Make an unchanging copy of the state, durable or not, under `checkpoint`, and read all of it
// back.
struct TakeCheckpoint {
  JobToken token;
  uint64_t checkpoint = 0;
};
struct ReadCheckpoint {
  JobToken token;
  uint64_t checkpoint = 0;
  std::string file;
  uint64_t offset = 0;
  uint64_t bytes = 0;
};
// No answer.
struct DropCheckpoint {
  uint64_t checkpoint = 0;
};
// A snapshot at `at` with these files is about to arrive: keep what fits of an earlier attempt at
// the same snapshot (same position and list), remove the rest.
struct PrepareStaging {
  JobToken token;
  raft::EntryId at;
  std::vector<SnapshotFile> files;
};
struct WriteStaged {
  JobToken token;
  std::string file;
  uint64_t offset = 0;
  SharedBytes data;
};
// Check sizes and checksums, make the staged files durable, and let them take the place of the
// state in one step that survives a crash at any moment either way. The node uses no state until
// answered.
struct InstallStaged {
  JobToken token;
};

// The state was found corrupt. Until a snapshot replaces it, each start must read all of it before
// it is used again. No answer.
struct DistrustState {};

using Job = std::variant<FlushState, TakeCheckpoint, ReadCheckpoint, DropCheckpoint, PrepareStaging,
                         WriteStaged, InstallStaged, DistrustState>;

// One logical call of the mirror's, to be carried out over the network. Calls are independent of
// each other and may end in any order.
struct CallMirror {
  JobToken token;
  mirror::StoreRequest request;
  ots::CallOptions options;
};

struct ClientReply {
  enum class Outcome : uint8_t {
    kReply,      // `reply` is the namespace's answer, success or refusal
    kNotLeader,  // did not happen here: ask `leader` (NodeId{}: unknown)
    kNotReady,   // did not happen: leader, but not yet able to serve; the same master again
    kBusy,       // did not happen: a budget, which `reply` may name, is used up; the same again
    kDiskLow,    // did not happen: a majority is short of disk space
    kUnknown,    // may or may not happen: leadership was lost under way
    kTooLarge,   // did not happen: the command exceeds the size limit
    // May or may not happen: no answer leaves before the mirror has what it tells
    // (MirrorConfig::wait), and the mirror is late. The same master again. The first argument of
    // `reply`, if there is one, says why.
    kNotMirrored,
  };
  CallHandle call;
  Outcome outcome = Outcome::kReply;
  NodeId leader;
  ns::Reply reply;
  // Where the answer stands in the log: a write's own entry and place in its batch, or what a read
  // was served at.
  raft::EntryId at;
  uint32_t ordinal = 0;
  // A read decided by the leader lease: check Node::LeaseValid with a fresh time when the answer
  // leaves, and answer kNotReady instead if it has lapsed.
  bool by_lease = false;
  // A read that was answered without the leader. It is as new as ClientRead::seen, or newer.
  bool by_follower = false;
  absl::Status change = {};  // why ChangeMasters is refused. Aborted: the revision is stale
  std::optional<ns::Ownership> ownership = {};  // after a command with Audit::kLineWithOwner
};

struct Output {
  std::vector<log::DiskRequest> disk;  // start in order
  std::vector<SendPayload> send;
  std::vector<Job> jobs;
  std::vector<CallMirror> mirror;
  std::vector<ClientReply> replies;
  std::vector<Event> events;
  // Not OK: this run of the process is over; nothing more may leave. The message says what, where
  // and what to do.
  absl::Status fatal;
  bool drained = false;       // also some time after this master was removed
  bool reconfigured = false;  // the set of masters has changed
  Micros next_deadline = kNever;
};

}  // namespace jfs::node

#endif  // CORE_NODE_IO_H_
