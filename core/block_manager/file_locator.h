#ifndef CORE_BLOCK_MANAGER_FILE_LOCATOR_H_
#define CORE_BLOCK_MANAGER_FILE_LOCATOR_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/block_manager/block_manager.h"
#include "core/blocks/block_token.h"
#include "core/ns/api/reply.h"

// What a reader is told about a file: its length, and where and how to read each block.
namespace jfs::blocks {

struct LocatedBlock {
  ns::Block block;
  uint64_t offset = 0;  // in the file
  BlockToken token;
  // The best first. Valid until the registry of data servers changes.
  std::vector<const DataServerInfo*> servers = {};
};

struct LocatedFile {
  std::vector<LocatedBlock> blocks;  // those in the requested range
  std::optional<LocatedBlock> last;
  bool last_complete = false;  // if not, readers ask its servers for its length
  uint64_t length = 0;         // without a last block that is not complete
};

// `writers` is ns::Reply::server. It is unset for a listing, which does not say who writes a file.
// A stored block gets `locations` servers, if there are so many.
LocatedFile LocateFile(const BlockManager& manager, ns::NamespaceId ns,
                       const ns::BlockLocations& file, std::optional<std::string_view> writers,
                       const NetworkPlace& reader, size_t locations = BlockManager::kReaders);

}  // namespace jfs::blocks

#endif  // CORE_BLOCK_MANAGER_FILE_LOCATOR_H_
