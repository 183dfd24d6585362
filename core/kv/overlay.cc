#include "core/kv/overlay.h"

#include <algorithm>
#include <span>

#include "core/kv/merged_iterator.h"

namespace jfs::kv {
namespace {

class BatchCursor {
 public:
  BatchCursor(const WriteBatch& batch, std::string_view lower) : rest_(batch.changes()) {
    const auto first = std::lower_bound(
        rest_.begin(), rest_.end(), lower,
        [](const WriteBatch::Change& change, std::string_view key) { return change.key < key; });
    rest_ = {first, rest_.end()};
  }
  bool Valid() const { return !rest_.empty(); }
  void Next() { rest_ = rest_.subspan(1); }
  const WriteBatch::Change& change() const { return rest_.front(); }

 private:
  std::span<const WriteBatch::Change> rest_;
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
