#ifndef CORE_S3_STORE_H_
#define CORE_S3_STORE_H_

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "core/s3/client.h"

namespace jfs::s3 {

// Keeps objects in a bucket of a service with Amazon's S3 protocol, also of Alibaba Cloud's OSS.
//
// Needs nothing from the service that some of them lack: no conditional requests, no checksum
// header but Content-MD5. See FileUpload for when it uses another one.
class Store : public blocks::ObjectStore {
 public:
  // Does not connect.
  Store(std::unique_ptr<Env> env, const Options& options, Place place)
      : client_(env.get(), options, std::move(place)), env_(std::move(env)) {}

  Client& client() { return client_; }

  // Calls go on while they make progress: see Options::retry_time.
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
  Traffic traffic() const override { return client_.traffic(); }
  bool IsAt(std::string_view uri) const override;

 private:
  Client client_;
  const std::unique_ptr<Env> env_;  // after client_, because its tasks use that
};

}  // namespace jfs::s3

#endif  // CORE_S3_STORE_H_
