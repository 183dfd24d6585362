#ifndef NET_HDFS_TRANSFER_TESTING_CLIENT_STREAM_H_
#define NET_HDFS_TRANSFER_TESTING_CLIENT_STREAM_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

#include "net/hdfs/transfer/operation.h"
#include "net/hdfs/transfer/packet.h"
#include "net/hdfs/transfer/protocol.h"

namespace jfs::transfer {

// Reads all that one client sends on a connection, like a server for which every operation
// succeeds.
class ClientStream {
 public:
  struct Packet {
    PacketHeader header;
    std::string checksums, data;
    friend bool operator==(const Packet&, const Packet&) = default;
  };

  // Adds bytes, and reads what is complete. Does nothing after the end.
  void Feed(std::string_view bytes);

  // Everything that was read, in order.
  const std::vector<Operation>& operations() const { return operations_; }
  const std::vector<Packet>& packets() const { return packets_; }
  const std::vector<TransferStatus>& read_statuses() const { return read_statuses_; }
  // The bytes of what is incomplete.
  const std::string& rest() const { return rest_; }
  // Set when the server closes. OK if that is the normal end of an operation.
  const std::optional<absl::Status>& end() const { return end_; }

 private:
  enum class State { kOperation, kPackets, kReadStatus };

  // Return false if the next part is incomplete.
  absl::StatusOr<bool> Take(std::string_view* in);
  absl::StatusOr<bool> TakeBegin(std::string_view* in);
  absl::StatusOr<bool> TakePacket(std::string_view* in);

  State state_ = State::kOperation;
  blocks::SumFormat checksum_;  // of the write
  std::string rest_;
  std::vector<Operation> operations_;
  std::vector<Packet> packets_;
  std::vector<TransferStatus> read_statuses_;
  std::optional<absl::Status> end_;
};

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_TESTING_CLIENT_STREAM_H_
