#ifndef SIM_WORLD_FAULT_H_
#define SIM_WORLD_FAULT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/base/hash.h"

namespace jfs::sim {

// The faults of the simulated world. Each can be switched off. In about half of the seeds it is
// off, so that the others also occur without it. This also shows whether a planted bug needs the
// fault that is meant to expose it.
enum class FaultKind : uint8_t {
  kNetDrop,             // a message is lost, between masters or to a client
  kNetReset,            // a connection breaks, and what was on the way is lost
  kNetDuplicate,        // a message arrives once more, later, over its own connection
  kNetReorder,          // a message arrives late, after newer ones
  kNetClog,             // one direction between two nodes stands still for a while
  kNetPartition,        // symmetric, one-way and bridge partitions
  kNetHalfOpen,         // the receiver has forgotten a connection that the sender still uses
  kNetCorrupt,          // bytes change on the way
  kCrash,               // a process or its machine dies, sometimes all at once
  kSendCrash,           // a process dies right after it sent something, while its disk writes
  kPause,               // a process stands still while time goes on
  kDrain,               // a process is told to hand over its leadership and to end
  kTransfer,            // an operator asks for another leader
  kDiskTorn,            // any subset of the blocks of unfinished writes survives a crash
  kDiskSlow,            // a disk takes many times as long
  kDiskHang,            // a disk does not answer for a while
  kDiskError,           // EIO
  kDiskFull,            // low space, then ENOSPC
  kLyingSync,           // destroying: writes complete, but the next crash may lose them
  kMisdirect,           // destroying: a write lands at another place
  kRot,                 // destroying: bits of stored data flip
  kLostRename,          // destroying: a crash undoes a completed directory change
  kDiskLost,            // destroying: everything on a disk is gone
  kStateLoss,           // a crash takes the state store back to an earlier flush point
  kInstallCrash,        // a crash at a named point of a snapshot's installation
  kStagedCorrupt,       // bytes of a staged snapshot are wrong
  kClockRate,           // monotonic clocks run at different rates
  kClockStep,           // wall clocks jump
  kTablestoreOutage,    // Tablestore cannot be reached for a while
  kTablestoreThrottle,  // a request is answered with "busy"
  kTablestoreError,     // a request fails before or after it took effect
  kTablestoreLate,      // a request takes effect long after its caller gave up
  kTablestoreLost,      // a request takes effect, but its answer is lost
  kTablestorePartial,   // some rows of a batch fail, or a page ends early
  kDataServerCrash,     // a data server dies, or its machine, or it loses its disk
  kStoreOutage,         // the block store cannot be reached for a while
  kStoreLate,           // a request takes effect long after its caller gave up
  kStoreLost,           // a request takes effect, but its answer is lost
  kStoreRot,            // the block store returns bytes that are wrong
  kStateRot,            // destroying: rows of the state store cannot be read any more
  kOldCopy,             // destroying: an operator puts back an old copy of a disk
  kLastDisk,            // destroying: all disks but one are lost, and an operator goes on with it
  kDataServerSilent,    // a data server stands still, and its connections stay open
  kDataServerAbsent,    // a data server is down for longer than a block recovery waits
  kDataDiskError,       // a staging disk fails a request, or is full
  kDataDiskRot,         // bits of a replica flip
  kEmptyMasters,        // a data server meets masters that have started on empty disks
  kSecondCluster,       // an old backup is restored as a second cluster on the same block store
  kCallPause,           // a master is suspended between two effects of one step
  kDataServerPause,     // a data server is suspended at a call to a disk, a peer or the store
  kStateError,          // a write to the state store fails, or one of its jobs
  kStateSlow,           // the answers of such jobs are held
  kTablestoreSlow,      // the outcome of a call is held while its master goes on
  kNoThread,            // a data server cannot start a thread
  kTablestoreDenied,    // a request is rejected with an error that no retry helps against
  kTablestoreGarbled,   // a request takes effect, but its answer cannot be decoded
  kStoreError,          // a bucket rejects a request, garbles its answer, or forgets uploads
  kStoreUnfit,          // the bucket of a mirror ignores the condition of a create
  kChangeMasters,       // an operator adds and removes masters
  kLeaderGone,          // masters hear that the process of their leader has ended, rightly or not
  kSmallLimit,          // a knob is small for the whole run
  kMasterAbsent,        // one of three masters is down or frozen for minutes
  kStoreFull,           // the block store takes no more bytes for a while
  kCount,
};

inline constexpr int kFaultKinds = static_cast<int>(FaultKind::kCount);

// Returns the name for the command line and for reports, for example "net-drop".
std::string_view FaultName(FaultKind kind);
std::optional<FaultKind> FaultByName(std::string_view name);

class FaultSet {
 public:
  constexpr FaultSet() = default;
  static constexpr FaultSet All() {
    FaultSet all;
    all.bits_ = UINT64_MAX >> (64 - kFaultKinds);
    return all;
  }
  constexpr bool Has(FaultKind kind) const { return (bits_ >> static_cast<int>(kind) & 1) != 0; }
  constexpr void Add(FaultKind kind) { bits_ |= uint64_t{1} << static_cast<int>(kind); }
  constexpr void Remove(FaultKind kind) { bits_ &= ~(uint64_t{1} << static_cast<int>(kind)); }
  constexpr FaultSet Without(FaultSet other) const {
    FaultSet rest;
    rest.bits_ = bits_ & ~other.bits_;
    return rest;
  }
  constexpr bool empty() const { return bits_ == 0; }
  friend bool operator==(FaultSet, FaultSet) = default;
  // Returns the names in order, separated by spaces.
  std::string ToString() const;

 private:
  uint64_t bits_ = 0;
};

// Parses names of faults, separated by spaces or commas. InvalidArgument lists all names.
absl::StatusOr<FaultSet> ParseFaults(const std::string& text);

// A probability as two integers, because a run must not depend on floating point.
struct Ratio {
  uint32_t numerator = 0;
  uint32_t denominator = 1;
};

// Says what a decision is about, by its own numbers (kind, peers, term, index, attempt). It does
// not count earlier decisions, so leaving out one fault does not change the others.
class DecisionKey {
 public:
  constexpr DecisionKey() = default;
  template <typename... Numbers>
  static DecisionKey Of(Numbers... numbers) {
    DecisionKey decision;
    (decision.Add(static_cast<uint64_t>(numbers)), ...);
    return decision;
  }
  DecisionKey& Add(uint64_t number) {
    hash_ = HashCombine(hash_, number);
    return *this;
  }
  uint64_t hash() const { return hash_; }

 private:
  uint64_t hash_ = 0;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_FAULT_H_
