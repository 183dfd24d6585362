#include "server/master/config/ldap_config.h"

#include <string>
#include <string_view>

#include "absl/strings/match.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/security/ldap_connection.h"

namespace jfs::master {
namespace {

constexpr char kGroupMapping[] = "hadoop.security.group.mapping";

std::string LdapKey(std::string_view name) { return Concat(kGroupMapping, ".ldap.", name); }

absl::Status ReadLdapUrls(const daemon::ConfigReader& reader, std::vector<std::string>* out) {
  bool tls = false;
  JFS_RETURN_IF_ERROR(reader.Bool(LdapKey("ssl"), &tls));
  for (std::string& url : * out = daemon::Split(reader.Text(LdapKey("url")), ',')) {
    const size_t host = url.starts_with("ldap://") ? 7 : url.starts_with("ldaps://") ? 8 : 0;
    if (url.ends_with('/')) url.pop_back();
    // Hadoop would append a DN in the URL to the bases.
    if (host == 0 || url.size() <= host || url.find_first_of("/ ", host) != std::string::npos) {
      return reader.Error(
          LdapKey("url"),
          "must be a list of ldap://HOST[:PORT] or ldaps://HOST[:PORT], without DNs");
    }
    if (tls && host == 7) url.insert(4, "s");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::optional<security::LdapGroups::Options>> ReadLdapConfig(
    const daemon::ConfigReader& reader) {
  std::string provider = reader.Text(kGroupMapping);
  if (constexpr std::string_view kPackage = "org.apache.hadoop.security.";
      provider.starts_with(kPackage))
    provider.erase(0, kPackage.size());
  if (provider.empty() || provider == "ShellBasedUnixGroupsMapping" ||
      provider == "JniBasedUnixGroupsMapping" ||
      provider == "JniBasedUnixGroupsMappingWithFallback") {
    if (!reader.Has(LdapKey("url"))) return std::nullopt;
    return reader.Error(LdapKey("url"), Concat("needs ", kGroupMapping, "=LdapGroupsMapping"));
  }
  if (provider != "LdapGroupsMapping") {
    return reader.Error(kGroupMapping,
                        "is not supported: use LdapGroupsMapping, or remove this line and let the "
                        "system resolve groups");
  }
  const auto text = [&](std::string_view name) { return reader.Text(LdapKey(name)); };
  const auto base = [&](std::string_view name) { return text(text(name).empty() ? "base" : name); };
  security::LdapGroups::Options out = {.ca_file = reader.Text("namespace.ldap.ca-file"),
                                       .bind_user = text("bind.user"),
                                       .bind_password_file = text("bind.password.file"),
                                       .user_base = base("userbase"),
                                       .group_base = base("groupbase"),
                                       .user_filter = text("search.filter.user"),
                                       .group_filter = text("search.filter.group"),
                                       .member_attribute = text("search.attr.member"),
                                       .name_attribute = text("search.attr.group.name"),
                                       .uid_attribute = text("posix.attr.uid.name"),
                                       .gid_attribute = text("posix.attr.gid.name"),
                                       .member_of_attribute = text("search.attr.memberof")};
  JFS_RETURN_IF_ERROR(ReadLdapUrls(reader, &out.urls));
  if (out.bind_user.empty() != out.bind_password_file.empty()) {
    return reader.Error(LdapKey(out.bind_user.empty() ? "bind.user" : "bind.password.file"),
                        "is needed: set both a user and a password file, or neither");
  }
  if (!absl::StrContains(out.user_filter, "{0}"))
    return reader.Error(LdapKey("search.filter.user"), "must have {0} for the user's name");
  for (const char* const name : {"search.filter.user", "search.filter.group"}) {
    if (!text(name).empty() && !security::IsLdapFilter(text(name)))
      return reader.Error(LdapKey(name),
                          "is no LDAP filter: check its parentheses, and write & for XML's &amp;");
  }
  for (const char* const name : {"base", "userbase", "groupbase"}) {
    if (!security::IsLdapDn(text(name)))
      return reader.Error(LdapKey(name), "is no DN, such as dc=example,dc=com");
  }
  JFS_RETURN_IF_ERROR(
      reader.Number(LdapKey("search.group.hierarchy.levels"), &out.hierarchy_levels));
  JFS_RETURN_IF_ERROR(reader.Time(LdapKey("connection.timeout.ms"), &out.connect_timeout));
  JFS_RETURN_IF_ERROR(reader.Time(LdapKey("read.timeout.ms"), &out.read_timeout));
  JFS_RETURN_IF_ERROR(reader.Time(LdapKey("directory.search.timeout"), &out.search_timeout));
  return out;
}

}  // namespace jfs::master
