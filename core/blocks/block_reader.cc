#include "core/blocks/block_reader.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/blocks/packet.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kChecksumPieceBytes = 256 << 10;

// Returns nothing for a stale replica: the pipeline has gone on without it.
absl::StatusOr<std::optional<Replica>> FindCurrent(const Context& context, ns::BlockId block,
                                                   uint64_t generation_stamp) {
  JFS_ASSIGN_OR_RETURN(std::optional<Replica> replica, context.replicas->Look(block));
  if (replica.has_value() &&
      !context.masters->last_source().IsCurrent(replica->block.generation_stamp, generation_stamp))
    replica.reset();
  return replica;
}

// After going back, a later stamp of the earlier cluster may follow a truncation. Only block
// recovery can tell whether those bytes belong to the block.
absl::Status CheckKnownWriter(const Context& context, ns::BlockId block, uint64_t replica_stamp,
                              uint64_t block_stamp) {
  if (replica_stamp == block_stamp || context.masters->last_source().Owns(replica_stamp))
    return absl::OkStatus();
  return absl::UnavailableError(Concat(
      "Block ", block,
      " was written after the moment that this cluster has loaded. Recover the lease of the file"));
}

}  // namespace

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
  } else if (context.replicas->KnowsHistory(generation_stamp) ||
             bugs.Has(PlantedBug::kD39LengthWithoutReplica)) {
    // The writer has not come here yet.
    if (known_bytes > 0) return known_bytes;
    return absl::NotFoundError(Concat("Block ", block, " is not here"));
  }
  return absl::UnavailableError(
      Concat("This data server has restarted, and does not know the length of block ", block,
             ". If its writer has died, recover the lease of the file"));
}

BlockReader::BlockReader(Volume* volume, ns::BlockId block, const ns::Object& object)
    : stored_{volume, block, object}, bytes_(object.bytes) {}

BlockReader::BlockReader(Replica replica)
    : stored_{nullptr,
              replica.block.id,
              {.bytes = replica.block.bytes, .crc32c = replica.block.crc32c}},
      replica_(std::move(replica)),
      bytes_(stored_.object.bytes) {}

void BlockReader::OpenCache() {
  readahead_ = stored_.volume->config().cached
                   ? std::make_unique<Readahead>(*context_, stored_, file_id_, policy_)
                   : nullptr;
}

void BlockReader::Expect(uint64_t begin, uint64_t end, bool certain) {
  expected_end_ = end;
  if (readahead_ != nullptr) readahead_->Expect(begin, end, certain);
}

absl::StatusOr<BlockReader> BlockReader::OfStored(const Context& context,
                                                  const ns::BlockState& known) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(known.block.object.volume));
  BlockReader reader(volume, known.block.id, known.block.object);
  reader.context_ = &context;
  reader.file_id_ = known.file_id;
  reader.policy_ = known.policy;
  reader.bytes_ = known.stored_bytes();
  reader.OpenCache();
  return reader;
}

absl::StatusOr<BlockReader> BlockReader::Open(const Context& context, const BlockToken& token,
                                              ns::BlockId block, uint64_t generation_stamp,
                                              uint64_t wanted_bytes) {
  JFS_RETURN_IF_ERROR(context.CheckToken(token));
  std::optional<Replica> replica;
  // Replicas of a block that was closed are left over.
  if (token.open) {
    JFS_ASSIGN_OR_RETURN(replica, FindCurrent(context, block, generation_stamp));
    if (replica &&
        !CheckKnownWriter(context, block, replica->block.generation_stamp, generation_stamp).ok())
      replica.reset();
    if (replica && replica->block.bytes >= wanted_bytes) return BlockReader(*std::move(replica));
  }
  if (token.object.exists() && (!token.open || token.bytes >= wanted_bytes)) {
    JFS_ASSIGN_OR_RETURN(BlockReader reader,
                         OfStored(context, {.file_id = token.file_id,
                                            .block = {block, 0, token.bytes, token.object},
                                            .policy = token.policy}));
    const bool same_volume = TagOf(reader.stored_.volume->id()) == token.volume ||
                             context.options.bugs.Has(PlantedBug::kD32ClusterNotChecked);
    if (same_volume) return reader;
    return absl::FailedPreconditionError(Concat("block ", block, " is in another volume than ",
                                                reader.stored_.volume->config().uri));
  }
  if (token.open) {
    // The block may have been stored since the reader has located it.
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context.masters->FindBlock(token.file_id, block));
    if (known.stored_bytes() > (replica ? replica->block.bytes : 0))
      return OfStored(context, known);
    if (replica) return BlockReader(*std::move(replica));
  }
  return absl::NotFoundError(Concat("block ", block, " with generation stamp ", generation_stamp,
                                    " is not here. Ask a master where it is"));
}

