#ifndef CORE_NS_TABLES_SNAPSHOT_TREE_H_
#define CORE_NS_TABLES_SNAPSHOT_TREE_H_

#include <string>
#include <string_view>
#include <utility>

#include "core/ns/tables/directory_tree.h"
#include "core/ns/tables/pending_deletes.h"
#include "core/ns/tables/snapshot_view.h"

namespace jfs::ns {

// The directories of one snapshot, for one request. Its root has no parent, and has the path of the
// snapshot as its name.
class SnapshotTree : public SnapshotView {
 public:
  // `path` is absolute. The root gets the policy `inherited` unless it has one.
  SnapshotTree(const kv::View* live, InodeId root, SnapshotId id, std::string path = "/",
               StoragePolicy inherited = StoragePolicy::kNone)
      : SnapshotView(live, root, id), path_(std::move(path)), inherited_(inherited) {}

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override;

  const DirectoryTree& directories() const { return directories_; }

 private:
  const std::string path_;
  const StoragePolicy inherited_;
  const PendingDeletes none_{1};
  const DirectoryTree directories_{SIZE_MAX, &none_};
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_SNAPSHOT_TREE_H_
