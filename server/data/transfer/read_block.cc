#include <algorithm>
#include <optional>
#include <string>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/data_node/pipeline/block_reader.h"
#include "core/data_node/pipeline/file_prefetcher.h"
#include "core/digest/digest.h"
#include "net/hdfs/rpc/block_access.h"
#include "net/hdfs/transfer/answer.h"
#include "net/hdfs/transfer/packet.h"
#include "os/posix.h"
#include "server/data/transfer/operations.h"
#include "storage/objects/file_store.h"

// Operations that only read: the bytes of a block, and its checksum.
namespace jfs::data_server {
namespace {

using blocks::BlockReader;
using blocks::kChunkBytes;
using blocks::SumFormat;
using blocks::SumType;

// The data of a packet to a reader. It is a multiple of kChunkBytes.
constexpr uint64_t kReadPacketBytes = 256 << 10;
// A reader that has sought asks for the rest of the block, and may leave after a few bytes. Such
// packets also save memory.
constexpr uint64_t kSmallPacketBytes = 64 << 10;
// A client that has everything says so at once, or closes.
constexpr Duration kStatusTimeout = 60 * kSecond;
// The checksums of a block of 16 GiB.
constexpr uint64_t kMostSumBytes = uint64_t{128} << 20;
constexpr SumFormat kStoredFormat{SumType::kCrc32c, kChunkBytes};

std::string NameOf(const transfer::Block& block) {
  return Concat("block ", block.id, " with generation stamp ", block.generation_stamp);
}

// Sends the packets of one read.
class BlockSender final : public blocks::StreamingClient {
 public:
  BlockSender(const transfer::ReadBlock& request, const SumFormat& format, uint64_t packet_bytes,
              BlockReader* reader, Stream* stream)
      : client_(Hash64(request.client_name)),
        has_sought_(request.offset > 0),
        format_(format),
        packet_bytes_(packet_bytes),
        reader_(reader),
        stream_(stream) {}
  // The connection may serve other reads.
  ~BlockSender() override {
    if (limited_) stream_->LimitUnsent(0);
  }
  BlockSender(const BlockSender&) = delete;
  BlockSender& operator=(const BlockSender&) = delete;

  // Accepts the read, and sends the bytes [begin, end). Finish must follow if they are all.
  absl::Status Send(uint64_t begin, uint64_t end, Counters* counters) {
    const uint64_t first_bytes =
        begin > 0 && end == reader_->bytes() ? kSmallPacketBytes : packet_bytes_;
    header_.offset = begin;
    transfer::AppendReadAccepted(format_, begin, &unsent_);
    while (header_.offset < end) {
      // The client goes on at another server, or here after the restart.
      if (stream_->interrupted()) return absl::UnavailableError("this data server ends");
      const uint64_t piece_end = std::min(
          end, header_.offset + std::clamp(header_.offset - begin, first_bytes, packet_bytes_));
      JFS_RETURN_IF_ERROR(SendPacket(piece_end));
      counters->bytes_read += piece_end - header_.offset;
      unsent_.clear();
      header_ = {.offset = piece_end, .sequence = header_.sequence + 1};
    }
    return absl::OkStatus();
  }

  absl::Status Finish() {
    header_.last = true;
    transfer::AppendPacketHeader(header_, &unsent_);
    return stream_->Send({unsent_});
  }

  uint64_t id() const override { return client_; }
  bool has_sought() const override { return has_sought_; }

  void LimitBuffering() override {
    limited_ = true;
    stream_->LimitUnsent(kSmallPacketBytes);
  }

  // A client that has only shut down its sending side still reads. The next byte tells it from one
  // that has closed, which resets the connection.
  bool AwaitHangUp(Duration timeout) override {
    if (!probed_) {
      // Before the first packet, an error can still be answered.
      if (!stream_->AwaitEndOfInput(timeout) || header_.sequence == 0) return false;
      probed_ = true;
      if (!stream_->Send({std::string_view(unsent_).substr(0, 1)}).ok()) return true;
      unsent_.erase(0, 1);
    }
    return stream_->AwaitReset(timeout);
  }

 private:
  absl::Status SendPacket(uint64_t end) {
    header_.data_bytes = static_cast<uint32_t>(end - header_.offset);
    header_.checksum_bytes = static_cast<uint32_t>(format_.SizeFor(header_.data_bytes));
    transfer::AppendPacketHeader(header_, &unsent_);
    // The reader gets the first bytes: it checks the footer, and an error can still be answered.
    if (header_.sequence == 1) OpenFile();
    if (file_.valid() && end <= file_end_ && (end % kChunkBytes == 0 || end == object_bytes_) &&
        ReadSumsFromFile()) {
      return stream_->SendFile({unsent_, sums_}, file_.get(), header_.offset, header_.data_bytes);
    }
    BlockReader::Piece piece;
    if (const absl::Status read = ReadPiece(end, &piece); !read.ok()) {
      return header_.sequence == 0 ? Refuse(read, stream_) : read;
    }
    if (format_.type == SumType::kNone) piece.sums = {};
    return stream_->Send({unsent_, piece.sums, piece.data});
  }

