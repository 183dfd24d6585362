#include "net/trusted_hosts.h"

#include <ifaddrs.h>
#include <netinet/in.h>
#include <string.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/socket.h"
#include "os/thread.h"
#include "spdlog/spdlog.h"

namespace jfs::net {
namespace {

// Untrusted clients cause look-ups. With this pause for each name, they cause five in a second at
// most.
constexpr int kNamesPerLeastPause = 5;

void AddAddress(const Endpoint& endpoint, std::vector<IpAddress>* out) {
  if (const auto address = ParseIpAddress(endpoint.Host())) out->push_back(*address);
}

absl::StatusOr<std::vector<IpAddress>> LookUpAddresses(const std::string& name) {
  JFS_ASSIGN_OR_RETURN(const std::vector<Endpoint> endpoints, Resolve({.host = name}));
  std::vector<IpAddress> out;
  for (const Endpoint& endpoint : endpoints) AddAddress(endpoint, &out);
  return out;
}

// Returns nothing if the system does not tell.
std::optional<std::vector<IpAddress>> ListOwnAddresses() {
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return std::nullopt;
  std::vector<IpAddress> out;
  for (const ifaddrs* it = all; it != nullptr; it = it->ifa_next) {
    const int family = it->ifa_addr == nullptr ? AF_UNSPEC : it->ifa_addr->sa_family;
    if (family != AF_INET && family != AF_INET6) continue;
    Endpoint endpoint;
    endpoint.size = family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    memcpy(&endpoint.address, it->ifa_addr, endpoint.size);
    AddAddress(endpoint, &out);
  }
  freeifaddrs(all);
  return out;
}

}  // namespace

struct TrustedHosts::Shared {
  struct Name {
    std::vector<IpAddress> addresses;
    Micros found;
    bool failing = false;
  };

  Shared(HostList hosts, Options chosen)
      : list(std::move(hosts)), options(std::move(chosen)), names(list.names.size()) {}

  void Work();
  void LookUpAll(std::unique_lock<std::mutex>& lock);

  const HostList list;
  const Options options;
  std::atomic<bool> complete = false;

  std::mutex mutex;
  std::condition_variable changed;
  // The mutex guards all of these.
  std::vector<IpAddress> own;
  std::vector<Name> names;  // in the order of the list
  bool missed = false;      // somebody has asked for an unknown address
  bool working = false, stopping = false;
};

void TrustedHosts::Shared::Work() {
  const auto count = static_cast<Duration>(names.size());
  const std::chrono::microseconds least(
      std::max<Duration>(options.least_pause, options.least_pause * count / kNamesPerLeastPause));
  std::unique_lock lock(mutex);
  while (!stopping) {
    missed = false;
    LookUpAll(lock);
    complete = true;
    changed.wait_for(lock, least, [this] { return stopping; });
    changed.wait_for(lock, std::chrono::microseconds(options.usual_pause),
                     [this] { return stopping || missed; });
  }
  working = false;
  changed.notify_all();
}

void TrustedHosts::Shared::LookUpAll(std::unique_lock<std::mutex>& lock) {
  if (list.local) {
    lock.unlock();
    std::optional<std::vector<IpAddress>> found = ListOwnAddresses();
    lock.lock();
    if (found.has_value()) own = *std::move(found);
  }
  for (size_t i = 0; i < names.size() && !stopping; ++i) {
    lock.unlock();
    absl::StatusOr<std::vector<IpAddress>> found =
        options.lookup ? options.lookup(list.names[i]) : LookUpAddresses(list.names[i]);
    lock.lock();
    // The log may be gone by now.
    if (stopping) return;
    Name& name = names[i];
    if (found.ok()) {
      name = {.addresses = *std::move(found), .found = EventLoop::Now()};
      continue;
    }
    if (!std::exchange(name.failing, true)) {
      spdlog::warn(Concat("cannot resolve a trusted host: ", MessageOf(found.status())));
    }
    if (EventLoop::Now() - name.found > options.stale) name.addresses.clear();
  }
}

TrustedHosts::TrustedHosts(HostList list) : TrustedHosts(std::move(list), Options()) {}

TrustedHosts::TrustedHosts(HostList list, Options options)
    : shared_(std::make_shared<Shared>(std::move(list), std::move(options))) {
  const HostList& hosts = shared_->list;
  if (hosts.masters != nullptr) (void)hosts.masters->complete();  // begins the look-ups
  if (hosts.local) shared_->own = ListOwnAddresses().value_or(std::vector<IpAddress>());
  shared_->complete = hosts.everybody || hosts.names.empty();
  const std::lock_guard lock(shared_->mutex);
  StartLookups();
}

void TrustedHosts::StartLookups() const {
  const HostList& hosts = shared_->list;
  if (shared_->working || hosts.everybody || (!hosts.local && hosts.names.empty())) return;
  shared_->working = os::TryStartDetached([shared = shared_] { shared->Work(); });
}

TrustedHosts::~TrustedHosts() {
  std::unique_lock lock(shared_->mutex);
  shared_->stopping = true;
  shared_->changed.notify_all();
  shared_->changed.wait_for(lock, std::chrono::seconds(1), [this] { return !shared_->working; });
}

bool TrustedHosts::Contains(std::string_view text) const {
  const HostList& list = shared_->list;
  if (list.everybody) return true;
  const std::optional<IpAddress> address = ParseIpAddress(text);
  if (!address.has_value()) return false;
  if (list.local && IsLoopback(*address)) return true;
  if (list.masters != nullptr && list.masters->Contains(text)) return true;
  for (const IpNetwork& network : list.networks) {
    if (network.Contains(*address)) return true;
  }
  const auto has = [&](const std::vector<IpAddress>& addresses) {
    return std::ranges::find(addresses, *address) != addresses.end();
  };
  const std::lock_guard lock(shared_->mutex);
  if (has(shared_->own) || std::ranges::any_of(shared_->names, has, &Shared::Name::addresses)) {
    return true;
  }
  StartLookups();
  if (!std::exchange(shared_->missed, true)) shared_->changed.notify_all();
  return false;
}

bool TrustedHosts::complete() const {
  if (!shared_->complete) {
    const std::lock_guard lock(shared_->mutex);
    StartLookups();
    return false;
  }
  const auto& masters = shared_->list.masters;
  return masters == nullptr || masters->complete();
}

}  // namespace jfs::net
