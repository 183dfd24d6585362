#include "sim/run/check_recovery.h"

#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "sim/blocks/check_objects.h"
#include "sim/oracle/same_rows.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

void CheckRecovered(const Generation& racer, const Generation& lost, const BlockStore& store,
                    Probes* probes) {
  const uint64_t last = racer.cluster().history().state().recovery().source.last;
  CheckNothingMirroredIsLost(last, lost);
  if (lost.cluster().journal() != nullptr) probes->Hit(Probe::kMovesToRaft);
  const kv::MemoryStore::Map expected = lost.cluster().history().MirroredRowsAt(last);
  const kv::MemoryStore::Map found = racer.cluster().history().MirroredRows();
  CompareRows("recovery", expected, found);
  const NamedObjects objects = CheckObjects("a recovered namespace", found, store);
  const NamedObjects before = FindObjects(lost.cluster().history().MirroredRows());
  for (const auto& [name, file] : objects.needed) {
    if (!before.needed.contains(name)) probes->Hit(Probe::kObjectsRevived);
  }
  probes->Hit(Probe::kRecoveries);
  if (lost.cluster().history().state().mirror().record.state == ns::MirrorState::kFilling) {
    probes->Hit(Probe::kRecoveredBefore);
  }
  probes->Hit(Probe::kRowsCompared, expected.size());
  probes->Hit(Probe::kPositionsLost, lost.cluster().history().mutations() - last);
  std::set<raft::Term> terms;
  const CommittedHistory& history = racer.cluster().history();
  for (uint64_t index = 1; index <= history.last(); ++index) {
    for (const CommittedHistory::Command& command : history.at(index).commands) {
      if (std::holds_alternative<ns::LoadRows>(command.command.operation)) {
        terms.insert(history.at(index).term);
      }
    }
  }
  if (terms.size() > 1) probes->Hit(Probe::kRecoveriesResumed);
}

void CheckNothingMirroredIsLost(uint64_t last, const Generation& lost) {
  if (last >= lost.cluster().mirrored()) return;
  Violate("recovery", absl::StrCat("recovered at ", last, ", but ", lost.cluster().mirrored(),
                                   " was called mirrored"));
}

void CompareRows(const char* oracle, const kv::MemoryStore::Map& expected,
                 const kv::MemoryStore::Map& found) {
  std::string difference = FindDifference(expected, found);
  if (!difference.empty()) Violate(oracle, std::move(difference));
}

}  // namespace jfs::sim
