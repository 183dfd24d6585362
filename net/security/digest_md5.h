#ifndef NET_SECURITY_DIGEST_MD5_H_
#define NET_SECURITY_DIGEST_MD5_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/security/sasl.h"

// The SASL mechanism DIGEST-MD5 (RFC 2831). With it, a client proves that it knows a password. The
// passwords must be random: an eavesdropper could find one that a person has chosen.
namespace jfs::security {

inline constexpr char kDigestMechanism[] = "DIGEST-MD5";

struct DigestServer {
  std::string realm;
  Protections offered = kAuthentication;
  // Returns the password of a user. It may wait. Step returns its errors as they are.
  std::function<absl::StatusOr<std::string>(const std::string& user)> find_password;
  // Also offers RC4, for clients without 3DES. Use it only to send a few keys.
  bool offers_rc4 = false;
  std::string nonce = {};  // empty: random. Only tests set it
};

// Returns the server's side. Its first step ignores the token, never waits, and returns the
// challenge. Its peer is the user.
std::unique_ptr<SaslExchange> AcceptDigest(DigestServer server);

struct DigestClient {
  std::string user, password;
  std::string uri;         // "hdfs/0"
  std::string nonce = {};  // as above
};

// Returns the client's side. Its first step takes the challenge. It chooses the weakest protection
// that is offered, and fails if the server does not know the password.
std::unique_ptr<SaslExchange> StartDigest(DigestClient client);

}  // namespace jfs::security

#endif  // NET_SECURITY_DIGEST_MD5_H_
