#include "sim/blocks/check_objects.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/blocks/object_format.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {
namespace {

// `writing`: the block is being written, or was when its file was deleted. So its object has only
// what it had before.
void CheckBlock(const ns::Block& block, bool writing, std::string_view whose,
                const std::string& volume_id, const BlockStore& store,
                const std::map<blocks::ObjectId, ns::PendingObject>& pending) {
  std::string content;  // of the block, as the extents so far have it
  for (const ns::Extent& extent : block.object.extents()) {
    const blocks::ObjectId id{block.id, extent.stamp};
    const auto fail = [&](std::string_view what) {
      Violate("blocks",
              Concat("block ", block.id, " of ", whose, " with stamp ", id.stamp, ": ", what));
    };
    const auto found = store.objects().find(blocks::ObjectName(volume_id, id));
    if (found == store.objects().end() && !pending.contains(id)) fail("its object is gone");
    const std::string_view object = pending.contains(id) ? pending.at(id).contents : found->second;
    const uint64_t bytes = extent.bytes();
    if (object.size() != blocks::ObjectBytes(bytes)) fail("its object has another size");
    const std::optional<blocks::Footer> footer =
        blocks::DecodeFooter(object.substr(object.size() - blocks::kFooterBytes));
    if (!footer || footer->id != id || footer->extent() != extent)
      fail("its object has a wrong footer");
    if (extent.start > content.size()) fail("its extents leave a gap");
    content.resize(extent.start);
    if (Crc32c(content) != footer->prefix.crc32c) fail("it continues other bytes");
    content += object.substr(0, bytes);
    const std::string_view sums = object.substr(bytes, blocks::ChunksOf(bytes) * blocks::kSumBytes);
    if (Crc32c(content) != footer->crc32c || Crc32c(sums) != footer->sums_crc32c)
      fail("its object has wrong checksums");
    if (block.bytes > block.object.bytes && !writing) fail("it is longer than its object");
  }
}

ns::BlockId LastBlock(const kv::MemoryStore::Map& rows, const ns::FileRecord& file) {
  const uint64_t last = file.block_count - 1;
  if (last < file.inline_blocks.size()) return file.inline_blocks[last].id;
  ns::Block block;
  const auto row = rows.find(ns::BlockKey(file.id, static_cast<uint32_t>(last)));
  return row != rows.end() && ns::DecodeRecord(row->second, &block) ? block.id : 0;
}

// The blocks in some rows of a namespace.
struct Contents {
  struct Stored {
    ns::Block block;
    ns::InodeId file = 0;
  };
  struct Dead {
    ns::DeadObjectId id;
    uint32_t volume = 0;
  };
  std::map<uint32_t, std::string> volumes;  // their ids
  std::vector<Stored> stored;
  std::vector<Dead> dead;
  std::map<blocks::ObjectId, ns::PendingObject> pending;
  std::set<ns::BlockId> written;  // blocks that are being written
  std::set<ns::InodeId> files;    // without those that are deleted, and still have rows
};

Contents ReadContents(const kv::MemoryStore::Map& rows) {
  Contents contents;
  const auto add = [&](const ns::Block& block, ns::InodeId file) {
    if (block.object.exists()) contents.stored.push_back({block, file});
  };
  for (const auto& [key, value] : rows) {
    ns::InodeId inode = 0;
    uint32_t number = 0;
    std::string_view name;
    ns::Block block;
    ns::EntryRecord entry;
    ns::VolumeRecord volume;
    ns::DeadObjectId id;
    ns::DeadObjectRecord death;
    ns::PendingObjectId pending;
    if (ns::ParseBlockKey(key, &inode, &number) && ns::DecodeRecord(value, &block)) {
      add(block, inode);
    } else if (ns::ParseEntryKey(key, &inode, &name) && ns::DecodeRecord(value, &entry)) {
      contents.files.insert(entry.file.id);
      for (const ns::Block& one : entry.file.inline_blocks) add(one, entry.file.id);
      if (entry.file.open_block_bytes) contents.written.insert(LastBlock(rows, entry.file));
    } else if (ns::ParseVolumeKey(key, &number) && ns::DecodeRecord(value, &volume)) {
      contents.volumes.emplace(number, volume.id);
    } else if (ns::ParseDeadObjectKey(key, &id) && ns::DecodeRecord(value, &death)) {
      contents.dead.push_back({id, death.volume});
    } else if (ns::ParsePendingKey(key, ns::Prefix::kPendingDeath, &pending) &&
               ns::DecodeRecord(value, &death)) {
      contents.dead.push_back({{UINT64_MAX, pending.block, pending.stamp}, death.volume});
    } else if (ns::ParsePendingKey(key, ns::Prefix::kPendingObject, &pending)) {
      ns::DecodeRecord(value, &contents.pending[{pending.block, pending.stamp}]);
    }
  }
  return contents;
}

const std::string& FindVolume(const Contents& contents, uint32_t volume, ns::BlockId block) {
  const auto found = contents.volumes.find(volume);
  if (found == contents.volumes.end()) {
    Violate("blocks", Concat("an object of block ", block, " is in volume ", volume,
                             ", which is not one of ", contents.volumes.size()));
  }
  return found->second;
}

NamedObjects NamesOf(const Contents& contents) {
  NamedObjects objects;
  for (const auto& [block, file] : contents.stored) {
    const std::string& volume = FindVolume(contents, block.object.volume, block.id);
    for (const ns::Extent& extent : block.object.extents())
      objects.needed.emplace(blocks::ObjectName(volume, {block.id, extent.stamp}), file);
  }
  for (const auto& [id, volume] : contents.dead) {
    objects.dead.emplace(
        blocks::ObjectName(FindVolume(contents, volume, id.block), {id.block, id.stamp}), id);
  }
  return objects;
}

}  // namespace

NamedObjects FindObjects(const kv::MemoryStore::Map& rows) { return NamesOf(ReadContents(rows)); }

NamedObjects CheckObjects(std::string_view whose, const kv::MemoryStore::Map& rows,
                          const BlockStore& store) {
  const Contents contents = ReadContents(rows);
  for (const auto& [block, file] : contents.stored) {
    const std::string& volume = FindVolume(contents, block.object.volume, block.id);
    const bool writing = contents.written.contains(block.id) || !contents.files.contains(file);
    CheckBlock(block, writing, whose, volume, store, contents.pending);
  }
  return NamesOf(contents);
}

uint64_t ObjectLedger::Check(uint64_t cluster, const NamedObjects& now, const BlockStore& store) {
  if (std::exchange(cluster_, cluster) != cluster) last_ = {};
  uint64_t moved = 0;
  const auto check = [&](const std::string& name) {
    if (now.needed.contains(name) || now.dead.contains(name) || store.WasDeleted(name)) return;
    Violate("blocks", Concat("nobody will delete object ", name, ", which no block needs"));
  };
  for (const auto& [name, file] : last_.needed) {
    check(name);
    const auto found = now.needed.find(name);
    if (found != now.needed.end() && found->second != file) ++moved;
  }
  for (const auto& [name, died] : last_.dead) check(name);
  last_ = now;
  return moved;
}

uint64_t CountOrphans(const NamedObjects& known, const BlockStore& store) {
  uint64_t orphans = 0;
  for (const auto& [name, bytes] : store.objects()) {
    // Markers have no '_' in their names.
    const bool of_block = name.find('_') != std::string::npos;
    if (of_block && !known.needed.contains(name) && !known.dead.contains(name)) ++orphans;
  }
  return orphans;
}

}  // namespace jfs::sim
