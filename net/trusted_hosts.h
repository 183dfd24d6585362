#ifndef NET_TRUSTED_HOSTS_H_
#define NET_TRUSTED_HOSTS_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/host_list.h"

namespace jfs::net {

// Answers whether an address is in a list of hosts. Any thread may ask, and nobody waits for a name
// server.
//
// A thread of its own looks the names up: at the start, from time to time, and soon after a
// question about an unknown address. So a name may appear late, or move to another address. No
// reverse look-up is used, because the owner of an address chooses its answer.
class TrustedHosts {
 public:
  // It may run longer than the TrustedHosts object lives, so it must own everything that it uses.
  using Lookup = std::function<absl::StatusOr<std::vector<IpAddress>>(const std::string& name)>;

  struct Options {
    // The least pause between two rounds of look-ups. It grows with the number of names.
    Duration least_pause = kSecond;
    Duration usual_pause = 30 * kSecond;
    // A name whose look-ups fail keeps its addresses for this time.
    Duration stale = 600 * kSecond;
    Lookup lookup = {};  // empty: the system's
  };

  explicit TrustedHosts(HostList list);
  TrustedHosts(HostList list, Options options);
  // Waits up to a second for a look-up that runs.
  ~TrustedHosts();
  TrustedHosts(const TrustedHosts&) = delete;
  TrustedHosts& operator=(const TrustedHosts&) = delete;

  // `address` is numeric and has no port, as from Endpoint::Host.
  bool Contains(std::string_view address) const;
  // Returns true once every name has been tried. Before that, a "no" of Contains may be wrong. To
  // know that a "no" is final, call this function first.
  bool complete() const;

 private:
  struct Shared;

  // If no thread can be started, the next question tries again. REQUIRES: the mutex is held
  void StartLookups() const;

  const std::shared_ptr<Shared> shared_;
};

}  // namespace jfs::net

#endif  // NET_TRUSTED_HOSTS_H_
