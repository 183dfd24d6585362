#ifndef SERVER_DATA_TRANSFER_OPERATIONS_H_
#define SERVER_DATA_TRANSFER_OPERATIONS_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/block_token.h"
#include "net/hdfs/transfer/operation.h"
#include "server/data/transfer/services.h"
#include "server/data/transfer/stream.h"

// What clients of HDFS ask of a data server. Each function answers one operation, whose request was
// read from the stream.
namespace jfs::data_server {

// Makes the authentication, if the client begins with one. Returns whether it did.
absl::StatusOr<bool> Authenticate(const BlockTokenVerifier& verifier, Stream* stream);
// Checks that the client may make an operation. Otherwise tells it why not.
absl::Status Admit(const BlockTokenVerifier& verifier, bool logged_in,
                   const transfer::Operation& operation, Stream* stream);

// OK: the client may begin another operation on this connection. Otherwise the connection ends. The
// error is for the log: the client was told as far as possible.
absl::Status ReadBlock(const Services& services, const transfer::ReadBlock& request,
                       Stream* stream);

// The connection ends after each of these.
absl::Status WriteBlock(const Services& services, const transfer::WriteBlock& request,
                        Stream* stream);
absl::Status TransferBlock(const Services& services, const transfer::TransferBlock& request,
                           Stream* stream);
absl::Status ChecksumBlock(const Services& services, const transfer::BlockChecksum& request,
                           Stream* stream);

// Sends an error to the client, and returns it. Some clients show the message to their user.
absl::Status Refuse(const absl::Status& why, Stream* stream);

// Returns what a master has put into the identifier of a block token.
absl::StatusOr<blocks::BlockToken> ReadToken(const std::string& identifier);

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_OPERATIONS_H_
