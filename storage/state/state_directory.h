#ifndef STORAGE_STATE_STATE_DIRECTORY_H_
#define STORAGE_STATE_STATE_DIRECTORY_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/node/io.h"
#include "storage/state/rocksdb_state.h"
#include "storage/state/staging.h"
#include "storage/state/state_files.h"

namespace jfs::storage {

// The steps of an installation, in order. A crash after any of them leaves the complete old or the
// complete new state. It is the old one up to kPointerWritten, and the new one from kPointerDurable
// on. After kPointerRenamed it is one of them.
enum class InstallPoint : uint8_t {
  kVerified,        // sizes and checksums of the staged files are right
  kFilesSynced,     // the staged files are durable
  kMoved,           // they are the directory of the next generation; CURRENT does not name it yet
  kOpened,          // RocksDB has opened it, and its last entry is the announced one
  kPointerWritten,  // CURRENT.new names it durably
  kPointerRenamed,  // CURRENT names it, perhaps not durably
  kPointerDurable,  // CURRENT names it durably
  kOldRemoved,      // the previous generation is removed
};
inline constexpr std::array kInstallPoints = {
    InstallPoint::kVerified,       InstallPoint::kFilesSynced,    InstallPoint::kMoved,
    InstallPoint::kOpened,         InstallPoint::kPointerWritten, InstallPoint::kPointerRenamed,
    InstallPoint::kPointerDurable, InstallPoint::kOldRemoved};
std::string_view Name(InstallPoint point);

struct StateDirectoryOptions {
  StateOptions state;
  // Returns how many bytes a snapshot of another master may take here. Unset: any number.
  std::function<absl::StatusOr<uint64_t>()> room;
  // Called after each step of an installation. For tests.
  std::function<void(InstallPoint)> at_install_point;
};

// The directory with everything of one master except its log. It has the state, checkpoints that
// are being read, and a snapshot that is being received. Each *generation* of the state is a
// RocksDB; the file CURRENT names the valid one. Layout: docs/internals/formats/meta-dir.md.
//
// All functions except store() block, and only one thread may call them (JobRunner's). store() is
// for the loop thread.
class StateDirectory {
 public:
  // Opens the directory. Removes what a crash has left: checkpoints, and generations that CURRENT
  // does not name. Keeps a partly received snapshot.
  // Returns FailedPrecondition for an unknown version, and for generations without a CURRENT that
  // names one.
  //
  // If CURRENT, or the state it names, is corrupt or missing, the directory opens without a store.
  // Then corruption() says what is wrong. The files stay as they are until Install replaces them,
  // because the disk may be able to read them later.
  static absl::StatusOr<std::unique_ptr<StateDirectory>> Open(StateDirectoryOptions options,
                                                              const std::string& path);
  // Returns the path of the database that CURRENT names. Only reads, so a master may be running.
  static absl::StatusOr<std::string> FindCurrent(StateDirectoryOptions options,
                                                 const std::string& path);

  const absl::Status& corruption() const { return corruption_; }
  // Makes Open verify every block of the state, until that succeeds or Install replaces the state.
  absl::Status Distrust();

  // Returns the current state, or null if it is corrupt. A replaced store is closed, but the object
  // exists as long as this one.
  RocksdbState* store() { return store_.get(); }

  absl::StatusOr<raft::EntryId> Flush() { return store_->Flush(); }

  struct Checkpoint {
    raft::EntryId at;  // read from the checkpoint itself
    std::vector<node::SnapshotFile> files;
  };
  // Reads all of the checkpoint back. Returns DataLoss if a part of the state is corrupt. The
  // checkpoint stays as it is when Install replaces the state.
  absl::StatusOr<Checkpoint> TakeCheckpoint(uint64_t checkpoint);
  // Opens a checkpoint to read single rows. Close it before DropCheckpoint. REQUIRES: the
  // checkpoint exists.
  absl::StatusOr<std::unique_ptr<RocksdbState>> OpenCheckpoint(uint64_t checkpoint) const;
  // Returns exactly these bytes. NotFound if there is no such checkpoint or file, OutOfRange beyond
  // the end of the file.
  absl::StatusOr<std::string> ReadCheckpoint(uint64_t checkpoint, const std::string& file,
                                             uint64_t offset, uint64_t bytes);
  absl::Status DropCheckpoint(uint64_t checkpoint);

  // See Staging. If there is too little room, both return ResourceExhausted and remove what has
  // arrived.
  absl::StatusOr<std::vector<uint64_t>> PrepareStaging(
      raft::EntryId at, const std::vector<node::SnapshotFile>& files);
  absl::Status WriteStaged(const std::string& file, uint64_t offset, std::string_view data);

  // Replaces the state by the staged snapshot. After an error, the old state is unchanged and can
  // be used. There is one exception: after an error in the last step, the disk may name either
  // state. Then failed() is not OK, and the process must end. REQUIRES: store() is not used
  // meanwhile.
  absl::StatusOr<RocksdbState*> Install();
  const absl::Status& failed() const { return failed_; }

 private:
  StateDirectory(StateDirectoryOptions options, const std::string& path);

  std::string GenerationPath(uint64_t generation) const;
  std::string CheckpointPath(uint64_t checkpoint) const;
  absl::Status Begin();
  absl::Status CreatePointer();
  absl::Status OpenCurrent();
  absl::Status VerifyIfDistrusted(const std::string& state_path) const;
  absl::StatusOr<uint64_t> LastGeneration() const;
  absl::StatusOr<Checkpoint> DescribeCheckpoint(const std::string& path) const;
  absl::Status RemoveLeftovers() const;
  absl::Status WritePointer(uint64_t generation, bool creating);
  absl::Status MovePointer(uint64_t generation);
  absl::StatusOr<std::unique_ptr<RocksdbState>> OpenNext(uint64_t generation);
  void At(InstallPoint point) const;

  const StateDirectoryOptions options_;
  const StateFiles io_;
  const std::string path_;
  Staging staging_;
  uint64_t generation_ = 0;
  std::unique_ptr<RocksdbState> store_;
  absl::Status corruption_;
  std::vector<std::unique_ptr<RocksdbState>> replaced_;
  std::map<uint64_t, std::vector<node::SnapshotFile>> checkpoints_;
  absl::Status failed_;
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_STATE_DIRECTORY_H_
