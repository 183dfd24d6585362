#include "sim/operator_tier/oracles/histories.h"

#include <string>

#include "core/base/concat.h"
#include "sim/oracle/same_rows.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

CommittedHistory* Histories::Begin() {
  if (abandoned_) return nullptr;
  all_.emplace_back(bugs_, probes_).RecoverFrom([this](const ns::BeginRecovery& source) {
    return FindWriter(source.last, source.chain);
  });
  return &all_.back();
}

CommittedHistory* Histories::Fork(const CommittedHistory* original) {
  return abandoned_ ? nullptr : &all_.emplace_back(*original);
}

const CommittedHistory* Histories::FindWriter(uint64_t sequence, uint64_t chain) const {
  for (const CommittedHistory& history : all_) {
    if (history.HasMirrored(sequence, chain)) return &history;
  }
  Violate("recovery",
          Concat("a mirror ends at ", sequence, " with changes that no cluster has committed"));
}

void Histories::CheckRows(const char* oracle, uint64_t sequence, uint64_t chain,
                          const kv::MemoryStore::Map& rows) const {
  if (abandoned_) return;
  const std::string difference =
      FindDifference(FindWriter(sequence, chain)->MirroredRowsAt(sequence), rows);
  if (!difference.empty()) Violate(oracle, difference);
  probes_->Hit(Probe::kRowsCompared, rows.size());
}

}  // namespace jfs::sim
