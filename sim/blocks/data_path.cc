#include "sim/blocks/data_path.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "core/base/concat.h"
#include "sim/blocks/check_objects.h"
#include "sim/blocks/content_reader.h"
#include "sim/blocks/content_writer.h"
#include "sim/blocks/data_server.h"
#include "sim/blocks/draw_settings.h"
#include "sim/blocks/rehearsal.h"
#include "sim/blocks/snapshot_reader.h"
#include "sim/blocks/strike_data_server.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr char kDrillPath[] = "/drill";
constexpr int kDrillPolls = 20;  // a second apart

void ExpectRecovery(Site* site, const char* of) {
  if (!site->masters->Do<ns::Truth>(ns::RecoverLease{kDrillPath, "recoverer"}).ok()) return;
  for (int poll = 0; poll < kDrillPolls; ++poll) {
    const auto closed = site->masters->Read<ns::Truth>(ns::IsFileClosed{kDrillPath});
    if (!closed.ok() || closed->value) return site->probes->Hit(Probe::kDrills);
    Sleep(kSecond);
  }
  Violate("liveness", Concat("the recovery of ", of, " takes more than ", kDrillPolls, " s"));
}

void ExpectOneObject(const Site& site, ns::BlockId block, Micros began) {
  const auto& objects = site.store->objects();
  const auto count = std::count_if(objects.begin(), objects.end(), [&](const auto& object) {
    const std::string_view bytes = object.second;
    if (bytes.size() < blocks::kFooterBytes) return false;
    const auto footer = blocks::DecodeFooter(bytes.substr(bytes.size() - blocks::kFooterBytes));
    return footer.has_value() && footer->id.block == block;
  });
  if (count != 1 && site.world->now() - began < site.options.fan_out_step) {
    Violate("blocks", Concat("a fan-out writer has stored block ", block, " ", count, " times"));
  }
}

// Checks what can only be demanded of a cluster without faults: a fan-out writer stores one object,
// and a block recovery waits neither for a server without a replica, nor for a dead one if another
// one suffices. Runs on the calling thread. `number` is as for a ContentWriter. REQUIRES:
// recoveries wait for a dead server for `gone`, which is 40 s at least.
void RunDrill(Site* site, uint64_t number, Duration gone) {
  ContentWriter writer(site, number);
  const auto begin = [&] { return writer.Create(kDrillPath, 3).ok() && writer.AddBlock().ok(); };
  const Micros began = site->world->now();
  if (begin() && writer.Fill(100, /*ends=*/true, /*fan_out=*/true).ok()) {
    ExpectOneObject(*site, writer.job().block.id, began);
  }
  if (begin()) ExpectRecovery(site, "a block without replicas");
  if (begin() && writer.job().servers.size() > 1 && writer.Fill(100, false, false).ok()) {
    site->servers.at(writer.job().servers.back())->Crash(DataServer::Loss::kUnsynced, gone * 3 / 4);
    ExpectRecovery(site, "a block with one dead server");
  }
}

