#ifndef CORE_RAFT_FORMATION_H_
#define CORE_RAFT_FORMATION_H_

#include <map>
#include <optional>
#include <vector>

#include "core/base/identity.h"
#include "core/raft/message.h"
#include "core/raft/types.h"

namespace jfs::raft {

// New masters know only the names in their configuration. They have to agree, once, on a record of
// the members: the node numbers and the incarnations of their disks.
//
//   1. Lock. A node locks a record when it has seen an incarnation of every initial member. It also
//      locks another member's record if that record names this node's own disk. A lock is durable
//      before any peer hears of it, and it never changes.
//   2. Form. A record is formed once a majority has locked it. Every other member must have locked
//      it, too, or have lost its disk. (Such a member announces another incarnation.)
//
// Two records cannot both be formed: each needs a majority, and a node locks only one in its life.
// So a disk that is lost between the steps never splits the cluster. The node comes back with
// another incarnation than the record has, and must be admitted.
//
// A cluster may begin with the entries of an earlier one, from a backup or from the only disk that
// is left. One member brings them, and the others have empty disks. The record then names the last
// of these entries as committed. So only a node that has all of them can lead. If two members bring
// entries, no record is locked, because only an operator can tell which ones count.
//
// One problem remains. A disk may be lost at the moment when some nodes have locked and others have
// not. Then the locked records can differ, and none gets a majority. Nothing was written yet, so
// the operator can empty the directories.
class Formation {
 public:
  // `initial_members` sorted; `self` among them. `brings`: the last of the entries that this node
  // brings; zeros: none.
  Formation(Member self, EntryId brings, std::vector<NodeId> initial_members);

  // Records what `from` has said. REQUIRES: hello.formed is empty.
  void Heard(const Member& from, const Hello& hello);

  // Returns the record to lock, or nothing while it cannot be chosen.
  std::optional<Membership> Lock() const;
  // Returns whether `locked`, this node's own durable lock, is formed.
  bool Formed(const Membership& locked) const;
  // Returns another member that brings entries, if this node does so, too. Else NodeId{}.
  NodeId Rival() const;
  // Returns the initial members that have not been heard yet.
  std::vector<NodeId> Missing() const;

 private:
  struct Peer {
    Incarnation incarnation;
    EntryId brings;
    Membership locked;
  };

  Member self_;
  EntryId brings_;
  std::vector<NodeId> initial_members_;
  std::map<NodeId, Peer> peers_;
};

// Returns whether `from` brings entries with which `own`, a locked or formed record, does not
// begin.
bool FoundsAnotherCluster(const Member& from, const Hello& hello, const Membership& own);

// Returns the record of these members. The cluster begins with the entries up to `first`. The
// cluster id is a hash of both, so every member computes the same one.
Membership MakeRecord(std::vector<Member> members, EntryId first = {});

}  // namespace jfs::raft

#endif  // CORE_RAFT_FORMATION_H_
