#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/log/recovery.h"

// Finds out what each file of the directory is: a segment of the log, a void one, a spare
// or rubbish.
namespace jfs::log {

absl::Status Recovery::Impl::FindIdentity() {
  const File* known = nullptr;
  bool undecided = false;
  for (const File& file : files_) {
    if (!file.header) {
      undecided |= file.named_epoch.has_value();
      continue;
    }
    const ClusterNode& identity = file.header->identity;
    if (identity.node != options_.identity.node) {
      return absl::FailedPreconditionError(
          absl::StrCat("log: ", file.name, " belongs to node ", identity.node.value,
                       ", this is node ", options_.identity.node.value,
                       ": correct namespace.meta-dir or namespace.backend.raft.hostname"));
    }
    if (known != nullptr && identity.incarnation != known->header->identity.incarnation) {
      return absl::FailedPreconditionError(
          absl::StrCat("log: ", file.name, " and ", known->name,
                       " are of different disks (incarnations): files of two logs were mixed, put "
                       "them apart again"));
    }
    known = &file;
  }
  incarnation_ = options_.identity.incarnation;
  if (known != nullptr) {
    incarnation_ = known->header->identity.incarnation;
    return absl::OkStatus();
  }
  if (!undecided) return absl::OkStatus();
  // No header is left. But any valid block names the disk to which it belongs.
  bool anything = false;
  for (const File& file : files_) {
    if (!file.named_epoch) continue;
    for (const uint32_t block_bytes : {kSmallBlockBytes, kLargeBlockBytes}) {
      const std::string_view block = std::string_view(file.head).substr(0, 2 * size_t{block_bytes});
      if (block.size() < 2 * size_t{block_bytes}) continue;
      const std::optional<BlockOwner> owner = OwnerOfBlock(block.substr(block_bytes));
      if (!owner) continue;
      incarnation_ = owner->incarnation;
      return absl::OkStatus();
    }
    const std::string_view first = std::string_view(file.head).substr(
        std::min<size_t>(file.head.size(), options_.block_bytes));
    anything |= first.empty() || first.find_first_not_of('\0') != std::string_view::npos;
  }
  if (!anything) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrCat("log: no file in the log directory has a valid header (", files_.front().name,
                   " at offset 0), so it is unknown which disk this was: restore the files, or "
                   "move them away and let the node come back with an empty disk"));
}

bool Recovery::Impl::Reusable(const File& file) const {
  return file.header && file.bytes == options_.segment_bytes &&
         file.header->segment_bytes == options_.segment_bytes &&
         file.header->block_bytes == options_.block_bytes;
}

void Recovery::Impl::AddToChain(ChainSegment segment, const File& file) {
  for (const ChainSegment& other : chain_) {
    // The same segment can be there under two names. Both files have the same first blocks. Keep
    // the first one: the other is rubbish.
    if (other.epoch == segment.epoch) {
      start_.unused.push_back({file.name, false});
      return;
    }
  }
  chain_.push_back(std::move(segment));
}

// Returns true if the file's name, or a spare's header, has a number beyond kLargestNumber. The
// file may have been anything, so it is left out and reported. If its header has a valid epoch, new
// segments still get a greater one.
bool Recovery::Impl::BeyondAllNumbers(const File& file) {
  const bool name = file.named_epoch.value_or(0) > kLargestNumber ||
                    file.spare_number.value_or(0) > kLargestNumber;
  if (!name && (!file.header_beyond || file.named_epoch)) return false;
  beyond_ = absl::StrCat(
      file.name, " at offset 0: ",
      name ? "the number in the name is larger than any that is ever given" : file.header_error);
  had_log_ = true;
  if (file.header) start_.next_epoch = std::max(start_.next_epoch, file.header->epoch + 1);
  start_.unused.push_back({file.name, false});
  return true;
}

