#include "server/data/transfer/block_token_verifier.h"

#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/rpc/block_access.h"
#include "net/security/cipher.h"

namespace jfs::data_server {

security::Protections BlockTokenVerifier::offered() const {
  if (requires_auth()) return demanded_;
  return security::kAuthentication | security::kIntegrity | security::kPrivacy;
}

void BlockTokenVerifier::LearnKey(uint32_t id, std::string secret, Duration left, Micros now) {
  const std::lock_guard lock(mutex_);
  std::erase_if(keys_, [now](const auto& key) { return key.second.until <= now; });
  keys_[id] = {std::move(secret), now + left};
}

absl::StatusOr<std::string> BlockTokenVerifier::FindSecret(uint32_t id, Micros now) const {
  const std::lock_guard lock(mutex_);
  const auto found = keys_.find(id);
  if (found != keys_.end() && now < found->second.until) return found->second.secret;
  return absl::NotFoundError(
      Concat("the key ", id, " has expired, or no master has told it to this data server"));
}

absl::StatusOr<std::string> BlockTokenVerifier::FindPassword(const std::string& identifier,
                                                             Micros now) const {
  const std::optional<rpc::BlockAccess> access = rpc::DecodeBlockAccess(identifier);
  if (!access.has_value()) return absl::NotFoundError("no master has signed the block token");
  JFS_ASSIGN_OR_RETURN(const std::string secret, FindSecret(access->key_id, now));
  return rpc::SignBlockAccess(secret, identifier);
}

absl::StatusOr<std::string> BlockTokenVerifier::FindAuthPassword(const std::string& user,
                                                                 Micros now) const {
  // An encryption key is "ID POOL NONCE".
  const std::vector<std::string> parts = absl::StrSplit(user, ' ');
  std::string bytes;
  uint32_t id = 0;
  if (!absl::Base64Unescape(parts.back(), &bytes) ||
      (parts.size() > 1 && !absl::SimpleAtoi(parts[0], &id))) {
    return absl::PermissionDeniedError("the SASL user is neither a token nor a key");
  }
  if (parts.size() == 1) {
    JFS_ASSIGN_OR_RETURN(const std::string password, FindPassword(bytes, now));
    return absl::Base64Escape(password);
  }
  JFS_ASSIGN_OR_RETURN(const std::string secret, FindSecret(id, now));
  return absl::Base64Escape(rpc::DeriveEncryptionKey(secret, bytes));
}

absl::Status BlockTokenVerifier::Check(const std::string& identifier, const std::string& password,
                                       uint64_t block, bool writes, Micros now) const {
  JFS_ASSIGN_OR_RETURN(const std::string right, FindPassword(identifier, now));
  if (!security::AreSameSecrets(password, right)) {
    return absl::PermissionDeniedError("the block token has a wrong password");
  }
  const rpc::BlockAccess access = *rpc::DecodeBlockAccess(identifier);
  if (access.block == block && access.writes == writes) return absl::OkStatus();
  return absl::PermissionDeniedError(
      Concat("the token does not allow to ", writes ? "write" : "read", " block ", block));
}

}  // namespace jfs::data_server
