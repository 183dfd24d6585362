#ifndef SERVER_MASTER_ADMIN_NEW_CLUSTER_H_
#define SERVER_MASTER_ADMIN_NEW_CLUSTER_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/kv/state_store.h"
#include "server/master/config/config.h"
#include "storage/backup_manifest.h"

// Tasks that prepare the disk of this master for a new cluster. The master must not run. They
// return FailedPrecondition unless the meta directory belongs to the user of the process. The other
// masters of the configuration must have empty disks when they start. They get everything from this
// one. Both tasks write what they find and what they do to the log of the process.
namespace jfs::master {

// Begins with what is on the disk of this master. Use it if the other disks are lost. If it is
// interrupted, the disk is as before, or prepared. Returns DataLoss if the state is corrupt, and
// FailedPrecondition if the disk has nothing to begin with.
absl::Status Rescue(const Config& config);

// Begins with the backup in the directory `backup`. The meta directory must be empty. If it is
// interrupted, repeat it: until it has finished, no master starts on the meta directory. Returns
// DataLoss if the backup is corrupt.
absl::Status Restore(const Config& config, const std::string& backup);

// Likewise, with what `load` writes into the empty state: see load_mirror.h.
absl::Status RestoreLoaded(const Config& config,
                           absl::FunctionRef<absl::Status(kv::StateStore*)> load);

// Empties the meta directory, and returns where its content is: see MetaDirectory::SetAside.
absl::StatusOr<std::string> SetDiskAside(const Config& config);

// Reads the list of what the backup in the directory `backup` has. An error names the file.
absl::StatusOr<storage::BackupManifest> ReadManifest(const std::string& backup);

// Says that the meta directory is not an old copy, but has moved. Without this, the master counts
// only after the others have admitted it again. They cannot if most directories have moved.
absl::Status AcceptMove(const Config& config);

}  // namespace jfs::master

#endif  // SERVER_MASTER_ADMIN_NEW_CLUSTER_H_
