#ifndef CORE_DATA_NODE_REPLICAS_REPLICA_FILES_H_
#define CORE_DATA_NODE_REPLICAS_REPLICA_FILES_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/blocks/disk.h"
#include "core/blocks/object_store.h"
#include "core/blocks/open_block.h"
#include "core/data_node/replicas/spare_files.h"
#include "core/data_node/replicas/sync_journal.h"

namespace jfs::blocks {

// The subdirectory for replicas that may have acknowledged bytes which no file has.
inline constexpr char kLostAndFound[] = "lost+found";
// Takes its place if the server cannot use it: at the top of an ext4 volume, root has that name.
inline constexpr char kOwnLostAndFound[] = "lost+found.nameraft";

// The local files of a replica, as docs/internals/formats/objects.md describes them. Offsets are
// those of the block, and must not lie in its prefix. One thread writes. Meanwhile others may read
// what was written before. The disk must outlive the files.
class ReplicaFiles {
 public:
  // Creates the files of block `id`, and replaces older ones. The header names `header`: the block,
  // or none, but with the length of its prefix, while a copy is incomplete. The checksum file can
  // come from `spares`, if not null.
  static absl::StatusOr<ReplicaFiles> Create(Disk* disk, ns::BlockId id, const OpenBlock& header,
                                             SpareFiles* spares);
  // Opens the files that an earlier process has left.
  static absl::StatusOr<ReplicaFiles> Open(Disk* disk, ns::BlockId id);
  // Returns the ids of all blocks with files on a disk, in ascending order. Removes temporary
  // files, and those that lack the other one.
  static absl::StatusOr<std::vector<ns::BlockId>> List(Disk* disk);
  // Removes the files. Who has them open can still read.
  static absl::Status Remove(Disk* disk, ns::BlockId id);
  // Moves the files to lost+found. Returns the path of the one with the bytes.
  static absl::StatusOr<std::string> Quarantine(Disk* disk, const OpenBlock& block);
  static absl::StatusOr<uint32_t> CountQuarantined(Disk* disk);

  // Returns the block without its bytes. NotFound if the header was never completed or synced, so
  // nothing in the files was promised. DataLoss if it is corrupt.
  absl::StatusOr<OpenBlock> ReadHeader() const;
  // Reads everything, and returns the block with the bytes that are intact. Takes a while.
  absl::StatusOr<OpenBlock> Check(PlantedBugs bugs = {}) const;
  // As Check, after restoring from the journal what a power cut has taken. Call it once after Open.
  absl::StatusOr<OpenBlock> Recover(PlantedBugs bugs = {});

  // Returns the files to write to from now on, with the bytes and the stamp of `block`. Who reads
  // from these files can go on. The stamp is durable: after a power cut, a replica with the old one
  // would count as stale, and its synced bytes would be lost.
  absl::StatusOr<ReplicaFiles> Continue(const OpenBlock& block);
  // Like Continue, but the new files are a durable copy on another disk.
  absl::StatusOr<ReplicaFiles> ContinueOn(Disk* disk, const OpenBlock& block) const;
  // Puts a copy of the bytes into lost+found, after those that `write_prefix` writes, if it is set.
  // Returns its path.
  using PrefixWriter = std::function<absl::Status(File*)>;
  absl::StatusOr<std::string> QuarantineCopy(const OpenBlock& block,
                                             const PrefixWriter& write_prefix) const;
  // Makes a copy durable, and then names its block in the header.
  absl::Status EndCopy(OpenBlock* block);
  // Adds to the end of the block, which has `offset` bytes. Each addition begins where the one
  // before it ends. REQUIRES: there is one.
  absl::Status Write(uint64_t offset, std::span<const Addition> additions);
  // Makes the bytes of *block durable, and leaves a sync mark that says so. From the second call
  // on, small additions go to a journal of up to `journal_bytes`, which takes a single sync.
  absl::Status Sync(OpenBlock* block, uint64_t journal_bytes = 0);
  // Adds checksums and footer to the bytes. Then file() is the object. Returns those checksums.
  absl::StatusOr<std::string> AddFooter(const Footer& footer);
  // A sync of file() may have failed. So the next Continue writes all bytes again.
  void Distrust() { distrusted_ = true; }

  // Read bytes of the block, or the checksums of `chunks` chunks. DataLoss if there are not so
  // many.
  absl::Status Read(uint64_t offset, uint64_t bytes, char* to) const;
  absl::Status ReadSums(uint64_t first_chunk, uint64_t chunks, char* to) const;

  // The file with the bytes, and the offset in the block at which it begins.
  uint64_t start() const { return start_; }
  const Disk* disk() const { return disk_; }
  LocalFile file() const;
  // Like Remove, but may give the checksum file to `spares`. REQUIRES: nobody reads these files.
  absl::Status Retire(SpareFiles* spares);

 private:
  ReplicaFiles(Disk* disk, ns::BlockId id) : disk_(disk), id_(id) {}
  absl::Status OpenBoth(Disk::Mode mode);
  bool Adopt(SpareFiles::Spare spare, std::string_view header);
  absl::Status WriteHeader(const OpenBlock& block);
  absl::Status WriteMark(const OpenBlock& block);
  absl::Status SyncFile(File* file);
  absl::Status SyncNames();
  // Replaces the file with the bytes by a durable copy, up to offset `end`. data_ stays the old
  // file.
  absl::Status Unshare(uint64_t end);
  absl::Status SyncJournaled(const OpenBlock& block, uint64_t journal_bytes);
  absl::StatusOr<std::string> ReadHeaderBytes() const;
  uint64_t SumOffset(uint64_t chunk) const;
  // Writes the bytes before offset `end`, or all if there are fewer, durably to a new file.
  absl::Status CopyData(Disk* disk, const std::string& name, uint64_t end,
                        const PrefixWriter& write_prefix = nullptr) const;
  absl::Status ReadExactly(const File& file, uint64_t offset, uint64_t bytes, char* to) const;

  Disk* disk_;
  ns::BlockId id_;
  std::unique_ptr<File> data_, sums_;
  uint64_t start_ = 0;
  std::optional<uint64_t> synced_;  // bytes of the block, as of the last Sync
  std::optional<SyncJournal> journal_;
  bool journaled_ = false;  // a journal may have synced bytes that are not durable in the files
  bool created_ = false;    // here, so no other ReplicaFiles has them open
  bool names_are_durable_ = false;
  bool distrusted_ = false;
  uint64_t allocated_ = 0;  // bytes of the disk, from the beginning of the data file on
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_REPLICAS_REPLICA_FILES_H_
