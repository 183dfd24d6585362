#include "net/security/ldap_connection.h"

#include <fcntl.h>
#include <ldap.h>
#include <openldap.h>
#include <sys/socket.h>

#include <cerrno>
#include <chrono>
#include <future>
#include <optional>
#include <thread>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/match.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/socket.h"
#include "os/thread.h"

namespace jfs::security {
namespace {

std::string TakeLdapText(char* text) {
  const absl::Cleanup free = [text] { ldap_memfree(text); };
  return text != nullptr ? text : "";
}

}  // namespace

absl::StatusOr<LdapConnection> LdapConnection::Open(const Options& options) {
  LdapConnection connection;
  LDAPURLDesc* url = nullptr;
  if (ldap_url_parse(options.url.c_str(), &url) != LDAP_URL_SUCCESS)
    return absl::InvalidArgumentError("that is no URL");
  const net::HostPort address = {url->lud_host != nullptr ? url->lud_host : "",
                                 static_cast<uint16_t>(url->lud_port)};
  ldap_free_urldesc(url);
  const Duration timeout = options.connect_timeout != 0 ? options.connect_timeout : 3600 * kSecond;
  JFS_ASSIGN_OR_RETURN(os::UniqueFd socket, net::Connect(address, timeout));
  const int fd = socket.get();
  fcntl(fd, F_SETFL, 0);  // libldap expects it to block
  LDAP* handle = nullptr;
  JFS_RETURN_IF_ERROR(
      connection.Check("libldap", ldap_init_fd(fd, LDAP_PROTO_TCP, options.url.c_str(), &handle)));
  (void)socket.Release();
  connection.handle_.reset(handle, [](LDAP* one) { ldap_unbind_ext_s(one, nullptr, nullptr); });
  JFS_RETURN_IF_ERROR(connection.Configure(options));
  connection.socket_ = os::UniqueFd(fcntl(fd, F_DUPFD_CLOEXEC, 0));
  if (!connection.socket_.valid()) return absl::ErrnoToStatus(errno, "cannot duplicate the socket");
  connection.read_timeout_ = options.read_timeout;
  if (ldap_is_ldaps_url(options.url.c_str())) {
    JFS_RETURN_IF_ERROR(
        connection.Await("the TLS handshake has failed (check the port, and that the certificate "
                         "is trusted for this host)",
                         timeout, [&] { return ldap_install_tls(handle); }));
  }
  std::string password = options.password;
  berval secret = {password.size(), password.data()};
  JFS_RETURN_IF_ERROR(connection.Await("cannot bind", options.read_timeout, [&] {
    return ldap_sasl_bind_s(handle, options.bind_user.c_str(), LDAP_SASL_SIMPLE, &secret, nullptr,
                            nullptr, nullptr);
  }));
  return connection;
}

absl::Status LdapConnection::Configure(const Options& options) {
  const auto set = [this](int option, const void* value) {
    return ldap_set_option(handle_.get(), option, value) == LDAP_OPT_SUCCESS;
  };
  const int version = LDAP_VERSION3, aliases = LDAP_DEREF_ALWAYS, demand = LDAP_OPT_X_TLS_DEMAND,
            is_server = 0,
            seconds = static_cast<int>((options.search_timeout + kSecond - 1) / kSecond);
  CHECK(set(LDAP_OPT_PROTOCOL_VERSION, &version) && set(LDAP_OPT_REFERRALS, LDAP_OPT_OFF) &&
        set(LDAP_OPT_DEREF, &aliases) && set(LDAP_OPT_RESTART, LDAP_OPT_ON) &&
        set(LDAP_OPT_TIMELIMIT, &seconds));
  if (!ldap_is_ldaps_url(options.url.c_str())) return absl::OkStatus();
  // A connection's own TLS context inherits nothing from ldap.conf.
  char* configured = nullptr;
  ldap_get_option(nullptr, LDAP_OPT_X_TLS_CACERTFILE, &configured);
  const std::string system = TakeLdapText(configured);
  const std::string& file = options.ca_file.empty() ? system : options.ca_file;
  if (set(LDAP_OPT_X_TLS_REQUIRE_CERT, &demand) && set(LDAP_OPT_X_TLS_CACERTFILE, file.c_str()) &&
      set(LDAP_OPT_X_TLS_NEWCTX, &is_server)) {
    return absl::OkStatus();
  }
  return absl::UnavailableError(Concat("cannot load the CA certificates '", file, "'"));
}

absl::Status LdapConnection::Await(std::string_view what, Duration timeout,
                                   absl::FunctionRef<int()> call) const {
  std::packaged_task<int()> task(call);
  std::future<int> code = task.get_future();
  std::optional<std::thread> thread = os::TryStartThread(std::move(task));
  if (!thread.has_value())
    return absl::UnavailableError(Concat(what, ": no thread can be started"));
  const absl::Cleanup join = [&thread] { thread->join(); };
  if (timeout == 0 ||
      code.wait_for(std::chrono::microseconds(timeout)) == std::future_status::ready)
    return Check(what, code.get());
  shutdown(socket_.get(), SHUT_RDWR);
  return absl::UnavailableError(Concat(what, ": no answer within ", timeout / kMillisecond, " ms"));
}

absl::Status LdapConnection::Check(std::string_view what, int code) const {
  if (code == LDAP_SUCCESS) return absl::OkStatus();
  char* text = nullptr;
  if (handle_ != nullptr) ldap_get_option(handle_.get(), LDAP_OPT_DIAGNOSTIC_MESSAGE, &text);
  const std::string details = TakeLdapText(text).substr(0, 200);
  const bool limited = code == LDAP_SIZELIMIT_EXCEEDED || code == LDAP_ADMINLIMIT_EXCEEDED;
  return absl::Status(
      limited ? absl::StatusCode::kFailedPrecondition : absl::StatusCode::kUnavailable,
      Concat(what, ": ", ldap_err2string(code), details.empty() ? "" : ": ", details));
}

absl::StatusOr<std::vector<LdapConnection::Entry>> LdapConnection::Search(
    const std::string& base, const std::string& filter, std::vector<std::string> attributes) {
  LDAP* const handle = handle_.get();
  std::vector<char*> names;
  for (std::string& name : attributes) {
    if (!name.empty()) names.push_back(name.data());
  }
  names.push_back(nullptr);
  LDAPMessage* result = nullptr;
  const absl::Cleanup free = [&result] { ldap_msgfree(result); };
  JFS_RETURN_IF_ERROR(Await(Concat("cannot search ", base), read_timeout_, [&] {
    return ldap_search_ext_s(handle, base.c_str(), LDAP_SCOPE_SUBTREE, filter.c_str(), names.data(),
                             /*attrsonly=*/0, nullptr, nullptr, nullptr, kMaxEntries, &result);
  }));
  std::vector<Entry> entries;
  for (LDAPMessage* one = ldap_first_entry(handle, result); one != nullptr;
       one = ldap_next_entry(handle, one)) {
    Entry& entry = entries.emplace_back(Entry{TakeLdapText(ldap_get_dn(handle, one)), {}});
    for (const std::string& name : attributes) {
      berval** const found = ldap_get_values_len(handle, one, name.c_str());
      std::vector<std::string>& values = entry.values[name] = {};
      for (int i = 0; found != nullptr && found[i] != nullptr; ++i)
        values.emplace_back(found[i]->bv_val, found[i]->bv_len);
      ldap_value_free_len(found);
    }
  }
  return entries;
}

bool IsLdapFilter(std::string text) {
  if (text.size() > 8192) return false;  // the parser is recursive
  // libldap offers its parser only as a part of requests. This one needs no connection.
  LDAP* handle = nullptr;
  CHECK_EQ(ldap_initialize(&handle, "ldap://"), LDAP_SUCCESS);
  berval encoded = {};
  const int code = ldap_create_assertion_control_value(handle, text.data(), &encoded);
  ldap_memfree(encoded.bv_val);
  ldap_unbind_ext_s(handle, nullptr, nullptr);
  return code == LDAP_SUCCESS;
}

bool IsLdapDn(const std::string& text) {
  LDAPDN parsed = nullptr;
  const int code = ldap_str2dn(text.c_str(), &parsed, LDAP_DN_FORMAT_LDAP);
  ldap_dnfree(parsed);
  return code == LDAP_SUCCESS;
}

std::string EscapeLdapValue(std::string value) {
  berval plain = {value.size(), value.data()}, escaped = {};
  CHECK_EQ(ldap_bv2escaped_filter_value(&plain, &escaped), 0);
  return TakeLdapText(escaped.bv_val);
}

std::string FirstValueOfDn(const std::string& dn, const std::string& attribute) {
  LDAPDN parsed = nullptr;
  if (ldap_str2dn(dn.c_str(), &parsed, LDAP_DN_FORMAT_LDAPV3) != LDAP_SUCCESS || parsed == nullptr)
    return "";
  const absl::Cleanup free = [parsed] { ldap_dnfree(parsed); };
  const LDAPAVA& first = *parsed[0][0];
  if (!absl::EqualsIgnoreCase({first.la_attr.bv_val, first.la_attr.bv_len}, attribute)) return "";
  return {first.la_value.bv_val, first.la_value.bv_len};
}

}  // namespace jfs::security
