#ifndef CORE_BLOCK_MANAGER_PREFETCH_PLANNER_H_
#define CORE_BLOCK_MANAGER_PREFETCH_PLANNER_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/base/time.h"
#include "core/blocks/master_protocol.h"

namespace jfs::blocks {

// Notices that a client reads the small files of a directory in the order of their names, and has
// the next ones fetched ahead of it. It hears only of cache misses and of one file in many, so warm
// reads cost it nothing. The server that asks does the fetching, and the client is sent there.
//
// Its memory is bounded. One caller at a time.
class PrefetchPlanner {
 public:
  // Returns how many directory entries Plan will need.
  uint32_t CountEntriesFor(const PlanPrefetch& call) const;
  // `next` are the files after that of the call. `is_cached` says whether any server has a block.
  Prefetch Plan(const PlanPrefetch& call, std::vector<ns::BlockState> next,
                absl::FunctionRef<bool(const ns::Block&)> is_cached, Micros now);
  // Returns the server that has just been told to fetch the block, or null. Later, its cache
  // reports say so.
  const std::string* FindServer(ns::BlockId block, Micros now) const;

 private:
  // A client may have several scans under way.
  struct Scan {
    ns::InodeId expected = 0;  // the file of its next call
    uint64_t files = 0;        // that it will have read before that one
  };
  struct Client {
    std::deque<Scan> scans;  // the oldest first
    uint32_t strays = 0;     // prefetched files that it has read at another server
    Duration pause = 0;      // the last one
    Micros paused_until;
  };
  struct Assignment {
    std::string server;
    Micros until;
  };

  // Returns how many files the client has read in order, with that of the call.
  uint64_t CountFilesOf(const PlanPrefetch& call) const;
  // Returns whether the client goes where it is sent, as far as is known.
  bool Follows(const PlanPrefetch& call, Client* client, Micros now) const;
  void Expire(Micros now);

  std::map<uint64_t, Client> clients_;  // by slot, which several clients share
  std::map<ns::BlockId, Assignment> assignments_;
  std::deque<ns::BlockId> assigned_;  // their keys, the oldest first
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_PREFETCH_PLANNER_H_
