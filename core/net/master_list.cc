#include "core/net/master_list.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::net {
namespace {

// Each member costs a data server a thread.
constexpr size_t kMostMembers = 64;

bool Has(const std::vector<HostPort>& list, const HostPort& address) {
  return std::ranges::find(list, address) != list.end();
}

}  // namespace

std::string JoinAddresses(const std::vector<HostPort>& addresses) {
  std::string text;
  for (const HostPort& address : addresses)
    text += Concat(text.empty() ? "" : ",", address.ToString());
  return text;
}

std::string MasterSet::Encode() const {
  return Concat(cluster, " ", revision, " ", JoinAddresses(members), " ", JoinAddresses(removed));
}

std::optional<MasterSet> MasterSet::Decode(std::string_view text) {
  // A later version may append words.
  const std::vector<std::string> words = absl::StrSplit(ToAbsl(text), absl::MaxSplits(' ', 4));
  MasterSet set;
  if (words.size() < 4 || !absl::SimpleAtoi(words[0], &set.cluster) ||
      !absl::SimpleAtoi(words[1], &set.revision)) {
    return std::nullopt;
  }
  set.members = ParseAddresses(words[2]).value_or(std::vector<HostPort>());
  set.removed = ParseAddresses(words[3]).value_or(std::vector<HostPort>());
  if (set.revision == 0 || set.members.empty() || set.members.size() > kMostMembers) {
    return std::nullopt;
  }
  return set;
}

void MasterList::Learn(MasterSet set, bool served) {
  const std::lock_guard lock(mutex_);
  const bool other_cluster = learned_.revision > 0 && set.cluster != learned_.cluster;
  if (other_cluster ? !served : set.revision <= learned_.revision) return;
  learned_ = std::move(set);
  revision_ = learned_.revision;
  if (leader_.has_value() && Has(learned_.removed, *leader_)) leader_.reset();
}

MasterSet MasterList::learned() const {
  const std::lock_guard lock(mutex_);
  return learned_;
}

void MasterList::Confirm(MasterSet set) {
  const std::lock_guard lock(mutex_);
  learned_ = confirmed_ = std::move(set);
  revision_ = learned_.revision;
}

MasterSet MasterList::confirmed() const {
  const std::lock_guard lock(mutex_);
  return confirmed_;
}

MasterSet MasterList::remembered() const {
  const std::lock_guard lock(mutex_);
  MasterSet set = learned_;
  for (const HostPort& address : confirmed_.members) {
    if (!Has(set.members, address) && set.members.size() < kMostMembers)
      set.members.push_back(address);
  }
  return set;
}

void MasterList::NoteLeader(const HostPort& address) {
  const std::lock_guard lock(mutex_);
  leader_ = address;
}

std::optional<HostPort> MasterList::leader() const {
  const std::lock_guard lock(mutex_);
  return leader_;
}

void MasterList::Avoid(std::vector<HostPort> addresses) {
  const std::lock_guard lock(mutex_);
  avoided_ = std::move(addresses);
  if (leader_.has_value() && Has(avoided_, *leader_)) leader_.reset();
}

std::vector<HostPort> MasterList::addresses(bool with_removed) const {
  const std::lock_guard lock(mutex_);
  std::vector<HostPort> out = learned_.members;
  for (const HostPort& address : configured_) {
    const bool wanted = with_removed || address == leader_ || !Has(learned_.removed, address);
    if (wanted && !Has(out, address)) out.push_back(address);
  }
  for (const HostPort& address : confirmed_.members) {
    if ((with_removed || address == leader_) && !Has(out, address)) out.push_back(address);
  }
  const auto avoided = [&](const HostPort& one) { return one != leader_ && Has(avoided_, one); };
  if (!with_removed && !std::ranges::all_of(out, avoided)) std::erase_if(out, avoided);
  const auto leader = std::find(out.begin(), out.end(), leader_);
  if (leader != out.end()) std::rotate(out.begin(), leader, out.end());
  return out;
}

}  // namespace jfs::net
