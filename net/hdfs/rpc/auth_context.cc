#include "net/hdfs/rpc/auth_context.h"

#include <utility>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "net/security/digest_md5.h"

namespace jfs::rpc {

security::SaslStarter StartWithToken(const std::string& identifier, const std::string& password) {
  const security::DigestClient client{absl::Base64Escape(identifier), absl::Base64Escape(password),
                                      "/default"};
  return [client](const std::string&) { return security::StartDigest(client); };
}

AuthContext::AuthContext(Facts facts) : facts_(std::move(facts)), text_(facts_.full_name) {
  if (!facts_.proxy_user.empty()) text_ += Concat(" (auth:PROXY) via ", facts_.proxy_full_name);
  constexpr const char* kNames[] = {"SIMPLE", kKerberosMethod, kTokenMethod};
  text_ += Concat(" (auth:", kNames[static_cast<size_t>(facts_.method)], ")");
}

}  // namespace jfs::rpc
