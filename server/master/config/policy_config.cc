#include "server/master/config/policy_config.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/net/comma_list.h"

namespace jfs::master {
namespace {

constexpr char kAuthorization[] = "hadoop.security.authorization";
constexpr std::string_view kDefaultService = "service.authorization.default";

// Reads the policy's lists. One whose key is not set stays as it is.
class ListReader {
 public:
  ListReader(const daemon::ConfigReader& reader,
             const std::shared_ptr<const net::MasterHosts>& masters)
      : reader_(reader), masters_(masters) {}

  absl::Status ReadHosts(const std::string& key, net::HostList* out) const {
    if (!reader_.Has(key)) return absl::OkStatus();
    *out = {};
    return reader_.Text(key).empty() ? absl::OkStatus() : reader_.Hosts(key, masters_, out);
  }

  absl::Status ReadUsers(const std::string& key, UserList* out) const {
    if (!reader_.Has(key)) return absl::OkStatus();
    const std::string text = reader_.Text(key);
    // In Hadoop's files, a blank in front means that there are only groups. Here it is dropped.
    if (reader_.HasBlankInFront(key) && text != "*" && !text.starts_with(',')) {
      return reader_.Error(key, Concat("is this a list of users or of groups? Write '=", text,
                                       "' for users, or '=, ", text, "' for groups"));
    }
    absl::StatusOr<UserList> list = ParseUserList(text);
    if (!list.ok()) return reader_.Error(key, MessageOf(list.status()));
    *out = *std::move(list);
    return absl::OkStatus();
  }

  absl::Status ReadService(std::string_view name, AccessPolicy::Service* out) const {
    const std::string prefix = Concat("security.", name);
    JFS_RETURN_IF_ERROR(ReadUsers(prefix + ".acl", &out->allowed));
    JFS_RETURN_IF_ERROR(ReadUsers(prefix + ".acl.blocked", &out->blocked));
    JFS_RETURN_IF_ERROR(ReadHosts(prefix + ".hosts", &out->hosts));
    return ReadHosts(prefix + ".hosts.blocked", &out->blocked_hosts);
  }

 private:
  const daemon::ConfigReader& reader_;
  const std::shared_ptr<const net::MasterHosts>& masters_;
};

absl::Status ReadProxies(const daemon::ConfigReader& reader, const ListReader& lists,
                         AccessPolicy::Options* out) {
  for (const auto& [key, user] : reader.ListNamedKeys("hadoop.proxyuser.")) {
    const std::string prefix = Concat("hadoop.proxyuser.", user);
    if (!reader.Has(prefix + ".hosts")) {
      return reader.Error(key, Concat("needs ", prefix, ".hosts: say where ", user, " calls from"));
    }
    AccessPolicy::Proxy& proxy = out->proxies[user];
    proxy.acts_for = MakeUserList(reader.Text(prefix + ".users"), reader.Text(prefix + ".groups"));
    JFS_RETURN_IF_ERROR(lists.ReadHosts(prefix + ".hosts", &proxy.hosts));
  }
  constexpr char kRouters[] = "dfs.namenode.ip-proxy-users";
  for (const std::string& user : net::SplitAtCommas(reader.Text(kRouters))) {
    if (!out->proxies.contains(user)) {
      return reader.Error(
          kRouters, Concat("needs hadoop.proxyuser.", user, ".hosts: say where the Routers run"));
    }
    out->proxies[user].is_router = true;
  }
  return absl::OkStatus();
}

absl::Status ReadServices(const daemon::ConfigReader& reader, const ListReader& lists,
                          AccessPolicy::Options* out) {
  bool on = false;
  JFS_RETURN_IF_ERROR(reader.Bool(kAuthorization, &on));
  const std::vector<std::string_view> services = AccessPolicy::ListServices();
  // A list that does not hold would leave a door open, and nobody would notice.
  for (const auto& [key, name] : reader.ListNamedKeys("security.")) {
    if (name != kDefaultService && std::ranges::find(services, name) == services.end()) {
      std::string known;
      for (const std::string_view service : services) known += Concat(service, ", ");
      return reader.Error(key, Concat("a master has lists only for ", known, kDefaultService));
    }
    if (!reader.Has(kAuthorization)) {
      return reader.Error(key, Concat("holds only with ", kAuthorization, "=true: set that key"));
    }
  }
  if (!on) return absl::OkStatus();
  AccessPolicy::Service defaults;
  JFS_RETURN_IF_ERROR(lists.ReadService(kDefaultService, &defaults));
  for (const std::string_view name : services) {
    JFS_RETURN_IF_ERROR(lists.ReadService(name, &(out->services[std::string(name)] = defaults)));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<AccessPolicy::Options> ReadPolicyConfig(
    const daemon::ConfigReader& reader, const std::shared_ptr<const net::MasterHosts>& masters) {
  const ListReader lists(reader, masters);
  AccessPolicy::Options out;
  JFS_RETURN_IF_ERROR(ReadProxies(reader, lists, &out));
  JFS_RETURN_IF_ERROR(ReadServices(reader, lists, &out));
  return out;
}

}  // namespace jfs::master
