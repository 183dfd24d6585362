#include "core/ns/tables/inode_locator.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"

#include "core/base/status_macros.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

std::string InodeLocator::Inode::Path() const {
  std::vector<std::string> names;
  for (const Inode* at = this; at->parent != nullptr; at = at->parent) names.push_back(at->name);
  return absl::StrJoin(names.rbegin(), names.rend(), "/");
}

absl::StatusOr<InodeId> InodeLocator::Read(FileType type, Inode* inode) const {
  std::optional<FilePlaceRecord> place;
  if (type == FileType::kFile) {
    JFS_ASSIGN_OR_RETURN(place, ReadFilePlace(view_, inode->id));
  } else {
    JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<DirectoryRecord>(view_, DirectoryKey(inode->id)));
    if (!row.has_value()) return InodeId{0};
    place = {row->record.parent, row->record.name};
    inode->record = std::move(row->record);
  }
  if (!place.has_value() || inode->id == top_) return InodeId{0};
  JFS_ASSIGN_OR_RETURN(std::optional<EntryRow> entry,
                       ReadEntry(view_, place->directory, place->name));
  if (!entry.has_value() || entry->record.id() != inode->id) return InodeId{0};
  if (type == FileType::kFile) inode->record = std::move(entry->record.file);
  inode->name = std::move(place->name);
  return place->directory;
}

absl::StatusOr<const InodeLocator::Inode*> InodeLocator::Find(InodeId id, FileType type) {
  std::vector<Inode*> chain;
  const Inode* above = nullptr;
  // A cycle ends at an inode of this chain, which has no parent yet.
  for (; id != 0 && chain.size() <= kMaxDepth; type = FileType::kDirectory) {
    const auto [at, is_new] = known_.try_emplace(id, Inode{id});
    Inode& inode = at->second;
    if (is_new) {
      JFS_ASSIGN_OR_RETURN(id, Read(type, &inode));
    }
    if (inode.id == top_ || inode.parent != nullptr) above = &inode;
    if (above != nullptr || !is_new) break;
    chain.push_back(&inode);
  }
  if (chain.size() + (above == nullptr ? 0 : above->depth) > kMaxDepth) {
    too_deep_ = true;
    return nullptr;
  }
  for (; above != nullptr && !chain.empty(); chain.pop_back()) {
    chain.back()->depth = above->depth + 1;
    chain.back()->parent = std::exchange(above, chain.back());
  }
  return above;
}

}  // namespace jfs::ns