void Recovery::Impl::SortFile(File& file) {
  if (BeyondAllNumbers(file)) return;
  const bool is_segment = file.header && file.header->kind != SegmentHeader::Kind::kSpare;
  const uint64_t header_epoch = is_segment ? file.header->epoch : 0;
  const uint64_t epoch = std::max(header_epoch, file.named_epoch.value_or(0));
  start_.next_epoch = std::max(start_.next_epoch, epoch + 1);
  if (file.spare_number)
    start_.next_spare_number = std::max(start_.next_spare_number, *file.spare_number + 1);

  const uint32_t block_bytes = file.header ? file.header->block_bytes : options_.block_bytes;
  if (file.head.size() >= 2 * size_t{block_bytes}) {
    const std::string_view block = std::string_view(file.head).substr(block_bytes, block_bytes);
    file.first_block = DecodeBlock(block, epoch, incarnation_, 1).kind;
    // A disk can lose the name and the header of a segment, although it has called them durable.
    // If a later segment had the same epoch, the old batch could look like one of that segment.
    const std::optional<BlockOwner> owner = OwnerOfBlock(block);
    if (owner && owner->incarnation == incarnation_) {
      start_.next_epoch = std::max(start_.next_epoch, owner->epoch + 1);
    }
  }
  file.head.clear();

  // The header is durable before the rename, and no other batch is written before the rename is
  // durable. So a crash can leave a segment's header in a file with another name. If block 1 has a
  // batch, the file is a segment whose rename was lost. Otherwise it is a spare that was about to
  // become a segment.
  if (is_segment && header_epoch == epoch) {
    if (file.named_epoch == epoch || file.first_block == BlockKind::kNew) {
      AddToChain({epoch, file.name, file.header, "", std::nullopt, false}, file);
      return;
    }
  } else if (file.named_epoch) {
    // The file has a segment's name, so it once had a durable header. If there is no trace of a
    // batch, the segment was made ahead and never used. But a header with a number beyond
    // kLargestNumber is always reported.
    const bool never_used =
        (file.first_block == BlockKind::kZero || file.first_block == BlockKind::kOld) &&
        !file.header_beyond;
    if (!never_used) {
      std::string reason =
          file.header ? "the header is of an earlier life of the file" : file.header_error;
      had_log_ = true;
      AddToChain({epoch, file.name, std::nullopt, std::move(reason), std::nullopt, false}, file);
      return;
    }
    start_.unused.push_back({file.name, false});
    return;
  }
  // The very first segment is made from spare 1. All other files are made only once there is a log.
  had_log_ |= file.header && (file.named_epoch || file.spare_number > 1);
  start_.unused.push_back({file.name, Reusable(file)});
}

void Recovery::Impl::SortFiles() {
  for (File& file : files_) SortFile(file);
  std::sort(chain_.begin(), chain_.end(),
            [](const ChainSegment& a, const ChainSegment& b) { return a.epoch < b.epoch; });
  DropVoid();
  AddMissing();
  std::map<std::string, uint64_t> bytes;
  for (const File& file : files_) bytes[file.name] = file.bytes;
  for (ChainSegment& segment : chain_) {
    const auto found = bytes.find(segment.file);
    const uint64_t file_bytes = segment.missing || found == bytes.end() ? 0 : found->second;
    chain_file_bytes_.push_back(file_bytes);
    if (!segment.header) continue;
    // The scan covers the blocks that the file has, and one more. So memory does not depend on a
    // wrong header, and one absent block shows that the file is too short.
    const uint32_t block_bytes = segment.header->block_bytes;
    const uint64_t present = file_bytes / block_bytes + 1;
    const uint64_t end =
        std::min<uint64_t>(segment.header->blocks(), std::max<uint64_t>(present, 2));
    segment.scan.emplace(segment.epoch, incarnation_, block_bytes, 1, static_cast<uint32_t>(end));
  }
}

// Drops void segments. A segment that was opened by a recovery makes every segment void that is
// between the one of its cut and itself.
void Recovery::Impl::DropVoid() {
  std::vector<ChainSegment> kept;
  uint64_t void_above = UINT64_MAX;  // segments of a greater epoch are void
  for (size_t i = chain_.size(); i-- > 0;) {
    ChainSegment& segment = chain_[i];
    if (segment.epoch > void_above) {
      const auto file = std::find_if(files_.begin(), files_.end(),
                                     [&](const File& one) { return one.name == segment.file; });
      start_.unused.push_back({segment.file, Reusable(*file)});
      continue;
    }
    void_above = UINT64_MAX;
    if (segment.header && segment.header->kind == SegmentHeader::Kind::kRecovered) {
      void_above = segment.header->cut.epoch;
    }
    kept.insert(kept.begin(), std::move(segment));
  }
  chain_ = std::move(kept);
}

// Adds segments that a later one names and that are not there. CheckChain finds out whether they
// are still needed.
void Recovery::Impl::AddMissing() {
  std::vector<ChainSegment> missing;
  for (const ChainSegment& segment : chain_) {
    if (!segment.header) continue;
    const bool rolled = segment.header->kind == SegmentHeader::Kind::kRolled;
    const uint64_t before = rolled ? segment.header->previous_epoch : segment.header->cut.epoch;
    const bool there = std::any_of(chain_.begin(), chain_.end(),
                                   [&](const ChainSegment& one) { return one.epoch == before; });
    if (before == 0 || there) continue;
    missing.push_back({before, SegmentFileName(before), std::nullopt, "the segment is missing",
                       std::nullopt, true});
  }
  chain_.insert(chain_.end(), missing.begin(), missing.end());
  std::sort(chain_.begin(), chain_.end(),
            [](const ChainSegment& a, const ChainSegment& b) { return a.epoch < b.epoch; });
}

}  // namespace jfs::log
