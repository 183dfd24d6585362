#ifndef SIM_CAMPAIGN_FAULT_MATRIX_H_
#define SIM_CAMPAIGN_FAULT_MATRIX_H_

#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/world/probes.h"

namespace jfs::sim {

// Which procedures and features have met which faults. A pair counts as possible if both have
// occurred with the same kind of mirror: for example, Tablestore's faults cannot strike a clone,
// which needs a bucket.
class FaultMatrix {
 public:
  explicit FaultMatrix(const std::set<Probes::Overlap>& overlaps);

  size_t CountMet() const { return met_.size(); }
  size_t CountPossible() const;
  // Returns the possible pairs that have not met, each with the activity first.
  std::set<std::pair<std::string, std::string>> ListUnmet() const;
  std::string ToHtml() const;

 private:
  bool IsPossible(const std::string& activity, const std::string& fault) const;

  std::set<std::pair<std::string, std::string>> met_;
  std::map<std::string, std::set<std::string>> activities_, faults_;  // with their mirrors
};

}  // namespace jfs::sim

#endif  // SIM_CAMPAIGN_FAULT_MATRIX_H_
