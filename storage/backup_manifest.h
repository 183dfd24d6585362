#ifndef STORAGE_BACKUP_MANIFEST_H_
#define STORAGE_BACKUP_MANIFEST_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/node/io.h"
#include "core/raft/types.h"

namespace jfs::storage {

// A backup is a directory with these two names. The manifest is written last, so a backup without
// it is not complete. See docs/internals/formats/backup.md.
inline constexpr char kBackupManifestName[] = "backup.json";
inline constexpr char kBackupFiles[] = "state";

// The longest manifest that DecodeBackupManifest accepts. It has room for more than 100,000 files.
inline constexpr uint64_t kMaxBackupManifestBytes = 16 << 20;

// What a backup of a master's state has.
struct BackupManifest {
  raft::EntryId at;                       // the last log entry that the state includes
  std::string cluster;                    // id of the cluster, 16 hexadecimal digits
  uint64_t position = 0;                  // of the last change of the tree: ns::Position::packed
  WallMillis taken;                       // by the clock of the client that took the backup
  std::string from;                       // address of the master that it was taken from
  std::vector<node::SnapshotFile> files;  // below state/
  friend bool operator==(const BackupManifest&, const BackupManifest&) = default;
};

// Returns OK if all fields are as in a real backup: there are files, each name is there once and
// can only mean a file directly below state/, and the sum of the sizes is a number. Otherwise
// returns InvalidArgument, and says what is wrong. Use it for lists of files from a master.
absl::Status CheckBackupManifest(const BackupManifest& manifest);

// Returns the content of backup.json: JSON that people can read, with one line for each file.
// REQUIRES: CheckBackupManifest returns OK.
std::string EncodeBackupManifest(const BackupManifest& manifest);

// Reads what EncodeBackupManifest wrote. `text` may be any bytes. What it returns has passed
// CheckBackupManifest.
//   DataLoss            it is no manifest, or a byte of it has changed
//   FailedPrecondition  a later version of the program wrote it
absl::StatusOr<BackupManifest> DecodeBackupManifest(std::string_view text);

}  // namespace jfs::storage

#endif  // STORAGE_BACKUP_MANIFEST_H_
