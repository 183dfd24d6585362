#ifndef CORE_ZONES_KMS_H_
#define CORE_ZONES_KMS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

#include "core/ns/api/encryption.h"

namespace jfs::zones {

// What a master asks of Hadoop's Key Management Server. It never asks for a decrypted key.
struct KmsRequest {
  enum class Kind : uint8_t { kDescribe, kGenerate, kReencrypt };

  Kind kind = Kind::kDescribe;
  std::string key_name;
  uint32_t count = 0;                // for kGenerate
  std::vector<ns::Edek> edeks = {};  // for kReencrypt
};

struct KmsResponse {
  ns::CipherSuite suite = ns::CipherSuite::kNone;  // for kDescribe
  std::vector<ns::Edek> edeks = {};                // for the others; valid, and at least one
};

// Calls its second argument once, later, on the caller's thread. Errors: Unavailable if no KMS has
// answered, PermissionDenied if it does not serve this master, and others if it refuses the
// request.
using Kms = std::function<void(KmsRequest, std::function<void(absl::StatusOr<KmsResponse>)>)>;

}  // namespace jfs::zones

#endif  // CORE_ZONES_KMS_H_
