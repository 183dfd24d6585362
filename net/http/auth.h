#ifndef NET_HTTP_AUTH_H_
#define NET_HTTP_AUTH_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/http/message.h"
#include "net/security/kerberos.h"

struct gnutls_certificate_credentials_st;

namespace jfs::net {

using TlsCredentials = std::shared_ptr<gnutls_certificate_credentials_st>;

// Who may use an HTTP port, and whether it is encrypted. By default, everybody may, over plain
// HTTP.
struct HttpAuth {
  // In PEM. With these two, the port speaks only HTTPS.
  std::string certificate = {}, key = {};
  // In PEM. A client certificate that they have signed counts as an authentication.
  std::string client_authorities = {};
  // Called for each new connection, by the thread of the port. Returns what has replaced those
  // three, or null. May be null itself.
  std::function<TlsCredentials()> renewed = {};
  // Checks the token of a client that authenticates with SPNEGO. Null: nobody can.
  std::function<absl::StatusOr<security::AcceptedTicket>(std::string_view token)> negotiate = {};
  // All paths need authentication, except /health, /livez and those below `checks_itself`.
  bool requires_auth = false;
  std::string checks_itself = {};  // such as "/webhdfs/v1/"; may be empty
};

// InvalidArgument if the texts in PEM cannot be used.
absl::StatusOr<TlsCredentials> ParseCertificates(const HttpAuth& auth);

// Checks the header Authorization, if there is one, and sets the principal of the request. Returns
// the value of WWW-Authenticate for the answer, or an empty text.
std::string Negotiate(const HttpAuth& auth, HttpRequest* request);

bool MayPass(const HttpAuth& auth, const HttpRequest& request);

// Returns the answer to a client that has not authenticated.
HttpResponse RequireAuthentication(bool offers_spnego);

}  // namespace jfs::net

#endif  // NET_HTTP_AUTH_H_
