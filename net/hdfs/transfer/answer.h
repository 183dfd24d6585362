#ifndef NET_HDFS_TRANSFER_ANSWER_H_
#define NET_HDFS_TRANSFER_ANSWER_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "net/hdfs/transfer/protocol.h"

// What a data server answers. All functions append one complete message to *out. Texts are UTF-8,
// because some clients refuse other bytes. Users find them in the log of their client.
namespace jfs::transfer {

// ---- Answers to operations ----

// The write may begin: packets follow, except after kCloseRecovery.
void AppendWriteAccepted(std::string* out);

// The read succeeds: our packets follow. `checksum` is what they have, and `first_byte` is where in
// the block the first one begins. That is the beginning of the chunk with the first wanted byte.
void AppendReadAccepted(const blocks::SumFormat& checksum, uint64_t first_byte, std::string* out);

// The checksum of a block.
struct BlockDigest {
  DigestType type = DigestType::kMd5;
  std::string_view bytes;      // see DigestType
  blocks::SumFormat checksum;  // of the stored chunks
  uint64_t chunks = 0;  // how many are stored, also if the client asked only for the first ones
};
void AppendDigest(const BlockDigest& digest, std::string* out);

// Any operation fails. REQUIRES: `status` is an error, or kRestart.
void AppendError(TransferStatus status, std::string_view message, std::string* out);

// A write fails because the server cannot forward it. `address` is that of the target. The client
// then tries again without that server.
void AppendBadTarget(std::string_view address, std::string_view message, std::string* out);

// Refuses an operation that is Unsupported.
void AppendRefusal(Op op, std::string* out);

// ---- Acknowledgements of packets ----

// Acknowledges the packet with this number. After an error the server closes.
void AppendAck(int64_t sequence, TransferStatus status, std::string* out);
// Does the same for a write pipeline: our own status first, then the replies of the next server.
void AppendAck(int64_t sequence, std::span<const TransferStatus> replies, std::string* out);

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_ANSWER_H_
