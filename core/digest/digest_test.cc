#include "core/digest/digest.h"

#include "absl/strings/escaping.h"
#include "gtest/gtest.h"

namespace jfs {
namespace {

std::string Hex(const std::string& bytes) { return absl::BytesToHexString(bytes); }

// `printf abc | sha256sum`, and `openssl dgst -hmac key`.
TEST(Digest, Vectors) {
  constexpr char kAbc[] = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
  EXPECT_EQ(Hex(Sha256("abc")), kAbc);
  for (const auto algorithm : {DigestStream::Algorithm::kMd5, DigestStream::Algorithm::kSha256}) {
    DigestStream pieces(algorithm);
    for (const char* const piece : {"a", "", "bc"}) pieces.Add(piece);
    EXPECT_EQ(*pieces.Finish(),
              algorithm == DigestStream::Algorithm::kMd5 ? *Md5("abc") : Sha256("abc"));
  }
  EXPECT_EQ(Hex(*Md5("abc")), "900150983cd24fb0d6963f7d28e17f72");
  EXPECT_EQ(Hex(*HmacSha1("key", "abc")), "4fd0b215276ef12f2b3e4c8ecac2811498b656fc");
  EXPECT_EQ(Hex(*HmacSha256("key", "abc")),
            "9c196e32dc0175f86f4b1cb89289d6619de6bee699e4c378e68309ed97a1a6ab");
}

}  // namespace
}  // namespace jfs
