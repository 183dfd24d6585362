#include "server/master/config/kerberos_config.h"

#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/rpc/delegation_token.h"
#include "net/security/principal.h"
#include "server/daemon/http_settings.h"
#include "server/daemon/kerberos_settings.h"

namespace jfs::master {
namespace {

constexpr char kKeytabFile[] = "dfs.namenode.keytab.file";

}  // namespace

absl::StatusOr<std::optional<KerberosConfig>> ReadKerberosConfig(
    const daemon::ConfigReader& reader) {
  JFS_ASSIGN_OR_RETURN(const auto client, daemon::ReadKerberosClient(reader));
  JFS_ASSIGN_OR_RETURN(const bool encrypts, daemon::ReadEncryptsData(reader, client.has_value()));
  if (!client.has_value()) return std::nullopt;
  if (reader.Text("dfs.webhdfs.enabled") == "true" &&
      reader.Text(daemon::kHttpPrincipal.name).empty()) {
    return reader.Error(daemon::kHttpPrincipal.name, "is needed for WebHDFS with Kerberos");
  }
  KerberosConfig out{
      .protections = client->protections, .masters = client->server, .encrypts_data = encrypts};
  JFS_RETURN_IF_ERROR(
      reader.Number("dfs.namenode.delegation.token.renew-interval", &out.token_renew_millis));
  JFS_RETURN_IF_ERROR(
      reader.Number("dfs.namenode.delegation.token.max-lifetime", &out.token_max_millis));
  JFS_RETURN_IF_ERROR(reader.Time("dfs.block.access.token.lifetime", &out.block_token_lifetime));
  JFS_ASSIGN_OR_RETURN(out.keytab,
                       daemon::ReadKeytab(reader, daemon::kMastersPrincipal.name, kKeytabFile));
  JFS_ASSIGN_OR_RETURN(out.rules, daemon::ReadPrincipalRules(reader));
  return out;
}

absl::Status PrepareKerberos(const daemon::ConfigReader& reader, const std::string& host,
                             KerberosConfig* config) {
  JFS_RETURN_IF_ERROR(daemon::PrepareKeytab(reader, kKeytabFile, host, &config->keytab));
  const auto find_user = [rules = config->rules,
                          realm = security::FindDefaultRealm()](std::string_view principal) {
    return rules.FindUser(principal, realm);
  };
  absl::StatusOr<std::string> user = find_user(config->keytab.principal);
  if (!user.ok()) {
    return reader.Error(
        daemon::kAuthToLocal.name,
        Concat("makes no user of the masters' own principal: ", MessageOf(user.status()),
               ". DEFAULT fits only the default_realm of krb5.conf"));
  }
  config->user = *std::move(user);
  JFS_ASSIGN_OR_RETURN(const auto own, security::ParsePrincipal(config->keytab.principal));
  const auto accept = [keytab = config->keytab, offered = config->protections] {
    return security::AcceptKerberos(keytab, offered);
  };
  config->service = {.name = own.name, .host = own.host, .accept = accept, .find_user = find_user};
  config->service.token_protections = config->protections;
  config->service.find_owner = [](const std::string& identifier) {
    ns::TokenIdentifier token = rpc::DecodeTokenIdentifier(identifier).value();
    return rpc::TokenOwner{std::move(token.owner), std::move(token.real_user)};
  };
  const bool any_host = config->masters != config->keytab.principal;
  config->service.is_gateway = [own, any_host](std::string_view principal) {
    const auto its = security::ParsePrincipal(principal);
    return its.ok() && its->name == own.name && its->realm == own.realm &&
           (any_host ? !its->host.empty() : its->host == own.host);
  };
  return absl::OkStatus();
}

}  // namespace jfs::master
