#ifndef NET_SECURITY_LDAP_GROUPS_H_
#define NET_SECURITY_LDAP_GROUPS_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"

namespace jfs::security {

struct FoundGroups {
  std::vector<std::string> names;
  // For the log, if there are none: a wrong filter or base has no other symptom.
  std::string why_none = {};
};

// Finds the groups of users in an LDAP directory, with the searches of Hadoop's LdapGroupsMapping.
// Unlike that, it never turns a failed or truncated search into fewer groups, because a missing
// group can widen access. Thread-safe.
class LdapGroups {
 public:
  struct Options {
    std::vector<std::string> urls;              // ldap:// or ldaps://; at least one
    std::string ca_file;                        // PEM; empty: as in ldap.conf
    std::string bind_user, bind_password_file;  // both empty: anonymous
    std::string user_base, group_base;
    // "{0}" stands for the user's name. If the filters contain posixAccount and posixGroup, groups
    // are found by the user's uid and gid attributes, and not by the DN. In the group filter, "{0}"
    // stands for that DN, or "{0}" and "{1}" for the gid and the uid.
    std::string user_filter, group_filter;
    std::string member_attribute, name_attribute, uid_attribute, gid_attribute;
    std::string member_of_attribute;  // if not empty, it can save the search for groups
    uint64_t hierarchy_levels = 0;    // of groups that contain the user's groups
    Duration connect_timeout = 0, read_timeout = 0, search_timeout = 0;  // 0: none
  };

  explicit LdapGroups(Options options) : options_(std::move(options)) {}

  // Returns no groups for a user whom the directory does not know. It blocks, and tries each server
  // once, beginning with the last one that has answered. The error names them all. If a server's
  // answer about this user is unusable, no other is tried.
  absl::StatusOr<FoundGroups> Find(const std::string& user);

 private:
  const Options options_;
  std::atomic<size_t> preferred_ = 0;  // index of a URL
};

}  // namespace jfs::security

#endif  // NET_SECURITY_LDAP_GROUPS_H_
