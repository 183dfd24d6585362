#include <iostream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/admin/ask_masters.h"
#include "cli/admin/cluster_report.h"
#include "cli/admin/jfs_commands.h"
#include "cli/common/complain.h"
#include "core/base/concat.h"
#include "net/event_loop.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kReport = "report";
// Probes call this command, so it must not take long.
constexpr Duration kCountingTime = 2 * kSecond;

// Counts the dead objects, page after page. Returns nothing if the leader does not answer.
std::optional<DeadObjects> CountDeadObjects(const ServiceFlags& flags,
                                            const net::HostPort& leader) {
  const Micros deadline = net::EventLoop::Now() + kCountingTime;
  DeadObjects out;
  ::jfs::jindo::CountDeadObjectsRequestProto request;
  while (true) {
    const auto page = AskOne<::jfs::jindo::CountDeadObjectsResponseProto>(
        flags, leader, "countDeadObjects", request, kAskTimeout);
    if (!page.response.has_value()) return std::nullopt;
    out.objects += page.response->objects();
    out.bytes += page.response->bytes();
    out.oldest = page.response->oldest();
    out.snapshots = page.response->snapshots();
    out.snapshot_bytes = page.response->snapshotbytes();
    out.all = !page.response->has_next();
    if (out.all || net::EventLoop::Now() > deadline) return out;
    request.set_startafter(page.response->next());
  }
}

// Returns why no data server can be reached from here, as in ReportFacts.
std::string TryDataServers(const ClusterReport& cluster) {
  const Micros deadline = net::EventLoop::Now() + kAskTimeout;
  std::string trouble;
  for (const auto& server : cluster.dataservers()) {
    if (!server.alive() || !server.ready()) continue;
    const net::HostPort address{.host = server.address(),
                                .port = static_cast<uint16_t>(server.dataport())};
    const absl::Status reached = net::Connect(address, kSecond).status();
    if (reached.ok()) return "";
    trouble = MessageOf(reached);
    if (net::EventLoop::Now() > deadline) break;
  }
  return trouble;
}

}  // namespace

int Report(const ServiceFlags& flags) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kReport, service.status(), kUsageError);
  const std::vector<StatusAnswer> answers = AskStatus(flags, *service);
  ReportFacts facts{.masters = ViewOf(answers)};
  const MasterLine* const leader = LeaderOf(facts.masters);
  if (leader != nullptr) {
    const net::HostPort address = ClientAddressOf(answers, leader->node);
    facts.leader_address = address.ToString();
    auto cluster = AskOne<ClusterReport>(flags, address, "clusterReport",
                                         ::jfs::jindo::ClusterReportRequestProto(), kAskTimeout);
    facts.cluster = std::move(cluster.response);
    facts.trouble = std::move(cluster.trouble);
    if (facts.cluster.has_value()) {
      facts.dead_objects = CountDeadObjects(flags, address);
      facts.unreachable = TryDataServers(*facts.cluster);
    }
  }
  std::cout << (flags.json ? FormatReportJson(facts) : FormatReport(facts));
  return WhyNotReady(facts).empty() ? 0 : 1;
}

}  // namespace jfs::cli
