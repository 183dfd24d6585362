#include "server/daemon/kerberos_settings.h"

#include <utility>

#include "absl/strings/ascii.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/security/principal.h"

namespace jfs::daemon {
namespace {

absl::StatusOr<std::string> ReadNeeded(const ConfigReader& reader, std::string_view key) {
  if (!reader.Text(key).empty()) return reader.Text(key);
  return reader.Error(key, "is needed with Kerberos");
}

absl::StatusOr<std::string> ReadPrincipal(const ConfigReader& reader, std::string_view key,
                                          bool needs_host) {
  JFS_ASSIGN_OR_RETURN(std::string text, ReadNeeded(reader, key));
  const auto parts = security::ParsePrincipal(text);
  if (!parts.ok() || parts->realm.empty() || (needs_host && parts->host.empty())) {
    return reader.Error(key, Concat("'", text, "' is no principal like hdfs/_HOST@EXAMPLE.COM"));
  }
  return text;
}

}  // namespace

absl::Status RefuseWithoutKerberos(const ConfigReader& reader, std::string_view key) {
  return reader.Error(key, Concat("works only with ", kAuthentication.name, "=kerberos"));
}

absl::StatusOr<bool> ReadEncryptsData(const ConfigReader& reader, bool has_kerberos) {
  bool encrypts = false;
  JFS_RETURN_IF_ERROR(reader.Bool(kEncryptData.name, &encrypts));
  if (encrypts && !has_kerberos) return RefuseWithoutKerberos(reader, kEncryptData.name);
  return encrypts;
}

absl::StatusOr<std::optional<security::KerberosClient>> ReadKerberosClient(
    const ConfigReader& reader) {
  const std::string method = absl::AsciiStrToLower(reader.Text(kAuthentication.name));
  if (method == "simple") return std::nullopt;
  if (method != "kerberos") {
    return reader.Error(kAuthentication.name,
                        Concat("'", method, "' is neither simple nor kerberos"));
  }
  security::KerberosClient out;
  JFS_ASSIGN_OR_RETURN(out.server,
                       ReadPrincipal(reader, kMastersPrincipal.name, /*needs_host=*/true));
  const auto protections = security::ParseProtections(reader.Text(kRpcProtection.name));
  if (!protections.ok()) return reader.Error(kRpcProtection.name, MessageOf(protections.status()));
  out.protections = *protections;
  return out;
}

absl::StatusOr<security::Keytab> ReadKeytab(const ConfigReader& reader,
                                            std::string_view principal_key,
                                            std::string_view path_key) {
  security::Keytab out;
  JFS_ASSIGN_OR_RETURN(out.principal, ReadPrincipal(reader, principal_key, /*needs_host=*/false));
  JFS_ASSIGN_OR_RETURN(out.path, ReadNeeded(reader, path_key));
  return out;
}

absl::Status PrepareKeytab(const ConfigReader& reader, std::string_view path_key,
                           const std::string& host, security::Keytab* keytab) {
  keytab->principal = security::FillInHost(keytab->principal, host);
  const absl::Status usable = security::CheckKeytab(*keytab);
  if (usable.ok()) return usable;
  return reader.Error(path_key, Concat(MessageOf(usable), "; klist -k shows what the file has"));
}

absl::StatusOr<security::PrincipalRules> ReadPrincipalRules(const ConfigReader& reader) {
  auto rules = security::PrincipalRules::Parse(reader.Text(kAuthToLocal.name));
  if (!rules.ok()) return reader.Error(kAuthToLocal.name, MessageOf(rules.status()));
  return rules;
}

}  // namespace jfs::daemon
