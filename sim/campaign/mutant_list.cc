#include "sim/campaign/mutant_list.h"

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/released/released.h"

namespace jfs::sim {
namespace {

using F = FaultKind;

// All faults that make a message late, lost or duplicated.
#define JFS_SIM_NETWORK_FAULTS                                                                \
  F::kNetDrop, F::kNetReset, F::kNetDuplicate, F::kNetReorder, F::kNetClog, F::kNetPartition, \
      F::kNetHalfOpen, F::kNetCorrupt
// All faults that make a process lose what was not durable.
#define JFS_SIM_CRASHES \
  F::kCrash, F::kSendCrash, F::kInstallCrash, F::kDiskError, F::kDiskFull, F::kDrain, F::kStateError

// Whole clusters look for all other bugs.
constexpr std::pair<Tier, std::string_view> kBugsOfTier[] = {
    {Tier::kRaft, "R01 R02 R03 R09 R10 R14 R15 R23 R27 R28 R30 R31 R41 R42 N27"},
    {Tier::kNamespace, "N21 N41 N42"},
    {Tier::kMigration, "N43 N44 N45"},
    {Tier::kOperator, "D60 N40 M03 M04"},
    {Tier::kMirror, "A01 A07 A08 A09 A10 A13"},
    {Tier::kPipeline, "D02 D08 D12 D16 D28 D32 D41 D49"},
    {Tier::kJournal, "J01 J03 J04 J16"},
    {Tier::kOts, "J09"},
    {Tier::kMixed, "U01"},
    {Tier::kBucket, "B01"},
    {Tier::kSlots, "O15"},
};

std::vector<FaultKind> FaultsThatExpose(std::string_view name) {
  const std::pair<std::string_view, std::vector<FaultKind>> table[] = {
      {"R01 R15",
       {JFS_SIM_CRASHES, F::kLyingSync, F::kMisdirect, F::kRot, F::kLostRename, F::kDiskLost}},
      {"R02", {JFS_SIM_NETWORK_FAULTS, F::kPause, F::kDiskSlow, F::kDiskHang}},
      {"R03",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kDiskSlow, F::kDiskHang,
        F::kTransfer}},
      {"R09 R10", {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer}},
      {"R14", {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kDiskSlow, F::kDiskHang}},
      {"R23 N02 N12 N13",
       {JFS_SIM_CRASHES, JFS_SIM_NETWORK_FAULTS, F::kPause, F::kTransfer, F::kDiskSlow,
        F::kDiskHang}},
      {"R24", {F::kLastDisk}},
      {"R25", {F::kOldCopy}},
      {"R28", {F::kDiskSlow}},
      {"R30", {F::kDiskFull}},
      {"R31", {F::kDiskFull, F::kStagedCorrupt, F::kStateRot}},
      {"R41 R42", {F::kChangeMasters}},
      {"N27", {JFS_SIM_NETWORK_FAULTS, F::kPause}},
      {"N30 M01", {F::kClockStep}},
      {"D07 D10", {F::kDataServerCrash, F::kNetReset}},
      {"D08", {F::kDataServerCrash}},
      {"D13", {F::kStoreOutage, F::kStoreLate, F::kStoreLost}},
      {"D30 D40", {F::kDataServerCrash, F::kDataServerAbsent}},
      {"D32", {F::kEmptyMasters}},
      {"D33 D37 D47", {F::kSecondCluster}},
      {"D34", {F::kSecondCluster, F::kLastDisk}},
      {"B01", {F::kDataDiskRot}},
  };
  for (const auto& [names, faults] : table) {
    if (names.find(name) != std::string_view::npos) return faults;
  }
  return {};
}

Mutant MakeMutant(PlantedBug bug, std::string_view enumerator, std::string_view description) {
  const std::string_view name = bug == PlantedBug::kCanary ? "canary" : enumerator.substr(1, 3);
  Mutant mutant{bug, name, description, FaultsThatExpose(name)};
  for (const auto& [tier, names] : kBugsOfTier) {
    if (names.find(name) != std::string_view::npos) mutant.tier = tier;
  }
  return mutant;
}

}  // namespace

const std::vector<Mutant>& Mutants() {
#define JFS_MUTANT(name, description) MakeMutant(PlantedBug::name, #name, description),
  static const auto& mutants = *new std::vector<Mutant>{JFS_PLANTED_BUGS(JFS_MUTANT)};
#undef JFS_MUTANT
  return mutants;
}

absl::Status SetTier(Tier tier, RunOptions* run) {
  if (tier == Tier::kOts || tier == Tier::kJournal) run->backend = Backend::kOts;
  if (tier > Tier::kMixed) run->part = tier;
  if (tier != Tier::kMixed) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(run->released, FindReleasedMaster());
  return absl::OkStatus();
}

Tier TierOf(const RunOptions& run) {
  if (run.released != nullptr) return Tier::kMixed;
  return run.part.value_or(run.backend == Backend::kOts ? Tier::kOts : Tier::kCluster);
}

std::optional<Tier> FindTier(std::string_view name) {
  for (size_t i = 0; i < kTierNames.size(); ++i) {
    if (kTierNames[i] == name) return static_cast<Tier>(i);
  }
  return std::nullopt;
}

absl::StatusOr<const Mutant*> FindMutant(std::string_view name) {
  for (const Mutant& mutant : Mutants()) {
    if (mutant.name == name) return &mutant;
  }
  return absl::NotFoundError(Concat("there is no planted bug '", name,
                                    "'; docs/internals/simulator/planted-bugs.md lists them"));
}

std::string_view NameOf(PlantedBugs bugs) {
  for (const Mutant& mutant : Mutants()) {
    if (bugs.Has(mutant.bug)) return mutant.name;
  }
  return "";
}

}  // namespace jfs::sim
