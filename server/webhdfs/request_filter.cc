#include "server/webhdfs/request_filter.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"

#include "core/base/concat.h"

namespace jfs::webhdfs {
namespace {

Failure Forbid(std::string message) {
  return {.exception_class = "java.lang.SecurityException", .message = std::move(message)};
}

// Returns the host of a Host header, without brackets and port. Redirections repeat the header, so
// it must be nothing but that.
std::optional<std::string> ParseHostHeader(std::string_view text) {
  const bool bracket = text.starts_with('[');
  const size_t end = text.find(bracket ? ']' : ':');
  if (bracket && end == std::string_view::npos) return std::nullopt;
  const std::string_view host = bracket ? text.substr(1, end - 1) : text.substr(0, end);
  const std::string_view port = text.substr(host.size() + (bracket ? 2 : 0));
  const auto in_host = [](unsigned char c) {
    return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_' || c == ':';
  };
  const bool has_port =
      port.starts_with(':') && port.find_first_not_of("0123456789", 1) == port.npos;
  if (host.empty() || !std::all_of(host.begin(), host.end(), in_host)) return std::nullopt;
  if (!port.empty() && !has_port) return std::nullopt;
  return std::string(host);
}

}  // namespace

bool IsFromThisMachine(const net::HttpRequest& request) {
  for (const char* of_proxy : {"forwarded", "x-forwarded-for", "x-real-ip", "via"}) {
    if (request.headers.contains(of_proxy)) return false;
  }
  return request.local;
}

bool RequestFilter::IsOwnName(const std::string& host) const {
  const auto same = [&](const std::string& name) { return absl::EqualsIgnoreCase(name, host); };
  return net::ParseIpAddress(host).has_value() || same("localhost") ||
         std::any_of(names_.begin(), names_.end(), same);
}

Result<void> RequestFilter::Check(const net::HttpRequest& request) const {
  if (!IsFromThisMachine(request) && !hosts_.Contains(request.peer)) {
    return Forbid(Concat("WebHDFS is not open to ", request.local ? "a proxy at " : "",
                         request.peer,
                         ". Use it from the machine of a master, or let an operator add the "
                         "address to namespace.webhdfs.hosts."));
  }
  // The owner of a web site can let its name point to this server. Then a browser allows its pages
  // to read here.
  const std::optional<std::string> host = ParseHostHeader(request.header("host"));
  if (!host.has_value()) return Forbid("The request has no valid Host header.");
  if (!IsOwnName(*host)) {
    return Forbid(Concat("This server does not know ", *host,
                         " as its name. Use its address, or let an operator add the name to "
                         "namespace.webhdfs.names."));
  }
  // A browser sends Origin with each request that could change something, and no page can stop it.
  const std::string_view site = request.header("sec-fetch-site");
  if (request.headers.contains("origin") || (!site.empty() && request.method != "GET")) {
    return Forbid(
        "A web page may not change files here, and one from elsewhere may not read them.");
  }
  // Over plain HTTP, a browser names the site only in this header, and a page can leave that out.
  const std::string_view referer = request.header("referer");
  const bool foreign = !referer.empty() && !referer.starts_with(request.origin() + "/");
  if (site.empty() ? foreign : site != "same-origin" && site != "none") {
    return Forbid("A web page from elsewhere may not read files here.");
  }
  return {};
}

}  // namespace jfs::webhdfs
