#ifndef CORE_MIRROR_CHUNK_FEED_H_
#define CORE_MIRROR_CHUNK_FEED_H_

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

#include "core/mirror/backoff.h"
#include "core/mirror/chunk_reader.h"
#include "core/mirror/loader.h"

namespace jfs::mirror {

// The reading half of the Loader: keeps a ChunkReader ahead of the replicated cursor, and gives
// each chunk out until that cursor has passed it. It knows nothing of the fence.
class ChunkFeed {
 public:
  // `limits` must outlive this object.
  explicit ChunkFeed(const LoadLimits& limits)
      : limits_(limits), backoff_(limits.retry_first, limits.retry_longest) {}

  // Forgets all chunks and the calls under way. `reader` is null if nothing is left to read.
  void Restart(std::string cursor, std::unique_ptr<ChunkReader> reader);
  // Moves to the replicated cursor. Returns false if none of its chunks ends there.
  bool Follow(const std::string& cursor, Micros now);

  void StartReads(Micros now, absl::FunctionRef<CallToken(StoreRequest)> start);
  // Returns the result of ChunkReader::Add, or NotFound if the call is not awaited.
  absl::Status OnEnded(const CallEnded& end, Micros now);
  // Returns the chunks to propose now. The last one is held back unless `may_end`.
  std::vector<Chunk> Give(Micros now, bool may_end);
  Micros NextDeadline(Micros now) const;

  bool in_journal() const { return reader_ != nullptr && reader_->in_journal(); }
  // All chunks except the last one were given out.
  bool all_read() const { return reader_ != nullptr && reader_->end().has_value(); }
  bool loaded() const { return cursor_ == Loader::kEnd; }
  uint64_t rows_given() const { return rows_given_; }
  // What was inconsistent, which stops the feed; or empty. It is corruption only if the mirror is
  // still sealed. Otherwise another cluster has claimed it and may be writing.
  const std::string& suspicion() const { return suspicion_; }

 private:
  std::optional<Chunk> NextChunk(bool may_end);

  const LoadLimits& limits_;
  Backoff backoff_;
  std::unique_ptr<ChunkReader> reader_;
  std::map<CallToken, uint64_t> reads_;  // under way, with their tags
  std::string suspicion_;
  std::optional<std::string> cursor_;  // the replicated one; unset before reading starts
  std::deque<Chunk> given_;            // given out and not loaded
  Micros given_at_;                    // when the last of them moved, or all were given out
  uint64_t rows_given_ = 0;
  bool end_given_ = false;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_CHUNK_FEED_H_
