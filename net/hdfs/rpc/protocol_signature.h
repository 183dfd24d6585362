#ifndef NET_HDFS_RPC_PROTOCOL_SIGNATURE_H_
#define NET_HDFS_RPC_PROTOCOL_SIGNATURE_H_

#include <span>
#include <string_view>

#include "net/hdfs/proto/protocol_info.pb.h"

namespace jfs::rpc {

// Java's isMethodSupported asks for the methods of a protocol. Returns the name that this protocol
// has in calls, or an empty text if no server of ours has it.
std::string_view ProtocolAskedFor(
    const ::hadoop::common::GetProtocolSignatureRequestProto& request);

// Returns the answer of a server that knows these methods of `protocol`.
::hadoop::common::GetProtocolSignatureResponseProto MakeSignature(
    std::string_view protocol, std::span<const std::string_view> methods);

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_PROTOCOL_SIGNATURE_H_
