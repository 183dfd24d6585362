#ifndef SERVER_MASTER_PROTOCOL_REQUEST_FIELDS_H_
#define SERVER_MASTER_PROTOCOL_REQUEST_FIELDS_H_

#include <cstddef>
#include <optional>
#include <string_view>

#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::protocol {

// An element of a repeated field can take two bytes on the wire and hundreds once it is parsed, so
// the size of a frame does not bound the memory. A concat has up to 10,000 fields, and a full
// import batch about 50,000.
inline constexpr size_t kMaxRequestFields = 30'000, kMaxImportFields = 250'000;

// Returns the error for a serialized request with more than `limit` fields, nested ones included.
// It allocates nothing, so call it before parsing. It knows no schema: a string that looks like a
// message counts as one. Malformed bytes are left to the parser.
std::optional<rpc::IpcError> CheckFieldCount(std::string_view request,
                                             size_t limit = kMaxRequestFields);

}  // namespace jfs::protocol

#endif  // SERVER_MASTER_PROTOCOL_REQUEST_FIELDS_H_
