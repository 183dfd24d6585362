#ifndef CORE_NS_DIRECTORY_TREE_H_
#define CORE_NS_DIRECTORY_TREE_H_

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"

#include "core/base/time.h"
#include "core/kv/key_head.h"
#include "core/ns/records.h"
#include "core/ns/request.h"

namespace jfs::ns {

// Sums over a directory and everything below it. All arithmetic is modulo 2^64, so that differences
// can be represented too.
struct RecursiveTotals {
  uint64_t directories = 0;  // the directory itself included
  uint64_t files = 0;
  uint64_t bytes = 0;
  uint64_t space = 0;  // bytes times replication
  // Directories that some users may not list and enter: owner, group or others lack READ_EXECUTE,
  // or there is an access ACL. If this is 0, a content summary need not check permissions.
  uint64_t restricted = 0;

  RecursiveTotals& operator+=(const RecursiveTotals& other);
  RecursiveTotals& operator-=(const RecursiveTotals& other);
  friend bool operator==(const RecursiveTotals&, const RecursiveTotals&) = default;
};

struct Directory;

// A directory among those of its parent. Its key is its name, which must not change meanwhile.
struct Child {
  explicit Child(Directory* child);
  std::string_view key() const;

  kv::KeyHead head;
  Directory* directory;
};

// One directory in memory: the contents of its row, and what can be derived from all rows.
struct Directory {
  InodeId id = 0;
  // As in the directory's row. It stays when the directory is unlinked.
  InodeId parent_id = 0;
  // Null for a root, and for a directory that was unlinked from a tree.
  Directory* parent = nullptr;
  NamespaceId root_of = 0;  // the id of the namespace, if this is its root; 0: it is no root
  std::string name;
  uint16_t mode = 0;
  // These point into the tree's pool of names, because a million directories have few owners.
  const std::string* owner = nullptr;
  const std::string* group = nullptr;
  WallMillis mtime, atime;
  DirectCounts counts;
  // What else the row has; null for most directories. Set by DirectoryTree::SetFeatures.
  std::unique_ptr<const DirectoryFeatures> features_or_null;
  RecursiveTotals totals;
  absl::btree_set<Child, kv::HeadOrder> children;

  // For the writer of rows: the hash of the row as it was last written, and whether it has changed
  // since.
  bool has_row = false;
  bool dirty = false;
  uint64_t row_hash = 0;

  // Returns null if no directory in this one has that name.
  Directory* FindChild(std::string_view child_name) const;
  const DirectoryFeatures& features() const;
  // Returns whether some users may not list or enter the directory. With an access ACL that is
  // assumed.
  bool restricted() const;
  bool empty() const { return counts.directories == 0 && counts.files == 0; }
  DirectoryRecord Record() const;
};

inline Child::Child(Directory* child) : head(child->name), directory(child) {}
inline std::string_view Child::key() const { return directory->name; }

// All directories of all namespaces, linked into trees. Each change updates the recursive totals of
// all directories above. That takes time linear in the depth.
class DirectoryTree {
 public:
  DirectoryTree() = default;
  DirectoryTree(const DirectoryTree&) = delete;
  DirectoryTree& operator=(const DirectoryTree&) = delete;

  // Returns null if there is no such directory.
  Directory* Find(InodeId id) const;
  size_t size() const { return directories_.size(); }

  // Forgets all directories.
  void Clear();

  // Adds a directory without a parent. REQUIRES: the id is new.
  Directory* Add(InodeId id, const DirectoryRecord& record);
  // Puts an unlinked directory into `parent` as `name`, and adds its totals to all directories
  // above. The caller must change the direct counts of `parent`.
  void Link(Directory* directory, Directory* parent, std::string_view name);
  // Takes a directory, with everything below it, out of its parent. It can still be found by its
  // id.
  void Unlink(Directory* directory);
  // Forgets an unlinked directory. REQUIRES: it has no children in the tree.
  void Remove(Directory* directory);
  void SetMode(Directory* directory, uint16_t mode);
  void SetOwner(Directory* directory, const std::string& owner);
  void SetGroup(Directory* directory, const std::string& group);
  void SetFeatures(Directory* directory, DirectoryFeatures features);
  // Returns how many directories have a quota. If there are none, no change can exceed one.
  uint64_t quotas() const { return quotas_; }
  // Changes the counts of the files in `directory`, and all totals above. The arguments are
  // differences.
  void AddFiles(Directory* directory, uint64_t files, uint64_t bytes, uint64_t space);

  // Rebuilds links and totals from the records given to Add. Call it once at the start, after all
  // Adds. `unlinked` are the directories that have no parent any more. A directory whose parent is
  // missing stays without one. fsck reports it.
  void LinkAll(const std::vector<InodeId>& ids, const std::set<InodeId>& unlinked);

  // Returns whether the chain of parents ends at the root of a namespace.
  bool IsLive(const Directory* directory) const;
  // Returns whether `directory` is `ancestor` or lies below it.
  bool IsAtOrUnder(const Directory* directory, const Directory* ancestor) const;
  std::string PathOf(const Directory* directory) const;

 private:
  const std::string* Intern(const std::string& text);
  void AddToChain(Directory* from, const RecursiveTotals& change);
  void SubtractFromChain(Directory* from, const RecursiveTotals& change);

  // No hash map: when that grows, it moves all directories while clients wait.
  absl::btree_map<InodeId, std::unique_ptr<Directory>> directories_;
  std::set<std::string> texts_;
  uint64_t quotas_ = 0;
};

}  // namespace jfs::ns

#endif  // CORE_NS_DIRECTORY_TREE_H_
