#include "cli/admin/jfs_commands.h"

#include <algorithm>
#include <chrono>
#include <iostream>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include "cli/admin/ask_masters.h"
#include "cli/admin/cluster_report.h"
#include "cli/admin/cluster_view.h"
#include "cli/admin/object_hold.h"
#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "core/base/concat.h"
#include "core/ns/api/request.h"
#include "net/event_loop.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/socket.h"
#include "server/master/config/namespace_names.h"

namespace jfs::cli {
namespace {

using net::EventLoop;
using net::HostPort;
using rpc::IpcClient;

// Returns the URIs of the volumes that this cluster does not own, with a blank before each. Volumes
// that no data server uses cannot be claimed, so they count only if there are no others.
std::string ListUnownedVolumes(const ClusterReport& report) {
  const auto is_used = [](const ClusterReport::Volume& volume) { return volume.servers() > 0; };
  const bool any_used = std::any_of(report.volumes().begin(), report.volumes().end(), is_used);
  std::string out = report.superseded() && report.volumes().empty() ? " its namespace" : "";
  for (const ClusterReport::Volume& volume : report.volumes()) {
    if ((volume.role() != ::jfs::jindo::ROLE_OWNER || report.superseded()) &&
        (is_used(volume) || !any_used)) {
      out += Concat(" ", volume.uri());
    }
  }
  return out;
}

// A data server reads the owner markers every 5 s, and reports every 2 s. So just after a restore
// or another cluster's claim, the masters still show the old role. Returns the first report with a
// volume that is not owned, or one that is recent enough.
Result<ClusterReport> GetSettledReport(IpcClient* client) {
  const Micros settled = EventLoop::Now() + 10 * kSecond;
  for (bool first = true;; first = false) {
    Result<ClusterReport> report = GetClusterReport(client);
    if (!report.ok() || report->volumes().empty() || !ListUnownedVolumes(*report).empty() ||
        EventLoop::Now() >= settled) {
      return report;
    }
    if (first)
      std::cout << "Waiting 10 s for the data servers to read the owner again." << std::endl;
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
}

// Repeats the claim until the data servers have carried it out. A new leader does not know of it,
// and just after a start no data server may have read the markers.
Result<void> ClaimAndWait(IpcClient* client, Duration timeout) {
  const Micros deadline = EventLoop::Now() + timeout;
  while (true) {
    const Result<void> result = client::CheckResponse(
        client->Call(rpc::kJindoProtocol, "claimStore", ::jfs::jindo::ClaimStoreRequestProto()));
    if (!result.ok() && result.failure().exception_class != "java.io.IOException") return result;
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    JFS_ASSIGN_OR_FAIL(const ClusterReport report, GetClusterReport(client));
    const std::string unowned = ListUnownedVolumes(report);
    if (unowned.empty()) return {};
    if (EventLoop::Now() < deadline) continue;
    JFS_RETURN_IF_FAILED(result);
    return Failure{.message = Concat(
                       "no data server has claimed", unowned,
                       " yet, and that claim lapses in a few seconds. Any other store stays "
                       "claimed. See nameraft status, and try "
                       "again. The claim needs room in the store, and with namespace.mirror.wait a "
                       "mirror that advances")};
  }
}

JsonValue HashesAsJson(const std::vector<HashAnswer>& answers, HashVerdict verdict) {
  JsonValue masters = JsonValue::array();
  for (const auto& [address, response, trouble] : answers) {
    masters.push_back(
        response.has_value()
            ? JsonValue{{"address", address},
                        {"applied", response->appliedindex()},
                        {"hash", Concat(absl::Hex(response->statehash(), absl::kZeroPad16))}}
            : JsonValue{{"address", address}, {"error", trouble}});
  }
  return {{"equal", verdict == HashVerdict::kEqual},
          {"diverged", verdict == HashVerdict::kDiverged},
          {"masters", masters}};
}

}  // namespace

int MetaStatus(const ServiceFlags& flags, const MetaStatusOptions& options) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail("metaStatus", service.status(), kUsageError);
  const std::vector<StatusAnswer> answers = AskStatus(flags, *service);
  const std::vector<MasterLine> lines = ViewOf(answers);
  if (flags.json) {
    std::cout << FormatMastersJson(lines) << '\n';
  } else {
    for (const MasterLine& line : lines)
      std::cout << FormatMasterLine(line, options.detail) << '\n';
  }
  if (options.explain && !flags.json) std::cout << ExplainMirror(lines) << '\n';
  if (options.detail) {
    for (const StatusAnswer& answer : answers) {
      if (!answer.response.has_value()) {
        Complain("metaStatus", Concat(answer.client_address, " does not answer: ", answer.trouble));
      }
    }
  }
  return HealthOf(lines);
}

int TransferLeadership(const ServiceFlags& flags, const std::string& address) {
  constexpr std::string_view kCommand = "transferLeadership";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  const std::vector<StatusAnswer> answers = AskStatus(flags, *service);
  const std::vector<MasterLine> lines = ViewOf(answers);
  const MasterLine* const leader = LeaderOf(lines);
  if (leader == nullptr) {
    return Fail(kCommand, "no leader serves now; see nameraft master status --detail");
  }
  if (!address.empty() && leader->address == address) {
    std::cout << address << " is the leader already\n";
    return 0;
  }
  if (!address.empty() && std::none_of(lines.begin(), lines.end(), [&](const MasterLine& line) {
        return line.address == address;
      })) {
    std::string known;
    for (const MasterLine& line : lines) known += " " + line.address;
    return Fail(kCommand, Concat("there is no master ", address, "; the masters are", known));
  }
  const HostPort ask = ClientAddressOf(answers, leader->node);
  ::jfs::jindo::TransferLeadershipRequestProto request;
  if (!address.empty()) request.set_address(address);
  const auto begun = AskOne<::jfs::jindo::TransferLeadershipResponseProto>(
      flags, ask, "transferLeadership", request, kAskTimeout);
  if (!begun.response.has_value()) return Fail(kCommand, begun.trouble);
  const Micros deadline = EventLoop::Now() + 15 * kSecond;
  while (EventLoop::Now() < deadline) {
    const std::vector<MasterLine> now = ViewOf(AskStatus(flags, *service));
    const MasterLine* const leads = LeaderOf(now);
    if (leads != nullptr && leads->node != leader->node &&
        (address.empty() || leads->address == address)) {
      std::cout << leads->address << " leads now\n";
      return 0;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  return Fail(kCommand,
              "leadership has not moved as asked within 15 s; see nameraft master status --detail");
}

int MetaDisable(const ServiceFlags& flags, bool force) {
  constexpr std::string_view kCommand = "metaDisable";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  switch (MirrorStandingOf(ViewOf(AskStatus(flags, *service)))) {
    case MirrorStanding::kNone:
      std::cout << "This cluster has no mirror.\n";
      return 0;
    case MirrorStanding::kUndecided:
      return Fail(
          kCommand,
          "it is not decided yet whether this cluster gets a mirror, so there is none to give up. "
          "Remove namespace.mirror.uri or set ...async.ots.enabled to false on all masters and "
          "restart them");
    case MirrorStanding::kRecovering:
      return Fail(
          kCommand,
          "this cluster is in recovery mode and has no mirror yet. When 'nameraft master status' "
          "says "
          "state=FINISH, set ...recovery.mode to false, leave ...async.ots.enabled false on "
          "all masters, and restart them");
    case MirrorStanding::kKept:
    case MirrorStanding::kNotKnown:
      break;
  }
  constexpr std::string_view kWarning =
      "This gives up the mirror. Its contents stay there, but nothing more is "
      "written to it.\nThe contents of deleted files are no longer kept for it, so a recovery from "
      "it may find them missing.\nIf another cluster was recovered from it, start a data server of "
      "that one first.\nLater, 'nameraft mirror rebuild' can build a new one.";
  if (!force && !Confirm(kCommand, kWarning)) return 1;
  IpcClient client(ClientOptions(flags, service->masters));
  const IpcClient::Result result =
      client.Call(rpc::kJindoProtocol, "disableMirror", ::jfs::jindo::DisableMirrorRequestProto());
  if (const Result<void> call = client::CheckResponse(result); !call.ok()) {
    return Fail(kCommand, call.failure().message);
  }
  std::cout << "The mirror is given up. Remove namespace.mirror.uri or set ...async.ots.enabled to "
               "false in the configuration of "
               "all masters.\nUntil then, each master logs at its start that the setting has no "
               "effect.\n";
  return 0;
}

int ClaimStore(const ServiceFlags& flags, bool force) {
  constexpr std::string_view kCommand = "claimStore";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  IpcClient client(ClientOptions(flags, service->masters));
  const Result<ClusterReport> report = GetSettledReport(&client);
  if (!report.ok()) return Fail(kCommand, report.failure().message);
  const std::string unowned = ListUnownedVolumes(*report);
  if (unowned.empty()) {
    std::cout << (report->volumes().empty() ? "This cluster has no block store yet.\n"
                                            : "This cluster owns its block store already.\n");
    return 0;
  }
  const std::string warning = Concat(
      "This makes this cluster the owner of", unowned,
      ".\nIt will delete the objects that it no longer needs, even if another cluster still needs "
      "them.\nDo this only if every other cluster on this store is gone for good, and never in "
      "a rehearsal.");
  if (!force && !Confirm(kCommand, warning)) return 1;
  if (const Result<void> result = ClaimAndWait(&client, flags.timeout_seconds * kSecond);
      !result.ok()) {
    return Fail(kCommand, result.failure().message);
  }
  std::cout << "This cluster owns its block store now. Next, check the files: nameraft fsck /\n";
  if (report->superseded())
    std::cout << "It takes writes again. Check its mirror: nameraft master status --explain\n";
  return 0;
}

int ReleaseHolds(const ServiceFlags& flags, bool force) {
  constexpr std::string_view kCommand = "releaseHolds";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  constexpr std::string_view kWarning =
      "This ends all holds on the data of deleted files.\nExisting backups, running restores and "
      "the "
      "mirror of a former owner of the store lose that data.";
  if (!force && !Confirm(kCommand, kWarning)) return 1;
  IpcClient client(ClientOptions(flags, service->masters));
  client::IpcChannel channel(&client);
  if (const Result<void> result = HoldObjects(&channel, ns::kAllHolds, 0, {}); !result.ok()) {
    return Fail(kCommand, result.failure().message);
  }
  std::cout << "All holds are released. Take a new backup.\n";
  return 0;
}

int MoveVolume(const ServiceFlags& flags, const std::string& from, const std::string& to) {
  constexpr std::string_view kCommand = "moveVolume";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  ::jfs::jindo::MoveVolumeRequestProto request;
  request.set_fromuri(from);
  request.set_touri(to);
  IpcClient client(ClientOptions(flags, service->masters));
  if (const Result<void> result =
          client::CheckResponse(client.Call(rpc::kJindoProtocol, "moveVolume", request));
      !result.ok()) {
    return Fail(kCommand, result.failure().message);
  }
  std::cout << "The volume is at " << to
            << " now.\nNext, write this URI into the configuration of all data servers, and start "
               "them.\nKeep the old objects until 'nameraft fsck /' says HEALTHY.\n";
  return 0;
}

int RenameNamespace(const ServiceFlags& flags, const std::string& from, const std::string& to) {
  constexpr std::string_view kCommand = "renameNamespace";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  if (const std::string why = master::ExplainUnusableName(to); !why.empty()) {
    return Fail(kCommand, Concat(why, ": choose another name"));
  }
  ::jfs::jindo::RenameNamespaceRequestProto request;
  request.set_from(from);
  request.set_to(to);
  IpcClient client(ClientOptions(flags, service->masters));
  const IpcClient::Result result = client.Call(rpc::kJindoProtocol, "renameNamespace", request);
  if (const Result<void> call = client::CheckResponse(result); !call.ok()) {
    return Fail(kCommand, call.failure().message);
  }
  ::jfs::jindo::RenameNamespaceResponseProto response;
  if (!response.ParseFromString(result.response)) {
    return Fail(kCommand, "the answer of the master cannot be read");
  }
  std::cout << "Namespace " << from << " is called " << to
            << (response.changed() ? " now. Clients go on.\n" : " already. Nothing was changed.\n");
  if (from == to) return 0;
  std::cout
      << "Next, write the new name into jfs.namespaces on all masters, and into all keys "
         "jfs.namespaces."
      << from
      << ".*\nThen restart the masters one after the other, and the data servers. Until then, "
         "the old name leads to the same files.\n";
  return 0;
}

int StateHash(const ServiceFlags& flags, uint64_t wait_seconds) {
  constexpr std::string_view kCommand = "stateHash";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  // The hash covers all rows, so a large state takes some time.
  const Duration timeout = 60 * kSecond;
  const Micros deadline = EventLoop::Now() + wait_seconds * kSecond;
  std::vector<HostPort> masters = service->masters;
  const std::vector<StatusAnswer> statuses = AskStatus(flags, *service);
  if (const StatusAnswer* const newest = NewestOf(statuses);
      newest != nullptr && !OwnFieldOf(*newest->response, "revision").empty()) {
    masters =
        net::ParseAddresses(OwnFieldOf(*newest->response, kClientAddressesField)).value_or(masters);
  }
  while (true) {
    const auto answers = AskAll<::jfs::jindo::StateHashResponseProto>(
        flags, masters, "stateHash", ::jfs::jindo::StateHashRequestProto(),
        std::min(timeout, wait_seconds == 0 ? kAskTimeout : wait_seconds * kSecond));
    const HashVerdict verdict = Compare(answers);
    if (verdict == HashVerdict::kNotComparable && EventLoop::Now() < deadline) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      continue;
    }
    if (flags.json) {
      PrintJson(HashesAsJson(answers, verdict));
      return static_cast<int>(verdict);
    }
    for (const HashAnswer& answer : answers) std::cout << FormatHashAnswer(answer) << '\n';
    switch (verdict) {
      case HashVerdict::kEqual:
        std::cout << "EQUAL\n";
        break;
      case HashVerdict::kNotComparable:
        Complain(kCommand,
                 "not all masters have reported a state at the same entry; --wait SECONDS waits "
                 "until they do");
        break;
      case HashVerdict::kDiverged:
        Complain(kCommand,
                 "DIVERGED: the states of two masters differ at the same entry. Stop all writers, "
                 "keep the meta directories of all masters, and report this");
        break;
    }
    return static_cast<int>(verdict);
  }
}

}  // namespace jfs::cli