  absl::Status ReadPiece(uint64_t end, BlockReader::Piece* piece) {
    JFS_RETURN_IF_ERROR(reader_->Read(header_.offset, end, piece));
    // Java clients report wrong checksums to the masters. Others do not, so this makes a suspect.
    // Only an object can be one.
    if (reader_->parts().empty() || reader_->Verify(header_.offset, *piece).ok())
      return absl::OkStatus();
    // As in HDFS, a client that does not verify gets corrupt bytes. But with cached checksums,
    // those of another object in this one's place look the same.
    return format_.type == SumType::kNone ? reader_->CheckObjects() : absl::OkStatus();
  }

  // The first extent can be sent from a directory without a copy. If anything is wrong, the reader
  // says what.
  void OpenFile() {
    if (reader_->parts().empty() || header_.offset >= reader_->parts().front().end) return;
    const BlockReader::Part& part = reader_->parts().front();
    const auto* const store = dynamic_cast<const storage::FileStore*>(&part.stored.volume->store());
    if (store == nullptr) return;
    absl::StatusOr<os::UniqueFd> opened = store->Open(part.stored.name());
    if (opened.ok()) file_ = *std::move(opened);
    object_bytes_ = part.stored.extent.end;
    file_end_ = part.end;
  }

  bool ReadSumsFromFile() {
    sums_.resize(header_.checksum_bytes);
    const uint64_t offset = object_bytes_ + header_.offset / kChunkBytes * blocks::kSumBytes;
    uint64_t got = 0;
    return os::ReadAt(file_.get(), offset, sums_.data(), sums_.size(), &got) == 0 &&
           got == sums_.size();
  }

