#include "sim/campaign/one_run.h"

#include <ostream>

#include "absl/strings/str_format.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "sim/campaign/stopwatch.h"
#include "sim/campaign/text_file.h"
#include "sim/explain/page.h"
#include "sim/run/run.h"

namespace jfs::sim {
namespace {

constexpr size_t kDetailsOnPage = 90;

std::optional<Violation> ReportRun(const Scenario& scenario, bool trace, std::ostream& out) {
  if (scenario.script) {
    Timeline timeline(SIZE_MAX);
    std::optional<Violation> violation = PlayScenario(scenario, trace ? &timeline : nullptr);
    for (const auto& row : timeline.ListRows()) out << FormatTraceLine(row.at, row.lane, row.text);
    out << SummarizeScenario(scenario) << "\n";
    return violation;
  }
  const RunResult result = RunSeed(scenario.options, trace ? &out : nullptr);
  // Not every tier counts these.
  const std::string counts = result.acknowledged + result.mutations == 0
                                 ? ""
                                 : absl::StrFormat(", %d operations acknowledged, %d mutations",
                                                   result.acknowledged, result.mutations);
  out << absl::StreamFormat("seed %d: event hash %016x, %d events, %.3f virtual seconds%s\n  %s\n",
                            scenario.options.seed, result.fingerprint, result.events,
                            static_cast<double>(result.virtual_time.value) / 1e6, counts,
                            result.config);
  if (result.violation) {
    out << "  " << result.schedule.CountFaults() << " faults struck, clients made "
        << result.schedule.CountCalls() << " calls\n";
  }
  return result.violation;
}

absl::Status ShrinkToFile(Scenario* scenario, const Explanation& how, std::ostream& out) {
  // Find out now, and not in two minutes, if the file cannot be written.
  JFS_RETURN_IF_ERROR(WriteText(how.shrunk_file, FormatScenario(*scenario)));
  out << "shrinking for up to " << how.shrink_seconds << " s; Ctrl-C keeps what is reached"
      << std::endl;
  const Stopwatch stopwatch;
  *scenario = ShrinkScenario(
      *scenario, [&] { return how.stopped() || stopwatch.seconds() > how.shrink_seconds; });
  out << absl::StreamFormat("after %.1f s: %s\n", stopwatch.seconds(),
                            SummarizeScenario(*scenario));
  return WriteText(how.shrunk_file, FormatScenario(*scenario));
}

absl::Status DrawToFile(const Scenario& scenario, const std::string& file) {
  Timeline timeline(kDetailsOnPage);
  const Violation violation = PlayScenario(scenario, &timeline).value_or(Violation());
  return WriteText(file,
                   RenderPage({.summary = SummarizeScenario(scenario),
                               .oracle = violation.oracle,
                               .violation = violation.text,
                               .replay = "# Save this as FILE, then: nssim play FILE --trace\n" +
                                         FormatScenario(scenario)},
                              timeline));
}

}  // namespace

absl::StatusOr<int> ExplainRun(Scenario scenario, const Explanation& how, std::ostream& out) {
  const std::optional<Violation> violation = ReportRun(scenario, how.trace, out);
  if (violation) {
    out << "FAILED: " << violation->oracle << ": " << violation->text << std::endl;
    scenario.violates = violation->oracle;
    if (!how.shrunk_file.empty()) JFS_RETURN_IF_ERROR(ShrinkToFile(&scenario, how, out));
  } else if (!how.shrunk_file.empty()) {
    out << "the run passes, so there is nothing to shrink\n";
  }
  if (!how.page_file.empty()) JFS_RETURN_IF_ERROR(DrawToFile(scenario, how.page_file));
  out << (violation ? "0 passed, 1 failed" : "1 passed, 0 failed") << std::endl;
  return violation ? 1 : 0;
}

absl::StatusOr<Scenario> ReadScenario(const std::string& file) {
  JFS_ASSIGN_OR_RETURN(const std::string text, ReadText(file));
  absl::StatusOr<Scenario> scenario = ParseScenario(text);
  if (scenario.ok()) return scenario;
  return absl::InvalidArgumentError(
      Concat(file, ": ", scenario.status().message(),
             " (docs/internals/simulator/failing-runs.md describes scenarios)"));
}

absl::StatusOr<int> CheckScenarioFiles(const std::vector<std::string>& files, std::ostream& out) {
  size_t failed = 0;
  for (const std::string& file : files) {
    JFS_ASSIGN_OR_RETURN(const Scenario scenario, ReadScenario(file));
    const std::string wrong = CheckScenario(scenario);
    if (wrong.empty()) continue;
    ++failed;
    out << file << " FAILED: " << wrong << std::endl;
  }
  out << files.size() - failed << " passed, " << failed << " failed" << std::endl;
  return failed == 0 ? 0 : 1;
}

}  // namespace jfs::sim
