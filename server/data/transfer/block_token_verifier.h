#ifndef SERVER_DATA_TRANSFER_BLOCK_TOKEN_VERIFIER_H_
#define SERVER_DATA_TRANSFER_BLOCK_TOKEN_VERIFIER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/security/sasl.h"

namespace jfs::data_server {

// In a cluster with Kerberos, decides who may read and write blocks. It checks signatures with the
// keys that the masters have told this server. Any thread may call any function. The time comes in
// with the calls.
class BlockTokenVerifier : public std::enable_shared_from_this<BlockTokenVerifier> {
 public:
  // `demanded` are the protections among which a client must choose in an authentication. If there
  // are none, it may choose any, or show its token without authentication.
  explicit BlockTokenVerifier(security::Protections demanded) : demanded_(demanded) {}

  bool requires_auth() const { return demanded_ != 0; }
  security::Protections offered() const;

  void LearnKey(uint32_t id, std::string secret, Duration left, Micros now);

  // The errors of the functions below are NotFound if the client should fetch a new token or key,
  // and PermissionDenied otherwise.

  // Returns the password that a master has given out with this identifier.
  absl::StatusOr<std::string> FindPassword(const std::string& identifier, Micros now) const;
  // Does the same for the user of an authentication at the data port. That names a block token or
  // an encryption key.
  absl::StatusOr<std::string> FindAuthPassword(const std::string& user, Micros now) const;
  // Checks that a token allows to read or to write the block.
  absl::Status Check(const std::string& identifier, const std::string& password, uint64_t block,
                     bool writes, Micros now) const;

 private:
  struct Key {
    std::string secret;
    Micros until;
  };

  absl::StatusOr<std::string> FindSecret(uint32_t id, Micros now) const;

  const security::Protections demanded_;
  mutable std::mutex mutex_;
  std::map<uint32_t, Key> keys_;  // guarded by mutex_
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_BLOCK_TOKEN_VERIFIER_H_
