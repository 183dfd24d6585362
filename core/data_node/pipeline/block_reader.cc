#include "core/data_node/pipeline/block_reader.h"

#include <algorithm>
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

absl::Status IgnorePiece(uint64_t, std::string_view) { return absl::OkStatus(); }

// Returns nothing for a stale replica: the pipeline has gone on without it.
absl::StatusOr<std::optional<Replica>> FindCurrent(const Context& context, ns::BlockId block,
                                                   uint64_t generation_stamp) {
  JFS_ASSIGN_OR_RETURN(std::optional<Replica> replica,
                       context.replicas->Look(block, generation_stamp));
  if (replica.has_value() && !context.masters->last_master_state().IsCurrent(
                                 replica->block.generation_stamp, generation_stamp))
    replica.reset();
  return replica;
}

// After going back, a later stamp of the earlier cluster may follow a truncation. Only block
// recovery can tell whether those bytes belong to the block.
absl::Status CheckKnownWriter(const Context& context, ns::BlockId block, uint64_t replica_stamp,
                              uint64_t block_stamp) {
  if (replica_stamp == block_stamp || context.masters->last_master_state().Knows(replica_stamp))
    return absl::OkStatus();
  return absl::UnavailableError(Concat(
      "Block ", block,
      " was written after the moment that this cluster has loaded. Recover the lease of the file"));
}

// Returns the length of an open file's last block, if the masters know that no replica has more.
// Go's client asks for it although the locations say that the block is complete.
std::optional<uint64_t> FindStoredLength(const Context& context, ns::BlockId block,
                                         uint64_t generation_stamp, bool has_replica) {
  const absl::StatusOr<ns::BlockState> known = context.masters->FindBlock(/*file=*/0, block);
  if (!known.ok() || !known->block.object.exists() ||
      known->block.generation_stamp != generation_stamp)
    return std::nullopt;
  // A replica shows that the appender has come, whatever masters say that were rolled back.
  const bool is_whole = known->writers.empty() || (known->awaits_appender && !has_replica);
  return is_whole ? std::optional(known->stored_bytes()) : std::nullopt;
}

absl::StatusOr<BlockReader> OpenCapture(const Context& context, const BlockToken& token,
                                        ns::BlockId block, uint64_t generation_stamp,
                                        uint64_t wanted_bytes) {
  std::optional<Replica> replica = context.replicas->Look(block).value_or(std::nullopt);
  MasterState master_state;
  JFS_ASSIGN_OR_RETURN(const ns::Capture capture,
                       context.masters->FindCapture(block, token.snapshot, &master_state));
  const bool enough_stored =
      capture.stored() || capture.stored_bytes >= std::max<uint64_t>(wanted_bytes, 1);
  // A corrupt replica must not hide what the store has.
  const bool needs_replica = !capture.stored() && (wanted_bytes == 0 || !enough_stored);
  if (!needs_replica) replica.reset();
  JFS_RETURN_IF_ERROR(KeepIfItHasCapture(context, master_state, capture, &replica));
  if (!FollowsInSameCluster(capture.block.generation_stamp, generation_stamp) ||
      !(enough_stored || replica)) {
    return absl::NotFoundError(Concat("the bytes that a snapshot has of block ", block,
                                      " are neither stored yet nor on this server"));
  }
  if (replica && !capture.block.object.exists()) return BlockReader::OfReplica(*std::move(replica));
  ns::BlockState known{.file_id = capture.file_id, .block = capture.block};
  // The object may go on with bytes that were truncated.
  if (!replica && !capture.stored()) known.block.bytes = capture.stored_bytes;
  JFS_ASSIGN_OR_RETURN(BlockReader stored, BlockReader::OfStored(context, known));
  if (!replica) return stored;
  return BlockReader::OfReplica(*std::move(replica), std::move(stored));
}

