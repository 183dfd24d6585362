#ifndef NET_HDFS_TRANSFER_MESSAGES_H_
#define NET_HDFS_TRANSFER_MESSAGES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "net/hdfs/transfer/answer.h"
#include "net/hdfs/transfer/operation.h"
#include "net/hdfs/transfer/packet.h"
#include "net/hdfs/transfer/protocol.h"

// The client's side of the protocol: what a client sends, and what it gets. The functions that read
// behave like those of the server's side. TakePacketHeader serves both.
namespace jfs::transfer {

// ---- What a client sends ----

// Appends the beginning of an operation. An unsupported one gets an empty request.
void AppendOperation(const Operation& operation, std::string* out);

// Appends a whole packet with its CRC-32C. `header` needs only offset, sequence, last and sync.
// REQUIRES: `checksum` has that type, or none.
void AppendPacket(PacketHeader header, const blocks::SumFormat& checksum, std::string_view data,
                  std::string* out);

void AppendReadStatus(TransferStatus status, std::string* out);

// ---- What a client gets ----

// The answer to an operation. What the server left out is empty or 0.
struct Answer {
  TransferStatus status = TransferStatus::kSuccess;
  std::string message;
  std::string bad_target;
  blocks::SumFormat checksum;  // of a read, or of the stored block
  uint64_t first_byte = 0;     // of a read
  // The checksum of a block.
  DigestType digest_type = DigestType::kMd5;
  std::string digest;
  uint64_t chunks = 0;
};
absl::StatusOr<bool> TakeAnswer(std::string_view* in, Answer* answer);

struct Ack {
  int64_t sequence = 0;
  std::vector<TransferStatus> replies;
};
absl::StatusOr<bool> TakeAck(std::string_view* in, Ack* ack);

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_MESSAGES_H_
