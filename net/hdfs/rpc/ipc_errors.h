#ifndef NET_HDFS_RPC_IPC_ERRORS_H_
#define NET_HDFS_RPC_IPC_ERRORS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "net/hdfs/rpc/ipc_message.h"

// RPC errors with the Java classes and messages that Hadoop's clients expect.
namespace jfs::rpc {

// The server is up but cannot serve now; the client retries it after a backoff.
IpcError RetriableError(std::string why);
IpcError IoError(std::string message);
IpcError AccessError(std::string message);
// `operation` may be empty.
IpcError SuperuserError(std::string_view user, std::string_view operation);
IpcError UnsupportedError(std::string message);
IpcError NotFoundError(std::string message);
IpcError IllegalArgumentError(std::string message);  // Hadoop's own class of that name
IpcError InvalidPathError(std::string_view path);
IpcError NoSuchProtocolError(std::string_view protocol);
IpcError NoSuchMethodError(std::string_view protocol, std::string_view method);
IpcError ProtocolVersionError(std::string_view protocol, uint64_t client, uint64_t server);
// `missing` names the required fields that are absent. It is empty if the request cannot be parsed
// at all.
IpcError BadRequestError(std::string_view method, std::string_view missing = {});

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_IPC_ERRORS_H_