absl::StatusOr<BlockReader> OpenObjectOf(const Context& context, const BlockToken& token,
                                         ns::BlockId block) {
  JFS_ASSIGN_OR_RETURN(const Volume* const volume, context.volumes->Numbered(token.object.volume));
  if (TagOf(volume->id()) != token.volume &&
      !context.options.bugs.Has(PlantedBug::kD32ClusterNotChecked)) {
    return absl::FailedPreconditionError(
        Concat("block ", block, " is in another volume than ", volume->config().uri));
  }
  return BlockReader::OfStored(context, {.file_id = token.file_id,
                                         .block = {block, 0, token.bytes, token.object},
                                         .policy = token.policy});
}

}  // namespace

absl::Status KeepIfItHasCapture(const Context& context, const MasterState& master_state,
                                const ns::Capture& capture, std::optional<Replica>* replica) {
  if (!replica->has_value()) return absl::OkStatus();
  const OpenBlock& block = (*replica)->block;
  const bool covers =
      block.bytes >= capture.block.bytes && block.prefix.bytes <= capture.stored_bytes;
  JFS_ASSIGN_OR_RETURN(
      const bool has_capture,
      covers ? context.masters->IsWriterOf(master_state, capture, block.generation_stamp) : false);
  if (!has_capture) replica->reset();
  return absl::OkStatus();
}

absl::StatusOr<uint64_t> VisibleLength(const Context& context, ns::BlockId block,
                                       uint64_t generation_stamp, uint64_t known_bytes) {
  const PlantedBugs bugs = context.options.bugs;
  if (!context.volumes->ready().ok()) return absl::UnavailableError("this server is not ready");
  const absl::StatusOr<std::optional<Replica>> found =
      FindCurrent(context, block, generation_stamp);
  if (!found.ok()) return absl::UnavailableError(found.status().message());
  uint64_t final_stamp = 0;
  if (const std::optional<Replica>& replica = *found) {
    JFS_RETURN_IF_ERROR(
        CheckKnownWriter(context, block, replica->block.generation_stamp, generation_stamp));
    // A reader may have seen stored bytes that the writer is only now sending again.
    if (!replica->restarted) return std::max(replica->visible, known_bytes);
    if (bugs.Has(PlantedBug::kD40RestartedReplicaVisible)) return replica->block.bytes;
  } else if (const auto length =
                 context.replicas->FindFinalLength(block, generation_stamp, &final_stamp)) {
    JFS_RETURN_IF_ERROR(CheckKnownWriter(context, block, final_stamp, generation_stamp));
    return *length;
  } else if (context.replicas->KnowsHistory(generation_stamp)) {
    // The writer has not come here yet.
    if (known_bytes > 0) return known_bytes;
    return absl::NotFoundError(Concat("Block ", block, " is not here"));
  }
  if (const auto stored = FindStoredLength(context, block, generation_stamp, found->has_value()))
    return *stored;
  return absl::UnavailableError(
      Concat("This data server has restarted, and does not know the length of block ", block,
             ". If its writer has died, recover the lease of the file"));
}

BlockReader::BlockReader(Volume* volume, ns::BlockId block, const ns::Object& object)
    : block_(block), bytes_(object.bytes) {
  Adopt(volume, object);
}

BlockReader BlockReader::OfReplica(Replica replica, BlockReader stored) {
  const bool reaches = stored.bytes_ >= replica.block.prefix.bytes && !stored.parts_.empty();
  stored.block_ = replica.block.id;
  stored.bytes_ = replica.block.bytes;
  stored.replica_ = std::move(replica);
  stored.Adopt(reaches ? stored.parts_.front().stored.volume : nullptr,
               reaches ? ns::Object(stored.object_) : ns::Object());
  return stored;
}

