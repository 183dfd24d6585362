#include "sim/operator_tier/call_drill.h"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/ns/recovery/fsck.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"
#include "sim/namespace_tier/hostile_calls.h"
#include "sim/namespace_tier/state_drill.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

CallDrill::CallDrill(World* world, uint64_t number, PlantedBugs bugs)
    : world_(world),
      bugs_(bugs),
      random_(world->Draw(Stream::kOracle, DecisionKey::Of(6800, number))),
      enabled_(random_.Chance(1, 4)) {}

void CallDrill::OnCall(const kv::MemoryStore::Map& rows, WallMillis now, const ns::Caller& caller,
                       const MasterGroup::Plan& call) {
  // The cycles of an actor leave large states, on which a drill would take as long as a run.
  constexpr size_t kMostRows = 600;
  constexpr uint64_t kLateIndex = uint64_t{1} << 40;
  if (!enabled_ || rows.size() > kMostRows) return;
  const auto* const operation = std::get_if<ns::Operation>(&call);
  const auto* const query = std::get_if<ns::Query>(&call);
  if (operation != nullptr ? !commands_.Takes(operation->index()) : !queries_.Takes(query->index()))
    return;

  kv::MemoryStore::Map own = rows;
  std::erase_if(own, [](const auto& row) {
    return ns::KindOf(row.first) == nullptr && !ns::IsIndexKey(row.first);
  });
  if (own.empty()) return;  // with the backend `ots`, the first rows wait for the journal
  const kv::MemoryStore store(std::move(own));
  const std::vector<std::string> findings = ns::Fsck(store).value();
  if (!findings.empty()) Violate("fsck", findings.front());

  const StateDrill drill(world_, &store, kLateIndex, bugs_, &random_);
  const ns::CommandBatch batch{
      .wall = now,
      .commands = {{1, caller, {}, operation != nullptr ? *operation : ns::Advance{}}}};
  const ns::ReadRequest read{1, caller, query != nullptr ? *query : ns::GetFileInfo{"/"}};
  if (operation != nullptr) {
    drill.FailReads(batch);
    TryHostileCommands(store, kLateIndex, batch, {}, bugs_, &random_);
  } else {
    drill.FailReads(read);
  }
  drill.Corrupt(batch, read);
  if (random_.Chance(1, 8)) drill.FailReadsOfTools();
}

}  // namespace jfs::sim
