#ifndef CORE_NODE_NODE_H_
#define CORE_NODE_NODE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/identity.h"
#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/kv/state_store.h"
#include "core/log/log.h"
#include "core/mirror/tablestore/reading/follower.h"
#include "core/node/file_leases.h"
#include "core/node/follower_reads.h"
#include "core/node/io.h"
#include "core/node/mirror_coordinator.h"
#include "core/ns/namespace.h"
#include "core/raft/raft.h"

// One master: it composes Raft, the log, the namespace and the calls of clients. It is pure, so the
// same object runs over real disks and sockets (server/) and in the simulator (sim/).
namespace jfs::node {

struct Config {
  // The caller sets raft.self, raft.initial_members, raft.joins and raft.address. The node reads
  // raft.incarnation from its disk.
  raft::Config raft;
  // log.identity.incarnation is a new random number. It is used only on an empty disk.
  log::Options log;
  // The disk has a copy, which may be older than what this master has promised to the others. Then
  // it counts only after they have admitted it again.
  bool disk_is_copy = false;
  // Set: the log of the cluster is in Tablestore, and there is no Raft (journal_node.h).
  std::optional<mirror::FollowLimits> journal;
  std::vector<std::string> namespaces = {"test"};  // created by the first leader
  ns::SetLimits limits;                            // replicated while this master leads
  // What must be equal on all masters (settings_agreement.h), besides `mirror`.
  ns::Settings settings;
  // The safeguards (settings_agreement.h) whose keys the file does not name. This master refuses a
  // cluster in which one of them is in force.
  std::set<std::string_view> unnamed_safeguards;
  std::map<std::string, std::string> ports;  // names of namespaces, by the settings of their ports
  size_t directory_cache_size = ns::Namespace::kDefaultCacheSize;
  // The caller of the leader's own commands. The roots of the namespaces belong to this user and
  // group.
  ns::Caller self = {"hdfs", {"supergroup"}, true, ""};

  uint64_t flush_after_log_bytes = uint64_t{64} << 20;
  // Limit for the segments of the log. raft.trailing_bytes counts only entries, and a segment may
  // hold very few: each start opens a new one.
  uint64_t max_log_bytes = UINT64_MAX;
  uint64_t batch_bytes = 256 << 10;  // of commands in one log entry
  uint32_t batch_commands = 128;
  uint64_t max_command_bytes = 1 << 20;
  // Limits for applying entries in one step. The entry that exceeds a limit is still applied.
  //
  // They are small: on a machine that gives the masters a tenth of a CPU, a step of 10 ms
  // takes 100 ms and more, and the others wait for an answer.
  uint32_t apply_entries_per_step = 256;
  uint32_t apply_commands_per_step = 64;
  uint64_t apply_bytes_per_step = 1 << 20;      // of log entries
  uint64_t apply_row_bytes_per_step = 1 << 20;  // of rows written: a short command may write much
  // Limit for answering reads in one step, counted in files and blocks of the answers. The other
  // reads wait for the next step, so that messages of peers do not wait for all of them.
  uint32_t read_rows_per_step = 2048;
  // A recursive permission check of more rows goes in slices of this size. At most
  // ns::SubtreeCheck::kMaxRowsInCommand.
  uint32_t subtree_rows_per_step = 256;
  // The leader refuses writes of a user who has this much in the retry cache. That takes about
  // 30,000 usual calls a second for ten minutes.
  uint64_t retry_cache_bytes_per_user = uint64_t{4} << 30;
  uint64_t snapshot_chunk_bytes = 1 << 20;
  uint32_t snapshot_chunks_in_flight = 4;
  Duration snapshot_retry = 2 * kSecond;     // without an answer from the follower
  Duration snapshot_timeout = 60 * kSecond;  // without progress: give up
  // A removed master ends after this time. Until then, clients learn the new set from it.
  Duration removal_delay = 10 * kSecond;
  Duration idle_watermark_delay = 200 * kMillisecond;
  Duration advance_interval = 5 * kSecond;
  Duration finish_deletes_interval = 5 * kMillisecond;
  uint32_t finish_deletes_rows = 1000;
  FileLeaseLimits file_leases;
  FollowerReadLimits follower_reads;
  MirrorConfig mirror;

