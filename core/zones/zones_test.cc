#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/ns/testing/test_world.h"
#include "core/zones/key_broker.h"
#include "core/zones/reencryptor.h"

namespace jfs::zones {
namespace {

using ns::Code;
using testing::ElementsAre;

// A real namespace with the zone /z. The simulator checks safety; this checks progress.
class ZonesTest : public testing::Test {
 protected:
  ZonesTest() {
    world_.Make("/z/");
    Run(ns::CreateZone{"/z", {"k"}});
    codes_.clear();
  }
  void TearDown() override { EXPECT_EQ(world_.Findings(), ""); }

  absl::StatusOr<KmsResponse> Respond(const KmsRequest& request) {
    if (!kms_status_.ok()) return kms_status_;
    KmsResponse response{ns::CipherSuite::kAesCtr, request.edeks};
    while (response.edeks.size() < request.count)
      response.edeks.push_back({Concat(++issued_), std::string(16, 'i'), ""});
    for (ns::Edek& edek : response.edeks) {
      if (std::exchange(edek.version, version_) == "k@lost")
        return absl::FailedPreconditionError("no such version");
    }
    return response;
  }

  void Submit(const Reencryptor::Request& request, const KeyBroker::Done& done) {
    later_.emplace_back([this, request, done] {
      const auto* const query = std::get_if<ns::Query>(&request);
      done({.reply = query ? world_.Ask(*query) : world_.Run(std::get<ns::Operation>(request))});
    });
  }
  void Settle() {
    for (; !later_.empty(); later_.pop_front()) later_.front()();
  }
  void Run(ns::Operation operation, const std::string& likely_key = "") {
    broker_.Run(
        {.operation = std::move(operation)}, likely_key,
        [this](const ns::Command& command, auto done) { Submit(command.operation, done); },
        [this](const node::ClientReply& reply) { codes_.push_back(reply.reply.code); });
    Settle();
  }
  void Create(const std::string& path) { Run(ns::Create{.path = path, .client_name = "w"}); }
  void Pass(int seconds) {
    for (; seconds > 0; --seconds) {
      broker_.Tick(/*leads=*/true);
      reencryptor_.Tick();
      Settle();
    }
  }
  std::string InfoOf(const std::string& path) {
    return std::get<ns::FileStatus>(world_.Ask(ns::GetFileInfo{path}).value).encryption;
  }

  ns::TestWorld world_;
  std::deque<std::function<void()>> later_;
  std::vector<Code> codes_;
  absl::Status kms_status_;
  std::string version_ = "k@0";
  int issued_ = 0;
  const Kms kms_ = [this](const KmsRequest& request, auto done) {
    later_.emplace_back([this, request, done] { done(Respond(request)); });
  };
  KeyBroker broker_{{}, kms_};
  Reencryptor reencryptor_{kms_, std::bind_front(&ZonesTest::Submit, this)};
};

TEST_F(ZonesTest, ACreateWaitsForTheKmsUntilTheTimeout) {
  kms_status_ = absl::UnavailableError("down");
  Create("/z/a");
  Create("/outside");
  Pass(20);
  Create("/z/b");
  EXPECT_THAT(codes_, ElementsAre(Code::kOk));
  Pass(10);
  kms_status_ = absl::OkStatus();
  Pass(1);
  EXPECT_THAT(codes_, ElementsAre(Code::kOk, Code::kKmsFailed, Code::kOk));
  EXPECT_EQ(world_.Tree(), "/outside /z/ /z/b");
}

TEST_F(ZonesTest, RefusedCreatesDoNotUseUpThePool) {
  Create("/z/a");
  kms_status_ = absl::UnavailableError("down");
  for (uint32_t i = 0; i < KeyBroker::Options().pool_size; ++i)
    Run(ns::Create{.path = "/z/a/below-a-file", .client_name = "w"}, "k");
  Create("/z/b");
  ASSERT_EQ(world_.Tree(), "/z/ /z/a /z/b");
  EXPECT_NE(InfoOf("/z/a"), InfoOf("/z/b"));
}

TEST_F(ZonesTest, ThePoolFollowsARollOutlastsAnOutageAndEndsWithItsKey) {
  Create("/z/a");
  version_ = "k@1";
  Pass(60);
  kms_status_ = absl::UnavailableError("down");
  Pass(600);
  Create("/z/b");
  EXPECT_THAT(InfoOf("/z/b"), testing::EndsWith("k@1"));
  kms_status_ = absl::FailedPreconditionError("no such key");
  Pass(60);
  Create("/z/c");
  Pass(1);
  EXPECT_THAT(codes_, ElementsAre(Code::kOk, Code::kOk, Code::kKmsFailed));
}

TEST_F(ZonesTest, OneBadEdekFailsAlone) {
  for (int i = 0; i < 600; ++i) Create(Concat("/z/", i));
  world_.Run(
      ns::SetXAttr{"/.reserved/raw/z/300",
                   {ns::EdekXAttrName(), ns::EncodeEdek({"m", std::string(16, 'i'), "k@lost"})}});
  version_ = "k@1";
  Run(ns::ReencryptZone{"/z"});
  Pass(1);
  const ns::Reencryption done =
      std::get<ns::ZoneList>(world_.Ask(ns::ListZones{}).value).zones.at(0).reencryption;
  EXPECT_EQ(done.state, ns::Reencryption::State::kCompleted);
  EXPECT_EQ(done.files, 599u);
  EXPECT_EQ(done.failures, 1u);
  Create("/z/new");
  EXPECT_THAT(InfoOf("/z/new"), testing::EndsWith("k@1"));
}

TEST(RawZoneTest, CopiedAttributesMakeAZone) {
  ns::TestWorld world;
  world.Make("/z/ /z/f");
  world.Run(ns::SetXAttr{"/.reserved/raw/z", {ns::ZoneXAttrName(), "\x08\x02\x10\x02\x1a\x01k"}});
  world.Run(
      ns::SetXAttr{"/.reserved/raw/z/f",
                   {ns::EdekXAttrName(), ns::EncodeEdek({"m", std::string(16, 'i'), "k@0"})}});
  EXPECT_NE(std::get<ns::FileStatus>(world.Ask(ns::GetFileInfo{"/z/f"}).value).encryption, "");
  EXPECT_EQ(world.Run(ns::Rename2{"/z/f", "/f"}).code, Code::kZoneBorder);
}

}  // namespace
}  // namespace jfs::zones
