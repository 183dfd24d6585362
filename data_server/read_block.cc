#include <algorithm>
#include <optional>
#include <string>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/blocks/block_token.h"
#include "core/digest/digest.h"
#include "data_server/operations.h"
#include "net/data/answer.h"
#include "net/data/packet.h"

// Operations that only read: the bytes of a block, and its checksum.
namespace jfs::data_server {
namespace {

using blocks::kChunkBytes;
using blocks::SumFormat;
using blocks::SumType;

// The data of a packet to a reader. It is a multiple of kChunkBytes.
constexpr uint64_t kReadPacketBytes = 256 << 10;
// A client that has everything says so at once, or closes.
constexpr Duration kStatusPatience = 60 * kSecond;
// The checksums of a block of 16 GiB.
constexpr uint64_t kMostSumBytes = uint64_t{128} << 20;
constexpr SumFormat kStoredFormat{SumType::kCrc32c, kChunkBytes};

std::string NameOf(const net::data::Block& block) {
  return Concat("block ", block.id, " with generation stamp ", block.generation_stamp);
}

absl::StatusOr<BlockReader> OpenObject(const Services& services, const net::data::Block& block,
                                       const ns::Object& object) {
  const Volume* const volume = services.volumes->Numbered(object.volume);
  if (volume != nullptr) return BlockReader(volume, block.id, object);
  return absl::FailedPreconditionError(
      Concat(NameOf(block), " is in volume ", object.volume,
             ", which this server does not know. Check jfs.namespaces.NAME.oss.uri: all data "
             "servers need the address that the block was written with"));
}

// Sends one packet after the text `before`.
absl::Status SendPacket(const SumFormat& format, net::data::PacketHeader header, uint64_t end,
                        BlockReader* reader, Stream* stream, std::string* before) {
  const bool with_sums = format.type != SumType::kNone;
  header.data_bytes = static_cast<uint32_t>(end - header.offset);
  header.checksum_bytes = static_cast<uint32_t>(format.SizeFor(header.data_bytes));
  const bool whole_chunks = end % kChunkBytes == 0 || end == reader->bytes();
  // The first bytes are read here: if that fails, the client can still be told why.
  if (const int file = header.sequence > 0 && whole_chunks ? reader->OpenFile() : -1; file >= 0) {
    std::string_view sums;
    if (with_sums) JFS_RETURN_IF_ERROR(reader->ReadSumsOf(header.offset, end, &sums));
    net::data::AppendPacketHeader(header, before);
    return stream->SendFile({*before, sums}, file, header.offset, header.data_bytes);
  }
  BlockReader::Piece piece;
  if (const absl::Status read = reader->Read(header.offset, end, &piece); !read.ok()) {
    return header.sequence == 0 ? Refuse(read, stream) : read;
  }
  if (!with_sums) piece.sums = {};
  net::data::AppendPacketHeader(header, before);
  return stream->Send({*before, piece.sums, piece.data});
}

// Accepts the read, and sends the bytes [begin, end) in packets.
absl::Status SendPackets(const SumFormat& format, uint64_t begin, uint64_t end, BlockReader* reader,
                         Stream* stream, Counters* counters) {
  net::data::PacketHeader header{.offset = begin};
  std::string bytes;
  net::data::AppendReadAccepted(format, begin, &bytes);
  while (header.offset < end) {
    // The client goes on at another server, or here after the restart.
    if (stream->interrupted()) return absl::UnavailableError("this data server ends");
    const uint64_t piece_end = std::min(end, header.offset + kReadPacketBytes);
    JFS_RETURN_IF_ERROR(SendPacket(format, header, piece_end, reader, stream, &bytes));
    bytes.clear();
    counters->bytes_read += piece_end - header.offset;
    header.offset = piece_end;
    ++header.sequence;
  }
  header.last = true;
  net::data::AppendPacketHeader(header, &bytes);
  return stream->Send({bytes});
}

absl::StatusOr<uint32_t> SumOfFirst(uint64_t bytes, BlockReader* reader) {
  if (bytes == reader->bytes()) return reader->crc32c();
  uint32_t crc = 0;
  for (uint64_t at = 0; at < bytes; at += kReadPacketBytes) {
    BlockReader::Piece piece;
    JFS_RETURN_IF_ERROR(reader->Read(at, std::min(bytes, at + kReadPacketBytes), &piece));
    JFS_RETURN_IF_ERROR(reader->Verify(at, piece));
    crc = Crc32c(piece.data, crc);
  }
  return crc;
}

}  // namespace

absl::Status AwaitStatus(Stream* stream) {
  while (true) {
    std::string_view rest = stream->data();
    net::data::TransferStatus status = net::data::TransferStatus::kSuccess;
    JFS_ASSIGN_OR_RETURN(const bool complete, net::data::TakeReadStatus(&rest, &status));
    if (complete) {
      stream->Consume(stream->data().size() - rest.size());
      return absl::OkStatus();
    }
    JFS_RETURN_IF_ERROR(stream->Fill(stream->data().size() + 1, kStatusPatience));
  }
}

absl::Status Refuse(const absl::Status& why, Stream* stream) {
  std::string answer;
  net::data::AppendError(net::data::TransferStatus::kError, ToStd(why.message()), &answer);
  (void)stream->Send({answer});
  return why;
}

absl::StatusOr<BlockReader> FindBlock(const Services& services, const net::data::Block& block,
                                      std::string_view token, uint64_t wanted_bytes) {
  const std::optional<blocks::BlockToken> known =
      blocks::DecodeBlockToken(ReadLocation(std::string(token)));
  // A token with a file means that the block is being written. Then the store can have an older
  // version of it. Otherwise, files that are still here are left over.
  const bool closed = known && known->file_id == 0 && known->object.exists();
  if (closed) return OpenObject(services, block, known->object);
  JFS_ASSIGN_OR_RETURN(std::optional<OpenBlocks::View> open, services.open_blocks->Look(block.id));
  if (open && open->block.generation_stamp < block.generation_stamp) open.reset();
  if (open && open->block.bytes >= wanted_bytes) return BlockReader(*std::move(open));
  if (const std::optional<ns::Object> stored = services.open_blocks->FindStored(block.id)) {
    return OpenObject(services, block, *stored);
  }
  // A writer that appends begins with a copy of the object, and may not have it yet.
  if (known && known->object.exists() && known->object.bytes >= wanted_bytes) {
    return OpenObject(services, block, known->object);
  }
  if (open) return BlockReader(*std::move(open));
  return absl::NotFoundError(Concat(NameOf(block), " is not here. Ask a master where it is"));
}

absl::Status ReadBlock(const Services& services, const net::data::ReadBlock& request,
                       Stream* stream) {
  ++services.counters->reads;
  const uint64_t length = request.length;
  const uint64_t end = request.offset + length;
  absl::StatusOr<BlockReader> reader = FindBlock(services, request.block, request.token, end);
  if (!reader.ok()) return Refuse(reader.status(), stream);
  if (end < length || end > reader->bytes()) {
    return Refuse(absl::OutOfRangeError(Concat(NameOf(request.block), " has ", reader->bytes(),
                                               " bytes. There are no ", length, " from ",
                                               request.offset, " on")),
                  stream);
  }
  const SumFormat format =
      request.send_checksums ? kStoredFormat : SumFormat{SumType::kNone, kChunkBytes};
  const uint64_t begin = length == 0 ? end : request.offset / kChunkBytes * kChunkBytes;
  JFS_RETURN_IF_ERROR(SendPackets(format, begin, end, &*reader, stream, services.counters));
  return AwaitStatus(stream);
}

absl::Status ChecksumBlock(const Services& services, const net::data::BlockChecksum& request,
                           Stream* stream) {
  ++services.counters->reads;
  absl::StatusOr<BlockReader> reader =
      FindBlock(services, request.block, request.token, request.length);
  if (!reader.ok()) return Refuse(reader.status(), stream);
  const uint64_t bytes = std::min(request.length, reader->bytes());
  std::string digest;
  if (request.digest == net::data::DigestType::kComposite) {
    const absl::StatusOr<uint32_t> crc = SumOfFirst(bytes, &*reader);
    if (!crc.ok()) return Refuse(crc.status(), stream);
    Encoder(&digest).U32(*crc);
  } else {
    if (blocks::ChunksOf(bytes) * blocks::kSumBytes > kMostSumBytes) {
      return Refuse(
          absl::InvalidArgumentError(Concat(NameOf(request.block),
                                            " is too large for an MD5 of its checksums. "
                                            "Use dfs.checksum.combine.mode=COMPOSITE_CRC")),
          stream);
    }
    std::string sums;
    if (const absl::Status read = reader->ReadSums(bytes, &sums); !read.ok()) {
      return Refuse(read, stream);
    }
    absl::StatusOr<std::string> md5 = Md5(sums);
    if (!md5.ok()) return Refuse(md5.status(), stream);
    digest = *std::move(md5);
  }
  std::string answer;
  net::data::AppendDigest({.type = request.digest,
                           .bytes = digest,
                           .checksum = kStoredFormat,
                           .chunks = blocks::ChunksOf(bytes)},
                          &answer);
  return stream->Send({answer});
}

}  // namespace jfs::data_server
