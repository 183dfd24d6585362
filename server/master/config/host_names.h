#ifndef SERVER_MASTER_CONFIG_HOST_NAMES_H_
#define SERVER_MASTER_CONFIG_HOST_NAMES_H_

#include <cstddef>
#include <string_view>
#include <vector>

#include "net/socket.h"

// Compares names of machines without asking DNS.
namespace jfs::master {

// Returns whether the names are equal, or one is the other with a domain: "emr-header-1" and
// "emr-header-1.cluster-12345". Case makes no difference.
bool IsSameHost(std::string_view a, std::string_view b);

// Returns the places of the addresses with exactly this host. If there are none, returns those that
// IsSameHost accepts.
std::vector<size_t> FindHost(const std::vector<net::HostPort>& addresses, std::string_view host);

}  // namespace jfs::master

#endif  // SERVER_MASTER_CONFIG_HOST_NAMES_H_
