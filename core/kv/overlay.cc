#include "core/kv/overlay.h"

#include <span>

#include "core/kv/merged_iterator.h"

namespace jfs::kv {
namespace {

class BatchCursor {
 public:
  BatchCursor(const WriteBatch& batch, std::string_view lower)
      : history_(batch.history()),
        at_(batch.ordered().lower_bound(lower)),
        end_(batch.ordered().end()) {}
  bool Valid() const { return at_ != end_; }
  void Next() { ++at_; }
  const WriteBatch::Change& change() const { return history_[at_->second]; }

 private:
  std::span<const WriteBatch::Change> history_;
  WriteBatch::Index::const_iterator at_, end_;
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
                                                       BatchCursor(*batch_, lower), upper);
}

}  // namespace jfs::kv
