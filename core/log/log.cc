#include "core/log/log.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/knobs.h"
#include "core/log/batch_record.h"
#include "core/log/block.h"
#include "core/log/log_start.h"
#include "core/log/recovery.h"
#include "core/log/replay.h"
#include "core/log/request_queue.h"
#include "core/log/segment_pool.h"
#include "core/log/segment_scan.h"

namespace jfs::log {

// This class keeps two views of the end of the log. The *queued* view (next_index_, queued_base_)
// includes every call so far. It is used to check the next one. The *built* view (index_, base_,
// hard_state_, corruption_) includes only what was put into a batch. The next batch is made from
// it.
class Log::Impl {
 public:
  explicit Impl(LogStart start);

  LogOutput Append(Batch batch);
  LogOutput Complete(const DiskCompletion& completion);
  LogOutput Compact(EntryId base);
  LogOutput ReadEntries(uint64_t token, uint64_t first, uint64_t end, uint64_t max_bytes);
  LogOutput Idle();
  bool watermark_behind() const;
  uint64_t bytes_kept() const { return live_bytes_; }
  uint64_t LastIndexBeyond(uint64_t bytes) const;
  uint64_t writes_outstanding() const { return in_flight_.size(); }

 private:
  // One call of Append, Compact or Idle, waiting to become part of a batch on the disk.
  struct Item {
    std::optional<uint64_t> token;
    std::string operations;  // encoded
    uint64_t operation_count = 0;
    std::optional<std::string> hard_state;
    std::optional<EntryId> base;  // Compact
    std::optional<EntryId> reset_to;
    std::optional<uint64_t> truncate_from;
    uint64_t first = 0;  // entries [first, first + count)
    uint64_t count = 0;
    bool corruption_repaired = false;
    bool matters = true;  // false for an empty batch, which only brings a watermark
  };
  struct Write {
    DiskToken disk_token;
    uint64_t sequence = 0;
    uint64_t oldest_epoch = 0;
    std::vector<uint64_t> tokens;
    bool done = false;
  };
  struct Read {
    uint64_t token = 0;
    uint64_t next = 0;  // first entry still wanted
    uint64_t end = 0;
    uint64_t bytes_left = 0;
    std::vector<LogEntry> entries;
    DiskToken disk_token;  // zero: nothing is being read
    uint64_t offset = 0;   // of what is being read
    std::vector<EntryExtent> extents;
  };

  LogOutput TakeOutput();
  void Die(absl::Status error);
  void Start();
  void Pump();
  void TakeSegments();
  void MakeSegments();

  // ---- Appending ----
  absl::Status CheckNumbersLeft() const;
  absl::Status CheckBounds(const Batch& batch) const;
  void CheckAndQueue(Batch batch);
  bool WriteNext();
  size_t GroupSize(uint64_t* operation_bytes, uint64_t* operation_count) const;
  uint64_t RecordBytes(uint64_t operation_bytes) const;
  bool MakeRoom(uint64_t blocks);
  void Absorb(const Item& item, std::optional<EntryExtent>* extent);
  void PutBatch(size_t items, uint64_t operation_count);
  uint64_t OldestNeeded(uint64_t current_epoch) const;
  void OnWritten(DiskToken token);
  void AddLive(LiveSegment segment);
  void GiveBackSegments();

  // ---- Reading ----
  void ServeReads();
  bool StartRead(Read& read);
  void OnRead(Read& read, const SharedBytes& data);
  absl::Status TakeExtent(const EntryExtent& extent, std::string_view blocks, Read& read);
  void EndRead(Read& read, absl::Status status);
  LiveSegment* FindSegment(uint64_t epoch);

  const LogStart start_;
  RequestQueue requests_;
  SegmentPool pool_;
  bool started_ = false;
  absl::Status error_;
  LogOutput out_;

  uint64_t next_index_;
  EntryId queued_base_;
  bool queued_any_ = false;  // a batch or a base of this run
  std::deque<Item> queue_;

