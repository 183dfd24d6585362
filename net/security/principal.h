#ifndef NET_SECURITY_PRINCIPAL_H_
#define NET_SECURITY_PRINCIPAL_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace jfs::security {

// A name of Kerberos as Hadoop takes it: alice, alice@REALM, or hdfs/master-1@REALM.
struct Principal {
  std::string name;
  std::string host;   // may be empty
  std::string realm;  // may be empty
};

// Refuses empty parts, more than two parts before the realm, and backslashes. Kerberos writes those
// before a '/' or '@' inside a part, so such a name could pass for another one.
absl::StatusOr<Principal> ParsePrincipal(std::string_view text);

// Replaces the part _HOST in `pattern` by the full name of `host`, in lower case. As in Hadoop,
// that name comes from a reverse look-up, and is `host` itself if there is none. May wait for a
// name server.
std::string FillInHost(const std::string& pattern, const std::string& host);

}  // namespace jfs::security

#endif  // NET_SECURITY_PRINCIPAL_H_
