#include "core/ns/tables/snapshot_tree.h"

#include <string_view>

#include "core/base/status_macros.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

absl::Status SnapshotTree::Get(std::string_view key, std::string* value, bool* found) const {
  JFS_RETURN_IF_ERROR(SnapshotView::Get(key, value, found));
  if (key != DirectoryKey(root())) return absl::OkStatus();
  DirectoryRecord record;
  if (!*found || !DecodeRecord(*value, &record)) return CorruptRow(key);
  record.parent = 0;
  record.name = path_.substr(1);
  record.features.snapshots = {};
  if (record.features.policy == StoragePolicy::kNone) record.features.policy = inherited_;
  *value = EncodeRecord(record);
  return absl::OkStatus();
}

}  // namespace jfs::ns
