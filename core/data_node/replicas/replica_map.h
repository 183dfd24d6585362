#ifndef CORE_DATA_NODE_REPLICAS_REPLICA_MAP_H_
#define CORE_DATA_NODE_REPLICAS_REPLICA_MAP_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/blocks/disk.h"
#include "core/blocks/env.h"
#include "core/blocks/open_block.h"
#include "core/data_node/replicas/disk_health.h"
#include "core/data_node/replicas/replica_files.h"

namespace jfs::blocks {

// A block on a staging disk, as it was at one moment.
struct Replica {
  OpenBlock block;       // with all bytes that are in the files
  uint64_t visible = 0;  // bytes that all servers downstream have, too
  // It was found at the start, and no writer has confirmed it since. It may lack flushed bytes.
  bool restarted = false;
  std::shared_ptr<const ReplicaFiles> files;
};

// What a writer is told that this server has interrupted of its own accord.
enum class Eviction : uint8_t { kNone, kAsFailure, kAsRestart };

// The replicas of this server: those that are being written, and those that a writer has left. They
// survive a restart. Any thread may call any function.
class ReplicaMap {
 public:
  // Finds the replicas on the disks, which must outlive the map. New replicas leave `reserve_bytes`
  // of each disk free. Fails only if no disk can be read.
  static absl::StatusOr<std::unique_ptr<ReplicaMap>> Open(Env* env, const std::vector<Disk*>& disks,
                                                          uint64_t reserve_bytes,
                                                          PlantedBugs bugs = {});
  // Finds the replicas on a disk that has not been scanned. One that cannot be read is skipped, and
  // the next call tries it again. Until then its block cannot be taken. One thread for each disk.
  absl::Status Scan(Disk* disk);
  DiskHealth& disks() { return disks_; }
  // Removes temporary files.
  void Close() { spares_.Clear(); }

  // Returns nothing if there is no replica. For one that was found at the start, the first call
  // reads all its bytes. An error means that they cannot be read. An unreadable replica with a
  // generation stamp below `stale_before` counts as absent instead.
  absl::StatusOr<std::optional<Replica>> Look(ns::BlockId id, uint64_t stale_before = 0);

  // The exclusive right to change one replica. Its destructor gives it back.
  class Claim;
  // An owner that receives a block from a pipeline.
  struct Writer {
    OpenBlock granted;  // the file, stamp and volume of its token
    // Called at most once, by any thread that wants the block. The owner must then let go soon.
    std::function<void()> interrupt;
  };
  // Waits until nobody else has the block. DeadlineExceeded if the present owner does not let go.
  absl::StatusOr<Claim> Take(ns::BlockId id, std::optional<Writer> writer = {});
  // Takes a replica if nobody has it, and if it still has the stamp of `listed`.
  std::optional<Claim> TakeIdle(const OpenBlock& listed);
  // Returns the replicas that nobody has used for so long. Their lengths may be missing.
  std::vector<OpenBlock> ListIdle(Duration idle);
  struct Listed {
    OpenBlock block;  // as in ListIdle; only the id if it has no files yet
    bool taken = false;
    // See Take. While a writer sets up its pipeline, `block` may still be an earlier replica.
    std::optional<OpenBlock> writer;
    const Disk* disk = nullptr;
  };
  std::vector<Listed> List();
  bool IsPipelineBroken(ns::BlockId id);  // see Claim::NoteBrokenPipeline
  // Interrupts the writer of a block, if it has one. With `stamp`, only one that was granted it.
  void Evict(ns::BlockId id, Eviction how, std::optional<uint64_t> stamp = {});

  // ---- What this process knows about blocks without a replica ----

  // Returns whether it has one, or has had one that ended.
  bool HasHadReplica();
  // No stamp from `stamp` on was handed out before this process began to serve this cluster.
  void BeginAt(uint64_t stamp);
  // Returns whether this process has seen all that came here for a block with this generation
  // stamp. If it has no replica then, the pipeline has acknowledged nothing that is not stored.
  bool KnowsHistory(uint64_t generation_stamp);
  // Returns the length of a block whose replica was removed, if it had this stamp or a newer one.
  // Readers can come with a location from before. Only recent blocks are remembered.
  std::optional<uint64_t> FindFinalLength(ns::BlockId id, uint64_t generation_stamp,
                                          uint64_t* final_stamp = nullptr);
  // A recovery of a block with this stamp begins.
  void Fence(uint64_t generation_stamp);
  // Returns whether the block may have been stored or recovered. Only the masters know then whether
  // a writer may begin it.
  bool MayHaveEnded(ns::BlockId id, uint64_t generation_stamp);

  struct Totals {
    uint32_t replicas = 0, written = 0;  // `written`: that are claimed

    uint64_t bytes = 0;  // of the replicas, as far as that is known
  };
  // Of one disk, or of all.
  Totals GetTotals(const Disk* disk = nullptr);

