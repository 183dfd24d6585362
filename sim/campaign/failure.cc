#include "sim/campaign/failure.h"

#include "core/base/concat.h"
#include "sim/campaign/mutant_list.h"

namespace jfs::sim {

void EncodeFailure(const std::optional<Failure>& failure, Encoder* out) {
  out->Bool(failure.has_value());
  if (!failure) return;
  out->Bytes(FormatRecipe(failure->recipe));
  out->Bytes(failure->violation.oracle);
  out->Bytes(failure->violation.text);
}

std::optional<Failure> DecodeFailure(Decoder* in) {
  if (!in->Bool()) return std::nullopt;
  Failure failure = {ParseRecipe(in->Bytes()).value()};
  failure.violation.oracle = in->Bytes();
  failure.violation.text = in->Bytes();
  return failure;
}

std::string FormatReplay(const char* program, const RunOptions& run, const Recipe& recipe) {
  std::string command = Concat(run.released != nullptr ? "nssim_mixed --mixed" : program,
                               " --seed ", FormatRecipe(recipe), " --trace");
  if (run.part) command += Concat(" --tier ", NameOf(*run.part));
  if (!run.part && run.backend == Backend::kOts) command += " --backend ots";
  // A planted bug would choose its own tier.
  const absl::StatusOr<const Mutant*> planted = FindMutant(NameOf(run.bugs));
  if (planted.ok() && (*planted)->tier > Tier::kCluster && TierOf(run) == Tier::kCluster) {
    command += " --backend raft";
  }
  const FaultSet off = FaultSet::All().Without(run.allowed);
  if (!off.empty()) command += Concat(" --without \"", off.ToString(), "\"");
  if (!NameOf(run.bugs).empty()) command += Concat(" --plant ", NameOf(run.bugs));
  if (!run.core_checks) command += " --core-checks-off";
  if (run.destroy_unformed) command += " --destroy-unformed";
  return command;
}

}  // namespace jfs::sim
