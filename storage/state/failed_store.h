#ifndef STORAGE_STATE_FAILED_STORE_H_
#define STORAGE_STATE_FAILED_STORE_H_

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

#include "core/base/check.h"
#include "core/kv/state_store.h"

namespace jfs::storage {

// An iterator without rows, which has only an error.
class FailedIterator : public kv::Iterator {
 public:
  explicit FailedIterator(absl::Status status) : status_(std::move(status)) {}
  bool Valid() const override { return false; }
  void Next() override { CHECK(Valid()); }
  std::string_view key() const override { return {}; }
  std::string_view value() const override { return {}; }
  absl::Status status() const override { return status_; }

 private:
  const absl::Status status_;
};

// Stands for a state that cannot be opened. Every access returns the reason.
class FailedStore : public kv::StateStore {
 public:
  explicit FailedStore(absl::Status status) : status_(std::move(status)) {}
  absl::Status Get(std::string_view /*key*/, std::string* /*value*/,
                   bool* /*found*/) const override {
    return status_;
  }
  std::unique_ptr<kv::Iterator> Scan(std::string_view /*lower*/,
                                     std::string_view /*upper*/) const override {
    return std::make_unique<FailedIterator>(status_);
  }
  absl::Status Write(const kv::WriteBatch& /*batch*/) override { return status_; }

 private:
  const absl::Status status_;
};

}  // namespace jfs::storage

#endif  // STORAGE_STATE_FAILED_STORE_H_
