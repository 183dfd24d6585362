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

// An object up to this size is read at once. Stores take much longer for two requests.
constexpr uint64_t kSmallObjectBytes = 512 << 10;
constexpr uint64_t kChecksumPieceBytes = 256 << 10;

// Returns nothing for a stale replica: the pipeline has gone on without it.
absl::StatusOr<std::optional<Replica>> FindCurrent(const Context& context, ns::BlockId block,
                                                   uint64_t generation_stamp) {
  JFS_ASSIGN_OR_RETURN(std::optional<Replica> replica, context.replicas->Look(block));
  if (replica.has_value() && replica->block.generation_stamp < generation_stamp) replica.reset();
  return replica;
}

}  // namespace

absl::StatusOr<uint64_t> VisibleLength(const Context& context, ns::BlockId block,
                                       uint64_t generation_stamp, uint64_t known_bytes) {
  const PlantedBugs bugs = context.options.bugs;
  if (!context.volumes->ready().ok()) return absl::UnavailableError("this server is not ready");
  const absl::StatusOr<std::optional<Replica>> found =
      FindCurrent(context, block, generation_stamp);
  if (!found.ok()) return absl::UnavailableError(found.status().message());
  if (const std::optional<Replica>& replica = *found) {
    if (!replica->restarted) return replica->visible;
    if (bugs.Has(PlantedBug::kD40RestartedReplicaVisible)) return replica->block.bytes;
  } else if (const auto length = context.replicas->FindFinalLength(block, generation_stamp)) {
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
    : id_(block), volume_(volume), object_(object), bytes_(object.bytes) {}

BlockReader::BlockReader(Replica replica)
    : id_(replica.block.id),
      object_{.bytes = replica.block.bytes, .crc32c = replica.block.crc32c},
      replica_(std::move(replica)),
      bytes_(object_.bytes) {}

absl::StatusOr<BlockReader> BlockReader::OfStored(const Context& context,
                                                  const ns::BlockState& known) {
  JFS_ASSIGN_OR_RETURN(Volume* const volume, context.volumes->Numbered(known.block.object.volume));
  BlockReader reader(volume, known.block.id, known.block.object);
  reader.context_ = &context;
  reader.file_id_ = known.file_id;
  reader.bytes_ = known.stored_bytes();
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
    if (replica && replica->block.bytes >= wanted_bytes) return BlockReader(*std::move(replica));
  }
  if (token.object.exists() && (!token.open || token.bytes >= wanted_bytes)) {
    JFS_ASSIGN_OR_RETURN(BlockReader reader,
                         OfStored(context, {.file_id = token.file_id,
                                            .block = {block, 0, token.bytes, token.object}}));
    const bool same_volume = TagOf(reader.volume_->id()) == token.volume ||
                             context.options.bugs.Has(PlantedBug::kD32ClusterNotChecked);
    if (same_volume) return reader;
    return absl::FailedPreconditionError(
        Concat("block ", block, " is in another volume than ", reader.volume_->config().uri));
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
  if (context_ != nullptr) context_->suspects->Add({file_id_, id_});
  // An operator may put the object back.
  if (volume_ != nullptr) volume_->config().evict(object_name());
  const std::string what = volume_ == nullptr
                               ? Concat("the replica of block ", id_)
                               : Concat("object ", object_name(), " in ", volume_->config().uri);
  return absl::DataLossError(Concat(what, " is corrupt: ", how));
}

absl::Status BlockReader::ReadObject(uint64_t offset, uint64_t bytes, char* to) const {
  const StoreConfig& config = volume_->config();
  absl::Status status =
      context_ != nullptr && config.cached_read
          ? config.cached_read(object_name(), ObjectBytes(object_.bytes), offset, bytes, to)
          : config.store->Read(object_name(), offset, bytes, to);
  // The masters know how long the object is.
  if (absl::IsOutOfRange(status)) return Corrupt(ToStd(status.message()));
  // The store has answered wrongly, which says nothing about the object.
  return absl::IsDataLoss(status) ? absl::UnavailableError(status.message()) : status;
}

absl::Status BlockReader::CheckFooter(std::string_view bytes) const {
  const std::optional<Footer> footer = DecodeFooter(bytes);
  if (!footer || footer->id != ObjectId{id_, object_.stamp} || footer->bytes != object_.bytes ||
      footer->crc32c != object_.crc32c) {
    return Corrupt("its footer is not that of the object that was stored");
  }
  return absl::OkStatus();
}

// The checksums of an intact object in the wrong place fit its bytes. Only its footer tells.
absl::Status BlockReader::VerifyObject() const {
  std::string footer(kFooterBytes, '\0');
  JFS_RETURN_IF_ERROR(
      ReadObject(ObjectBytes(object_.bytes) - kFooterBytes, kFooterBytes, footer.data()));
  JFS_RETURN_IF_ERROR(CheckFooter(footer));
  volume_->NoteVerified(object_.stamp);
  return absl::OkStatus();
}

// Reads the whole chunks that the bytes [begin, end) are in.
absl::Status BlockReader::ReadChunks(uint64_t begin, uint64_t end) {
  end = std::min(object_.bytes, ChunksOf(end) * kChunkBytes);
  const uint64_t first = begin / kChunkBytes;
  const uint64_t chunks = ChunksOf(end) - first;
  data_.resize(end - begin);
  sums_.resize(chunks * kSumBytes);
  if (replica_.has_value()) {
    JFS_RETURN_IF_ERROR(replica_->files->Read(begin, data_.size(), data_.data()));
    JFS_RETURN_IF_ERROR(replica_->files->ReadSums(first, chunks, sums_.data()));
    // The writer may have gone on with the last chunk since.
    if (end % kChunkBytes != 0) {
      sums_.resize(sums_.size() - kSumBytes);
      Encoder(&sums_).U32(replica_->block.chunk_crc32c);
    }
    return absl::OkStatus();
  }
  if (begin == 0 && end == object_.bytes && ObjectBytes(end) <= kSmallObjectBytes) {
    data_.resize(ObjectBytes(end));
    JFS_RETURN_IF_ERROR(ReadObject(0, data_.size(), data_.data()));
    JFS_RETURN_IF_ERROR(CheckFooter(std::string_view(data_).substr(end + sums_.size())));
    sums_.assign(data_, end, sums_.size());
    data_.resize(end);
    return absl::OkStatus();
  }
  if (!volume_->IsVerified(object_.stamp)) JFS_RETURN_IF_ERROR(VerifyObject());
  JFS_RETURN_IF_ERROR(ReadObject(begin, data_.size(), data_.data()));
  return ReadObject(object_.bytes + first * kSumBytes, sums_.size(), sums_.data());
}

template <typename Reading>
absl::Status BlockReader::Follow(uint64_t wanted_bytes, const Reading& read) {
  absl::Status status = read();
  while (absl::IsNotFound(status) && context_ != nullptr) {
    JFS_ASSIGN_OR_RETURN(const ns::BlockState known, context_->masters->FindBlock(file_id_, id_));
    if (known.block.object == object_) {
      context_->suspects->Add({file_id_, id_});
      return absl::NotFoundError(
          Concat("object ", object_name(), " is missing from ", volume_->config().uri));
    }
    if (known.stored_bytes() < std::max<uint64_t>(wanted_bytes, 1) ||
        context_->options.bugs.Has(PlantedBug::kD44ReaderNotRedirected)) {
      return absl::NotFoundError(
          Concat("block ", id_, " was deleted, truncated or moved since it was located"));
    }
    context_->env->Count(Event::kReaderRedirected, 1);
    JFS_ASSIGN_OR_RETURN(volume_, context_->volumes->Numbered(known.block.object.volume));
    object_ = known.block.object;
    status = read();
  }
  return status;
}

absl::Status BlockReader::Read(uint64_t begin, uint64_t end, Piece* piece) {
  CHECK(begin % kChunkBytes == 0 && begin < end && end <= bytes_);
  // A new object must serve the pieces after this one, too.
  JFS_RETURN_IF_ERROR(Follow(bytes_, [&] { return ReadChunks(begin, end); }));
  if (!CutData(end - begin, &data_, &sums_, context_ ? context_->options.bugs : PlantedBugs())) {
    return Corrupt(Concat("the chunk before byte ", end, " has another checksum"));
  }
  *piece = {data_, sums_};
  return absl::OkStatus();
}

absl::Status BlockReader::Recheck() {
  if (replica_.has_value()) return absl::OkStatus();
  return Follow(bytes_, [&]() -> absl::Status {
    volume_->config().evict(object_name());
    JFS_ASSIGN_OR_RETURN(const uint64_t size, volume_->store().SizeOf(object_name()));
    if (size == ObjectBytes(object_.bytes)) return VerifyObject();
    return Corrupt(Concat("it has ", size, " bytes instead of ", ObjectBytes(object_.bytes)));
  });
}

absl::Status BlockReader::ReadSums(uint64_t bytes, std::string* sums) {
  CHECK(bytes <= bytes_);
  JFS_RETURN_IF_ERROR(Follow(bytes_, [&]() -> absl::Status {
    const bool all = bytes == object_.bytes && !replica_.has_value();
    const uint64_t whole = all ? ChunksOf(bytes) : bytes / kChunkBytes;
    sums->resize(whole * kSumBytes);
    if (replica_.has_value()) return replica_->files->ReadSums(0, whole, sums->data());
    if (!volume_->IsVerified(object_.stamp)) JFS_RETURN_IF_ERROR(VerifyObject());
    return whole == 0 ? absl::OkStatus() : ReadObject(object_.bytes, sums->size(), sums->data());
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
  if (bytes == object_.bytes) return object_.crc32c;
  uint32_t crc = 0;
  for (uint64_t at = 0; at < bytes; at += kChecksumPieceBytes) {
    Piece piece;
    JFS_RETURN_IF_ERROR(Read(at, std::min(bytes, at + kChecksumPieceBytes), &piece));
    JFS_RETURN_IF_ERROR(Verify(at, piece));
    crc = Crc32c(piece.data, crc);
  }
  return crc;
}

}  // namespace jfs::blocks
