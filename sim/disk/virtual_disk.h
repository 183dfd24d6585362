#ifndef SIM_DISK_VIRTUAL_DISK_H_
#define SIM_DISK_VIRTUAL_DISK_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/any_invocable.h"

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/log/disk.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// In the text of each error that a fault has caused. A master may stop with it.
inline constexpr char kInjectedDiskError[] = "(injected)";

struct DiskOptions {
  uint32_t block_bytes = 512;  // the unit that is written atomically
  Duration latency_low = 60;
  Duration latency_high = 400;
  // Extra time for a request that creates, renames or removes a file.
  Duration file_latency = 500;
  uint64_t generation = 0;  // of the cluster
};

// The disk with one node's log. Carries out the requests of core/log in virtual time. A write is on
// the disk when its request completes. After a crash, any subset of the blocks of an unfinished
// request survives. All other faults are ordered by the caller, which limits them for the whole
// cluster: errors, no space, hanging, slowness, syncs that lie, misdirected writes, rot, lost
// directory changes, and the loss of everything.
class VirtualDisk {
 public:
  using Files = std::map<std::string, std::string>;
  using Done = absl::AnyInvocable<void(log::DiskCompletion) &&>;

  VirtualDisk(World* world, Probes* probes, NodeId node, DiskOptions options);

  // Starts a request. Requests start in the order of these calls and complete in any order. `done`
  // is called once, unless Crash() or Wipe() comes first.
  void Start(const log::DiskRequest& request, Done done);

  // The process or its machine dies. Unfinished requests never complete, and the disk then holds
  // what a power failure would leave.
  //
  // `may_forget` says whether the faults below may lose promised data without leaving a trace. If
  // false, syncs that lied turn out to have been honest, and directory changes stay. Corruption is
  // undone, except where a later write reveals it.
  void Crash(bool may_forget);
  // Replaces the disk by a new, empty one.
  void Wipe();
  // An operator's program changes the files. REQUIRES: no request is under way.
  void Replace(Files files);

  // Returns the least that a crash now would leave: nothing of unfinished requests, and nothing
  // that a lying sync has held back.
  const Files& DurableFiles() const { return shadow_.has_value() ? *shadow_ : files_; }
  const Files& files() const { return files_; }

  // ---- Faults ----

  // Makes the next request fail with EIO.
  void FailNext() { fail_next_ = true; }
  // Makes CreateFile fail with ENOSPC.
  void SetFull(bool full) { full_ = full; }
  void HangUntil(Micros until) { hang_until_ = until; }
  void SlowUntil(Micros until, uint32_t factor);
  // Until then, requests complete without being durable. The next honest sync makes the data
  // durable after all. If a crash comes first, any part of the data is lost.
  void LieUntil(Micros until) { lie_until_ = until; }
  // Makes the next write land at another place.
  void MisdirectNext() { misdirect_next_ = true; }
  // Makes the next crash undo the next rename or removal.
  void LoseNextRename() { lose_next_rename_ = true; }
  // Flips bits in one block that is in use. Returns false if there is none.
  bool Rot(DecisionKey decision);
  // Returns true if there are unfinished requests.
  bool writing() const { return !under_way_.empty(); }
  // Returns true if promised data is corrupt, or could be lost in a crash now.
  bool untrustworthy() const {
    return shadow_.has_value() || !undone_.empty() || !corruption_.empty();
  }
  // Ends all faults above. Corruption stays.
  void Repair();
  // Tells the disk that the log has found corruption on it. `words` is the text of the log, which
  // names a file and an offset.
  void FoundCorruption(std::string_view words) { known_corruption_ += words; }
  // Gives corrupt blocks their intended contents back, if they were not overwritten since. Does not
  // touch what the log knows: a file that FoundCorruption() named, from the named offset on. The
  // log has dealt with that part, so it must not come back.
  void RestoreCorruption();

 private:
  struct UnderWay {
    log::DiskAction action;
    log::DiskToken token;
    uint64_t started = 0;  // batches_written_ when the request was made
    bool fail = false;
    Done done;
  };
  // A whole write to a segment file is a batch. It says which batches were durable when it was
  // made.
  struct BatchWritten {
    std::string file;
    uint64_t offset = 0;
    uint64_t bytes = 0;
    uint64_t started = 0;  // number of batches that had completed when it was made
    uint64_t number = 0;   // from 1
  };
  struct Corruption {
    std::string intended;
    uint64_t batch = 0;  // the batch that the block belongs to; 0: an old one
  };
  struct UndoneRename {
    std::string from, to;
    std::optional<std::string> replaced;  // contents of `to` before
    std::optional<std::string> moved;     // contents of `from`, or of the removed file
  };
  using BlockAt = std::pair<std::string, uint64_t>;

  void Complete(uint64_t number);
  log::DiskCompletion CarryOut(UnderWay& request);
  void WriteBlocks(const std::string& file, uint64_t offset, std::string_view blocks);
  void Misdirect(const log::WriteFile& write, DecisionKey decision);
  void BeforeChange();
  void CrashUnderWay(const UnderWay& request, DecisionKey decision);
  void CrashShadow();
  void NoteBatch(const log::WriteFile& write, uint64_t started);
  uint64_t BatchAt(const std::string& file, uint64_t offset) const;
  bool GivenAway(const Corruption& corruption) const;
  void TakeBackSilentCorruption();
  void PutBack(const BlockAt& block, const std::string& intended);
  void ForgetCorruption(const std::string& file);
  void MoveCorruption(const std::string& from, const std::string& to);

  World* world_;
  Probes* probes_;
  NodeId node_;
  DiskOptions options_;
  Files files_;
  uint64_t next_number_ = 1;
  uint64_t crashes_ = 0;
  std::map<uint64_t, UnderWay> under_way_;

  bool fail_next_ = false;
  bool full_ = false;
  bool misdirect_next_ = false;
  bool lose_next_rename_ = false;
  Micros hang_until_, slow_until_, lie_until_;
  uint32_t slow_factor_ = 1;
  // What is really durable after syncs have lied. Unset: files_ is durable.
  std::optional<Files> shadow_;
  std::vector<UndoneRename> undone_;
  // Blocks with wrong contents: in files_, and in shadow_.
  std::map<BlockAt, Corruption> corruption_, shadow_corruption_;
  std::string known_corruption_;  // in the log's own words
  uint64_t batches_written_ = 0;
  std::deque<BatchWritten> recent_batches_;
};

}  // namespace jfs::sim

#endif  // SIM_DISK_VIRTUAL_DISK_H_
