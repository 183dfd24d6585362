#include "sim/operator_tier/offline_load.h"

#include <memory>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "sim/operator_tier/deployment.h"

namespace jfs::sim {

node::MirrorConfig ForLoading(node::MirrorConfig config, const mirror::RecoveryTarget& target,
                              bool clone) {
  config.upload = false;
  config.recovery = true;
  config.load_limits.target = target;
  config.load_limits.clone = clone;
  return config;
}

absl::Status LoadOffline(World* world, DecisionKey process, MirrorService* service,
                         node::MirrorConfig config, kv::MemoryStore* rows) {
  JFS_ASSIGN_OR_RETURN(const auto recovery,
                       node::OfflineRecovery::Create({std::move(config), {}}, rows, world->now()));
  const auto answers = std::make_shared<std::vector<node::MirrorAnswered>>();
  for (; !recovery->finished(); Sleep(20 * kMillisecond)) {
    JFS_ASSIGN_OR_RETURN(
        node::Output out,
        recovery->Step(world->now(), Deployment::TrueTime(*world), std::exchange(*answers, {})));
    for (node::CallMirror& call : out.mirror) {
      service->Call(
          process, call.token.value, std::move(call.request), call.options,
          [] { return Tablestore::Caller::kConnected; },
          [answers, token = call.token](mirror::StoreOutcome outcome) {
            answers->push_back({token, std::move(outcome)});
          });
    }
  }
  return absl::OkStatus();
}

}  // namespace jfs::sim
