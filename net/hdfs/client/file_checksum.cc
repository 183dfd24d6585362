#include "net/hdfs/client/file_checksum.h"

#include <cstdint>
#include <limits>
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
                                              transfer::DigestType digest) {
  JFS_ASSIGN_OR_RETURN(transfer::Connection connection,
                       transfer::Connection::Open(DataAddressOf(server), kDataServerTimeout));
  JFS_ASSIGN_OR_RETURN(transfer::Answer answer, connection.Begin(transfer::BlockChecksum{
                                                    .block = BlockOf(block.b()),
                                                    .token = block.blocktoken().identifier(),
                                                    .password = block.blocktoken().password(),
                                                    .length = block.b().numbytes(),
                                                    .digest = digest}));
  if (answer.status == transfer::TransferStatus::kSuccess) return answer;
  return absl::FailedPreconditionError(answer.message);
}

Result<transfer::Answer> FindDigest(const std::string& path, const LocatedBlock& block,
                                    transfer::DigestType digest) {
  std::string why = "no data server has it";
  for (const DataServerInfo& server : block.locs()) {
    absl::StatusOr<transfer::Answer> answer = AskForDigest(block, server, digest);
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

// Joins the checksums of all blocks.
Result<ContentsChecksum> JoinBlocks(const std::string& path, const LocatedBlocks& blocks) {
  ContentsChecksum out;
  for (const LocatedBlock& block : blocks.blocks()) {
    JFS_ASSIGN_OR_FAIL(const transfer::Answer answer,
                       FindDigest(path, block, transfer::DigestType::kComposite));
    const uint64_t bytes = block.b().numbytes();
    out.crc32c = JoinCrc32c(out.crc32c, Decoder(answer.digest).U32(), bytes);
    out.bytes += bytes;
  }
  return out;
}

}  // namespace

Result<FileChecksum> GetFileChecksum(FileSystem* fs, const std::string& path, bool composite) {
  JFS_ASSIGN_OR_FAIL(const LocatedBlocks blocks, FindAllBlocks(fs, path));
  if (blocks.blocks().empty()) return Md5Checksum(0, 0, "", "CRC32");
  if (composite) {
    JFS_ASSIGN_OR_FAIL(const ContentsChecksum joined, JoinBlocks(path, blocks));
    FileChecksum out{.algorithm = "COMPOSITE-CRC32C"};
    Encoder(&out.bytes).U32(joined.crc32c);
    return out;
  }
  std::string digests;
  uint32_t chunk_bytes = 0;
  uint64_t chunks = 0;
  for (const LocatedBlock& block : blocks.blocks()) {
    JFS_ASSIGN_OR_FAIL(const transfer::Answer answer,
                       FindDigest(path, block, transfer::DigestType::kMd5));
    if (chunk_bytes == 0) {
      chunk_bytes = answer.checksum.chunk_bytes;
      if (blocks.blocks_size() > 1) chunks = answer.chunks;
    }
    digests += answer.digest;
  }
  return Md5Checksum(chunk_bytes, chunks, std::move(digests), "CRC32C");
}

Result<ContentsChecksum> GetContentsChecksum(FileSystem* fs, const std::string& path) {
  JFS_ASSIGN_OR_FAIL(const LocatedBlocks blocks, FindAllBlocks(fs, path));
  return JoinBlocks(path, blocks);
}

}  // namespace jfs::client
