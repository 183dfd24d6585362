#include "server/master/config/security_config.h"

#include <string_view>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/security/certificates.h"
#include "os/posix.h"
#include "os/system_names.h"
#include "server/master/config/policy_config.h"

namespace jfs::master {
namespace {

constexpr char kPeerTls[] = "namespace.peer.tls";
constexpr char kPeerSecretFile[] = "namespace.peer.secret-file";
constexpr char kPeerCertificateFile[] = "namespace.peer.certificate-file";
constexpr char kPeerKeyFile[] = "namespace.peer.key-file";
constexpr char kPeerCaFile[] = "namespace.peer.ca-file";

absl::Status ReadPeerTls(const daemon::ConfigReader& reader, bool has_peers, SecurityConfig* out) {
  net::TlsFiles& files = out->peer_tls_files;
  files = {.secret = reader.Text(kPeerSecretFile),
           .certificate = reader.Text(kPeerCertificateFile),
           .key = reader.Text(kPeerKeyFile),
           .authority = reader.Text(kPeerCaFile)};
  const bool certificates = !(files.certificate + files.key + files.authority).empty();
  if (certificates && !files.secret.empty()) {
    return reader.Error(kPeerSecretFile, "cannot be used together with certificates: choose one");
  }
  for (const char* key : {kPeerCertificateFile, kPeerKeyFile, kPeerCaFile}) {
    if (certificates && reader.Text(key).empty()) {
      return reader.Error(key, Concat("is needed: certificates take ", kPeerCertificateFile, ", ",
                                      kPeerKeyFile, " and ", kPeerCaFile));
    }
  }
  std::string mode = files.empty() ? "off" : "only";
  if (reader.Has(kPeerTls)) {
    JFS_RETURN_IF_ERROR(reader.Choice(kPeerTls, {"off", "accept", "only"}, &mode));
  }
  if (mode == "off") return absl::OkStatus();
  if (files.empty()) {
    return reader.Error(kPeerTls, Concat(mode, " needs a key: set ", kPeerSecretFile, " or ",
                                         kPeerCertificateFile));
  }
  // Without peers, there is nothing to encrypt.
  if (has_peers) out->peer_tls = mode == "only" ? net::TlsMode::kOnly : net::TlsMode::kAccept;
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<SecurityConfig> ReadSecurityConfig(const daemon::ConfigReader& reader,
                                                  const std::shared_ptr<net::MasterHosts>& masters,
                                                  bool has_peers) {
  const auto read_bind_host = [&](std::string_view key) {
    return reader.Text(reader.Text(key).empty() ? "namespace.bind-host" : key);
  };
  SecurityConfig out;
  out.rpc_bind_host = read_bind_host("namespace.rpc.bind-host");
  out.peer_bind_host = read_bind_host("namespace.peer.bind-host");
  out.http_bind_host = read_bind_host("namespace.http.bind-host");
  out.masters = masters;
  JFS_ASSIGN_OR_RETURN(out.kerberos, ReadKerberosConfig(reader));
  JFS_ASSIGN_OR_RETURN(out.policy, ReadPolicyConfig(reader, masters));
  // A ticket is better proof than an address.
  constexpr char kSuperuserHosts[] = "namespace.superuser.hosts";
  out.callers.superusers_anywhere = out.kerberos.has_value() && !reader.Has(kSuperuserHosts);
  JFS_RETURN_IF_ERROR(reader.Hosts(kSuperuserHosts, masters, &out.callers.superuser_hosts));
  JFS_RETURN_IF_ERROR(
      reader.Hosts("namespace.data-server.hosts", masters, &out.callers.data_server_hosts));
  JFS_RETURN_IF_ERROR(reader.Hosts("namespace.peer.hosts", masters, &out.peer_hosts));
  std::string elsewhere;
  JFS_RETURN_IF_ERROR(
      reader.Choice("namespace.superuser.elsewhere", {"ordinary", "refused"}, &elsewhere));
  out.callers.refuse_elsewhere = elsewhere == "refused";
  JFS_RETURN_IF_ERROR(ReadPeerTls(reader, has_peers, &out));
  return out;
}

std::string FindOwnUser(const SecurityConfig& config) {
  return config.kerberos.has_value() ? config.kerberos->user : os::ProcessUser();
}

absl::Status CheckCredentialFiles(const daemon::ConfigReader& reader,
                                  const SecurityConfig& config) {
  for (const std::string_view key : {"hadoop.security.group.mapping.ldap.bind.password.file",
                                     "namespace.ldap.ca-file", "namespace.kms.ca-file"}) {
    if (reader.Text(key).empty()) continue;
    const absl::StatusOr<std::string> text = os::ReadSmallFile(reader.Text(key), 16 << 20);
    if (!text.ok()) return reader.Error(key, MessageOf(text.status()));
    if (key.ends_with("ca-file") && !security::HasIntactCertificates(*text))
      return reader.Error(key, "is no PEM file with certificates, or one of them is damaged");
  }
  if (config.peer_tls == net::TlsMode::kOff) return absl::OkStatus();
  const absl::Status loaded = net::LoadTlsKeys(config.peer_tls_files).status();
  if (loaded.ok()) return loaded;
  return reader.Error(config.peer_tls_files.secret.empty() ? kPeerCertificateFile : kPeerSecretFile,
                      MessageOf(loaded));
}

}  // namespace jfs::master
