#ifndef CORE_DATA_NODE_PIPELINE_REPLICA_UPLOADER_H_
#define CORE_DATA_NODE_PIPELINE_REPLICA_UPLOADER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/data_node/context/context.h"

namespace jfs::blocks {

// Turns a replica into an object. For one thread. All arguments must outlive it, and the claim must
// keep its files as long.
class ReplicaUploader {
 public:
  // `while_waiting` is as in ObjectStore::Upload.
  ReplicaUploader(const Context& context, ReplicaMap::Claim* claim, Volume* volume,
                  std::function<void()> while_waiting = nullptr)
      : context_(context),
        claim_(claim),
        volume_(volume),
        while_waiting_(std::move(while_waiting)) {}

  // Uploads what it can of a block that still grows. Errors do not matter: Finish tries again.
  void Advance(const OpenBlock& block);
  // Returns the new extent when the store has all of `block`; none if it is empty. The bytes are
  // compared with the writer's checksums on their way. DataLoss: this replica is corrupt or cannot
  // be read, and another one has to be stored.
  absl::StatusOr<ns::Object> Finish(const OpenBlock& block);
  // Like Finish, but the object goes to *contents instead of the store. REQUIRES: it is not empty.
  absl::StatusOr<ns::Object> Assemble(const OpenBlock& block, std::string* contents);
  // Gives up what Advance has begun.
  void Abandon() { upload_.reset(); }

 private:
  absl::Status Start(const OpenBlock& block);
  absl::Status Complete(const Footer& footer, std::string* sums);
  absl::Status Read(const Footer& footer, std::string* contents) const;
  // Returns the extent, unless `result` is an error.
  absl::StatusOr<ns::Object> Conclude(const OpenBlock& block, const Footer& footer,
                                      std::string_view sums, const absl::Status& result);

  const Context& context_;
  ReplicaMap::Claim* const claim_;
  Volume* const volume_;
  const std::function<void()> while_waiting_;
  uint64_t stamp_ = 0;
  std::unique_ptr<ObjectStore::Upload> upload_;
  Micros paused_until_;  // since Advance has failed
};

}  // namespace jfs::blocks

#endif  // CORE_DATA_NODE_PIPELINE_REPLICA_UPLOADER_H_
