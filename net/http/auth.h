#ifndef NET_HTTP_AUTH_H_
#define NET_HTTP_AUTH_H_

#include <functional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/http/message.h"
#include "net/security/kerberos.h"

namespace jfs::net {

// Who may use an HTTP port, and whether it is encrypted. By default, everybody may, over plain
// HTTP.
struct HttpAuth {
  // In PEM. With these two, the port speaks only HTTPS.
  std::string certificate = {}, key = {};
  // In PEM. A client certificate that they have signed counts as an authentication.
  std::string client_authorities = {};
  // Checks the token of a client that authenticates with SPNEGO. Null: nobody can.
  std::function<absl::StatusOr<security::AcceptedTicket>(std::string_view token)> negotiate = {};
  // All paths need authentication, except /health, /livez and those below `checks_itself`.
  bool requires_auth = false;
  std::string checks_itself = {};  // such as "/webhdfs/v1/"; may be empty
};

// Checks that the texts in PEM can be used.
absl::Status CheckCertificates(const HttpAuth& auth);

// Checks the header Authorization, if there is one, and sets the principal of the request. Returns
// the value of WWW-Authenticate for the answer, or an empty text.
std::string Negotiate(const HttpAuth& auth, HttpRequest* request);

bool MayPass(const HttpAuth& auth, const HttpRequest& request);

// Returns the answer to a client that has not authenticated.
HttpResponse RequireAuthentication(bool offers_spnego);

}  // namespace jfs::net

#endif  // NET_HTTP_AUTH_H_
