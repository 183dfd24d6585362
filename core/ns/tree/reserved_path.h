#ifndef CORE_NS_TREE_RESERVED_PATH_H_
#define CORE_NS_TREE_RESERVED_PATH_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/path.h"
#include "core/ns/api/reply.h"
#include "core/ns/api/request.h"
#include "core/ns/tables/directory_tree.h"

// No entry can have a path below /.reserved. Such a path is another way to write a path of the tree
// (docs/reference/hdfs-semantics.md, "Resolution and reserved paths").
namespace jfs::ns {

inline constexpr std::string_view kReservedName = ".reserved";
inline constexpr std::string_view kReservedPrefix = "/.reserved/";
inline constexpr std::string_view kSnapshotName = ".snapshot";

// Returns whether the path is "/.reserved" itself.
bool IsReservedDirectory(const Path& path);
// Returns whether the path is "/.reserved" or lies below it.
bool IsReserved(const Path& path);
// Returns whether the path is /.reserved/raw or lies below it. HDFS does not decrypt files there.
// Only superusers may change anything through such a path.
bool IsRaw(const Path& path);
// Returns whether the path is /.reserved/.inodes or lies below it. The name after that is an
// inode's id.
bool IsByInodeId(const Path& path);

// Returns the path in the tree that `path` stands for. Returns `path` itself if it is not reserved,
// or if nothing can be there. Sets `refused` if the path names an inode that does not exist.
absl::StatusOr<Path> PathBehind(const DirectoryTree& tree, const kv::View& view,
                                const Directory* root, const Path& path,
                                std::optional<Reply>* refused);

// Returns the path of the inode with this id below `root`. Returns nothing if there is no such
// inode, or if it was deleted.
absl::StatusOr<std::optional<Path>> PathOfInode(const DirectoryTree& tree, const kv::View& view,
                                                const Directory* root, InodeId id);

// Return what is shown for directories that are not in the tree. `now` is used in place of the time
// at which HDFS was started.
FileStatus StatusOfReservedDirectory();
FileStatus StatusOfSnapshotDirectory();
Listing ListingOfReservedDirectory(WallMillis now);

}  // namespace jfs::ns

#endif  // CORE_NS_TREE_RESERVED_PATH_H_
