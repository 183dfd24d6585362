#include "server/daemon/http_settings.h"

#include <array>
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

// Serves as HttpAuth::renewed. It reads the files at most once a second.
class CertificateWatch {
 public:
  // Of the certificate, its key and the authorities. The last path may be empty.
  using Texts = std::array<std::string, 3>;

  CertificateWatch(Texts paths, Texts contents)
      : paths_(std::move(paths)), contents_(std::move(contents)) {}

  net::TlsCredentials operator()() {
    if (net::EventLoop::Now() < due_) return renewed_;
    due_ = net::EventLoop::Now() + kSecond;
    Texts read;
    for (size_t i = 0; i < read.size(); ++i) {
      if (!paths_[i].empty()) read[i] = ReadConfigFile(paths_[i]).value_or("");
    }
    if (std::exchange(contents_, read) == read) return renewed_;
    auto parsed = net::ParseCertificates({read[0], read[1], read[2]});
    if (!paths_[2].empty() && read[2].empty())
      parsed = absl::NotFoundError(paths_[2] + " is empty or unreadable");
    if (parsed.ok()) {
      spdlog::info(Concat("the HTTP port has reloaded ", paths_[0]));
      renewed_ = *std::move(parsed);
    } else {
      spdlog::warn(Concat("the HTTP port keeps its certificate: ", MessageOf(parsed.status())));
    }
    return renewed_;
  }

 private:
  Texts paths_, contents_;
  Micros due_;
  net::TlsCredentials renewed_;
};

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
  out->renewed =
      CertificateWatch({reader.Text(certificate), reader.Text(key), reader.Text(clients)},
                       {out->certificate, out->key, out->client_authorities});
  const absl::Status usable = net::ParseCertificates(*out).status();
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
