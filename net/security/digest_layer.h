#ifndef NET_SECURITY_DIGEST_LAYER_H_
#define NET_SECURITY_DIGEST_LAYER_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

#include "net/security/cipher.h"

namespace jfs::security {

// Signs and encrypts the messages after authentication with DIGEST-MD5 (RFC 2831, sections 2.3
// and 2.4).
class DigestLayer {
 public:
  // `session_key` is H(A1). `cipher` is "3des", "rc4", or empty for no encryption.
  static absl::StatusOr<DigestLayer> Make(std::string_view session_key, std::string_view cipher,
                                          bool is_server);

  absl::StatusOr<std::string> Wrap(std::string_view bytes);
  // Refuses a token that was changed, or that is not the next one.
  absl::StatusOr<std::string> Unwrap(std::string_view token);

 private:
  struct Direction {
    std::string signing_key;
    std::unique_ptr<Cipher> cipher;
    uint32_t messages = 0;
  };

  Direction sent_, received_;
  bool pads_ = false;
};

}  // namespace jfs::security

#endif  // NET_SECURITY_DIGEST_LAYER_H_
