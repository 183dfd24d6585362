#ifndef STORAGE_MIRROR_BUCKET_MIRROR_STORE_H_
#define STORAGE_MIRROR_BUCKET_MIRROR_STORE_H_

#include <atomic>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/s3/mirror_store.h"
#include "core/s3/store.h"
#include "storage/mirror/mirror_store.h"
#include "storage/s3/s3_store.h"

namespace jfs::storage {

// An s3::MirrorStore over HTTP.
class BucketMirrorStore final : public MirrorStore {
 public:
  // Does not connect. Errors are those of OpenBucket.
  static absl::StatusOr<std::unique_ptr<BucketMirrorStore>> Open(S3Options options);

  mirror::ObjectOutcome Execute(const mirror::ObjectRequest& request) override {
    return store_.Execute(request);
  }
  void Cancel() override { cancelled_ = true; }

 private:
  BucketMirrorStore(std::unique_ptr<s3::Store> bucket, std::string_view uri)
      : bucket_(std::move(bucket)),
        store_(&bucket_->client(), uri, [this] { return cancelled_.load(); }) {}

  const std::unique_ptr<s3::Store> bucket_;
  s3::MirrorStore store_;
  std::atomic<bool> cancelled_ = false;
};

}  // namespace jfs::storage

#endif  // STORAGE_MIRROR_BUCKET_MIRROR_STORE_H_
