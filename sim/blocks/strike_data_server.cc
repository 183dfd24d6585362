#include "sim/blocks/strike_data_server.h"

namespace jfs::sim {

Duration StrikeDataServer(DataServer* server, uint64_t target, const StrikeOptions& options,
                          Dice* dice) {
  const auto strikes = [&](FaultKind kind, uint32_t one_in) {
    return dice->Fault(kind, {1, one_in}, target);
  };
  using Loss = DataServer::Loss;
  const Loss loss = dice->Percent(options.disk_loss_percent) ? Loss::kDisk
                    : dice->Percent(60)                      ? Loss::kUnsynced
                                                             : Loss::kNothing;
  const Duration time = dice->Between(kMillisecond, dice->Percent(50) ? kSecond : 10 * kSecond);
  if (strikes(FaultKind::kDataServerCrash, 50)) server->Crash(loss, time);
  if (strikes(FaultKind::kDrain, 100)) server->Stop(time, dice->Percent(50));
  if (strikes(FaultKind::kDrain, 200)) server->EvictWriters();
  if (strikes(FaultKind::kDrain, 150)) {
    options.admin->Spawn([server, time] {
      server->Drain(true, 2 * time);
      server->Stop(time, /*replace=*/true);
    });
  }
  StagingDisk& disk = server->disk(dice->Between(0, 1));
  if (strikes(FaultKind::kDataDiskError, 120)) disk.MakeReadOnlyUntil(server->Now() + 2 * time);
  if (strikes(FaultKind::kDataServerSilent, 70)) server->Pause(time);
  if (strikes(FaultKind::kDataServerAbsent, 250)) {
    server->Vanish(loss, options.gone + 2 * time);
  }
  if (strikes(FaultKind::kDataDiskError, 150)) {
    disk.FillUntil(server->Now() + time);
  }
  if (strikes(FaultKind::kDataDiskRot, 10)) disk.Rot();
  if (strikes(FaultKind::kDataDiskRot, 8)) server->cache_disk().RotCache();
  if (strikes(FaultKind::kDataDiskError, 100)) server->cache_disk().FillUntil(server->Now() + time);
  return time;
}

}  // namespace jfs::sim
