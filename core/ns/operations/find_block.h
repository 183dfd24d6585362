#ifndef CORE_NS_OPERATIONS_FIND_BLOCK_H_
#define CORE_NS_OPERATIONS_FIND_BLOCK_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/rows/records.h"
#include "core/ns/tree/state.h"

// Finds files and blocks by their ids, in any namespace.
namespace jfs::ns {

struct FileById {
  // 0 if the file is deleted. Its rows stay until FinishDeletes removes them.
  NamespaceId ns = 0;
  const Directory* parent = nullptr;
  std::string name;
  FileRecord record;  // only the id, if the file has no entry
};

absl::StatusOr<FileById> FindFileById(const State& state, const kv::View& view, InodeId id);

struct BlockAt {
  uint64_t index = 0;
  Block block;
};

// Finds a block among those that a file still has rows for, even if the file is deleted.
absl::StatusOr<std::optional<BlockAt>> FindBlockOf(const kv::View& view, const FileRecord& file,
                                                   BlockId id);

// Sets Object::lost in a block of an answer.
absl::Status NoteLoss(const State& state, const kv::View& view, Block* block);

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_FIND_BLOCK_H_
