#include "core/ns/tree/xattr_rows.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"
#include "core/ns/tree/tree_changes.h"

namespace jfs::ns {
namespace {

// Writes an attribute's row, or removes it if `value` is empty, and updates its inode.
void WriteXAttr(Transaction* tx, const Resolved& at, const XAttrName& name, uint64_t old_hash,
                std::string_view value) {
  const SnapshotSet snapshot_set = at.is_file()
                                       ? tx->SnapshotSetOf(at.parent(), at.file->record.file)
                                       : tx->SnapshotSetOf(at.directory());
  const uint64_t hash =
      tx->WriteTreeRow(snapshot_set, XAttrKey(InodeOf(at), name), old_hash, value);
  tx->MarkChanged();
  const auto update = [&](auto& inode) {
    if (old_hash == 0) ++inode.xattr_count;
    if (value.empty()) --inode.xattr_count;
    if (!snapshot_set.empty()) inode.trace.digest += hash - old_hash;
  };
  if (!at.is_file()) return tx->ChangeFeatures(at.directory(), update);
  FileRecord file = at.file->record.file;
  update(file);
  UpdateFile(tx, at.parent(), at.path.last(), *at.file, file);
}

}  // namespace

absl::StatusOr<std::optional<XAttrRow>> ReadXAttr(const kv::View& view, InodeId inode,
                                                  const XAttrName& name) {
  const std::string key = XAttrKey(inode, name);
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> value, ReadRow(view, key));
  if (!value.has_value()) return std::nullopt;
  XAttrRow row;
  if (!DecodeXAttrValue(*value, &row.value)) return CorruptRow(key);
  row.hash = RowHash(key, *value);
  return row;
}

absl::StatusOr<std::vector<XAttr>> ReadXAttrs(const kv::View& view, InodeId inode) {
  std::vector<XAttr> xattrs;
  const std::string lower = XAttrsOf(inode);
  const auto at = view.Scan(lower, EndOf(lower));
  for (; at->Valid(); at->Next()) {
    XAttr& xattr = xattrs.emplace_back();
    InodeId owner = 0;
    if (!ParseXAttrKey(at->key(), &owner, &xattr.name) ||
        !DecodeXAttrValue(at->value(), &xattr.value)) {
      return CorruptRow(at->key());
    }
  }
  JFS_RETURN_IF_ERROR(at->status());
  return xattrs;
}

InodeId InodeOf(const Resolved& at) {
  CHECK(at.exists());
  return at.is_file() ? at.file->record.file.id : at.directory()->id;
}

uint32_t XAttrCountOf(const Resolved& at) {
  CHECK(at.exists());
  return at.is_file() ? at.file->record.file.xattr_count : at.directory()->features().xattr_count;
}

void PutXAttr(Transaction* tx, const Resolved& at, const XAttr& xattr,
              const std::optional<XAttrRow>& old) {
  if (old && old->value == xattr.value) return;
  WriteXAttr(tx, at, xattr.name, old ? old->hash : 0, EncodeXAttrValue(xattr.value));
  tx->AddEvent(at.directory(),
               {.kind = FileEvent::Kind::kSetXAttr, .path = at.path.text(), .xattr = xattr});
}

void DropXAttr(Transaction* tx, const Resolved& at, const XAttrName& name, const XAttrRow& old) {
  CHECK(XAttrCountOf(at) > 0);
  WriteXAttr(tx, at, name, old.hash, "");
  tx->AddEvent(
      at.directory(),
      {.kind = FileEvent::Kind::kRemoveXAttr, .path = at.path.text(), .xattr = {name, ""}});
}

}  // namespace jfs::ns
