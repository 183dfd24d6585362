#ifndef CORE_IMPORT_IMPORT_PLAN_H_
#define CORE_IMPORT_IMPORT_PLAN_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/monitor.h"
#include "core/base/planted_bug.h"
#include "core/import/walk_visitor.h"
#include "core/ns/api/request.h"

// Turns a walk through a local tree into operations. In the end, every directory has the owner,
// mode and times of its source. Each creation in a directory changes its modification time. So
// mkdirs comes before the contents, and the attributes come when everything below is acknowledged.
//
// Operations in flight can overtake each other, because there are several clients and retries. So
// nothing may depend on the order of creation. A file creates its missing parents, and mkdirs does
// nothing if the directory exists.
namespace jfs::importer {

struct ImportOptions {
  std::string destination;  // path for the root of the tree
  bool keep_owner = true;
  uint32_t replication = 1;
  uint64_t block_size = 128 << 20;  // doubled for files with more than 10,000 blocks
  // Return the names for a uid and a gid.
  std::function<std::string(uint32_t)> user_name, group_name;
  // TakeFile hands out the files, and Take only what concerns directories. Otherwise Take hands out
  // everything.
  bool copies_contents = false;
  std::function<bool()> interrupted = [] { return false; };  // ends the walk
  PlantedBugs bugs;
};

// Counts what the walk has found.
struct WalkCounts {
  uint64_t directories = 0, files = 0, bytes = 0;
  uint64_t skipped = 0, unreadable = 0;
};

// One thread walks (WalkVisitor). Any number of threads take operations and report their results.
// At most `capacity` operations wait to be taken. The attributes of directories do not count; there
// are at most three for each open directory.
class ImportPlan : public WalkVisitor {
 public:
  struct Directory;
  struct Planned {
    ns::Operation operation;
    // The directory that waits for the operation. For mkdirs this is the new directory itself,
    // otherwise the one that contains the entry.
    std::shared_ptr<Directory> directory;
    std::string source;  // below the root of the walk. Only for TakeFile
  };
  using Report =
      std::function<void(const std::string& path, std::string_view reason, bool skipped)>;

  // The walking thread calls `report` for each entry that is skipped or cannot be read.
  ImportPlan(ImportOptions options, size_t capacity, Report report,
             std::unique_ptr<Monitor> monitor);

  // Functions of WalkVisitor. They block while `capacity` operations wait.
  void EnterDirectory(const LocalEntry& directory) override;
  void LeaveDirectory() override;
  void File(const LocalEntry& file) override;
  void Skip(const std::string& path, std::string_view reason) override;
  void Trouble(const std::string& path, const absl::Status& status) override;
  bool Stopped() override;
  // Call this after the walk, even if it failed.
  void WalkEnded();

  // Takes up to `max` operations. Waits until there are `enough`, or until no more can come. If
  // `enough` is 0 it does not wait. If `enough` > 0, an empty result means that everything is done
  // or the plan was stopped.
  std::vector<Planned> Take(size_t max, size_t enough);
  // Takes a file whose contents are to be copied. Waits for one. Returns nothing if no more can
  // come, or if the plan was stopped. The directory of the file exists by then. Otherwise the file
  // would create it, and everybody could look into it until the end.
  std::optional<Planned> TakeFile();
  // Reports the result of an operation, or of a copied file. `done` is false if it was refused, or
  // if its result is unknown.
  void Finished(const Planned& planned, bool done);
  // Stops the walk and all waiting threads.
  void Stop();

  WalkCounts counts() const;

 private:
  void Push(Planned planned, std::deque<Planned>* queue);
  void Release(std::shared_ptr<Directory> directory);  // REQUIRES: the lock is held
  std::string PathOf(const LocalEntry& entry) const;
  void PlanAttributes(const std::shared_ptr<Directory>& directory);  // the same

  const ImportOptions options_;
  const size_t capacity_;
  const Report report_;
  std::vector<std::shared_ptr<Directory>> open_;  // only for the walking thread

  const std::unique_ptr<Monitor> monitor_;  // guards all below
  std::deque<Planned> planned_, attributes_, files_;
  uint64_t unfinished_ = 0;  // planned or taken
  bool walk_ended_ = false, stopped_ = false;
  WalkCounts counts_;
};

}  // namespace jfs::importer

#endif  // CORE_IMPORT_IMPORT_PLAN_H_
