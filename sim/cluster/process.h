#ifndef SIM_CLUSTER_PROCESS_H_
#define SIM_CLUSTER_PROCESS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "core/node/node.h"
#include "core/node/peer_wire.h"
#include "core/node/perform.h"
#include "sim/cluster/node_clock.h"
#include "sim/disk/virtual_disk.h"
#include "sim/master/master.h"
#include "sim/state/state_device.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

struct ProcessOptions {
  node::Config config;
  // Of the clusters of a run; machines of different ones have nothing in common.
  uint64_t generation = 0;
  // Not empty: each run of the process has one of these, as while a setting is being changed.
  std::vector<Duration> election_timeouts;
  DiskOptions disk;
  StateOptions state;
  // From the first input to the step that takes it together with what came since.
  Duration turn_low = 10;
  Duration turn_high = 200;
  // From the step that makes an answer to the moment it leaves.
  Duration reply_low = 5;
  Duration reply_high = 100;
  Ratio send_crash{1, 1000};  // of the steps that send something while the disk writes
  // A failed CHECK kills only this process, as it does in production; otherwise it ends the run.
  bool checks_are_crashes = false;
};

// Why a run of a process ended by itself.
struct Death {
  absl::Status status;        // the node's own verdict, or
  std::string check_failure;  // the text of a failed CHECK
  bool drained = false;
  bool injected = false;  // a crash ordered by a fault
};

// What a process gets from and gives to the world around it.
class ProcessHost {
 public:
  virtual ~ProcessHost() = default;
  virtual void SendToPeer(NodeId from, node::SendPayload payload) = 0;
  // After every step, before anything of `output` has left.
  virtual void Stepped(NodeId node, const Master& master, const node::Output& output) = 0;
  // One call of the mirror's. `alive`: its process has not ended.
  virtual void CallMirror(NodeId node, uint64_t run, node::CallMirror call) = 0;
  // An answer leaves the process, after the last look at the lease.
  virtual void Answered(NodeId node, uint64_t run, node::ClientReply reply) = 0;
  // Whether the node's disk may now lose what it has promised without leaving a trace.
  virtual bool MayForget(NodeId node) const = 0;
  // The process has ended by itself and is already gone.
  virtual void Died(NodeId node, Death death) = 0;
};

// Which of a machine's disks: the log and the state may lie on two.
enum class DisksLost : uint8_t { kBoth, kLog, kState };

// One machine: its disks and clocks, which outlive the process, and the process on it, a thin
// driver around a master like the one in server/.
class Process {
 public:
  Process(World* world, Probes* probes, NodeId node, ProcessOptions options, NodeClock clock,
          ProcessHost* host);

  // REQUIRES: not running.
  void Start();
  // As kill -9 together with a power failure: what is not durable may be lost. No-op if not
  // running.
  void Kill();
  // The process stands still; time, network and disks go on.
  void PauseUntil(Micros until);
  void ResumeNow();
  // These disks are new and empty. REQUIRES: not running.
  void LoseDisks(DisksLost lost);

  // An operator copies both disks, and puts the last copy back. REQUIRES: not running.
  void CopyDisks();
  void PutCopyBack();
  bool has_copy() const { return copy_.has_value(); }
  // The copy belongs to a cluster that is no more.
  void ForgetCopy() { copy_.reset(); }

  // What `nameraft-master --rescue` does: prepares the disks for a new cluster. REQUIRES: not
  // running.
  void Rescue();

  // Lost if the process is not running.
  void Take(node::Input input);

  bool running() const { return master_ != nullptr; }
  bool paused() const { return world_->now() < paused_until_; }
  // Counts starts; a call handle means nothing to another run.
  uint64_t run() const { return run_; }
  NodeId id() const { return id_; }
  // REQUIRES: running.
  const Master& master() const { return *master_; }
  const node::NodeStatus& status() const { return master_->status(); }
  // REQUIRES: it runs today's version.
  const node::Node& node() const { return *master_->current(); }
  // Returns how it opens a connection, without the hash of a configuration.
  node::PeerHello HelloTo(NodeId to, node::Lane lane) const;
  std::string name() const;  // in the trace
  Micros LocalNow() const { return clock_.Local(world_->now()); }
  NodeClock& clock() { return clock_; }
  VirtualDisk& disk() { return disk_; }
  const VirtualDisk& disk() const { return disk_; }
  StateDevice& state() { return state_; }
  const StateDevice& state() const { return state_; }
  const node::Config& config() const { return options_.config; }
  // For the next start.
  void Configure(const node::MirrorConfig& mirror) { options_.config.mirror = mirror; }
  void Configure(const node::Config& config) { options_.config = config; }
  void ConfigureToJoin() { options_.config.raft.joins = true; }
  void Install(MasterFactory version) { version_ = version; }

 private:
  void ScheduleTurn(Duration delay);
  void AtEndOfPause();
  void Iterate();
  void Perform(node::Output&& output);
  // Sometimes pauses the process at one of the effects, and takes those from there on out of
  // `output`.
  void PauseAmidEffects(node::Output* output);
  // What node::Perform calls.
  friend void node::Perform<Process>(node::Output output, Process* driver);
  void Report(const std::vector<Event>& events);
  void Fail(absl::Status fatal) { End(Death{.status = std::move(fatal)}); }
  void Send(node::SendPayload payload);
  void StartWrites(const std::vector<log::DiskRequest>& requests);
  void StartJobs(const std::vector<node::Job>& jobs);
  void Call(node::CallMirror call) { host_->CallMirror(id_, run_, std::move(call)); }
  void Answer(std::vector<node::ClientReply> replies);
  void EndDrained() { End(Death{.drained = true}); }
  void WakeAt(Micros local_deadline);
  void Reply(node::ClientReply reply);
  void LeaveReply(node::ClientReply reply);
  void End(Death death);
  template <typename F>
  bool Guarded(F&& f);

  World* world_;
  Probes* probes_;
  NodeId id_;
  ProcessOptions options_;
  NodeClock clock_;
  ProcessHost* host_;
  VirtualDisk disk_;
  StateDevice state_;

  struct Copy {
    VirtualDisk::Files log;
    kv::MemoryStore::Map state;
  };
  std::optional<Copy> copy_;
  bool disk_is_copy_ = false;  // and the others have not admitted it yet

  MasterFactory version_ = &MakeCurrentMaster;
  std::unique_ptr<Master> master_;
  uint64_t run_ = 0;
  uint64_t turns_ = 0;
  bool sent_ = false;  // something to a peer, in this step
  bool turn_scheduled_ = false;
  Micros paused_until_;
  uint64_t pauses_ = 0;  // a wait for the end of one is void after another has begun or ended
  std::optional<node::Output> held_output_;
  std::vector<node::ClientReply> held_replies_;
  Micros tick_deadline_ = kNever;   // local
  Micros tick_armed_for_ = kNever;  // real; kNever: none
  uint64_t tick_generation_ = 0;
  std::vector<node::Input> inbox_;
  std::vector<node::Input> turn_inputs_;  // a member only to reuse its memory
};

}  // namespace jfs::sim

#endif  // SIM_CLUSTER_PROCESS_H_
