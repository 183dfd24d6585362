#ifndef NET_SECURITY_KERBEROS_H_
#define NET_SECURITY_KERBEROS_H_

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/security/sasl.h"

// The SASL mechanism GSSAPI (RFC 4752) with MIT's Kerberos library. That library reads
// /etc/krb5.conf, or the file in KRB5_CONFIG. Any thread may call these functions.
namespace jfs::security {

// A principal, and the file with its keys. Each login reads the file anew, so keys can change while
// a program runs.
struct Keytab {
  std::string principal;
  std::string path;
};

// Checks that the file has a key of the principal. Asks no KDC.
absl::Status CheckKeytab(const Keytab& keytab);

// Returns the server's side. It takes only tickets for the principal of `keytab`, and no
// authenticator twice. Needs no KDC.
std::unique_ptr<SaslExchange> AcceptKerberos(Keytab keytab, Protections offered);

struct AcceptedTicket {
  std::string principal;  // of the client
  std::string proof;      // of the server's name, for the client; may be empty
};
// Checks the token of HTTP's scheme Negotiate (RFC 4559), with the same rules.
absl::StatusOr<AcceptedTicket> AcceptSpnego(const Keytab& keytab, std::string_view token);

struct KerberosClient {
  std::string server;                         // its principal, which may have the part _HOST
  Protections protections = kAuthentication;  // the strongest that the server offers is chosen
  // With a path, the client fetches and renews its tickets by itself. Without one, it uses those
  // that kinit has left in the ticket cache.
  Keytab own = {};
};

// Returns what makes the client's side. The server has to authenticate, too.
SaslStarter StartKerberos(KerberosClient client);

// Returns the principal of the ticket cache.
absl::StatusOr<std::string> FindOwnPrincipal();
// Returns the default realm of krb5.conf, or an empty string.
std::string FindDefaultRealm();

}  // namespace jfs::security

#endif  // NET_SECURITY_KERBEROS_H_
