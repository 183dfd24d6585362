#ifndef NET_HDFS_RPC_DELEGATION_TOKEN_H_
#define NET_HDFS_RPC_DELEGATION_TOKEN_H_

#include <optional>
#include <string>
#include <string_view>

#include "core/ns/api/token.h"
#include "net/hdfs/proto/security.pb.h"

// Delegation tokens in the forms that Hadoop's clients read.
namespace jfs::rpc {

inline constexpr char kDelegationTokenKind[] = "HDFS_DELEGATION_TOKEN";
// Limit for each name in a token.
inline constexpr size_t kMostTokenNameBytes = 1024;

// The form of Hadoop's DelegationTokenIdentifier. Its sequence number has the lower half of our id,
// and its key id the upper half.
std::string EncodeTokenIdentifier(const ns::TokenIdentifier& identifier);
// Returns nothing for all bytes that the function above cannot make, and for names that are too
// long or not UTF-8.
std::optional<ns::TokenIdentifier> DecodeTokenIdentifier(std::string_view bytes);

// A whole token as a parameter of a URL.
std::string EncodeTokenForUrl(const ::hadoop::common::TokenProto& token);
// Leaves kind and service empty: no server needs them.
std::optional<::hadoop::common::TokenProto> DecodeTokenOfUrl(const std::string& text);

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_DELEGATION_TOKEN_H_
