#include "net/http/auth.h"

#include <gnutls/gnutls.h>

#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs::net {
namespace {

constexpr std::string_view kNegotiate = "Negotiate ";

gnutls_datum_t LendPem(const std::string& text) {
  return {reinterpret_cast<unsigned char*>(const_cast<char*>(text.data())),
          static_cast<unsigned>(text.size())};
}

}  // namespace

absl::StatusOr<TlsCredentials> ParseCertificates(const HttpAuth& auth) {
  gnutls_certificate_credentials_t all = nullptr;
  CHECK_EQ(gnutls_certificate_allocate_credentials(&all), 0);
  TlsCredentials credentials(all, gnutls_certificate_free_credentials);
  const gnutls_datum_t certificate = LendPem(auth.certificate), key = LendPem(auth.key),
                       authorities = LendPem(auth.client_authorities);
  const int own = gnutls_certificate_set_x509_key_mem(all, &certificate, &key, GNUTLS_X509_FMT_PEM);
  const bool trusts =
      auth.client_authorities.empty() ||
      gnutls_certificate_set_x509_trust_mem(all, &authorities, GNUTLS_X509_FMT_PEM) > 0;
  if (own < 0) {
    return absl::InvalidArgumentError(
        Concat("the certificate and its key cannot be used: ", gnutls_strerror(own)));
  }
  if (!trusts) return absl::InvalidArgumentError("the file of authorities has no certificate");
  return credentials;
}

std::string Negotiate(const HttpAuth& auth, HttpRequest* request) {
  const absl::string_view header = ToAbsl(request->header("authorization"));
  std::string token;
  if (!auth.negotiate || !absl::StartsWithIgnoreCase(header, ToAbsl(kNegotiate)) ||
      !absl::Base64Unescape(header.substr(kNegotiate.size()), &token)) {
    return "";
  }
  absl::StatusOr<security::AcceptedTicket> ticket = auth.negotiate(token);
  if (!ticket.ok()) return "";
  request->principal = std::move(ticket->principal);
  return ticket->proof.empty() ? "" : Concat(kNegotiate, absl::Base64Escape(ticket->proof));
}

bool MayPass(const HttpAuth& auth, const HttpRequest& request) {
  const std::string_view path = request.path();
  return !auth.requires_auth || request.has_certificate || !request.principal.empty() ||
         path == "/health" || path == "/livez" ||
         (!auth.checks_itself.empty() && path.starts_with(auth.checks_itself));
}

HttpResponse RequireAuthentication(bool offers_spnego) {
  if (!offers_spnego) return {.status = 403, .body = "This needs a client certificate.\n"};
  return {.status = 401,
          .body =
              "This needs a ticket of Kerberos: run kinit, and use curl --negotiate -u : or allow "
              "this site in your browser. If you have done so, see the log of this server.\n",
          .headers = {{"WWW-Authenticate", "Negotiate"}}};
}

}  // namespace jfs::net
