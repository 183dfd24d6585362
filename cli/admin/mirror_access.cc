#include "cli/admin/mirror_access.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/admin/ask_masters.h"
#include "cli/common/complain.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/base/time.h"
#include "core/mirror/bucket/bucket_inspector.h"
#include "core/mirror/tablestore/tablestore_inspector.h"
#include "server/master/config/config.h"
#include "spdlog/spdlog.h"
#include "storage/mirror/mirror_client.h"
#include "storage/tablestore/client.h"

namespace jfs::cli {
namespace {

using OnRead = std::function<void(uint64_t)>;

absl::StatusOr<std::unique_ptr<mirror::Inspector>> InspectBucket(const daemon::ConfigReader& reader,
                                                                 OnRead on_read) {
  JFS_ASSIGN_OR_RETURN(const daemon::StoreSettings store,
                       daemon::ReadStoreSettings(reader, master::kMirrorPrefix));
  JFS_ASSIGN_OR_RETURN(std::shared_ptr<storage::MirrorClient> client,
                       storage::MirrorClient::Create(daemon::BucketOptions(store)));
  return std::make_unique<mirror::BucketInspector>(
      [client, on_read = std::move(on_read)](const std::vector<mirror::ObjectRequest>& requests) {
        std::vector<mirror::ObjectOutcome> outcomes = client->CallAndWait(requests);
        for (const mirror::ObjectOutcome& outcome : outcomes) on_read(outcome.body.size());
        return outcomes;
      });
}

absl::StatusOr<std::unique_ptr<mirror::Inspector>> InspectTablestore(
    const ServiceFlags& flags, const daemon::ConfigReader& reader, OnRead on_read) {
  const auto get = [&](std::string_view field) {
    return reader.Text(Concat("namespace.ots.", field));
  };
  for (const char* const field : {"instance", "endpoint"}) {
    if (!get(field).empty()) continue;
    return absl::InvalidArgumentError(
        Concat("this command requires a mirror, but ", MasterFileOf(flags),
               " has no namespace.ots.", field,
               " and no namespace.mirror.uri. Pass the configuration of a master that keeps one "
               "(docs/operating/protect.md)"));
  }
  JFS_ASSIGN_OR_RETURN(
      std::shared_ptr<tablestore::Client> client,
      tablestore::Client::Create({.endpoint = get("endpoint"),
                                  .instance = get("instance"),
                                  .credentials = {.fixed = {get("accessKey"), get("accessSecret")}},
                                  .route = {.ca_file = get("ca-file"), .proxy = get("proxy")}}));
  const Duration timeout = flags.timeout_seconds * kSecond;
  return std::make_unique<mirror::TablestoreInspector>(
      [client, timeout,
       on_read = std::move(on_read)](const ots::Request& request) -> absl::StatusOr<std::string> {
        ots::Outcome outcome = client->CallAndWait(request, {.deadline = timeout});
        on_read(outcome.body.size());
        if (outcome.kind == ots::Outcome::Kind::kDone) return std::move(outcome.body);
        const std::string text = Concat("Tablestore: ", ots::FormatOutcome(outcome));
        if (outcome.error.code == "OTSObjectNotExist") return absl::NotFoundError(text);
        return absl::UnavailableError(text);
      });
}

}  // namespace

absl::StatusOr<daemon::Settings> ReadMasterSettings(const ServiceFlags& flags) {
  // The clients of stores log for servers, and that would go between the lines of the output.
  spdlog::set_level(spdlog::level::warn);
  const absl::StatusOr<std::string> content = daemon::ReadConfigFile(MasterFileOf(flags));
  if (!content.ok()) {
    JFS_ASSIGN_OR_RETURN(daemon::Settings from_environment, ParseMasterSettings("", ""));
    if (flags.conf.empty() && absl::IsNotFound(content.status()) && !from_environment.empty())
      return from_environment;
    return absl::NotFoundError(Concat(
        "this command finds the mirror in the configuration file of a master: give --conf FILE (",
        ToStd(content.status().message()), ")"));
  }
  return ParseMasterSettings(MasterFileOf(flags), *content);
}

absl::StatusOr<std::unique_ptr<mirror::Inspector>> InspectMirror(const ServiceFlags& flags,
                                                                 OnRead on_read) {
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings, ReadMasterSettings(flags));
  return InspectMirror(flags, settings, std::move(on_read));
}

absl::StatusOr<std::unique_ptr<mirror::Inspector>> InspectMirror(const ServiceFlags& flags,
                                                                 const daemon::Settings& settings,
                                                                 OnRead on_read) {
  const daemon::ConfigReader reader(settings, master::kNamespaced.keys);
  if (reader.Text("namespace.mirror.uri").empty())
    return InspectTablestore(flags, reader, std::move(on_read));
  return InspectBucket(reader, std::move(on_read));
}

void WarnOfOutdatedMirror(std::string_view command, const ServiceFlags& flags) {
  const absl::StatusOr<Service> service = FindService(flags);
  if (!service.ok()) return;
  const std::vector<MasterLine> lines = ViewOf(AskStatus(flags, *service));
  const MasterLine* const leader = LeaderOf(lines);
  if (leader == nullptr || MirrorStandingOf(lines) == MirrorStanding::kRecovering) return;
  const std::string* const state = FieldOf(*leader, "mirror");
  if (state != nullptr && *state == "on" && FieldOf(*leader, "mirror_problem") == nullptr) return;
  Complain(command, Concat("warning: the mirror may lack changes of the running cluster: ",
                           ExplainMirror(lines)));
}

}  // namespace jfs::cli
