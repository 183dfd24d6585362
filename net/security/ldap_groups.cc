#include "net/security/ldap_groups.h"

#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/security/ldap_connection.h"
#include "os/posix.h"

namespace jfs::security {
namespace {

using Entry = LdapConnection::Entry;

// The searches for one user, on one connection.
class GroupSearch {
 public:
  GroupSearch(const LdapGroups::Options& options, LdapConnection* connection)
      : options_(options), connection_(connection) {}

  absl::StatusOr<std::vector<std::string>> Run(const std::string& name) {
    JFS_ASSIGN_OR_RETURN(
        const std::vector<Entry> users,
        Search(options_.user_base,
               absl::StrReplaceAll(options_.user_filter, {{"{0}", EscapeLdapValue(name)}}),
               {options_.uid_attribute, options_.gid_attribute, options_.member_of_attribute}));
    if (users.empty()) return groups_;
    if (users.size() > 1) {
      return absl::FailedPreconditionError(
          Concat("both ", users[0].dn, " and ", users[1].dn, " match the user's filter"));
    }
    const bool posix = absl::StrContains(options_.user_filter, "posixAccount") &&
                       absl::StrContains(options_.group_filter, "posixGroup");
    if (options_.hierarchy_levels > 0 || !TakeMemberOf(users[0]))
      JFS_RETURN_IF_ERROR(posix ? AddPosixGroups(users[0]) : AddGroupsAbove(users[0].dn));
    return groups_;
  }

  const std::string& last_search() const { return last_search_; }

 private:
  absl::StatusOr<std::vector<Entry>> Search(const std::string& base, const std::string& filter,
                                            std::vector<std::string> attributes) {
    last_search_ = Concat(filter, " below '", base, "'");
    return connection_->Search(base, filter, std::move(attributes));
  }

  static std::string Equals(const std::string& attribute, const std::string& value) {
    return Concat("(", attribute, "=", EscapeLdapValue(value), ")");
  }

  static absl::StatusOr<std::string> ValueOf(const Entry& entry, const std::string& attribute) {
    if (const auto& values = entry.values.at(attribute); !values.empty()) return values.front();
    return absl::FailedPreconditionError(Concat(entry.dn, " has no readable ", attribute));
  }

  void Add(std::string group) {
    if (names_.insert(group).second) groups_.push_back(std::move(group));
  }

  // Returns false unless the entry names all its groups.
  bool TakeMemberOf(const Entry& user) {
    std::vector<std::string> names;
    for (const std::string& dn : user.values.at(options_.member_of_attribute)) {
      names.push_back(FirstValueOfDn(dn, options_.name_attribute));
      if (names.back().empty()) return false;
    }
    for (const std::string& name : names) Add(name);
    return !names.empty();
  }

  // Adds the groups that match one of `alternatives`, and returns the DNs of the new ones.
  absl::StatusOr<std::vector<std::string>> AddGroups(const std::string& filter,
                                                     const std::string& alternatives) {
    JFS_ASSIGN_OR_RETURN(const std::vector<Entry> found,
                         Search(options_.group_base, Concat("(&", filter, "(|", alternatives, "))"),
                                {options_.name_attribute}));
    std::vector<std::string> added;
    for (const Entry& group : found) {
      JFS_ASSIGN_OR_RETURN(std::string name, ValueOf(group, options_.name_attribute));
      Add(std::move(name));
      if (dns_.insert(group.dn).second) added.push_back(group.dn);
    }
    if (dns_.size() > LdapConnection::kMaxEntries)
      return absl::FailedPreconditionError(Concat("over ", LdapConnection::kMaxEntries, " groups"));
    return added;
  }

  absl::Status AddPosixGroups(const Entry& user) {
    JFS_ASSIGN_OR_RETURN(const std::string uid, ValueOf(user, options_.uid_attribute));
    JFS_ASSIGN_OR_RETURN(const std::string gid, ValueOf(user, options_.gid_attribute));
    const std::string filter = absl::StrReplaceAll(
        options_.group_filter, {{"{0}", EscapeLdapValue(gid)}, {"{1}", EscapeLdapValue(uid)}});
    return AddGroups(filter,
                     Equals(options_.gid_attribute, gid) + Equals(options_.member_attribute, uid))
        .status();
  }

  absl::Status AddGroupsAbove(const std::string& user) {
    std::vector<std::string> members = {user};
    for (uint64_t level = 0; level <= options_.hierarchy_levels && !members.empty(); ++level) {
      std::string alternatives;
      for (const std::string& dn : members) alternatives += Equals(options_.member_attribute, dn);
      // Like Hadoop, it inserts the DN only into the first search.
      const std::string filter =
          level > 0 ? options_.group_filter
                    : absl::StrReplaceAll(options_.group_filter, {{"{0}", EscapeLdapValue(user)}});
      JFS_ASSIGN_OR_RETURN(members, AddGroups(filter, alternatives));
    }
    return absl::OkStatus();
  }

  const LdapGroups::Options& options_;
  LdapConnection* const connection_;
  std::vector<std::string> groups_;  // in the directory's order
  std::set<std::string> names_, dns_;
  std::string last_search_;
};

absl::StatusOr<FoundGroups> FindAt(const std::string& url, const LdapGroups::Options& options,
                                   const std::string& user) {
  LdapConnection::Options server = {.url = url,
                                    .ca_file = options.ca_file,
                                    .bind_user = options.bind_user,
                                    .connect_timeout = options.connect_timeout,
                                    .read_timeout = options.read_timeout,
                                    .search_timeout = options.search_timeout};
  if (!options.bind_user.empty()) {
    // It is read each time, so that a new password needs no restart.
    JFS_ASSIGN_OR_RETURN(server.password, os::ReadSmallFile(options.bind_password_file, 4096));
    absl::StripAsciiWhitespace(&server.password);
    // Servers may take that for an anonymous bind, which sees less.
    if (server.password.empty())
      return absl::FailedPreconditionError(Concat(options.bind_password_file, " is empty"));
  }
  JFS_ASSIGN_OR_RETURN(LdapConnection connection, LdapConnection::Open(server));
  GroupSearch search(options, &connection);
  FoundGroups found;
  JFS_ASSIGN_OR_RETURN(found.names, search.Run(user));
  if (found.names.empty())
    found.why_none = Concat("nothing at ", url, " matches ", search.last_search());
  return found;
}

}  // namespace

absl::StatusOr<FoundGroups> LdapGroups::Find(const std::string& user) {
  std::string errors;
  for (size_t first = preferred_, i = 0; i < options_.urls.size(); ++i) {
    const size_t index = (first + i) % options_.urls.size();
    absl::StatusOr<FoundGroups> groups = FindAt(options_.urls[index], options_, user);
    if (groups.ok()) {
      preferred_ = index;
      return groups;
    }
    errors += Concat(i == 0 ? "" : "; ", options_.urls[index], ": ", MessageOf(groups.status()));
    // Its replicas would say the same, and one that is frozen would hold this thread each time.
    if (absl::IsFailedPrecondition(groups.status())) break;
  }
  return absl::UnavailableError(errors);
}

}  // namespace jfs::security