void BlockReader::Adopt(Volume* volume, const ns::Object& object) {
  object_ = object;
  parts_.clear();
  const uint64_t end = replica_.has_value() ? replica_->block.prefix.bytes : object.bytes;
  for (const ns::Extent& extent : object.extents()) {
    if (extent.start >= end) break;
    if (!parts_.empty()) parts_.back().end = extent.start;
    parts_.push_back({{volume, block_, extent}, end});
  }
}

absl::StatusOr<BlockReader> BlockReader::OfStored(const Context& context,
                                                  const ns::BlockState& known) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(known.block.object.volume));
  BlockReader reader(volume, known.block.id, known.block.object);
  reader.context_ = &context;
  reader.file_id_ = known.file_id;
  reader.policy_ = known.policy;
  reader.bytes_ = known.stored_bytes();
  return reader;
}

absl::StatusOr<BlockReader> BlockReader::OfSnapshot(const Context& context, const BlockToken& token,
                                                    ns::BlockId block, uint64_t generation_stamp,
                                                    uint64_t wanted_bytes) {
  JFS_ASSIGN_OR_RETURN(BlockReader reader,
                       token.object.exists()
                           ? OpenObjectOf(context, token, block)
                           : OpenCapture(context, token, block, generation_stamp, wanted_bytes));
  reader.in_snapshot_ = true;
  return reader;
}

absl::StatusOr<BlockReader> BlockReader::OpenReplica(const Context& context,
                                                     const BlockToken& token, Replica replica) {
  const OpenBlock& block = replica.block;
  if (block.prefix.bytes == 0) return OfReplica(std::move(replica));
  // A truncation may lie between the token and a later writer.
  if (block.generation_stamp == token.generation_stamp && token.bytes >= block.prefix.bytes) {
    JFS_ASSIGN_OR_RETURN(BlockReader stored, OpenObjectOf(context, token, block.id));
    return OfReplica(std::move(replica), std::move(stored));
  }
  // Follow asks the masters if the prefix is ever read.
  BlockReader reader = OfReplica(std::move(replica));
  reader.context_ = &context;
  reader.file_id_ = token.file_id;
  reader.policy_ = token.policy;
  return reader;
}

absl::StatusOr<BlockReader> BlockReader::Open(const Context& context, const BlockToken& token,
                                              ns::BlockId block, uint64_t generation_stamp,
                                              uint64_t wanted_bytes) {
  JFS_RETURN_IF_ERROR(context.CheckToken(token));
  if (token.partial && wanted_bytes > token.bytes) {
    return absl::NotFoundError(
        Concat("only the first ", token.bytes, " bytes of block ", block, " are stored"));
  }
  if (token.snapshot != 0) return OfSnapshot(context, token, block, generation_stamp, wanted_bytes);
  std::optional<Replica> replica;
  // Replicas of a block that was closed are left over.
  if (token.open) {
    JFS_ASSIGN_OR_RETURN(replica, FindCurrent(context, block, generation_stamp));
    if (replica &&
        !CheckKnownWriter(context, block, replica->block.generation_stamp, generation_stamp).ok())
      replica.reset();
    if (replica && replica->block.bytes >= wanted_bytes)
      return OpenReplica(context, token, *std::move(replica));
  }
  if (token.object.exists() && (!token.open || token.bytes >= wanted_bytes))
    return OpenObjectOf(context, token, block);
  if (token.open) {
    // The block may have been stored since the reader has located it.
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context.masters->FindBlock(token.file_id, block));
    if (known.stored_bytes() > (replica ? replica->block.bytes : 0))
      return OfStored(context, known);
    if (replica) return OpenReplica(context, token, *std::move(replica));
  }
  return absl::NotFoundError(Concat("block ", block, " with generation stamp ", generation_stamp,
                                    " is not here. Ask a master where it is"));
}

// ---- Parts ----

void BlockReader::Expect(uint64_t begin, uint64_t end, bool certain, StreamingClient* client) {
  expected_ = {begin, end, certain, client};
  for (Part& part : parts_) part.readahead.reset();
}

