#include "core/net/master_selector.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"

namespace jfs::net {
namespace {

// Without an answer for this long, a client also tries masters that were removed. A restored
// cluster may have their addresses.
constexpr Duration kTryRemovedAfter = 5 * kSecond;

}  // namespace

MasterSelector::MasterSelector(Options options, uint64_t seed)
    : options_(std::move(options)), random_(seed), liveness_(options_.ping_interval) {
  if (options_.masters != nullptr) options_.addresses = options_.masters->addresses();
  CHECK(!options_.addresses.empty());
}

bool MasterSelector::IsListed() const {
  return options_.masters == nullptr ||
         std::ranges::count(options_.masters->addresses(/*with_removed=*/true), current()) > 0;
}

// Otherwise each idle client of a pool would have to find out for itself that a leader is silent.
bool MasterSelector::FollowLeader() {
  if (options_.masters == nullptr) return false;
  const std::optional<HostPort> leader = options_.masters->leader();
  if (!leader.has_value() || leader == current() || failures_ > 0) return false;
  std::vector<HostPort> addresses = options_.masters->addresses();
  if (addresses.front() != leader) return false;
  options_.addresses = std::move(addresses);
  retrying_since_ = kNever;
  current_ = 0;
  return true;
}

void MasterSelector::FailOver(Micros now) {
  retrying_since_ = kNever;
  if (failures_ == 0) failing_since_ = now;
  std::vector<HostPort>& addresses = options_.addresses;
  if (options_.masters != nullptr) {
    const HostPort failed = current();
    addresses = options_.masters->addresses(now > failing_since_ + kTryRemovedAfter);
    const auto at = std::ranges::find(addresses, failed);
    current_ = at == addresses.end() ? addresses.size() - 1 : at - addresses.begin();
  }
  current_ = (current_ + 1) % addresses.size();
  ++failovers_;
  const bool tried_all = failures_ > 0 && (failures_ + 1) % addresses.size() == 0;
  not_before_ =
      now + (tried_all ? Backoff(std::max<uint32_t>(failures_ / addresses.size(), 1)) : 0);
  ++failures_;
}

bool MasterSelector::OnRetry(Micros now) {
  retrying_since_ = std::min(retrying_since_, now);
  if (options_.retry_timeout == 0 || address_count() == 1 ||
      now < retrying_since_ + options_.retry_timeout)
    return false;
  // This master is alive, so those that were removed or are avoided get no turn.
  failing_since_ = now;
  return true;
}

void MasterSelector::OnServed() {
  retrying_since_ = kNever;
  liveness_.OnServed(current());
  if (std::exchange(failures_, 0) > 0 && options_.masters != nullptr)
    options_.masters->NoteLeader(current());
}

Duration MasterSelector::Backoff(uint32_t n) {
  if (n == 0) return 0;
  const Duration full =
      std::min(options_.backoff_max, options_.backoff_base << std::min(n - 1, 20u));
  return full / 2 + random_.Below(full + 1);
}

LivenessCheck::Action MasterSelector::CheckLiveness(Micros now) {
  return address_count() > 1 ? liveness_.Check(current(), now) : LivenessCheck::Action::kWait;
}

}  // namespace jfs::net
