#include "core/data_node/replicas/sync_journal.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "core/base/codec.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"

namespace jfs::blocks {
namespace {

// The file grows in steps of this size, and is read in them.
constexpr uint64_t kJournalStepBytes = 64 << 10;
// Generation stamp, offset and length before the chunks, and a checksum after them.
constexpr uint64_t kJournalFrameBytes = 8 + 8 + 4 + 4;

uint64_t JournalRecordBytes(uint64_t bytes) {
  return kJournalFrameBytes + bytes + ChunksOf(bytes) * kSumBytes;
}

}  // namespace

absl::StatusOr<SyncJournal::Contents> SyncJournal::Read(const File& file,
                                                        uint64_t generation_stamp) {
  std::string all;
  for (uint64_t got = kJournalStepBytes; got == kJournalStepBytes;) {
    const uint64_t before = all.size();
    all.resize(before + kJournalStepBytes);
    JFS_ASSIGN_OR_RETURN(got, file.Read(before, kJournalStepBytes, all.data() + before));
    all.resize(before + got);
  }
  return Parse(all, generation_stamp);
}

SyncJournal::Contents SyncJournal::Parse(std::string_view file, uint64_t generation_stamp) {
  Contents contents;
  Chunks& chunks = contents.chunks;
  for (Decoder in(file);;) {
    const std::string_view record = in.rest();
    const uint64_t stamp = in.U64(), offset = in.U64(), bytes = in.U32();
    const std::string_view data = in.Raw(bytes), sums = in.Raw(ChunksOf(bytes) * kSumBytes);
    const uint32_t crc32c = Crc32c(record.substr(0, record.size() - in.rest().size()));
    if (in.U32() != crc32c || !in.ok() || stamp != generation_stamp) return contents;
    if (chunks.data.empty()) contents.offset = offset / kChunkBytes * kChunkBytes;
    const uint64_t whole = chunks.data.size() / kChunkBytes;
    if (offset != contents.offset + whole * kChunkBytes ||
        whole * kChunkBytes + bytes <= chunks.data.size()) {
      return contents;
    }
    chunks.data.resize(whole * kChunkBytes);
    chunks.data += data;
    chunks.sums.resize(whole * kSumBytes);
    chunks.sums += sums;
  }
}

bool SyncJournal::HasRoomFor(uint64_t bytes) const {
  return position_ + JournalRecordBytes(bytes) <= capacity_;
}

absl::Status SyncJournal::Append(uint64_t generation_stamp, uint64_t offset, const Chunks& chunks) {
  std::string record;
  Encoder out(&record);
  out.U64(generation_stamp);
  out.U64(offset);
  out.U32(static_cast<uint32_t>(chunks.data.size()));
  out.Raw(chunks.data);
  out.Raw(chunks.sums);
  out.U32(Crc32c(record));
  const uint64_t end = position_ + record.size();
  if (end > size_) {
    size_ = std::clamp(PagesOf(end, kJournalStepBytes) * kJournalStepBytes, end, capacity_);
    record.resize(size_ - position_);
  }
  const std::string_view bytes = record;
  JFS_RETURN_IF_ERROR(file_->Write(std::exchange(position_, end), {&bytes, 1}));
  return file_->Sync();
}

}  // namespace jfs::blocks
