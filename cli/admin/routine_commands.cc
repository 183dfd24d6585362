#include "cli/admin/routine_commands.h"

#include <iostream>

#include "absl/time/clock.h"

#include "cli/admin/ask_masters.h"
#include "cli/common/complain.h"
#include "cli/common/print_json.h"
#include "cli/common/shown_size.h"
#include "core/base/concat.h"
#include "net/hdfs/client/java_text.h"

namespace jfs::cli {
namespace {

// Finds the leader anew and repeats `action` there, until it succeeds, is refused, or --timeout
// ends.
int RunAtLeader(std::string_view command, const ServiceFlags& flags,
                absl::FunctionRef<Result<void>(client::FileSystem*, const Service&)> action) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return Fail(command, service.status(), kUsageError);
  const absl::Time deadline = absl::Now() + absl::Seconds(flags.timeout_seconds);
  for (;; absl::SleepFor(absl::Milliseconds(200))) {
    const std::vector<StatusAnswer> answers = AskStatus(flags, *service);
    const std::vector<MasterLine> masters = ViewOf(answers);
    Result<void> done = Failure{.message = "no master leads: see nameraft status"};
    if (const MasterLine* const leader = LeaderOf(masters)) {
      rpc::IpcClient ipc(
          OptionsForAsking(flags, ClientAddressOf(answers, leader->node), kAskTimeout));
      client::IpcChannel channel(&ipc);
      client::FileSystem fs(&channel);
      done = action(&fs, *service);
    }
    if (done.ok()) return 0;
    if (!done.failure().exception_class.empty() || absl::Now() > deadline)
      return Fail(command, done.failure().message);
  }
}

}  // namespace

Result<void> PrintQuota(client::FileSystem* fs, const std::string& directory, bool json) {
  JFS_ASSIGN_OR_FAIL(const client::QuotaUsage usage, fs->GetQuotaUsage(directory));
  // The root has the largest quota of names instead of none.
  const auto limit = [](uint64_t quota) {
    return quota < INT64_MAX ? std::optional(quota) : std::nullopt;
  };
  const std::optional<uint64_t> names = limit(usage.quota()), space = limit(usage.spacequota());
  if (json) {
    PrintJson({{"names", usage.fileanddirectorycount()},
               {"name_quota", names ? JsonValue(*names) : JsonValue()},
               {"space", usage.spaceconsumed()},
               {"space_quota", space ? JsonValue(*space) : JsonValue()}});
    return {};
  }
  std::cout << "names: " << usage.fileanddirectorycount()
            << (names ? Concat(" of ", *names) : ", no quota")
            << "\nspace: " << ShownSize(usage.spaceconsumed())
            << (space ? " of " + ShownSize(*space) : ", no quota")
            << " (bytes times replication)\n";
  return {};
}

Result<void> PrintOpenFiles(client::FileSystem* fs, const std::string& below, bool json) {
  using client::WithoutUnprintable;
  JsonValue all = JsonValue::array();
  for (int64_t after = 0; after >= 0;) {
    JFS_ASSIGN_OR_FAIL(const auto page, fs->ListOpenFiles(below, after));
    for (const auto& file : page.entries()) {
      if (json) {
        all.push_back(
            {{"path", file.path()}, {"client", file.clientname()}, {"host", file.clientmachine()}});
      } else {
        std::cout << WithoutUnprintable(file.clientmachine()) << '\t'
                  << WithoutUnprintable(file.clientname()) << '\t'
                  << WithoutUnprintable(file.path()) << '\n';
      }
    }
    after = page.hasmore() && !page.entries().empty() ? page.entries().rbegin()->id() : -1;
  }
  if (json) PrintJson({{"files", all}});
  return {};
}

Result<void> RecoverLease(client::FileSystem* fs, const std::string& file,
                          uint64_t timeout_seconds) {
  const absl::Time deadline = absl::Now() + absl::Seconds(timeout_seconds);
  // Another request would begin the recovery anew.
  for (Result<bool> closed = fs->RecoverLease(file); !closed.ok() || !*closed;
       closed = fs->IsFileClosed(file)) {
    JFS_RETURN_IF_FAILED(closed);
    if (absl::Now() > deadline)
      return IoFailure(file + " is still being recovered. nameraft status shows dead data servers");
    absl::SleepFor(absl::Milliseconds(200));
  }
  std::cout << file << " is closed.\n";
  return {};
}

int SetSafeMode(const ServiceFlags& flags, std::optional<bool> enter) {
  return RunAtLeader("safemode", flags,
                     [&](client::FileSystem* fs, const Service&) -> Result<void> {
                       JFS_ASSIGN_OR_FAIL(const bool on, fs->SetSafeMode(enter));
                       std::cout << "Safe mode is " << (on ? "ON" : "OFF") << '\n';
                       return {};
                     });
}

int FinalizeUpgrade(const ServiceFlags& flags, bool force) {
  constexpr std::string_view kCommand = "upgrade finalize";
  if (!force &&
      !Confirm(kCommand, "After this, the cluster cannot go back to the earlier release."))
    return 1;
  return RunAtLeader(
      kCommand, flags, [&](client::FileSystem* fs, const Service& service) -> Result<void> {
        JFS_RETURN_IF_FAILED(fs->FinalizeUpgrade());
        // A deposed leader reports success, too, and so does one of the earlier release.
        for (const StatusAnswer& answer : AskStatus(flags, service)) {
          if (answer.response.has_value() && OwnFieldOf(*answer.response, "upgrading") == "1") {
            return Failure{.message =
                               answer.client_address +
                               " still has an open upgrade. Do all masters run the new release?"};
          }
        }
        std::cout << "The upgrade is finalized.\n";
        return {};
      });
}

}  // namespace jfs::cli
