#ifndef CORE_RESTORE_RESTORER_H_
#define CORE_RESTORE_RESTORER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/restore/client.h"
#include "core/restore/old_tree.h"

namespace jfs::restore {

// Copies an old tree into the living namespace.
//
// The tree grows in a staging directory that only superusers can enter, and is renamed to its
// target when it is complete. What was there moves to another such directory. Both are in the root
// of the target's encryption zone or namespace, so that no query, snapshot or quota of the target
// sees them. No file outside the staging directory is ever deleted.
//
// After any failure, a Restorer with the same request goes on where the last one stopped. The
// caller must keep garbage collection from deleting the old objects.
class Restorer {
 public:
  struct Request {
    // Names the old tree and its moment for users, such as "/sales --at 1:720". Only an equal one
    // resumes a restore.
    std::string source;
    std::string target;  // absolute, and not "/"
    bool replace = false;
    // Refuses unless the target's parent is the inode that had the tree. Another directory at that
    // path may let in users whom the old one kept out.
    bool same_parent = false;
  };
  struct Survey {
    static constexpr size_t kMostNames = 10;

    Counts counts;
    uint64_t open_files = 0;              // they get the bytes that the block store had
    std::vector<std::string> open_paths;  // of the first ones, as OldInode::path
    bool resumes = false, replaces = false;
  };
  struct Outcome {
    Counts counts;
    bool delivered_earlier = false;     // so users may have changed it since
    std::vector<std::string> replaced;  // the present paths of what was at the target
  };

  // The arguments must outlive it.
  Restorer(const OldTree& tree, Client* client, Request request)
      : tree_(tree), client_(client), request_(std::move(request)) {}

  // Changes nothing. FailedPrecondition says why the restore would fail, and what to do.
  absl::StatusOr<Survey> Check();
  // No job is running when it returns. REQUIRES: Check has succeeded.
  absl::StatusOr<Outcome> Run(Workers* workers);

  // The directory that has the unfinished work. Empty before Check.
  const std::string& staging_path() const { return staging_path_; }

 private:
  // What the staging directory says about itself, in an attribute that only superusers can write.
  struct Record {
    ns::InodeId staging = 0;  // so that a copy of the directory does not count
    std::string source, target;
    ns::InodeId tree = 0;                              // set when it is complete
    std::map<ns::InodeId, std::string> replaced = {};  // with the paths to which they were moved

    static void Fields(auto& a, auto& self) {
      a(self.staging, self.source, self.target, self.tree, self.replaced);
    }
  };

  absl::Status ReadRecord();
  // `flags` are those of ns::SetXAttr.
  absl::Status WriteRecord(uint32_t flags = ns::SetXAttr::kReplace);
  absl::Status CheckParent();
  // Returns whether the complete tree has left the staging directory.
  absl::StatusOr<bool> IsDelivered();
  // Returns whether the target exists.
  absl::StatusOr<bool> CheckTarget();
  absl::Status CheckKey(const OldInode& file) const;
  // Returns the id of an empty directory that only superusers can enter.
  absl::StatusOr<ns::InodeId> MakePrivateDirectory(const std::string& path);
  absl::StatusOr<Counts> Build(Workers* workers);
  absl::Status Swap();
  absl::StatusOr<std::vector<std::string>> FindReplaced();
  std::string InStaging(std::string_view name) const;

  const OldTree& tree_;
  Client* const client_;
  const Request request_;
  std::string pinned_target_;  // the name in the inode that Check has found to be its parent
  Zone zone_;                  // of that parent
  std::string staging_path_;
  std::optional<Record> record_;
  Counts surveyed_;
};

}  // namespace jfs::restore

#endif  // CORE_RESTORE_RESTORER_H_
