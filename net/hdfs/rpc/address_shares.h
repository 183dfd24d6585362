#ifndef NET_HDFS_RPC_ADDRESS_SHARES_H_
#define NET_HDFS_RPC_ADDRESS_SHARES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace jfs::rpc {

// Counts what each client address holds of a server: connections, and calls that are not answered.
// Keeps nothing about an address that holds nothing.
class AddressShares {
 public:
  struct Share {
    std::string address;
    std::set<uint64_t> connections;  // their numbers, so the oldest is first
    // Includes those of closed connections. Otherwise a client could reconnect to get more.
    size_t calls = 0;
  };

  // The result is valid while it has a connection or a call.
  Share* AddConnection(const std::string& address, uint64_t number);
  void RemoveConnection(Share* share, uint64_t number);
  static void AddCall(Share* share) { ++share->calls; }
  void RemoveCall(Share* share);

  // Returns who has to give a connection up for a new one from `address`: the address with the
  // most, if it would not have fewer than the newcomer afterwards. Otherwise returns null.
  const Share* FindDonor(const std::string& address) const;

  size_t addresses() const { return shares_.size(); }

 private:
  void ForgetIfEmpty(Share* share);

  std::map<std::string, Share> shares_;
  std::set<std::pair<size_t, std::string>> by_connections_;
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_ADDRESS_SHARES_H_
