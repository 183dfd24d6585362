#include "sim/blocks/solo_master.h"

#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/codec.h"
#include "sim/model/text.h"
#include "sim/oracle/reply_match.h"
#include "sim/oracle/violation.h"
#include "sim/world/threads.h"

namespace jfs::sim {

SoloMaster::SoloMaster(World* world, kv::MemoryStore::Map rows,
                       const blocks::BlockManager::Options& options)
    : world_(world),
      options_(options),
      store_(std::move(rows)),
      manager_(std::make_shared<blocks::BlockManager>(options)),
      applied_(world->now()) {
  absl::StatusOr<std::unique_ptr<ns::Namespace>> opened = ns::Namespace::Open(store_, options.bugs);
  CHECK(opened.ok()) << opened.status().ToString();
  state_ = *std::move(opened);
}

ns::Reply SoloMaster::Apply(const ns::Operation& operation) {
  const Micros now = world_->now();
  const ns::CommandBatch batch{
      .wall = WallMillis(1'700'000'000'000 + now.value / kMillisecond),
      .elapsed_millis = (now - std::exchange(applied_, now)) / kMillisecond,
      .commands = {{.caller = Superuser(), .operation = operation},
                   {.operation = ns::FinishDeletes{100'000}}}};
  kv::WriteBatch changes;
  std::vector<ns::Reply> replies;
  const absl::Status applied =
      state_->Apply(store_, ++index_, ns::EncodeCommandBatch(batch), &changes, &replies);
  CHECK(applied.ok() && store_.Write(changes).ok()) << applied.ToString();
  manager_->Follow(state_.get(), world_->now());
  if (world_->tracing()) {
    world_->Trace("n1", model::TextOf(operation) + " => " + AnswerText(replies.front()));
  }
  if (watcher_) watcher_(operation, replies.front());
  return replies.front();
}

ns::Reply SoloMaster::Query(ns::Query query) const {
  ns::Reply reply;
  CHECK(state_->Read(store_, {.caller = Superuser(), .query = std::move(query)}, &reply).ok());
  return reply;
}

absl::StatusOr<MasterGroup::Answer> SoloMaster::Ask(Planner plan) {
  const auto strikes = [&](FaultKind kind) { return dice_ && dice_->Fault(kind, {1, 30}); };
  Sleep(kMillisecond);
  const std::shared_ptr<blocks::BlockManager> manager = manager_;
  JFS_ASSIGN_OR_RETURN(const Plan call, plan(*manager));
  if (strikes(FaultKind::kDiskSlow)) Sleep(dice_->Between(0, 2 * kSecond));
  const auto* const operation = std::get_if<ns::Operation>(&call);
  ns::Reply reply = operation != nullptr ? Apply(*operation) : Query(std::get<ns::Query>(call));
  if (strikes(FaultKind::kNetClog)) Sleep(dice_->Between(0, 2 * kSecond));
  if (strikes(FaultKind::kCrash)) {
    world_->Trace("!n1", "restarts");
    manager_ = std::make_shared<blocks::BlockManager>(options_);
    manager_->Follow(state_.get(), world_->now());
  }
  if (manager != manager_ || strikes(FaultKind::kNetDrop)) {
    return absl::UnavailableError("the master has not answered");
  }
  return Answer{std::move(reply), manager};
}

void SoloMaster::Start() {
  manager_->servers().Expire(world_->now());
  world_->After(kSecond, [this] { Start(); });
}

void SoloMaster::Heartbeat(const blocks::DataServerInfo& server) {
  (void)manager_->OnHeartbeat(server, world_->now());
  if (!dice_ || !dice_->Fault(FaultKind::kNetCorrupt, {1, 50}, 212)) return;
  // Ids end up in lists that are separated by commas, and on pages.
  const std::string ids[] = {"", "a,b", "a b", "a\x7f", std::string(5000, 'a')};
  blocks::DataServerInfo forged = server;
  forged.id = ids[dice_->Between(0, std::size(ids) - 1)];
  if (manager_->OnHeartbeat(forged, world_->now()).ok())
    Violate("blocks", "a data server with a bad id is registered");
}

void SoloMaster::Leave(const std::string& server) { manager_->servers().Leave(server); }

}  // namespace jfs::sim
