#ifndef NET_SECURITY_LDAP_CONNECTION_H_
#define NET_SECURITY_LDAP_CONNECTION_H_

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"

struct ldap;

namespace jfs::security {

// A blocking connection to an LDAP server, by libldap. It follows no referrals. For one thread.
class LdapConnection {
 public:
  struct Options {
    std::string url;                       // with ldaps://, the certificate is verified
    std::string ca_file;                   // PEM; empty: as in ldap.conf
    std::string bind_user, password = {};  // empty: anonymous
    // The last one is the server's limit. 0: none.
    Duration connect_timeout = 0, read_timeout = 0, search_timeout = 0;
  };
  struct Entry {
    std::string dn;
    std::map<std::string, std::vector<std::string>> values;  // has each requested attribute
  };

  static constexpr size_t kMaxEntries = 10'000;

  static absl::StatusOr<LdapConnection> Open(const Options& options);

  // Returns all matches in the subtree of `base`. A partial result is an error.
  absl::StatusOr<std::vector<Entry>> Search(const std::string& base, const std::string& filter,
                                            std::vector<std::string> attributes);

 private:
  LdapConnection() = default;
  absl::Status Configure(const Options& options);
  // Turns a result code of libldap into a status.
  absl::Status Check(std::string_view what, int code) const;

  std::shared_ptr<ldap> handle_;
};

// Return whether a text has the syntax of a filter (RFC 4515) of up to 8 KiB, or of a DN (RFC
// 4514).
bool IsLdapFilter(std::string text);
bool IsLdapDn(const std::string& text);

// Returns a value as a filter must have it (RFC 4515).
std::string EscapeLdapValue(std::string value);

// Returns "staff" for "cn=staff,dc=example" and "cn". Empty if the DN begins otherwise.
std::string FirstValueOfDn(const std::string& dn, const std::string& attribute);

}  // namespace jfs::security

#endif  // NET_SECURITY_LDAP_CONNECTION_H_
