#ifndef STORAGE_MIRROR_MIRROR_CLIENT_H_
#define STORAGE_MIRROR_MIRROR_CLIENT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/mirror/object_io.h"
#include "os/thread_pool.h"
#include "storage/s3/s3_store.h"

namespace jfs::storage {

// Requests that have ended. The retries within one do not count.
struct MirrorRequestCounts {
  uint64_t creates = 0, reads = 0, lists = 0, deletes = 0;
  uint64_t failed = 0;
};

struct DirectoryIdentity {
  // Random, and tells the directory from another one with the same path. Empty: it has none, as a
  // copy of a bucket.
  std::string id;
  std::string site;  // tells the directory from its copies
};

// Executes requests to the store of a mirror on background threads. Thread-safe.
class MirrorClient {
 public:
  using Done = std::function<void(mirror::ObjectOutcome)>;

  // Does not connect. With a file:// address, the other options are ignored.
  static absl::StatusOr<std::unique_ptr<MirrorClient>> Create(const S3Options& options);
  // Abandons the requests in flight. No callback runs after it returns.
  ~MirrorClient();

  // Runs `done` on a background thread, which it must not block.
  void Call(mirror::ObjectRequest request, Done done);
  // Makes the requests concurrently, and returns their outcomes in the same order.
  std::vector<mirror::ObjectOutcome> CallAndWait(
      const std::vector<mirror::ObjectRequest>& requests);
  // Tries every second to identify a directory, until it succeeds. With `create`, it gets an id if
  // it has none. `done` gets each result on a background thread, which it must not block.
  void Identify(bool create, std::function<void(absl::StatusOr<DirectoryIdentity>)> done);
  MirrorRequestCounts counts() const;

 private:
  struct Shared;
  explicit MirrorClient(std::shared_ptr<Shared> shared);

  const std::shared_ptr<Shared> shared_;  // a thread that hangs on a share outlives the client
  os::ThreadPool threads_;
};

}  // namespace jfs::storage

#endif  // STORAGE_MIRROR_MIRROR_CLIENT_H_
