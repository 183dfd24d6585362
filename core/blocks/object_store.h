#ifndef CORE_BLOCKS_OBJECT_STORE_H_
#define CORE_BLOCKS_OBJECT_STORE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"

namespace jfs::blocks {

// A local file whose content becomes an object. Its owner only appends to it.
struct LocalFile {
  int fd = -1;  // open for reading
  std::string path;
};

// Keeps objects under names. No two objects ever get the same name, so nothing is overwritten with
// other bytes, and a repeated write does no harm. Every name must satisfy IsObjectName. If there is
// an object "a/b", there must be no object "a", because some stores are directories of files.
//
// Threads: any thread may call any function. All calls wait until they are done.
//
// Errors: NotFound only if the store is there and lacks the object, because callers report that as
// data loss; PermissionDenied; ResourceExhausted if the store is full; Unavailable and
// DeadlineExceeded if the outcome is unknown and a later attempt may succeed; DataLoss if the store
// returned other bytes than it should; AlreadyExists if a name was used twice and the store
// noticed. Messages name the object and say what to do. They contain no secrets.
class ObjectStore {
 public:
  // Stores one object, while its file still grows. Used by one thread at a time. If it is destroyed
  // before Complete has succeeded, the store removes what it has, now or later. The store must live
  // longer than its uploads.
  class Upload {
   public:
    virtual ~Upload() = default;
    // Tells that the first `bytes` bytes of the file will not change any more. May store them now.
    // `bytes` never becomes smaller. Blocks while too much waits to be stored. An error is not
    // final: Complete tries everything again that is missing.
    virtual absl::Status Advance(uint64_t bytes) = 0;
    // Stores the first `bytes` bytes of the file as the object. When this returns OK, the object is
    // durable, and every reader finds it. From then on the file must not change, because the
    // object may be the same file under a second name. After an error, the call may be repeated.
    //
    // `crc32c` is the CRC-32C that these bytes must have. Returns DataLoss, and makes no object, if
    // they have another one or if the local file cannot be read or synced. No other failure is
    // DataLoss here, so the caller may conclude that its replica is corrupt.
    virtual absl::Status Complete(uint64_t bytes, uint32_t crc32c) = 0;

    // If set, Advance and Complete call it about once a second while they wait for a remote store.
    std::function<void()> while_waiting;
  };

  static constexpr Duration kProbeTimeout = 3 * kSecond;

  virtual ~ObjectStore() = default;

  // `file` must stay open as long as the upload exists.
  virtual std::unique_ptr<Upload> StartUpload(const std::string& name, const LocalFile& file) = 0;
  // Stores a small object from memory, durably. May be repeated with the same name and bytes.
  virtual absl::Status Put(const std::string& name, std::string_view bytes) = 0;
  // Reads exactly the bytes [offset, offset + length). OutOfRange if the object is shorter.
  // REQUIRES: length > 0.
  virtual absl::Status Read(const std::string& name, uint64_t offset, uint64_t length,
                            char* to) = 0;
  // Returns the number of bytes of an object.
  virtual absl::StatusOr<uint64_t> SizeOf(const std::string& name) = 0;
  // Like SizeOf(name).status(), but gives up after about kProbeTimeout. For health checks.
  virtual absl::Status Probe(const std::string& name) = 0;
  // Returns one status for each name. OK means that the object is gone for good, or was not there.
  virtual std::vector<absl::Status> Delete(std::span<const std::string> names) = 0;
  // Calls `found` for every object whose name begins with `prefix`, in any order. OK means that the
  // list was complete. Objects that are stored or deleted meanwhile may be in it or not.
  virtual absl::Status List(
      const std::string& prefix,
      absl::FunctionRef<void(const std::string& name, uint64_t bytes)> found) = 0;
  // Removes what crashed servers have uploaded in vain under names that begin with `prefix`, unless
  // the store does that by itself. Returns the number of such uploads.
  virtual absl::StatusOr<uint64_t> AbortAbandonedUploads(const std::string& /*prefix*/) {
    return 0;
  }
  // Requests to a remote store since the start, with retries, and the bytes of their bodies.
  struct Traffic {
    uint64_t reads = 0, writes = 0, others = 0, failed = 0;
    uint64_t received_bytes = 0, sent_bytes = 0;
  };
  virtual Traffic traffic() const { return {}; }

  // Returns whether `uri` (file:///, s3:// or oss://) is a spelling of this store's place. Extra
  // slashes and "." do not count, nor does the endpoint of a bucket. A directory is also at every
  // path that leads to its inode.
  virtual bool IsAt(std::string_view uri) const = 0;
};

}  // namespace jfs::blocks

#endif  // CORE_BLOCKS_OBJECT_STORE_H_
