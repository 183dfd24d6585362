#ifndef CORE_NET_HOST_PORT_H_
#define CORE_NET_HOST_PORT_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace jfs::net {

// "emr-header-1:8103"; an IPv6 address stands in brackets, as in "[::1]:8103".
struct HostPort {
  std::string host;
  uint16_t port = 0;
  std::string ToString() const;
  friend auto operator<=>(const HostPort&, const HostPort&) = default;
};
// Parses text from outside. InvalidArgument quotes it.
absl::StatusOr<HostPort> ParseHostPort(std::string_view text);
// Parses "host:port,host:port". The list must not be empty.
absl::StatusOr<std::vector<HostPort>> ParseAddresses(std::string_view text);

}  // namespace jfs::net

#endif  // CORE_NET_HOST_PORT_H_
