#ifndef NET_HDFS_TRANSFER_VISIBLE_LENGTH_H_
#define NET_HDFS_TRANSFER_VISIBLE_LENGTH_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/hdfs/transfer/operation.h"
#include "net/socket.h"

namespace jfs::transfer {

// Asks the data server that writes a block how many of its bytes a reader can see now. `ipc` is the
// server's port for calls. `known_bytes` is the length that the masters know. Returns 0 if the
// writer has not come to the server yet. With a password, it authenticates with that block token.
absl::StatusOr<uint64_t> AskVisibleLength(const net::HostPort& ipc, const Block& block,
                                          uint64_t known_bytes, Duration timeout,
                                          const std::string& token = "",
                                          const std::string& password = "");

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_VISIBLE_LENGTH_H_
