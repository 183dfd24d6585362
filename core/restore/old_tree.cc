#include "core/restore/old_tree.h"

#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/xattr_rows.h"
#include "core/ns/tree/zones.h"

namespace jfs::restore {
namespace {

template <typename Record>
absl::StatusOr<Record> ReadRequired(const kv::View& rows, const std::string& key) {
  JFS_ASSIGN_OR_RETURN(auto row, ns::ReadRecord<Record>(rows, key));
  if (row.has_value()) return std::move(row->record);
  return absl::DataLossError(
      Concat("the mirror lacks the row ", absl::Utf8SafeCEscape(ns::KeyText(key))));
}

}  // namespace

absl::StatusOr<OldTree> OldTree::Find(const kv::View& rows, ns::InodeId root,
                                      std::string_view path) {
  std::string key;
  ns::InodeId directory = root;
  for (const auto name : absl::StrSplit(ToAbsl(path), '/', absl::SkipEmpty())) {
    key = ns::EntryKey(directory, ToStd(name));
    JFS_ASSIGN_OR_RETURN(const auto entry, ns::ReadRecord<ns::EntryRecord>(rows, key));
    if (!entry.has_value()) return absl::NotFoundError(Concat(path, " did not exist"));
    // The id of a file has no entries.
    directory = entry->record.id();
  }
  return OldTree(rows, key);
}

ns::InodeId OldTree::parent() const {
  ns::InodeId directory = 0;
  std::string_view name;
  CHECK(ns::ParseEntryKey(entry_key_, &directory, &name));
  return directory;
}

absl::Status OldTree::WalkFrom(const std::string& entry_key, const std::string& path,
                               std::string zone_key, Visit visit) const {
  JFS_ASSIGN_OR_RETURN(ns::EntryRecord entry, ReadRequired<ns::EntryRecord>(rows_, entry_key));
  const ns::InodeId id = entry.id();
  OldInode inode;
  inode.path = path;
  inode.zone_key = zone_key;
  if (entry.type == ns::FileType::kFile) {
    inode.file = std::move(entry.file);
    JFS_RETURN_IF_ERROR(ReadContents(&inode));
    return visit(std::move(inode));
  }
  JFS_ASSIGN_OR_RETURN(inode.directory,
                       ReadRequired<ns::DirectoryRecord>(rows_, ns::DirectoryKey(id)));
  JFS_ASSIGN_OR_RETURN(inode.xattrs, ns::ReadXAttrs(rows_, id));
  for (const ns::XAttr& xattr : inode.xattrs) {
    if (xattr.name != ns::ZoneXAttrName()) continue;
    if (const auto key = ns::ParseZoneKey(xattr.value)) zone_key = key->name;
  }
  JFS_RETURN_IF_ERROR(visit(std::move(inode)));
  const std::string prefix = ns::EntriesOf(id);
  const std::unique_ptr<kv::Iterator> it = rows_.Scan(prefix, ns::EndOf(prefix));
  for (; it->Valid(); it->Next()) {
    const std::string key(it->key());
    JFS_RETURN_IF_ERROR(
        WalkFrom(key, Concat(path, "/", key.substr(prefix.size())), zone_key, visit));
  }
  return it->status();
}

absl::Status OldTree::ReadContents(OldInode* inode) const {
  const ns::FileRecord& file = *inode->file;
  JFS_ASSIGN_OR_RETURN(inode->xattrs, ns::ReadXAttrs(rows_, file.id));
  JFS_ASSIGN_OR_RETURN(const std::optional<ns::Edek> edek, ns::ReadEdek(rows_, file));
  if (edek.has_value()) inode->key_version = edek->version;
  for (uint64_t index = 0; index < file.block_count; ++index) {
    uint64_t unused_hash = 0;
    JFS_ASSIGN_OR_RETURN(inode->blocks.emplace_back(),
                         ns::ReadBlock(rows_, file, index, &unused_hash));
  }
  if (file.open_block_bytes.has_value() && !inode->blocks.empty())
    inode->blocks.back().bytes = ns::StoredBytes(file, inode->blocks.back());
  return absl::OkStatus();
}

}  // namespace jfs::restore
