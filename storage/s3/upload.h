#ifndef STORAGE_S3_UPLOAD_H_
#define STORAGE_S3_UPLOAD_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"

#include "core/blocks/object_store.h"
#include "os/thread_pool.h"
#include "storage/s3/client.h"

namespace jfs::storage {

// Stores one file in a store with S3. Sends parts in the background while the file grows. A file
// that is no larger than a part is sent as a whole, with one request.
class S3Upload : public blocks::ObjectStore::Upload {
 public:
  static constexpr uint64_t kPartBytes = uint64_t{8} << 20;

  // `client` and `threads` must live longer.
  S3Upload(S3Client* client, os::ThreadPool* threads, std::string name,
           const blocks::LocalFile& file);
  // Lets the store remove the parts, in the background. But not if they may have become an object,
  // because some stores would remove that, too.
  ~S3Upload() override;

  // Waits while two parts are on their way.
  absl::Status Advance(uint64_t bytes) override;
  absl::Status Complete(uint64_t bytes, uint32_t crc32c) override;

 private:
  struct State;

  // Begins to send those of the first `bytes` bytes that are not stored yet. Waits while `max_busy`
  // parts are on their way.
  absl::Status SendParts(uint64_t bytes, size_t max_busy, const Deadline& deadline);
  // Sends what is missing, and waits until all parts are stored.
  absl::Status FinishParts(uint64_t bytes, const Deadline& deadline);
  // Makes the object of the parts, if together they have this CRC-32C. Clears upload_id_ if the
  // store does not know the parts any more.
  absl::Status JoinParts(uint64_t bytes, uint32_t crc32c, const Deadline& deadline);
  absl::Status CheckOpen() const;
  absl::Status TooSlow() const;

  S3Client* const client_;
  os::ThreadPool* const threads_;
  const std::string name_;
  std::string upload_id_;  // empty: there are no parts
  bool may_be_object_ = false;
  const std::shared_ptr<State> state_;  // the parts; shared with the threads
};

}  // namespace jfs::storage

#endif  // STORAGE_S3_UPLOAD_H_
