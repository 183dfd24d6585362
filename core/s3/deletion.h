#ifndef CORE_S3_DELETION_H_
#define CORE_S3_DELETION_H_

#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"

#include "core/s3/client.h"

namespace jfs::s3 {

// Deletes objects in batches, and returns one status for each name. What the answer to a batch
// leaves open is deleted with single requests in parallel. So a store need not implement batches.
std::vector<absl::Status> DeleteFromBucket(Client* client, std::span<const std::string> names);

}  // namespace jfs::s3

#endif  // CORE_S3_DELETION_H_
