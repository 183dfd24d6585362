#ifndef NET_HDFS_CLIENT_DATA_SERVERS_H_
#define NET_HDFS_CLIENT_DATA_SERVERS_H_

#include <string>

#include "core/base/concat.h"
#include "core/base/time.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/transfer/operation.h"
#include "net/socket.h"

// What masters say about blocks and data servers, in the types of the data transfer protocol.
namespace jfs::client {

// A data server that does nothing for so long has failed. HDFS's clients wait as long.
inline constexpr Duration kDataServerTimeout = 60 * kSecond;

// dfs.client.use.datanode.hostname, for clients behind NAT. Set it before any thread starts.
inline bool use_host_names = false;

inline const std::string& HostOf(const DataServerInfo& server) {
  return use_host_names ? server.id().hostname() : server.id().ipaddr();
}
inline net::HostPort DataAddressOf(const DataServerInfo& server) {
  return {.host = HostOf(server), .port = static_cast<uint16_t>(server.id().xferport())};
}
// The address for calls, which are few.
inline net::HostPort CallAddressOf(const DataServerInfo& server) {
  return {.host = HostOf(server), .port = static_cast<uint16_t>(server.id().ipcport())};
}

inline transfer::Block BlockOf(const BlockName& block) {
  return {
      .pool = block.poolid(), .id = block.blockid(), .generation_stamp = block.generationstamp()};
}

// Returns the block as Hadoop's messages show it: "BP-1:blk_1073741825_1001".
inline std::string ShownBlock(const BlockName& block) {
  return Concat(block.poolid(), ":blk_", block.blockid(), "_", block.generationstamp());
}

}  // namespace jfs::client

#endif  // NET_HDFS_CLIENT_DATA_SERVERS_H_
