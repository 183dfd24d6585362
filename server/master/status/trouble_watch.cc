#include "server/master/status/trouble_watch.h"

#include <iterator>

#include "spdlog/spdlog.h"

namespace jfs::master {
namespace {

using Counts = TroubleWatch::Counts;

struct Kind {
  uint64_t Counts::* count;
  size_t seconds;  // of a minute, with an event. More than one, where a single stall is normal
  const char *label, *text;
};
constexpr Kind kAll[] = {
    {&Counts::slow_log_writes, 5, "disk", "its disk is slow"},
    {&Counts::slow_steps, 5, "event_loop", "its event loop is slow: check CPU and disk"},
    {&Counts::slow_writes, 10, "writes", "writes keep taking more than half a second"},
    {&Counts::kms_failures, 1, "kms", "requests to the KMS fail"},
    {&Counts::group_failures, 1, "groups", "lookups of groups fail or time out: see its log"},
    {&Counts::policy_failures, 5, "policies",
     "Ranger's policies are missing, outdated or not fully supported, which can lock users out: "
     "see 'nameraft policy status'"},
    {&Counts::dropped_audit_lines, 1, "audit_log", "its audit log drops lines"},
};

}  // namespace

bool TroubleWatch::Has(size_t kind) const {
  static_assert(std::size(kAll) == kKinds);
  return seconds_[kind].count() >= kAll[kind].seconds;
}

void TroubleWatch::Note(const Counts& counts) {
  for (size_t kind = 0; kind < kKinds; ++kind) {
    const bool before = Has(kind);
    seconds_[kind] <<= 1;
    seconds_[kind][0] = counts.*kAll[kind].count != last_.*kAll[kind].count;
    if (Has(kind) && !before) spdlog::warn("this master has trouble: {}", kAll[kind].text);
  }
  last_ = counts;
}

std::vector<std::string> TroubleWatch::List() const {
  std::vector<std::string> texts;
  for (size_t kind = 0; kind < kKinds; ++kind) {
    if (Has(kind)) texts.emplace_back(kAll[kind].text);
  }
  return texts;
}

void TroubleWatch::Measure(net::StatusSnapshot* out) const {
  for (size_t kind = 0; kind < kKinds; ++kind) {
    net::Gauge(out, "jfs_trouble",
               "1 if this master, or something that it depends on, has kept failing or being slow "
               "in the last minute.",
               Has(kind) ? 1 : 0, {{"kind", kAll[kind].label}});
  }
}

}  // namespace jfs::master
