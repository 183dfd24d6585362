#ifndef CORE_BLOCKS_HEARTBEAT_H_
#define CORE_BLOCKS_HEARTBEAT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/blocks/ownership.h"
#include "core/ns/api/reply.h"

// What a data server reports to the masters in each heartbeat.
namespace jfs::blocks {

inline constexpr char kDefaultRack[] = "/default-rack";

// Where a client or a data server is in the network.
struct NetworkPlace {
  std::string address;  // numeric; empty: unknown
  std::string rack;
};

// A volume as one data server sees it.
struct VolumeStatus {
  uint32_t number = 0;
  bool readable = true;  // the store answers, and has the volume's marker
  bool writable = true;  // the last attempt to store something has succeeded
  StoreRole role = StoreRole::kUnknown;
  uint32_t claims = 0;                // owner markers in the store
  ns::Position marker_position = {};  // the store knows the cluster's promises up to here
  friend bool operator==(const VolumeStatus&, const VolumeStatus&) = default;
};

// The highest position that a data server knows of a cluster, by its branch (ns::VolumeInfo).
struct SeenPosition {
  uint64_t branch = 0;
  ns::Position position;
  uint64_t last_stamp = 0;  // as in ObservedPosition
};

// How well a server can keep new replicas: as well as its best disk, or slowly if its store or its
// network is slow.
enum class Staging : uint8_t { kGood = 0, kSlow = 1, kNone = 2 };

// The numbers are those of HDFS, which speaks of decommissioning.
enum class AdminState : uint8_t { kInService = 0, kDraining = 1, kDrained = 2 };
const char* AdminStateName(AdminState state);

// A data server as it describes itself in a heartbeat.
struct DataServerInfo {
  static constexpr size_t kMaxPredecessors = 16, kMaxSlowPeers = 32;

  std::string id;       // stays the same when the server restarts
  std::string address;  // numeric
  std::string host_name;
  uint16_t data_port = 0, ipc_port = 0, http_port = 0;
  bool https = false, webhdfs = false;  // what the HTTP port has
  uint64_t cluster = 0;                 // that it belongs to (ClusterOf); 0: none yet
  SeenPosition seen;
  // Bytes for blocks that are being written: on all disks, in use, and free.
  uint64_t capacity = 0, used = 0, remaining = 0;
  // Replicas that are not in the block store yet, and those of them that have a writer now.
  uint32_t open_blocks = 0, written_blocks = 0;
  uint32_t lost_and_found = 0;  // replicas that wait for an operator
  bool ready = true;            // it serves clients
  std::string problem;          // why it is not ready, or what is wrong; or empty
  std::vector<VolumeStatus> volumes;
  WallMillis reported;  // time of its last heartbeat, for people
  Micros heard;         // the same moment; the registry sets it

  uint64_t feature_level = 0;       // the master sets it; 0: unknown
  std::string rack = kDefaultRack;  // the master sets it
  // The ids of the servers that it has replaced at its address, as masters have told it.
  std::vector<std::string> predecessors = {};
  std::string version = {};  // the master sets it
  Staging staging = Staging::kGood;
  uint32_t failed_disks = 0;
  AdminState admin_state = AdminState::kInService;
  std::string obstacle = {};                 // why it is not drained yet
  std::vector<std::string> slow_peers = {};  // as "address:port"; see SlowPeers
  // The registry sets these.
  Micros in_service_since = {};
  Micros left = {};  // when it has announced its end, unless it has been ready since

  void AddProblem(const std::string& text) {
    problem += (problem.empty() || text.empty() ? "" : "; ") + text;
  }
  // Returns 0 for its own host, 1 for its rack, and 2 for any other place.
  int DistanceTo(const NetworkPlace& place) const;
  bool HasAddressOf(const DataServerInfo& other) const {
    return address == other.address && data_port == other.data_port;
  }
  // Returns whether it is ready, has a disk with room, and all its stores work.
  bool works() const;
  bool healthy() const { return works() && staging == Staging::kGood; }
  bool in_service() const { return ready && admin_state == AdminState::kInService; }
  bool takes_replicas() const { return in_service() && staging != Staging::kNone; }
  // Returns whether readers are sent to it for blocks that it has not cached.
  bool takes_readers() const;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_HEARTBEAT_H_