absl::StatusOr<BlockReader::Part*> BlockReader::Visit(uint64_t offset) {
  visited_ = offset;
  const auto part = std::ranges::upper_bound(parts_, offset, {}, &Part::end);
  if (part != parts_.end() && part->start() <= offset) return &*part;
  return absl::NotFoundError(Concat("byte ", offset, " of block ", block_, " is not stored"));
}

Readahead* BlockReader::ReadaheadOf(Part* part) {
  if (part->readahead == nullptr) {
    part->readahead = std::make_unique<Readahead>(*context_, part->stored, file_id_, policy_);
    const uint64_t begin = std::max(expected_.begin, part->start());
    const uint64_t end = std::min(expected_.end, part->end);
    if (begin < end) {
      part->readahead->Expect(begin - part->start(), end - part->start(), expected_.certain,
                              begin == expected_.begin ? expected_.client : nullptr);
    }
  }
  return part->readahead.get();
}

void BlockReader::PrefetchAfter(Part* current, uint64_t offset) {
  const uint64_t taken = offset - std::min(offset, expected_.begin);
  const uint64_t horizon =
      offset + Readahead::Reach(context_->options.cache, taken, expected_.certain);
  for (Part& part : parts_) {
    if (part.start() < current->start()) part.readahead.reset();
    if (part.start() > current->start() && part.start() < std::min(horizon, expected_.end))
      ReadaheadOf(&part)->Prefetch(horizon - part.start());
  }
}

std::string BlockReader::Describe(uint64_t offset) const {
  if (IsInReplica(offset)) return Concat("the replica of block ", block_);
  const auto part = std::ranges::upper_bound(parts_, offset, {}, &Part::end);
  return part == parts_.end() ? Concat("block ", block_) : Concat("object ", part->stored.name());
}

void BlockReader::SuspectAt(uint64_t offset) const {
  const auto part = std::ranges::upper_bound(parts_, offset, {}, &Part::end);
  context_->suspects->Add(
      {file_id_, block_, in_snapshot_ && part != parts_.end() ? part->stored.extent.stamp : 0});
}

absl::Status BlockReader::Corrupt(uint64_t offset, std::string_view how) const {
  std::string what = Describe(offset);
  if (!IsInReplica(offset) && !parts_.empty()) {
    if (context_ != nullptr) SuspectAt(offset);
    what += " in " + parts_.front().stored.volume->config().uri;
  }
  return absl::DataLossError(Concat(what, " is corrupt: ", how));
}

template <typename Reading>
absl::Status BlockReader::Follow(const Reading& read) {
  // New extents must serve the pieces after this one, too.
  const uint64_t wanted_bytes = replica_.has_value() ? replica_->block.prefix.bytes : bytes_;
  absl::Status status = read();
  while (absl::IsNotFound(status) && context_ != nullptr && !IsInReplica(visited_)) {
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context_->masters->FindBlock(file_id_, block_));
    if (in_snapshot_ && parts_.empty()) break;
    if (!parts_.empty() && (in_snapshot_ || known.block.object.extents() == object_.extents())) {
      SuspectAt(visited_);
      return absl::NotFoundError(Concat(Describe(visited_), " is missing from ",
                                        parts_.front().stored.volume->config().uri));
    }
    if (known.stored_bytes() < std::max<uint64_t>(wanted_bytes, 1)) {
      return absl::NotFoundError(
          Concat("block ", block_, " was deleted, truncated or moved since it was located"));
    }
    JFS_ASSIGN_OR_RETURN(Volume* const volume,
                         context_->volumes->Numbered(known.block.object.volume));
    if (!parts_.empty()) context_->env->Count(Event::kReaderRedirected, 1);
    Adopt(volume, known.block.object);
    expected_ = {visited_ / kChunkBytes * kChunkBytes, expected_.end, /*certain=*/false};
    status = read();
  }
  const bool corrupt = absl::IsDataLoss(status) && !IsInReplica(visited_);
  return corrupt ? Corrupt(visited_, MessageOf(status)) : status;
}

