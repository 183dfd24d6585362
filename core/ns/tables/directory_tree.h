#ifndef CORE_NS_TABLES_DIRECTORY_TREE_H_
#define CORE_NS_TABLES_DIRECTORY_TREE_H_

#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

#include "core/base/lookup_map.h"
#include "core/base/time.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/records.h"
#include "core/ns/tables/pending_deletes.h"

namespace jfs::ns {

// One directory in memory: the contents of its row, and its totals.
struct Directory {
  InodeId id = 0;
  // As in the directory's row. It stays when the directory is unlinked.
  InodeId parent_id = 0;
  // Null for a root, and for a directory that was unlinked from a tree.
  Directory* parent = nullptr;
  NamespaceId root_of = 0;  // the id of the namespace, if this is its root; 0: it is no root
  uint16_t mode = 0;
  std::string name, owner, group;
  WallMillis mtime, atime;
  DirectCounts counts;
  // What else the row has; null for most directories. Set by DirectoryTree::SetFeatures.
  std::unique_ptr<const DirectoryFeatures> features_or_null;
  RecursiveTotals totals;
  // Only those in memory. The keys point to their names.
  LookupMap<HashedView, Directory*> children;
  // If set, no subdirectory outside of memory has a greater name. Programs number their
  // directories, so this often shows without a read that a name is new.
  std::unique_ptr<std::string> greatest_evicted;

  // For the writer of rows: the hash of the row as it was last written (0: never), and whether the
  // row or the totals of the subdirectories have changed since.
  uint64_t row_hash = 0;
  bool dirty = false;
  bool totals_dirty = false;
  bool used = false;                // since eviction last passed it
  mutable bool is_no_zone = false;  // its extended attributes were read since they last changed

  // Returns null if no directory in this one has that name, or if it is not in memory.
  Directory* FindCachedChild(std::string_view child_name) const;
  // Returns false only if no directory in this one that is outside of memory has that name.
  bool MayHaveUncachedChild(std::string_view child_name) const;
  const DirectoryFeatures& features() const;
  bool snapshottable() const { return features().snapshots.roots != 0; }
  bool empty() const { return counts.directories == 0 && counts.files == 0; }
  DirectoryRecord Record() const;
};

// A cache of the directories of all namespaces, linked into trees. With a directory, all above it
// are in memory. Each change updates their totals, in time linear in the depth, and the index rows.
//
// Pointers to directories are valid until the next Trim. No result depends on what is cached.
class DirectoryTree {
 public:
  // `deleted` must outlive this object.
  DirectoryTree(size_t capacity, const PendingDeletes* deleted)
      : capacity_(capacity), deleted_(*deleted) {}
  DirectoryTree(const DirectoryTree&) = delete;
  DirectoryTree& operator=(const DirectoryTree&) = delete;

  // Returns null if there is no such directory. A status is a read error or a corrupt row.
  absl::StatusOr<Directory*> Find(const kv::View& view, InodeId id) const;
  // Returns null also if it is not in memory. Roots always are, and directories that Trim pins.
  Directory* FindCached(InodeId id) const;
  size_t size() const { return directories_.size(); }  // in memory
  uint64_t loads() const { return loads_; }            // how many were read from the store

  // Evicts what exceeds the capacity, by the CLOCK algorithm. REQUIRES: all changes are written.
  void Trim(absl::FunctionRef<bool(InodeId)> pinned) const;
  // Forgets all directories.
  void Clear();

  // Adds a directory without a parent. REQUIRES: the id is new.
  Directory* Add(InodeId id, const DirectoryRecord& record);
  // Puts an unlinked directory into `parent` as `name`, and adds its totals to all directories
  // above. The caller must change the direct counts of `parent`.
  void Link(Directory* directory, Directory* parent, std::string_view name, kv::WriteBatch* batch);
  // Takes a directory, with everything below it, out of its parent. It can still be found by its
  // id.
  void Unlink(Directory* directory, kv::WriteBatch* batch);
  // Forgets an unlinked directory. REQUIRES: it has no children in the tree.
  void Remove(Directory* directory, kv::WriteBatch* batch);
  void SetMode(Directory* directory, uint16_t mode);
  void SetFeatures(Directory* directory, DirectoryFeatures features);
  // Changes the counts of the files in `directory`, and all totals above. The arguments are
  // differences.
  void AddFiles(Directory* directory, uint64_t files, uint64_t bytes, uint64_t space);
  // Writes the totals that have changed. Call it at the end of each log entry.
  // `before` gets each directory, with the totals of its subdirectories, before they are written.
  void WriteTotals(kv::WriteBatch* batch,
                   absl::FunctionRef<void(const Directory&, const RecursiveTotals&)> before);

  // Returns whether the chain of parents ends at the root of a namespace.
  bool IsLive(const Directory* directory) const { return NamespaceOf(directory) != 0; }
  // Returns that namespace, or 0.
  NamespaceId NamespaceOf(const Directory* directory) const;
  // Returns whether `directory` is `ancestor` or lies below it.
  bool IsAtOrUnder(const Directory* directory, const Directory* ancestor) const;
  std::string PathOf(const Directory* directory) const;

 private:
  using List = std::list<Directory>;

  // Reads a directory and those above it that are not in memory, the highest first. *above is the
  // parent of that one, or null.
  absl::StatusOr<List> ReadChain(const kv::View& view, InodeId id, Directory** above) const;
  // Takes over directories that are not in memory yet.
  void Adopt(List directories) const;
  void Evict(Directory* directory) const;
  void Erase(const Directory* directory) const;
  // Follows a change of the directory's own totals, which were `before`.
  void UpdateOwnTotals(Directory* directory, const RecursiveTotals& before);
  // Adds to the totals of `from` and of all directories above it.
  void AddToChain(Directory* from, RecursiveTotals change);

  const size_t capacity_;
  const PendingDeletes& deleted_;
  mutable List directories_;  // eviction looks at the first one next
  // No hash map: ids rise, so additions and evictions stay within a few nodes.
  mutable absl::btree_map<InodeId, List::iterator> by_id_;
  mutable uint64_t trim_steps_ = 0;  // that the additions since the last Trim have paid for
  mutable uint64_t loads_ = 0;
  std::vector<InodeId> totals_dirty_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_DIRECTORY_TREE_H_
