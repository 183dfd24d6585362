#include "net/host_list.h"

#include <arpa/inet.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::net {
namespace {

constexpr int kBitsBeforeIpv4 = 96;
constexpr IpNetwork kIpv4Loopback = {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 127}, 104};
constexpr IpAddress kIpv6Loopback = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

absl::Status RefuseEntry(std::string_view entry, std::string_view why) {
  return absl::InvalidArgumentError(Concat("'", absl::CHexEscape(ToAbsl(entry)), "' ", why));
}

absl::StatusOr<IpNetwork> ParseNetwork(std::string_view entry) {
  const size_t slash = entry.find('/');
  const std::string_view host = entry.substr(0, slash), digits = entry.substr(slash + 1);
  const std::optional<IpAddress> address = ParseIpAddress(host);
  const int skipped = host.find(':') == std::string_view::npos ? kBitsBeforeIpv4 : 0;
  int bits = 0;
  if (!address.has_value() || !std::ranges::all_of(digits, absl::ascii_isdigit) ||
      !absl::SimpleAtoi(ToAbsl(digits), &bits) || bits > 128 - skipped) {
    return RefuseEntry(entry, "is not a network such as 10.0.0.0/24 or fd00::/64");
  }
  return IpNetwork{*address, skipped + bits};
}

// A mistyped address, such as 10.0.1, is no name: the system would make another address of it.
bool LooksLikeName(std::string_view entry) {
  const auto in_name = [](char c) {
    return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_';
  };
  return std::ranges::all_of(entry, in_name) &&
         entry.find_first_not_of("0123456789.") != std::string_view::npos;
}

void AddHost(std::string_view host, HostList* out) {
  if (const std::optional<IpAddress> address = ParseIpAddress(host); address.has_value()) {
    out->networks.push_back({.address = *address});
  } else if (std::ranges::find(out->names, host) == out->names.end()) {
    out->names.emplace_back(host);
  }
}

}  // namespace

std::optional<IpAddress> ParseIpAddress(std::string_view text) {
  if (text.find('\0') != std::string_view::npos) return std::nullopt;
  IpAddress out = {};
  if (text.find(':') != std::string_view::npos) {
    const std::string bare(text.substr(0, text.find('%')));
    if (inet_pton(AF_INET6, bare.c_str(), out.data()) != 1) return std::nullopt;
    return out;
  }
  out[10] = out[11] = 0xff;
  if (inet_pton(AF_INET, std::string(text).c_str(), &out[12]) != 1) return std::nullopt;
  return out;
}

bool IsLoopback(const IpAddress& address) {
  return kIpv4Loopback.Contains(address) || address == kIpv6Loopback;
}

bool NamesLoopback(std::string_view host) {
  const std::optional<IpAddress> address = ParseIpAddress(host);
  return address.has_value() ? IsLoopback(*address) : host == "localhost";
}

bool IpNetwork::Contains(const IpAddress& other) const {
  const int whole = bits / 8, rest = bits % 8;
  return std::equal(address.begin(), address.begin() + whole, other.begin()) &&
         (rest == 0 || (address[whole] ^ other[whole]) >> (8 - rest) == 0);
}

absl::StatusOr<HostList> ParseHostList(std::string_view text,
                                       const std::shared_ptr<const ChangingHosts>& masters) {
  HostList out;
  for (const absl::string_view part : absl::StrSplit(ToAbsl(text), ',')) {
    const std::string_view entry = ToStd(absl::StripAsciiWhitespace(part));
    if (entry == "*") {
      out.everybody = true;
    } else if (entry == "local") {
      out.local = true;
    } else if (entry == "masters") {
      out.masters = masters;
    } else if (entry.find('/') != std::string_view::npos) {
      JFS_ASSIGN_OR_RETURN(const IpNetwork network, ParseNetwork(entry));
      out.networks.push_back(network);
    } else if (ParseIpAddress(entry).has_value() || LooksLikeName(entry)) {
      AddHost(entry, &out);
    } else {
      return RefuseEntry(entry,
                         "is not an address, a network such as 10.0.0.0/24, a host name, local, "
                         "masters or *");
    }
  }
  return out;
}

HostList ListOfHosts(const std::vector<std::string>& hosts) {
  HostList out;
  for (const std::string& host : hosts) AddHost(host, &out);
  return out;
}

}  // namespace jfs::net
