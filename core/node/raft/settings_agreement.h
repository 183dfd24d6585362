#ifndef CORE_NODE_RAFT_SETTINGS_AGREEMENT_H_
#define CORE_NODE_RAFT_SETTINGS_AGREEMENT_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"
#include "core/mirror/loader.h"
#include "core/ns/api/request.h"

namespace jfs::node {

// Begins the name of a setting whose value is the id of the namespace behind a client port.
inline constexpr char kPortSetting[] = "the namespace at ";

// 1 if groups come from LDAP, or 0.
inline constexpr char kLdapSetting[] = "hadoop.security.group.mapping";

// A setting whose default gives wider access. It is 1 while it is in force, and its name is a key
// of the masters' files. It ends only if all of them say so: leaving out the key is not enough.
struct Safeguard {
  std::string_view name;
  const char* refusal;  // of a master whose file does not name the key
};
inline constexpr Safeguard kSafeguards[] = {
    {ns::kSecuredSetting, mirror::kUnsecuredMaster},
    {kLdapSetting,
     "the cluster takes its groups from LDAP, and the system's groups could widen access. "
     "Configure LDAP, or set hadoop.security.group.mapping=ShellBasedUnixGroupsMapping to accept "
     "that"}};

// Returns whether a higher value of this setting keeps data for longer.
bool IsProtectiveDuration(const std::string& name);

// Collects at the leader what the masters' files say about the settings of the whole cluster, and
// decides what holds:
//
//   - Of settings that protect data, the highest. It falls only when all voters have reported.
//   - The namespace behind a port changes only when all agree.
//   - A safeguard begins when a majority reports it, and ends only when all agree.
//   - Other settings are only compared. Their values are hashes.
//   - Inherited settings hold until the files have once been as safe. The masters of a recovery or
//     a restore often have files that were written in a hurry.
class SettingsAgreement {
 public:
  // Masters report every second.
  static constexpr Duration kFresh = 10 * kSecond;

  void Hear(NodeId from, ns::Settings settings, Micros now);

  // Returns the settings to replicate in place of `present`. They are inherited if they have
  // another ns::kAuthorSetting than `author`.
  ns::Settings Decide(const ns::Settings& present, const std::vector<NodeId>& voters,
                      uint64_t author, Micros now) const;
  // Returns the names of the settings for which a master has reported other values than `expected`,
  // or an empty text.
  std::string FindDifference(NodeId master, const ns::Settings& expected, Micros now) const;
  // Returns whether a master has reported, has the expected namespaces behind its ports, and waits
  // for the mirror if that is expected.
  bool MayLead(NodeId master, const ns::Settings& expected, Micros now) const;

 private:
  struct Report {
    ns::Settings settings;
    Micros at;
  };

  const ns::Settings* FindFresh(NodeId master, Micros now) const;

  std::map<NodeId, Report> reports_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_RAFT_SETTINGS_AGREEMENT_H_
