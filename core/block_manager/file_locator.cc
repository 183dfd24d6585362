#include "core/block_manager/file_locator.h"

#include <algorithm>
#include <string>

#include "core/ns/api/server_list.h"

namespace jfs::blocks {
namespace {

// Only its writers have all bytes of an open block.
std::vector<const DataServerInfo*> FindWriters(const BlockManager& manager,
                                               std::string_view writers,
                                               const NetworkPlace& reader) {
  const DataServerRegistry& registry = manager.servers();
  const std::vector<std::string> ids = ns::ServersIn(std::string(writers));
  auto servers = registry.FindReady(ids);
  const bool any_ready = !servers.empty();
  // A server that leaves serves its replicas until they are stored. Java does not ask again when
  // it opens a file and gets no location.
  if (!any_ready) {
    for (const std::string& id : ids) {
      if (registry.Find(id) != nullptr && registry.FindLive(id) == nullptr &&
          registry.IsRestarting(id) && !registry.IsReplaced(id))
        servers.push_back(registry.Find(id));
    }
  }
  std::ranges::stable_sort(servers, {},
                           [&](const auto* server) { return server->DistanceTo(reader); });
  // The ready ones may have just failed, and a silent one may be back before its next heartbeat.
  for (const std::string& id : ids) {
    const DataServerInfo* const server = registry.Find(id);
    if (any_ready && server != nullptr && manager.IsSilent(*server)) servers.push_back(server);
  }
  return servers;
}

// The pipeline that a past state names is gone, or has other bytes by now. So its block counts as
// complete, and readers get an error after the stored bytes. It must stay one block: Java keeps its
// offset within a block when it asks for the locations again.
ns::BlockLocations WithoutPipeline(ns::BlockLocations file) {
  file.last_block_complete = true;
  if (!file.last_block.has_value()) return file;
  file.file_length += file.last_block->bytes;
  if (!file.blocks.empty() && file.blocks.back().id == file.last_block->id) {
    file.blocks.pop_back();
    if (file.last_block->bytes > 0) file.blocks.push_back(*file.last_block);
  }
  return file;
}

}  // namespace

LocatedFile LocateFile(const BlockManager& manager, ns::NamespaceId ns,
                       const ns::BlockLocations& file, std::optional<std::string_view> writers,
                       const NetworkPlace& reader, size_t locations) {
  const ns::Block last = file.last_block.value_or(ns::Block());
  const bool open = file.under_construction && !file.last_block_complete;
  if (open && manager.cluster_mode().kind == ns::ClusterMode::Kind::kPast) {
    return LocateFile(manager, ns, WithoutPipeline(file), writers, reader, locations);
  }
  // All of the last block is stored, and its writer has not gone on yet.
  const bool stored = open && writers == "" && last.object.exists();
  LocatedFile out{.last_complete = file.last_block.has_value() && (!open || stored),
                  .length = file.file_length + (stored ? last.bytes : 0)};
  const size_t copies = writers.has_value() ? manager.NoteReader(file, reader) : 1;
  const auto locate = [&](const ns::Block& block, uint64_t offset) {
    const bool is_last = file.last_block.has_value() && block.id == last.id;
    const bool written = is_last && !out.last_complete;
    // In `file.blocks`, an open block need not have the length that the namespace has recorded.
    LocatedBlock located{
        block, offset,
        manager.MakeToken(ns, file.file_id, is_last && open ? last : block, written, file.policy)};
    located.token.snapshot = file.snapshot;
    if (is_last && file.unstored_at.has_value()) {
      located.servers = FindWriters(manager, *file.unstored_at, reader);
      if (located.servers.empty() && file.partly_stored)
        located.servers = manager.Locate(block, reader, /*for_scheduler=*/false, locations);
    } else if (written) {
      located.servers = FindWriters(manager, writers.value_or(""), reader);
    } else if (block.object.exists() && block.bytes > 0) {
      located.servers =
          manager.Locate(block, reader, /*for_scheduler=*/!writers.has_value(), locations, copies);
    }
    return located;
  };
  uint64_t offset = file.first_offset;
  for (const ns::Block& block : file.blocks) {
    out.blocks.push_back(locate(block, offset));
    offset += block.bytes;
  }
  if (!file.last_block.has_value()) return out;
  out.last = locate(last, out.last_complete ? out.length - last.bytes : out.length);
  // Java takes a block without locations and bytes for empty, and would read a shorter file.
  if (open && !writers.value_or("").empty() && out.last->servers.empty() && last.bytes == 0) {
    out.last->block.bytes = 1;
  }
  return out;
}

}  // namespace jfs::blocks
