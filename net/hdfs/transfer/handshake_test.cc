#include "net/hdfs/transfer/handshake.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/escaping.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::transfer {
namespace {

// A client and a server. The test carries their bytes one by one.
struct DataHandshakePair {
  DataHandshakePair(security::Protections offered, const std::string& token,
                    const std::string& password)
      : server(AcceptHandshake(offered,
                               [](const std::string& user) -> absl::StatusOr<std::string> {
                                 if (user == absl::Base64Escape("token"))
                                   return absl::Base64Escape("pw");
                                 return absl::NotFoundError("the key has expired");
                               })),
        client(StartHandshake(token, password)) {
    std::string_view nothing;
    std::string sent;
    EXPECT_FALSE(*client->Advance(&nothing, &sent));
    EXPECT_TRUE(sent.starts_with(kHandshakeMagic));
    sent.erase(0, kHandshakeMagic.size());
    while (!sent.empty()) sent = Carry(Carry(sent, server.get()), client.get());
  }

  std::string Carry(const std::string& bytes, AuthContext* to) {
    std::string waiting, answer;
    for (const char byte : bytes) {
      std::string_view rest = waiting += byte;
      outcome = to->Advance(&rest, &answer);
      waiting = std::string(rest);
    }
    return answer;
  }

  const std::unique_ptr<AuthContext> server, client;
  absl::StatusOr<bool> outcome;  // of the side that has got the last byte
};

TEST(DataHandshake, TheClientTakesTheWeakestProtection) {
  DataHandshakePair pair(security::kAuthentication | security::kPrivacy, "token", "pw");
  EXPECT_TRUE(*pair.outcome);
  EXPECT_EQ(pair.server->TakeStream(), nullptr);
  EXPECT_EQ(pair.client->TakeStream(), nullptr);
}

TEST(DataHandshake, BytesPassTheGuardsInPiecesOfAnySize) {
  for (const auto protection : {security::kIntegrity, security::kPrivacy}) {
    DataHandshakePair pair(protection, "token", "pw");
    auto from = pair.client->TakeStream(), to = pair.server->TakeStream();
    for (const size_t piece : {1, 7, 70'000, 1'000'000}) {
      const std::string plain(150'000, 'x');
      std::string wire, opened;
      ASSERT_TRUE(from->Seal(plain, &wire).ok());
      EXPECT_EQ(wire.find("xxxxxxxx") == std::string::npos, protection == security::kPrivacy);
      for (size_t at = 0; at < wire.size(); at += piece) {
        ASSERT_TRUE(to->Open(wire.substr(at, piece), &opened).ok());
      }
      EXPECT_EQ(opened, plain);
      from.swap(to);
    }
  }
}

TEST(DataHandshake, SignedBytesCannotBeChangedAndAreBounded) {
  std::string wire, opened;
  DataHandshakePair pair(security::kIntegrity, "token", "pw");
  const auto client = pair.client->TakeStream();
  ASSERT_TRUE(client->Seal("hello", &wire).ok());
  wire[5] ^= 1;
  EXPECT_FALSE(pair.server->TakeStream()->Open(wire, &opened).ok());
  EXPECT_FALSE(client->Open("\x7f\xff\xff\xff", &opened).ok());
  EXPECT_EQ(opened, "");
}

TEST(DataHandshake, TheClientHearsWhyItIsRefused) {
  EXPECT_THAT(DataHandshakePair(security::kPrivacy, "token", "a guess").outcome.status().ToString(),
              testing::HasSubstr("Mismatched response"));
  EXPECT_THAT(DataHandshakePair(security::kPrivacy, "old", "pw").outcome.status().ToString(),
              testing::HasSubstr("the key has expired"));
}

}  // namespace
}  // namespace jfs::transfer
