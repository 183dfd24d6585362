#ifndef SERVER_DATA_TESTING_BLOCK_CLIENT_H_
#define SERVER_DATA_TESTING_BLOCK_CLIENT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "core/ns/api/request.h"
#include "net/hdfs/transfer/operation.h"
#include "server/data/testing/data_client.h"

namespace jfs::data_server {

// A block as a client knows it from the masters.
struct ClientBlock {
  ns::InodeId file_id = 0;
  ns::BlockId id = 0;
  uint64_t generation_stamp = 1001;
  uint64_t bytes = 0;
  ns::Object object;  // that stores it, if it was closed before
  bool open = true;   // it is being written
  uint64_t cluster = 0;
};

// Returns the block token that the masters give out. The object is in the first volume.
std::string TokenOf(const ClientBlock& block, bool open);
// Gives a request the next generation stamp and its token, as a pipeline recovery does.
void RaiseStamp(ClientBlock* block, transfer::WriteBlock* request);
// Return requests as clients send them.
transfer::WriteBlock WriteRequest(const ClientBlock& block, transfer::WriteStage stage);
transfer::ReadBlock ReadRequest(const ClientBlock& block, uint64_t offset, uint64_t length);
transfer::BlockChecksum ChecksumRequest(const ClientBlock& block, uint64_t length,
                                        transfer::DigestType digest);

// Writes a block through one connection. The functions return an error if the server refuses
// something, does not answer, or answers something else than it should.
class BlockWriting {
 public:
  // Connects to this machine.
  BlockWriting(uint16_t port, transfer::WriteBlock request);

  // Sends the request, and gets the answer.
  absl::Status Begin();
  // Sends the next bytes as one packet, and waits for the acknowledgement.
  absl::Status Write(std::string_view data, bool sync = false);
  // Does the same with bytes for any place.
  absl::Status WriteAt(uint64_t offset, std::string_view data, bool sync = false);
  // Sends many packets before it waits.
  absl::Status WriteAll(std::string_view data, size_t packet_bytes);
  // Ends the block. OK if the server has acknowledged that, and has closed.
  absl::Status Finish(bool sync = false);

  // These only send, or only wait.
  absl::Status Send(transfer::PacketHeader header, std::string_view data);
  absl::Status AwaitAck(int64_t sequence);

  DataClient& connection() { return connection_; }
  uint64_t offset() const { return offset_; }

 private:
  DataClient connection_;
  const transfer::WriteBlock request_;
  uint64_t offset_;
  int64_t sequence_ = 0;
};

// Writes a new block.
absl::Status WriteNew(uint16_t port, const ClientBlock& block, std::string_view data);

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_BLOCK_CLIENT_H_
