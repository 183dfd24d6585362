#ifndef CORE_MIRROR_BUCKET_BUCKET_CHUNK_READER_H_
#define CORE_MIRROR_BUCKET_BUCKET_CHUNK_READER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/mirror/bucket/manifest.h"
#include "core/mirror/bucket/read_ahead.h"
#include "core/mirror/bucket/slot_reader.h"
#include "core/mirror/bucket/sorted_table.h"
#include "core/mirror/chunk_builder.h"
#include "core/mirror/chunk_reader.h"
#include "core/mirror/replay.h"

namespace jfs::mirror {

// Reads a manifest, its tables, and then the slots after it. An error names the object, and the
// last position that can be recovered without it.
class BucketChunkReader final : public ChunkReader {
 public:
  BucketChunkReader(const LoadLimits& limits, const Fence& sealed, const std::string& cursor,
                    PlantedBugs bugs);

  std::optional<Read> NextRead() override;
  absl::Status Add(uint64_t tag, const StoreOutcome& outcome) override;
  absl::StatusOr<std::optional<Chunk>> Take() override;
  bool in_journal() const override { return replay_.has_value(); }
  std::optional<std::string> end() const override;

 private:
  void BeginJournal(const JournalPlace& from);
  // Takes the manifest or a block. Returns false if it has not come yet.
  absl::StatusOr<bool> ReadBase();
  absl::Status ReadBlock(const TableRef& table);
  absl::StatusOr<std::optional<Chunk>> TakeChunk();

  const LoadLimits limits_;
  const Fence sealed_;
  const PlantedBugs bugs_;
  uint64_t good_ = 0;  // the position to offer after an error

  ReadAhead base_;
  std::optional<Manifest> manifest_;
  uint64_t table_ = 0, table_pushed_ = 0;            // places in the manifest
  std::optional<BlockReader> blocks_;                // of `table_`
  uint64_t rows_read_ = 0, rows_loaded_before_ = 0;  // likewise
  ChunkBuilder builder_;

  std::optional<SlotReader> slots_;
  std::optional<Replay> replay_;
  uint64_t replayed_lineage_ = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_BUCKET_BUCKET_CHUNK_READER_H_
