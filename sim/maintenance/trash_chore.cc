#include "sim/maintenance/trash_chore.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "core/ns/rows/keys.h"
#include "sim/blocks/cluster_masters.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

constexpr int64_t kTrashSeconds = 15, kClockErrorSeconds = 4;
constexpr std::string_view kEmptierAddress = "trash/";

}  // namespace

void TrashChore::Do(uint64_t call, Dice* dice) {
  if (call == 1) {
    for (const NodeId node : setting_.cluster->nodes())
      setting_.threads->Spawn([this, node] { RunEmptier(node); });
  }
  const uint64_t user = dice->Between(0, 2);
  // Users also keep other things there.
  if (dice->Percent(10)) {
    (void)setting_.masters->Do(ns::Create{.path = Concat("/user/u", user, "/.Trash/000101000000"),
                                          .client_name = "trash-user",
                                          .block_size = uint64_t{1} << 20});
    return;
  }
  constexpr const char* kPlaces[] = {"Current", "Current",        "Current",          "Current",
                                     "mine",    "991231235959-1", "000101000000-mine"};
  const std::string path =
      Concat("/user/u", user, "/.Trash/", kPlaces[dice->Between(0, std::size(kPlaces) - 1)], "/d",
             call % 8);
  setting_.world->Trace("cli", "puts " + path + " into the trash", Timeline::Kind::kCall);
  (void)setting_.masters->Do<ns::Truth>(ns::Mkdirs{path});
}

void TrashChore::RunEmptier(NodeId node) {
  Process& process = setting_.cluster->process(node);
  Dice dice(setting_.world, DecisionKey::Of(6610, setting_.generation, node.value));
  const auto clock = [&] {
    return absl::FromUnixMillis(
        static_cast<int64_t>(process.clock().Wall(setting_.world->now()).value));
  };
  const trash::TrashEmptier::Options options{.keep = absl::Seconds(kTrashSeconds),
                                             .round_interval = absl::Seconds(3),
                                             .zone = absl::FixedTimeZone(8 * 3600),
                                             .page_entries = 2,
                                             .most_clock_error = absl::Seconds(kClockErrorSeconds),
                                             .bugs = process.config().bugs};
  std::optional<trash::TrashEmptier> emptier;
  for (uint64_t run = 0, idle_ticks = 0; !setting_.stopping; Sleep(kSecond)) {
    if (!process.running() || process.paused() || !process.status().serving) continue;
    if (std::exchange(run, process.run()) != run) {
      emptier.emplace(options, clock());
      idle_ticks = 0;
    }
    if (++idle_ticks > 15) Blame("trash", node, "leads, but begins no round");
    int64_t set_back = 0;
    CheckCommitted();
    const std::map<std::string, uint64_t> waiting = waiting_;
    bool smooth = true;
    for (auto call = emptier->Tick(clock(), {1}); call;) {
      idle_ticks = 0;
      std::optional<node::ClientReply> reply = Submit(process, *std::move(call));
      // A large trash makes a round slow.
      if (dice.Fault(FaultKind::kStateSlow, {1, 20}, 100 + node.value))
        Sleep(dice.Between(0, 15 * kSecond));
      if (!process.running() || process.run() != run) reply.reset();
      smooth &=
          reply && reply->outcome == node::ClientReply::Outcome::kReply &&
          process.node().state() != nullptr &&
          (reply->reply.code == ns::Code::kOk || reply->reply.code == ns::Code::kDirectoryNotEmpty);
      if (!reply) break;
      // The round also ends if the row with the cluster's time has rotted.
      std::string row;
      bool found = false;
      smooth = smooth &&
               process.node().rows().Get(ns::MetaKey(ns::MetaRow::kCounters), &row, &found).ok();
      // Steps at random times would hardly ever hit a round.
      if (set_back == 0 && dice.Fault(FaultKind::kClockStep, {1, 30}, 100 + node.value)) {
        set_back = static_cast<int64_t>(dice.Between(1'000, 60'000));
        process.clock().StepWall(-set_back);
      }
      call = emptier->OnReply(clock(), *reply,
                              process.node().state() != nullptr ? &process.node().rows() : nullptr);
    }
    process.clock().StepWall(set_back);
    for (const Event& event : emptier->TakeEvents()) {
      setting_.world->Trace(process.name(), event.text);
      smooth &= event.severity == Event::Severity::kInfo;
    }
    CheckCommitted();
    if (!smooth || idle_ticks > 0) continue;
    for (const auto& [path, since] : waiting) {
      if (waiting_.contains(path) && waiting_[path] == since)
        Blame("trash", node, "has left out ", path);
    }
  }
}

std::optional<node::ClientReply> TrashChore::Submit(Process& process,
                                                    trash::TrashEmptier::Call call) {
  ns::Caller caller = MasterGroup::Superuser();
  caller.address = Concat(kEmptierAddress, ++submitted_);
  Call request;
  if (auto* const operation = std::get_if<ns::Operation>(&call.request)) {
    request = ns::Command{call.ns, caller, {}, std::move(*operation)};
  } else {
    request = ns::ReadRequest{call.ns, caller, std::get<ns::Query>(call.request)};
  }
  const uint64_t run = process.run();
  const auto slot = std::make_shared<ReplySlot>();
  setting_.cluster->SubmitLocally(process.id(), std::move(request), ReplySlot::Filling(slot));
  // Its master may stand still for ever.
  while (!slot->ended && !setting_.stopping) slot->Await(setting_.world->now() + kSecond);
  while (process.running() && process.paused() && !setting_.stopping) Sleep(100 * kMillisecond);
  return process.running() && process.run() == run ? slot->reply : std::nullopt;
}

void TrashChore::CheckCommitted() {
  const CommittedHistory& history = setting_.cluster->history();
  while (checked_ < history.last()) {
    const CommittedHistory::Entry& entry = history.at(++checked_);
    cluster_time_.wall = std::max(cluster_time_.wall, entry.wall);
    cluster_time_.log_millis += entry.elapsed_millis;
    for (const CommittedHistory::Command& one : entry.commands) {
      if (!one.changed || one.repeated) continue;
      const ns::Operation& operation = one.command.operation;
      if (const auto* const made = std::get_if<ns::Mkdirs>(&operation)) {
        if (made->path.find("/.Trash/") != std::string::npos) {
          const std::string place = made->path.substr(0, made->path.rfind('/'));
          last_filled_[place] = cluster_time_;
          if (place.ends_with("/Current")) waiting_.try_emplace(place, checked_);
        }
      }
      if (!one.command.caller.address.starts_with(kEmptierAddress)) continue;
      if (const auto* const moved = std::get_if<ns::Rename2>(&operation)) {
        waiting_.erase(moved->source);
        last_filled_[moved->target] = std::exchange(last_filled_[moved->source], {});
        continue;
      }
      const std::string& path = std::get<ns::Delete>(operation).path;
      setting_.probes->Hit(Probe::kTrashEmptied);
      // Names have whole seconds.
      const Time& filled = last_filled_[path];
      const uint64_t age = std::max(cluster_time_.wall.value - filled.wall.value,
                                    cluster_time_.log_millis - filled.log_millis);
      if (age < (kTrashSeconds - kClockErrorSeconds - 1) * 1000 || path.ends_with("mine") ||
          path.ends_with("/000101000000") || path.ends_with("/Current")) {
        Violate("trash",
                Concat(path, " is deleted ", age, " ms after a user has put something there"));
      }
    }
  }
}

}  // namespace jfs::sim
