#include "sim/campaign/splitter.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <optional>

#include "core/base/check.h"

namespace jfs::sim {
namespace {

// A probe is rare while less than one run in so many has hit it.
constexpr uint64_t kRareOneIn = 8;
constexpr uint64_t kBranchesAtOnce = 4;

int AwaitStatus(pid_t child) {
  int status = 0;
  while (waitpid(child, &status, 0) < 0) CHECK_EQ(errno, EINTR);
  return status;
}

}  // namespace

bool Splitter::IsRare(Probe probe) const {
  // At least half of the time is for new seeds.
  return branches_ < runs_ && (reached_[static_cast<size_t>(probe)] + 1) * kRareOneIn < runs_;
}

RunResult Splitter::Run(RunOptions* options) {
  ++runs_;
  bool in_branch = false;
  std::optional<Branch> failed;
  int status = 0;  // of the last branch
  RunHooks hooks;
  hooks.on_first_hit = [&](Probe probe, uint64_t at) -> std::optional<uint64_t> {
    uint64_t& reached = reached_[static_cast<size_t>(probe)];
    ++reached;
    if (in_branch || !IsRare(probe)) return std::nullopt;
    for (uint64_t i = 0; i < kBranchesAtOnce && !failed; ++i) {
      const uint64_t salt = ++branches_;
      ++reached;
      const pid_t child = fork();
      CHECK_GE(child, 0) << "cannot fork";
      in_branch = child == 0;
      if (in_branch) return salt;
      status = AwaitStatus(child);
      if (status != 0) failed = {at, salt};
    }
    return std::nullopt;
  };
  RunResult result = RunSeed(*options, nullptr, hooks);
  if (in_branch) _exit(result.violation ? 1 : 0);
  if (result.violation || !failed) return result;
  options->branches = {*failed};
  if (WIFSIGNALED(status)) return {Violation{"process", "the simulator crashed in a branch"}};
  // This also proves that the recipe makes the run again.
  result = RunSeed(*options, nullptr);
  if (!result.violation)
    result.violation = Violation{"process", "a branch has failed, but its recipe passes"};
  return result;
}

}  // namespace jfs::sim
