#ifndef NET_SECURITY_LDAP_CONNECTION_H_
#define NET_SECURITY_LDAP_CONNECTION_H_

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "os/unique_fd.h"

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

  // Returns all matches in the subtree of `base`. A partial result is an error, and
  // FailedPrecondition if it has exceeded a limit of the server. Referrals are skipped, because
  // Active Directory has some in every result.
  absl::StatusOr<std::vector<Entry>> Search(const std::string& base, const std::string& filter,
                                            std::vector<std::string> attributes);

 private:
  LdapConnection() = default;
  absl::Status Configure(const Options& options);
  // Runs a blocking call of libldap, and breaks the connection if it outlasts `timeout`. The
  // timeouts of libldap 2.5 itself do not end every call.
  absl::Status Await(std::string_view what, Duration timeout, absl::FunctionRef<int()> call) const;
  // Turns a result code of libldap into a status.
  absl::Status Check(std::string_view what, int code) const;

  std::shared_ptr<ldap> handle_;
  os::UniqueFd socket_;  // a duplicate, because libldap closes its own after an error
  Duration read_timeout_ = 0;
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
