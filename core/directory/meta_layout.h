#ifndef CORE_DIRECTORY_META_LAYOUT_H_
#define CORE_DIRECTORY_META_LAYOUT_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/base/identity.h"
#include "core/directory/meta_files.h"

namespace jfs::directory {

// Decides whether a master may run on its meta directory, and orders the steps of a restore, a
// rescue and a reset so that a crash between any two is safe. See
// docs/internals/formats/meta-dir.md. Not thread-safe.
class MetaLayout {
 public:
  // The layout this program writes, and the only one it reads.
  static constexpr uint32_t kFormatVersion = 1;
  static constexpr char kLog[] = "log", kState[] = "state";

  explicit MetaLayout(std::unique_ptr<MetaFiles> files) : files_(std::move(files)) {}
  const std::string& path() const { return files_->path(); }

  // ---- Without Take ----

  // Once the set of masters has changed, a master's number is no longer its place in initial-conf.
  // The directory then keeps it. Returns NodeId{} if it keeps none.
  absl::StatusOr<NodeId> ReadNumber() const;
  // Returns the number that the files of the log bear: the one of the first Take.
  absl::StatusOr<NodeId> ReadFirstNumber() const;
  // Returns whether a master has begun a log in the directory.
  bool HasLog() const;
  // Returns whether a Restore has begun and not succeeded.
  bool IsRestoring() const;
  // Empties the directory of a stopped master, which may be a mount point, by moving its content
  // into the subdirectory set-aside-SUFFIX, which replaces one of that name. Returns the path of
  // that, or an empty one if there was nothing. If it is interrupted, nothing opens the directory
  // until it is repeated.
  absl::StatusOr<std::string> SetAside(const std::string& suffix);

  // Locks the directory, and checks that it belongs to `node`, unless it keeps a number. An empty
  // one becomes the node's. FailedPrecondition if it is of another node or an unknown version, has
  // other files, or, with Use::kRun, an unfinished restore. DataLoss if the identity is corrupt.
  enum class Use : uint8_t { kRun, kRestore };
  absl::Status Take(NodeId node, Use use);

  // ---- After Take. All changes are durable ----

  NodeId first_number() const { return first_number_; }
  absl::Status KeepNumber(NodeId node);

  // Returns whether the directory was copied to this place, for example from a backup. Then it may
  // be older than what its master has promised to others. It stays true until AcceptPlace. A copy
  // of the whole disk, block by block, is not noticed.
  bool copied() const { return copied_; }
  absl::Status AcceptPlace();

  // Lets `fill` write the state and the log, which it must sync. They must be empty, or left by an
  // unfinished restore. Until it has succeeded, no master runs on the directory.
  absl::Status Restore(absl::FunctionRef<absl::Status()> fill);
  // Lets `found` begin a new cluster in the log, where this master has the number `place`. The
  // directory then no longer counts as a copy.
  absl::Status Rescue(NodeId place, absl::FunctionRef<absl::Status()> found);

 private:
  absl::StatusOr<NodeId> ReadIdentity(const char* name) const;
  absl::Status Lock();
  absl::Status CheckIdentity(NodeId node);
  absl::StatusOr<std::string> FindForeign(std::string_view except = {}) const;
  absl::StatusOr<bool> IsUsed() const;
  absl::Status LookAtPlace();
  // Replace a file atomically. The second one gives `encode` the birth of the new file.
  absl::Status Replace(const std::string& name, const std::string& content);
  absl::Status ReplaceWith(const std::string& name,
                           absl::FunctionRef<std::string(const std::string&)> encode);

  const std::unique_ptr<MetaFiles> files_;
  NodeId first_number_, kept_number_;
  bool copied_ = false;
};

}  // namespace jfs::directory

#endif  // CORE_DIRECTORY_META_LAYOUT_H_
