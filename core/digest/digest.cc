#include "core/digest/digest.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <array>

#include "absl/status/status.h"

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs {
namespace {

// Room for any digest.
struct Output {
  std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
  unsigned int size = 0;
  std::string ToString() const {
    return std::string(reinterpret_cast<const char*>(bytes.data()), size);
  }
};

absl::Status Refused(std::string_view name) {
  return absl::InternalError(Concat("libcrypto refuses ", name,
                                    ", which the protocol needs: is this machine's OpenSSL "
                                    "restricted to FIPS algorithms?"));
}

absl::StatusOr<std::string> Hmac(const EVP_MD* digest, std::string_view name, std::string_view key,
                                 std::string_view message) {
  Output out;
  if (HMAC(digest, key.data(), static_cast<int>(key.size()),
           reinterpret_cast<const unsigned char*>(message.data()), message.size(), out.bytes.data(),
           &out.size) == nullptr) {
    return Refused(name);
  }
  return out.ToString();
}

}  // namespace

std::string Sha256(std::string_view bytes) {
  Output out;
  CHECK_EQ(
      EVP_Digest(bytes.data(), bytes.size(), out.bytes.data(), &out.size, EVP_sha256(), nullptr),
      1);
  return out.ToString();
}

DigestStream::DigestStream(Algorithm algorithm)
    : context_(EVP_MD_CTX_new()),
      refused_(EVP_DigestInit_ex(context_, algorithm == Algorithm::kMd5 ? EVP_md5() : EVP_sha256(),
                                 nullptr) != 1) {
  CHECK(!refused_ || algorithm == Algorithm::kMd5);
}

DigestStream::~DigestStream() { EVP_MD_CTX_free(context_); }

void DigestStream::Add(std::string_view bytes) {
  if (refused_) return;
  CHECK_EQ(EVP_DigestUpdate(context_, bytes.data(), bytes.size()), 1);
}

absl::StatusOr<std::string> DigestStream::Finish() {
  if (refused_) return Refused("MD5");
  Output out;
  CHECK_EQ(EVP_DigestFinal_ex(context_, out.bytes.data(), &out.size), 1);
  return out.ToString();
}

absl::StatusOr<std::string> Md5(std::string_view bytes) {
  Output out;
  if (EVP_Digest(bytes.data(), bytes.size(), out.bytes.data(), &out.size, EVP_md5(), nullptr) !=
      1) {
    return Refused("MD5");
  }
  return out.ToString();
}

absl::StatusOr<std::string> HmacMd5(std::string_view key, std::string_view message) {
  return Hmac(EVP_md5(), "HMAC-MD5", key, message);
}

absl::StatusOr<std::string> HmacSha1(std::string_view key, std::string_view message) {
  return Hmac(EVP_sha1(), "HMAC-SHA1", key, message);
}

absl::StatusOr<std::string> HmacSha256(std::string_view key, std::string_view message) {
  return Hmac(EVP_sha256(), "HMAC-SHA256", key, message);
}

}  // namespace jfs
