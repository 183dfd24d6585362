#ifndef CORE_RESTORE_INODE_WRITER_H_
#define CORE_RESTORE_INODE_WRITER_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/restore/client.h"
#include "core/restore/old_tree.h"

// Gives new inodes the contents and attributes of old ones.
namespace jfs::restore {

// Writes the file in the directory `scratch`, and moves it to `path` once it is complete.
absl::StatusOr<Counts> WriteFile(Client* client, const OldInode& old, const std::string& scratch,
                                 const std::string& path);

// Sets everything but the contents. It can be repeated. A directory must have all its entries,
// because its quota, zone and default ACL would apply to new ones.
absl::Status WriteAttributes(Client* client, const OldInode& old, const std::string& path);

}  // namespace jfs::restore

#endif  // CORE_RESTORE_INODE_WRITER_H_
