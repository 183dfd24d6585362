#ifndef NET_HDFS_TRANSFER_BLOCK_READER_H_
#define NET_HDFS_TRANSFER_BLOCK_READER_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/hdfs/transfer/connection.h"
#include "net/hdfs/transfer/operation.h"

namespace jfs::transfer {

// Reads one range of a block from one data server. It checks everything that clients of HDFS check:
// numbers, offsets and checksums.
class BlockReader {
 public:
  // Asks for the range. `connection` must outlive the reader. FailedPrecondition is the server's
  // refusal, with its words. Other errors are those of the connection.
  static absl::StatusOr<BlockReader> Begin(const ReadBlock& request, Connection* connection);

  // Returns the next bytes of the range. They are valid until the next call, and empty at the end.
  // After the end, the connection can be used for another operation. DataLoss means that the bytes
  // do not fit their checksums.
  absl::StatusOr<std::string_view> Next();

 private:
  BlockReader(const ReadBlock& request, const Answer& answer, Connection* connection)
      : connection_(connection),
        format_(answer.checksum),
        begin_(request.offset),
        end_(request.offset + request.length),
        offset_(answer.first_byte) {}

  Connection* connection_;
  blocks::SumFormat format_;
  uint64_t begin_, end_;
  uint64_t offset_;  // in the block, of the next packet
  int64_t sequence_ = 0;
  bool done_ = false;
};

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_BLOCK_READER_H_
