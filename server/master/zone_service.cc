#include "server/master/zone_service.h"

#include <utility>
#include <variant>

#include "server/master/log_events.h"

namespace jfs::master {
namespace {

constexpr size_t kKmsThreads = 4;

storage::KmsClient::Options KmsOptions(const Config& config) {
  storage::KmsClient::Options options{
      .servers = *storage::ParseKmsUri(config.namenode.key_provider),
      .route = {.ca_file = config.namenode.kms_ca_file},
      .user = FindOwnUser(config.security)};
  if (config.security.kerberos.has_value()) options.keytab = config.security.kerberos->keytab;
  return options;
}

}  // namespace

ZoneService::ZoneService(const Config& config, NodeClient* node, net::EventLoop* loop)
    : node_(node),
      caller_{FindOwnUser(config.security), {config.superuser_group}, true, "127.0.0.1"},
      client_(std::make_shared<storage::KmsClient>(KmsOptions(config))),
      threads_(loop, kKmsThreads),
      broker_({}, MakeKms()) {}

zones::Kms ZoneService::MakeKms() {
  return [this](zones::KmsRequest request, auto done) {
    // `done` moves on, because what it owns must end on the loop's thread.
    threads_.Run(
        [this, client = client_, request = std::move(request), done = std::move(done)]() mutable {
          return [this, done = std::move(done), response = client->Ask(request)] {
            if (!response.ok()) ++kms_failures_;
            done(response);
          };
        });
  };
}

zones::Reencryptor::Submit ZoneService::MakeSubmit(ns::NamespaceId ns) {
  return [this, ns](zones::Reencryptor::Request request, auto done) {
    if (auto* const operation = std::get_if<ns::Operation>(&request)) {
      node_->Submit({ns, caller_, {}, std::move(*operation)}, {.internal = true}, std::move(done));
    } else {
      node_->Submit({ns, caller_, std::get<ns::Query>(std::move(request))}, {}, {.internal = true},
                    std::move(done));
    }
  };
}

std::string ZoneService::GuessKey(const ns::Command& command) const {
  const auto* const create = std::get_if<ns::Create>(&command.operation);
  if (create == nullptr || !broker_.has_pools() || !node_->serving() || node_->state() == nullptr)
    return "";
  const ns::GetZone parent{create->path.substr(0, create->path.rfind('/') + 1)};
  ns::Reply reply;
  // The node meets a read error again, and deals with it.
  node_->state()
      ->Read(node_->rows(), {command.ns, {.superuser = true}, parent}, &reply)
      .IgnoreError();
  const auto* const found = std::get_if<ns::ZoneList>(&reply.value);
  return found == nullptr || found->zones.empty() ? "" : found->zones.front().key.name;
}

void ZoneService::Submit(ns::Command command, const RpcCall& call, NodeClient::Done done) {
  const std::string key = GuessKey(command);
  const bool reencrypts = std::holds_alternative<ns::ReencryptZone>(command.operation);
  broker_.Run(
      std::move(command), key,
      [this, auth = call.auth, closed = call.closed](ns::Command attempt, auto then) {
        node_->Submit(std::move(attempt), {.auth = auth.get(), .closed = closed}, std::move(then));
      },
      [this, reencrypts,
       shared = std::make_shared<NodeClient::Done>(std::move(done))](const auto& reply) {
        (*shared)(reply);
        // As in HDFS, the work begins at once.
        if (reencrypts) RunReencryptors();
      });
}

void ZoneService::Tick() {
  broker_.Tick(node_->serving());
  LogEvents(broker_.TakeEvents());
  RunReencryptors();
}

void ZoneService::RunReencryptors() {
  if (!node_->serving() || node_->state() == nullptr) return;
  for (const ns::Namespace::NamespaceInfo& info : node_->state()->namespaces()) {
    zones::Reencryptor& reencryptor =
        reencryptors_.try_emplace(info.id, MakeKms(), MakeSubmit(info.id)).first->second;
    reencryptor.Tick();
    LogEvents(reencryptor.TakeEvents());
  }
}

}  // namespace jfs::master
