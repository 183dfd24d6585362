#include "sim/blocks/pipeline_run.h"

#include <memory>
#include <string>
#include <variant>

#include "sim/block_store/block_store.h"
#include "sim/blocks/check_objects.h"
#include "sim/blocks/data_path.h"
#include "sim/blocks/solo_master.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Absent servers, recoveries that wait for them, and garbage each take up to a minute.
constexpr Duration kRestBound = 300 * kSecond;

}  // namespace

void RunPipelineTier(World* world, Probes* probes, const RunConfig& config) {
  BlockStore store(world, probes, config.blocks);
  SoloMaster* master = nullptr;
  DataPath data_path(world, probes, &store, config, /*generation=*/0, [&](const auto& options) {
    auto made = std::make_unique<SoloMaster>(world, kv::MemoryStore::Map(), options);
    master = made.get();
    master->Apply(ns::CreateNamespace{config.node.namespaces.front()});
    master->Apply(ns::SetMirror{.on = false});  // no garbage is deleted until that is decided
    master->AllowFaults();
    return made;
  });
  data_path.Start();
  world->RunPhaseFor(RunPhase::kFaults, config.safety_time);
  data_path.StopClients();
  // The calls that have begun still suffer faults.
  world->RunUntil(kRestBound, [&] { return data_path.clients_done(); });
  CheckObjects("the namespace", master->rows(), store);

  // The leases of writers that have fallen silent run out.
  world->director().BeginPhase(RunPhase::kLastChange);
  const auto open_files = [&] {
    return std::get<ns::OpenFileList>(master->Query(ns::ListOpenFiles{}).value).files;
  };
  for (const auto& file : open_files()) master->Apply(ns::RecoverLease{file.path, "recoverer"});
  const auto at_rest = [&] { return open_files().empty() && data_path.FindUnrest().empty(); };
  for (Duration waited = 0; !at_rest(); waited += kSecond) {
    if (waited == 3 * kSecond) world->FreezeFaults();
    if (waited == kRestBound) {
      Violate("liveness", "without clients, " + (open_files().empty() ? data_path.FindUnrest()
                                                                      : "a file stays open"));
    }
    world->RunUntil(kSecond, [] { return false; });
  }
  CheckObjects("the namespace", master->rows(), store);
  data_path.CheckAtRest();

  world->FreezeFaults();
  data_path.StartWriterDrill();
  for (Duration waited = 0; !at_rest(); waited += kSecond) {
    if (waited == 2 * kRestBound) Violate("liveness", "after a drill, " + data_path.FindUnrest());
    world->RunUntil(kSecond, [] { return false; });
  }
}

}  // namespace jfs::sim
