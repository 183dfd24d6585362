#include "sim/campaign/raft_campaign.h"

#include <algorithm>
#include <chrono>
#include <ostream>

#include "absl/strings/str_format.h"

#include "sim/campaign/failure.h"
#include "sim/campaign/fork_pool.h"
#include "sim/campaign/scenario.h"
#include "sim/campaign/stopwatch.h"
#include "sim/raft_tier/search.h"

namespace jfs::sim {
namespace {

constexpr uint64_t kRunsOfSearch = 100'000;

std::string EncodeSearch(const raft_tier::SearchResult& result) {
  std::string bytes;
  Encoder out(&bytes);
  out.U64(result.runs);
  out.U64(result.abstract_states);
  for (const uint64_t count : result.actions) out.U64(count);
  EncodeFailure(result.failure, &out);
  return bytes;
}

raft_tier::SearchResult DecodeSearch(const std::string& bytes) {
  Decoder in(bytes);
  raft_tier::SearchResult result = {.runs = in.U64(), .abstract_states = in.U64()};
  for (uint64_t& count : result.actions) count = in.U64();
  result.failure = DecodeFailure(&in);
  return result;
}

// Returns whether each verb has occurred.
bool ReportActions(const raft_tier::SearchResult& total, std::ostream& out) {
  out << "\nWhat the runs did:\n";
  for (size_t i = 0; i < raft_tier::kVerbs; ++i) {
    out << absl::StreamFormat("%14d  %s\n", total.actions[i],
                              NameOf(static_cast<raft_tier::Verb>(i)));
  }
  return std::count(total.actions.begin(), total.actions.end(), 0) == 0;
}

}  // namespace

int RunRaftCampaign(const CampaignOptions& options, std::ostream& out) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(options.minutes);
  const auto late = [&] { return options.minutes > 0 && std::chrono::steady_clock::now() > end; };
  const auto first_seed_of = [&](uint64_t task) {
    return options.first_seed + task * kRunsOfSearch;
  };
  const Stopwatch stopwatch;
  raft_tier::SearchResult total;
  uint64_t failed = 0;
  ForkPool pool;
  pool.jobs = options.jobs;
  pool.more = [&] { return !options.stopped() && !late(); };
  pool.work = [&](uint64_t task) {
    const uint64_t first = first_seed_of(task);
    return EncodeSearch(
        raft_tier::Search({.subject = SubjectOf(options.run),
                           .first_seed = first,
                           .runs = std::min(kRunsOfSearch - 1, options.last_seed - first) + 1,
                           .out_of_time = late,
                           .splits = options.splits}));
  };
  pool.done = [&](uint64_t task, const std::optional<std::string>& bytes) {
    out << "from seed " << first_seed_of(task) << ": ";
    if (!bytes) {
      ++total.runs;
      ++failed;
      out << "FAILED: process: the simulator itself crashed" << std::endl;
      return;
    }
    const raft_tier::SearchResult result = DecodeSearch(*bytes);
    total.runs += result.runs;
    for (size_t i = 0; i < raft_tier::kVerbs; ++i) total.actions[i] += result.actions[i];
    out << result.runs << " runs, " << result.abstract_states << " abstract states" << std::endl;
    if (!result.failure) return;
    ++failed;
    const auto& [recipe, violation] = *result.failure;
    out << "FAILED: " << violation.oracle << ": " << violation.text
        << "\n  replay: " << FormatReplay("nssim raft", options.run, recipe) << std::endl;
  };
  pool.Run((options.last_seed - options.first_seed) / kRunsOfSearch + 1);
  const bool lacking = !ReportActions(total, out) && total.runs >= kRunsOfSearch;
  if (lacking) out << "a campaign of this size must do everything\n";
  out << absl::StreamFormat("\n%.0f runs in a CPU second\n%d passed, %d failed\n",
                            static_cast<double>(total.runs) / stopwatch.seconds(),
                            total.runs - failed, failed);
  return failed == 0 && !lacking ? 0 : 1;
}

}  // namespace jfs::sim
