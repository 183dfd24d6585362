#ifndef STORAGE_STATE_STAGING_H_
#define STORAGE_STATE_STAGING_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/node/io.h"
#include "storage/state/state_files.h"

namespace jfs::storage {

// A snapshot that is being received. It is a directory with a manifest (last entry and list of
// files) and with the bytes that have arrived. It survives restarts, so that a transfer can
// continue. Checksums find corruption from a power cut.
class Staging {
 public:
  // `directory` need not exist yet; its parent must.
  Staging(StateFiles files, std::string directory);

  // Prepares to receive this snapshot. Returns how many bytes of each file are there already, in
  // the order of `files`. They come from an earlier attempt with the same `at` and `files`;
  // everything else is removed. Returns InvalidArgument if a name is not plain or occurs twice.
  absl::StatusOr<std::vector<uint64_t>> Prepare(raft::EntryId at,
                                                const std::vector<node::SnapshotFile>& files);

  // Adds bytes after those that are there. Chunks may be repeated: bytes that are there already are
  // skipped. Returns FailedPrecondition before Prepare, for an unknown file, after a gap, or beyond
  // the file's size.
  absl::Status Write(const std::string& file, uint64_t offset, std::string_view data);

  // Checks the sizes and checksums of all files. Removes a wrong file, so that the next attempt
  // gets it again. DataLoss or FailedPrecondition names the file.
  absl::Status Verify();
  // Makes the files durable.
  absl::Status Sync() const;
  // Removes everything, also in memory. The removal is not durable.
  absl::Status Remove();

  // REQUIRES: Prepare succeeded.
  raft::EntryId at() const { return at_; }
  std::string files_path() const;

 private:
  struct Expected {
    node::SnapshotFile file;
    uint64_t have = 0;
  };
  std::string manifest_path() const;
  absl::Status Begin(const std::string& manifest);

  const StateFiles io_;
  const std::string directory_;
  raft::EntryId at_;
  bool prepared_ = false;
  std::map<std::string, Expected, std::less<>> expected_;
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_STAGING_H_
