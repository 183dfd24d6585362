#ifndef CORE_NET_FORWARDING_TABLE_H_
#define CORE_NET_FORWARDING_TABLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"

namespace jfs::net {

// The calls that a follower has forwarded to the leader, and whose responses it awaits.
class ForwardingTable {
 public:
  static constexpr size_t kMaxPending = 256, kMaxPendingPerUser = 128;
  static constexpr Duration kTimeout = 2 * kSecond;

  // `first_id` must be random, because responses to an earlier process can still arrive.
  explicit ForwardingTable(uint64_t first_id) : next_id_(first_id) {}

  // Returns the id for a new call, or nothing if there is no leader (NodeId{}) or no room.
  std::optional<uint64_t> Add(NodeId leader, const std::string& user, Micros now);
  // Removes a call. Returns false unless it was pending at that master.
  bool Remove(NodeId leader, uint64_t id);
  // Removes and returns the calls that have timed out, or that went to another master.
  std::vector<uint64_t> Expire(NodeId leader, Micros now);

 private:
  struct Pending {
    NodeId leader;
    Micros deadline;
    std::string user;
  };

  uint64_t next_id_;
  std::map<uint64_t, Pending> pending_;
};

}  // namespace jfs::net

#endif  // CORE_NET_FORWARDING_TABLE_H_
