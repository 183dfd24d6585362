#include "cli/admin/master_commands.h"

#include <algorithm>
#include <chrono>
#include <iostream>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"

#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "core/base/status_macros.h"
#include "core/base/time.h"
#include "net/event_loop.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"

namespace jfs::cli {
namespace {

constexpr Duration kChangePoll = 200 * kMillisecond;
constexpr Duration kHintAfter = 10 * kSecond;

template <typename Response>
absl::StatusOr<Response> AskLeader(rpc::IpcClient* client, std::string_view method,
                                   const google::protobuf::MessageLite& request) {
  const rpc::IpcClient::Result result = client->Call(rpc::kJindoProtocol, method, request);
  if (result.error.has_value() &&
      result.error->detail == ::hadoop::common::RpcResponseHeaderProto::ERROR_NO_SUCH_METHOD) {
    return absl::UnimplementedError("the leader runs an older release: upgrade all masters first");
  }
  if (const Result<void> call = client::CheckResponse(result); !call.ok()) {
    return absl::UnknownError(call.failure().message);
  }
  Response response;
  if (response.ParseFromString(result.response)) return response;
  return absl::DataLossError("the leader's answer is not what the protocol says");
}

absl::StatusOr<MasterListing> AskForSet(rpc::IpcClient* client) {
  return AskLeader<MasterListing>(client, "listMasters", ::jfs::jindo::ListMastersRequestProto());
}

void PrintResult(const MasterListing& set, bool aborted) {
  std::cout << (aborted ? "No change is under way now. " : "") << "The masters are:\n";
  for (const std::string& line : DescribeMasters(set, false)) std::cout << "  " << line << '\n';
  if (std::ranges::count_if(set.masters(), &::jfs::jindo::MasterProto::voter) % 2 == 0) {
    std::cout << "An even number of voters survives no more failures than one voter less.\n";
  }
  if (aborted) return;
  std::cout << "\nRunning data servers and nameraft commands follow by themselves. Update the "
               "configuration files,\nwhich needs no restart. With these lines, each master needs "
               "namespace.backend.type=raft\nand its own peer address in "
               "namespace.backend.raft.join:\n\n"
            << FormatSettings(set) << "\nStock clients need this hdfs-site.xml:\n\n"
            << FormatHdfsSite(set);
}

// Prints the lines about the changing masters that are new, at most once in a second.
class ChangeProgress {
 public:
  void Show(const MasterListing& set) {
    const Micros now = net::EventLoop::Now();
    if (now < shown_at_ + kSecond) return;
    shown_at_ = now;
    const std::vector<std::string> before = std::exchange(lines_, DescribeMasters(set, true));
    for (const std::string& line : lines_) {
      if (std::ranges::count(before, line) == 0) std::cout << line << std::endl;
    }
    if (lines_ != before) hint_at_ = now + kHintAfter;
    if (now < hint_at_) return;
    hint_at_ = kNever;
    std::cout << "Still waiting. If a new master does not answer, start it with "
                 "namespace.backend.raft.join and an\nempty directory, and read its log. "
                 "'nameraft master abort' gives the change up."
              << std::endl;
  }

 private:
  std::vector<std::string> lines_;
  Micros shown_at_ = net::EventLoop::Now();  // new masters need a moment to answer
  Micros hint_at_ = kNever;
};

absl::StatusOr<MasterListing> DriveChange(rpc::IpcClient* client, const MasterChange& change,
                                          Micros deadline) {
  ChangeProgress progress;
  std::optional<uint64_t> requested;  // for this revision
  for (bool begun = false;; std::this_thread::sleep_for(std::chrono::microseconds(kChangePoll))) {
    JFS_ASSIGN_OR_RETURN(MasterListing set, AskForSet(client));
    JFS_ASSIGN_OR_RETURN(const ChangeStep step, PlanChange(change, set));
    if (step.kind == ChangeStep::Kind::kDone) return set;
    if (step.kind == ChangeStep::Kind::kWait) {
      begun = true;
      progress.Show(set);
    } else if (!change.abort && (begun || requested.value_or(set.revision()) != set.revision())) {
      return absl::AbortedError("the change was aborted, or another one came first");
    } else {
      // Again and again, because a new leader may lack the entry.
      requested = set.revision();
      JFS_RETURN_IF_ERROR(
          AskLeader<::jfs::jindo::ChangeMastersResponseProto>(client, "changeMasters", step.request)
              .status());
    }
    if (net::EventLoop::Now() > deadline) {
      return absl::DeadlineExceededError(
          "the change has not ended yet, and goes on. Repeat this command to wait for it, or run "
          "'nameraft master abort'");
    }
  }
}

}  // namespace

int ListMasters(const ServiceFlags& flags, bool hdfs_site) {
  constexpr std::string_view kCommand = "listMasters";
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(kCommand, service.status(), kUsageError);
  rpc::IpcClient client(ClientOptions(flags, service->masters));
  const absl::StatusOr<MasterListing> set = AskForSet(&client);
  if (!set.ok()) return Fail(kCommand, set.status());
  if (hdfs_site) {
    std::cout << FormatHdfsSite(*set);
  } else if (flags.json) {
    JsonValue masters = JsonValue::array();
    for (const ::jfs::jindo::MasterProto& one : set->masters()) {
      masters.push_back(
          {{"node", one.node()},
           {"address", one.address()},
           {"client_address", one.clientaddress()},
           {"voter", one.voter()},
           {"transition", ::jfs::jindo::MasterProto::Transition_Name(one.transition())}});
    }
    PrintJson({{"revision", set->revision()}, {"leader", set->leader()}, {"masters", masters}});
  } else {
    for (const std::string& line : DescribeMasters(*set, false)) std::cout << line << '\n';
  }
  return 0;
}

int ChangeMasters(const ServiceFlags& flags, std::string_view command, const MasterChange& change,
                  uint64_t wait_seconds) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(command, service.status(), kUsageError);
  rpc::IpcClient client(ClientOptions(flags, service->masters));
  const absl::StatusOr<MasterListing> set =
      DriveChange(&client, change, net::EventLoop::Now() + wait_seconds * kSecond);
  if (!set.ok()) return Fail(command, set.status());
  PrintResult(*set, change.abort);
  return 0;
}

}  // namespace jfs::cli
