#include "cli/admin/tablestore_access.h"

#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "server/daemon/settings.h"
#include "server/master/config/config.h"

namespace jfs::cli {

absl::StatusOr<std::unique_ptr<tablestore::Client>> ConnectTablestore(const ServiceFlags& flags) {
  const std::string& file = flags.conf.empty() ? flags.home_conf : flags.conf;
  const absl::StatusOr<std::string> content = daemon::ReadConfigFile(file);
  if (!content.ok()) {
    return absl::NotFoundError(Concat(
        "this command reads namespace.ots.* from the configuration file of a master: give --conf "
        "FILE (",
        ToStd(content.status().message()), ")"));
  }
  JFS_ASSIGN_OR_RETURN(const daemon::Settings settings,
                       daemon::ParseFile(file, *content, master::kNamespaced.keys));
  const auto get = [&](std::string_view field) {
    const auto it = settings.find(Concat("namespace.ots.", field));
    return it == settings.end() ? "" : it->second.value;
  };
  for (const char* const field : {"instance", "endpoint"}) {
    if (!get(field).empty()) continue;
    return absl::InvalidArgumentError(
        Concat("this command requires a mirror, but ", file, " has no namespace.ots.", field,
               ". Pass the configuration of a master that keeps one (docs/operating/mirror.md)"));
  }
  tablestore::ClientOptions out{.endpoint = get("endpoint"),
                                .instance = get("instance"),
                                .credentials = {.fixed = {get("accessKey"), get("accessSecret")}},
                                .route = {.ca_file = get("ca-file"), .proxy = get("proxy")}};
  return tablestore::Client::Create(std::move(out));
}

absl::StatusOr<std::string> AskTablestore(tablestore::Client* tablestore,
                                          const ots::Request& request, Duration timeout) {
  ots::Outcome outcome = tablestore->CallAndWait(request, {.deadline = timeout});
  if (outcome.kind == ots::Outcome::Kind::kDone) return std::move(outcome.body);
  const std::string text = Concat("Tablestore: ", ots::FormatOutcome(outcome));
  if (outcome.error.code == "OTSObjectNotExist") return absl::NotFoundError(text);
  return absl::UnavailableError(text);
}

}  // namespace jfs::cli
