#ifndef STORAGE_STATE_WRITE_BUFFER_H_
#define STORAGE_STATE_WRITE_BUFFER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <memory_resource>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"

#include "core/kv/key_head.h"
#include "core/kv/view.h"
#include "core/kv/write_batch.h"

namespace jfs::storage {

// The newest changes of a state, sorted by key. It has one change for each key, so a row that
// changes again and again takes its room once. It takes the place of RocksDB's memtable
// (docs/internals/decisions/0015-write-buffer.md).
//
// New changes are collected, and enter the search trees in key order: scattered insertions would
// each miss the CPU's caches several times.
//
// After Sort, several threads may read it while Add is not called.
class WriteBuffer {
 private:
  struct Record;
  // A key without its first byte, which chooses the tree.
  struct Row {
    std::string_view key() const;

    kv::KeyHead head;
    mutable Record* record;
  };
  using Tree = absl::btree_set<Row, kv::HeadOrder>;

 public:
  using Change = kv::WriteBatch::Change;

  // Walks the changes in key order. REQUIRES: Sort was called, and Add is not called meanwhile.
  class Cursor {
   public:
    // Begins at the first key >= `lower`.
    Cursor(const WriteBuffer* buffer, std::string_view lower);
    bool Valid() const { return tree_ < kTrees; }
    void Next();
    // The views are valid until the next Add.
    Change change() const;

   private:
    void LeaveEndOfTree();

    const WriteBuffer* buffer_;
    uint64_t additions_;
    size_t tree_;
    Tree::const_iterator row_;
  };

  void Add(const kv::WriteBatch& batch);
  // Puts all changes into the trees. Writes nothing if they are there already.
  void Sort();
  // Returns the last change of `key`, if there is one. The views are valid until Add or Sort.
  std::optional<Change> Find(std::string_view key) const;

  // Returns the number of keys, or of those with this first byte. REQUIRES: Sort was called.
  size_t rows() const;
  size_t RowsOfKind(char kind) const { return trees_[1 + static_cast<uint8_t>(kind)].size(); }
  bool empty() const { return bytes_ == 0 && waiting_.empty(); }
  // Returns about how much memory the changes take.
  uint64_t bytes() const;

 private:
  // One for the empty key, and one for each first byte. The first byte is the kind of a row, and
  // keys of most kinds rise. So most new keys belong at the end of their tree, and need no search.
  static constexpr size_t kTrees = 257;

  void Insert(kv::WriteBatch* unsorted);
  void Insert(const Change& change);
  Record* Keep(const Change& change, size_t value_room);

  std::pmr::monotonic_buffer_resource memory_;
  std::array<Tree, kTrees> trees_;
  std::array<kv::WriteBatch, kTrees> unsorted_;  // newer than the trees
  std::vector<kv::WriteBatch*> waiting_;         // those of them that are not empty
  uint64_t bytes_ = 0;                           // of the trees
  uint64_t additions_ = 0;
};

// Returns the rows of `below` as they are after the changes of `buffer`. `below` is a scan from
// `lower` to `upper`. Each change that the result passes adds 1 to `*passed`.
// REQUIRES: Add is not called while the result is used.
std::unique_ptr<kv::Iterator> ScanThrough(std::shared_ptr<const WriteBuffer> buffer,
                                          std::unique_ptr<kv::Iterator> below,
                                          std::string_view lower, std::string_view upper,
                                          uint64_t* passed);

}  // namespace jfs::storage

#endif  // STORAGE_STATE_WRITE_BUFFER_H_
