#include "core/mirror/chunk_feed.h"

#include <algorithm>
#include <utility>

#include "core/base/concat.h"

namespace jfs::mirror {

void ChunkFeed::Restart(std::string cursor, std::unique_ptr<ChunkReader> reader) {
  cursor_ = std::move(cursor);
  reader_ = std::move(reader);
  given_.clear();
  reads_.clear();
  end_given_ = false;
}

bool ChunkFeed::Follow(const std::string& cursor, Micros now) {
  if (cursor == cursor_) return true;
  const auto at = std::ranges::find(given_, cursor, &Chunk::to);
  if (at == given_.end()) return false;
  given_.erase(given_.begin(), at + 1);
  given_at_ = now;
  cursor_ = cursor;
  return true;
}

void ChunkFeed::StartReads(Micros now, absl::FunctionRef<CallToken(StoreRequest)> start) {
  if (reader_ == nullptr || !suspicion_.empty() || !backoff_.Ready(now)) return;
  while (std::optional<ChunkReader::Read> read = reader_->NextRead())
    reads_.emplace(start(std::move(read->request)), read->tag);
}

absl::Status ChunkFeed::OnEnded(const CallEnded& end, Micros now) {
  const auto read = reads_.extract(end.token);
  if (read.empty()) return absl::NotFoundError("");
  absl::Status added = reader_->Add(read.mapped(), end.outcome);
  if (absl::IsUnavailable(added)) {
    // Calls that fail together make the pause longer only once.
    if (backoff_.Ready(now)) backoff_.Failed(now);
    return added;
  }
  if (!absl::IsNotFound(added)) backoff_.Succeeded();
  if (suspicion_.empty()) suspicion_ = MessageOf(added);
  return added;
}

std::vector<Chunk> ChunkFeed::Give(Micros now, bool may_end) {
  std::vector<Chunk> out;
  if (!given_.empty() && now >= given_at_ + limits_.give_again) {
    out.assign(given_.begin(), given_.end());
    given_at_ = now;
  }
  while (reader_ != nullptr && given_.size() < limits_.chunks_ahead && suspicion_.empty()) {
    std::optional<Chunk> chunk = NextChunk(may_end);
    if (!chunk.has_value()) break;
    if (given_.empty()) given_at_ = now;
    rows_given_ += chunk->rows.size();
    out.push_back(*chunk);
    given_.push_back(*std::move(chunk));
  }
  return out;
}

std::optional<Chunk> ChunkFeed::NextChunk(bool may_end) {
  absl::StatusOr<std::optional<Chunk>> chunk = reader_->Take();
  if (!chunk.ok()) {
    suspicion_ = MessageOf(chunk.status());
    return std::nullopt;
  }
  if (chunk->has_value()) return *std::move(chunk);
  if (!all_read() || !may_end || std::exchange(end_given_, true)) return std::nullopt;
  return Chunk{.from = *reader_->end(), .to = Loader::kEnd, .rows = {}};
}

Micros ChunkFeed::NextDeadline(Micros now) const {
  return std::min(backoff_.Ready(now) ? kNever : backoff_.until(),
                  given_.empty() ? kNever : given_at_ + limits_.give_again);
}

}  // namespace jfs::mirror
