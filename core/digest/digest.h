#ifndef CORE_DIGEST_DIGEST_H_
#define CORE_DIGEST_DIGEST_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

// Digests of libcrypto, which depend only on their arguments. All of them are returned as bytes,
// not as text. No other code in core uses libcrypto.
struct evp_md_ctx_st;  // OpenSSL's EVP_MD_CTX

namespace jfs {

// Returns the 32 bytes of the SHA-256 of `bytes`. This one cannot fail, because no configuration of
// libcrypto refuses it.
std::string Sha256(std::string_view bytes);

// The digest of bytes that come in pieces.
class DigestStream {
 public:
  enum class Algorithm : uint8_t { kMd5, kSha256 };

  explicit DigestStream(Algorithm algorithm);
  ~DigestStream();
  DigestStream(const DigestStream&) = delete;
  DigestStream& operator=(const DigestStream&) = delete;

  void Add(std::string_view bytes);
  // Returns the digest, or Internal if libcrypto refuses MD5. Call it once, at the end.
  absl::StatusOr<std::string> Finish();

 private:
  evp_md_ctx_st* const context_;
  const bool refused_;
};

// The functions below return Internal if libcrypto refuses a digest. A machine that is set up for
// FIPS does so with MD5.
absl::StatusOr<std::string> Md5(std::string_view bytes);
absl::StatusOr<std::string> HmacMd5(std::string_view key, std::string_view message);
absl::StatusOr<std::string> HmacSha1(std::string_view key, std::string_view message);
absl::StatusOr<std::string> HmacSha256(std::string_view key, std::string_view message);

}  // namespace jfs

#endif  // CORE_DIGEST_DIGEST_H_
