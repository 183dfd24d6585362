#include "server/master/config/host_names.h"

#include <utility>

#include "absl/strings/match.h"

#include "core/base/concat.h"

namespace jfs::master {

bool IsSameHost(std::string_view a, std::string_view b) {
  if (a.size() > b.size()) std::swap(a, b);
  if (!absl::StartsWithIgnoreCase(ToAbsl(b), ToAbsl(a))) return false;
  if (a.size() == b.size()) return true;
  // 10.0.0.1 is not the machine "10" with a domain.
  return b[a.size()] == '.' && a.find_first_not_of("0123456789.") != std::string_view::npos;
}

std::vector<size_t> FindHost(const std::vector<net::HostPort>& addresses, std::string_view host) {
  std::vector<size_t> exact, same;
  for (size_t i = 0; i < addresses.size(); ++i) {
    if (addresses[i].host == host) exact.push_back(i);
    if (IsSameHost(addresses[i].host, host)) same.push_back(i);
  }
  return exact.empty() ? same : exact;
}

}  // namespace jfs::master
