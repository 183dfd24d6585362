#include "storage/state/empty_ranges.h"

#include <algorithm>

#include "absl/status/status.h"

#include "core/base/check.h"

namespace jfs::storage {
namespace {

constexpr uint64_t kTombstonesPerSplit = 8;
constexpr size_t kBytesOfRange = 128;  // besides its keys

}  // namespace

// Scans the segments between the empty ranges, one after the other.
class EmptyRanges::Seeker final : public kv::Iterator {
 public:
  Seeker(EmptyRanges* owner, std::string_view lower, std::string_view upper)
      : owner_(owner), writes_(owner->writes_), upper_(upper), from_(lower) {
    OpenSegment(lower);
    Settle();
  }

  bool Valid() const override { return rows_ != nullptr && rows_->Valid(); }
  void Next() override {
    from_.assign(rows_->key()).push_back('\0');
    rows_->Next();
    Settle();
  }
  std::string_view key() const override { return rows_->key(); }
  std::string_view value() const override { return rows_->value(); }
  absl::Status status() const override {
    return rows_ == nullptr ? absl::OkStatus() : rows_->status();
  }

 private:
  bool IsInScan(std::string_view key) const { return upper_.empty() || key < upper_; }

  // Leaves rows_ null if all from `lower` on is known to be empty.
  void OpenSegment(std::string_view lower) {
    const Ranges& ranges = owner_->ranges_;
    auto next = ranges.upper_bound(lower);
    for (; next != ranges.end() && next->second <= lower; ++next) lower = next->first;
    pause_ = next != ranges.end() && IsInScan(next->second) ? next->second : "";
    rows_ = IsInScan(lower) ? owner_->source_(lower, pause_.empty() ? upper_ : pause_, &skipped_)
                            : nullptr;
  }

  void Settle() {
    while (!pause_.empty() && rows_ != nullptr && !rows_->Valid() && rows_->status().ok()) {
      OpenSegment(std::string(pause_));
      // An empty segment has cost a seek, so the ranges around it should become one.
      if (rows_ != nullptr && !rows_->Valid()) skipped_ += kLeastTombstones;
    }
    const uint64_t skipped = std::exchange(skipped_, 0);
    if (skipped < kLeastTombstones || !status().ok()) return;
    CHECK_EQ(writes_, owner_->writes_) << "the state was written during a scan";
    // The end of a scan without an upper bound is empty, so that is not remembered.
    const std::string_view end = Valid() ? key() : upper_;
    if (from_ < end) owner_->Remember(from_, std::string(end), skipped);
  }

  EmptyRanges* const owner_;
  const uint64_t writes_;
  const std::string upper_;
  std::string from_;   // the least key that the present row could have had
  std::string pause_;  // the end of this segment. Empty: it is the last
  uint64_t skipped_ = 0;
  std::unique_ptr<kv::Iterator> rows_;
};

std::unique_ptr<kv::Iterator> EmptyRanges::Scan(std::string_view lower, std::string_view upper) {
  return std::make_unique<Seeker>(this, lower, upper);
}

void EmptyRanges::OnWrite(const kv::WriteBatch& batch) {
  ++writes_;
  for (const auto& [key, value] : batch.history()) {
    if (ranges_.empty()) return;
    if (!value.has_value()) continue;
    const auto range = ranges_.upper_bound(key);
    if (range == ranges_.end() || range->second > key) continue;
    if (splits_left_ == 0 || bytes_ > kMostBytes) return Clear();
    --splits_left_;
    const Ranges::node_type split = Extract(range);
    Insert(std::move(split.mapped()), std::string(key));
    Insert(std::string(key) + '\0', std::move(split.key()));
  }
}

void EmptyRanges::Remember(std::string begin, std::string end, uint64_t skipped) {
  if (bytes_ > kMostBytes) Clear();
  for (auto at = ranges_.lower_bound(begin); at != ranges_.end() && at->second <= end;) {
    const Ranges::node_type joined = Extract(at++);
    begin = std::min(begin, joined.mapped());
    end = std::max(end, joined.key());
  }
  Insert(std::move(begin), std::move(end));
  splits_left_ += skipped / kTombstonesPerSplit;
}

void EmptyRanges::Insert(std::string begin, std::string end) {
  if (begin == end) return;
  bytes_ += kBytesOfRange + begin.size() + end.size();
  ranges_.emplace(std::move(end), std::move(begin));
}

EmptyRanges::Ranges::node_type EmptyRanges::Extract(Ranges::iterator range) {
  bytes_ -= kBytesOfRange + range->first.size() + range->second.size();
  return ranges_.extract(range);
}

void EmptyRanges::Clear() {
  ranges_.clear();
  bytes_ = 0;
  splits_left_ = 0;
}

}  // namespace jfs::storage