// ---- Bytes ----

absl::Status BlockReader::ReadReplica(uint64_t begin, uint64_t end, Chunks* out) {
  visited_ = begin;
  const uint64_t chunks = ChunksOf(end - begin);
  out->verified = false;
  out->data.resize(end - begin);
  out->sums.resize(chunks * kSumBytes);
  JFS_RETURN_IF_ERROR(replica_->files->Read(begin, end - begin, out->data.data()));
  JFS_RETURN_IF_ERROR(replica_->files->ReadSums(begin / kChunkBytes, chunks, out->sums.data()));
  // The writer may have gone on with the last chunk since.
  if (end % kChunkBytes != 0) {
    out->sums.resize(out->sums.size() - kSumBytes);
    Encoder(&out->sums).U32(replica_->block.chunk_crc32c);
  }
  return absl::OkStatus();
}

absl::Status BlockReader::ReadPart(uint64_t begin, uint64_t end, Chunks* out) {
  JFS_ASSIGN_OR_RETURN(Part* const part, Visit(begin));
  const uint64_t from = begin - part->start(), to = std::min(end, part->end) - part->start();
  if (!cached()) return part->stored.ReadChunks(nullptr, from, to, out);
  PrefetchAfter(part, begin);
  return ReadaheadOf(part)->Read(from, to, out);
}

absl::Status BlockReader::ReadChunks(uint64_t begin, uint64_t end) {
  end = std::min(replica_.has_value() ? bytes_ : object_.bytes, ChunksOf(end) * kChunkBytes);
  Chunks more;
  for (uint64_t at = begin; at < end; at = begin + chunks_.data.size()) {
    Chunks* const out = at == begin ? &chunks_ : &more;
    JFS_RETURN_IF_ERROR(IsInReplica(at) ? ReadReplica(at, end, out) : ReadPart(at, end, out));
    if (at == begin) continue;
    chunks_.data += more.data;
    chunks_.sums += more.sums;
    chunks_.verified = chunks_.verified && more.verified;
  }
  return absl::OkStatus();
}

absl::Status BlockReader::Read(uint64_t begin, uint64_t end, Piece* piece) {
  CHECK(begin % kChunkBytes == 0 && begin < end && end <= bytes_);
  JFS_RETURN_IF_ERROR(Follow([&] { return ReadChunks(begin, end); }));
  if (!CutData(end - begin, &chunks_.data, &chunks_.sums,
               context_ ? context_->options.bugs : PlantedBugs())) {
    return Corrupt(end - 1, Concat("the chunk before byte ", end, " has another checksum"));
  }
  *piece = {chunks_.data, chunks_.sums, chunks_.verified};
  return absl::OkStatus();
}

absl::Status BlockReader::Verify(uint64_t begin, const Piece& piece) const {
  if (piece.verified) return absl::OkStatus();
  const std::string right = SumsOf({}, piece.data);
  if (right == piece.sums) return absl::OkStatus();
  const auto differs = std::mismatch(right.begin(), right.end(), piece.sums.begin()).first;
  const uint64_t offset =
      begin + static_cast<uint64_t>(differs - right.begin()) / kSumBytes * kChunkBytes;
  return Corrupt(offset, Concat("the bytes from ", offset, " on have another checksum"));
}

absl::Status BlockReader::Scan(uint64_t begin, uint64_t end, Visitor visit) {
  Expect(begin, end, /*certain=*/true);
  for (uint64_t at = begin; at < end; at += LimitOf(Knob::kScanPieceBytes)) {
    Piece piece;
    JFS_RETURN_IF_ERROR(Read(at, at + Capped(Knob::kScanPieceBytes, end - at), &piece));
    JFS_RETURN_IF_ERROR(Verify(at, piece));
    JFS_RETURN_IF_ERROR(visit(at, piece.data));
  }
  return absl::OkStatus();
}

