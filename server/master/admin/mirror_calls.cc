#include "server/master/admin/mirror_calls.h"

#include <utility>

#include "core/base/status_macros.h"
#include "core/ots/exchange.h"
#include "core/ots/retrying_call.h"
#include "spdlog/spdlog.h"

namespace jfs::master {

absl::StatusOr<std::unique_ptr<MirrorCalls>> MirrorCalls::Create(const MirrorConfig& config) {
  std::unique_ptr<MirrorCalls> calls(new MirrorCalls());
  if (config.bucket.has_value()) {
    JFS_ASSIGN_OR_RETURN(calls->bucket_,
                         storage::MirrorClient::Create(daemon::BucketOptions(*config.bucket)));
  }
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

void MirrorCalls::Identify(bool create) {
  bucket_->Identify(create, [this, logged = false](auto identity) mutable {
    if (identity.ok()) {
      return answers_.Push(
          node::MirrorIdentified{.instance = "directory " + identity->id, .site = identity->site});
    }
    if (!std::exchange(logged, true))
      spdlog::error("namespace.mirror.uri: " + MessageOf(identity.status()));
    answers_.Push(node::MirrorIdentified{identity.status()});
  });
}

void MirrorCalls::Start(node::CallMirror call) {
  const auto done = [this, token = call.token](auto outcome) {
    answers_.Push(node::MirrorAnswered{token, std::move(outcome)});
  };
  if (bucket_ != nullptr)
    return bucket_->Call(std::get<mirror::ObjectRequest>(std::move(call.request)), done);
  if (client_ != nullptr)
    return client_->Call(std::get<ots::Request>(std::move(call.request)), call.options, done);
  ots::Outcome refused;
  refused.kind = ots::Outcome::Kind::kRefused;
  refused.problem =
      "Tablestore is not configured on this master: set namespace.ots.instance and "
      "namespace.ots.endpoint";
  done(std::move(refused));
}

std::optional<storage::MirrorRequestCounts> MirrorCalls::bucket_counts() const {
  if (bucket_ == nullptr) return std::nullopt;
  return bucket_->counts();
}

std::optional<tablestore::ClientStats> MirrorCalls::tablestore_stats() const {
  if (client_ == nullptr) return std::nullopt;
  return client_->stats();
}

}  // namespace jfs::master
