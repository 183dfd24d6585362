#include "core/block_manager/pending_budget.h"

#include <gtest/gtest.h>

#include "core/ns/testing/test_world.h"

namespace jfs::blocks {
namespace {

constexpr uint64_t kObjectBytes = 32 << 10;

class PendingBudgetTest : public testing::Test {
 protected:
  PendingBudgetTest() {
    world_.Run(ns::FinalizeUpgrade{ns::kVersion050});
    world_.Run(ns::OpenVolume{"s3://a", std::string(16, 'v'), 1});
    Wait(1);
  }

  void Wait(int seconds) {
    for (; seconds > 0; --seconds) {
      if (mirror_works_) world_.Run(ns::MirrorProgress{world_.ns().position().sequence(), floor_});
      budget_.Follow(world_.ns(), now_ = now_ + kSecond);
    }
  }

  // Returns how many objects a client gets admitted in a row.
  int Take(uint64_t client) {
    int admitted = 0;
    while (budget_.Admit(client, kObjectBytes)) ++admitted;
    return admitted;
  }

  ns::PendingObjectId AddPending() {
    const std::string path = "/" + std::to_string(world_.index);
    const ns::Create create{.path = path, .client_name = "w", .block_size = 1 << 20};
    const ns::InodeId file = std::get<ns::FileStatus>(world_.Run(create).value).id;
    const auto block =
        std::get<ns::Block>(world_.Run(ns::AddBlock{"", "w", file, {}, 1, "s"}).value);
    const uint64_t stamp = block.generation_stamp;
    world_.Run(
        ns::StoreBlock{file, block.id, stamp, {1, stamp, 5, 7}, std::string(kObjectBytes, 'x')});
    return {block.id, stamp};
  }

  ns::TestWorld world_{ns::SetMirror{.on = true}};
  PendingBudget budget_{4 << 20};
  Micros now_;
  bool mirror_works_ = true;
  std::optional<uint64_t> floor_ = 0;
};

TEST_F(PendingBudgetTest, AClientLeavesAsMuchAsItTakes) {
  EXPECT_EQ(Take(1), 16);
  EXPECT_EQ(Take(2), 8);
  EXPECT_EQ(Take(1), 0);
  EXPECT_EQ(Take(3), 4);
  Wait(1);
  EXPECT_EQ(Take(1), 16);
}

TEST_F(PendingBudgetTest, TheBacklogIsBounded) {
  for (int i = 0; i < 90; ++i) AddPending();
  mirror_works_ = false;
  Wait(1);
  EXPECT_EQ(Take(1), 0);
}

TEST_F(PendingBudgetTest, ALateUploadIsHandedOutAndClosesItForAWhile) {
  const ns::PendingObjectId id = AddPending();
  Wait(5);
  EXPECT_TRUE(budget_.is_open());
  Wait(1);
  EXPECT_EQ(budget_.overdue(), (std::vector<OverdueObject>{{1, id}}));
  world_.Run(ns::ConfirmUploads{0, 1, {id}});
  Wait(29);
  EXPECT_TRUE(budget_.overdue().empty());
  EXPECT_EQ(Take(1), 0);
  Wait(1);
  EXPECT_TRUE(budget_.is_open());
}

TEST_F(PendingBudgetTest, ALateMirrorClosesIt) {
  mirror_works_ = false;
  Wait(60);
  EXPECT_TRUE(budget_.is_open()) << "an idle mirror is not late";
  world_.Make("/d/");
  Wait(6);
  EXPECT_FALSE(budget_.is_open());
}

TEST_F(PendingBudgetTest, NeedsAnAsynchronousMirrorInABucket) {
  world_.Run(ns::SetSettings{{{ns::kWaitSetting, 1}}});
  Wait(1);
  EXPECT_FALSE(budget_.is_open());
  world_.Run(ns::SetSettings{});
  Wait(1);
  EXPECT_TRUE(budget_.is_open());
  floor_.reset();
  Wait(1);
  EXPECT_FALSE(budget_.is_open());
}

}  // namespace
}  // namespace jfs::blocks
