#ifndef CORE_RESTORE_OLD_TREE_H_
#define CORE_RESTORE_OLD_TREE_H_

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/records.h"

namespace jfs::restore {

// A file or directory as it was.
struct OldInode {
  std::string path;  // below the top of the tree, with a leading '/'; empty for the top
  std::optional<ns::FileRecord> file;
  ns::DirectoryRecord directory;  // unless it is a file
  std::vector<ns::XAttr> xattrs;
  // Of a file. An open one has only the bytes that were stored, so its last block may be empty.
  std::vector<ns::Block> blocks;
  std::string key_version;  // of an encrypted file
  std::string zone_key;     // of the nearest zone above it within the tree, if there is one
};

// A file or directory in rows of an earlier moment. Errors are read errors and corrupt rows.
class OldTree {
 public:
  // `rows` must outlive it. `entry_key` is the key of the top's entry.
  OldTree(const kv::View& rows, std::string entry_key)
      : rows_(rows), entry_key_(std::move(entry_key)) {}
  // Returns NotFound if nothing is at the absolute `path`, which is not "/".
  static absl::StatusOr<OldTree> Find(const kv::View& rows, ns::InodeId root,
                                      std::string_view path);

  ns::InodeId parent() const;

  using Visit = absl::FunctionRef<absl::Status(OldInode)>;
  // Visits each directory before its entries, until `visit` fails.
  absl::Status Walk(Visit visit) const { return WalkFrom(entry_key_, "", "", visit); }

 private:
  absl::Status WalkFrom(const std::string& entry_key, const std::string& path, std::string zone_key,
                        Visit visit) const;
  absl::Status ReadContents(OldInode* inode) const;

  const kv::View& rows_;
  std::string entry_key_;
};

}  // namespace jfs::restore

#endif  // CORE_RESTORE_OLD_TREE_H_
