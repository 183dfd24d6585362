#include "sim/oracle/violation.h"

#include "absl/strings/str_cat.h"

#include "core/base/check.h"

namespace jfs::sim {

void InstallCheckHandler() {
  SetCheckFailureHandler([](const CheckFailure& failure) {
    throw CheckFailed{absl::StrCat(failure.file, ":", failure.line, ": ", failure.message)};
  });
}

std::optional<Violation> CatchViolation(absl::FunctionRef<void()> run) {
  try {
    run();
  } catch (const Violation& violation) {
    return violation;
  } catch (const CheckFailed& failed) {
    return Violation{"check", failed.text};
  }
  return std::nullopt;
}

}  // namespace jfs::sim