  const uint64_t client_;
  const bool has_sought_;
  const SumFormat format_;
  const uint64_t packet_bytes_;
  BlockReader* const reader_;
  Stream* const stream_;
  transfer::PacketHeader header_;
  std::string unsent_, sums_;
  bool limited_ = false, probed_ = false;
  os::UniqueFd file_;
  uint64_t object_bytes_ = 0;  // of the block in that file
  uint64_t file_end_ = 0;      // of those that the block still uses
};

absl::StatusOr<BlockReader> OpenBlock(const Services& services, const transfer::Block& block,
                                      const std::string& identifier, uint64_t wanted_bytes) {
  JFS_ASSIGN_OR_RETURN(const blocks::BlockToken token, ReadToken(identifier));
  return BlockReader::Open(services.context(), token, block.id, block.generation_stamp,
                           wanted_bytes);
}

absl::StatusOr<std::string> ComputeDigest(const transfer::BlockChecksum& request,
                                          const SumFormat& format, uint64_t bytes,
                                          BlockReader* reader, MemoryBudget* memory) {
  JFS_RETURN_IF_ERROR(reader->CheckNotLost());
  std::string sums;
  if (request.digest == transfer::DigestType::kComposite) {
    if (format.type == SumType::kCrc32 && bytes > 0)
      return reader->ComputeSums(bytes, format.type, bytes);
    JFS_ASSIGN_OR_RETURN(const uint32_t crc, reader->Crc32cOf(bytes));
    Encoder(&sums).U32(crc);
    return sums;
  }
  // fsck asks for the stored checksums, to learn whether the store has them.
  if (request.as_stored) {
    JFS_RETURN_IF_ERROR(reader->Recheck());
  } else if (std::optional<std::string> md5 = reader->FindSumsMd5(bytes)) {
    return *std::move(md5);
  }
  const uint64_t size = blocks::PagesOf(bytes, format.chunk_bytes) * blocks::kSumBytes;
  if (size > std::min<uint64_t>(kMostSumBytes, memory->size())) {
    return absl::InvalidArgumentError(Concat(
        NameOf(request.block),
        " is too large for an MD5 of its checksums. Use dfs.checksum.combine.mode=COMPOSITE_CRC"));
  }
  const MemoryLease lease(memory, size);
  JFS_RETURN_IF_ERROR(lease.status());
  if (format == kStoredFormat) {
    JFS_RETURN_IF_ERROR(reader->ReadSums(bytes, &sums));
  } else {
    JFS_ASSIGN_OR_RETURN(sums, reader->ComputeSums(bytes, format.type, format.chunk_bytes));
  }
  return Md5(sums);
}

// Does what our own tools mean by their names.
absl::Status ServeTool(const transfer::ReadBlock& request, BlockReader* reader) {
  if (request.client_name == transfer::kFsckClient) return reader->Recheck();
  if (request.client_name == transfer::kEvictClient) return reader->Evict();
  if (request.client_name != transfer::kPreloadClient) return absl::OkStatus();
  const uint64_t begin = request.offset / kChunkBytes * kChunkBytes;
  return reader->Preload(begin, std::min(reader->bytes(), begin + transfer::kPreloadBytes));
}

}  // namespace

absl::Status Refuse(const absl::Status& why, Stream* stream) {
  std::string answer;
  transfer::AppendError(transfer::TransferStatus::kError, ToStd(why.message()), &answer);
  (void)stream->Send({answer});
  return why;
}

absl::StatusOr<blocks::BlockToken> ReadToken(const std::string& identifier) {
  const std::optional<blocks::BlockToken> token =
      blocks::DecodeBlockToken(rpc::ReadLocation(identifier));
  if (token.has_value()) return *token;
  return absl::InvalidArgumentError(
      "the request has no block token of a master of this version. Ask a master for the block "
      "again");
}

absl::Status ReadBlock(const Services& services, const transfer::ReadBlock& request,
                       Stream* stream) {
  ++services.counters->reads;
  const uint64_t length = request.length;
  uint64_t end = request.offset + length;
  absl::StatusOr<BlockReader> reader = OpenBlock(services, request.block, request.token, end);
  // A lost tail must not hide the bytes before it. The client gets those, and then an error.
  absl::Status whole = reader.status();
  if (absl::IsNotFound(whole) && end > request.offset) {
    reader = OpenBlock(services, request.block, request.token, request.offset + 1);
    if (reader.ok() && reader->bytes() > request.offset) end = std::min(end, reader->bytes());
  }
  if (!reader.ok()) return Refuse(reader.status(), stream);
  if (end < request.offset || end > reader->bytes()) {
    return Refuse(absl::OutOfRangeError(Concat(NameOf(request.block), " has ", reader->bytes(),
                                               " bytes. There are no ", length, " from ",
                                               request.offset, " on")),
                  stream);
  }
  const uint64_t packet_bytes = services.buffers->IsPlenty() ? kReadPacketBytes : kSmallPacketBytes;
  // With its checksums, and what the allocator adds.
  const MemoryLease lease(services.buffers, packet_bytes * 3 / 2);
  if (!lease.status().ok()) return Refuse(lease.status(), stream);
  if (const absl::Status served = ServeTool(request, &*reader); !served.ok())
    return Refuse(served, stream);
  const SumFormat format =
      request.send_checksums ? kStoredFormat : SumFormat{SumType::kNone, kChunkBytes};
  const uint64_t begin = length == 0 ? end : request.offset / kChunkBytes * kChunkBytes;
  BlockSender sender(request, format, packet_bytes, &*reader, stream);
  if (length > 0) {
    // A stream asks for the rest of the block, however little it will read.
    const bool positioned = end < reader->bytes();
    reader->Expect(begin, end, /*certain=*/positioned, &sender);
    if (!positioned && !sender.has_sought())
      services.context().prefetcher->NoteRead(request.client_name, *reader);
  }
  JFS_RETURN_IF_ERROR(sender.Send(begin, end, services.counters));
  if (end < request.offset + length) return whole;
  JFS_RETURN_IF_ERROR(sender.Finish());
  return stream->AwaitStatus(kStatusTimeout).status();
}

absl::Status ChecksumBlock(const Services& services, const transfer::BlockChecksum& request,
                           Stream* stream) {
  ++services.counters->reads;
  absl::StatusOr<BlockReader> reader =
      OpenBlock(services, request.block, request.token, request.length);
  if (!reader.ok()) return Refuse(reader.status(), stream);
  const uint64_t bytes = std::min(request.length, reader->bytes());
  const MemoryLease lease(services.buffers, kReadPacketBytes);
  if (!lease.status().ok()) return Refuse(lease.status(), stream);
  const absl::StatusOr<SumFormat> format = request.as_stored ? kStoredFormat : reader->FindFormat();
  if (!format.ok()) return Refuse(format.status(), stream);
  const absl::StatusOr<std::string> digest =
      ComputeDigest(request, *format, bytes, &*reader, services.memory);
  if (!digest.ok()) return Refuse(digest.status(), stream);
  std::string answer;
  transfer::AppendDigest({.type = request.digest,
                          .bytes = *digest,
                          .checksum = *format,
                          .chunks = blocks::PagesOf(bytes, format->chunk_bytes)},
                         &answer);
  return stream->Send({answer});
}

}  // namespace jfs::data_server
