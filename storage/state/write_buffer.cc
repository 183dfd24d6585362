#include "storage/state/write_buffer.h"

#include <algorithm>
#include <iterator>
#include <new>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/kv/merged_iterator.h"

namespace jfs::storage {
namespace {

constexpr uint32_t kDeleted = UINT32_MAX;
// What a row takes in its tree, whose nodes are not full.
constexpr size_t kTreeBytes = 32;
// The changes of one tree that wait to be sorted. More would take more than a millisecond.
constexpr size_t kMostUnsortedRows = 2048, kMostUnsortedBytes = 256 << 10;

size_t TreeOf(std::string_view key) { return key.empty() ? 0 : 1 + static_cast<uint8_t>(key[0]); }
std::string_view RestOf(std::string_view key) { return key.substr(key.empty() ? 0 : 1); }

}  // namespace

// The key follows it in memory, and then the room for the value.
struct WriteBuffer::Record {
  char* bytes() { return reinterpret_cast<char*>(this + 1); }
  std::string_view key() { return {bytes(), key_size}; }
  Change change() {
    if (value_size == kDeleted) return {key(), std::nullopt};
    return {key(), std::string_view(bytes() + key_size, value_size)};
  }
  void Set(std::optional<std::string_view> value) {
    value_size = value ? static_cast<uint32_t>(value->size()) : kDeleted;
    if (value) std::copy(value->begin(), value->end(), bytes() + key_size);
  }

  uint32_t key_size, value_room, value_size;
};

std::string_view WriteBuffer::Row::key() const { return RestOf(record->key()); }

WriteBuffer::Record* WriteBuffer::Keep(const Change& change, size_t value_room) {
  const size_t size = sizeof(Record) + change.key.size() + value_room;
  CHECK_LT(size, size_t{kDeleted});
  tree_bytes_ += size;
  auto* const record = new (memory_.allocate(size, alignof(Record)))
      Record{static_cast<uint32_t>(change.key.size()), static_cast<uint32_t>(value_room), 0};
  std::copy(change.key.begin(), change.key.end(), record->bytes());
  record->Set(change.value);
  return record;
}

bool WriteBuffer::Add(const kv::WriteBatch& batch) {
  ++additions_;
  empty_ = empty_ && batch.empty();
  uint64_t bytes = 0;
  for (const Change& change : batch.history()) {
    const size_t tree = TreeOf(change.key);
    if (collected_[tree].empty()) collecting_.push_back(tree);
    collected_[tree].Add(change);
    bytes += change.key.size() + change.value.value_or("").size();
  }
  bytes_ += bytes;
  return 0 < std::erase_if(collecting_, [this](size_t tree) {
           kv::WriteBatch& collected = collected_[tree];
           if (collected.history().size() < kMostUnsortedRows &&
               collected.bytes() < kMostUnsortedBytes)
             return false;
           const std::lock_guard lock(mutex_);
           if (!full_[tree].empty()) InsertWaiting();
           std::swap(collected, full_[tree]);
           waiting_.push_back(tree);
           return true;
         });
}

void WriteBuffer::InsertFull() {
  const std::lock_guard lock(mutex_);
  InsertWaiting();
}

void WriteBuffer::Sort() {
  const std::lock_guard lock(mutex_);
  InsertWaiting();
  for (; !collecting_.empty(); collecting_.pop_back()) Insert(&collected_[collecting_.back()]);
}

void WriteBuffer::InsertWaiting() {
  for (; !waiting_.empty(); waiting_.pop_back()) Insert(&full_[waiting_.back()]);
}

void WriteBuffer::Insert(kv::WriteBatch* unsorted) {
  const uint64_t before = tree_bytes_ + unsorted->bytes();
  for (const Change& change : unsorted->changes()) Insert(change);
  unsorted->Clear();
  bytes_ += tree_bytes_ - before;  // modulo 2^64: it may shrink
}

void WriteBuffer::Insert(const Change& change) {
  Tree& tree = trees_[TreeOf(change.key)];
  const kv::SoughtKey sought(RestOf(change.key));
  const size_t size = change.value ? change.value->size() : 0;
  const kv::HeadOrder less;
  const bool last = tree.empty() || less(*tree.rbegin(), sought);
  const auto at = last ? tree.end() : tree.lower_bound(sought);
  if (last || less(sought, *at)) {
    tree.insert(at, Row{sought.head, Keep(change, size)});
    tree_bytes_ += kTreeBytes;
  } else if (size <= at->record->value_room) {
    at->record->Set(change.value);
  } else {
    // A value that has grown once will probably grow again.
    at->record = Keep(change, size + size / 4);
  }
}

bool WriteBuffer::Find(std::string_view key, std::optional<std::string>* value) const {
  const size_t tree = TreeOf(key);
  const auto take = [value](const Change* change) {
    if (change != nullptr) *value = change->value;
    return change != nullptr;
  };
  if (take(collected_[tree].Find(key))) return true;
  const std::lock_guard lock(mutex_);
  if (take(full_[tree].Find(key))) return true;
  const auto at = trees_[tree].find(kv::SoughtKey(RestOf(key)));
  if (at == trees_[tree].end()) return false;
  *value = at->record->change().value;
  return true;
}

size_t WriteBuffer::rows() const {
  size_t rows = 0;
  for (const Tree& tree : trees_) rows += tree.size();
  return rows;
}

WriteBuffer::Cursor::Cursor(const WriteBuffer* buffer, std::string_view lower)
    : buffer_(buffer),
      additions_(buffer->additions_),
      tree_(TreeOf(lower)),
      row_(buffer->trees_[tree_].lower_bound(kv::SoughtKey(RestOf(lower)))) {
  CHECK(buffer->collecting_.empty() && buffer->waiting_.empty()) << "the buffer is not sorted";
  LeaveEndOfTree();
}

void WriteBuffer::Cursor::Next() {
  CHECK_EQ(additions_, buffer_->additions_) << "the state was written during a scan";
  ++row_;
  LeaveEndOfTree();
  if (!Valid()) return;
  // Records do not lie in key order, so each is a cache miss.
  const auto next = std::next(row_);
  if (next != buffer_->trees_[tree_].end()) __builtin_prefetch(next->record);
}

WriteBuffer::Change WriteBuffer::Cursor::change() const {
  CHECK_EQ(additions_, buffer_->additions_) << "the state was written during a scan";
  return row_->record->change();
}

void WriteBuffer::Cursor::LeaveEndOfTree() {
  while (row_ == buffer_->trees_[tree_].end() && ++tree_ < kTrees) {
    row_ = buffer_->trees_[tree_].begin();
  }
}

std::unique_ptr<kv::Iterator> ScanThrough(std::shared_ptr<const WriteBuffer> buffer,
                                          std::unique_ptr<kv::Iterator> below,
                                          std::string_view lower, std::string_view upper,
                                          uint64_t* passed) {
  struct OwningCursor : WriteBuffer::Cursor {
    void Next() {
      ++*passed;
      Cursor::Next();
    }
    std::shared_ptr<const WriteBuffer> buffer;
    uint64_t* passed;
  };
  const WriteBuffer::Cursor cursor(buffer.get(), lower);
  if (!cursor.Valid() || (!upper.empty() && cursor.change().key >= upper)) return below;
  return std::make_unique<kv::MergedIterator<OwningCursor>>(
      std::move(below), OwningCursor{cursor, std::move(buffer), passed}, upper);
}

}  // namespace jfs::storage
