#include "sim/campaign/fault_matrix.h"

#include <algorithm>
#include <optional>

#include "core/base/concat.h"
#include "sim/explain/page.h"
#include "sim/world/fault.h"

namespace jfs::sim {

FaultMatrix::FaultMatrix(const std::set<Probes::Overlap>& overlaps) {
  for (const auto& [activity, fault, mirror] : overlaps) {
    met_.emplace(activity, fault);
    activities_[activity].insert(mirror);
    faults_[fault].insert(mirror);
  }
}

bool FaultMatrix::IsPossible(const std::string& activity, const std::string& fault) const {
  return std::ranges::any_of(activities_.at(activity), [&](const std::string& mirror) {
    return faults_.at(fault).contains(mirror);
  });
}

size_t FaultMatrix::CountPossible() const { return CountMet() + ListUnmet().size(); }

std::set<std::pair<std::string, std::string>> FaultMatrix::ListUnmet() const {
  std::set<std::pair<std::string, std::string>> unmet;
  for (const auto& activity : activities_) {
    for (const auto& fault : faults_) {
      if (IsPossible(activity.first, fault.first) && !met_.contains({activity.first, fault.first}))
        unmet.emplace(activity.first, fault.first);
    }
  }
  return unmet;
}

std::string FaultMatrix::ToHtml() const {
  std::string html = Concat("<p>In the operator tier, ", CountMet(), " of ", CountPossible(),
                            " possible pairs have met. A dash marks two that have never had the "
                            "same kind of mirror.</p><table><tr><th>");
  FaultSet absent = FaultSet::All();
  for (const auto& [fault, mirrors] : faults_) {
    html += "<th><span>" + EscapeHtml(fault) + "</span>";
    if (const std::optional<FaultKind> kind = FaultByName(fault)) absent.Remove(*kind);
  }
  for (const auto& [activity, unused] : activities_) {
    html += "\n<tr><th>" + EscapeHtml(activity);
    for (const auto& [fault, mirrors] : faults_) {
      html += met_.contains({activity, fault}) ? "<td>&#10003;"
              : IsPossible(activity, fault)    ? "<td class=bad>"
                                               : "<td>&ndash;";
    }
  }
  return Concat(html, "</table>\n<p>Never counted there: ", absent.ToString(), "</p>\n");
}

}  // namespace jfs::sim
