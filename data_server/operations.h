#ifndef DATA_SERVER_OPERATIONS_H_
#define DATA_SERVER_OPERATIONS_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/block_token.h"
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
absl::Status TransferBlock(const Services& services, const net::data::TransferBlock& request,
                           Stream* stream);
absl::Status ChecksumBlock(const Services& services, const net::data::BlockChecksum& request,
                           Stream* stream);

// Sends an error to the client, and returns it. Some clients show the message to their user.
absl::Status Refuse(const absl::Status& why, Stream* stream);

// Returns what a master has put into the identifier of a block token.
absl::StatusOr<blocks::BlockToken> ReadToken(const std::string& identifier);

}  // namespace jfs::data_server

#endif  // DATA_SERVER_OPERATIONS_H_
