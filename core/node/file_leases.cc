#include "core/node/file_leases.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace jfs::node {
namespace {

// How often Due looks at all leases.
constexpr Duration kLookInterval = kSecond;
constexpr Duration kBacklogLookInterval = 100 * kMillisecond;
// When a release is proposed again. The first proposal may have been refused, and applying a
// release twice does no harm.
constexpr Duration kProposeAgain = 5 * kSecond;

}  // namespace

void FileLeases::Begin(Micros now) {
  if (!bugs_.Has(PlantedBug::kN13LeasesNotBegun)) all_known_at_ = now;
  holders_.clear();
  openers_.clear();
  next_soft_ = now + limits_.soft;
  next_look_ = now;
}

Micros FileLeases::RenewedAt(std::string_view holder) const {
  const auto at = holders_.find(holder);
  return at == holders_.end() ? all_known_at_ : at->second.renewed;
}

bool FileLeases::Renew(const std::string& holder, Micros now) {
  const auto known = holders_.find(holder);
  if (known == holders_.end()) {
    // It may have a lease all the same, if its call took so long that it was forgotten.
    all_known_at_ = now;
    return true;
  }
  const bool late = bugs_.Has(PlantedBug::kN12RenewAfterProposal);
  if (known->second.releasing != 0 && !late) {
    known->second.asked = known->second.takeover;
    return false;
  }
  known->second.renewed = now;
  return true;
}

bool FileLeases::RenewOpener(const std::string& holder, Micros now) {
  if (holder.size() > kMaxNameBytes) return true;
  const auto [at, added] = holders_.try_emplace(holder, Holder{.renewed = now});
  if (!added) return Renew(holder, now);
  openers_.push_back(holder);
  if (openers_.size() > kMaxOpeners) {
    const auto oldest = holders_.find(openers_.front());
    // Its call was decided long ago.
    if (oldest != holders_.end() && !oldest->second.has_lease) holders_.erase(oldest);
    openers_.pop_front();
  }
  return true;
}

ns::LeaseId FileLeases::Check(const ns::Namespace::LeaseInfo& lease, uint64_t call, Micros now) {
  if (now < RenewedAt(lease.holder) + limits_.soft) return 0;
  Holder& holder =
      holders_.try_emplace(lease.holder, Holder{.renewed = all_known_at_}).first->second;
  // The holder got this lease after the release of an earlier one was proposed. So it is younger.
  if (holder.releasing != 0 && holder.releasing != lease.lease) return 0;
  // This holder is alive. Otherwise any client could block its renewals with takeovers that are
  // refused, until the master closes its files.
  if (holder.asked) return 0;
  if (holder.releasing == 0) {
    holder.releasing = lease.lease;
    holder.takeover = true;
  }
  holder.has_lease = true;
  holder.last_call = call;
  return lease.lease;
}

std::vector<ns::ReleaseLease> FileLeases::Due(const std::vector<ns::Namespace::LeaseInfo>& leases,
                                              bool may_release, uint64_t decided,
                                              uint64_t next_call, Micros now) {
  std::vector<ns::ReleaseLease> due;
  std::set<std::string_view> present;
  next_soft_ = now + limits_.soft;
  uint64_t room = last_release_ <= decided ? limits_.release_files : 0;
  bool backlog = false;
  for (const ns::Namespace::LeaseInfo& lease : leases) {
    present.insert(lease.holder);
    Holder& holder =
        holders_.try_emplace(lease.holder, Holder{.renewed = all_known_at_}).first->second;
    // The proposed release was applied, and the holder has got a new lease since.
    if (holder.releasing != 0 && holder.releasing != lease.lease) {
      holder = Holder{.renewed = now};
    }
    // The takeover was refused, or the holder still has other files open.
    if (holder.takeover && holder.last_call <= decided) {
      holder = Holder{.renewed = holder.asked ? now : holder.renewed};
    }
    next_soft_ = std::min(next_soft_, holder.renewed + limits_.soft);
    if (!may_release) {
      // The proposal had no effect, so the holder may renew again.
      if (holder.last_call <= decided) holder.releasing = 0;
      continue;
    }
    if (holder.asked || now < holder.renewed + limits_.hard) continue;
    if (holder.releasing != 0 && !holder.takeover && now < holder.propose_again) continue;
    backlog = backlog || lease.files > room;
    if (room == 0) continue;
    const bool sliced = lease.files > room;
    holder.releasing = lease.lease;
    holder.takeover = false;
    holder.propose_again = sliced ? now : now + kProposeAgain;
    holder.last_call = last_release_ = next_call + due.size();
    due.push_back(ns::ReleaseLease{lease.holder, lease.lease, sliced ? room : 0});
    room -= std::min(room, lease.files);
  }
  // Forget holders without open files, but not at once: a call that opens a file has renewed the
  // lease already, and may not be applied yet.
  for (auto at = holders_.begin(); at != holders_.end();) {
    Holder& holder = at->second;
    holder.has_lease = present.count(at->first) != 0;
    const bool old = holder.releasing != 0 || now >= holder.renewed + limits_.soft;
    at = !holder.has_lease && old ? holders_.erase(at) : std::next(at);
  }
  while (!openers_.empty() && holders_.find(openers_.front()) == holders_.end()) {
    openers_.pop_front();
  }
  // A holder that appears from now on got its lease after this moment, even if its call arrived
  // long ago and its name was forgotten.
  all_known_at_ = now;
  next_look_ = now + (backlog ? kBacklogLookInterval : kLookInterval);
  return due;
}

}  // namespace jfs::node
