#include "core/ns/tables/snapshot_view.h"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/status_macros.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// Merges the live rows with the saved ones. A key costs at most two seeks, however many versions
// it has.
class SnapshotView::Cursor : public kv::Iterator {
 public:
  Cursor(const SnapshotView* view, std::string_view lower, std::string_view upper)
      : view_(*view),
        saved_end_(SavedRowKey(upper, kNewestSaved)),
        live_(view_.live_.Scan(lower, upper)) {
    SeekSaved(lower, kNewestSaved);
    Advance();
  }

  bool Valid() const override { return status_.ok() && !key_.empty(); }
  void Next() override { Advance(); }
  std::string_view key() const override { return key_; }
  std::string_view value() const override { return value_; }
  absl::Status status() const override { return status_; }

 private:
  void ParseSaved() {
    saved_key_.clear();
    if (saved_->Valid() && !ParseSavedRowKey(saved_->key(), &saved_key_, &saved_first_))
      status_.Update(CorruptRow(saved_->key()));
    status_.Update(saved_->status());
  }

  void SeekSaved(std::string_view key, SnapshotId first) {
    saved_ = view_.live_.Scan(SavedRowKey(key, first), saved_end_);
    ParseSaved();
  }

  void Advance() {
    do {
      TakeKey();
      status_.Update(live_->status());
    } while (status_.ok() && !key_.empty() && value_.empty() &&
             static_cast<Prefix>(key_[0]) != Prefix::kEntry);
  }

  void TakeKey() {
    const bool is_live = live_->Valid() && (saved_key_.empty() || live_->key() <= saved_key_);
    key_ = is_live ? live_->key() : std::string_view(saved_key_);
    value_ = is_live ? live_->value() : "";
    if (is_live) live_->Next();
    if (key_.empty()) return;
    if (saved_key_ == key_ && saved_first_ > view_.id_) SeekSaved(key_, view_.id_);
    if (saved_key_ != key_) return;
    status_.Update(view_.TakeSaved(*saved_, &value_).status());
    saved_->Next();
    ParseSaved();
    if (saved_key_ == key_) SeekSaved(key_, kAfterOldestSaved);
  }

  const SnapshotView& view_;
  const std::string saved_end_;
  const std::unique_ptr<kv::Iterator> live_;
  std::unique_ptr<kv::Iterator> saved_;
  std::string saved_key_;  // the original key of the row at saved_; empty at the end
  SnapshotId saved_first_ = 0;
  std::string key_, value_;
  absl::Status status_;
};

absl::StatusOr<bool> SnapshotView::TakeSaved(const kv::Iterator& at, std::string* value) const {
  KeptRow row;
  if (!DecodeRecord(at.value(), &row)) return CorruptRow(at.key());
  const auto range = std::ranges::find(row.snapshot_set, root_, &SnapshotRange::root);
  if (range == row.snapshot_set.end() || id_ < range->first || id_ > range->last) return false;
  *value = std::move(row.value);
  return true;
}

absl::Status SnapshotView::Get(std::string_view key, std::string* value, bool* found) const {
  const auto at = live_.Scan(SavedRowKey(key, id_), SavedRowKey(key, kAfterOldestSaved));
  if (at->Valid()) {
    JFS_ASSIGN_OR_RETURN(const bool saved, TakeSaved(*at, value));
    *found = saved && !value->empty();
    if (saved) return absl::OkStatus();
  }
  JFS_RETURN_IF_ERROR(at->status());
  return live_.Get(key, value, found);
}

std::unique_ptr<kv::Iterator> SnapshotView::Scan(std::string_view lower,
                                                 std::string_view upper) const {
  return std::make_unique<Cursor>(this, lower, upper);
}

}  // namespace jfs::ns
