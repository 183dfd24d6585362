#ifndef SERVER_MASTER_ADMIN_NEW_CLUSTER_H_
#define SERVER_MASTER_ADMIN_NEW_CLUSTER_H_

#include <memory>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/kv/state_store.h"
#include "server/master/config/config.h"
#include "storage/backup_manifest.h"
#include "storage/meta_directory.h"

// Tasks that prepare the disk of this master for a new cluster. They return FailedPrecondition
// unless the meta directory belongs to the user of the process. The other masters of the
// configuration must have empty or unused disks (node::NodeStatus::unused), and get everything from
// this one. The tasks write what they find and what they do to the log of the process.
namespace jfs::master {

// Begins with what is on the disk of this stopped master. Use it if the other disks are lost. If it
// is interrupted, the disk is as before, or prepared. Returns DataLoss if the state is corrupt, and
// FailedPrecondition if the disk has nothing to begin with.
absl::Status Rescue(const Config& config);

// Begins with the backup in the directory `backup`. The meta directory must be empty, or that of an
// unused master that runs. If it is interrupted, repeat it: until it has finished, no master starts
// on the meta directory. Returns DataLoss if the backup is corrupt.
absl::Status Restore(const Config& config, const std::string& backup);

// Likewise, with what `load` writes into the empty state: see load_mirror.h.
absl::Status RestoreLoaded(const Config& config,
                           absl::FunctionRef<absl::Status(kv::StateStore*)> load);

// Empties the meta directory, and returns where its content is: see MetaDirectory::SetAside.
absl::StatusOr<std::string> SetDiskAside(const Config& config);

// Sets the directory of an unused master aside, unlocks it, and returns when the master may start
// again: after a restore into the directory has ended, if there is one.
absl::Status YieldDisk(std::shared_ptr<storage::MetaDirectory> meta);
// Returns whether that has ever happened to this meta directory.
bool HasYielded(const Config& config);

// Logs which masters must be reset or started after a task has succeeded.
void SayHowToStart(const Config& config);

// Reads the list of what the backup in the directory `backup` has. An error names the file.
absl::StatusOr<storage::BackupManifest> ReadManifest(const std::string& backup);

// Says that the meta directory is not an old copy, but has moved. Without this, the master counts
// only after the others have admitted it again. They cannot if most directories have moved.
absl::Status AcceptMove(const Config& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_NEW_CLUSTER_H_