absl::Status BlockReader::Corrupt(std::string_view how) const {
  if (context_ != nullptr) context_->suspects->Add({file_id_, stored_.block});
  const std::string what =
      stored_.volume == nullptr
          ? Concat("the replica of block ", stored_.block)
          : Concat("object ", object_name(), " in ", stored_.volume->config().uri);
  return absl::DataLossError(Concat(what, " is corrupt: ", how));
}

// Reads the whole chunks that the bytes [begin, end) are in.
absl::Status BlockReader::ReadChunks(uint64_t begin, uint64_t end) {
  end = std::min(stored_.object.bytes, ChunksOf(end) * kChunkBytes);
  if (readahead_ != nullptr) return readahead_->Read(begin, end, &chunks_);
  if (!replica_.has_value()) return stored_.ReadChunks(nullptr, begin, end, &chunks_);
  const uint64_t chunks = ChunksOf(end - begin);
  chunks_.data.resize(end - begin);
  chunks_.sums.resize(chunks * kSumBytes);
  JFS_RETURN_IF_ERROR(replica_->files->Read(begin, end - begin, chunks_.data.data()));
  JFS_RETURN_IF_ERROR(replica_->files->ReadSums(begin / kChunkBytes, chunks, chunks_.sums.data()));
  // The writer may have gone on with the last chunk since.
  if (end % kChunkBytes != 0) {
    chunks_.sums.resize(chunks_.sums.size() - kSumBytes);
    Encoder(&chunks_.sums).U32(replica_->block.chunk_crc32c);
  }
  return absl::OkStatus();
}

template <typename Reading>
absl::Status BlockReader::Follow(uint64_t wanted_bytes, const Reading& read) {
  absl::Status status = read();
  while (absl::IsNotFound(status) && context_ != nullptr) {
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known,
                         context_->masters->FindBlock(file_id_, stored_.block));
    if (known.block.object == stored_.object) {
      context_->suspects->Add({file_id_, stored_.block});
      return absl::NotFoundError(
          Concat("object ", object_name(), " is missing from ", stored_.volume->config().uri));
    }
    if (known.stored_bytes() < std::max<uint64_t>(wanted_bytes, 1)) {
      return absl::NotFoundError(
          Concat("block ", stored_.block, " was deleted, truncated or moved since it was located"));
    }
    context_->env->Count(Event::kReaderRedirected, 1);
    JFS_ASSIGN_OR_RETURN(stored_.volume, context_->volumes->Numbered(known.block.object.volume));
    stored_.object = known.block.object;
    if (readahead_ != nullptr) {
      OpenCache();
      Expect(0, expected_end_, /*certain=*/false);
    }
    status = read();
  }
  return absl::IsDataLoss(status) && !replica_.has_value() ? Corrupt(MessageOf(status)) : status;
}

absl::Status BlockReader::Read(uint64_t begin, uint64_t end, Piece* piece) {
  CHECK(begin % kChunkBytes == 0 && begin < end && end <= bytes_);
  // A new object must serve the pieces after this one, too.
  JFS_RETURN_IF_ERROR(Follow(bytes_, [&] { return ReadChunks(begin, end); }));
  if (!CutData(end - begin, &chunks_.data, &chunks_.sums,
               context_ ? context_->options.bugs : PlantedBugs())) {
    return Corrupt(Concat("the chunk before byte ", end, " has another checksum"));
  }
  *piece = {chunks_.data, chunks_.sums, chunks_.verified};
  return absl::OkStatus();
}

absl::Status BlockReader::Recheck() {
  if (replica_.has_value()) return absl::OkStatus();
  readahead_.reset();
  return Follow(bytes_, [&]() -> absl::Status {
    JFS_ASSIGN_OR_RETURN(const uint64_t size, stored_.volume->store().SizeOf(object_name()));
    if (size == ObjectBytes(stored_.object.bytes)) return stored_.VerifyFooter().status();
    return absl::DataLossError(
        Concat("it has ", size, " bytes instead of ", ObjectBytes(stored_.object.bytes)));
  });
}

