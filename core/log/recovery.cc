#include "core/log/recovery.h"

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/log/replay.h"

namespace jfs::log {
namespace {

// Enough for the header and the block after it, for any block size.
constexpr uint64_t kHeadBytes = 2 * uint64_t{kLargeBlockBytes};
// How much one step reads. It takes little memory, and is large enough for a disk to be fast.
constexpr uint64_t kChunkBytes = uint64_t{1} << 20;
// Of the entries that the state has, at least this share of a segment stays in the log, so that a
// follower that is slightly behind needs no snapshot.
constexpr uint64_t kKeptShareOfSegment = 8;

struct FirstBlock {
  uint32_t bytes;
  BlockOwner owner;
};

// Finds the block after the header in the head of a file whose block size is not known.
std::optional<FirstBlock> FindFirstBlock(std::string_view head) {
  for (const uint32_t bytes : {kSmallBlockBytes, kLargeBlockBytes}) {
    if (head.size() < 2 * size_t{bytes}) continue;
    if (const auto owner = OwnerOfBlock(head.substr(bytes, bytes)))
      return FirstBlock{bytes, *owner};
  }
  return std::nullopt;
}

}  // namespace

Recovery::Recovery(Options options, EntryId applied)
    : impl_(std::make_unique<Impl>(std::move(options), applied)) {}
Recovery::~Recovery() = default;
RecoveryOutput Recovery::Start() { return impl_->Start(); }
RecoveryOutput Recovery::Step(const DiskCompletion& completion) { return impl_->Step(completion); }
const RecoveredLog& Recovery::recovered() const {
  CHECK(impl_->finished_ok());
  return impl_->recovered();
}

Recovery::Impl::Impl(Options options, EntryId applied)
    : options_(std::move(options)), applied_(applied) {
  CHECK(IsBlockSize(options_.block_bytes)) << options_.block_bytes;
  CHECK_EQ(options_.segment_bytes % kLargeBlockBytes, 0u);
  CHECK_GE(options_.segment_bytes / options_.block_bytes, 8u);
  CHECK_LE(options_.segment_bytes / options_.block_bytes, UINT32_MAX);
  CHECK_GE(options_.writes_in_flight, 1u);
  CHECK_GE(options_.spare_segments, 1u);
}

RecoveryOutput Recovery::Impl::Start() {
  CHECK(!started_);
  started_ = true;
  requests_.Add(ListFiles{});
  return {requests_.Take(), false, absl::OkStatus()};
}

RecoveryOutput Recovery::Impl::Step(const DiskCompletion& completion) {
  CHECK(started_);
  CHECK(!finished_);
  if (completion.error != DiskError::kNone) {
    Finish(requests_.Explain(completion));
    return {requests_.Take(), finished_, status_};
  }
  CHECK(requests_.Finished(completion.token)) << "token " << completion.token;
  switch (phase_) {
    case Phase::kList:
      OnList(completion);
      break;
    case Phase::kHeaders:
      OnHeader(completion);
      break;
    case Phase::kScan:
      OnChunk(completion);
      break;
    case Phase::kRewriteRead:
      OnRewriteRead(completion);
      break;
    case Phase::kRewriteWrite:
      RewriteNext();
      break;
  }
  return {requests_.Take(), finished_, status_};
}

void Recovery::Impl::Finish(absl::Status status) {
  finished_ = true;
  status_ = std::move(status);
}

LogStart Recovery::Impl::TakeStart() {
  CHECK(finished_ok());
  return std::move(start_);
}

void Recovery::Impl::OnList(const DiskCompletion& completion) {
  for (const FileInfo& info : completion.files) {
    File file;
    file.name = info.name;
    file.bytes = info.bytes;
    file.named_epoch = ParseSegmentFileName(info.name);
    file.spare_number = ParseSpareFileName(info.name);
    if (file.named_epoch || file.spare_number) files_.push_back(std::move(file));
  }
  std::sort(files_.begin(), files_.end(),
            [](const File& a, const File& b) { return a.name < b.name; });
  phase_ = Phase::kHeaders;
  current_ = 0;
  ReadNextHeader();
}

void Recovery::Impl::ReadNextHeader() {
  while (current_ < files_.size() && files_[current_].bytes == 0) {
    files_[current_].header_error = "the file is empty";
    ++current_;
  }
  if (current_ < files_.size()) {
    requests_.Add(ReadFile{files_[current_].name, 0, kHeadBytes});
    return;
  }
  if (absl::Status identity = FindIdentity(); !identity.ok()) {
    Finish(std::move(identity));
    return;
  }
  SortFiles();
  BeginScan();
  ReadNextChunk();
}

void Recovery::Impl::OnHeader(const DiskCompletion& completion) {
  File& file = files_[current_];
  file.head = std::string(completion.data.view().substr(0, kHeadBytes));
  SegmentHeader header;
  const absl::Status status = DecodeSegmentHeader(file.head, &header);
  if (absl::IsFailedPrecondition(status)) {
    Finish(absl::FailedPreconditionError(absl::StrCat("log: ", file.name, ": ", status.message())));
    return;
  }
  if (status.ok()) {
    file.header = header;
  } else {
    file.header_error = std::string(status.message());
    file.header_beyond = absl::IsOutOfRange(status);
  }
  ++current_;
  ReadNextHeader();
}

// Returns whether the scan of the current segment has found the batch after which a recovery has
// cut the log. The rest of the file is void, and after a short run that is nearly all of it.
bool Recovery::Impl::ReachedCut() const {
  if (current_ + 1 == chain_.size()) return false;
  const std::optional<SegmentHeader>& next = chain_[current_ + 1].header;
  if (!next || next->kind != SegmentHeader::Kind::kRecovered) return false;
  const std::vector<ScannedBatch>& batches = chain_[current_].scan->batches();
  return next->cut.epoch == chain_[current_].epoch && !batches.empty() &&
         batches.back().sequence >= next->cut.sequence;
}

void Recovery::Impl::ReadNextChunk() {
  // The index wraps around after the oldest segment.
  for (; current_ < chain_.size(); --current_, offset_ = 0) {
    ChainSegment& segment = chain_[current_];
    if (!segment.scan) continue;
    const uint64_t end = std::min(chain_file_bytes_[current_], uint64_t{segment.scan->end_block()} *
                                                                   segment.header->block_bytes);
    if (offset_ < end && stops_at_cuts_ && ReachedCut()) {
      // The unread blocks count as absent, so the file is not recycled unchecked.
      stopped_at_cut_ = true;
    } else if (offset_ < end) {
      const uint64_t unit = std::max(segment.header->block_bytes, options_.block_bytes);
      const uint64_t bytes = (std::min(kChunkBytes, end - offset_) + unit - 1) / unit * unit;
      requests_.Add(ReadFile{segment.file, offset_, bytes});
      return;
    }
    segment.scan->Finish();
    if (const std::optional<EntryId> base = FindBaseFrom(current_)) {
      SkipSegmentsBefore(current_, *base);
      break;
    }
  }
  // The extent of corruption depends on all blocks: a misdirected write can be anywhere.
  if (std::exchange(stopped_at_cut_, false) && !raised_base_ && CheckChain(chain_, 0).rot) {
    stops_at_cuts_ = false;
    BeginScan();
    return ReadNextChunk();
  }
  Check();
  phase_ = Phase::kRewriteWrite;
  current_ = 0;
  RewriteNext();
}

void Recovery::Impl::OnChunk(const DiskCompletion& completion) {
  ChainSegment& segment = chain_[current_];
  std::string_view bytes = completion.data.view();
  const uint64_t asked = std::min(kChunkBytes, chain_file_bytes_[current_] - offset_);
  // If the file ends before its listed size, the missing blocks count as absent.
  const bool ended = bytes.size() < asked;
  if (offset_ == 0)
    bytes.remove_prefix(std::min<size_t>(bytes.size(), segment.header->block_bytes));
  segment.scan->Feed(bytes);
  offset_ = ended ? UINT64_MAX : offset_ + kChunkBytes;
  ReadNextChunk();
}

void Recovery::Impl::RewriteNext() {
  while (current_ < rewrites_.size() && rewrites_[current_].offset >= rewrites_[current_].end)
    ++current_;
  if (current_ == rewrites_.size()) {
    Finish(absl::OkStatus());
    return;
  }
  const Stretch& stretch = rewrites_[current_];
  phase_ = Phase::kRewriteRead;
  requests_.Add(
      ReadFile{stretch.file, stretch.offset, std::min(kChunkBytes, stretch.end - stretch.offset)});
}

void Recovery::Impl::OnRewriteRead(const DiskCompletion& completion) {
  Stretch& stretch = rewrites_[current_];
  const uint64_t asked = std::min(kChunkBytes, stretch.end - stretch.offset);
  if (completion.data.size() != asked) {
    Finish(absl::DataLossError(
        absl::StrCat("log: ", stretch.file, " at offset ", stretch.offset,
                     " ended early on the second reading: another process changes the log")));
    return;
  }
  phase_ = Phase::kRewriteWrite;
  requests_.Add(WriteFile{stretch.file, stretch.offset, completion.data});
  stretch.offset += asked;
}

// ---- Classifying the files ----
//
// Finds out what each file of the directory is: a segment of the log, a void one, a spare
// or rubbish.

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
    if (const std::optional<FirstBlock> block = FindFirstBlock(file.head)) {
      incarnation_ = block->owner.incarnation;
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

  uint32_t block_bytes = file.header ? file.header->block_bytes : options_.block_bytes;
  // Without a header, only the first block shows that the file has another block size.
  if (!file.header) {
    if (const std::optional<FirstBlock> block = FindFirstBlock(file.head))
      block_bytes = block->bytes;
  }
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
}

void Recovery::Impl::BeginScan() {
  phase_ = Phase::kScan;
  current_ = chain_.size() - 1;
  offset_ = 0;
  chain_file_bytes_.clear();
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

// Anything unusual makes the recovery read the whole log.
std::optional<EntryId> Recovery::Impl::FindBaseFrom(size_t first) const {
  if (applied_.index == 0 || !beyond_.empty()) return std::nullopt;
  const std::span<const ChainSegment> tail = std::span(chain_).subspan(first);
  const Verdict verdict = CheckChain(tail, tail.front().epoch);
  if (verdict.rot || verdict.standing.empty()) return std::nullopt;
  Replay replay;
  uint64_t applied_bytes = 0;
  const BatchRecord* last = nullptr;
  for (const StandingBatch& where : verdict.standing) {
    const ScannedBatch& batch = At({first + where.segment, where.batch});
    if (!replay.Apply(batch.record.operations)) return std::nullopt;
    if (replay.next() <= applied_.index) {
      applied_bytes += uint64_t{batch.blocks} * tail[where.segment].header->block_bytes;
    }
    last = &batch.record;
  }
  const std::vector<LogEntry>& entries = replay.entries();
  if (!last->corruption.empty() || last->oldest_epoch >= tail.front().epoch || entries.empty() ||
      applied_bytes < options_.segment_bytes / kKeptShareOfSegment) {
    return std::nullopt;
  }
  // Only if the log has the applied entry are the entries before it known to be committed.
  const uint64_t offset = applied_.index - entries.front().index;
  if (offset >= entries.size() || entries[offset].term != applied_.term) return std::nullopt;
  return EntryId{entries.front().index, entries.front().term};
}

void Recovery::Impl::SkipSegmentsBefore(size_t first, EntryId base) {
  raised_base_ = base;
  for (const ChainSegment& segment : std::span(chain_).first(first)) {
    if (segment.missing) continue;
    // A file with the name of a spare would be reused before the new base is durable.
    const File& file = *std::ranges::find(files_, segment.file, &File::name);
    start_.unused.push_back({file.name, Reusable(file) && file.named_epoch.has_value()});
  }
  const auto skipped = static_cast<ptrdiff_t>(first);
  chain_.erase(chain_.begin(), chain_.begin() + skipped);
  chain_file_bytes_.erase(chain_file_bytes_.begin(), chain_file_bytes_.begin() + skipped);
}

// ---- The result ----
//
// Turns the verdict into the result: entries, hard state, base, and where the log goes on.

const ScannedBatch& Recovery::Impl::At(const StandingBatch& where) const {
  return chain_[where.segment].scan->batches()[where.batch];
}

void Recovery::Impl::SetCorruption(std::string text) {
  if (!recovered_.corrupt) recovered_.corruption = std::move(text);
  recovered_.corrupt = true;
}

void Recovery::Impl::Check() {
  start_.options = options_;
  start_.options.identity.incarnation = incarnation_;
  const Verdict verdict = CheckChain(chain_, raised_base_ ? chain_.front().epoch : 0);
  ReplayStanding(verdict);
  TakePositions(verdict);
  CheckContiguous();
  const uint64_t last =
      recovered_.entries.empty() ? recovered_.base.index : recovered_.entries.back().index;
  if (verdict.rot) {
    // Other corruption, or older corruption that is not repaired yet, may have destroyed more.
    if (!recovered_.corrupt && beyond_.empty()) recovered_.last_index = verdict.last_index;
    SetCorruption(absl::StrCat(verdict.file, " at offset ", verdict.offset, ": ", verdict.what,
                               "; entries from index ", last + 1, " on may be lost"));
  } else if (!beyond_.empty()) {
    SetCorruption(absl::StrCat(beyond_, "; entries from index ", last + 1, " on may be lost"));
  } else if (chain_.empty() && had_log_) {
    SetCorruption(
        "no segment is left in the log directory, but spare files show that there was a log; "
        "entries from index 1 "
        "on may be lost");
  }
  recovered_.torn_tail = verdict.torn && !recovered_.corrupt;
  recovered_.existed = !chain_.empty() || had_log_;
  recovered_.identity = start_.options.identity;
  start_.next_index = last + 1;
  start_.base = recovered_.base;
  start_.hard_state = recovered_.hard_state;
  start_.corruption = recovered_.corruption;
  start_.watermark = std::min(verdict.watermark, start_.cut.sequence);
  PlanRewrites(verdict);
  SortSegments(verdict);
  if (!recovered_.existed) ForgetUnfinishedStart();
  chain_.clear();
}

// Forgets the files of a first start that did not finish. A spare with a number above 1 would show
// that there was a log (see SortFile), so the next start must use number 1 again. It makes that
// file anew unless it is ready.
void Recovery::Impl::ForgetUnfinishedStart() {
  std::vector<UnusedFile>& unused = start_.unused;
  unused.erase(std::remove_if(unused.begin(), unused.end(),
                              [](const UnusedFile& file) {
                                return !file.reusable && ParseSpareFileName(file.file).has_value();
                              }),
               unused.end());
  start_.next_spare_number = unused.empty() ? 1 : 2;
}

void Recovery::Impl::ReplayStanding(const Verdict& verdict) {
  Replay replay;
  for (const StandingBatch& where : verdict.standing) {
    const ScannedBatch& batch = At(where);
    if (!replay.Apply(batch.record.operations)) {
      SetCorruption(absl::StrCat(chain_[where.segment].file, ": batch ", batch.sequence,
                                 " does not follow from the ones before it"));
      replay = Replay();
      start_.index.Clear();
      break;
    }
    if (const std::optional<uint64_t> changed = replay.changed_from()) {
      start_.index.Truncate(*changed);
      // This batch has written all entries that are now at or above the changed index.
      if (!replay.entries().empty() && replay.entries().back().index >= *changed) {
        const uint64_t first = std::max(*changed, replay.entries().front().index);
        start_.index.Add({first, replay.entries().back().index, chain_[where.segment].epoch,
                          batch.first_block, batch.blocks, batch.sequence});
      }
    }
    start_.cut = {chain_[where.segment].epoch, batch.sequence, batch.crc};
  }
  recovered_.entries = replay.TakeEntries();
}

void Recovery::Impl::TakePositions(const Verdict& verdict) {
  if (!verdict.standing.empty()) {
    const BatchRecord& last = At(verdict.standing.back()).record;
    recovered_.hard_state = last.hard_state;
    recovered_.base =
        raised_base_ && raised_base_->index > last.base.index ? *raised_base_ : last.base;
    if (!last.corruption.empty()) SetCorruption(last.corruption);
  }
  if (verdict.newest) {
    // Entries after the corruption are lost. But the newest hard state has the node's promises, and
    // the newest base is still true of the state.
    const BatchRecord& newest = At(*verdict.newest).record;
    recovered_.hard_state = newest.hard_state;
    if (newest.base.index > recovered_.base.index) recovered_.base = newest.base;
    if (!newest.corruption.empty()) SetCorruption(newest.corruption);
  }
}

void Recovery::Impl::CheckContiguous() {
  std::vector<LogEntry>& entries = recovered_.entries;
  const uint64_t base = recovered_.base.index;
  const auto keep = std::partition_point(
      entries.begin(), entries.end(), [&](const LogEntry& entry) { return entry.index <= base; });
  entries.erase(entries.begin(), keep);
  start_.index.DropThrough(base);
  if (entries.empty() || entries.front().index == base + 1) return;
  SetCorruption(absl::StrCat("the log begins with entry ", entries.front().index,
                             ", but the state below it ends with ", base));
  entries.clear();
  start_.index.Clear();
}

void Recovery::Impl::PlanRewrites(const Verdict& verdict) {
  // If the process was killed, these batches may be in a cache only. They can be read now, but
  // would be lost in a power failure. What recovery reports must be durable, so they are written
  // again without a change.
  for (const StandingBatch& where : verdict.standing) {
    const ScannedBatch& batch = At(where);
    if (batch.sequence <= verdict.watermark) continue;
    const ChainSegment& segment = chain_[where.segment];
    const uint64_t block_bytes = segment.header->block_bytes;
    const uint64_t unit = std::max<uint64_t>(block_bytes, options_.block_bytes);
    const uint64_t offset = batch.first_block * block_bytes / unit * unit;
    const uint64_t end =
        ((uint64_t{batch.first_block} + batch.blocks) * block_bytes + unit - 1) / unit * unit;
    if (!rewrites_.empty() && rewrites_.back().file == segment.file &&
        offset <= rewrites_.back().end) {
      rewrites_.back().end = std::max(rewrites_.back().end, end);
    } else {
      rewrites_.push_back({segment.file, offset, end});
    }
  }
}

void Recovery::Impl::SortSegments(const Verdict& verdict) {
  const size_t none = chain_.size();
  const size_t first = verdict.standing.empty() ? none : verdict.standing.front().segment;
  const size_t last = verdict.standing.empty() ? none : verdict.standing.back().segment;
  for (size_t i = 0; i < chain_.size(); ++i) {
    const ChainSegment& segment = chain_[i];
    if (segment.missing) continue;
    const bool whole = segment.scan && !segment.scan->corrupt_blocks() &&
                       chain_file_bytes_[i] == segment.header->segment_bytes;
    const bool reusable = whole && segment.header->segment_bytes == options_.segment_bytes &&
                          segment.header->block_bytes == options_.block_bytes;
    // Segments between the first and the last one stay, even if they hold no batch that counts.
    if (segment.header && i >= first && i <= last) {
      LiveSegment live;
      live.epoch = segment.epoch;
      live.file = segment.file;
      live.block_bytes = segment.header->block_bytes;
      live.blocks = segment.header->blocks();
      live.used = live.blocks;
      live.reusable = reusable;
      start_.live.push_back(std::move(live));
    } else {
      start_.unused.push_back({segment.file, reusable && !recovered_.corrupt});
    }
  }
}

}  // namespace jfs::log
