#include "storage/mirror/bucket_mirror_store.h"

#include <algorithm>

#include "core/base/status_macros.h"

namespace jfs::storage {

absl::StatusOr<std::unique_ptr<BucketMirrorStore>> BucketMirrorStore::Open(S3Options options) {
  constexpr Duration kStallTimeout = 15 * kSecond;
  options.calls.retry_time = std::min(options.calls.retry_time, s3::MirrorStore::kRetryTime);
  options.stall_timeout = std::min(options.stall_timeout, kStallTimeout);
  JFS_ASSIGN_OR_RETURN(std::unique_ptr<s3::Store> bucket, OpenBucket(options));
  return std::unique_ptr<BucketMirrorStore>(
      new BucketMirrorStore(std::move(bucket), options.address.uri));
}

}  // namespace jfs::storage
