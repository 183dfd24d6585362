#ifndef CORE_S3_MIRROR_STORE_H_
#define CORE_S3_MIRROR_STORE_H_

#include <functional>
#include <string_view>

#include "absl/status/status.h"

#include "core/mirror/object_io.h"
#include "core/s3/client.h"

namespace jfs::s3 {

// A mirror in a service with the S3 protocol. The condition of a create is `If-None-Match: *`, and
// `x-oss-forbid-overwrite: true` for an oss:// address. Thread-safe.
class MirrorStore {
 public:
  // For Options::retry_time. The machines of the mirror retry by themselves, and report the problem
  // meanwhile.
  static constexpr Duration kRetryTime = 5 * kSecond;

  // `client` must outlive it. Requests fail soon once `cancelled`, which may be null, returns true.
  MirrorStore(Client* client, std::string_view uri, std::function<bool()> cancelled);

  // Executes the request, and waits for its end.
  mirror::ObjectOutcome Execute(const mirror::ObjectRequest& request);

 private:
  Outcome Call(const Action& action);
  mirror::ObjectOutcome Create(const mirror::ObjectRequest& request);
  mirror::ObjectOutcome Read(const mirror::ObjectRequest& request);
  absl::Status List(const mirror::ObjectRequest& request, mirror::ObjectOutcome* out);
  absl::Status Delete(const mirror::ObjectRequest& request);

  Client* const client_;
  const Header condition_;
  const std::function<bool()> cancelled_;
};

}  // namespace jfs::s3

#endif  // CORE_S3_MIRROR_STORE_H_
