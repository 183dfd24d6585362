#ifndef CLI_FS_FILES_TRASH_H_
#define CLI_FS_FILES_TRASH_H_

#include "cli/fs/files/item.h"
#include "cli/fs/files/session.h"
#include "net/hdfs/client/file_system.h"
#include "net/hdfs/result.h"

// The trash, which in HDFS is the work of the client. A deleted path is renamed to the same path
// below /user/NAME/.Trash/Current. From time to time, Current is renamed to a checkpoint with the
// time as its name. Old checkpoints are deleted.
namespace jfs::cli {

// Moves the item to the trash. Returns false if it is there already, or if there is no trash. There
// is none if fs.trash.interval is 0 both on the servers and in the session. A failure says which
// call failed, and what was to be moved where.
Result<bool> MoveToTrash(const Session& session, const Item& item);

// Empties the user's trash on the session's own file system, like -expunge. Deletes the checkpoints
// that are older than the session's fs.trash.interval, and then makes Current a checkpoint. With
// `immediately` it makes the checkpoint first, and then deletes all.
Result<void> Expunge(const Session& session, client::FileSystem* fs, bool immediately);

}  // namespace jfs::cli

#endif  // CLI_FS_FILES_TRASH_H_