  PlantedBugs bugs;

  void Reload(const LimitsReloaded& reloaded) {
    limits = reloaded.limits;
    settings = reloaded.settings;
  }
};

enum class Phase : uint8_t {
  kRecovering,  // reading the log
  kRunning,
  kInstalling,  // a snapshot is replacing the state
  kStateLost,   // follows and votes, and waits for a snapshot
  kStopped,     // fatal
};

struct NodeStatus {
  Phase phase = Phase::kRecovering;
  raft::Status raft;
  Incarnation incarnation;
  raft::Term applied_term;       // of entry raft.applied
  ns::Position position;         // of the applied state
  uint64_t state_hash = 0;       // at raft.applied
  bool serving = false;          // leader, ready, namespaces present
  bool observes = false;         // as a follower, it answers reads whenever its state allows
  bool rolled_back = false;      // as the leader, it knows that this is the cause of safe mode
  NodeId misconfigured;          // a new master that gets no vote, because of its configuration
  std::string misconfiguration;  // the setting in which it differs
  std::string disagreement;      // as the leader: in what the files of the voters differ; or empty
  bool superseded = false;       // see ns::AuthorityRecord
  bool unused = false;           // neither its state nor its log has ever had a file or directory
  raft::EntryId state_durable;   // persisted state
  uint64_t log_bytes = 0;
  uint64_t snapshots_sent = 0, snapshots_installed = 0;
  uint64_t commands_applied = 0, leader_reads = 0;
  uint64_t follower_reads = 0, follower_reads_refused = 0;
  uint64_t entries_persisted = 0, log_batches = 0;
  uint64_t batches_not_durable = 0;  // the log is still writing them
  std::string corruption;            // what the log found corrupt at start, or empty
  std::string state_corruption;      // why the state cannot be used; empty: it can

  // Returns whether the others rely on what is on this master's disk.
  bool counts() const {
    return phase == Phase::kRunning && raft.membership.formed() && !raft.recovering;
  }
  // Returns whether this master must set its disk aside and start again on an empty one, because it
  // has nothing to lose and keeps a recovered cluster from forming. It then stays down for
  // kYieldPause, so that it does not learn the old record from a master that has yet to yield.
  bool yields() const { return unused && raft.founder != NodeId{}; }
  static constexpr Duration kYieldPause = 3 * kSecond;
};

// MakeNode (factory.h) returns the implementation that a Config asks for. One caller at a time.
class Node {
 public:
  Node() = default;
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  virtual ~Node() = default;

  // Starts to recover the log. REQUIRES: this is the first call.
  [[nodiscard]] virtual Output Start(Micros now) = 0;

  // Performs one step and returns all effects. It takes the inputs in order, proposes the commands
  // among them as one batch, and applies committed entries up to a limit. `wall` is the wall clock;
  // a leader stamps commands with it.
  [[nodiscard]] virtual Output Step(Micros now, WallMillis wall, std::span<const Input> inputs) = 0;

  virtual bool LeaseValid(Micros now) const = 0;
  // Returns NodeStatus::serving. It is cheap, unlike status(): drivers ask for every call.
  virtual bool serving() const = 0;
  // Returns Raft's leader, or NodeId{} if none is known. It is as cheap.
  virtual NodeId leader() const { return {}; }
  NodeStatus status() const {
    NodeStatus result;
    ReadStatus(&result);
    return result;
  }
  // Does the same with the memory that `status` has already.
  virtual void ReadStatus(NodeStatus* status) const = 0;
  // Returns an empty status while the node recovers or installs a snapshot.
  virtual MirrorStatus mirror_status() const = 0;

  // Returns null while the node recovers or installs a snapshot. For status pages and oracles. Do
  // not keep the pointer across steps.
  virtual const ns::Namespace* state() const = 0;
  // Returns an entry of this node's log, or null if it is not in memory. For oracles.
  virtual const raft::Entry* entry(raft::LogIndex index) const = 0;
  // Returns the rows of state(). The store itself can have less.
  virtual const kv::View& rows() const = 0;
};

}  // namespace jfs::node

#endif  // CORE_NODE_NODE_H_
