#ifndef NET_HDFS_RPC_AUTH_CONTEXT_H_
#define NET_HDFS_RPC_AUTH_CONTEXT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/security/sasl.h"

// How a server learns who a client is.
namespace jfs::rpc {

// Hadoop's names of the methods.
inline constexpr char kKerberosMethod[] = "KERBEROS";
inline constexpr char kTokenMethod[] = "TOKEN";

// Whose rights a token gives.
struct TokenOwner {
  std::string name;            // "alice@EXAMPLE.COM"
  std::string real_name = {};  // of the proxy user who has asked for the token, or empty
};

// What a server needs to demand authentication. Several threads call the functions at once.
struct AuthService {
  std::string name, host;  // the parts of the server's principal; clients are told them
  std::function<std::unique_ptr<security::SaslExchange>()> accept;  // for Kerberos
  // Returns the user that a principal stands for. Clients are shown the error.
  std::function<absl::StatusOr<std::string>(std::string_view principal)> find_user;

  // Returns the password of a token. It may wait. Null: this server takes no tokens. Clients are
  // shown the error:
  //   NotFound            the token is invalid
  //   FailedPrecondition  this server cannot tell; another one can
  //   Unavailable         a later attempt may succeed
  std::function<absl::StatusOr<std::string>(const std::string& identifier)> find_password = nullptr;
  // REQUIRES: find_password has accepted the identifier.
  std::function<TokenOwner(const std::string& identifier)> find_owner = nullptr;
  security::Protections token_protections = security::kAuthentication;

  // Returns whether this principal may say who has authenticated at its gateway. Null: none may.
  std::function<bool(std::string_view principal)> is_gateway = nullptr;
};

// Returns the client's side of an authentication with a token.
security::SaslStarter StartWithToken(const std::string& identifier, const std::string& password);

// What is known of a client besides its user. A connection has this only if its client has proved
// a name, or acts for another user.
class AuthContext {
 public:
  // The numbers are those of ForwardingProto.
  enum class Method : uint8_t { kSimple, kKerberos, kToken };
  struct Facts {
    Method method = Method::kSimple;
    std::string full_name;  // of the user whose rights count: "alice@EXAMPLE.COM", or "alice"
    // The proxy user, who acts for that one, or empty. Whether it may is not checked yet.
    std::string proxy_user = {}, proxy_full_name = {};
    std::string token = {};   // its identifier
    bool at_gateway = false;  // a master has checked the ticket, for WebHDFS
  };

  explicit AuthContext(Facts facts);

  const Facts& facts() const { return facts_; }
  bool proved() const { return facts_.method != Method::kSimple; }
  // Hadoop's text: "alice (auth:PROXY) via hive@EXAMPLE.COM (auth:KERBEROS)".
  const std::string& text() const { return text_; }

 private:
  const Facts facts_;
  std::string text_;
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_AUTH_CONTEXT_H_
