#include "net/hdfs/client/file_checksum.h"

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"
#include "net/hdfs/client/data_servers.h"
#include "net/hdfs/transfer/connection.h"

namespace jfs::client {
namespace {

// HDFS computes the MD5 of a buffer that has at least this size, and doubles when it is full.
constexpr size_t kFirstBufferBytes = 32;

absl::StatusOr<transfer::Answer> AskForDigest(const LocatedBlock& block,
                                              const DataServerInfo& server,
                                              transfer::DigestType digest, bool as_stored) {
  JFS_ASSIGN_OR_RETURN(transfer::Connection connection,
                       transfer::Connection::Open(DataAddressOf(server), kDataServerTimeout));
  JFS_ASSIGN_OR_RETURN(transfer::Answer answer, connection.Begin(transfer::BlockChecksum{
                                                    .block = BlockOf(block.b()),
                                                    .token = block.blocktoken().identifier(),
                                                    .password = block.blocktoken().password(),
                                                    .length = block.b().numbytes(),
                                                    .digest = digest,
                                                    .as_stored = as_stored}));
  if (answer.status == transfer::TransferStatus::kSuccess) return answer;
  return absl::FailedPreconditionError(answer.message);
}

Result<transfer::Answer> FindDigest(const std::string& path, const LocatedBlock& block,
                                    transfer::DigestType digest, bool as_stored) {
  std::string why = "no data server has it";
  for (const DataServerInfo& server : block.locs()) {
    absl::StatusOr<transfer::Answer> answer = AskForDigest(block, server, digest, as_stored);
    if (answer.ok()) return *std::move(answer);
    why = Concat("data server ", DataAddressOf(server).ToString(), ": ",
                 ToStd(answer.status().message()));
  }
  return Failure{.exception_class = "org.apache.hadoop.fs.PathIOException",
                 .message = Concat("`", path, "': Fail to get block MD5 for ",
                                   ShownBlock(block.b()), ": ", why)};
}

// Returns the checksum as HDFS has it for files without blocks.
Result<FileChecksum> Md5Checksum(uint32_t chunk_bytes, uint64_t chunks, std::string digests,
                                 std::string_view sums) {
  size_t size = kFirstBufferBytes;
  while (size < digests.size()) size *= 2;
  digests.resize(size);
  const absl::StatusOr<std::string> md5 = Md5(digests);
  if (!md5.ok()) return Failure{.message = MessageOf(md5.status())};
  FileChecksum out{.algorithm = Concat("MD5-of-", chunks, "MD5-of-", chunk_bytes, sums)};
  Encoder encoder(&out.bytes);
  encoder.U32(chunk_bytes);
  encoder.U64(chunks);
  out.bytes += *md5;
  return out;
}

// Returns all blocks of a closed file.
Result<LocatedBlocks> FindAllBlocks(FileSystem* fs, const std::string& path) {
  constexpr uint64_t kAll = std::numeric_limits<int64_t>::max();
  Result<LocatedBlocks> blocks = fs->GetBlockLocations(path, 0, kAll);
  if (!blocks.ok() || !blocks->underconstruction()) return blocks;
  return IoFailure(Concat("Fail to get checksum, since file ", path, " is under construction."));
}

bool IsCrc32(const blocks::SumFormat& format) { return format.type == blocks::SumType::kCrc32; }

}  // namespace

Result<FileChecksum> GetFileChecksum(FileSystem* fs, const std::string& path, bool composite) {
  JFS_ASSIGN_OR_FAIL(const LocatedBlocks blocks, FindAllBlocks(fs, path));
  if (blocks.blocks().empty()) return Md5Checksum(0, 0, "", "CRC32");
  std::string digests;
  uint32_t crc = 0;
  std::optional<transfer::Answer> first;
  for (const LocatedBlock& block : blocks.blocks()) {
    JFS_ASSIGN_OR_FAIL(
        const transfer::Answer answer,
        FindDigest(path, block,
                   composite ? transfer::DigestType::kComposite : transfer::DigestType::kMd5,
                   /*as_stored=*/false));
    if (!first.has_value()) first = answer;
    if (composite ? answer.checksum.type != first->checksum.type
                  : answer.checksum != first->checksum)
      return IoFailure(
          Concat("The blocks of ", path, " were written with different checksum settings."));
    digests += answer.digest;
    crc = (IsCrc32(answer.checksum) ? JoinCrc32 : JoinCrc32c)(crc, Decoder(answer.digest).U32(),
                                                              block.b().numbytes());
  }
  const char* const type = IsCrc32(first->checksum) ? "CRC32" : "CRC32C";
  if (!composite)
    return Md5Checksum(first->checksum.chunk_bytes, blocks.blocks_size() > 1 ? first->chunks : 0,
                       std::move(digests), type);
  FileChecksum out{.algorithm = Concat("COMPOSITE-", type)};
  Encoder(&out.bytes).U32(crc);
  return out;
}

Result<ContentsChecksum> GetContentsChecksum(FileSystem* fs, const std::string& path) {
  JFS_ASSIGN_OR_FAIL(const LocatedBlocks blocks, FindAllBlocks(fs, path));
  ContentsChecksum out;
  for (const LocatedBlock& block : blocks.blocks()) {
    JFS_ASSIGN_OR_FAIL(
        const transfer::Answer answer,
        FindDigest(path, block, transfer::DigestType::kComposite, /*as_stored=*/true));
    const uint64_t bytes = block.b().numbytes();
    out.crc32c = JoinCrc32c(out.crc32c, Decoder(answer.digest).U32(), bytes);
    out.bytes += bytes;
  }
  return out;
}

}  // namespace jfs::client
