#ifndef CORE_NS_OPERATIONS_EDIT_REPLAYER_H_
#define CORE_NS_OPERATIONS_EDIT_REPLAYER_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/concat.h"
#include "core/ns/api/migration.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/open_file.h"
#include "core/ns/operations/operations.h"

namespace jfs::ns {

// Returns the refusal of a step of a migration.
template <typename... Words>
Reply RefuseStep(const Words&... words) {
  return Refuse(Code::kMigrationRefused, {jfs::Concat(words...)});
}

// Applies the edits of a migration's source to the tree, and keeps the backlog up to date. An edit
// that does not fit the tree is refused. A status is a read error.
class EditReplayer {
 public:
  // REQUIRES: the caller is a superuser, and the namespace is being migrated.
  EditReplayer(Transaction* tx, const CallContext& call) : tx_(tx), call_(call) {}

  absl::StatusOr<Reply> Replay(const SourceEdit& edit);
  // Returns the blocks of a file to the backlog.
  absl::StatusOr<Reply> Recopy(InodeId id);
  // Does so for one block. REQUIRES: it has an object.
  absl::StatusOr<Reply> RecopyBlock(InodeId id, uint64_t index);
  // Returns about how many rows it has read or written.
  uint64_t cost() const { return cost_; }

 private:
  struct File {
    FileAt at;
    std::vector<StoredBlock> blocks;
    Hashed<UnfinishedFile> row;  // as it was read
    UnfinishedFile unfinished;
  };

  absl::StatusOr<Reply> Apply(const Operation& operation);
  absl::StatusOr<Reply> Apply(const AddInode& inode);
  absl::StatusOr<Reply> Apply(const SetContents& change);
  absl::StatusOr<Reply> Apply(const TouchDirectory& change);
  absl::StatusOr<Reply> Concatenate(const Concat& op);

  absl::StatusOr<std::optional<Reply>> CheckNewId(InodeId id);
  // Like ReadFile, but leaves out the blocks.
  absl::StatusOr<std::optional<Reply>> ReadInode(const std::string& path, File* file);
  absl::StatusOr<std::optional<Reply>> ReadFile(const std::string& path, File* file);
  // Gives a file blocks with these lengths, of which the first `kept` are its present ones.
  absl::StatusOr<Reply> WriteFile(const File& file, const std::vector<uint64_t>& lengths,
                                  size_t kept);

  Transaction* const tx_;
  const CallContext& call_;
  uint64_t cost_ = 0;
};

}  // namespace jfs::ns

#endif  // CORE_NS_OPERATIONS_EDIT_REPLAYER_H_