// Restarts, drains or replaces each server in turn. A stock writer must not notice. REQUIRES: there
// are no faults, and three servers at least.
void RollUnderWriter(Site* site, uint64_t number,
                     const std::vector<std::unique_ptr<DataServer>>& servers, Dice* dice,
                     Threads* threads) {
  for (const auto& server : servers) server->Drain(false, 10 * kSecond);
  ContentWriter writer(site, number);
  const auto expect = [](const absl::Status& done) {
    if (!done.ok()) Violate("liveness", Concat("without faults, a write fails: ", done.message()));
  };
  expect(writer.Create("/rolled", 3));
  expect(writer.AddBlock());
  // After an append, the replicas that move lack the beginning of the block.
  if (dice->Percent(50)) {
    // An abandoned block may wait for the timeout of its connection.
    const auto count_replicas = [&] {
      uint64_t count = 0;
      for (const auto& server : servers)
        count += server->DescribeIfCalm().value_or(blocks::DataServerInfo()).open_blocks;
      return count;
    };
    const uint64_t before = count_replicas();
    expect(writer.Fill(dice->Between(1, 5'000), /*ends=*/true, /*fan_out=*/false));
    expect(writer.Complete());
    Sleep(kSecond);
    if (count_replicas() > before) Violate("garbage", "a replica outlasts the end of its block");
    expect(writer.Append("/rolled", /*new_block=*/false));
  }
  const auto rolling = std::make_shared<bool>(true);
  threads->Spawn([&servers, dice, rolling] {
    for (const auto& server : servers) {
      Sleep(8 * kSecond);
      if (servers.size() > 3 && dice->Percent(50) && !server->Drain(true, 60 * kSecond))
        Violate("liveness", "a drain does not end");
      const bool replace = dice->Percent(50);
      server->Stop(dice->Between(kSecond, 10 * kSecond), replace);
      while (!server->DescribeIfCalm().value_or(blocks::DataServerInfo{.ready = false}).ready)
        Sleep(kSecond);
    }
    *rolling = false;
  });
  writer.KeepOpenWhile([rolling] { return *rolling; });
  const absl::Status written = writer.Fill(10'000, /*ends=*/true, /*fan_out=*/false);
  if (!written.ok() || !writer.Complete().ok())
    Violate("pipeline", Concat("a rolling restart fails a writer: ", written.message()));
  site->probes->Hit(Probe::kRollingRestarts);
}

constexpr blocks::RecoveryTimeouts kTimeouts = {3 * kSecond, 12 * kSecond, 40 * kSecond};

// Has the file of a live writer closed by a forced recovery, while its servers reach no
// master. Once they are back, they must stop acknowledging bytes that no file gets. REQUIRES: there
// are no faults. With `in_safe_mode`, they return while the masters are in it, and can act only
// afterwards.
void ForceRecoveryUnderWriter(Site* site, uint64_t number, bool in_safe_mode, Dice* dice,
                              Threads* threads) {
  constexpr char kPath[] = "/forced";
  ContentWriter writer(site, number);
  if (!writer.Create(kPath, 1).ok() || !writer.AddBlock().ok()) return;
  if (dice->Percent(50) && !(writer.Fill(100, /*ends=*/true, /*fan_out=*/false).ok() &&
                             writer.Complete().ok() && writer.Append(kPath, false).ok()))
    return;
  constexpr Duration kAbsence = 2 * kTimeouts.gone;
  const Duration poll = site->options.poll_interval;
  const Duration safe_mode_lasts = 5 * poll, fails_within = (in_safe_mode ? 20 : 10) * poll;
  std::optional<Micros> back;
  writer.KeepOpenWhile([&] {
    if (!back.has_value()) {
      back = site->world->now() + kAbsence;
      for (const std::string& id : writer.job().servers)
        site->servers.at(id)->CutOffMasters(kAbsence);
      (void)site->masters->Do(ns::RecoverLease{kPath, "recoverer"});
      if (in_safe_mode) {
        threads->Spawn([site, until_back = *back - site->world->now(), poll, safe_mode_lasts] {
          Sleep(until_back - poll);
          (void)site->masters->Do(ns::SetSafeMode{.on = true});
          Sleep(safe_mode_lasts);
          (void)site->masters->Do(ns::SetSafeMode{.on = false});
        });
      }
    }
    if (site->world->now() > *back + fails_within)
      Violate("acknowledged-bytes", "a writer goes on after a forced recovery of its block");
    return true;
  });
  const bool failed = !writer.Fill(100'000, /*ends=*/false, /*fan_out=*/false).ok();
  if (failed && site->world->now() >= back.value_or(kNever))
    site->probes->Hit(Probe::kFencedWriters);
}

constexpr Duration kShortGcDelay = kSecond, kLongGcDelay = 25 * kSecond;
// Servers, writers and readers have the numbers below these.
constexpr uint64_t kRehearsalNumber = 50, kDrillNumber = 51, kNumbersPerCluster = 300;

// Production's timers, but short enough to fire many times in a run.
blocks::DataNodeOptions DrawNodeOptions(const RunConfig& config, Dice* dice) {
  blocks::DataNodeOptions options{.reserve_bytes = 1,
                                  .pipeline_timeout = 3 * kSecond,
                                  .pipeline_step = kSecond,
                                  .packet_timeout = 45 * kSecond,
                                  .gc_interval = 2 * kSecond,
                                  .cleanup_interval = 3 * kSecond,
                                  .page_rows = config.options.small_limits ? 2u : 28u,
                                  .scrub_period = 30 * kSecond,
                                  .deletes_orphans = true,
                                  .most_orphans_percent = 100,
                                  .bugs = config.options.bugs,
                                  .buggify = config.buggify};
  DrawBufferSizes(dice, &options);
  if (dice->Percent(50)) options.cleanup_interval = 20 * kSecond;
  if (dice->Percent(50)) options.orphan_interval = 3 * kSecond;
  return options;
}

}  // namespace

DataPath::DataPath(World* world, Probes* probes, BlockStore* store, const RunConfig& config,
                   uint64_t generation, MakeMasters make_masters)
    : config_(config),
      first_number_(generation * kNumbersPerCluster),
      dice_(world, DecisionKey::Of(5700, generation)),
      options_{kTimeouts, dice_.Percent(60) ? kShortGcDelay : kLongGcDelay, config.options.bugs},
      oracle_(world, probes, store, kTimeouts),
      masters_(make_masters(options_)),
      site_{world,
            probes,
            store,
            masters_.get(),
            &oracle_,
            config.node.namespaces.front(),
            DrawNodeOptions(config, &dice_)},
      clients_(world),
      operator_(world),
      nemesis_(world) {
  Dice cache_dice(world, DecisionKey::Of(5701, generation));
  DrawCache(&cache_dice, &site_);
  site_.policies = site_.cache_bytes > 0 && config.options.released == nullptr;
  for (int i = 1; i <= config.data_servers; ++i) {
    servers_.push_back(std::make_unique<DataServer>(&site_, first_number_ + i));
  }
  if (servers_.empty()) return;
  site_.on_removal = [this](const DataServer& server, ns::BlockId block, const std::string& bytes) {
    CheckRemoval(server, block, bytes);
  };
  masters_->Watch(
      [this](const auto& command, const auto& reply) { oracle_.OnCommand(command, reply); });
}

void DataPath::Start() {
  if (servers_.empty()) return;
  masters_->Start();
  for (const auto& server : servers_) server->Start();
  const bool own_files = config_.own_files;
  for (uint64_t i = 0; i < config_.content_writers; ++i) {
    clients_.Spawn([this, i, own_files] {
      ContentWriter writer(&site_, first_number_ + i);
      RunClient(i, [&](uint64_t call) { writer.DoSomething(call, own_files); });
    });
  }
  for (uint64_t i = kContentWriters; i < kContentWriters + config_.content_readers; ++i) {
    clients_.Spawn([this, i, own_files] {
      // In a whole cluster, a command can take long to be committed.
      const Duration grace = config_.options.part == Tier::kPipeline ? 20 * kSecond : 2 * kSecond;
      ContentReader reader(&site_, first_number_ + i,
                           options_.gc_delay == kLongGcDelay ? grace : 0);
      RunClient(i, [&](uint64_t call) {
        reader.ReadSomething(call, own_files ? config_.content_writers : 0);
      });
    });
  }
  // Whole clusters have quotas, whose usage by snapshots the model does not know.
  if (config_.snapshots && config_.options.part == Tier::kPipeline) {
    site_.snapshots = true;
    clients_.Spawn([this] {
      RunClient(kContentWriters + config_.content_readers, [this](uint64_t call) {
        WatchSnapshot(&site_, Dice(site_.world, DecisionKey::Of(5517, call)));
      });
    });
  }
  nemesis_.Spawn([this] { RunNemesis(); });
  if (!config_.options.part) operator_.Spawn([this] { RunOperator(); });
}

void DataPath::Halt() {
  for (Threads* const threads : {&nemesis_, &operator_, &clients_}) threads->Kill();
  for (const auto& server : servers_) server->Halt();
}

void DataPath::RunClient(uint64_t client, const std::function<void(uint64_t)>& step) {
  // Other clients have smaller numbers.
  const uint64_t number = 1000 + client;
  Director& director = site_.world->director();
  const auto make = [&](uint64_t call) {
    const size_t handle = director.RecordCall(number, call);
    if (director.planned() != nullptr && site_.world->tracing()) {
      const char* const verb = client < kContentWriters ? " writes" : " reads";
      site_.world->Trace("cli", Concat("client-", number, verb, " a file"), Timeline::Kind::kCall);
    }
    step(call);
    director.RecordAnswer(handle, /*changed_nothing=*/client >= kContentWriters);
  };
  if (director.planned() == nullptr) {
    Dice dice(site_.world, DecisionKey::Of(5800, first_number_, number));
    for (uint64_t call = 1; true; ++call) {
      Sleep(dice.Between(kMillisecond, config_.think_high));
      if (stopping_) return;
      make(call);
    }
  }
  const auto due = std::make_shared<std::deque<uint64_t>>();
  director.Subscribe(number, [this, due](uint64_t call) {
    due->push_back(call);
    news_.Notify();
  });
  for (; true; due->pop_front()) {
    news_.Await(kNever, [&] { return stopping_ || !due->empty(); });
    if (stopping_) return;
    make(due->front());
  }
}

void DataPath::CheckRemoval(const DataServer& server, ns::BlockId block,
                            const std::string& bytes) const {
  const std::optional<ContentOracle::Unstored> owed = oracle_.FindUnstored(server.id(), block);
  if (!owed || bytes.find(owed->tail) == std::string::npos || server.Has(owed->tail)) return;
  // Any client may have deleted the file.
  if (masters_->FindBlock(owed->file, block).open)
    Violate("acknowledged-bytes",
            Concat(server.id(), " removes its replica of block ", block, ", which is not stored"));
}

// ---- Faults ----

void DataPath::RunNemesis() {
  for (uint64_t round = 1; !site_.world->frozen(); ++round) {
    Sleep(config_.data_nemesis_interval);
    for (size_t i = 0; i < servers_.size(); ++i) {
      Dice dice(site_.world, DecisionKey::Of(5900, first_number_, round, i));
      Strike(i, &dice);
    }
    Dice dice(site_.world, DecisionKey::Of(5901, first_number_, round));
    if (!dice.Fault(FaultKind::kDataServerCrash, {1, 60})) continue;
    for (const auto& server : servers_) {
      server->Crash(DataServer::Loss::kUnsynced, dice.Between(kMillisecond, 2 * kSecond));
    }
  }
}

void DataPath::Strike(size_t index, Dice* dice) {
  DataServer* const server = servers_[index].get();
  const Duration time = StrikeDataServer(server, index + 1, {&operator_, kTimeouts.gone}, dice);
  // A server that has never joined a cluster would join that one.
  const auto self = server->DescribeIfCalm();
  if (self.has_value() && self->cluster != 0 &&
      dice->Fault(FaultKind::kEmptyMasters, {1, 100}, index + 1)) {
    empty_masters_.push_back(
        std::make_unique<SoloMaster>(site_.world, kv::MemoryStore::Map(), options_));
    empty_masters_.back()->Apply(ns::CreateNamespace{site_.namespace_name});
    server->Misdirect(empty_masters_.back().get(), time);
  }
}

// ---- The operator ----

bool DataPath::AllServersCalm() {
  return std::all_of(servers_.begin(), servers_.end(), [](const auto& server) {
    return server->DescribeIfCalm().value_or(blocks::DataServerInfo{.ready = false}).healthy();
  });
}

// After a rescue or restore of this cluster, it is a guest in its own store.
void DataPath::ClaimStore() {
  const auto answer = masters_->Ask([](auto&) { return MasterGroup::Plan(ns::GetSafeMode{}); });
  if (answer.ok()) (void)answer->manager->ClaimVolumes(site_.world->now());
}

void DataPath::StartWriterDrill() {
  const bool rolls = servers_.size() >= 3 && dice_.Percent(20);
  if (!rolls && !dice_.Percent(5)) return;
  operator_.Spawn([this, rolls] {
    // The last faults wear off.
    Sleep(30 * kSecond);
    const uint64_t number = first_number_ + kDrillNumber;
    if (rolls) return RollUnderWriter(&site_, number, servers_, &dice_, &operator_);
    // In the other tiers, safe mode belongs to the workload.
    const bool in_safe_mode = config_.options.part == Tier::kPipeline && dice_.Percent(50);
    ForceRecoveryUnderWriter(&site_, number, in_safe_mode, &dice_, &operator_);
  });
}

void DataPath::RunOperator() {
  Sleep(dice_.Between(10 * kSecond, 30 * kSecond));
  if (dice_.Fault(FaultKind::kSecondCluster, {1, 2})) {
    RehearseRestore(site_, options_, first_number_ + kRehearsalNumber);
  }
  while (!stopping_ || !site_.world->frozen() || !clients_.empty() || !AllServersCalm() ||
         masters_->state().safe_mode()) {
    Sleep(kSecond);
  }
  // The masters hear of all servers.
  Sleep(2 * kSecond);
  if (config_.own_files) RunDrill(&site_, first_number_ + kDrillNumber, kTimeouts.gone);
  nemesis_.Spawn([this] {
    for (; true; Sleep(5 * kSecond)) ClaimStore();
  });
}

// ---- At rest ----

std::string DataPath::FindUnrest() {
  if (servers_.empty()) return "";
  if (!clients_.empty() || !operator_.empty()) return "a client with contents is at work";
  for (const auto& server : servers_) {
    const auto self = server->DescribeIfCalm();
    if (!self.has_value()) return Concat("data server ", server->id(), " is away");
    if (self->open_blocks > 0) return Concat("data server ", server->id(), " keeps a replica");
  }
  const ns::Reply dead = masters_->Query(ns::ListDeadObjects{.dead_for_millis = 0});
  return std::get<ns::DeadObjects>(dead.value).objects.empty() ? "" : "garbage is not deleted";
}

void DataPath::CheckAtRest() {
  if (servers_.empty()) return;
  for (const auto& [id, server] : site_.servers) oracle_.CheckLostAndFound(id, server->Files());
  for (const auto& server : servers_) {
    if (config_.options.part == Tier::kPipeline)
      oracle_.CheckNothingElseIsLost(server->id(), server->Files());
  }
  if (masters_->state().block_faults().missing > 0) {
    Violate("blocks", "an object is reported as missing, but none is");
  }
  const NamedObjects known = FindObjects(masters_->rows());
  for (const blocks::ObjectId& object : oracle_.reported()) {
    const std::string name = blocks::ObjectName(masters_->state().volumes().front().id, object);
    if (known.needed.contains(name) || known.dead.contains(name) || site_.store->WasDeleted(name)) {
      continue;
    }
    Violate("garbage",
            Concat("nobody will delete object ", name, ", which was reported to the masters"));
  }
}

}  // namespace jfs::sim
