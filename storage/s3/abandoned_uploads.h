#ifndef STORAGE_S3_ABANDONED_UPLOADS_H_
#define STORAGE_S3_ABANDONED_UPLOADS_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

#include "storage/s3/client.h"

namespace jfs::storage {

// Aborts the multipart uploads whose names begin with `prefix`, and that the store's own clock
// shows to be twice as old as S3Options::upload_lifetime. Returns how many there were.
absl::StatusOr<uint64_t> AbortOldUploads(S3Client* client, const std::string& prefix);

}  // namespace jfs::storage

#endif  // STORAGE_S3_ABANDONED_UPLOADS_H_
