#include <chrono>
#include <iostream>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "cli/admin/ask_masters.h"
#include "cli/admin/cluster_view.h"
#include "cli/admin/jfs_commands.h"
#include "cli/common/complain.h"
#include "core/base/concat.h"
#include "net/event_loop.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::cli {
namespace {

constexpr std::string_view kMetaBackfill = "metaBackfill";
constexpr Duration kLookEvery = 500 * kMillisecond;
constexpr Duration kUnseenTimeout = 10 * kSecond;
constexpr Duration kReportEvery = 10 * kSecond;

std::string TextOf(const MasterLine& line, std::string_view name) {
  const std::string* const text = FieldOf(line, name);
  return text == nullptr ? std::string() : *text;
}

// Returns why a backfill cannot begin, as far as the masters' status shows it.
std::string Objection(const std::vector<MasterLine>& lines) {
  switch (MirrorStandingOf(lines)) {
    case MirrorStanding::kUndecided:
      return "this cluster is being set up, and gets its mirror without a backfill. See nameraft "
             "master status --explain";
    case MirrorStanding::kRecovering:
      return "this cluster is in recovery mode. Leave it first: see nameraft master status "
             "--explain";
    case MirrorStanding::kNone:
    case MirrorStanding::kKept:
    case MirrorStanding::kNotKnown:
      break;
  }
  for (const MasterLine& line : lines) {
    if (line.role == "UNREACHABLE" || FieldOf(line, "mirror") != nullptr) continue;
    return Concat("master ", line.address,
                  " does not keep a mirror: set namespace.mirror.uri, or ...async.ots.enabled and "
                  "namespace.ots.*, "
                  "in the configuration of all masters, and restart them one by one");
  }
  return "";
}

bool IsMirrorUnseen(const std::vector<MasterLine>& lines) {
  const MasterLine* const leader = LeaderOf(lines);
  return leader != nullptr && FieldOf(*leader, "mirror_unseen") != nullptr;
}

// Prints the progress until the backfill has ended. Other leaders go on with it.
int Follow(const ServiceFlags& flags, const Service& service) {
  Micros report_at = net::EventLoop::Now();
  while (true) {
    const std::vector<MasterLine> lines = ViewOf(AskStatus(flags, service));
    const MasterLine* const leader = LeaderOf(lines);
    const std::string mirror = leader == nullptr ? "" : TextOf(*leader, "mirror");
    if (mirror == "on") {
      std::cout << "The mirror is complete.\n";
      return 0;
    }
    if (mirror == "off" || mirror == "stale") {
      return Fail(kMetaBackfill, Concat("the backfill has ended: the mirror is ", mirror,
                                        ". See nameraft master status --explain"));
    }
    if (leader != nullptr && FieldOf(*leader, "mirror_stopped") != nullptr) {
      return Fail(kMetaBackfill, TextOf(*leader, "mirror_problem"));
    }
    if (net::EventLoop::Now() >= report_at) {
      report_at = net::EventLoop::Now() + kReportEvery;
      if (leader == nullptr) {
        std::cout << "no leader serves now; the next one goes on with the backfill" << std::endl;
      } else {
        const std::string eta = TextOf(*leader, "eta");
        const std::string problem = TextOf(*leader, "mirror_problem");
        std::cout << TextOf(*leader, "backfill_rows") << " rows copied, about "
                  << TextOf(*leader, "backfill_percent") << " %"
                  << (eta.empty() ? "" : Concat(", ", eta, " left"))
                  << (problem.empty() ? "" : Concat("; ", problem)) << std::endl;
      }
    }
    std::this_thread::sleep_for(std::chrono::microseconds(kLookEvery));
  }
}

}  // namespace

int MetaBackfill(const ServiceFlags& flags, const MetaBackfillOptions& options) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kMetaBackfill, service.status(), kUsageError);
  std::vector<MasterLine> lines = ViewOf(AskStatus(flags, *service));
  // Only the mirror itself can show that the masters were rolled back.
  const Micros deadline = net::EventLoop::Now() + kUnseenTimeout;
  while (options.replace.empty() && IsMirrorUnseen(lines)) {
    if (net::EventLoop::Now() > deadline) {
      return Fail(kMetaBackfill,
                  "the leader has not reached the mirror yet, which may be newer than its state. "
                  "Try again when it has: see nameraft master status --explain");
    }
    std::this_thread::sleep_for(std::chrono::microseconds(kLookEvery));
    lines = ViewOf(AskStatus(flags, *service));
  }
  if (const std::string objection = Objection(lines); !objection.empty()) {
    return Fail(kMetaBackfill, objection);
  }
  const MasterLine* const leader = LeaderOf(lines);
  const bool under_way = leader != nullptr && TextOf(*leader, "mirror") == "backfill" &&
                         FieldOf(*leader, "mirror_stopped") == nullptr;
  if (under_way && options.replace.empty()) {
    std::cout << "A backfill is under way already.\n";
  } else {
    ::jfs::jindo::BackfillMirrorRequestProto request;
    if (!options.replace.empty()) request.set_replaces(options.replace);
    rpc::IpcClient client(ClientOptions(flags, service->masters));
    const rpc::IpcClient::Result result =
        client.Call(rpc::kJindoProtocol, "backfillMirror", request);
    if (const Result<void> call = client::CheckResponse(result); !call.ok()) {
      return Fail(kMetaBackfill, call.failure().message);
    }
    std::cout << "The backfill has begun. It goes on if you end this command. Until it is "
                 "complete, a recovery gets the mirror from before, if there was one.\n";
  }
  return options.wait ? Follow(flags, *service) : 0;
}

}  // namespace jfs::cli
