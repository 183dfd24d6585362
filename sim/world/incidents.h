#ifndef SIM_WORLD_INCIDENTS_H_
#define SIM_WORLD_INCIDENTS_H_

#include <compare>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "sim/world/fault.h"

// The parts of a run that the shrinker can leave out.
namespace jfs::sim {

struct Strike {
  FaultKind kind;
  uint64_t key = 0;  // the hash of its DecisionKey
  friend auto operator<=>(const Strike&, const Strike&) = default;
};

struct CallName {
  uint64_t client = 0;
  uint64_t call = 0;  // of that client, from 1
  friend auto operator<=>(const CallName&, const CallName&) = default;
};

// Decides which incidents of one type happen, and lists them.
template <typename Incident>
class IncidentFilter {
 public:
  void KeepOnly(const std::vector<Incident>& kept) { kept_.emplace(kept.begin(), kept.end()); }

  // Returns whether it happens.
  bool Admit(const Incident& incident) {
    if (kept_ && !kept_->contains(incident)) return false;
    admitted_.push_back(incident);
    return true;
  }

  // Returns what has happened, in order, and each only once.
  std::vector<Incident> ListAdmitted() const {
    std::vector<Incident> list;
    std::set<Incident> seen;
    for (const Incident& incident : admitted_) {
      if (seen.insert(incident).second) list.push_back(incident);
    }
    return list;
  }

 private:
  std::optional<std::set<Incident>> kept_;
  std::vector<Incident> admitted_;
};

}  // namespace jfs::sim

#endif  // SIM_WORLD_INCIDENTS_H_
