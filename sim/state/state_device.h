#ifndef SIM_STATE_STATE_DEVICE_H_
#define SIM_STATE_STATE_DEVICE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/kv/state_store.h"
#include "core/node/io.h"
#include "sim/state/rewind_store.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

struct StateOptions {
  Duration flush_low = 1 * kMillisecond;
  Duration flush_high = 30 * kMillisecond;
  Duration job_low = 100;
  Duration job_high = 3 * kMillisecond;
  // Keys and values per file of a checkpoint, in bytes.
  uint64_t file_bytes = 64 << 10;
  // Rates of faults: per installed checkpoint, and per piece written to staging.
  Ratio install_crash{1, 4};
  Ratio corrupt{1, 40};
};

// The moments of an installation at which a crash is tried. After kSwapped the state is that of the
// snapshot. Then the node voids its log with a separate request to the log's disk. A crash can
// interrupt that too.
enum class InstallPoint : uint8_t {
  kBeforeVerify,
  kVerified,
  kStagedDurable,
  kSwapped,
  kAnswered,  // the node knows the result, but its log is not reset yet
};
inline constexpr int kInstallPoints = 5;

// The state store of one node, and everything that the jobs of io.h do to it: flushes, checkpoints,
// staging and installation. Each takes some time and can be interrupted by a crash.
class StateDevice {
 public:
  using Done = absl::AnyInvocable<void(node::Input) &&>;
  // Called at a point of an installation where the process must die.
  using CrashHook = absl::AnyInvocable<void(InstallPoint)>;

  StateDevice(World* world, Probes* probes, NodeId node, StateOptions options, CrashHook crash);

  // Returns the store to open. It lives until the next Crash() or Wipe(), even if an installation
  // replaces it.
  kv::StateStore* Open();
  void Start(const node::Job& job, Done done);

  // Makes everything durable at once, as a master does when it stops cleanly.
  void WriteOut();
  // The process dies. The store goes back to some batch between the last completed flush and now.
  // Of the staged bytes, some first part survives.
  void Crash();
  void Wipe();
  // The rows become these, durably. REQUIRES: the process is dead.
  void Replace(kv::MemoryStore::Map rows);
  // While there is no room, no snapshot can be staged.
  void SetRoom(bool room) { room_ = room; }
  // A row cannot be read any more. Returns false if there is none, or one has rotted already.
  bool Rot(DecisionKey decision);
  void FailWrite() { store_->FailWrite(); }
  // Undoes Rot, if nobody has noticed it yet.
  void Restore() { store_->Restore(); }

  // Returns the oldest position that a crash now could leave.
  raft::EntryId DurablePosition() const { return durable_; }
  bool stages_snapshot() const { return !staging_.files.empty(); }
  const RewindStore& store() const { return *store_; }

 private:
  struct Checkpoint {
    raft::EntryId at;
    std::map<std::string, std::string> files;
  };
  struct Staging {
    raft::EntryId at;
    std::vector<node::SnapshotFile> files;
    std::map<std::string, std::string> written;
  };

  void Later(Duration delay, absl::AnyInvocable<void() &&> event);
  // Returns the error if this job fails.
  absl::Status DrawError(uint64_t kind, Ratio rate);
  Duration JobTime(uint64_t salt);
  Duration FlushTime(uint64_t salt);
  void Flush(const node::FlushState& job, Done done);
  void Take(const node::TakeCheckpoint& job, Done done);
  void Read(const node::ReadCheckpoint& job, Done done);
  void Prepare(const node::PrepareStaging& job, Done done);
  void WriteStaged(const node::WriteStaged& job, Done done);
  void Install(const node::InstallStaged& job, Done done);
  // Returns true if the process dies here.
  bool CrashAt(InstallPoint point);
  absl::Status VerifyStaged() const;
  absl::Status Swap();

  World* world_;
  Probes* probes_;
  NodeId node_;
  StateOptions options_;
  CrashHook crash_;
  uint64_t run_ = 0;  // counts crashes; answers of an earlier run never arrive
  uint64_t jobs_ = 0;
  uint64_t installs_ = 0;
  Micros answers_held_until_;
  std::unique_ptr<RewindStore> store_;
  std::vector<std::unique_ptr<RewindStore>> replaced_;
  raft::EntryId durable_;
  std::map<uint64_t, Checkpoint> checkpoints_;
  Staging staging_;
  bool room_ = true;
  bool distrusted_ = false;
};

}  // namespace jfs::sim

#endif  // SIM_STATE_STATE_DEVICE_H_
