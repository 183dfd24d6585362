#ifndef SIM_OPERATOR_TIER_USERS_H_
#define SIM_OPERATOR_TIER_USERS_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/operator_tier/fault_periods.h"
#include "sim/operator_tier/file_client.h"
#include "sim/world/dice.h"

namespace jfs::sim {

// A file as its writer knows it.
struct FileRecord {
  std::string synced;
  size_t closed_bytes = 0;   // its length when it was last closed
  bool in_snapshot = false;  // it has been in one
  bool reported = false;     // a snapshot or a pipeline recovery has told the masters its length
  bool unstored = false;     // a path in a snapshot, whose bytes only data servers may have
  size_t stored_bytes = 0;   // of such a path: the store has at least these
  Staging staging = {};      // of an open file or an unstored path

  bool open() const { return closed_bytes < synced.size(); }
  // Returns the bytes that the store has for certain.
  std::string Stored() const { return synced.substr(0, unstored ? stored_bytes : closed_bytes); }
  // Returns the bytes whose loss no fault excuses.
  std::string Owed() const { return staging.MayBeLost() ? Stored() : synced; }
};
using FileRecords = std::map<std::string, FileRecord>;  // by path, also in snapshots

// The users of one file system. They keep their own record of what was acknowledged, and throw a
// Violation if a file differs from it, or a call fails that no fault excuses. For one simulated
// thread.
class Users {
 public:
  // With `skips_syncs`, many writes end without one.
  Users(Dice* dice, const FaultPeriods* faults, bool skips_syncs)
      : dice_(dice), faults_(faults), skips_syncs_(skips_syncs) {}
  // Returns users with the same record, for a copy of the file system.
  Users Fork() const;

  // The applications restart, and leave their files open.
  void ConnectTo(const Site& site);
  const FileRecords& files() const { return files_; }
  bool Writes(const std::string& path) const { return client_->Writes(path); }
  // The file system has gone back to these files. An open one may have got later bytes. Unless
  // `keeps_synced`, it may also have lost all since it was opened.
  void GoBackTo(const FileRecords& files, bool keeps_synced);

  // Makes a few random changes.
  void Work();
  // Writes a file in kFilesRoot that Work leaves alone.
  void Put(const std::string& path);
  // The same, but the file stays open.
  void Sync(const std::string& path);
  // Closes it if necessary, and appends to it without a sync.
  void Write(const std::string& path);
  // Closes a file, truncates it, and appends other bytes, unless it has been lost.
  void Rewrite(const std::string& path);
  void Delete(const std::string& path);
  // The writers get new generation stamps, as after the failure of a data server.
  void RecoverPipelines();
  // Recovers the lease of each open file, and appends to it. Returns the earlier records of those
  // that have lost synced bytes.
  FileRecords ResumeAll();
  void CloseAll();
  void DeleteAll();

  // Reads the closed files, and checks that no deleted one exists.
  void Verify() const;
  // Also reads the open files, which must have their closed bytes at least.
  void VerifyReadOnly() const;

 private:
  void Append(const std::string& path, bool sync);
  void ChangeSnapshot();
  // Returns false if faults have destroyed bytes that a snapshot needs.
  bool AwaitSnapshotsStored();
  // Returns false if there is none with this name.
  bool DeleteSnapshot(const std::string& name);
  // Closes a file after a failed write, and reads what has become of it.
  void ResolveWrite(const std::string& path, const std::string& bytes);
  void Close(const std::string& path);
  // REQUIRES: it is closed.
  void Truncate(const std::string& path);
  // Makes a new file of another one, if that exists.
  void ConcatToNew(const std::string& source, const std::string& target);
  // Repeat the call while faults excuse its errors. NotFound is final.
  absl::Status Retry(absl::FunctionRef<absl::Status()> call) const;
  absl::Status RetryWrite(const std::string& path, absl::FunctionRef<absl::Status()> call) const;
  absl::StatusOr<std::string> Read(const std::string& path, uint64_t bytes = UINT64_MAX) const;
  // A lost tail must not hide the bytes before it.
  void VerifyStoredBytes(const std::string& path, const FileRecord& file) const;
  // Returns the contents of a file, which are a prefix of what it has had at some time.
  std::string ReadAtLeast(const std::string& path, const std::string& least) const;

  Dice* dice_;
  const FaultPeriods* faults_;
  bool skips_syncs_;
  std::optional<FileClient> client_;
  FileRecords files_;
  std::map<std::string, std::vector<std::string>> versions_;  // of each path, ever
};

}  // namespace jfs::sim

#endif  // SIM_OPERATOR_TIER_USERS_H_
