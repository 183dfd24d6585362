#ifndef NET_HDFS_RPC_BLOCK_ACCESS_H_
#define NET_HDFS_RPC_BLOCK_ACCESS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/time.h"

// How a client of a cluster with Kerberos shows a data server that a master has let it in.
// docs/internals/decisions/0021-tokens.md has the reasons.
namespace jfs::rpc {

inline constexpr char kBlockTokenKind[] = "HDFS_BLOCK_TOKEN";

// A secret of one master, which it tells the data servers. What it signs ends with it.
struct BlockKey {
  uint32_t id = 0;  // random, below 2^31
  std::string secret;
  Micros until;        // on the clock of this process
  WallMillis expires;  // the same moment, for clients
};

// The keys of one master. They are in its memory only. The time comes in with the calls.
class BlockKeys {
 public:
  using RandomBytes = std::function<std::string(size_t count)>;

  // A token holds for `lifetime`, and for up to a tenth more.
  BlockKeys(Duration lifetime, RandomBytes random_bytes)
      : lifetime_(lifetime), random_bytes_(std::move(random_bytes)) {}

  // Makes new keys and forgets old ones. Call it first, and then about every second.
  void Advance(Micros now, WallMillis wall);

  // The data servers must know all of these. They get each key long before it signs, except the
  // first one.
  const std::deque<BlockKey>& all() const { return keys_; }
  const BlockKey& signer() const { return keys_[keys_.size() - 2]; }

 private:
  Duration lifetime_;
  RandomBytes random_bytes_;
  std::deque<BlockKey> keys_;  // the oldest first
};

// The identifier of a signed block token.
struct BlockAccess {
  uint32_t key_id = 0;
  uint64_t block = 0;
  bool writes = false;   // otherwise it reads
  std::string location;  // an encoded blocks::BlockToken

  friend bool operator==(const BlockAccess&, const BlockAccess&) = default;
};

// The old form of Hadoop's BlockTokenIdentifier, which all clients read. The location is in the
// place of the user.
std::string EncodeBlockAccess(const BlockAccess& access, WallMillis expires);
// Does not show that a master has made it.
std::optional<BlockAccess> DecodeBlockAccess(std::string_view identifier);
// Returns the encoded blocks::BlockToken in the identifier of a token, which is signed or not.
std::string ReadLocation(const std::string& identifier);

// Returns the password of a block token.
std::string SignBlockAccess(std::string_view secret, std::string_view identifier);
// Returns the key with which a client encrypts its connections to data servers.
std::string DeriveEncryptionKey(std::string_view secret, std::string_view nonce);

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_BLOCK_ACCESS_H_
