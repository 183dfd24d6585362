#ifndef DATA_SERVER_OPEN_BLOCKS_H_
#define DATA_SERVER_OPEN_BLOCKS_H_

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/blocks/open_block.h"
#include "data_server/staged_files.h"
#include "storage/posix.h"

namespace jfs::data_server {

// All blocks that this server has and the block store does not: those that are being written, and
// those that a writer has left. They survive a restart. Any thread may call any function.
class OpenBlocks {
 public:
  struct Options {
    std::vector<std::string> directories;  // on one disk each
    uint64_t reserve_bytes = 0;            // of each disk, which new blocks do not use
  };

  // Locks the directories, and finds the blocks in them. FailedPrecondition if another process uses
  // one.
  static absl::StatusOr<std::unique_ptr<OpenBlocks>> Open(const Options& options);
  OpenBlocks(const OpenBlocks&) = delete;
  OpenBlocks& operator=(const OpenBlocks&) = delete;

  // What readers may see of a block: all bytes that were acknowledged.
  struct View {
    blocks::OpenBlock block;
    std::shared_ptr<const StagedFiles> files;
    bool written = false;  // somebody has claimed it
  };
  // Returns nothing if the block is not here. For a block that was found after a restart, the first
  // call reads all its bytes. An error means that they cannot be read.
  absl::StatusOr<std::optional<View>> Look(ns::BlockId id);

  // The exclusive right to write one block. Its destructor gives it back.
  class Claim;
  // Waits until nobody else has the block. `interrupt` is called, by any thread, when somebody else
  // wants it; then its owner must let go soon. DeadlineExceeded if the present owner does not.
  absl::StatusOr<Claim> Take(ns::BlockId id, std::function<void()> interrupt);

  // Takes a block that nobody has used for that long. Returns nothing if there is none.
  std::optional<Claim> TakeIdle(ns::BlockId id, Duration idle);

  // Returns the object of a block that was stored a short time ago, with this or a newer generation
  // stamp. Readers can come with a location from before.
  std::optional<ns::Object> FindStored(ns::BlockId id, uint64_t generation_stamp = 0);

  // A block that nobody writes now.
  struct Idle {
    ns::BlockId id = 0;
    ns::InodeId file_id = 0;
    Duration idle = 0;
  };
  std::vector<Idle> ListIdle();

  struct Totals {
    size_t blocks = 0, written = 0;             // `written`: that have a writer
    uint64_t bytes = 0;                         // that only this server has, as far as it is known
    uint64_t capacity = 0, used = 0, free = 0;  // of the disks; `free` without the reserve
  };
  Totals GetTotals();

 private:
  struct Entry {
    std::mutex mutex;
    std::condition_variable released;
    std::string directory;               // empty: there are no files
    std::shared_ptr<StagedFiles> files;  // null before the first Look
    blocks::OpenBlock block;             // acknowledged
    bool checked = false;                // `block` has its bytes
    bool looked_at = false;              // so somebody may still read the files
    bool taken = false;
    bool removed = false;  // the entry is no longer in the map
    std::function<void()> interrupt;
    Micros used;
  };
  struct Stored {
    ns::Object object;
    uint64_t generation_stamp = 0;
    Micros at;
  };

  explicit OpenBlocks(const Options& options) : options_(options) {}
  std::shared_ptr<Entry> Find(ns::BlockId id, bool create);
  static absl::Status Load(ns::BlockId id, Entry* entry);
  absl::StatusOr<std::string> ChooseDirectory(uint64_t bytes);
  void Forget(ns::BlockId id, Entry* entry);
  void Remember(ns::BlockId id, const ns::Object& object, uint64_t generation_stamp);

  const Options options_;
  std::vector<storage::UniqueFd> locks_;
  SpareFiles spares_;
  std::mutex mutex_;  // guards all below. Taken after the mutex of an entry, never before.
  std::map<ns::BlockId, std::shared_ptr<Entry>> blocks_;
  std::map<ns::BlockId, Stored> stored_;
  std::atomic<size_t> next_directory_ = 0;
};

class OpenBlocks::Claim {
 public:
  Claim(Claim&&) = default;
  Claim& operator=(Claim&&) = delete;
  ~Claim();

  ns::BlockId id() const { return id_; }
  // Returns the block as it was acknowledged, or null if there is none.
  const blocks::OpenBlock* block() const;
  StagedFiles& files() const { return *entry_->files; }

  // Begins a new, empty block. `bytes` is how large it may become. ResourceExhausted if no disk has
  // so much room.
  absl::Status Create(const blocks::OpenBlock& block, uint64_t bytes);
  // Prepares the files for more writes, with the generation stamp of `block`.
  absl::Status Continue(const blocks::OpenBlock& block);
  // Readers may see this from now on.
  void Publish(const blocks::OpenBlock& block);
  // Removes the block, because the store has it as `object`, or because nobody needs it.
  void Remove(const ns::Object& object);

 private:
  friend class OpenBlocks;
  Claim(OpenBlocks* all, ns::BlockId id, std::shared_ptr<Entry> entry)
      : all_(all), id_(id), entry_(std::move(entry)) {}

  OpenBlocks* all_;
  ns::BlockId id_;
  std::shared_ptr<Entry> entry_;  // null after a move
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_OPEN_BLOCKS_H_
