#ifndef NET_SECURITY_SASL_H_
#define NET_SECURITY_SASL_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

// What a protocol needs of a SASL mechanism (RFC 4422). Nothing here knows Hadoop's frames.
namespace jfs::security {

// What guards the bytes after the authentication. The values are the bits of RFC 4752, section 3.3.
enum Protection : uint8_t {
  kAuthentication = 1,  // nothing
  kIntegrity = 2,       // nobody can change them
  kPrivacy = 4,         // nobody can change or read them
};
using Protections = uint8_t;  // a set of them

// Parses a value of hadoop.rpc.protection: "authentication,privacy".
absl::StatusOr<Protections> ParseProtections(std::string_view text);
// Returns such a value, or "none".
std::string FormatProtections(Protections protections);

// One side of the authentication on one connection. Any thread may use it, but only one at a time.
class SaslExchange {
 public:
  virtual ~SaslExchange() = default;

  virtual std::string_view mechanism() const { return "GSSAPI"; }

  // Takes a token of the other side, and returns the answer. A client begins with the challenge
  // that came with the server's offer. That is empty for Kerberos. May wait for files, and a client
  // also for a KDC. After an error, the exchange is useless. Unavailable: a later attempt may
  // succeed. Unauthenticated: all other errors. REQUIRES: !done().
  virtual absl::StatusOr<std::string> Step(std::string_view token) = 0;
  virtual bool done() const = 0;

  // All functions below require done(), and never wait.

  // The name that the other side has proved.
  virtual const std::string& peer() const = 0;
  virtual Protection protection() const = 0;
  // The client wraps nothing, whatever protection() says. The server would accept that as well.
  virtual bool wraps_one_way() const { return false; }
  virtual bool has_weak_cipher() const { return false; }
  virtual absl::StatusOr<std::string> Wrap(std::string_view bytes) = 0;
  // Refuses a token that was changed, or that is not the next one.
  virtual absl::StatusOr<std::string> Unwrap(std::string_view token) = 0;
};

// Makes a client's exchange with the server on `host`. Any thread may call it.
using SaslStarter = std::function<std::unique_ptr<SaslExchange>(const std::string& host)>;

}  // namespace jfs::security

#endif  // NET_SECURITY_SASL_H_
