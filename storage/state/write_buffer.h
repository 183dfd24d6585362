#ifndef STORAGE_STATE_WRITE_BUFFER_H_
#define STORAGE_STATE_WRITE_BUFFER_H_

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <memory_resource>
#include <mutex>
#include <optional>
#include <string>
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
// One thread at a time may use it, and any other may call InsertFull meanwhile. After Sort, several
// threads may read it while Add is not called.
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

  // Returns whether InsertFull has new work.
  bool Add(const kv::WriteBatch& batch);
  // Puts the changes of which enough were collected into the trees. Add and Sort do that themselves
  // if nobody has.
  void InsertFull();
  // Puts all changes into the trees. Writes nothing if they are there already.
  void Sort();
  // Returns whether `key` has a change. `*value` gets the last one, and is unset for a deletion.
  bool Find(std::string_view key, std::optional<std::string>* value) const;

  // Returns the number of keys, or of those with this first byte. REQUIRES: Sort was called.
  size_t rows() const;
  size_t RowsOfKind(char kind) const { return trees_[1 + static_cast<uint8_t>(kind)].size(); }
  bool empty() const { return empty_; }
  // Returns about how much memory the changes take.
  uint64_t bytes() const { return bytes_; }

 private:
  // One for the empty key, and one for each first byte. The first byte is the kind of a row, and
  // keys of most kinds rise. So most new keys belong at the end of their tree, and need no search.
  static constexpr size_t kTrees = 257;

  // REQUIRES: mutex_ is held.
  void InsertWaiting();
  void Insert(kv::WriteBatch* unsorted);
  void Insert(const Change& change);
  Record* Keep(const Change& change, size_t value_room);

  // By tree, the changes go from `collected_` to `full_` to `trees_`.
  std::array<kv::WriteBatch, kTrees> collected_;
  std::vector<size_t> collecting_;  // the trees for which that is not empty
  uint64_t additions_ = 0;
  bool empty_ = true;
  std::atomic<uint64_t> bytes_ = 0;

  mutable std::mutex mutex_;  // for all below, until Sort
  std::array<kv::WriteBatch, kTrees> full_;
  std::vector<size_t> waiting_;  // the trees for which that is not empty
  std::pmr::monotonic_buffer_resource memory_;
  std::array<Tree, kTrees> trees_;
  uint64_t tree_bytes_ = 0;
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