absl::Status BlockReader::Recheck() {
  if (replica_.has_value()) return absl::OkStatus();
  rechecked_ = true;
  return CheckObjects();
}

absl::Status BlockReader::CheckObjects() {
  return Follow([&]() -> absl::Status {
    for (const Part& part : parts_) {
      visited_ = part.start();
      JFS_RETURN_IF_ERROR(part.stored.VerifySize());
      JFS_RETURN_IF_ERROR(part.stored.VerifyFooter().status());
    }
    return absl::OkStatus();
  });
}

absl::Status BlockReader::CheckNotLost() {
  if (!object_.lost) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(Recheck());
  return Scan(0, bytes_, IgnorePiece);
}

// ---- The cache ----

absl::Status BlockReader::Preload(uint64_t begin, uint64_t end) {
  if (replica_.has_value() || parts_.empty() || begin >= end) return absl::OkStatus();
  if (!cached()) return absl::FailedPreconditionError("a block store in a directory has no cache");
  if (policy_ == ns::StoragePolicy::kCold)
    return absl::FailedPreconditionError("its storage policy is COLD");
  JFS_RETURN_IF_ERROR(Scan(begin, end, IgnorePiece));
  for (Part& part : parts_) {
    const uint64_t from = std::max(begin, part.start()), to = std::min(end, part.end);
    if (cached() && from < to)
      JFS_RETURN_IF_ERROR(ReadaheadOf(&part)->CheckCached(from - part.start(), to - part.start()));
  }
  return absl::OkStatus();
}

bool BlockReader::IsPrefetchable() const {
  return cached() && !replica_.has_value() && policy_ != ns::StoragePolicy::kCold &&
         IsPrefetched(object_);
}

bool BlockReader::IsInCache() const {
  return std::ranges::all_of(
      parts_, [this](const Part& part) { return context_->cache->Has(part.stored.key()); });
}

void BlockReader::Prefetch() const {
  if (!IsPrefetchable()) return;
  for (const Part& part : parts_) {
    const CacheItem item{part.stored.key(), file_id_, policy_};
    if (context_->cache->Has(item.key)) continue;
    CacheDisk* const cache = context_->cache->Open(item);
    if (cache != nullptr && context_->fetcher->Fetch({part.stored, item, cache, 0, item.key.bytes}))
      context_->env->Count(Event::kCachePrefetchBytes, item.key.bytes);
  }
}

absl::Status BlockReader::Evict() {
  if (!cached() || replica_.has_value()) return absl::OkStatus();
  if (policy_ == ns::StoragePolicy::kHot)
    return absl::FailedPreconditionError("its storage policy is HOT");
  for (const Part& part : parts_) {
    context_->fetcher->Settle(part.stored.key());
    context_->cache->Evict(part.stored.key());
  }
  return absl::OkStatus();
}

// ---- Checksums ----

absl::Status BlockReader::ReadSums(uint64_t bytes, std::string* sums) {
  CHECK(bytes <= bytes_);
  JFS_RETURN_IF_ERROR(Follow([&]() -> absl::Status {
    const bool all = bytes == object_.bytes && !replica_.has_value();
    const uint64_t whole = all ? ChunksOf(bytes) : bytes / kChunkBytes;
    sums->clear();
    for (uint64_t chunk = 0; chunk < whole; chunk = sums->size() / kSumBytes) {
      std::string more;
      if (IsInReplica(chunk * kChunkBytes)) {
        visited_ = chunk * kChunkBytes;
        more.resize((whole - chunk) * kSumBytes);
        JFS_RETURN_IF_ERROR(replica_->files->ReadSums(chunk, whole - chunk, more.data()));
      } else {
        JFS_ASSIGN_OR_RETURN(const Part* const part, Visit(chunk * kChunkBytes));
        JFS_RETURN_IF_ERROR(
            part->stored.ReadSums(std::min(whole, ChunksOf(part->end)) - chunk, &more));
      }
      *sums += more;
    }
    return absl::OkStatus();
  }));
  if (sums->size() == ChunksOf(bytes) * kSumBytes) return absl::OkStatus();
  Piece last;
  JFS_RETURN_IF_ERROR(Read(bytes / kChunkBytes * kChunkBytes, bytes, &last));
  sums->append(last.sums);
  return absl::OkStatus();
}

