#ifndef STORAGE_KMS_KMS_CLIENT_H_
#define STORAGE_KMS_KMS_CLIENT_H_

#include <atomic>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "net/security/kerberos.h"
#include "storage/cloud/http.h"
#include "storage/kms/kms_protocol.h"

namespace jfs::storage {

// Calls a KMS, and fails over among its servers. Any thread may call any function.
class KmsClient {
 public:
  struct Options {
    std::vector<KmsServer> servers;
    Route route;
    std::string user;
    std::optional<security::Keytab> keytab;  // for a server that asks for SPNEGO
  };

  explicit KmsClient(Options options) : options_(std::move(options)), http_(options_.route) {}

  // Waits up to ten seconds for each server. Errors are those of zones::Kms.
  absl::StatusOr<zones::KmsResponse> Ask(const zones::KmsRequest& request);

  // Ends all requests, also future ones.
  void Stop() { http_.EndBy({}); }

 private:
  absl::StatusOr<zones::KmsResponse> AskServer(const KmsServer& server,
                                               const zones::KmsRequest& request);

  const Options options_;
  HttpClient http_;
  std::atomic<size_t> preferred_ = 0;  // the server that has answered last
};

}  // namespace jfs::storage

#endif  // STORAGE_KMS_KMS_CLIENT_H_
