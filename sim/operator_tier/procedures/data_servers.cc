#include <algorithm>
#include <optional>
#include <string>

#include "core/base/concat.h"
#include "sim/operator_tier/drain_drill.h"
#include "sim/operator_tier/orphan_drill.h"
#include "sim/operator_tier/procedures/procedures.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Returns whether the obstacle of a drain names a captured block that this very server has
// corrupted.
bool WaitsForCorruptCapture(const Deployment& masters, const DataServer& server,
                            const std::string& obstacle) {
  if (obstacle.find("snapshot") == std::string::npos) return false;
  const ns::Reply reply = masters.Query(ns::ListCaptures{});
  return std::ranges::any_of(std::get<ns::Captures>(reply.value).captures, [&](const auto& one) {
    return server.HasCorrupted(one.block.id) &&
           obstacle.find(Concat("/", one.file_id, ":")) != std::string::npos;
  });
}

// The fault `drain` may begin one that nobody ends.
void CancelForgottenDrains(Installation* in, const DataServer* except = nullptr) {
  if (!in->faults.HasStruck(FaultKind::kDrain)) return;
  in->faults.AwaitCalm();
  for (const auto& server : in->rack->servers()) {
    if (server.get() != except) server->Drain(false, kCleanupTime);
  }
}

void LoseDataServers(Installation* in) {
  in->OpenLog(/*partly_stored=*/true);
  in->WorkAndNoteMoment();
  in->faults.Excuse(FaultKind::kDataServerAbsent);
  in->rack->LoseServers(&in->dice);
  const FileRecords cut_short = in->users.ResumeAll();
  in->book.AwaitSynced(in->cluster);
  if (!in->ListWaysBack(/*backups=*/false).empty() && in->Slips(" and go back")) {
    GoBack(in);
  } else if (in->IsFinalized()) {
    // By the rules of 0.4.0, this erases the record of a forced recovery.
    StepClock(in);
  }
  in->faults.SleepUndisturbed(kCleanupTime);
  for (const auto& [path, file] : cut_short) Promises::CheckQuarantined(path, file);
}

}  // namespace

void ReplaceDataServers(Installation* in) {
  if (in->Slips(" without a drain")) return LoseDataServers(in);
  in->users.ConnectTo(in->rack->site());
  in->rack->ReplaceServers();
  in->book.AwaitReady(in->cluster);
}

void ReconfigureDataServers(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  if (in->Slips(" without the store's mount")) in->rack->StartWithoutStore(kCleanupTime);
  in->rack->Reconfigure(&in->dice);
  in->book.AwaitReady(in->cluster);
}

// An idle writer must go, unless its other server is frozen.
void EvictWriters(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  const Micros began = in->world->now();
  FileClient writer(&in->rack->site(), "evicted");
  const std::string path = Concat("/evicted-", began.value);
  in->OpenFile(&writer, path);
  const bool replicated = writer.StagingOf(path).servers.size() == 2;
  const bool frozen = in->dice.Percent(50);
  const uint64_t evicting = in->dice.Between(0, 1);
  // The masters may or may not have missed its heartbeats by then.
  const Duration lead = in->dice.Percent(50) ? kSecond / 5 : kCleanupTime - 3 * kSecond;
  if (frozen) in->rack->servers()[1 - evicting]->Pause(lead + kCleanupTime / 2);
  Sleep(lead);
  in->rack->servers()[evicting]->EvictWriters();
  Sleep(kCleanupTime / 2);
  const bool stays = writer.Sync(path, "more").ok();
  if (stays == frozen || !replicated || in->faults.Excuses(began)) return;
  Violate("pipeline", frozen ? "an eviction takes the last working replica from a writer"
                             : "an eviction leaves a writer that could move");
}

// A server in dfs.hosts.exclude must be drained, and stay so when it restarts.
void ExcludeDataServer(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  DataServer& server = *in->rack->servers()[in->dice.Between(0, 1)];
  const auto await_state = [&](const char* what, blocks::AdminState wanted) {
    in->faults.Await(what, [&] {
      const std::optional<blocks::DataServerInfo> self = server.DescribeIfCalm();
      if (!self.has_value()) return false;
      if (!self->obstacle.empty()) in->world->Trace("!op", self->obstacle);
      // It names a file whose lease the operator is to recover. No writer is left, but a half-open
      // connection outlasts the run: see the rack's packet timeout.
      if (const size_t path = self->obstacle.find("/.reserved/");
          self->obstacle.find("lease recover") != std::string::npos ||
          self->obstacle.find("pipeline") != std::string::npos) {
        (void)in->cluster->Do(ns::RecoverLease{
            self->obstacle.substr(path, self->obstacle.find(':', path) - path), "operator"});
      }
      // A snapshot keeps even a corrupt replica.
      if (wanted == blocks::AdminState::kDrained &&
          WaitsForCorruptCapture(*in->cluster, server, self->obstacle))
        return true;
      return self->ready && self->admin_state == wanted;
    });
  };
  in->cluster->Exclude({server.address()});
  await_state("the drain of an excluded server", blocks::AdminState::kDrained);
  if (in->dice.Percent(50)) server.Crash(DataServer::Loss::kUnsynced, kSecond);
  in->book.AwaitReady(in->cluster);
  CancelForgottenDrains(in, /*except=*/&server);
  FileClient writer(&in->rack->site(), "beside an excluded server");
  const Micros began = in->world->now();
  const std::string path = Concat("/excluded-", began.value);
  in->OpenFile(&writer, path);
  if (std::ranges::count(writer.StagingOf(path).servers, &server) > 0 && !in->faults.Excuses(began))
    Violate("pipeline", "an excluded server gets a new replica");
  in->cluster->Exclude({});
  CancelForgottenDrains(in);
  await_state("the return of an excluded server", blocks::AdminState::kInService);
  in->book.AwaitReady(in->cluster);
}

// Bytes that were synced at an earlier moment are then stored under a stamp that it does not know.
void RecoverPipelines(Installation* in) {
  const std::string log = in->OpenLog(in->dice.Percent(50));
  in->WorkAndNoteMoment();
  in->users.RecoverPipelines();
  in->users.Work();
  if (in->dice.Percent(50)) in->users.Rewrite(log);
  in->book.AwaitSynced(in->cluster);
  if (!in->ListWaysBack(/*backups=*/false).empty() && in->Slips(" and go back")) GoBack(in);
}

void DrainUnderWriter(Installation* in) {
  in->users.CloseAll();
  CancelForgottenDrains(in);
  DrillDrain(in->production(), in->promises, in->rack->servers()[in->dice.Between(0, 1)].get(),
             &in->dice);
}

void SearchOrphans(Installation* in) {
  in->users.ConnectTo(in->rack->site());
  DrillOrphanSearch(in->production(), in->rack, &in->dice, [in] { in->users.Work(); });
  in->users.ConnectTo(in->rack->site());
  in->book.AwaitReady(in->cluster);
}

// The users of the first namespace must not notice, even if the data servers restart meanwhile.
void LoseSecondStore(Installation* in) {
  BlockStore& second = *in->rack->site().second_store;
  second.set_down(true);
  if (in->Slips(" and restart the data servers")) ReconfigureDataServers(in);
  for (int round = 0; round < 3; ++round, Sleep(kCleanupTime)) in->users.Work();
  in->users.Verify();
  second.set_down(false);
  in->faults.SleepUndisturbed(kCleanupTime);
}

}  // namespace jfs::sim
