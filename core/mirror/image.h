#ifndef CORE_MIRROR_IMAGE_H_
#define CORE_MIRROR_IMAGE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

#include "core/mirror/fence.h"
#include "core/mirror/io.h"
#include "core/mirror/journal.h"

// Reads a mirror in order to compare them with a state. It follows
// docs/internals/formats/mirror.md. On purpose it does not use the code of the recovery (loader.h).
namespace jfs::mirror {

// The mirrored rows at every sequence from a checkpoint on. The mirror may be written while it is
// read:
//
// 1. Read the fence. The image begins at its checkpoint.
// 2. Read the rows below the journal, in any order. This may take long. They have everything up to
//    the checkpoint. They may have later changes too, but those are also in the journal, which
//    decides.
// 3. Read the fence again, and the journal from the checkpoint to the fence's last sequence. This
//    may be repeated with a later fence. Do this during step 2, because runs up to a newer
//    checkpoint may be deleted.
class Image {
 public:
  // Returns what is kept of a value, if whole values would take too much memory.
  using Keep = std::function<std::string(std::string_view)>;

  // `begun`: the fence as of step 1. Without `keep`, values are kept as they are.
  explicit Image(const Fence& begun, Keep keep = nullptr);

  // Adds a row from below the journal (step 2).
  void AddData(DataRow row);
  // Adds a run (step 3). Returns DataLoss if it does not follow the previous one.
  absl::Status AddRun(const JournalRun& run);
  // Returns the first sequence of the next run.
  uint64_t next() const { return next_; }
  // Compares the journal with `fence`, after everything up to its last sequence was added. Returns
  // DataLoss if they differ.
  absl::Status Check(const Fence& fence);

  // The image is known from sequence begin() to sequence end().
  uint64_t begin() const { return checkpoint_; }
  uint64_t end() const { return next_ - 1; }
  // Returns the row at a sequence, or nothing if there was none. REQUIRES: begin() <= sequence <=
  // end().
  std::optional<std::string> At(std::string_view key, uint64_t sequence) const;
  // Visits the keys after `after`, up to and including `until` (unset: to the end), in order.
  // Includes keys of rows that were deleted. No row has the empty key.
  void ForEachKey(std::string_view after, std::optional<std::string_view> until,
                  const std::function<void(const std::string& key)>& visit) const;

 private:
  struct Stored {
    std::optional<std::string> value;
    uint64_t position = 0;
  };
  struct Change {
    uint64_t sequence = 0;  // the last one of its outbox row
    std::optional<std::string> value;
  };
  // The changes of one row in the journal that was read.
  struct History {
    std::optional<std::string> before;  // the first change
    std::vector<Change> changes;
  };
  using Bytes = std::less<>;

  std::optional<std::string> Kept(const std::optional<std::string>& value) const;

  const Keep keep_;
  const uint64_t checkpoint_;
  std::map<std::string, Stored, Bytes> data_;
  std::map<std::string, History, Bytes> history_;
  // Rows of the data table with a later position do not belong to the mirror.
  uint64_t latest_position_;
  // The journal.
  uint64_t next_;
  uint64_t chain_;
  std::optional<Carried> carried_;  // as of the last outbox row that was read
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_IMAGE_H_
