#include "core/mirror/bucket/read_ahead.h"

#include "core/mirror/bucket/layout.h"

namespace jfs::mirror {

std::optional<ChunkReader::Read> ReadAhead::NextRead() {
  for (size_t i = 0; i < reads_.size(); ++i) {
    if (!std::exchange(reads_[i].sent, true))
      return ChunkReader::Read{popped_ + i, ReadObject(reads_[i].name)};
  }
  return std::nullopt;
}

absl::Status ReadAhead::Add(uint64_t tag, const ObjectOutcome& outcome) {
  Pending& read = reads_.at(tag - popped_);
  absl::Status status = StatusOfRead(read.name, outcome);
  if (absl::IsUnavailable(status)) {
    read.sent = false;
    return status;
  }
  read.outcome = outcome;
  return absl::OkStatus();
}

const ObjectOutcome* ReadAhead::front() const {
  return reads_.empty() || !reads_.front().outcome.has_value() ? nullptr : &*reads_.front().outcome;
}

void ReadAhead::Pop() {
  reads_.pop_front();
  ++popped_;
}

}  // namespace jfs::mirror
