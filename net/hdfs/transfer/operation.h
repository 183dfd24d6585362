#ifndef NET_HDFS_TRANSFER_OPERATION_H_
#define NET_HDFS_TRANSFER_OPERATION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"

#include "net/hdfs/transfer/protocol.h"

// What clients ask of a data server. All values are as the client sent them, except where a comment
// says that they were checked.
namespace jfs::transfer {

struct Block {
  std::string pool;
  uint64_t id = 0;
  uint64_t generation_stamp = 0;
  friend bool operator==(const Block&, const Block&) = default;
};

// Hints about the page cache. The server decides about what is missing.
struct CachingHints {
  std::optional<bool> drop_behind;  // the data will not be needed again soon
  std::optional<uint64_t> read_ahead_bytes;
  friend bool operator==(const CachingHints&, const CachingHints&) = default;
};

// Says what state the server's replica of the block must be in. "Open" means that it is still being
// written.
enum class WriteStage : uint8_t {
  kAppend = 0,             // finished, with min_bytes bytes
  kAppendRecovery = 1,     // the same, or open after an earlier attempt
  kStreamingRecovery = 3,  // open; the client goes on at min_bytes
  kCloseRecovery = 5,      // has min_bytes bytes; the server finishes it, and no packets follow
  kCreate = 6,             // there is none
  kTransferOpen = 7,       // there is none; another server sends its open replica
  kTransferFinished = 8,   // there is none; another server sends its finished replica
};

// Another server that shall get the block.
struct Target {
  std::string address;  // "10.0.0.7:6101", as AppendBadTarget needs it
  std::string info;     // all that the client knows of it: a serialized DatanodeInfoProto
  friend bool operator==(const Target&, const Target&) = default;
};

// Returns the id of the server, as the client knows it.
std::string IdOf(const Target& target);

// In all operations, `token` is the identifier of the block token. A master gives it out with the
// locations of the block, and clients pass it on unchanged. It is empty if there is none.
// The token has a `password` only in a cluster with Kerberos.
struct WriteBlock {
  Block block;
  // Do not compare it with the holder of the lease: some clients send another name.
  std::string client_name;
  std::string token;
  std::string password = {};
  WriteStage stage = WriteStage::kCreate;
  uint64_t min_bytes = 0;  // of the block: acknowledged, as far as the client knows
  uint64_t max_bytes = 0;  // of the block: sent
  // The replica has this stamp from now on. 0 or the block's own stamp if it keeps that one.
  uint64_t latest_generation_stamp = 0;
  // The size of a full block from some clients, the present length from others.
  uint64_t size_hint = 0;
  blocks::SumFormat checksum;   // of the packets that follow
  std::vector<Target> targets;  // this server forwards the packets to the first one
  bool forwarded = false;       // the packets come from another server, which stores the block
  CachingHints caching;
  uint64_t start = 0;  // these two are as in blocks::WriteRequest
  uint32_t crc32c = 0;
  std::string target_id = {};  // as in blocks::WriteOperation; it travels as the storage id
  friend bool operator==(const WriteBlock&, const WriteBlock&) = default;
};

// Asks a server to copy its replica to the target, which is to join the pipeline.
struct TransferBlock {
  Block block;
  std::string client_name;
  std::string token;
  std::string password = {};
  uint64_t min_bytes = 0;  // of the block: acknowledged
  std::vector<Target> targets;
  friend bool operator==(const TransferBlock&, const TransferBlock&) = default;
};

// The client name with which fsck reads: data servers then bypass what they have cached.
inline constexpr std::string_view kFsckClient = "fsck";
// A read of no bytes by the first of these brings kPreloadBytes from its offset on into the cache.
// One by the second evicts the block.
inline constexpr std::string_view kPreloadClient = "cache", kEvictClient = "uncache";
inline constexpr uint64_t kPreloadBytes = 32 << 20;

struct ReadBlock {
  Block block;
  std::string client_name;
  std::string token;
  std::string password = {};
  uint64_t offset = 0;
  uint64_t length = 0;  // the sum of both can exceed 64 bits
  bool send_checksums = true;
  CachingHints caching;
  friend bool operator==(const ReadBlock&, const ReadBlock&) = default;
};

// Asks for the checksum of the first `length` bytes.
struct BlockChecksum {
  Block block;
  std::string token;
  std::string password = {};
  uint64_t length = 0;
  DigestType digest = DigestType::kMd5;
  bool as_stored = false;  // of the stored checksums, not of the writer's
  friend bool operator==(const BlockChecksum&, const BlockChecksum&) = default;
};

// An operation that data servers of HDFS have, and we do not. AppendRefusal has the answer.
struct Unsupported {
  Op op = Op::kCopyBlock;
  friend bool operator==(const Unsupported&, const Unsupported&) = default;
};

using Operation = std::variant<WriteBlock, TransferBlock, ReadBlock, BlockChecksum, Unsupported>;

// Limit for a request. A server keeps at most that much of an incomplete one. Clients send a few
// hundred bytes, and as many again for each target.
inline constexpr size_t kMaxRequestBytes = 64 << 10;

// Takes the beginning of an operation off the front of *in: version, number and request. Returns
// true and sets *operation. Returns false if it is incomplete; *in is then as before. After an
// error the connection has to be closed:
//   Unimplemented    These bytes are no operation: a port scanner, TLS or SASL. Close without an
//                    answer, as HDFS does. A log line is not worth it.
//   InvalidArgument  The request is malformed, too long, or has impossible values. If AppendError
//                    sends the message first, users find it in the log of their client.
absl::StatusOr<bool> TakeOperation(std::string_view* in, Operation* operation);

// Takes off the front of *in what a client sends after a read: kSuccess or kChecksumOk. Returns as
// TakeOperation does. Some clients close instead, and all do if they need no more data.
absl::StatusOr<bool> TakeReadStatus(std::string_view* in, TransferStatus* status);

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_OPERATION_H_
