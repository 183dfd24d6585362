#include "server/master/status/status_publisher.h"

#include <string>
#include <vector>

#include "core/base/concat.h"
#include "core/node/startup/startup.h"
#include "server/master/rpc/node_client.h"
#include "server/master/status/status_overview.h"
#include "server/master/status/status_page.h"
#include "spdlog/spdlog.h"

namespace jfs::master {

MirrorFacts StatusPublisher::WithTimeLeft(MirrorFacts facts) const {
  const ns::RecoveryRecord& recovery = facts.mirror.recovery;
  if (recovery.state == ns::RecoveryState::kLoading) {
    // Rows by the percent: as many of them come for each of what is left as for each so far.
    const uint64_t percent = ns::RecoveryPercent(recovery);
    if (percent > 0) facts.time_left = loading_.TimeFor(recovery.rows * (100 - percent) / percent);
  } else if (const uint64_t left = WorkOf(facts).left; left > 0) {
    facts.time_left = mirroring_.TimeFor(left);
  }
  return facts;
}

// The node refuses wrong names only after the recovery mode, but people look at the tree before.
void StatusPublisher::CheckRecoveredNames(const StatusSources& sources) {
  if (sources.mirror->mirror.recovery.state != ns::RecoveryState::kFinished ||
      sources.state == nullptr || std::exchange(recovered_names_checked_, true)) {
    return;
  }
  std::vector<std::string> names;
  for (const NamespaceConfig& ns : sources.config.namespaces) names.push_back(ns.name);
  const absl::Status named = node::CheckNamespaceNames(*sources.state, names);
  if (!named.ok()) spdlog::error(Concat("after the recovery: ", MessageOf(named)));
}

void StatusPublisher::Publish(Micros now, StatusSources sources, WriteTimes* writes,
                              std::optional<uint64_t> free_bytes) {
  loading_.Note(now, sources.mirror->mirror.recovery.rows);
  // A mirror that keeps up shows the pace of the clients, and not its own.
  if (const MirrorWork work = WorkOf(*sources.mirror); work.left > 0) {
    mirroring_.Note(now, work.done);
  } else {
    mirroring_ = Pace();
  }
  CheckRecoveredNames(sources);
  LastHour::Sample sample = TakeSample(sources);
  sample.free_on_master = free_bytes;
  last_hour_.Note(now, sample, writes);
  sources.writes = writes;
  sources.plots = last_hour_.plots();
  if (sources.state != nullptr) {
    for (const ns::Namespace::NamespaceInfo& info : sources.state->namespaces()) {
      if (InSafeMode(*sources.state, info.id)) sources.in_safe_mode.push_back(info.name);
    }
  }
  sink_(DescribeStatus(sources));
}

}  // namespace jfs::master
