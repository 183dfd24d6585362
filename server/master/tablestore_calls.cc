#include "server/master/tablestore_calls.h"

#include <utility>

#include "core/base/status_macros.h"
#include "core/ots/exchange.h"
#include "core/ots/retrying_call.h"
#include "spdlog/spdlog.h"

namespace jfs::master {

absl::StatusOr<std::unique_ptr<TablestoreCalls>> TablestoreCalls::Create(
    const MirrorConfig& config) {
  std::unique_ptr<TablestoreCalls> calls(new TablestoreCalls());
  if (!config.configured()) return calls;
  tablestore::ClientOptions options;
  options.endpoint = config.endpoint;
  options.instance = config.instance;
  options.route = {.ca_file = config.ca_file, .proxy = config.proxy};
  options.credentials.fixed = {config.access_key, config.access_secret};
  options.credentials.log = [](bool problem, const std::string& text) {
    spdlog::log(problem ? spdlog::level::warn : spdlog::level::info, "Tablestore: " + text);
  };
  JFS_ASSIGN_OR_RETURN(calls->client_, tablestore::Client::Create(std::move(options)));
  return calls;
}

void TablestoreCalls::Start(node::CallMirror call) {
  if (client_ != nullptr) {
    client_->Call(std::get<ots::Request>(std::move(call.request)), call.options,
                  [this, token = call.token](ots::Outcome outcome) {
                    answers_.Push(node::MirrorAnswered{token, std::move(outcome)});
                  });
    return;
  }
  ots::Outcome refused;
  refused.kind = ots::Outcome::Kind::kRefused;
  refused.problem =
      "Tablestore is not configured on this master: set namespace.ots.instance and "
      "namespace.ots.endpoint";
  answers_.Push(node::MirrorAnswered{call.token, std::move(refused)});
}

std::optional<tablestore::ClientStats> TablestoreCalls::stats() const {
  if (client_ == nullptr) return std::nullopt;
  return client_->stats();
}

}  // namespace jfs::master
