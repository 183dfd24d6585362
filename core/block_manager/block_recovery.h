#ifndef CORE_BLOCK_MANAGER_BLOCK_RECOVERY_H_
#define CORE_BLOCK_MANAGER_BLOCK_RECOVERY_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/blocks/master_protocol.h"

// Which replica a block keeps when its writer has lost the lease.
//
// As in HDFS, a recovery asks all replicas, and trusts one that has not restarted more than one
// that has. HDFS then cuts the best replicas to the shortest of them, so that they agree. Here only
// one is stored, and all are verified prefixes of the writer's stream, so the longest one wins.
namespace jfs::blocks {

struct RecoveryTimeouts {
  // How long a recovery that could go on waits for the reports of other live servers.
  Duration straggler = 3 * kSecond;
  // How long it waits for a silent server that may have flushed bytes, if a restarted replica has
  // all synced ones. HDFS waits 60 s.
  Duration flushed = 90 * kSecond;
  // How long it waits for a silent server that may have synced bytes.
  Duration gone = 600 * kSecond;
};

// A server of the block's pipeline.
struct Participant {
  std::optional<ReplicaReport> report;  // unset if it has none, or has stopped polling
  bool alive = false;
  Duration silence = 0;  // without a report: for how long none has come
};

struct RecoveryDecision {
  std::optional<size_t> store;  // the participant whose replica is stored; unset: none has more
  bool forced = false;          // a replica that is silent or corrupt may have acknowledged bytes
  friend bool operator==(const RecoveryDecision&, const RecoveryDecision&) = default;
};

// Returns nothing if the recovery has to wait.
std::optional<RecoveryDecision> DecideRecovery(std::span<const Participant> pipeline,
                                               const ns::BlockState& block,
                                               const RecoveryTimeouts& timeouts,
                                               PlantedBugs bugs = {});

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_BLOCK_RECOVERY_H_
