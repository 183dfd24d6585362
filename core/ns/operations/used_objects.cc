#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/status_macros.h"
#include "core/ns/operations/dead_objects.h"
#include "core/ns/operations/operations.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/rows/snapshot_rows.h"
#include "core/ns/tree/resolve.h"

namespace jfs::ns {
namespace {

void Add(InodeId file, const Block& block, UsedObjects* used) {
  if (!block.object.exists()) return;
  for (const Extent& extent : block.object.base) used->objects.push_back({block.id, extent.stamp});
  used->objects.push_back({block.id, block.object.stamp, file, block.object});
}

// Adds the blocks that are in a file's entry. The others have rows.
absl::Status AddFile(const kv::View& view, std::string_view key, std::string_view value,
                     UsedObjects* used) {
  FilePlaceRecord place;
  if (!DecodeRecord(value, &place)) return CorruptRow(key);
  // The entry is there even if the directory above it was deleted, until its rows are removed.
  JFS_ASSIGN_OR_RETURN(const std::optional<EntryRow> row,
                       ReadEntry(view, place.directory, place.name));
  if (!row) return CorruptRow(EntryKey(place.directory, place.name));
  const FileRecord& file = row->record.file;
  for (const Block& block : file.inline_blocks) Add(file.id, block, used);
  if (!file.open || file.block_count == 0) {
    return absl::OkStatus();
  }
  uint64_t unused_hash = 0;
  JFS_ASSIGN_OR_RETURN(const Block last, ReadBlock(view, file, file.block_count - 1, &unused_hash));
  used->objects.push_back({last.id, 0});
  return absl::OkStatus();
}

absl::Status AddRow(const kv::View& view, Prefix prefix, std::string_view key,
                    std::string_view value, UsedObjects* used) {
  if (prefix == Prefix::kFilePlace) return AddFile(view, key, value, used);
  if (prefix == Prefix::kBlock) {
    InodeId file = 0;
    uint32_t index = 0;
    Block block;
    if (!ParseBlockKey(key, &file, &index) || !DecodeRecord(value, &block)) return CorruptRow(key);
    Add(file, block, used);
    return absl::OkStatus();
  }
  if (prefix == Prefix::kCapture) {
    used->objects.push_back({BlockOfKeptKey(key), 0});
    return absl::OkStatus();
  }
  if (prefix == Prefix::kKeptExtent) {
    KeptRow row;
    KeptExtent extent;
    if (!DecodeKept(value, &row, &extent)) return CorruptRow(key);
    Add(extent.file_id, {.id = BlockOfKeptKey(key), .object = std::move(extent.object)}, used);
    return absl::OkStatus();
  }
  DeadObjectId id;
  if (!ParseDeadObjectKey(key, &id)) return CorruptRow(key);
  used->objects.push_back({id.block, id.stamp});
  return absl::OkStatus();
}

// See UsedObjects::alone.
Position LastAlone(const State& state) {
  const Position safe = LastSafeDeath(state);
  const MirrorRecord& mirror = state.outbox.record();
  if (safe.packed == 0 || state.holds.InheritedMillis(state.counters) > 0) return {};
  if (mirror.state != MirrorState::kOn) return Position{~uint64_t{0}};
  // Retained moments of an earlier lineage may need objects that this one has never known.
  const uint16_t lineage = state.counters.lineage;
  return safe.lineage() == lineage ? Position::Of(lineage, mirror.mirrored) : Position{};
}

}  // namespace

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListUsedObjects& query) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listUsedObjects"});
  }
  UsedObjects used{.moved = state.blocks_moved, .alone = LastAlone(state)};
  uint32_t left = std::max(query.limit, 1u);
  // One that dies on its way to the store is in none of the rows below.
  if (query.from.empty()) {
    for (const auto& [id, one] : state.pending_objects.all())
      used.objects.push_back({id.block, id.stamp});
  }
  // Objects move from files to snapshots, and from there to the garbage. So one that moves
  // meanwhile is found on a later page.
  for (const Prefix prefix : {Prefix::kBlock, Prefix::kCapture, Prefix::kFilePlace,
                              Prefix::kKeptExtent, Prefix::kDeadObject}) {
    if (prefix == Prefix::kDeadObject && state.bugs.Has(PlantedBug::kD19DeadNotUsed)) break;
    const std::string begin = PrefixOf(prefix);
    const std::string end = EndOf(begin);
    if (query.from >= end) continue;
    const auto at = view.Scan(std::max(begin, query.from), end);
    for (; at->Valid(); at->Next()) {
      if (left-- == 0) {
        used.next = std::string(at->key());
        return Answer(std::move(used));
      }
      JFS_RETURN_IF_ERROR(AddRow(view, prefix, at->key(), at->value(), &used));
    }
    JFS_RETURN_IF_ERROR(at->status());
  }
  return Answer(std::move(used));
}

}  // namespace jfs::ns
