#ifndef CORE_DATA_NODE_REPLICAS_DISK_HEALTH_H_
#define CORE_DATA_NODE_REPLICAS_DISK_HEALTH_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/disk.h"
#include "core/blocks/env.h"
#include "core/blocks/heartbeat.h"
#include "core/blocks/slow_watch.h"

namespace jfs::blocks {

// Which staging disks of a server work, and which of them gets the next replica. Any thread may
// call any function. Only Choose and Check touch a disk.
class DiskHealth {
 public:
  // A disk whose check takes longer is slow.
  static constexpr Duration kSlowCheck = 10 * kSecond;

  // The pointers must outlive it. New replicas leave `reserve_bytes` of each disk free.
  DiskHealth(Env* env, const std::vector<Disk*>& disks, uint64_t reserve_bytes);

  // Calls `use` for disks with room for `bytes`, the working ones first and in turns, until it
  // succeeds. Returns that disk, or the last error. ResourceExhausted if none has room.
  absl::StatusOr<Disk*> Choose(uint64_t bytes, absl::FunctionRef<absl::Status(Disk*)> use);
  // Measures a disk, and takes the result of `probe` for its health. One thread for each disk.
  absl::Status Check(Disk* disk, absl::FunctionRef<absl::Status()> probe);
  // Takes the latency of a writer's sync, which had so many new bytes.
  void NoteSync(const Disk* disk, uint64_t bytes, Duration latency);
  // The same for a write without a sync. A fast one has only reached the page cache, and is
  // ignored.
  void NoteWrite(const Disk* disk, uint64_t bytes, Duration latency);
  // A disk is not used until the replicas on it are known.
  void SetScanned(const Disk* disk, bool scanned);
  // Records why the scan has skipped a replica, or OK. The disk stays in use.
  void SetUnreadable(const Disk* disk, absl::Status why);

  struct Status {
    Disk* disk = nullptr;
    bool scanned = false;
    absl::Status failure = {};
    absl::Status unreadable = {};     // see SetUnreadable
    uint64_t capacity = 0, free = 0;  // bytes; `free` without the reserve
    uint32_t quarantined = 0;         // replicas in lost+found
    bool full = false, slow = false;

    Staging staging() const;
    // Returns whether all replicas on the disk are known.
    bool complete() const { return scanned && unreadable.ok(); }
    // Returns an empty text for a good disk.
    std::string problem() const;
  };
  Status StatusOf(const Disk* disk);
  std::vector<Status> all();

 private:
  struct Entry {
    Status status;
    uint64_t wanted_bytes = 0;  // with less room, it is full
    Micros slow_from = kNever;  // while a check runs
    SlowWatch writes = {};
  };

  // These REQUIRE that the monitor is held.
  Entry& EntryOf(const Disk* disk);
  Status Describe(const Entry& entry) const;
  void Count(Entry* entry, Duration latency, Duration allowed);

  // Returns the free bytes.
  absl::StatusOr<uint64_t> Measure(Disk* disk);
  void NoteResult(Disk* disk, const absl::Status& result);

  Env* const env_;
  const uint64_t reserve_bytes_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  std::vector<Entry> entries_;
  size_t turn_ = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_REPLICAS_DISK_HEALTH_H_
