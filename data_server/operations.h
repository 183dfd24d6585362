#ifndef DATA_SERVER_OPERATIONS_H_
#define DATA_SERVER_OPERATIONS_H_

#include <cstdint>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "data_server/block_reader.h"
#include "data_server/services.h"
#include "data_server/stream.h"
#include "net/data/operation.h"

// What clients of HDFS ask of a data server. Each function answers one operation, whose request was
// read from the stream.
namespace jfs::data_server {

// Makes the login, if the client begins with one. Returns whether it did.
absl::StatusOr<bool> LogIn(const AccessGuard& guard, Stream* stream);
// Checks that the client may make an operation. Otherwise tells it why not.
absl::Status Admit(const AccessGuard& guard, bool logged_in, const net::data::Operation& operation,
                   Stream* stream);

// OK: the client may begin another operation on this connection. Otherwise the connection ends. The
// error is for the log: the client was told as far as possible.
absl::Status ReadBlock(const Services& services, const net::data::ReadBlock& request,
                       Stream* stream);

// The connection ends after each of these.
absl::Status WriteBlock(const Services& services, const net::data::WriteBlock& request,
                        Stream* stream);
absl::Status ChecksumBlock(const Services& services, const net::data::BlockChecksum& request,
                           Stream* stream);

// Waits until the client says that it has everything. Some close the connection instead.
absl::Status AwaitStatus(Stream* stream);

// Sends an error to the client, and returns it. Some clients show the message to their user.
absl::Status Refuse(const absl::Status& why, Stream* stream);

// Finds the bytes of a block that a client wants to read. NotFound if they are not here.
absl::StatusOr<BlockReader> FindBlock(const Services& services, const net::data::Block& block,
                                      std::string_view token, uint64_t wanted_bytes);

}  // namespace jfs::data_server

#endif  // DATA_SERVER_OPERATIONS_H_
