#ifndef CORE_S3_UPLOAD_H_
#define CORE_S3_UPLOAD_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"

#include "core/blocks/object_store.h"
#include "core/s3/client.h"

namespace jfs::s3 {

// Stores one file in a store with S3. Sends parts in the background while the file grows. A file
// that is no larger than a part is sent as a whole, with one request.
//
// Parts go with their CRC-32C instead of an MD5, which takes far longer to compute, if the store
// has refused a wrong one. The store must also repeat it in each answer, or the upload begins again
// with MD5. A whole file always has an MD5, because it is an object before its answer can be
// checked.
class FileUpload : public blocks::ObjectStore::Upload {
 public:
  // `client` must live longer.
  FileUpload(Client* client, std::string name, const blocks::LocalFile& file);
  ~FileUpload() override { Abort(); }

  // Waits while many parts are on their way: two if the store is slow.
  absl::Status Advance(uint64_t bytes) override;
  absl::Status Complete(uint64_t bytes, uint32_t crc32c) override;

 private:
  struct State;

  // Begins to send those of the first `bytes` bytes that are not stored yet. Waits while `max_busy`
  // parts are on their way.
  absl::Status SendParts(uint64_t bytes, size_t max_busy);
  // Makes sure that there is an upload which may still be completed.
  absl::Status Begin();
  absl::Status Create(Checksum checksum, const Deadline& deadline);
  // Creates an upload with CRC-32C, and returns whether the store refuses a part with a wrong one.
  bool CreateAndProbe();
  // Aborts the upload, so that another one can be created.
  void Reset();
  void StartPart(size_t index, const FilePart& file);
  // Sends what is missing, and waits until all parts are stored.
  absl::Status FinishParts(uint64_t bytes);
  // Makes the object of the parts, if together they have this CRC-32C.
  absl::Status JoinParts(uint64_t bytes, uint32_t crc32c);
  // Gives up the parts. Lets the store remove them in the background, but not if they may have
  // become an object, because some stores would remove that, too.
  void Abort();
  absl::Status CheckOpen() const;
  Deadline deadline() const { return {.while_waiting = while_waiting}; }

  Client* const client_;
  Env* const env_;
  const uint64_t part_bytes_;
  const std::string name_;
  std::string upload_id_;               // empty: there are no parts
  Checksum checksum_ = Checksum::kMd5;  // of its parts
  Micros began_;
  bool may_be_object_ = false;
  std::shared_ptr<State> state_;  // the parts of upload_id_; shared with the threads
};

}  // namespace jfs::s3

#endif  // CORE_S3_UPLOAD_H_