 private:
  struct Entry {
    Disk* disk = nullptr;                 // null: there are no files
    std::shared_ptr<ReplicaFiles> files;  // null until a replica that was found is loaded
    OpenBlock block;
    uint64_t visible = 0;
    bool restarted = false;
    bool hidden = false;     // a copy that is not complete
    bool loading = false;    // a thread reads the files
    bool looked_at = false;  // so somebody may still read the files
    bool gone = false;       // a scan has removed the files; see Forget
    bool taken = false;
    bool pipeline_broken = false;
    Eviction eviction = Eviction::kNone;
    std::optional<Writer> writer;  // until it is interrupted
    Micros used;
  };
  struct FinalLength {
    uint64_t generation_stamp = 0, bytes = 0;
  };

  ReplicaMap(Env* env, const std::vector<Disk*>& disks, uint64_t reserve_bytes, PlantedBugs bugs);

  // Returns the header of a replica. One that has none is removed or quarantined.
  absl::StatusOr<std::optional<OpenBlock>> Examine(Disk* disk, ns::BlockId id);
  // Drops the entry whose files a scan has removed, as a restart would, unless they are open. One
  // that is taken goes with its claim.
  void Forget(const Disk* disk, ns::BlockId id);
  // Returns the skipped replicas of a disk whose blocks nobody has.
  std::vector<ns::BlockId> ListSkipped(const Disk* disk);
  // Of two replicas of a block, it keeps the better one. Aborted if the block is in use.
  absl::Status AddFound(Entry found);
  absl::Status Load(ns::BlockId id, Entry* entry);

  void Remember(ns::BlockId id, FinalLength length);
  void ReportQuarantine(ns::BlockId id, const std::string& path);

  Env* const env_;
  DiskHealth disks_;
  const uint64_t reserve_bytes_;
  const PlantedBugs bugs_;
  SpareFiles spares_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below, and is not held during I/O
  std::map<ns::BlockId, std::shared_ptr<Entry>> entries_;
  std::map<std::string, std::map<ns::BlockId, absl::Status>> skipped_;  // by the disk's path
  std::map<ns::BlockId, FinalLength> final_lengths_;
  std::deque<ns::BlockId> final_order_;  // the oldest first
  uint64_t known_from_ = UINT64_MAX;     // see KnowsHistory
  uint64_t fenced_through_ = 0;
};

class ReplicaMap::Claim {
 public:
  Claim(Claim&&) = default;
  Claim& operator=(Claim&&) = delete;
  ~Claim();

  // As ReplicaMap::Look.
  absl::StatusOr<std::optional<Replica>> Look();
  // Returns the block as far as it is known without reading the files, or nothing.
  std::optional<OpenBlock> header() const;
  Eviction eviction() const;
  // Says that the writer still counts on a server downstream that is gone. It lasts as long as the
  // claim.
  void NoteBrokenPipeline();
  // REQUIRES: Look has returned a replica, or Create has succeeded.
  ReplicaFiles& files() const { return *entry_->files; }

  // Begins an empty replica in place of an old one. `bytes` is how large it may become;
  // ResourceExhausted if no disk has so much room. A `hidden` one does not exist for readers,
  // recoveries and the next process until Reveal, and goes with the claim.
  absl::Status Create(const OpenBlock& block, uint64_t bytes, bool hidden);
  // Makes a hidden replica durable with all bytes of *block, and lets readers see `visible` ones.
  absl::Status Reveal(OpenBlock* block, uint64_t visible);
  // Prepares the files for more writes, with the generation stamp of `block`. If their disk has
  // failed, they move to another one.
  absl::Status Continue(const OpenBlock& block);
  // A writer has found all its `acknowledged` bytes here.
  void Confirm(uint64_t acknowledged);
  // The files have all bytes of `block` now.
  void Publish(const OpenBlock& block);
  void MakeVisible(uint64_t bytes);
  // Compares the files with their checksums. If bytes are lost, the replica becomes shorter, and is
  // marked as corrupt. Returns false if the disk fails to read them.
  bool Recheck();

  // Returns whether a tenth of its disk is free, besides the reserve. REQUIRES: it has files.
  bool HasSpareRoom() const;
  // The writer has ended, so whoever wants the block only waits.
  void EndInterrupts();
  // Removes the replica. With `final_bytes`, the block has ended with so many.
  void Remove(std::optional<uint64_t> final_bytes);
  // Move the replica, or a copy of it, to lost+found.
  absl::Status Quarantine(uint64_t final_bytes);
  absl::Status QuarantineCopy(const ReplicaFiles::PrefixWriter& write_prefix);

 private:
  friend class ReplicaMap;
  Claim(ReplicaMap* map, ns::BlockId id, std::shared_ptr<Entry> entry)
      : map_(map), id_(id), entry_(std::move(entry)) {}
  absl::Status MoveToAnotherDisk(const OpenBlock& block);
  // Makes the entry an empty one, and returns what it was.
  Entry Clear(std::optional<uint64_t> final_bytes);

  ReplicaMap* map_;
  ns::BlockId id_;
  std::shared_ptr<Entry> entry_;  // null after a move
  bool is_use_ = true;            // see ListIdle
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_REPLICAS_REPLICA_MAP_H_
