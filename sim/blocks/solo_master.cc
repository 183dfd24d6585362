#include "sim/blocks/solo_master.h"

#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/kv/write_batch.h"
#include "core/ns/codec.h"
#include "sim/world/threads.h"

namespace jfs::sim {

SoloMaster::SoloMaster(World* world, kv::MemoryStore::Map rows,
                       const blocks::BlockManager::Options& options, Watcher watcher)
    : world_(world),
      watcher_(std::move(watcher)),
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
  manager_->SetVolumes(state_->volumes());
  if (watcher_) watcher_(operation, replies.front());
  return replies.front();
}

absl::StatusOr<MasterGroup::Answer> SoloMaster::Ask(Planner plan) {
  Sleep(kMillisecond);
  JFS_ASSIGN_OR_RETURN(const Plan call, plan(*manager_));
  if (const auto* const operation = std::get_if<ns::Operation>(&call)) {
    return Answer{Apply(*operation), manager_};
  }
  ns::Reply reply;
  const ns::ReadRequest request{.caller = Superuser(), .query = std::get<ns::Query>(call)};
  CHECK(state_->Read(store_, request, &reply).ok());
  return Answer{std::move(reply), manager_};
}

void SoloMaster::Heartbeat(const blocks::DataServerInfo& server) {
  (void)manager_->OnHeartbeat(server, world_->now());
}

}  // namespace jfs::sim
