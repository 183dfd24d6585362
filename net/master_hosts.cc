#include "net/master_hosts.h"

namespace jfs::net {

std::vector<std::string> MasterHosts::hosts() const {
  const std::lock_guard lock(mutex_);
  return hosts_;
}

void MasterHosts::Set(std::vector<std::string> hosts) {
  const std::lock_guard lock(mutex_);
  if (hosts == hosts_) return;
  hosts_ = std::move(hosts);
  previous_ = std::exchange(current_, std::make_unique<TrustedHosts>(ListOfHosts(hosts_)));
}

const TrustedHosts& MasterHosts::Current() const {
  if (current_ == nullptr) current_ = std::make_unique<TrustedHosts>(ListOfHosts(hosts_));
  return *current_;
}

bool MasterHosts::Contains(std::string_view address) const {
  const std::lock_guard lock(mutex_);
  const bool overlaps = !Current().complete() && previous_ != nullptr;
  return Current().Contains(address) || (overlaps && previous_->Contains(address));
}

bool MasterHosts::complete() const {
  const std::lock_guard lock(mutex_);
  return Current().complete();
}

}  // namespace jfs::net
