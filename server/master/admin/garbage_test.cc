#include "server/master/admin/garbage.h"

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "gtest/gtest.h"

#include "core/ns/testing/test_world.h"

namespace jfs::master {
namespace {

using Counted = ::jfs::jindo::CountDeadObjectsResponseProto;

// Deletes files whose contents are in a block store.
class GarbageTest : public testing::Test {
 protected:
  GarbageTest() : world_(ns::SetMirror{true}) {
    const ns::Reply opened = world_.Run(ns::OpenVolume{"file:///store", std::string(16, 'v')});
    volume_ = std::get<ns::Volume>(opened.value).number;
  }
  void WriteAndDelete(uint64_t bytes) {
    ns::Create create;
    create.path = "/f";
    create.client_name = "w";
    create.replication = 1;
    create.block_size = 1 << 20;
    const ns::InodeId file = std::get<ns::FileStatus>(world_.Run(create).value).id;
    ns::Block block =
        std::get<ns::Block>(world_.Run(ns::AddBlock{"", "w", file, std::nullopt, 1, "s"}).value);
    const uint64_t stamp = std::get<ns::NewStamps>(world_.Run(ns::ReserveStamps{}).value).first;
    world_.Run(ns::StoreBlock{file, block.id, block.generation_stamp, {volume_, stamp, bytes, 7}});
    block.bytes = bytes;
    world_.Run(ns::Complete{"/f", "w", file, block});
    world_.Run(ns::Delete{"/f", false});
  }
  Counted Count(const std::string& start_after = "") {
    Counted out;
    EXPECT_TRUE(CountGarbage(world_.ns(), world_.store(), manager_, start_after, &out).ok());
    return out;
  }

  ns::TestWorld world_;
  blocks::BlockManager manager_;
  uint32_t volume_ = 0;
};

TEST_F(GarbageTest, WaitForTheMirrorAndThenForReaders) {
  EXPECT_EQ(Count().oldest(), Counted::NOTHING_WAITS);
  WriteAndDelete(5);
  WriteAndDelete(6);
  EXPECT_EQ(Count().objects(), 2u);
  EXPECT_EQ(Count().bytes(), 11u);
  EXPECT_FALSE(Count().has_next());
  EXPECT_EQ(Count().oldest(), Counted::RECOVERY_MAY_NEED_IT);
  world_.Run(ns::MirrorProgress{world_.ns().position().sequence()});
  EXPECT_EQ(Count().oldest(), Counted::CLIENTS_MAY_READ_IT);
  world_.elapsed_millis = 10'000;  // an entry counts for at most as much
  for (int i = 0; i < 60; ++i) world_.Run(ns::Advance{});
  EXPECT_EQ(Count().oldest(), Counted::IS_DUE);
}

TEST_F(GarbageTest, WaitForSafeModeHoldsAndTheOwner) {
  WriteAndDelete(5);
  world_.Run(ns::HoldObjects{.id = 1, .millis = 3'600'000});
  world_.Run(ns::MirrorProgress{world_.ns().position().sequence()});
  world_.elapsed_millis = 10'000;
  for (int i = 0; i < 60; ++i) world_.Run(ns::Advance{});
  EXPECT_EQ(Count().oldest(), Counted::HELD);
  world_.Run(ns::HoldObjects{.id = 1});
  world_.Run(ns::SetSafeMode{true});
  EXPECT_EQ(Count().oldest(), Counted::SAFE_MODE);
  world_.Run(ns::SetSafeMode{false});
  for (const auto& [role, reason] : {std::pair(blocks::StoreRole::kOwner, Counted::IS_DUE),
                                     {blocks::StoreRole::kSuperseded, Counted::NOT_OWNER}}) {
    const blocks::DataServerInfo server{.id = "s",
                                        .address = "10.0.0.1",
                                        .host_name = "box",
                                        .volumes = {{.number = volume_, .role = role}}};
    ASSERT_TRUE(manager_.servers().Report(server, Micros(1)).ok());
    EXPECT_EQ(Count().oldest(), reason);
  }
}

TEST_F(GarbageTest, AreCountedInPages) {
  for (uint64_t i = 0; i < kGarbagePerPage + 3; ++i) WriteAndDelete(2);
  const Counted first = Count();
  EXPECT_EQ(first.objects(), kGarbagePerPage);
  ASSERT_TRUE(first.has_next());
  const Counted second = Count(first.next());
  EXPECT_EQ(second.objects(), 3u);
  EXPECT_EQ(second.bytes(), 6u);
  EXPECT_FALSE(second.has_next());
  EXPECT_EQ(second.oldest(), Counted::RECOVERY_MAY_NEED_IT);
}

}  // namespace
}  // namespace jfs::master
