#include "sim/namespace_tier/hostile_calls.h"

#include <memory>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "core/kv/memory_store.h"
#include "core/ns/api/codec.h"
#include "core/ns/api/error_text.h"
#include "core/ns/recovery/fsck.h"
#include "sim/model/text.h"
#include "sim/namespace_tier/call_generator.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// Changes the encoding, and so reaches every argument of every kind of command.
ns::Command AlterArguments(const ns::Command& command, Random* random) {
  const std::string entry =
      ns::EncodeCommandBatch({.commands = {{.operation = command.operation}}});
  for (int attempt = 0; attempt < 10; ++attempt) {
    std::string altered = entry;
    const uint64_t at =
        entry.size() - 1 -
        random->Below(random->Chance(1, 2) ? std::min<size_t>(entry.size(), 12) : entry.size());
    const std::string numbers[] = {
        std::string(1, '\0'), std::string(1, static_cast<char>(random->Below(128))),
        std::string(8, '\xff') + '\x7f', std::string(9, '\xff') + '\x01'};
    size_t length = 1;
    while (at + length < entry.size() && (entry[at + length - 1] & 0x80) != 0) ++length;
    altered.replace(at, length, numbers[random->Below(4)]);
    const absl::StatusOr<ns::CommandBatch> decoded = ns::DecodeCommandBatch(altered);
    if (decoded.ok() && decoded->commands.size() == 1 &&
        decoded->commands[0].operation.index() == command.operation.index()) {
      return {command.ns, command.caller, command.call, decoded->commands[0].operation};
    }
  }
  return command;
}

ns::Command AnyAdministration(const ns::Namespace& state, Random* random) {
  const uint64_t sequence = state.position().sequence();
  const std::string names[] = {"namespace-1", "Other_2", "", "a{", std::string(64, 'n')};
  const ns::Operation operations[] = {
      ns::DisableMirror{},
      ns::BeginBackfill{.outbox_bytes = random->Below(2000), .only_if_stale = random->Chance(1, 2)},
      ns::FinishBackfill{sequence + random->Below(3)},
      ns::MirrorProgress{random->Below(sequence + 2)},
      ns::SetMirror{.on = random->Chance(1, 2), .whole = random->Chance(1, 2)},
      ns::CreateNamespace{names[random->Below(5)]},
      ns::RenameNamespace{names[random->Below(2)], names[random->Below(5)]},
      ns::OpenVolume{names[random->Below(3)], std::string(random->Between(15, 16), 'u'), 1},
      ns::MoveVolume{1, std::string(random->Below(2) * 5000, 'u')},
      ns::FinishRecovery{random->Chance(1, 2), ""},
      ns::ClaimRecovered{static_cast<uint16_t>(state.position().lineage() + random->Below(3)),
                         true},
      ns::BeginLineage{},
      ns::Delete{"/" + std::string(1, static_cast<char>(random->Between('a', 'f'))), true},
      ns::FinishDeletes{100}};
  ns::Command command{
      1, model::CallGenerator::Superuser(), {}, operations[random->Below(std::size(operations))]};
  if (random->Chance(1, 6)) command.caller = {.user = "mallory"};
  return command;
}

}  // namespace

void TryHostileCommands(const model::Production& state, const ns::CommandBatch& next,
                        const std::vector<ns::Command>& earlier, PlantedBugs bugs, Random* random) {
  kv::MemoryStore rows(state.store().contents());
  const std::unique_ptr<ns::Namespace> copy = ns::Namespace::Open(rows, bugs).value();
  bool only_clients = copy->recovery().state == ns::RecoveryState::kNone;
  const uint64_t mix = random->Below(3);
  std::string what;
  for (uint64_t i = 1; i <= 6; ++i) {
    ns::Command command = next.commands[random->Below(next.commands.size())];
    if (mix > 0 && random->Chance(2, 3)) {
      command = mix == 1 || earlier.empty() ? AnyAdministration(*copy, random)
                                            : earlier[random->Below(earlier.size())];
    }
    if (mix == 0 || random->Chance(1, 3)) command = AlterArguments(command, random);
    if (random->Chance(1, 10)) command.caller.user = "mallory";
    only_clients &= !command.caller.superuser && mix == 0;
    what += Concat(model::TextOf(command), "; ");
    const uint64_t later = random->Chance(1, 10) ? uint64_t{30} * 24 * 3600 * 1000 : 0;
    kv::WriteBatch changes;
    std::vector<ns::Reply> replies;
    const absl::Status applied =
        copy->Apply(rows, state.index() + i,
                    ns::EncodeCommandBatch(
                        {.wall = WallMillis(next.wall.value + later), .commands = {command}}),
                    &changes, &replies);
    if (!applied.ok()) Violate("apply", what + applied.ToString());
    (void)rows.Write(changes);
    if (replies[0].code != ns::Code::kOk) (void)ns::TextOf(replies[0].code, replies[0].arguments);
  }
  const auto reopened = ns::Namespace::Open(rows, bugs);
  if (!reopened.ok() || (*reopened)->state_hash() != copy->state_hash()) {
    Violate("state-hash",
            Concat("a restart finds another state after ", what, reopened.status().ToString()));
  }
  const std::vector<std::string> findings = ns::Fsck(rows).value();
  if (only_clients && !findings.empty()) Violate("fsck", what + findings.front());
  if (findings.empty() && random->Chance(1, 4)) {
    const absl::Status asked = AskEverything(*copy, rows, "/.reserved", random);
    if (!asked.ok()) Violate("tree", what + asked.ToString());
  }
}

