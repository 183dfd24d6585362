#include "core/kv/overlay.h"

#include <span>

#include "core/kv/merged_iterator.h"

namespace jfs::kv {
namespace {

class BatchCursor {
 public:
  BatchCursor(const WriteBatch& batch, std::string_view lower, std::string_view upper)
      : history_(batch.history()),
        index_(&batch.ordered(lower, upper)),
        at_(index_->lower_bound(lower)) {
    Load();
  }
  bool Valid() const { return change_ != nullptr; }
  void Next() {
    // A scan of another kind of rows may have added them to the index.
    at_ = index_->size() == size_ ? std::next(at_) : index_->upper_bound(change_->key);
    Load();
  }
  const WriteBatch::Change& change() const { return *change_; }

 private:
  void Load() {
    size_ = index_->size();
    change_ = at_ == index_->end() ? nullptr : &history_[at_->second];
  }

  std::span<const WriteBatch::Change> history_;
  const WriteBatch::Index* index_;
  WriteBatch::Index::const_iterator at_;
  size_t size_ = 0;  // of the index, when at_ was set
  const WriteBatch::Change* change_ = nullptr;
};

}  // namespace

absl::Status Overlay::Get(std::string_view key, std::string* value, bool* found) const {
  // An empty batch is common: the first command of a log entry sees one.
  const WriteBatch::Change* const change = batch_->empty() ? nullptr : batch_->Find(key);
  if (change == nullptr) return below_->Get(key, value, found);
  *found = change->value.has_value();
  if (*found) value->assign(*change->value);
  return absl::OkStatus();
}

std::unique_ptr<Iterator> Overlay::Scan(std::string_view lower, std::string_view upper) const {
  return std::make_unique<MergedIterator<BatchCursor>>(below_->Scan(lower, upper),
                                                       BatchCursor(*batch_, lower, upper), upper);
}

}  // namespace jfs::kv
