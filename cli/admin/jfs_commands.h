#ifndef CLI_ADMIN_JFS_COMMANDS_H_
#define CLI_ADMIN_JFS_COMMANDS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/common/service.h"
#include "storage/backup_manifest.h"

// `jindo jfs`: commands about the masters themselves. All return the exit code.
namespace jfs::cli {

struct MetaStatusOptions {
  bool detail = false;
  bool explain = false;
};
int MetaStatus(const ServiceFlags& flags, const MetaStatusOptions& options);

// Prints the masters, the data servers, and which bytes are where. Returns 0 if clients can read
// and write, and 1 if they cannot.
int Report(const ServiceFlags& flags, bool as_jindo);

// Hands leadership to another master. `address` is one of initial-conf, or empty. Returns when
// another master leads and serves.
int TransferLeadership(const ServiceFlags& flags, const std::string& address);

// Gives up the mirror. Asks for a confirmation on the terminal, except with `force`.
int MetaDisable(const ServiceFlags& flags, bool force);

struct MetaBackfillOptions {
  std::string replace;  // the cluster whose mirror may be replaced; empty: none
  bool wait = true;
};
// Builds the mirror anew from the running cluster. Prints the progress, and returns 0 when it is
// complete.
int MetaBackfill(const ServiceFlags& flags, const MetaBackfillOptions& options);

// Gives a namespace another name, and says what to do next.
int RenameNamespace(const ServiceFlags& flags, const std::string& from, const std::string& to);

// Compares the mirror with the state of the masters. The configuration file names the
// mirror. Prints the first `show` differences. Returns 0 if both are equal, 1 if they differ or the
// cluster has no mirror, 2 if they could not be compared.
int MetaVerify(const ServiceFlags& flags, uint64_t show);

// Makes this cluster the owner of its block store, and waits until it is. Asks for a confirmation
// on the terminal, except with `force`.
int ClaimStore(const ServiceFlags& flags, bool force);
int ReleaseHolds(const ServiceFlags& flags, bool force);

// Tells the masters that the objects of a volume have been copied to another place.
int MoveVolume(const ServiceFlags& flags, const std::string& from, const std::string& to);

struct BackupOptions {
  std::string directory;   // must be empty or missing
  std::string from;        // the client address of a master; empty: the leader
  uint32_t hold_days = 7;  // for so long, the objects that the backup names are not deleted
};
// Downloads a copy of a master's state. Nothing is left in the directory after a failure.
int Backup(const ServiceFlags& flags, const BackupOptions& options);
// Does the same without a report and without a hold. Sets *out if it returns 0.
int DownloadBackup(std::string_view command, const ServiceFlags& flags,
                   const std::string& directory, const std::string& from,
                   storage::BackupManifest* out);

struct DumpOptions {
  std::string format = "json";  // or "delimited"
  std::string delimiter = "\t";
  std::string name;            // of the namespace; empty: the only one
  std::string backup;          // the directory of a backup; empty: download one
  std::string from;            // as for Backup
  std::string work_directory;  // where the download stays meanwhile; empty: a temporary directory
};
// Prints every file and directory of a namespace, as they were at one position.
int DumpMetadata(const ServiceFlags& flags, const DumpOptions& options);

// Compares the hashes of all masters. Asks again until all have applied the same entry, for at most
// `wait_seconds`.
int StateHash(const ServiceFlags& flags, uint64_t wait_seconds);

}  // namespace jfs::cli

#endif  // CLI_ADMIN_JFS_COMMANDS_H_