void TryLateDuplicates(const model::Production& state, const std::vector<ns::Command>& earlier,
                       PlantedBugs bugs) {
  // While a file is open, only the retry cache tells a duplicate from a newer report.
  ns::CommandBatch late = {.commands = earlier};
  std::erase_if(late.commands, [&](const ns::Command& one) {
    const auto* const store = std::get_if<ns::StoreBlock>(&one.operation);
    const ns::InodeId file =
        store != nullptr ? store->file_id : std::get<ns::EndBlockRecovery>(one.operation).file_id;
    return state.get().LeaseOf(file).has_value();
  });
  kv::MemoryStore rows(state.store().contents());
  kv::WriteBatch changes;
  std::vector<ns::Reply> replies;
  const absl::Status applied =
      ns::Namespace::Open(rows, bugs)
          .value()
          ->Apply(rows, state.index() + 1, ns::EncodeCommandBatch(late), &changes, &replies);
  if (!applied.ok()) Violate("apply", applied.ToString());
  (void)rows.Write(changes);
  const std::vector<std::string> findings = ns::Fsck(rows).value();
  if (!findings.empty())
    Violate("fsck", "after late duplicates of data servers' calls: " + findings.front());
}

absl::Status AskEverything(const ns::Namespace& state, const kv::View& rows,
                           const std::string& odd_path, Random* random) {
  using Wanted = ns::GetFileInfo::Wanted;
  absl::Status first_error;
  const auto ask = [&](ns::Query query) {
    ns::ReadRequest request{1, model::CallGenerator::Superuser(), std::move(query)};
    if (random->Chance(1, 8)) request.caller = {.user = "alice"};
    ns::Reply reply;
    first_error.Update(state.FindLargeCheck(rows, &request, 1).status());
    first_error.Update(state.Read(rows, request, &reply));
    return std::move(reply.value);
  };
  for (const ns::Query& query : std::initializer_list<ns::Query>{
           ns::ListVolumes{}, ns::ListBlockRecoveries{}, ns::ListBlockFaults{},
           ns::ListDeadObjects{.dead_for_millis = 0}, ns::ListUsedObjects{}, ns::ListOpenFiles{},
           ns::ListOpenFiles{.below = odd_path}, ns::FindBlock{}, ns::ListSnapshots{},
           ns::ListSnapshots{"/"}, ns::ListCaptures{}, ns::ListEvents{}}) {
    ask(query);
  }
  // A corrupt tree can have a cycle.
  constexpr size_t kMostPaths = 60;
  std::vector<std::string> paths = {odd_path, "/"};
  for (size_t i = 0; i < std::min(paths.size(), kMostPaths); ++i) {
    const std::string path = paths[i];
    ask(ns::GetFileInfo{path, random->Chance(1, 2) ? Wanted::kFile : Wanted::kInode});
    ask(ns::GetContentSummary{path});
    ask(ns::GetXAttrs{path, {}});
    first_error.Update(state.LeaseAt(rows, 1, path).status());
    const ns::Value located = ask(ns::GetBlockLocations{path});
    if (const auto* const file = std::get_if<ns::BlockLocations>(&located)) {
      for (const ns::Block& block : file->blocks) ask(ns::FindBlock{file->file_id, block.id});
    }
    ask(ns::GetListing{path, Concat("/.reserved/.inodes/", random->Between(16'384, 16'400)), 1});
    const ns::Value listed = ask(ns::GetListing{path, "", 1000, /*need_locations=*/true});
    if (const auto* const listing = std::get_if<ns::Listing>(&listed)) {
      for (const ns::FileStatus& entry : listing->entries)
        paths.push_back(Concat(path == "/" ? "" : path, "/", entry.name));
    }
  }
  return first_error;
}

}  // namespace jfs::sim
