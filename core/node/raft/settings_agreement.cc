#include "core/node/raft/settings_agreement.h"

#include <algorithm>
#include <utility>

namespace jfs::node {
namespace {

bool Contradicts(const ns::Settings::value_type& setting, const ns::Settings& expected) {
  const auto found = expected.find(setting.first);
  return found != expected.end() && found->second != setting.second;
}

// Puts back those of `inherited` that *next would weaken. Returns whether there are any.
bool Uphold(const ns::Settings& inherited, ns::Settings* next) {
  bool upheld = false;
  for (auto& [name, value] : *next) {
    if (!Contradicts({name, value}, inherited)) continue;
    if (name.starts_with(kPortSetting) ||
        (IsProtectiveDuration(name) && value < inherited.at(name))) {
      value = inherited.at(name);
      upheld = true;
    }
  }
  // Files that are wrong about one thing must not assign new ports, which would then be inherited.
  std::erase_if(*next, [&](const auto& one) {
    return upheld && one.first.starts_with(kPortSetting) && !inherited.contains(one.first);
  });
  if (upheld) next->insert(inherited.begin(), inherited.end());
  return upheld;
}

}  // namespace

bool IsProtectiveDuration(const std::string& name) {
  return name == ns::kRetentionSetting || name == ns::kHistorySetting ||
         name == ns::kGcDelaySetting || name == ns::kGoneSetting || name == ns::kTrashSetting;
}

void SettingsAgreement::Hear(NodeId from, ns::Settings settings, Micros now) {
  reports_[from] = {std::move(settings), now};
}

const ns::Settings* SettingsAgreement::FindFresh(NodeId master, Micros now) const {
  const auto found = reports_.find(master);
  return found == reports_.end() || now > found->second.at + kFresh ? nullptr
                                                                    : &found->second.settings;
}

ns::Settings SettingsAgreement::Decide(const ns::Settings& present,
                                       const std::vector<NodeId>& voters, uint64_t author,
                                       Micros now) const {
  std::map<std::string, std::map<uint64_t, size_t>> votes;  // by name and value
  bool complete = true;
  for (const NodeId voter : voters) {
    const ns::Settings* const settings = FindFresh(voter, now);
    complete = complete && settings != nullptr;
    if (settings == nullptr) continue;
    for (const auto& [name, value] : *settings) ++votes[name][value];
  }
  ns::Settings next = complete ? ns::Settings() : present;
  for (const auto& [name, values] : votes) {
    if (IsProtectiveDuration(name) || name == ns::kWaitSetting) {
      next[name] = std::max(next[name], values.rbegin()->first);
    } else if (name.starts_with(kPortSetting) && complete) {
      const auto commonest =
          std::ranges::max_element(values, {}, [](const auto& one) { return one.second; });
      next[name] =
          values.size() > 1 && present.contains(name) ? present.at(name) : commonest->first;
    } else if (std::ranges::contains(kSafeguards, name, &Safeguard::name)) {
      // The masters that it stops are a minority. Those of release 0.5.0 do not report LDAP.
      const auto voting = [&](uint64_t value) {
        return values.contains(value) ? values.at(value) : 0;
      };
      const bool stays =
          present.contains(name) && present.at(name) != 0 && voting(0) < voters.size();
      if (const bool on = stays || voting(1) > voters.size() / 2; on || complete) next[name] = on;
    }
  }
  const bool inherited =
      Contradicts({ns::kAuthorSetting, author}, present) && (!complete || Uphold(present, &next));
  next[ns::kAuthorSetting] = inherited ? present.at(ns::kAuthorSetting) : author;
  return next;
}

std::string SettingsAgreement::FindDifference(NodeId master, const ns::Settings& expected,
                                              Micros now) const {
  const ns::Settings* const settings = FindFresh(master, now);
  if (settings == nullptr) return "";
  std::string names;
  for (const auto& one : *settings) {
    if (Contradicts(one, expected)) names += (names.empty() ? "" : ", ") + one.first;
  }
  return names;
}

bool SettingsAgreement::MayLead(NodeId master, const ns::Settings& expected, Micros now) const {
  const ns::Settings* const settings = FindFresh(master, now);
  return settings != nullptr && std::ranges::none_of(*settings, [&](const auto& one) {
           return (one.first.starts_with(kPortSetting) || one.first == ns::kWaitSetting) &&
                  Contradicts(one, expected);
         });
}

}  // namespace jfs::node
