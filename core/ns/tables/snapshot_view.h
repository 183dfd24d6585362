#ifndef CORE_NS_TABLES_SNAPSHOT_VIEW_H_
#define CORE_NS_TABLES_SNAPSHOT_VIEW_H_

#include <memory>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/rows/snapshot_rows.h"

namespace jfs::ns {

// The rows of the tree as they were when a snapshot was taken. This is right only for the inodes
// that the snapshot contains.
//
// A scan of entries also stops at those that the snapshot lacks, with an empty value. There may be
// millions of them in a row, and its caller must be able to pause.
class SnapshotView : public kv::View {
 public:
  // `live` must outlive this object.
  SnapshotView(const kv::View* live, InodeId root, SnapshotId id)
      : live_(*live), root_(root), id_(id) {}

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override;
  // REQUIRES: both bounds are set.
  std::unique_ptr<kv::Iterator> Scan(std::string_view lower, std::string_view upper) const override;

  InodeId root() const { return root_; }
  SnapshotId id() const { return id_; }

 private:
  class Cursor;

  // Returns whether the saved row at `at` is for this snapshot, and then sets *value.
  absl::StatusOr<bool> TakeSaved(const kv::Iterator& at, std::string* value) const;

  const kv::View& live_;
  const InodeId root_;
  const SnapshotId id_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_SNAPSHOT_VIEW_H_
