#ifndef SIM_ORACLE_VIOLATION_H_
#define SIM_ORACLE_VIOLATION_H_

#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"

#include "core/base/concat.h"
#include "core/base/identity.h"
#include "sim/world/recipe.h"

namespace jfs::sim {

// A broken promise that an oracle has seen. It is thrown, so the run ends at the step that broke
// the promise.
struct Violation {
  std::string
      oracle;  // a fixed name, for example "election-safety" (docs/internals/simulator/README.md)
  std::string text;
};

[[noreturn]] inline void Violate(std::string oracle, std::string text) {
  throw Violation{std::move(oracle), std::move(text)};
}

// Violates with a text that begins with the master's name.
template <typename... Words>
[[noreturn]] void Blame(const char* oracle, NodeId master, const Words&... words) {
  Violate(oracle, Concat("n", master.value, " ", words...));
}

// A run that has failed.
struct Failure {
  Recipe recipe;
  Violation violation;
};

// Thrown by a failed CHECK while a simulation runs (InstallCheckHandler).
struct CheckFailed {
  std::string text;
};
// From now on a failed CHECK throws CheckFailed instead of ending this program.
void InstallCheckHandler();

// Calls `run`, and returns what it has violated. A failed CHECK violates the oracle "check".
std::optional<Violation> CatchViolation(absl::FunctionRef<void()> run);

}  // namespace jfs::sim

#endif  // SIM_ORACLE_VIOLATION_H_
