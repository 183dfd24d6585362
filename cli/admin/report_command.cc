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

int Report(const ServiceFlags& flags, bool as_jindo) {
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
      rpc::IpcClient client(OptionsForAsking(flags, address, kAskTimeout));
      facts.dead_objects = CountDeadObjects(&client);
      facts.unreachable = TryDataServers(*facts.cluster);
    }
  }
  std::cout << (flags.json ? FormatReportJson(facts)
                : as_jindo ? FormatReport(facts)
                           : FormatStatus(facts));
  return WhyNotReady(facts).empty() ? 0 : 1;
}

}  // namespace jfs::cli
