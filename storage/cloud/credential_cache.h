#ifndef STORAGE_CLOUD_CREDENTIAL_CACHE_H_
#define STORAGE_CLOUD_CREDENTIAL_CACHE_H_

#include <atomic>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/s3/signature.h"
#include "storage/cloud/credential_chain.h"
#include "storage/cloud/http.h"

namespace jfs::storage {

struct CredentialOptions {
  // If all of it is empty, the credentials come from a CredentialChain.
  s3::Credentials fixed;
  std::string profile;  // see CredentialChain::Options
  // If set, is told where the credentials come from, and when a refresh begins to fail. The
  // cache's own thread calls it.
  std::function<void(bool problem, const std::string& text)> log;
  // Returns an environment variable, or an empty text. Unset: that of this process.
  std::function<std::string(const std::string& name)> variable;

  bool is_fixed() const { return !fixed.access_key_id.empty() || !fixed.secret.empty(); }
};

// Keeps the credentials for one service. From the first Get on, a thread refreshes them after half
// of their remaining life, or every minute if they name no expiration. If that fails, the old ones
// stay in use: only the service knows whether they still work. Any thread may call any function.
class CredentialCache {
 public:
  // `route` leads to the cloud's STS.
  CredentialCache(CredentialOptions options, Cloud cloud, std::string region, const Route& route);
  ~CredentialCache();

  // Waits up to `timeout` for the first fetch. Unavailable says why there are no credentials.
  absl::StatusOr<s3::Credentials> Get(Duration timeout);
  // Tells that the service has rejected the credentials, so that they are refreshed within a
  // second. Returns false if they are fixed, and another attempt is pointless.
  bool Rejected();
  // Names where the credentials come from.
  std::string source() const;

 private:
  void Run();
  // Takes the result of a fetch, and returns the time until the next one.
  Duration Take(const absl::StatusOr<Grant>& grant);
  absl::StatusOr<HttpAnswer> Exchange(const OutgoingRequest& request, bool local);

  const CredentialOptions options_;
  HttpClient local_, remote_;
  CredentialChain chain_;  // only for thread_
  Duration backoff_ = 0;   // only for thread_; 0 after a success
  std::atomic<bool> stop_ = false;

  mutable std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  absl::StatusOr<s3::Credentials> current_;
  std::string source_;
  bool fetched_ = false;
  bool rejected_ = false;
  std::optional<std::thread> thread_;
};

}  // namespace jfs::storage

#endif  // STORAGE_CLOUD_CREDENTIAL_CACHE_H_
