#include "server/data/transfer/block_token_verifier.h"

#include <string>

#include "absl/strings/escaping.h"
#include "gtest/gtest.h"

#include "net/hdfs/rpc/block_access.h"

namespace jfs::data_server {
namespace {

using absl::StatusCode;
using rpc::BlockAccess;

std::string Identify(const BlockAccess& access) {
  return EncodeBlockAccess(access, WallMillis(1'700'000'000'000));
}

TEST(BlockTokenVerifier, ATokenAllowsOneThingWithOneBlockWhileItsKeyLives) {
  BlockTokenVerifier verifier(0);
  verifier.LearnKey(1, "one", 100, Micros(0));
  verifier.LearnKey(2, "two", 100, Micros(0));
  const BlockAccess given{.key_id = 1, .block = 5, .writes = false, .location = "here"};
  const std::string password = rpc::SignBlockAccess("one", Identify(given));
  const struct {
    std::string identifier;
    uint64_t block;
    bool writes;
    uint64_t now;
    StatusCode wanted;
  } cases[] = {
      {Identify(given), 5, false, 99, StatusCode::kOk},
      {Identify(given), 5, false, 100, StatusCode::kNotFound},
      {Identify(given), 6, false, 0, StatusCode::kPermissionDenied},
      {Identify(given), 5, true, 0, StatusCode::kPermissionDenied},
      {Identify({1, 6, false, "here"}), 6, false, 0, StatusCode::kPermissionDenied},
      {Identify({1, 5, true, "here"}), 5, true, 0, StatusCode::kPermissionDenied},
      {Identify({1, 5, false, "there"}), 5, false, 0, StatusCode::kPermissionDenied},
      {Identify({2, 5, false, "here"}), 5, false, 0, StatusCode::kPermissionDenied},
      {Identify({3, 5, false, "here"}), 5, false, 0, StatusCode::kNotFound},
      {"here", 5, false, 0, StatusCode::kNotFound},
  };
  for (const auto& c : cases) {
    EXPECT_EQ(verifier.Check(c.identifier, password, c.block, c.writes, Micros(c.now)).code(),
              c.wanted)
        << &c - cases;
  }
  EXPECT_FALSE(verifier.Check(Identify(given), "", 5, false, Micros(0)).ok());
  EXPECT_EQ(rpc::ReadLocation(Identify(given)), "here");
}

TEST(BlockTokenVerifier, AnEncryptionKeyIsNoPasswordOfAToken) {
  BlockTokenVerifier verifier(security::kPrivacy);
  verifier.LearnKey(1, "one", 100, Micros(0));
  const std::string user = absl::Base64Escape(Identify({1, 5, false, "here"}));
  EXPECT_NE(*verifier.FindAuthPassword("1 pool " + user, Micros(0)),
            *verifier.FindAuthPassword(user, Micros(0)));
  EXPECT_TRUE(absl::IsNotFound(verifier.FindAuthPassword("2 pool " + user, Micros(0)).status()));
  EXPECT_FALSE(verifier.FindAuthPassword("one pool " + user, Micros(0)).ok());
}

}  // namespace
}  // namespace jfs::data_server
