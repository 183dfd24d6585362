#ifndef STORAGE_S3_S3_STORE_H_
#define STORAGE_S3_S3_STORE_H_

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "os/thread_pool.h"
#include "storage/s3/client.h"

namespace jfs::storage {

// Keeps objects in a bucket of a service with Amazon's S3 protocol, also of Alibaba Cloud's OSS.
//
// Needs nothing from the service that some of them lack: no conditional requests, no checksum
// header but Content-MD5.
class S3Store : public blocks::ObjectStore {
 public:
  // Checks the options. InvalidArgument names one that cannot be right. Does not connect.
  static absl::StatusOr<std::unique_ptr<S3Store>> Create(const S3Options& options);
  // Ends what still runs in the background within a few seconds.
  ~S3Store() override;

  const S3Client& client() const { return client_; }

  // Calls go on while they make progress: see S3Options::retry_time.
  std::unique_ptr<Upload> StartUpload(const std::string& name,
                                      const blocks::LocalFile& file) override;
  absl::Status Put(const std::string& name, std::string_view bytes) override;
  absl::Status Read(const std::string& name, uint64_t offset, uint64_t length, char* to) override;
  absl::StatusOr<uint64_t> SizeOf(const std::string& name) override;
  absl::Status Probe(const std::string& name) override;
  std::vector<absl::Status> Delete(std::span<const std::string> names) override;
  // Leaves out names that no object can have.
  absl::Status List(
      const std::string& prefix,
      absl::FunctionRef<void(const std::string& name, uint64_t bytes)> found) override;
  absl::StatusOr<uint64_t> AbortAbandonedUploads(const std::string& prefix) override;
  bool IsAt(std::string_view uri) const override;

 private:
  S3Store(const S3Options& options, s3::Place place);

  S3Client client_;
  os::ThreadPool threads_;  // after client_, because they use it
};

}  // namespace jfs::storage

#endif  // STORAGE_S3_S3_STORE_H_
