#include "sim/world/fault.h"

#include <array>

#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::sim {
namespace {

constexpr std::array<std::string_view, kFaultKinds> kNames = {
    "net-drop",      "net-reset",      "net-duplicate",  "net-reorder",
    "net-clog",      "net-partition",  "net-half-open",  "net-corrupt",
    "crash",         "send-crash",     "pause",          "drain",
    "transfer",      "disk-torn",      "disk-slow",      "disk-hang",
    "disk-error",    "disk-full",      "lying-sync",     "misdirect",
    "rot",           "lost-rename",    "disk-lost",      "state-loss",
    "install-crash", "staged-corrupt", "clock-rate",     "clock-step",
    "ots-outage",    "ots-throttle",   "ots-error",      "ots-late",
    "ots-lost",      "ots-partial",    "data-crash",     "store-outage",
    "store-late",    "store-lost",     "store-rot",      "state-rot",
    "old-copy",      "last-disk",      "data-silent",    "data-absent",
    "data-disk",     "data-rot",       "empty-masters",  "second-cluster",
    "call-pause",    "data-pause",     "state-error",    "state-slow",
    "ots-slow",      "no-thread",      "ots-denied",     "ots-garbled",
    "store-error",   "store-unfit",    "change-masters", "leader-gone",
    "knob",          "master-absent",  "store-full"};

}  // namespace

std::string_view FaultName(FaultKind kind) { return kNames[static_cast<size_t>(kind)]; }

std::optional<FaultKind> FaultByName(std::string_view name) {
  for (int i = 0; i < kFaultKinds; ++i) {
    if (kNames[static_cast<size_t>(i)] == name) return static_cast<FaultKind>(i);
  }
  return std::nullopt;
}

std::string FaultSet::ToString() const {
  std::string text;
  for (int i = 0; i < kFaultKinds; ++i) {
    if (!Has(static_cast<FaultKind>(i))) continue;
    if (!text.empty()) text += ' ';
    text += kNames[static_cast<size_t>(i)];
  }
  return text;
}

absl::StatusOr<FaultSet> ParseFaults(const std::string& text) {
  FaultSet faults;
  for (const auto name : absl::StrSplit(text, absl::ByAnyChar(" ,"), absl::SkipEmpty())) {
    const std::optional<FaultKind> kind = FaultByName(ToStd(name));
    if (!kind.has_value()) {
      return absl::InvalidArgumentError(
          Concat("there is no fault '", name, "'; the faults are: ", FaultSet::All().ToString()));
    }
    faults.Add(*kind);
  }
  return faults;
}

}  // namespace jfs::sim
