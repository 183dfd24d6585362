#ifndef CORE_NODE_MIRROR_SETTING_H_
#define CORE_NODE_MIRROR_SETTING_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/identity.h"
#include "core/base/time.h"

namespace jfs::node {

// The mirror settings of one master. All masters together decide, once, whether the cluster keeps a
// mirror and whether it recovers from one. A typo in one master's file must not decide it.
struct MirrorSetting {
  bool upload = false;       // ...async.ots.enabled
  bool recovery = false;     // ...recovery.mode
  uint64_t destination = 0;  // DestinationOf instance and endpoint; 0 if neither is on
  friend bool operator==(const MirrorSetting&, const MirrorSetting&) = default;
};

// Returns a hash that identifies the destination. Never 0.
uint64_t DestinationOf(std::string_view instance, std::string_view endpoint);

// Returns a text such as "upload on, recovery off, destination 00c0ffee00c0ffee".
std::string FormatSetting(const MirrorSetting& setting);

// Collects the settings of all masters at the leader, for one term.
class MirrorAgreement {
 public:
  // Masters repeat their settings every second. Settings older than this do not count.
  static constexpr Duration kFresh = 10 * kSecond;
  // This long after the start of the term, a new cluster may decide without its silent masters that
  // it has no mirror. A cluster that was recovered from a mirror needs the settings of all masters.
  static constexpr Duration kTimeout = 10 * kSecond;

  MirrorAgreement(std::vector<NodeId> members, Micros now)
      : members_(std::move(members)), begun_(now) {}

  void Hear(NodeId from, const MirrorSetting& setting, Micros now);

  struct Verdict {
    // All masters have `setting`; or a majority has it, there is nothing to do, and that is enough.
    bool agreed = false;
    MirrorSetting setting;
    std::string problem;  // if not agreed: which masters differ or are silent
  };
  // Returns whether the masters agree. `may_miss_one`: a majority without a mirror is enough after
  // kTimeout.
  Verdict Check(Micros now, bool may_miss_one) const;
  // Returns a master that has another destination, or NodeId{}. 0 differs from none.
  NodeId FindOtherDestination(Micros now, uint64_t destination) const;
  bool HasOtherDestination(NodeId member, Micros now, uint64_t destination) const;

 private:
  struct Heard {
    MirrorSetting setting;
    Micros at;
  };

  std::vector<NodeId> members_;
  Micros begun_;
  std::map<NodeId, Heard> heard_;
};

}  // namespace jfs::node

#endif  // CORE_NODE_MIRROR_SETTING_H_
