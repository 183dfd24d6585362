#ifndef CORE_MIRROR_BUCKET_CHECKPOINT_H_
#define CORE_MIRROR_BUCKET_CHECKPOINT_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/mirror/bucket/manifest.h"
#include "core/mirror/io.h"
#include "core/mirror/uploader.h"

namespace jfs::mirror {

// Makes one checkpoint: reads the ranges of the dirty tables from the state into new tables, and
// keeps the others.
//
// The state changes meanwhile, so the rows are of different moments. That does no harm, because
// every change since the beginning is in the journal. The checkpoint can be used once the journal
// has reached the last of these moments.
class Checkpoint {
 public:
  // Begins at `fence`. `dirty` is as DirtyTables::Take returns it. `*numbers` counts the objects of
  // this writer, and must outlive the checkpoint.
  Checkpoint(const BucketLimits& limits, const Fence& fence, Manifest before,
             std::vector<bool> dirty, uint64_t* numbers);

  // Reads one block, with the state at `sequence`. Returns the number of rows that it has read.
  // REQUIRES: !id().has_value().
  absl::StatusOr<size_t> ReadBlock(StateReader* state, uint64_t sequence);
  // Returns the next table to be stored, and at last the manifest.
  std::optional<ObjectRequest> TakeObject();

  // Once everything is read, these two are the new manifest.
  const std::optional<CheckpointId>& id() const { return id_; }
  const Manifest& manifest() const { return after_; }
  uint64_t read_at() const { return read_at_; }  // the sequence at the last read
  uint64_t rows() const { return rows_; }        // read so far

  // Makes this the checkpoint of `next`. REQUIRES: all its objects are stored.
  void Record(Fence* next) const;

 private:
  // Returns the key with which the dirty tables from `table_` on end. Nothing: with the last key.
  std::optional<std::string> EndOfDirty() const;
  void EndTable(std::string through);
  CheckpointId AddObject(std::string bytes, std::string (*name)(const CheckpointId&));

  const BucketLimits limits_;
  const Fence begun_;
  const Manifest before_;
  std::vector<bool> dirty_;
  uint64_t* const numbers_;

  size_t table_ = 0;          // of `before_`: the first one that is not replaced or kept yet
  std::string read_through_;  // the last key
  uint64_t read_at_ = 0, rows_ = 0, stored_ = 0;
  std::string blocks_;  // of the table being made
  TableRef made_;       // likewise
  Manifest after_;
  std::deque<ObjectRequest> objects_;
  std::optional<CheckpointId> id_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_CHECKPOINT_H_
