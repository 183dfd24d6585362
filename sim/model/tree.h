#ifndef SIM_MODEL_TREE_H_
#define SIM_MODEL_TREE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/btree_map.h"

#include "core/ns/api/request.h"

// A file-system tree that is never changed in place. An edit copies the directories on the way to
// the root, and shares the rest. So an old root keeps that version of the whole tree.
namespace jfs::sim::model {

struct Node {
  bool directory = false;
  ns::InodeId id = 0;
  uint16_t mode = 0;
  std::string owner, group;
  uint64_t mtime = 0, atime = 0;  // milliseconds
  // The part of the access control list that the mode does not have (acl.h).
  std::vector<ns::AclEntry> acl;
  std::map<ns::XAttrName, std::string> xattrs;
  ns::StoragePolicy policy = {};  // its own
  // Files only.
  uint32_t replication = 0;
  uint64_t block_size = 0;
  std::vector<ns::Block> blocks;
  bool open = false;
  std::string holder, holder_address;  // the writer, while the file is open
  bool last_block_open = false;        // the last block is not complete
  // The file waits until data servers agree on the last block. `holder` is the client that asked
  // for this.
  bool recovering = false;
  // How long the last block will be after that, if it is being cut.
  std::optional<uint64_t> truncate_last_to;
  // The data server that writes the last block, until it has stored all bytes.
  std::string server;
  uint64_t append_stamp = 0;  // streams with an older one belong to an earlier lease
  // How often it has become shorter.
  uint64_t cuts = 0;
  // In a snapshot: the store lacked bytes of the last block when it was taken.
  bool captured = false;

  // Directories only.
  int64_t name_quota = -1, space_quota = -1;  // -1: none
  ns::TypeQuotas type_quotas;
  // Ordered by name, as unsigned bytes.
  absl::btree_map<std::string, std::shared_ptr<const Node>> children;
  struct Snapshot {
    ns::SnapshotId id = 0;
    std::shared_ptr<const Node> copy;  // of the whole directory
    bool scheduled = false;

    friend bool operator==(const Snapshot&, const Snapshot&) = default;
  };
  bool snapshottable = false;
  std::map<std::string, Snapshot> snapshots;
  ns::SnapshotSchedule schedule;
  uint64_t schedule_due = 0;
  ns::Reencryption reencryption;

  uint64_t Length() const {
    uint64_t length = 0;
    for (const ns::Block& block : blocks) length += block.bytes;
    return length;
  }
  // Returns how many bytes of one replica count towards quotas. An incomplete block counts as a
  // full one.
  uint64_t Charged() const {
    return last_block_open ? Length() - blocks.back().bytes + block_size : Length();
  }
  // Children are equal if they are the same object. Equal contents are not enough.
  friend bool operator==(const Node&, const Node&) = default;
};
using Tree = std::shared_ptr<const Node>;
using Names = std::vector<std::string>;

// Returns the node at `names` below `root`, or null if there is none.
Tree Find(const Tree& root, const Names& names);

// Returns `root` with `node` at `names`, or with nothing there if `node` is null. REQUIRES: the
// parent is a directory. `names` may be empty only to replace the root.
Tree Replace(const Tree& root, const Names& names, Tree node);

// Finds the inode with this id. Returns false if it is not below `root`.
bool FindById(const Tree& root, ns::InodeId id, Names* names);

struct Count {
  uint64_t directories = 0, files = 0, bytes = 0;
  uint64_t space = 0;  // charged bytes times replication
  uint64_t names() const { return directories + files; }
};
// Returns the totals of the node and everything below it.
Count CountAll(const Tree& root);

// Returns how many files below `root` are open for `holder`.
uint64_t CountOpenFor(const Tree& root, const std::string& holder);

// Returns every open file below `root`, by its id.
std::map<ns::InodeId, Names> OpenFilesOf(const Tree& root);

// Returns the path of the first `depth` names: "/a/b", or "/" for none.
std::string Join(const Names& names, size_t depth);
inline std::string Join(const Names& names) { return Join(names, names.size()); }

// Returns one line for each node, in path order, with everything that the node has.
std::string Dump(const Tree& root);

}  // namespace jfs::sim::model

#endif  // SIM_MODEL_TREE_H_
