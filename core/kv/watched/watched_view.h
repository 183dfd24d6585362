#ifndef CORE_KV_WATCHED_WATCHED_VIEW_H_
#define CORE_KV_WATCHED_WATCHED_VIEW_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

#include "core/kv/view.h"

namespace jfs::kv {

// Counts the reads of a view, and lets chosen ones fail. A read is a Get, a Scan or a Next.
class WatchedView : public View {
 public:
  // `fails` gets the number of each read, from 0. `view` must outlive this object.
  explicit WatchedView(const View* view, std::function<bool(uint64_t)> fails = nullptr)
      : view_(view), fails_(std::move(fails)) {}

  uint64_t reads() const { return reads_; }

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override {
    return Fails() ? Error() : view_->Get(key, value, found);
  }
  std::unique_ptr<Iterator> Scan(std::string_view lower, std::string_view upper) const override {
    return std::make_unique<Watched>(this, view_->Scan(lower, upper));
  }

 private:
  struct Watched : Iterator {
    Watched(const WatchedView* view, std::unique_ptr<Iterator> at)
        : view(view), at(std::move(at)), broken(view->Fails()) {}
    bool Valid() const override { return !broken && at->Valid(); }
    void Next() override {
      broken = view->Fails();
      at->Next();
    }
    std::string_view key() const override { return at->key(); }
    std::string_view value() const override { return at->value(); }
    absl::Status status() const override { return broken ? Error() : at->status(); }

    const WatchedView* view;
    std::unique_ptr<Iterator> at;
    bool broken;
  };

  static absl::Status Error() { return absl::DataLossError("the simulated state cannot be read"); }
  bool Fails() const {
    const uint64_t read = reads_++;
    return fails_ != nullptr && fails_(read);
  }

  const View* const view_;
  const std::function<bool(uint64_t)> fails_;
  mutable uint64_t reads_ = 0;
};

}  // namespace jfs::kv

#endif  // CORE_KV_WATCHED_WATCHED_VIEW_H_