absl::Status BlockReader::Preload(uint64_t begin, uint64_t end) {
  if (readahead_ == nullptr || begin >= end) return absl::OkStatus();
  if (policy_ == ns::StoragePolicy::kCold)
    return absl::FailedPreconditionError("its storage policy is COLD");
  Expect(begin, end, /*certain=*/true);
  for (uint64_t at = begin; at < end; at += kChecksumPieceBytes) {
    Piece piece;
    JFS_RETURN_IF_ERROR(Read(at, std::min(end, at + kChecksumPieceBytes), &piece));
    if (!piece.verified) JFS_RETURN_IF_ERROR(Verify(at, piece));
  }
  return readahead_ == nullptr ? absl::OkStatus() : readahead_->CheckCached(begin, end);
}

absl::Status BlockReader::Evict() {
  if (readahead_ == nullptr) return absl::OkStatus();
  if (policy_ == ns::StoragePolicy::kHot)
    return absl::FailedPreconditionError("its storage policy is HOT");
  context_->fetcher->Settle(stored_.key());
  context_->cache->Evict(stored_.key());
  return absl::OkStatus();
}

absl::Status BlockReader::ReadSums(uint64_t bytes, std::string* sums) {
  CHECK(bytes <= bytes_);
  JFS_RETURN_IF_ERROR(Follow(bytes_, [&]() -> absl::Status {
    const bool all = bytes == stored_.object.bytes && !replica_.has_value();
    const uint64_t whole = all ? ChunksOf(bytes) : bytes / kChunkBytes;
    if (!replica_.has_value()) return stored_.ReadSums(whole, sums);
    sums->resize(whole * kSumBytes);
    return replica_->files->ReadSums(0, whole, sums->data());
  }));
  if (sums->size() == ChunksOf(bytes) * kSumBytes) return absl::OkStatus();
  Piece last;
  JFS_RETURN_IF_ERROR(Read(bytes / kChunkBytes * kChunkBytes, bytes, &last));
  sums->append(last.sums);
  return absl::OkStatus();
}

absl::Status BlockReader::Verify(uint64_t begin, const Piece& piece) const {
  const std::string right = SumsOf({}, piece.data);
  if (right == piece.sums) return absl::OkStatus();
  const auto differs = std::mismatch(right.begin(), right.end(), piece.sums.begin()).first;
  const uint64_t chunk = static_cast<uint64_t>(differs - right.begin()) / kSumBytes;
  return Corrupt(
      Concat("the bytes from ", begin + chunk * kChunkBytes, " on have another checksum"));
}

absl::StatusOr<uint32_t> BlockReader::Crc32cOf(uint64_t bytes) {
  if (bytes == stored_.object.bytes) return stored_.object.crc32c;
  JFS_ASSIGN_OR_RETURN(const std::string sum, ComputeSums(bytes, SumType::kCrc32c, bytes));
  return sum.empty() ? 0 : Decoder(sum).U32();
}

absl::StatusOr<std::string> BlockReader::ComputeSums(uint64_t bytes, SumType type,
                                                     uint64_t chunk_bytes) {
  std::string sums;
  uint32_t crc = 0;
  Expect(0, bytes, /*certain=*/true);
  for (uint64_t at = 0; at < bytes;) {
    Piece piece;
    JFS_RETURN_IF_ERROR(Read(at, std::min(bytes, at + kChecksumPieceBytes), &piece));
    JFS_RETURN_IF_ERROR(Verify(at, piece));
    while (!piece.data.empty()) {
      const std::string_view part = piece.data.substr(0, chunk_bytes - at % chunk_bytes);
      crc = type == SumType::kCrc32 ? Crc32(part, crc) : Crc32c(part, crc);
      piece.data.remove_prefix(part.size());
      at += part.size();
      if (at % chunk_bytes == 0 || at == bytes) Encoder(&sums).U32(std::exchange(crc, 0));
    }
  }
  return sums;
}

absl::StatusOr<SumFormat> BlockReader::FindFormat() {
  if (replica_.has_value()) return replica_->block.format;
  absl::StatusOr<Footer> footer;
  JFS_RETURN_IF_ERROR(Follow(bytes_, [&] { return (footer = stored_.VerifyFooter()).status(); }));
  return footer->format;
}

}  // namespace jfs::blocks
