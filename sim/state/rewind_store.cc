#include "sim/state/rewind_store.h"

#include <utility>

#include "core/base/check.h"

namespace jfs::sim {
namespace {

absl::Status Unreadable() {
  return absl::DataLossError("a block of the simulated state has a wrong checksum");
}

// Ends with an error where the rotten row would come.
class RottenIterator : public kv::Iterator {
 public:
  RottenIterator(std::unique_ptr<kv::Iterator> rows, std::string rotten)
      : rows_(std::move(rows)), rotten_(std::move(rotten)) {}
  bool Valid() const override { return rows_->Valid() && rows_->key() < rotten_; }
  void Next() override {
    CHECK(Valid());
    rows_->Next();
  }
  std::string_view key() const override { return rows_->key(); }
  std::string_view value() const override { return rows_->value(); }
  absl::Status status() const override {
    return rows_->Valid() && !Valid() ? Unreadable() : rows_->status();
  }

 private:
  const std::unique_ptr<kv::Iterator> rows_;
  const std::string rotten_;
};

}  // namespace

absl::Status RewindStore::Get(std::string_view key, std::string* value, bool* found) const {
  ++cost_.lookups;
  if (rotten_ == key) return Unreadable();
  return store_.Get(key, value, found);
}

std::unique_ptr<kv::Iterator> RewindStore::Scan(std::string_view lower,
                                                std::string_view upper) const {
  ++cost_.lookups;
  std::unique_ptr<kv::Iterator> rows = store_.Scan(lower, upper);
  const bool meets =
      rotten_.has_value() && *rotten_ >= lower && (upper.empty() || *rotten_ < upper);
  if (!meets) return rows;
  return std::make_unique<RottenIterator>(std::move(rows), *rotten_);
}

absl::Status RewindStore::Write(const kv::WriteBatch& batch) {
  if (std::exchange(fails_write_, false)) return absl::UnavailableError(kStateError);
  std::vector<RowBefore>& undo = undo_.emplace_back();
  undo.reserve(batch.changes().size());
  for (const kv::WriteBatch::Change& change : batch.changes()) {
    cost_.written_bytes += change.key.size() + change.value.value_or("").size();
    undo.push_back({std::string(change.key), store_.Exchange(change)});
  }
  return absl::OkStatus();
}

void RewindStore::MarkFlushed(uint64_t batches) {
  CHECK_LE(batches, written());
  while (flushed_ < batches) {
    undo_.pop_front();
    ++flushed_;
  }
}

void RewindStore::Rewind(uint64_t batches) {
  CHECK_GE(batches, flushed_);
  CHECK_LE(batches, written());
  while (written() > batches) {
    for (const auto& [key, value] : undo_.back()) store_.Exchange({key, value});
    undo_.pop_back();
  }
}

}  // namespace jfs::sim
