#ifndef CORE_KV_MERGED_ITERATOR_H_
#define CORE_KV_MERGED_ITERATOR_H_

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

#include "core/kv/view.h"

namespace jfs::kv {

// Shows the rows of `below` as they are after some changes. If both have a key, the change decides.
//
// `Cursor` walks the changes in key order. It has Valid(), Next(), and change(), which returns a
// WriteBatch::Change. Changes from `upper` on are left out, unless `upper` is empty.
template <typename Cursor>
class MergedIterator : public Iterator {
 public:
  MergedIterator(std::unique_ptr<Iterator> below, Cursor changes, std::string_view upper)
      : below_(std::move(below)), changes_(std::move(changes)), upper_(upper) {
    Settle();
  }

  bool Valid() const override { return source_ != Source::kEnd; }

  void Next() override {
    if (source_ == Source::kBelow) {
      below_->Next();
    } else {
      changes_.Next();
    }
    Settle();
  }

  std::string_view key() const override {
    return source_ == Source::kBelow ? below_->key() : changes_.change().key;
  }
  std::string_view value() const override {
    return source_ == Source::kBelow ? below_->value() : *changes_.change().value;
  }
  absl::Status status() const override { return below_->status(); }

 private:
  enum class Source { kBelow, kChanges, kEnd };

  bool ChangeInRange() const {
    return changes_.Valid() && (upper_.empty() || changes_.change().key < upper_);
  }

  // Finds the smallest remaining key. Skips deletions, and the keys that they delete.
  void Settle() {
    for (;;) {
      if (!below_->Valid() && !below_->status().ok()) {
        source_ = Source::kEnd;
        return;
      }
      const bool have_change = ChangeInRange();
      if (!have_change || (below_->Valid() && below_->key() < changes_.change().key)) {
        source_ = below_->Valid() ? Source::kBelow : Source::kEnd;
        return;
      }
      if (below_->Valid() && below_->key() == changes_.change().key) below_->Next();
      if (changes_.change().value.has_value()) {
        // Moving `below_` may have met an error. The next iteration reports it.
        if (below_->Valid() || below_->status().ok()) {
          source_ = Source::kChanges;
          return;
        }
        continue;
      }
      changes_.Next();
    }
  }

  std::unique_ptr<Iterator> below_;
  Cursor changes_;
  const std::string upper_;
  Source source_ = Source::kEnd;
};

}  // namespace jfs::kv

#endif  // CORE_KV_MERGED_ITERATOR_H_
