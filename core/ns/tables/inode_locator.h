#ifndef CORE_NS_TABLES_INODE_LOCATOR_H_
#define CORE_NS_TABLES_INODE_LOCATOR_H_

#include <map>
#include <string>
#include <variant>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/rows/records.h"

namespace jfs::ns {

// Finds inodes by their ids below one directory, in a snapshot or in the live tree. The rows of an
// inode that a snapshot lacks can say anything, so each step is confirmed by an entry. Statuses are
// read errors or corrupt rows.
class InodeLocator {
 public:
  struct Inode {
    InodeId id = 0;
    const Inode* parent = nullptr;  // null for the top
    std::string name = {};
    std::variant<DirectoryRecord, FileRecord> record = {};
    size_t depth = 0;

    // Returns its path from the top, without a leading slash.
    std::string Path() const;
  };

  // `view` must outlive this object, and contain the directory `top`.
  InodeLocator(const kv::View* view, InodeId top) : view_(*view), top_(top) {}

  // Returns null unless the inode is the top or lies below it. Valid as long as this object.
  absl::StatusOr<const Inode*> Find(InodeId id, FileType type);

  const kv::View& view() const { return view_; }
  // Returns whether Find has given up on an inode below kMaxDepth, where only renames under earlier
  // rules can have put it.
  bool too_deep() const { return too_deep_; }
  size_t lookups() const { return known_.size(); }

 private:
  // Fills in name and record, and returns the id of the parent, or 0.
  absl::StatusOr<InodeId> Read(FileType type, Inode* inode) const;

  const kv::View& view_;
  const InodeId top_;
  std::map<InodeId, Inode> known_;
  bool too_deep_ = false;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_INODE_LOCATOR_H_
