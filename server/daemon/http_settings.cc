#include "server/daemon/http_settings.h"

#include <memory>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/log_limit.h"
#include "server/daemon/kerberos_settings.h"
#include "spdlog/spdlog.h"

namespace jfs::daemon {
namespace {

absl::Status LoadCertificates(const ConfigReader& reader, std::string_view prefix,
                              net::HttpAuth* out) {
  const std::string certificate = Concat(prefix, "certificate-file"),
                    key = Concat(prefix, "key-file"), clients = Concat(prefix, "client-ca-file");
  if ((reader.Text(certificate) + reader.Text(key) + reader.Text(clients)).empty()) {
    return absl::OkStatus();
  }
  for (const auto& [name, text] : {std::pair(certificate, &out->certificate),
                                   {key, &out->key},
                                   {clients, &out->client_authorities}}) {
    if (reader.Text(name).empty() && name == clients) continue;
    if (reader.Text(name).empty()) return reader.Error(name, "is needed for HTTPS");
    absl::StatusOr<std::string> content = ReadConfigFile(reader.Text(name));
    if (!content.ok()) return reader.Error(name, MessageOf(content.status()));
    // An empty text would switch the check off.
    if (content->empty()) return reader.Error(name, "the file is empty");
    *text = *std::move(content);
  }
  const absl::Status usable = net::CheckCertificates(*out);
  return usable.ok() ? usable : reader.Error(certificate, MessageOf(usable));
}

}  // namespace

absl::StatusOr<net::HttpAuth> LoadHttpAuth(const ConfigReader& reader, std::string_view prefix,
                                           const std::string& host) {
  net::HttpAuth out;
  JFS_RETURN_IF_ERROR(LoadCertificates(reader, prefix, &out));
  std::string type;
  JFS_RETURN_IF_ERROR(reader.Choice(kHttpAuthentication.name, {"simple", "kerberos"}, &type));
  out.requires_auth = type == "kerberos" || !out.client_authorities.empty();
  if (type != "kerberos" && reader.Text(kHttpPrincipal.name).empty()) return out;
  JFS_ASSIGN_OR_RETURN(security::Keytab keytab,
                       ReadKeytab(reader, kHttpPrincipal.name, kHttpKeytab.name));
  JFS_RETURN_IF_ERROR(PrepareKeytab(reader, kHttpKeytab.name, host, &keytab));
  // Only the thread of the HTTP port calls this.
  out.negotiate = [keytab,
                   limit = std::make_shared<net::LogLimit>(30 * kSecond)](std::string_view token) {
    auto ticket = security::AcceptSpnego(keytab, token);
    if (ticket.ok()) return ticket;
    if (const auto more = limit->Admit("SPNEGO", net::EventLoop::Now())) {
      spdlog::warn(Concat("SPNEGO authentication failed: ", MessageOf(ticket.status()), *more));
    }
    return ticket;
  };
  return out;
}

}  // namespace jfs::daemon
