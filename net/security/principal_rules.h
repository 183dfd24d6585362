#ifndef NET_SECURITY_PRINCIPAL_RULES_H_
#define NET_SECURITY_PRINCIPAL_RULES_H_

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace jfs::security {

// The rules of hadoop.security.auth_to_local, which turn principals into names of users. Pure. Any
// thread may use an object.
//
//   DEFAULT                                  the first part, for principals of the default realm
//   RULE:[2:$1@$0](nn@EMR)s/.*/hdfs/         for principals with two parts
//
// Source: KerberosName of Hadoop 3.5, with the mechanism "hadoop". Regular expressions are those of
// RE2, so they cannot look ahead or refer back.
class PrincipalRules {
 public:
  // Blanks separate the rules. InvalidArgument names the wrong one.
  static absl::StatusOr<PrincipalRules> Parse(std::string_view text);

  // Returns what the first fitting rule makes of `principal`. A name without a host and a realm
  // stays as it is. It is an error if no rule fits, or if the result is empty or has a '/' or '@'.
  absl::StatusOr<std::string> FindUser(std::string_view principal,
                                       std::string_view default_realm) const;

 private:
  struct Rule;
  std::vector<std::shared_ptr<const Rule>> rules_;
};

}  // namespace jfs::security

#endif  // NET_SECURITY_PRINCIPAL_RULES_H_
