#include "core/data_node/cache/cache_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/blocks/packet.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kLabelBytes = 9, kTagBytes = 4;

std::string FileNameOf(const CacheKey& key) {
  return Concat(absl::Hex(key.volume), "_", absl::Hex(key.block), "_", absl::Hex(key.stamp), "_",
                absl::Hex(key.bytes), "_", absl::Hex(key.crc32c));
}

}  // namespace

std::string CacheFile::NameOf(const CacheKey& key) { return Concat(kFolder, "/", FileNameOf(key)); }

std::optional<CacheKey> CacheFile::KeyOf(std::string_view name) {
  std::array<uint64_t, 5> numbers = {};
  const char *at = name.data(), *const end = name.data() + name.size();
  for (uint64_t& number : numbers) {
    at = std::from_chars(at, end, number, 16).ptr;
    if (at != end) ++at;
  }
  const CacheKey key{numbers[0], numbers[1], numbers[2], numbers[3],
                     static_cast<uint32_t>(numbers[4])};
  if (FileNameOf(key) != name || key.bytes == 0 || key.bytes > kMaxCachedBytes) return std::nullopt;
  return key;
}

CacheFile::CacheFile(std::unique_ptr<File> file, const CacheKey& key, uint64_t page_bytes)
    : file_(std::move(file)), key_(key), page_bytes_(page_bytes) {}

uint64_t CacheFile::TagOffset(uint64_t page) const {
  return label_offset() + kLabelBytes + page * kTagBytes;
}

// A chunk and its checksum also fit together in the wrong place. The tag binds them to this one.
std::string CacheFile::TagsOf(uint64_t first_page, std::string_view sums) const {
  const uint32_t object = Crc32c(Concat(FileNameOf(key_), "_", absl::Hex(page_bytes_)));
  const uint64_t page_sums = page_bytes_ / kChunkBytes * kSumBytes;
  std::string tags;
  for (uint64_t i = 0; i * page_sums < sums.size(); ++i) {
    const uint32_t seed = object + static_cast<uint32_t>(first_page + i);
    Encoder(&tags).U32(std::max(Crc32c(sums.substr(i * page_sums, page_sums), seed), 1u));
  }
  return tags;
}

absl::StatusOr<std::string> CacheFile::ReadPadded(uint64_t offset, uint64_t bytes) const {
  std::string out(bytes, '\0');
  JFS_RETURN_IF_ERROR(file_->Read(offset, bytes, out.data()).status());
  return out;
}

absl::Status CacheFile::Write(uint64_t offset, std::string_view bytes) {
  return file_->Write(offset, {&bytes, 1});
}

absl::Status CacheFile::WriteLabel(const Label& label) {
  std::string bytes;
  Encoder out(&bytes);
  out.U64(label.file_id);
  out.U8(static_cast<uint8_t>(label.tier));
  return Write(label_offset(), bytes);
}

absl::StatusOr<CacheFile::Label> CacheFile::Scan(std::vector<bool>* pages) const {
  const uint64_t count = PagesOf(key_.bytes, page_bytes_);
  JFS_ASSIGN_OR_RETURN(const std::string bytes,
                       ReadPadded(label_offset(), TagOffset(count) - label_offset()));
  Decoder in(bytes);
  Label label{.file_id = in.U64()};
  if (const auto tier = static_cast<CacheTier>(in.U8()); tier <= CacheTier::kPinned)
    label.tier = tier;
  pages->resize(count);
  for (uint64_t page = 0; page < count; ++page) (*pages)[page] = in.U32() != 0;
  return label;
}

absl::Status CacheFile::WritePages(uint64_t begin, std::string_view data, std::string_view sums) {
  CHECK_EQ(begin % page_bytes_, 0u);
  // Writes of this size come from a sequential read. They would only push other data out of the
  // page cache, and allocating their range at once saves the kernel more time than it takes.
  if (Reaches(Knob::kCacheBulkBytes, data.size())) {
    file_->Preallocate(begin, data.size());
    JFS_RETURN_IF_ERROR(file_->WriteUncached(begin, data));
  } else if (!data.empty()) {
    JFS_RETURN_IF_ERROR(Write(begin, data));
  }
  JFS_RETURN_IF_ERROR(Write(key_.bytes + begin / kChunkBytes * kSumBytes, sums));
  return Write(TagOffset(begin / page_bytes_), TagsOf(begin / page_bytes_, sums));
}

absl::Status CacheFile::Trim() {
  return file_->Truncate(TagOffset(PagesOf(key_.bytes, page_bytes_)));
}

absl::Status CacheFile::Read(uint64_t begin, uint64_t end, Chunks* out) const {
  const uint64_t first_page = begin / page_bytes_, end_page = PagesOf(end, page_bytes_);
  const uint64_t first_chunk = first_page * page_bytes_ / kChunkBytes;
  const uint64_t end_chunk = ChunksOf(std::min(key_.bytes, end_page * page_bytes_));
  JFS_ASSIGN_OR_RETURN(const std::string tags,
                       ReadPadded(TagOffset(first_page), (end_page - first_page) * kTagBytes));
  for (Decoder in(tags); !in.rest().empty();) {
    if (in.U32() == 0) return absl::NotFoundError("a page is missing");
  }
  JFS_ASSIGN_OR_RETURN(
      const std::string page_sums,
      ReadPadded(key_.bytes + first_chunk * kSumBytes, (end_chunk - first_chunk) * kSumBytes));
  const std::string_view sums = std::string_view(page_sums).substr(
      (begin / kChunkBytes - first_chunk) * kSumBytes, ChunksOf(end - begin) * kSumBytes);

  const size_t before = out->data.size();
  out->data.resize(before + end - begin);
  absl::Status status = file_->Read(begin, end - begin, out->data.data() + before).status();
  if (status.ok() && (tags != TagsOf(first_page, page_sums) ||
                      SumsOf({}, std::string_view(out->data).substr(before)) != sums)) {
    status = absl::DataLossError(Concat(NameOf(key_), " does not match its checksums"));
  }
  if (status.ok()) {
    out->sums += sums;
  } else {
    out->data.resize(before);
  }
  return status;
}

}  // namespace jfs::blocks
