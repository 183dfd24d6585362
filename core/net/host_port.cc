#include "core/net/host_port.h"

#include <utility>

#include "absl/strings/numbers.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/net/comma_list.h"

namespace jfs::net {

std::string HostPort::ToString() const {
  if (host.find(':') != std::string::npos) return Concat("[", host, "]:", port);
  return Concat(host, ":", port);
}

absl::StatusOr<HostPort> ParseHostPort(std::string_view text) {
  const auto invalid = [&](std::string_view why) {
    return absl::InvalidArgumentError(Concat("'", text, "' is not host:port: ", why));
  };
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return invalid("there is no ':'");
  std::string_view host = text.substr(0, colon);
  if (!host.empty() && host.front() == '[') {
    if (host.size() < 3 || host.back() != ']')
      return invalid("the bracket is not closed before the port");
    host = host.substr(1, host.size() - 2);
  } else if (host.find(':') != std::string_view::npos) {
    return invalid("an IPv6 address belongs in brackets");
  }
  if (host.empty()) return invalid("the host is empty");
  for (const char c : host) {
    if (static_cast<unsigned char>(c) <= ' ' || c == '/' || c == ',' || c == '[' || c == ']') {
      return invalid("the host has a character that host names do not have");
    }
  }
  const std::string_view digits = text.substr(colon + 1);
  uint32_t port = 0;
  if (digits.empty() || digits.find_first_not_of("0123456789") != std::string_view::npos ||
      !absl::SimpleAtoi(ToAbsl(digits), &port) || port > 65535) {
    return invalid("the port is not a number from 0 to 65535");
  }
  return HostPort{std::string(host), static_cast<uint16_t>(port)};
}

absl::StatusOr<std::vector<HostPort>> ParseAddresses(std::string_view text) {
  std::vector<HostPort> out;
  for (const std::string& part : SplitAtCommas(text)) {
    JFS_ASSIGN_OR_RETURN(HostPort address, ParseHostPort(part));
    out.push_back(std::move(address));
  }
  if (out.empty()) return absl::InvalidArgumentError("no address; give host:port,host:port,…");
  return out;
}

}  // namespace jfs::net
