#ifndef CORE_NODE_FOLLOWER_READS_H_
#define CORE_NODE_FOLLOWER_READS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/node/io.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/raft/types.h"

// What a follower needs to answer reads (docs/internals/decisions/0014-follower-reads.md).
namespace jfs::node {

struct FollowerReadLimits {
  Duration timeout = 500 * kMillisecond;  // how long a read may wait
  size_t waiting = 10'000;                // how many may wait
};

// Keeps the reads of a follower until its state has all that their clients have seen.
class FollowerReads {
 public:
  FollowerReads(FollowerReadLimits limits, PlantedBugs bugs) : limits_(limits), bugs_(bugs) {}

  // Returns false if too many reads wait already.
  bool Add(Micros now, const ClientRead& read);
  bool empty() const { return by_number_.empty(); }

  // Removes and returns a read that a state at `position` may answer, if there is one.
  std::optional<ClientRead> TakeReady(ns::Position position);
  // Remove the reads that have waited too long, or all. Return their calls.
  std::vector<CallHandle> TakeLate(Micros now);
  std::vector<CallHandle> TakeAll();

  // A leader without new entries names its commit index only with the next heartbeat. Returns
  // whether to ask it for one now. The pauses grow while the state stays at `position`.
  bool DecideToAsk(Micros now, ns::Position position);

  // Returns when one of the functions above has something new to say.
  Micros NextDeadline(Micros now, ns::Position position) const;

 private:
  struct Waiting {
    ClientRead read;
    Micros deadline;
  };
  using ByNumber = std::map<uint64_t, Waiting>;

  ClientRead Remove(ByNumber::iterator at);
  bool HasReady(ns::Position position) const;
  Micros AskDue(ns::Position position) const;

  const FollowerReadLimits limits_;
  const PlantedBugs bugs_;
  uint64_t last_number_ = 0;
  ByNumber by_number_;  // in the order of arrival, and so of the deadlines
  std::set<std::pair<ns::Position, uint64_t>> by_position_;
  Micros asked_at_;
  ns::Position asked_with_;
  Duration ask_pause_ = 0;
};

// Finds out how old the state of a follower is: when did a leader last name a commit index that
// this master has applied by now? That covers a master that is cut off, and one that is behind.
class StateAge {
 public:
  void HearCommit(Micros now, raft::LogIndex commit);
  // A heartbeat names no more than this master has. From now on, it counts as at least `commit`.
  void RaiseCommit(raft::LogIndex commit);
  void NoteApplied(raft::LogIndex applied);
  bool IsYoungerThan(Duration limit, Micros now) const {
    return reached_.has_value() && now < *reached_ + limit;
  }

 private:
  struct Heard {
    raft::LogIndex commit;
    Micros at;
  };
  // Under load, the state never has the latest commit index. So it is also compared with an older
  // one, which stays until it is reached.
  std::optional<Heard> goal_;
  Heard latest_;
  std::optional<Micros> reached_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_FOLLOWER_READS_H_
