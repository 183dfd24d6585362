#include "sim/campaign/ledger.h"

#include <algorithm>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "sim/campaign/fault_matrix.h"
#include "sim/campaign/mutant_list.h"
#include "sim/explain/page.h"

namespace jfs::sim {
namespace {

constexpr char kLedgerHead[] = R"(<!doctype html><html lang="en"><meta charset="utf-8">
<title>Simulator campaign</title><style>
:root { color-scheme: light dark }
body { margin: 20px; font: 14px/1.4 sans-serif }
table { border-collapse: collapse }
th, td { border: 1px solid #8886; padding: 2px 4px; text-align: left }
th span { writing-mode: vertical-rl }
.number { text-align: right }
.bad { background: #e5484d66 }
</style><h1>Simulator campaign</h1>
)";

bool ParseLedgerRecord(const std::vector<std::string>& fields, Ledger* ledger) {
  const auto is = [&](const char* kind, size_t size) {
    return fields[0] == kind && fields.size() == size;
  };
  const auto number = [&](size_t i, uint64_t* out) { return absl::SimpleAtoi(fields[i], out); };
  if (is("next", 2)) return number(1, &ledger->next_seed);
  if (is("met", 4)) return ledger->overlaps.insert({fields[1], fields[2], fields[3]}).second;

  const std::optional<Tier> tier = fields.size() > 1 ? FindTier(fields[1]) : std::nullopt;
  if (!tier.has_value()) return false;
  Ledger::TierTotals& totals = ledger->tiers[*tier];
  if (is("reached", 3)) return totals.reached.insert(fields[2]).second;
  if (is("tier", 5))
    return number(2, &totals.runs) && number(3, &totals.failed) && number(4, &totals.run_micros);

  if (!is("open", 6) && !is("gone", 6)) return false;
  Ledger::Group group{.tier = *tier, .violation = {fields[4], ""}, .open = fields[0] == "open"};
  return number(2, &group.seed) && number(3, &group.count) &&
         absl::CUnescape(fields[5], &group.violation.text) &&
         ledger->groups.emplace(NameGroup(*tier, group.violation), group).second;
}

std::string RenderGroups(const Ledger& ledger) {
  if (ledger.groups.empty()) return "<p>No run has failed.</p>\n";
  std::string html = "<table><tr><th>group<th>state<th>runs<th>seed<th>violation\n";
  for (const auto& [name, group] : ledger.groups) {
    html += absl::StrFormat(
        "<tr><td><a href=\"%1$s.html\">%1$s</a>%2$s<td class=number>%3$d"
        "<td><a href=\"%1$s.txt\">%4$d</a><td>%5$s\n",
        name, group.open ? "<td class=bad>open" : "<td>gone", group.count, group.seed,
        EscapeHtml(group.violation.oracle + ": " + group.violation.text));
  }
  return html + "</table>\n";
}

std::string RenderTiers(const Ledger& ledger) {
  std::string html = "<table><tr><th>tier<th>runs<th>failed<th>seconds<th>situations reached\n";
  for (const auto& [tier, totals] : ledger.tiers) {
    html += Concat("<tr><td>", NameOf(tier));
    for (const uint64_t number :
         {totals.runs, totals.failed, totals.run_micros / kSecond, uint64_t{totals.reached.size()}})
      html += Concat("<td class=number>", number);
  }
  return html + "</table>\n";
}

}  // namespace

bool Ledger::AddRound(Tier tier, const CampaignResult& round) {
  TierTotals& totals = tiers[tier];
  const uint64_t runs = round.passed + round.failures.size();
  next_seed += runs;
  totals.runs += runs;
  totals.failed += round.failures.size();
  totals.run_micros += round.run_micros;

  const size_t known = totals.reached.size() + overlaps.size();
  const Probes& probes = round.probes;
  for (size_t i = 0; i < kProbeTexts.size(); ++i) {
    if (probes.counts()[i] > 0) totals.reached.emplace(kProbeTexts[i]);
  }
  totals.reached.insert(probes.pairs().begin(), probes.pairs().end());
  overlaps.insert(probes.overlaps().begin(), probes.overlaps().end());
  return totals.reached.size() + overlaps.size() > known;
}

bool Ledger::AddFailure(Tier tier, const Failure& failure) {
  Group& group = groups[NameGroup(tier, failure.violation)];
  ++group.count;
  if (group.open) return false;
  group = {tier, failure.recipe.seed, failure.violation, group.count, /*open=*/true};
  return true;
}

uint64_t Ledger::CountOpenGroups() const {
  return std::ranges::count_if(groups, [](const auto& one) { return one.second.open; });
}

std::vector<std::string> Ledger::ListUnreachedLimits() const {
  std::vector<std::string> limits(kProbeTexts.end() - std::ssize(kKnobs), kProbeTexts.end());
  for (const auto& tier : tiers)
    std::erase_if(limits,
                  [&](const std::string& one) { return tier.second.reached.contains(one); });
  return limits;
}

std::string NameGroup(Tier tier, const Violation& violation) {
  // The operator tier appends its procedures in parentheses.
  const std::string text = violation.text.substr(
      0, tier == Tier::kOperator ? violation.text.rfind(" (") : std::string::npos);
  std::string kind = violation.oracle;
  // Words with digits or slashes are numbers, names of servers, and paths.
  for (const absl::string_view word : absl::StrSplit(text, ' ')) {
    if (word.find_first_of("0123456789/") == absl::string_view::npos) kind += std::string(word);
  }
  return absl::StrFormat("%s-%08x", NameOf(tier), static_cast<uint32_t>(Hash64(kind)));
}

std::string FormatLedger(const Ledger& ledger) {
  std::string text;
  const auto add = [&](const char* kind, const auto&... fields) {
    text += Concat(kind, Concat("\t", fields)..., "\n");
  };
  add("next", ledger.next_seed);
  for (const auto& [name, group] : ledger.groups) {
    add(group.open ? "open" : "gone", NameOf(group.tier), group.seed, group.count,
        group.violation.oracle, absl::CEscape(group.violation.text));
  }
  for (const auto& [tier, totals] : ledger.tiers) {
    add("tier", NameOf(tier), totals.runs, totals.failed, totals.run_micros);
    for (const std::string& situation : totals.reached) add("reached", NameOf(tier), situation);
  }
  for (const auto& [activity, fault, mirror] : ledger.overlaps) add("met", activity, fault, mirror);
  return text;
}

absl::StatusOr<Ledger> ParseLedger(std::string_view text) {
  Ledger ledger;
  int number = 0;
  for (const absl::string_view line : absl::StrSplit(std::string(text), '\n')) {
    ++number;
    if (!line.empty() && !ParseLedgerRecord(absl::StrSplit(line, '\t'), &ledger))
      return absl::InvalidArgumentError(Concat("line ", number, " is no record of a campaign"));
  }
  return ledger;
}

std::string RenderLedger(const Ledger& ledger) {
  return Concat(kLedgerHead, "<h2>Failures</h2>\n", RenderGroups(ledger), "<h2>Tiers</h2>\n",
                RenderTiers(ledger), "<h2>Procedures and features under faults</h2>\n",
                FaultMatrix(ledger.overlaps).ToHtml());
}

}  // namespace jfs::sim
