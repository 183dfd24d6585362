#include "sim/run/check_recovery.h"

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"

#include "core/mirror/position.h"
#include "core/mirror/tablestore/reading/load_cursor.h"
#include "sim/blocks/check_objects.h"
#include "sim/oracle/same_rows.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Returns whether the chunk leaves a window of the data table unfinished.
bool StaysInWindow(const ns::LoadRows& chunk) {
  const auto hash = [](const std::string& cursor) -> std::optional<int64_t> {
    const mirror::LoadPlace place = mirror::DecodeCursor(cursor).value();
    const auto* const data = std::get_if<mirror::DataPlace>(&place);
    return data == nullptr ? std::nullopt : std::optional(mirror::HashOf(*data));
  };
  return hash(chunk.to).has_value() && hash(chunk.to) == hash(chunk.from);
}

}  // namespace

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
  bool in_window = false;
  const CommittedHistory& history = racer.cluster().history();
  for (uint64_t index = 1; index <= history.last(); ++index) {
    for (const CommittedHistory::Command& command : history.at(index).commands) {
      const auto* const chunk = std::get_if<ns::LoadRows>(&command.command.operation);
      if (chunk == nullptr) continue;
      const bool new_leader = terms.insert(history.at(index).term).second;
      if (new_leader && in_window) probes->Hit(Probe::kWindowsRepeated);
      in_window = StaysInWindow(*chunk);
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