std::optional<std::string> BlockReader::FindSumsMd5(uint64_t bytes) const {
  if (replica_.has_value() || bytes != object_.bytes || !object_.sums_md5.has_value())
    return std::nullopt;
  return std::string(object_.sums_md5->begin(), object_.sums_md5->end());
}

absl::StatusOr<Prefix> BlockReader::FindPrefixWithin(uint64_t bytes) {
  if (IsInReplica(bytes)) return replica_->block.prefix;
  Prefix prefix;
  JFS_RETURN_IF_ERROR(Follow([&]() -> absl::Status {
    // Only the footer of the first extent knows the bytes before that one.
    const bool first = !parts_.empty() && bytes == parts_.front().start();
    JFS_ASSIGN_OR_RETURN(const Part* const part, Visit(first ? bytes : bytes - 1));
    std::string sums;
    JFS_ASSIGN_OR_RETURN(const Footer footer, part->stored.ReadTrailer(&sums));
    prefix = footer.prefix;
    for (Decoder in(sums); prefix.bytes + kChunkBytes <= bytes; prefix.bytes += kChunkBytes)
      prefix.crc32c = JoinChunkCrc32c(prefix.crc32c, in.U32());
    return absl::OkStatus();
  }));
  return prefix;
}

absl::StatusOr<uint32_t> BlockReader::Crc32cOf(uint64_t bytes) {
  CHECK(bytes <= bytes_);
  if (bytes == 0) return 0;
  if (replica_.has_value() && bytes == bytes_) return replica_->block.crc32c;
  if (!replica_.has_value() && bytes == object_.bytes) return object_.crc32c;
  JFS_ASSIGN_OR_RETURN(Prefix known, FindPrefixWithin(bytes));
  JFS_RETURN_IF_ERROR(Scan(known.bytes, bytes, [&](uint64_t, std::string_view data) {
    known.crc32c = Crc32c(data, known.crc32c);
    return absl::OkStatus();
  }));
  return known.crc32c;
}

absl::StatusOr<std::string> BlockReader::ComputeSums(uint64_t bytes, SumType type,
                                                     uint64_t chunk_bytes) {
  std::string sums;
  uint32_t crc = 0;
  JFS_RETURN_IF_ERROR(Scan(0, bytes, [&](uint64_t at, std::string_view data) {
    while (!data.empty()) {
      const std::string_view part = data.substr(0, chunk_bytes - at % chunk_bytes);
      crc = type == SumType::kCrc32 ? Crc32(part, crc) : Crc32c(part, crc);
      data.remove_prefix(part.size());
      at += part.size();
      if (at % chunk_bytes == 0 || at == bytes) Encoder(&sums).U32(std::exchange(crc, 0));
    }
    return absl::OkStatus();
  }));
  return sums;
}

absl::StatusOr<SumFormat> BlockReader::FindFormat() {
  if (replica_.has_value()) return replica_->block.format;
  if (object_.usual_sums) return SumFormat();
  SumFormat format;
  JFS_RETURN_IF_ERROR(Follow([&]() -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const Part* const part, Visit(object_.start));
    JFS_ASSIGN_OR_RETURN(const Footer footer, part->stored.VerifyFooter());
    format = footer.format;
    return absl::OkStatus();
  }));
  return format;
}

}  // namespace jfs::blocks
