#ifndef SERVER_MASTER_AUTH_DATA_SERVER_CALLS_H_
#define SERVER_MASTER_AUTH_DATA_SERVER_CALLS_H_

#include <string_view>

namespace jfs::master {

// Returns true for the methods of the jindo protocol that data servers call, in this release or in
// an earlier one (docs/internals/formats/jindo-protocol.md).
bool IsDataServerCall(std::string_view method);

}  // namespace jfs::master

#endif  // SERVER_MASTER_AUTH_DATA_SERVER_CALLS_H_
