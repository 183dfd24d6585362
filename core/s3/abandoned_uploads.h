#ifndef CORE_S3_ABANDONED_UPLOADS_H_
#define CORE_S3_ABANDONED_UPLOADS_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

#include "core/s3/client.h"

namespace jfs::s3 {

// Aborts the multipart uploads whose names begin with `prefix`, and that the store's own clock
// shows to be twice as old as Options::upload_lifetime. Returns how many there were.
absl::StatusOr<uint64_t> AbortOldUploads(Client* client, const std::string& prefix);

}  // namespace jfs::s3

#endif  // CORE_S3_ABANDONED_UPLOADS_H_
