#ifndef NET_HOST_LIST_H_
#define NET_HOST_LIST_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

// Lists of hosts and networks, as operators write them. Nothing here asks the system.
namespace jfs::net {

// An IPv6 address, or an IPv4 address in the form ::ffff:a.b.c.d.
using IpAddress = std::array<uint8_t, 16>;

// Parses a numeric address. Ignores a zone, as in "fe80::1%eth0".
std::optional<IpAddress> ParseIpAddress(std::string_view text);
bool IsLoopback(const IpAddress& address);
// Returns true for "localhost" and for numeric loopback addresses.
bool NamesLoopback(std::string_view host);

struct IpNetwork {
  IpAddress address = {};
  int bits = 128;  // of the 128 that an IpAddress has

  bool Contains(const IpAddress& other) const;
  bool operator==(const IpNetwork&) const = default;
};

// Hosts that may change at any time. The methods are as in TrustedHosts.
class ChangingHosts {
 public:
  virtual ~ChangingHosts() = default;
  virtual bool Contains(std::string_view address) const = 0;
  virtual bool complete() const = 0;
};

struct HostList {
  bool everybody = false;
  bool local = false;  // loopback, and the addresses of this machine
  std::vector<IpNetwork> networks;
  std::vector<std::string> names;
  std::shared_ptr<const ChangingHosts> masters = nullptr;  // if the list has that word

  bool operator==(const HostList&) const = default;
};

// Parses entries with commas between them. An entry is an address, a network such as 10.0.0.0/24, a
// host name, "local", "*", or "masters", which stands for the hosts in `masters`. InvalidArgument
// names the wrong entry.
absl::StatusOr<HostList> ParseHostList(
    std::string_view text, const std::shared_ptr<const ChangingHosts>& masters = nullptr);
// Returns the list of these names and addresses.
HostList ListOfHosts(const std::vector<std::string>& hosts);

}  // namespace jfs::net

#endif  // NET_HOST_LIST_H_
