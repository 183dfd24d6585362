#ifndef NET_MASTER_HOSTS_H_
#define NET_MASTER_HOSTS_H_

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/trusted_hosts.h"

namespace jfs::net {

// The hosts that the word "masters" stands for in a HostList. They follow the set of masters.
// Thread-safe.
class MasterHosts final : public ChangingHosts {
 public:
  explicit MasterHosts(std::vector<std::string> hosts) : hosts_(std::move(hosts)) {}

  std::vector<std::string> hosts() const;
  void Set(std::vector<std::string> hosts);

  // Names are looked up from the first call of one of these on.
  bool Contains(std::string_view address) const override;
  bool complete() const override;

 private:
  const TrustedHosts& Current() const;

  mutable std::mutex mutex_;  // guards all below
  std::vector<std::string> hosts_;
  mutable std::unique_ptr<TrustedHosts> current_;
  std::unique_ptr<TrustedHosts> previous_;  // counts until `current_` is complete
};

}  // namespace jfs::net

#endif  // NET_MASTER_HOSTS_H_
