#include "net/security/principal.h"

#include <netdb.h>
#include <sys/socket.h>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "re2/re2.h"

namespace jfs::security {
namespace {

std::string FindFullHostName(const std::string& host) {
  const addrinfo hints = {.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return host;
  char name[NI_MAXHOST];
  const int error =
      getnameinfo(found->ai_addr, found->ai_addrlen, name, sizeof name, nullptr, 0, NI_NAMEREQD);
  freeaddrinfo(found);
  return error == 0 ? name : host;
}

}  // namespace

absl::StatusOr<Principal> ParsePrincipal(std::string_view text) {
  static const LazyRE2 shape = {R"(([^/@\\\x00]+)(?:/([^/@\\\x00]+))?(?:@([^/@\\\x00]+))?)"};
  Principal out;
  if (!RE2::FullMatch(text, *shape, &out.name, &out.host, &out.realm)) {
    return absl::InvalidArgumentError(
        Concat("Malformed Kerberos name: ", absl::CHexEscape(ToAbsl(text))));
  }
  return out;
}

std::string FillInHost(const std::string& pattern, const std::string& host) {
  const absl::StatusOr<Principal> parts = ParsePrincipal(pattern);
  if (!parts.ok() || parts->host != "_HOST") return pattern;
  return Concat(parts->name, "/", absl::AsciiStrToLower(FindFullHostName(host)),
                parts->realm.empty() ? "" : "@", parts->realm);
}

}  // namespace jfs::security
