#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "gtest/gtest.h"

#include "core/base/random.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/block_access.h"
#include "net/hdfs/rpc/delegation_token.h"
#include "net/hdfs/rpc/writable.h"
#include "net/security/cipher.h"
#include "server/master/protocol/translate.h"

namespace jfs::protocol {
namespace {

TEST(Writable, NumbersHaveHadoopsBytes) {
  constexpr std::pair<int64_t, const char*> kCases[] = {{0, "00"},
                                                        {127, "7f"},
                                                        {128, "8f80"},
                                                        {256, "8e0100"},
                                                        {-112, "90"},
                                                        {-113, "8770"},
                                                        {-257, "860100"},
                                                        {INT64_MAX, "887fffffffffffffff"},
                                                        {INT64_MIN, "807fffffffffffffff"}};
  for (const auto& [number, hex] : kCases) {
    std::string bytes;
    Encoder out(&bytes);
    rpc::PutVlong(number, &out);
    EXPECT_EQ(absl::BytesToHexString(bytes), hex);
    Decoder in(bytes);
    EXPECT_EQ(rpc::TakeVlong(&in), number);
  }
}

TEST(DelegationToken, AnIdentifierHasOneForm) {
  for (const uint64_t sequence : {uint64_t{1}, uint64_t{1} << 31, (uint64_t{1} << 48) - 1}) {
    const ns::TokenIdentifier token{ns::Position::Of(3, sequence).packed,
                                    "alice@EMR",
                                    "yarn",
                                    "",
                                    WallMillis(1'700'000'000'000),
                                    WallMillis(1'800'000'000'000)};
    const std::string bytes = rpc::EncodeTokenIdentifier(token);
    EXPECT_EQ(rpc::DecodeTokenIdentifier(bytes), token);
    EXPECT_FALSE(rpc::DecodeTokenIdentifier(bytes + '\0'));
    for (size_t size = 0; size < bytes.size(); ++size) {
      EXPECT_FALSE(rpc::DecodeTokenIdentifier(bytes.substr(0, size)));
    }
  }
}

// Time passes in steps of any length, and the wall clock jumps. A data server hears the keys after
// each step, and checks tokens on a clock of its own.
TEST(BlockKeys, ATokenHoldsForItsLifetimeAndLittleMore) {
  constexpr Duration kLife = 600 * kSecond;
  Random random(7);
  rpc::BlockKeys keys(kLife, security::MakeRandomBytes);
  std::map<uint32_t, Micros> heard;
  std::vector<std::pair<uint32_t, Micros>> tokens;
  Micros now(5 * kSecond);
  for (int step = 0; step < 3000; ++step) {
    const bool pauses = step == 0 || random.Chance(1, 300);
    now = now + random.Below(pauses ? 3 * kLife : 10 * kSecond);
    keys.Advance(now, WallMillis(random.Below(1'000'000'000'000)));
    EXPECT_LE(keys.all().size(), 13u);
    EXPECT_TRUE(pauses || heard.contains(keys.signer().id)) << "a key signs before it is known";
    for (const rpc::BlockKey& key : keys.all()) heard[key.id] = key.until;
    tokens.emplace_back(keys.signer().id, now);
  }
  for (const auto& [key, issued] : tokens) {
    EXPECT_GE(heard[key], issued + kLife);
    EXPECT_LE(heard[key], issued + kLife + kLife / 10);
  }
}

// Returns the password of the first block in the answer to getLocatedFileInfo.
std::string FindGrantedPassword(bool wants_token, const ns::Reply& may_read) {
  ServiceFacts facts;
  facts.security = {.block_keys = {kSecond, security::MakeRandomBytes}, .find_user = nullptr};
  facts.security->block_keys.Advance(Micros(1), WallMillis(1'700'000'000'000));
  ::hadoop::hdfs::GetLocatedFileInfoRequestProto request;
  request.set_src("/f");
  request.set_needblocktoken(wants_token);
  const Plan plan =
      Translate(facts, rpc::kClientProtocol, 1, "getLocatedFileInfo", request.SerializeAsString());
  ns::LocatedStatus file;
  file.status.id = 9;
  file.locations.emplace().blocks = {{.id = 5}};
  const ns::Reply found{.value = file};
  ::hadoop::hdfs::GetLocatedFileInfoResponseProto out;
  EXPECT_TRUE(out.ParseFromString(
      (wants_token ? AnswerToAll(facts, plan, {found, may_read}) : AnswerTo(facts, plan, found))
          .response));
  return out.fs().locations().blocks(0).blocktoken().password();
}

TEST(BlockAccess, ToSeeAFileIsNotEnoughToGetItsTokens) {
  const auto readable = [](ns::InodeId id) {
    ns::BlockLocations locations;
    locations.file_id = id;
    return ns::Reply{.value = locations};
  };
  EXPECT_NE(FindGrantedPassword(true, readable(9)), "");
  EXPECT_EQ(FindGrantedPassword(true, readable(10)), "");
  EXPECT_EQ(FindGrantedPassword(true, {.code = ns::Code::kPermissionDenied}), "");
  EXPECT_EQ(FindGrantedPassword(false, readable(9)), "");
}

}  // namespace
}  // namespace jfs::protocol
