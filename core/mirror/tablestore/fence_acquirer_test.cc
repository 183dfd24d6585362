#include "core/mirror/fence_acquirer.h"

#include "gtest/gtest.h"

#include "core/mirror/tablestore/rows/terms.h"
#include "core/mirror/tablestore/tablestore_keeper.h"
#include "core/mirror/testing/upload_fixture.h"

namespace jfs::mirror {
namespace {

class FenceAcquirerTest : public UploadFixture {
 protected:
  FenceAcquirer Make(Writer writer) {
    return {kTablestoreTerms, std::move(writer), {}, &keeper_, &backoff_, &io_};
  }

  TablestoreKeeper keeper_{{}, {}, {}, &io_};
  Backoff backoff_{kSecond, 10 * kSecond};
};

TEST_F(FenceAcquirerTest, PreparesBeforeItCreatesAFenceAndBacksOffOnFailure) {
  FenceAcquirer acquirer = Make({.cluster = "c1", .term = 1});
  acquirer.Advance();
  acquirer.Advance();
  ASSERT_EQ(NextStep(), "GetRow");
  EXPECT_FALSE(acquirer.OnRead(std::nullopt, EndCall().sent_at).has_value());
  acquirer.Advance();
  ASSERT_EQ(NextStep(), "ListTable");
  keeper_.OnResponse({}, EndCall(), Timeout());
  acquirer.Advance();
  EXPECT_EQ(NextStep(kSecond), "");
  acquirer.Advance();
  EXPECT_EQ(NextStep(), "GetRow");
  EXPECT_EQ(acquirer.phase(), UploadPhase::kPreparing);
}

TEST_F(FenceAcquirerTest, OnlyLookingWritesNothing) {
  FenceAcquirer acquirer = Make({.cluster = "c1", .term = 1, .look_only = true});
  acquirer.OnRead(std::nullopt, now_);
  EXPECT_EQ(NextStep(), "");
  EXPECT_TRUE(out_.admitted);
  EXPECT_EQ(io_.status().phase, UploadPhase::kDone);
}

TEST_F(FenceAcquirerTest, ARenewedLeaseRefusesTheBid) {
  FenceAcquirer acquirer =
      Make({.cluster = "c1", .term = 2, .lease = LeaseBid{.holder = 7, .revision = 4}});
  Fence fence;
  fence.cluster = "c1";
  fence.revision = 5;
  acquirer.OnRead(fence, now_);
  EXPECT_EQ(NextStep(), "");
  EXPECT_EQ(io_.status().phase, UploadPhase::kRefused);
}

TEST_F(FenceAcquirerTest, AClaimWhoseResponseIsLostIsFoundByTheNextRead) {
  const Writer writer{.cluster = "c2",
                      .lineage = 2,
                      .term = 1,
                      .claim = Recovered{.lineage = 1},
                      .claim_only = true};
  FenceAcquirer acquirer = Make(writer);
  Fence sealed;
  sealed.cluster = "c1";
  sealed.state = FenceState::kSealed;
  acquirer.OnRead(sealed, now_);
  ASSERT_EQ(NextStep(), "PutRow");
  acquirer.OnWritten({Ledger::Result::Kind::kUnknown}, EndCall().sent_at);
  EXPECT_TRUE(acquirer.StillClaims());
  acquirer.OnRead(CheckFence(kTablestoreTerms, writer, sealed, end_, {}, true).after, now_);
  EXPECT_EQ(NextStep(), "");
  EXPECT_TRUE(out_.admitted);
  EXPECT_FALSE(acquirer.StillClaims());
  EXPECT_EQ(io_.status().phase, UploadPhase::kDone);
}

}  // namespace
}  // namespace jfs::mirror
