#ifndef CORE_RAFT_TESTING_SCENARIO_HARNESS_H_
#define CORE_RAFT_TESTING_SCENARIO_HARNESS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/raft/raft.h"

// A few peers that do only what a scenario file tells them. No message is delivered, no write
// becomes durable and no timer runs unless a command says so. Commands (N, M: nodes):
//
//   cluster K [OPTION=VALUE ..]   K peers that have formed a cluster. Options: append-bytes,
//                                 cached-bytes, in-flight-messages, slow-disk-ms,
//                                 snapshot-pin-bytes, spare-append-ms, trailing-bytes,
//                                 uncommitted-bytes, unstable-bytes (fields of Config)
//   blank K [OPTION=VALUE ..]     K peers that have not formed a cluster
//   log N 1 1 2 ..                before the start: N's durable log has entries of these terms
//   election-timeout N MS         election timeout of N, from its next start
//   start                         starts all nodes that are down
//   elapse MS                     time passes, but no timer runs yet
//   tick N                        N looks at its timers
//   campaign N                    N's election timer runs out; time passes as far as needed
//   elect N                       campaign, then all messages are delivered
//   deliver                       delivers messages until none is left
//   deliver N->M [COUNT]          delivers the oldest messages from N to M, or all
//   drop [N->M]                   removes messages
//   duplicate [N->M]              sends these messages again
//   reorder                       reverses the order of all messages
//   durable N [COUNT]             the oldest orders of N, or all, reach the disk
//   disks auto|manual             whether orders are durable at once; "auto" at the start
//   propose N ID [BYTES]          proposes a command of this size
//   read N ID lease|confirm       asks for a read
//   transfer N M                  asks N to hand leadership to M
//   gone N M                      tells N that the process of M has ended
//   disk-space N low|ok           reports the free space on N's disk
//   crash N                       stops N; what is not durable is lost
//   restart N [corrupt|copied]    starts N; "corrupt" means that its log reports rot, and "copied"
//                                 that its disk is known to have a copy
//   copy N                        remembers what is on N's disk
//   put-back N                    stops N, and gives it what copy has remembered
//   lose-state N                  N's state is gone, its log is not
//   lacks-state N M               N hears that M has lost its state
//   bring N                       a new cluster will begin with the entries of N's log
//   wipe N                        stops N and gives it an empty disk
//   rot N COUNT                   stops N and removes the last entries from its disk
//   flush N                       N's state is durable as far as it is applied
//   read-log N                    N gets the entries that it has asked for first
//   snapshot N M [fails|unheard]  the snapshot that N was asked to send is installed on M, or not;
//                                 "unheard" means that only its answer is lost
//   inject N M T I P C TERMS ..   delivers an append from N to M in term T: its previous entry is I
//                                 of term P, its commit index C, and its entries have these terms
//   isolate N                     messages from and to N are lost when they would be delivered
//   heal                          ends "isolate"
//   settle MS                     time passes with all timers and messages; prints nothing
//   show [N]                      prints role, term and log of one node or all
//   lease N                       prints whether N may answer a read by lease now
namespace jfs::raft {

class ScenarioHarness {
 public:
  // Plants `bugs` in every peer. `check_invariants` is that of Config.
  explicit ScenarioHarness(PlantedBugs bugs = {}, bool check_invariants = true);
  ~ScenarioHarness();

  // Runs one command. Returns what happened, one event a line. Throws std::runtime_error for an
  // unknown command or node.
  std::string Run(const std::string& command);

 private:
  struct Peer;

  void Build(const std::vector<std::string>& words, bool formed);
  void Start(Peer& peer, std::string_view disk);
  void Step(Peer& peer, const Input& input);
  void Absorb(Peer& peer, Output output);
  void Complete(Peer& peer, size_t count);
  void Deliver(size_t position);
  void DeliverAll();
  void Settle(Duration duration);
  void Show(const Peer& peer);
  Peer& At(const std::string& word);

  Micros now_;
  bool auto_disks_ = true;
  bool quiet_ = false;
  NodeId isolated_;
  Config config_;
  std::map<NodeId, std::unique_ptr<Peer>> peers_;
  std::deque<Message> messages_;
  std::string text_;
  uint64_t incarnations_ = 10;
};

// Runs a scenario and returns its text with the present results. Blocks are separated by empty
// lines. A line of dashes separates commands from their results. Lines that start with #
// are comments.
std::string ReplayScenario(const std::string& text, PlantedBugs bugs = {},
                           bool check_invariants = true);

}  // namespace jfs::raft

#endif  // CORE_RAFT_TESTING_SCENARIO_HARNESS_H_