  EntryId base_;
  std::string hard_state_;
  std::string corruption_;
  EntryIndex index_;
  uint64_t built_next_index_;

  std::deque<LiveSegment> live_;
  uint64_t live_bytes_ = 0;  // of these segments
  bool open_ = false;        // live_.back() takes batches
  std::optional<SegmentPool::Segment> next_segment_;
  uint64_t next_epoch_;

  uint64_t last_sequence_;
  uint32_t last_crc_;
  uint64_t durable_sequence_;
  uint64_t durable_oldest_ = 0;
  uint64_t last_watermark_;     // of the last batch built
  uint64_t last_that_matters_;  // sequence of the last batch that a watermark should cover
  uint64_t last_oldest_ = 0;    // of the last batch built
  std::deque<Write> in_flight_;
  uint64_t first_batch_blocks_ = 0;
  std::deque<Read> reads_;
};

Log::Log(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Log::~Log() = default;
LogOutput Log::Append(Batch batch) { return impl_->Append(std::move(batch)); }
LogOutput Log::Complete(const DiskCompletion& completion) { return impl_->Complete(completion); }
LogOutput Log::Compact(EntryId base) { return impl_->Compact(base); }
LogOutput Log::ReadEntries(uint64_t token, uint64_t first, uint64_t end, uint64_t max_bytes) {
  return impl_->ReadEntries(token, first, end, max_bytes);
}
LogOutput Log::Idle() { return impl_->Idle(); }
bool Log::watermark_behind() const { return impl_->watermark_behind(); }
uint64_t Log::bytes_kept() const { return impl_->bytes_kept(); }
uint64_t Log::LastIndexBeyond(uint64_t bytes) const { return impl_->LastIndexBeyond(bytes); }
uint64_t Log::writes_outstanding() const { return impl_->writes_outstanding(); }

std::unique_ptr<Log> Recovery::TakeLog() {
  return std::unique_ptr<Log>(new Log(std::make_unique<Log::Impl>(impl_->TakeStart())));
}

namespace {

SegmentPool::Settings PoolSettings(const LogStart& start) {
  SegmentPool::Settings settings;
  settings.identity = start.options.identity;
  settings.segment_bytes = start.options.segment_bytes;
  settings.block_bytes = start.options.block_bytes;
  settings.next_spare_number = start.next_spare_number;
  return settings;
}

}  // namespace

Log::Impl::Impl(LogStart start)
    : start_(std::move(start)),
      pool_(PoolSettings(start_), &requests_),
      next_index_(start_.next_index),
      queued_base_(start_.base),
      base_(start_.base),
      hard_state_(start_.hard_state),
      corruption_(start_.corruption),
      index_(start_.index),
      built_next_index_(start_.next_index),
      next_epoch_(start_.next_epoch),
      last_sequence_(start_.cut.sequence),
      last_crc_(start_.cut.crc),
      durable_sequence_(start_.cut.sequence),
      last_watermark_(start_.watermark),
      last_that_matters_(start_.cut.sequence) {
  for (const LiveSegment& segment : start_.live) AddLive(segment);
}

LogOutput Log::Impl::TakeOutput() {
  out_.requests = requests_.Take();
  return std::exchange(out_, {});
}

void Log::Impl::Die(absl::Status error) {
  error_ = std::move(error);
  out_.durable.clear();
  out_.error = error_;
  for (Read& read : reads_) EndRead(read, error_);
  reads_.clear();
}

LogOutput Log::Impl::Append(Batch batch) {
  if (!error_.ok()) {
    out_.error = error_;
    return TakeOutput();
  }
  if (absl::Status bounds = CheckBounds(batch); !bounds.ok()) {
    Die(std::move(bounds));
    return TakeOutput();
  }
  // The first segment of this run must not repeat corruption that the batch after it repairs: a
  // crash between the two would leave the text, but nothing to repair.
  if (!started_ && batch.reset_to && batch.corruption_repaired) corruption_.clear();
  Start();
  CheckAndQueue(std::move(batch));
  Pump();
  return TakeOutput();
}

LogOutput Log::Impl::Complete(const DiskCompletion& completion) {
  if (!error_.ok()) {
    out_.error = error_;
    return TakeOutput();
  }
  if (completion.error == DiskError::kNoSpace && pool_.GiveUpSpare(completion.token)) {
    CHECK(requests_.Finished(completion.token));
    return TakeOutput();
  }
  if (completion.error != DiskError::kNone) {
    Die(requests_.Explain(completion));
    return TakeOutput();
  }
  CHECK(requests_.Finished(completion.token)) << "token " << completion.token;
  const auto read = std::find_if(reads_.begin(), reads_.end(), [&](const Read& one) {
    return one.disk_token == completion.token;
  });
  if (read != reads_.end()) {
    OnRead(*read, completion.data);
  } else if (!pool_.Complete(completion.token)) {
    OnWritten(completion.token);
  }
  Pump();
  return TakeOutput();
}

// Opens the first segment of this run. Its first batch repeats hard state, base and corruption. So
// once its header is durable, nothing before the cut is needed except the entries.
void Log::Impl::Start() {
  if (started_) return;
  started_ = true;
  const uint64_t epoch = next_epoch_++;
  BatchRecord record;
  record.previous_crc = last_crc_;
  record.oldest_epoch = OldestNeeded(epoch);
  record.base = base_;
  record.hard_state = hard_state_;
  record.corruption = corruption_;
  BatchPlace place;
  place.epoch = epoch;
  place.incarnation = start_.options.identity.incarnation;
  place.first_block = 1;
  place.sequence = ++last_sequence_;
  place.watermark = durable_sequence_;
  EncodedBatch batch = EncodeBlocks(EncodeRecord(record), place, start_.options.block_bytes);
  last_crc_ = batch.crc;
  last_watermark_ = place.watermark;
  last_oldest_ = record.oldest_epoch;
  last_that_matters_ = 0;  // the segment's header proves that it is durable
  first_batch_blocks_ = batch.blocks.size() / start_.options.block_bytes;
  for (const UnusedFile& unused : start_.unused) {
    // Spares that are ready may be used at once. Other files must wait until the cut is durable.
    if (unused.reusable && ParseSpareFileName(unused.file)) pool_.AddSpare(unused.file);
  }
  pool_.Prepare(SegmentHeader::Kind::kRecovered, epoch, 0, start_.cut, 1 + first_batch_blocks_,
                std::move(batch.blocks));
}

void Log::Impl::Pump() {
  TakeSegments();
  while (open_ && !queue_.empty() && in_flight_.size() < start_.options.writes_in_flight) {
    if (!WriteNext()) break;
  }
  MakeSegments();
  ServeReads();
}

void Log::Impl::TakeSegments() {
  std::optional<SegmentPool::Segment> segment = pool_.TakePrepared();
  if (!segment) return;
  if (open_) {
    next_segment_ = std::move(segment);
    return;
  }
  LiveSegment live;
  live.epoch = segment->epoch;
  live.file = segment->file;
  live.block_bytes = start_.options.block_bytes;
  live.blocks = segment->blocks;
  live.used = static_cast<uint32_t>(1 + first_batch_blocks_);
  live.reusable = segment->blocks == pool_.segment_blocks();
  AddLive(std::move(live));
  open_ = true;
  durable_sequence_ = last_sequence_;
  durable_oldest_ = last_oldest_;
  pool_.WantSpares(start_.options.spare_segments - 1);
  for (const UnusedFile& unused : start_.unused) {
    if (unused.reusable && ParseSpareFileName(unused.file)) continue;
    pool_.GiveBack(unused.file, unused.reusable);
  }
  GiveBackSegments();
}

// Makes the next segment ahead of time, so that no batch has to wait for it.
void Log::Impl::MakeSegments() {
  if (!open_ || next_segment_ || pool_.preparing()) return;
  pool_.Prepare(SegmentHeader::Kind::kRolled, next_epoch_++, live_.back().epoch, CutPoint(), 2, "");
}

LogOutput Log::Impl::Idle() {
  if (watermark_behind()) {
    if (absl::Status bounds = CheckNumbersLeft(); !bounds.ok()) {
      Die(std::move(bounds));
      return TakeOutput();
    }
    if (started_) {
      Item item;
      item.matters = false;
      queue_.push_back(std::move(item));
    } else {
      Start();
    }
    Pump();
  }
  return TakeOutput();
}

bool Log::Impl::watermark_behind() const {
  if (!error_.ok()) return false;
  // A corrupt log stays as it is until the caller appends to it.
  if (!started_ && !corruption_.empty()) return false;
  return queue_.empty() && in_flight_.empty() && last_that_matters_ > last_watermark_;
}

uint64_t Log::Impl::LastIndexBeyond(uint64_t bytes) const {
  size_t first = 0;
  for (uint64_t left = live_bytes_; left > bytes && first + 1 < live_.size(); ++first) {
    left -= uint64_t{live_[first].blocks} * live_[first].block_bytes;
  }
  return first == 0 ? 0 : index_.LastBefore(live_[first].epoch);
}

void Log::Impl::AddLive(LiveSegment segment) {
  live_bytes_ += uint64_t{segment.blocks} * segment.block_bytes;
  live_.push_back(std::move(segment));
}

// ---- Appending ----
//
// Turns calls into batches on the disk.

// Checks that the log may go on. The numbers of batches, segments and files continue those on the
// disk, and recovery takes a number beyond kLargestNumber for corruption. So the log must not
// write one.
absl::Status Log::Impl::CheckNumbersLeft() const {
  constexpr uint64_t kEnd = kLargestNumber - kNumbersInReserve;
  if (next_epoch_ <= kEnd && last_sequence_ <= kEnd && pool_.next_spare_number() <= kEnd)
    return absl::OkStatus();
  return absl::OutOfRangeError(
      absl::StrCat("log: epoch ", next_epoch_, ", batch ", last_sequence_, " or file number ",
                   pool_.next_spare_number(),
                   " is too close to the largest that the format allows, ", kLargestNumber,
                   ": no log grows that far, so the files were changed (move them away and let "
                   "the node come back with an empty disk)"));
}

absl::Status Log::Impl::CheckBounds(const Batch& batch) const {
  uint64_t index = batch.truncate_from.value_or(0);
  uint64_t term = 0;
  if (batch.reset_to) {
    index = std::max(index, batch.reset_to->index);
    term = batch.reset_to->term;
  }
  for (const LogEntry& entry : batch.entries) {
    index = std::max(index, entry.index);
    term = std::max(term, entry.term);
  }
  if (index <= kLargestNumber && term <= kLargestNumber) return CheckNumbersLeft();
  return absl::OutOfRangeError(absl::StrCat(
      "log: entry ", index, " or term ", term, " is beyond the largest that the format allows, ",
      kLargestNumber, ": no cluster counts that far, so a peer or the disk gave a wrong number"));
}

void Log::Impl::CheckAndQueue(Batch batch) {
  const bool first_of_run = !std::exchange(queued_any_, true);
  Item item;
  item.token = batch.token;
  item.truncate_from = batch.truncate_from;
  item.reset_to = batch.reset_to;
  item.corruption_repaired = batch.corruption_repaired;
  if (batch.hard_state) CHECK_LE(batch.hard_state->size(), kMaxHardStateBytes);
  item.hard_state = std::move(batch.hard_state);
  if (batch.reset_to) {
    CHECK(!batch.truncate_from) << "a reset voids everything already";
    // Only the first batch of a run may go below the base (see Batch::reset_to).
    CHECK(batch.reset_to->index >= queued_base_.index || first_of_run);
    EncodeOperation(ResetOperation{*batch.reset_to}, &item.operations);
    ++item.operation_count;
    next_index_ = batch.reset_to->index + 1;
    queued_base_ = *batch.reset_to;
  }
  if (batch.truncate_from) {
    // Entries up to the base are applied, and are in the durable state. So no caller may void them.
    CHECK_GT(*batch.truncate_from, queued_base_.index);
    CHECK_LE(*batch.truncate_from, next_index_);
    EncodeOperation(TruncateOperation{*batch.truncate_from}, &item.operations);
    ++item.operation_count;
    next_index_ = *batch.truncate_from;
  }
  if (!batch.entries.empty()) {
    item.first = next_index_;
    item.count = batch.entries.size();
    for (const LogEntry& entry : batch.entries) {
      CHECK_EQ(entry.index, next_index_);
      ++next_index_;
    }
    EncodeOperation(AppendOperation{std::move(batch.entries)}, &item.operations);
    ++item.operation_count;
  }
  CHECK_LE(item.operations.size(), kMaxBatchBytes);
  if (start_.options.bugs.Has(PlantedBug::kR15AckBeforeSync)) {
    out_.durable.push_back(*item.token);
    item.token.reset();
  }
  queue_.push_back(std::move(item));
}

LogOutput Log::Impl::Compact(EntryId base) {
  if (!error_.ok()) {
    out_.error = error_;
    return TakeOutput();
  }
  if (base.index <= queued_base_.index) return TakeOutput();
  CHECK_LT(base.index, next_index_);
  if (absl::Status bounds = CheckNumbersLeft(); !bounds.ok()) {
    Die(std::move(bounds));
    return TakeOutput();
  }
  Start();
  queued_any_ = true;
  queued_base_ = base;
  Item item;
  item.base = base;
  if (queue_.empty() && open_) {
    std::optional<EntryExtent> none;
    Absorb(item, &none);
    // Write a batch only if it makes segments free. Otherwise the next batch includes the new base.
    if (OldestNeeded(live_.back().epoch) > last_oldest_) queue_.push_back(std::move(item));
  } else {
    queue_.push_back(std::move(item));
  }
  Pump();
  return TakeOutput();
}

// Returns the epoch of the oldest segment that is needed: the one that holds the first entry. All
// later ones are needed, too.
uint64_t Log::Impl::OldestNeeded(uint64_t current_epoch) const {
  return index_.empty() ? current_epoch : std::min(current_epoch, index_.front().epoch);
}

uint64_t Log::Impl::RecordBytes(uint64_t operation_bytes) const {
  BatchRecord head;
  head.previous_crc = last_crc_;
  head.oldest_epoch = UINT64_MAX;
  head.base = {UINT64_MAX, UINT64_MAX};
  head.corruption = corruption_;
  // The batch will have one of these hard states. Reserve room for the longest.
  head.hard_state = hard_state_;
  for (const Item& item : queue_) {
    if (item.hard_state && item.hard_state->size() > head.hard_state.size())
      head.hard_state = *item.hard_state;
  }
  return AssembleRecord(head, UINT64_MAX, "").size() + operation_bytes;
}

size_t Log::Impl::GroupSize(uint64_t* operation_bytes, uint64_t* operation_count) const {
  const uint64_t segment_bytes = start_.options.segment_bytes;
  // A larger write costs more time than a second one in flight.
  const uint64_t limit = Capped(Knob::kLogMergeBytes, segment_bytes / 4);
  size_t items = 0;
  *operation_bytes = 0;
  *operation_count = 0;
  for (const Item& item : queue_) {
    if (items > 0 && *operation_bytes + item.operations.size() > limit) break;
    *operation_bytes += item.operations.size();
    *operation_count += item.operation_count;
    ++items;
  }
  return items;
}

// Returns true if the open segment has room for `blocks` blocks. Moves on to the next segment if
// necessary. Returns false while that one is being made. A batch that is too large for any segment
// gets one of its own size.
bool Log::Impl::MakeRoom(uint64_t blocks) {
  const auto fits = [&] {
    const LiveSegment& open = live_.back();
    if (open.used > open.blocks / 4 + 1 &&
        start_.options.buggify.Draw(BuggifyPoint::kEarlyRoll, open.epoch)) {
      return false;
    }
    return open.blocks - open.used >= blocks;
  };
  while (!fits()) {
    if (!next_segment_) {
      if (!pool_.preparing()) {
        pool_.Prepare(SegmentHeader::Kind::kRolled, next_epoch_++, live_.back().epoch, CutPoint(),
                      1 + blocks, "");
      }
      return false;
    }
    LiveSegment live;
    live.epoch = next_segment_->epoch;
    live.file = next_segment_->file;
    live.block_bytes = start_.options.block_bytes;
    live.blocks = next_segment_->blocks;
    live.reusable = next_segment_->blocks == pool_.segment_blocks();
    AddLive(std::move(live));
    next_segment_.reset();
  }
  return true;
}

bool Log::Impl::WriteNext() {
  uint64_t operation_bytes = 0;
  uint64_t operation_count = 0;
  const size_t items = GroupSize(&operation_bytes, &operation_count);
  if (!MakeRoom(BlocksFor(RecordBytes(operation_bytes), start_.options.block_bytes))) return false;
  PutBatch(items, operation_count);
  return true;
}

// Adds `item` to the built view. `extent` has the entries of the batch that is being built.
void Log::Impl::Absorb(const Item& item, std::optional<EntryExtent>* extent) {
  if (item.hard_state) hard_state_ = *item.hard_state;
  if (item.corruption_repaired) corruption_.clear();
  if (item.reset_to) {
    index_.Clear();
    extent->reset();
    base_ = *item.reset_to;
    built_next_index_ = item.reset_to->index + 1;
  }
  if (item.truncate_from) {
    index_.Truncate(*item.truncate_from);
    if (*extent && (*extent)->first >= *item.truncate_from) extent->reset();
    if (*extent) (*extent)->last = std::min((*extent)->last, *item.truncate_from - 1);
    built_next_index_ = *item.truncate_from;
  }
  if (item.count > 0) {
    if (!*extent) extent->emplace().first = item.first;
    (*extent)->last = item.first + item.count - 1;
    built_next_index_ = item.first + item.count;
  }
  if (item.base) {
    base_ = *item.base;
    index_.DropThrough(item.base->index);
    if (*extent && (*extent)->last <= item.base->index) extent->reset();
    if (*extent) (*extent)->first = std::max((*extent)->first, item.base->index + 1);
  }
}

void Log::Impl::PutBatch(size_t items, uint64_t operation_count) {
  LiveSegment& segment = live_.back();
  std::optional<EntryExtent> extent;
  std::string operations;
  Write write;
  bool matters = false;
  for (size_t i = 0; i < items; ++i) {
    Item& item = queue_.front();
    Absorb(item, &extent);
    if (operations.empty()) {
      operations = std::move(item.operations);
    } else {
      operations.append(item.operations);
    }
    if (item.token) write.tokens.push_back(*item.token);
    matters |= item.matters;
    queue_.pop_front();
  }
  write.sequence = ++last_sequence_;
  BatchPlace place;
  place.epoch = segment.epoch;
  place.incarnation = start_.options.identity.incarnation;
  place.first_block = segment.used;
  place.sequence = write.sequence;
  place.watermark = durable_sequence_;

  BatchRecord head;
  head.previous_crc = last_crc_;
  head.base = base_;
  head.hard_state = hard_state_;
  head.corruption = corruption_;
  head.oldest_epoch = OldestNeeded(segment.epoch);
  EncodedBatch batch =
      EncodeBlocks(AssembleRecord(head, operation_count, operations), place, segment.block_bytes);
  const uint32_t blocks = static_cast<uint32_t>(batch.blocks.size() / segment.block_bytes);
  CHECK_LE(blocks, segment.blocks - segment.used);
  if (extent) {
    extent->epoch = segment.epoch;
    extent->first_block = segment.used;
    extent->blocks = blocks;
    extent->sequence = write.sequence;
    index_.Add(*extent);
  }
  write.oldest_epoch = head.oldest_epoch;
  write.disk_token =
      requests_.Add(WriteFile{segment.file, uint64_t{segment.used} * segment.block_bytes,
                              SharedBytes(std::move(batch.blocks))});
  segment.used += blocks;
  last_crc_ = batch.crc;
  last_watermark_ = place.watermark;
  last_oldest_ = head.oldest_epoch;
  if (matters) last_that_matters_ = write.sequence;
  in_flight_.push_back(std::move(write));
}

void Log::Impl::OnWritten(DiskToken token) {
  const auto write = std::find_if(in_flight_.begin(), in_flight_.end(),
                                  [&](const Write& one) { return one.disk_token == token; });
  CHECK(write != in_flight_.end()) << "token " << token;
  write->done = true;
  // Writes may complete in any order. A batch is durable only once all batches before it are.
  while (!in_flight_.empty() && in_flight_.front().done) {
    const Write& first = in_flight_.front();
    CHECK_EQ(first.sequence, durable_sequence_ + 1);
    durable_sequence_ = first.sequence;
    durable_oldest_ = first.oldest_epoch;
    out_.durable.insert(out_.durable.end(), first.tokens.begin(), first.tokens.end());
    in_flight_.pop_front();
  }
  GiveBackSegments();
}

void Log::Impl::GiveBackSegments() {
  while (live_.size() > 1 && live_.front().epoch < durable_oldest_ && live_.front().reads == 0) {
    pool_.GiveBack(live_.front().file, live_.front().reusable);
    live_bytes_ -= uint64_t{live_.front().blocks} * live_.front().block_bytes;
    live_.pop_front();
  }
}

// ---- Reading ----
//
// Reads entries back from the disk.

LogOutput Log::Impl::ReadEntries(uint64_t token, uint64_t first, uint64_t end, uint64_t max_bytes) {
  CHECK_LT(first, end);
  Read read;
  read.token = token;
  read.next = first;
  read.end = end;
  read.bytes_left = max_bytes;
  if (error_.ok()) {
    reads_.push_back(std::move(read));
    ServeReads();
  } else {
    out_.error = error_;
    EndRead(read, error_);
  }
  return TakeOutput();
}

LiveSegment* Log::Impl::FindSegment(uint64_t epoch) {
  const auto found = std::find_if(live_.begin(), live_.end(), [&](const LiveSegment& segment) {
    return segment.epoch == epoch;
  });
  CHECK(found != live_.end()) << "epoch " << epoch;
  return &*found;
}

void Log::Impl::EndRead(Read& read, absl::Status status) {
  LogOutput::ReadDone done;
  done.token = read.token;
  // Entries that were read before an error are good. The next call then gets the error.
  if (read.entries.empty()) done.status = std::move(status);
  done.entries = std::move(read.entries);
  out_.reads.push_back(std::move(done));
}

void Log::Impl::ServeReads() {
  for (auto read = reads_.begin(); read != reads_.end();) {
    if (read->disk_token == DiskToken() && StartRead(*read)) {
      read = reads_.erase(read);
    } else {
      ++read;
    }
  }
}

// Asks the disk for the next batches of `read`. Returns true if the read has ended instead. If
// nothing was read yet, it waits for a batch that is not yet durable.
bool Log::Impl::StartRead(Read& read) {
  const EntryExtent* extent = index_.Find(read.next);
  const bool enough = !read.entries.empty() && (read.bytes_left == 0 || read.next >= read.end);
  if (enough) {
    EndRead(read, absl::OkStatus());
    return true;
  }
  if (extent == nullptr) {
    const bool queued = read.next >= built_next_index_ && read.next < next_index_;
    if (queued && read.entries.empty()) return false;
    EndRead(read, absl::NotFoundError(
                      absl::StrCat("log: entry ", read.next, " is not in the log, which holds ",
                                   base_.index + 1, " to ", built_next_index_ - 1)));
    return true;
  }
  if (extent->sequence > durable_sequence_) {
    if (read.entries.empty()) return false;
    EndRead(read, absl::OkStatus());
    return true;
  }
  LiveSegment* segment = FindSegment(extent->epoch);
  const uint64_t unit = std::max(segment->block_bytes, start_.options.block_bytes);
  // Adjacent batches are read together.
  const uint64_t limit = Capped(Knob::kLogReadBytes, read.bytes_left);
  read.offset = uint64_t{extent->first_block} * segment->block_bytes / unit * unit;
  uint64_t end = 0;
  read.extents.clear();
  for (const EntryExtent* one = extent; one != nullptr; one = index_.Next(one)) {
    const bool readable =
        one->epoch == extent->epoch && one->sequence <= durable_sequence_ && one->first < read.end;
    const uint64_t one_end = (uint64_t{one->first_block} + one->blocks) * segment->block_bytes;
    if (!readable || (one != extent && one_end - read.offset > limit)) break;
    end = (one_end + unit - 1) / unit * unit;
    read.extents.push_back(*one);
  }
  ++segment->reads;
  read.disk_token = requests_.Add(ReadFile{segment->file, read.offset, end - read.offset});
  return false;
}

void Log::Impl::OnRead(Read& read, const SharedBytes& data) {
  LiveSegment* segment = FindSegment(read.extents.front().epoch);
  --segment->reads;
  read.disk_token = DiskToken();
  absl::Status status;
  for (const EntryExtent& extent : read.extents) {
    const uint64_t offset = uint64_t{extent.first_block} * segment->block_bytes - read.offset;
    const uint64_t bytes = uint64_t{extent.blocks} * segment->block_bytes;
    const std::string_view all = data.view();
    const std::string_view blocks =
        offset < all.size() ? all.substr(offset, bytes) : std::string_view();
    status = TakeExtent(extent, blocks, read);
    if (!status.ok() || read.bytes_left == 0) break;
  }
  GiveBackSegments();
  if (status.ok() && read.bytes_left > 0 && read.next < read.end) return;  // ServeReads goes on
  EndRead(read, std::move(status));
  reads_.erase(
      std::find_if(reads_.begin(), reads_.end(), [&](const Read& one) { return &one == &read; }));
}

// Adds the wanted entries of one batch to `read`. The batch was complete when it was written. If it
// no longer is, it has rotted.
absl::Status Log::Impl::TakeExtent(const EntryExtent& extent, std::string_view blocks, Read& read) {
  const LiveSegment& segment = *FindSegment(extent.epoch);
  SegmentScan scan(extent.epoch, start_.options.identity.incarnation, segment.block_bytes,
                   extent.first_block, extent.first_block + extent.blocks);
  scan.Feed(blocks);
  scan.Finish();
  Replay replay;
  if (scan.batches().size() != 1 || scan.batches()[0].sequence != extent.sequence ||
      scan.batches()[0].blocks != extent.blocks ||
      !replay.Apply(scan.batches()[0].record.operations)) {
    return absl::DataLossError(absl::StrCat(
        "log: ", segment.file, " at offset ", uint64_t{extent.first_block} * segment.block_bytes,
        ": batch ", extent.sequence, " with entries ", extent.first, " to ", extent.last,
        " has gone bad since it was written (replace the disk; a restart fetches the entries from "
        "the leader)"));
  }
  for (const LogEntry& entry : replay.entries()) {
    if (entry.index < read.next || entry.index > extent.last || entry.index >= read.end) continue;
    const uint64_t cost = std::max<uint64_t>(1, entry.payload.size());
    if (cost > read.bytes_left && !read.entries.empty()) {
      read.bytes_left = 0;
      return absl::OkStatus();
    }
    read.bytes_left -= std::min(cost, read.bytes_left);
    read.entries.push_back(entry);
    read.next = entry.index + 1;
  }
  return absl::OkStatus();
}

}  // namespace jfs::log
