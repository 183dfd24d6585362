#ifndef SIM_ORACLE_COMMITTED_HISTORY_H_
#define SIM_ORACLE_COMMITTED_HISTORY_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/identity.h"
#include "core/base/planted_bug.h"
#include "core/kv/memory_store.h"
#include "core/ns/namespace.h"
#include "core/raft/types.h"
#include "sim/model/reference_namespace.h"
#include "sim/world/probes.h"

namespace jfs::sim {

// Names one attempt of one call of one client. It travels in the caller's address, and so reaches
// the log.
using Attempt = std::string;

// Returns the rows of a state that a mirror holds.
kv::MemoryStore::Map MirroredOf(const kv::MemoryStore& store);

// The one sequence of entries on which all nodes must agree. The first node that commits an index
// defines its entry. Two implementations execute every entry. The oracle's own namespace takes one
// entry at a time, and gives the hash that every node's state must have at that index. The
// reference model gives the expected answers. Violations are thrown.
class CommittedHistory {
 public:
  struct Command {
    ns::Command command;
    ns::Reply reply;        // the answer of core/ns, equal to the model's
    bool repeated = false;  // a retry of a call that was executed before
    bool changed = false;   // the tree
  };
  struct Entry {
    raft::Term term;
    raft::Term committed_in;  // the term of the leader that committed it
    raft::EntryKind kind = raft::EntryKind::kNoop;
    uint64_t payload_hash = 0;
    uint64_t state_hash = 0;  // after it
    uint64_t sequence = 0;    // of the newest mutation, after this entry
    uint64_t version = 0;     // of the reference model, after this entry
    uint64_t chain = 0;       // of the outbox, which tells the branches of a history apart
    bool readable = false;    // it has a namespace, which no recovery is loading
    std::vector<Command> commands;
    WallMillis wall;              // of the commands
    uint64_t elapsed_millis = 0;  // that they add to the log time
    SharedBytes payload;
  };

  CommittedHistory(PlantedBugs bugs, Probes* probes);
  // For a cluster that starts from a copy of the disks. Both histories go on by themselves.
  CommittedHistory(const CommittedHistory& original);
  CommittedHistory& operator=(const CommittedHistory&) = delete;

  // A tool has rewritten the newest state, and must not have changed the tree. Or, in an empty
  // history, it has loaded these rows from a mirror.
  void AdoptRows(const kv::MemoryStore::Map& rows);
  // The disks were rolled back or copied, so a leader may enter safe mode by itself.
  void AllowRollback() { rolled_back_ = true; }

  // Takes an entry that `node`, which is in term `in`, has committed.
  void Observe(NodeId node, raft::Term in, const raft::Entry& entry);
  uint64_t last() const { return entries_.size(); }
  // REQUIRES: 1 <= index <= last().
  const Entry& at(uint64_t index) const { return entries_[index - 1]; }

  // Returns the newest committed one.
  const raft::Configuration& configuration() const { return configuration_; }

  // Checks the state of `node`, which has applied everything up to `index` and hashes to
  // `state_hash`.
  void CheckState(NodeId node, uint64_t index, uint64_t state_hash) const;
  // Returns the last index at which the cluster was older than ns::kVersion040, or 0.
  uint64_t last_old_entry() const { return last_old_entry_; }

  // Returns the reference model's answer as of `index`.
  model::Outcome Read(uint64_t index, const ns::ReadRequest& request) const;

  // Records that `attempt` was answered with "did not happen". It must never be committed.
  void MustNotHappen(const Attempt& attempt);

  // Returns what the newest state answers to a superuser.
  ns::Reply Query(ns::Query query) const;

  // From now on, `watcher` hears of every command that is no retry.
  using Watcher = std::function<void(const ns::Operation&, const ns::Reply&)>;
  void Watch(Watcher watcher) { watcher_ = std::move(watcher); }

  // This cluster recovers from the mirror of another one. `lost` is the history of that one and
  // must outlive this object.
  void RecoverFrom(const CommittedHistory* lost) {
    find_lost_ = [lost](const auto&) { return lost; };
  }
  // The same if several clusters have written mirrors.
  using Finder = std::function<const CommittedHistory*(const ns::BeginRecovery&)>;
  void RecoverFrom(Finder find_lost) { find_lost_ = std::move(find_lost); }
  // Returns whether this cluster has had that end of a mirror.
  bool HasMirrored(uint64_t sequence, uint64_t chain) const;
  // Returns the rows that a mirror holds as of a position. A cluster that recovers there must have
  // them. Violates if no entry ended there.
  kv::MemoryStore::Map MirroredRowsAt(uint64_t sequence) const;
  // Returns the mirrored rows of the newest state.
  kv::MemoryStore::Map MirroredRows() const;
  // Returns all its rows.
  const kv::MemoryStore::Map& rows() const { return store_->contents(); }
  const ns::Namespace& state() const { return *namespace_; }

  // Counts the rows again (ns::Fsck), walks through the whole tree, and compares it with the model.
  void CheckTree() const;

  const model::ReferenceNamespace& reference() const { return model_; }
  uint64_t mutations() const { return model_.sequence(); }

 private:
  void Execute(Entry& entry, const raft::Entry& source);
  void OpenNamespace();
  // Notes the newest state in its entry.
  void Describe(Entry* entry) const;
  void ExpectRecovered();
  // Returns the index of the entry that brought the state to `sequence`.
  uint64_t IndexOf(uint64_t sequence) const;
  void Compare(uint64_t index, const ns::Command& command, const ns::Reply& reply,
               const model::Outcome& outcome) const;
  // Counts the situations that the workload is meant to reach.
  void CountSituations(const ns::Command& command, const ns::Reply& reply,
                       const model::Outcome& outcome, bool changed) const;
  void CheckDirectory(ns::NamespaceId ns, const std::string& path, const model::Tree& tree) const;

  PlantedBugs bugs_;
  Probes* probes_;
  std::deque<Entry> entries_;
  raft::Configuration configuration_;
  std::unique_ptr<kv::MemoryStore> store_ = std::make_unique<kv::MemoryStore>();
  std::unique_ptr<ns::Namespace> namespace_;
  uint64_t last_old_entry_ = 0;
  model::ReferenceNamespace model_;
  Finder find_lost_;
  bool rolled_back_ = false;
  // From the last call of AdoptRows. The entries up to there cannot be applied again.
  kv::MemoryStore::Map adopted_;
  uint64_t adopted_at_ = 0;
  Watcher watcher_;
  std::map<ns::CallId, uint64_t> executed_;  // the index at which each call took effect
  std::set<Attempt> committed_attempts_;
  std::set<Attempt> refused_attempts_;
};

}  // namespace jfs::sim

#endif  // SIM_ORACLE_COMMITTED_HISTORY_H_
