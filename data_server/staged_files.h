#ifndef DATA_SERVER_STAGED_FILES_H_
#define DATA_SERVER_STAGED_FILES_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "core/blocks/open_block.h"
#include "data_server/spare_files.h"
#include "storage/posix.h"

namespace jfs::data_server {

// The two local files of a block that is being written, as docs/formats/objects.md describes them.
// One thread writes. Meanwhile others may read what was written before.
class StagedFiles {
 public:
  // Creates the files of a new block. Replaces older ones of the same block. If there are
  // `spares`, the checksum file can come from them.
  static absl::StatusOr<StagedFiles> Create(const std::string& directory,
                                            const blocks::OpenBlock& block,
                                            SpareFiles* spares = nullptr);
  // Opens the files that an earlier process has left. `*block` becomes what they say, but without
  // the bytes. DataLoss if they do not say that it is this block.
  static absl::StatusOr<StagedFiles> Open(const std::string& directory, ns::BlockId id,
                                          blocks::OpenBlock* block);
  // Returns the ids of all blocks with files in a directory. Removes files that lack the other one.
  static absl::StatusOr<std::vector<ns::BlockId>> List(const std::string& directory);

  // Reads everything, and returns the block with the bytes that are whole. Takes a while.
  absl::StatusOr<blocks::OpenBlock> Check() const;

  // Returns the files to write to from now on, with the first `bytes` bytes. Call it before the
  // first write to files that somebody may have tried to store. A store can keep the file itself as
  // an object, and objects must not change. Who reads from these files can go on.
  absl::StatusOr<StagedFiles> Continue(uint64_t bytes);
  // The block has another generation stamp from now on. SyncId makes that durable.
  absl::Status WriteId(const blocks::OpenBlock& block);
  absl::Status SyncId();
  // Adds to the end of the block, which has `offset` bytes. Each addition begins where the one
  // before it ends. REQUIRES: there is one.
  absl::Status Write(uint64_t offset, std::span<const blocks::Addition> additions);
  // See blocks::SyncLocally. After an error these files can no longer be continued or stored,
  // because the kernel may have dropped what it could not write.
  absl::Status Sync(uint64_t mark_offset, std::string_view mark);
  // Adds checksums and footer to the bytes. Then file() is the object.
  absl::Status AddFooter(const blocks::Footer& footer);

  // Reads bytes of the block, or the checksums of `chunks` chunks. DataLoss if there are not so
  // many.
  absl::Status Read(uint64_t offset, uint64_t bytes, char* to) const;
  absl::Status ReadSums(uint64_t first_chunk, uint64_t chunks, char* to) const;

  // The file with the bytes.
  blocks::LocalFile file() const { return {data_.get(), data_path_}; }
  // Removes the files. Who has them open can still read.
  absl::Status Remove();
  // Like Remove, but may give the checksum file to `spares`. REQUIRES: nobody reads these files.
  absl::Status Retire(SpareFiles* spares);
  static absl::Status Remove(const std::string& directory, ns::BlockId id) {
    return StagedFiles(directory, id).Remove();
  }

 private:
  StagedFiles(std::string directory, ns::BlockId id);
  absl::Status OpenBoth(int flags);
  bool Adopt(SpareFiles::File spare, std::string_view header);
  void Preallocate(uint64_t end);

  std::string directory_;
  ns::BlockId id_;
  std::string data_path_, sums_path_;
  storage::UniqueFd data_, sums_;
  bool created_ = false;  // here, so no other StagedFiles has them open
  bool names_are_durable_ = false;
  uint64_t allocated_ = 0;  // bytes of the disk, from the beginning of the data file on
  absl::Status lost_;       // the error of a sync
};

}  // namespace jfs::data_server

#endif  // DATA_SERVER_STAGED_FILES_H_
