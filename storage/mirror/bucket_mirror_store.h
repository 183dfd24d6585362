#ifndef STORAGE_MIRROR_BUCKET_MIRROR_STORE_H_
#define STORAGE_MIRROR_BUCKET_MIRROR_STORE_H_

#include <atomic>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/s3/store.h"
#include "storage/mirror/mirror_store.h"
#include "storage/s3/s3_store.h"

namespace jfs::storage {

// A mirror in a service with the S3 protocol. The condition of a create is `If-None-Match: *`, and
// `x-oss-forbid-overwrite: true` for an oss:// address.
class BucketMirrorStore final : public MirrorStore {
 public:
  // Does not connect. Errors are those of OpenBucket.
  static absl::StatusOr<std::unique_ptr<BucketMirrorStore>> Open(S3Options options);

  mirror::ObjectOutcome Execute(const mirror::ObjectRequest& request) override;
  void Cancel() override { cancelled_ = true; }

 private:
  BucketMirrorStore(std::unique_ptr<s3::Store> store, s3::Header condition)
      : store_(std::move(store)), condition_(std::move(condition)) {}

  s3::Outcome Call(const s3::Action& action);
  mirror::ObjectOutcome Create(const mirror::ObjectRequest& request);
  mirror::ObjectOutcome Read(const mirror::ObjectRequest& request);
  absl::Status List(const mirror::ObjectRequest& request, mirror::ObjectOutcome* out);
  absl::Status Delete(const mirror::ObjectRequest& request);

  const std::unique_ptr<s3::Store> store_;
  const s3::Header condition_;
  std::atomic<bool> cancelled_ = false;
};

}  // namespace jfs::storage

#endif  // STORAGE_MIRROR_BUCKET_MIRROR_STORE_H_
