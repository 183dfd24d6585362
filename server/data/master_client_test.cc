#include "server/data/master_client.h"

#include <atomic>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "os/posix.h"
#include "os/testing/eventually.h"
#include "os/testing/temporary_directory.h"
#include "server/data/master_file.h"
#include "server/data/testing/fake_masters.h"
#include "server/data/thread_env.h"

namespace jfs::data_server {
namespace {

using testing::HasSubstr;

// The way of one data server to the masters.
struct Link {
  explicit Link(std::vector<net::HostPort> addresses)
      : client({.addresses = std::move(addresses), .user = "root"}) {}
  ThreadEnv env;
  MasterClient client;
  blocks::MasterLink masters{&env, &client};
};

TEST(MasterClientTest, NoStampIsTakenTwice) {
  FakeMasters fake;
  Link one({fake.address()}), other({fake.address()});
  std::set<uint64_t> stamps;
  std::mutex mutex;
  std::vector<std::thread> threads;
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&, i] {
      for (int j = 0; j < 300; ++j) {
        const auto stamp = (i % 2 == 0 ? one : other).masters.TakeStamp();
        ASSERT_TRUE(stamp.ok()) << stamp.status();
        const std::lock_guard<std::mutex> lock(mutex);
        EXPECT_TRUE(stamps.insert(*stamp).second) << *stamp;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(stamps.size(), 1200u);
}

TEST(MasterClientTest, StampsFromACopyOfTheMastersAreDropped) {
  struct Counter final : blocks::Masters {
    absl::StatusOr<blocks::MasterResponse> Call(const blocks::MasterRequest& request) override {
      ns::NewStamps stamps{.first = last + 1};
      if (const auto* reserve = std::get_if<ns::ReserveStamps>(&request.call))
        stamps.count = reserve->count;
      last += stamps.count;
      return blocks::MasterResponse{ns::Position::Of(1, 1), stamps,
                                    ns::ClusterMode{.last_stamp = last}};
    }
    uint64_t last = 9000;
  } masters;
  ThreadEnv env;
  blocks::MasterLink link(&env, &masters);
  EXPECT_EQ(link.TakeStamp().value(), 9001u);
  EXPECT_EQ(link.TakeStamp().value(), 9002u);
  masters.last = 2000;
  ASSERT_TRUE(link.Ask<ns::NewStamps>(ns::FindBlock{}).ok());
  EXPECT_EQ(link.TakeStamp().value(), 2001u);
}

// Many writers end their blocks while the masters are away. They wait together, and not in a row.
TEST(MasterClientTest, WhoWaitsForStampsWaitsOnce) {
  constexpr int kWriters = 8;
  FakeMasters fake;
  fake.Hold("reserveStamps");
  Link link({fake.address()});
  std::atomic<int> begun = 0;
  std::vector<std::thread> writers;
  for (int i = 0; i < kWriters; ++i) {
    writers.emplace_back([&] {
      ++begun;
      EXPECT_FALSE(link.masters.TakeStamp().ok());
    });
  }
  EXPECT_TRUE(Eventually([&] { return begun == kWriters && fake.calls("reserveStamps") == 1; }));
  fake.Refuse("reserveStamps", "away");
  for (std::thread& writer : writers) writer.join();
  // One or the other may have come late.
  EXPECT_LT(fake.calls("reserveStamps"), 5u);
  fake.Allow("reserveStamps");
  EXPECT_TRUE(link.masters.TakeStamp().ok());
}

TEST(MasterClientTest, ARefusalIsTheAnswer) {
  FakeMasters fake;
  fake.Refuse("storeBlock", "the file is gone");
  Link link({fake.address()});
  const absl::Status refused = link.masters.Tell(ns::StoreBlock{.file_id = 1, .block = 2});
  EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << refused;
  EXPECT_THAT(MessageOf(refused), HasSubstr("the file is gone"));
  EXPECT_EQ(fake.calls("storeBlock"), 1u);
}

TEST(MasterClientTest, ALeaderThatAnnouncesNothingDoesNotEndTheRememberedSetByItself) {
  FakeMasters rehearsal;
  const auto list = std::make_shared<net::MasterList>(std::vector{rehearsal.address()});
  list->Learn({.cluster = 7, .revision = 3, .members = {{"127.0.0.1", 1}}}, /*served=*/false);
  MasterClient client({.user = "root", .masters = list});
  ASSERT_TRUE(client.Call({.call = ns::ReserveStamps{}}).ok());
  EXPECT_EQ(list->revision(), 3u);
  list->Confirm(client.last_leader().value().announced);
  EXPECT_EQ(list->addresses(), list->configured());
}

TEST(MasterFileTest, ARestartConfirmsNothing) {
  const os::TemporaryDirectory directory;
  net::MasterList before(*net::ParseAddresses("a:1")), after(before.configured());
  before.Confirm({.cluster = 7, .revision = 3, .members = {{"b", 1}}});
  before.Learn({.cluster = 7, .revision = 6, .members = {{"copy", 1}}}, /*served=*/true);
  MasterFile({directory.path()}, &before).Update();
  const MasterFile file({directory.path()}, &after);
  EXPECT_EQ(after.confirmed().revision, 3u);
  EXPECT_EQ(net::JoinAddresses(after.addresses()), "copy:1,b:1,a:1");
}

TEST(MasterFileTest, TheSetLastsUntilTheConfigurationChanges) {
  const os::TemporaryDirectory directory;
  const auto start = [&](const char* configured) {
    net::MasterList list(*net::ParseAddresses(configured));
    MasterFile({directory.path()}, &list).Update();
    return net::JoinAddresses(list.addresses());
  };
  const std::string earlier_build = "7 3 c:1 a:1,b:1";
  ASSERT_TRUE(os::ReplaceFile(directory.path(), "MASTERS",
                              Concat(earlier_build, "\n", Crc32c(earlier_build), "\n"))
                  .ok());
  EXPECT_EQ(start("a:1,b:1"), "c:1");
  EXPECT_EQ(start("b:1,a:1"), "c:1");
  EXPECT_EQ(start("x:1"), "x:1");
  EXPECT_EQ(start("a:1,b:1"), "a:1,b:1");
}

TEST(MasterClientTest, TheLeaderIsFound) {
  FakeMasters standby, leader;
  standby.Refuse("storeBlock", "not me", "org.apache.hadoop.ipc.StandbyException");
  Link link({standby.address(), leader.address()});
  const ns::Object object = {.volume = 7, .stamp = 5, .bytes = 3, .crc32c = 0xfffffffe};
  ASSERT_EQ(link.masters.Tell(ns::StoreBlock{1, 2, 3, object}), absl::OkStatus());
  const auto stored = leader.stored(2);
  ASSERT_TRUE(stored.has_value());
  EXPECT_EQ(stored->file_id, 1u);
  EXPECT_EQ(stored->generation_stamp, 3u);
  EXPECT_EQ(stored->object, object);
}

}  // namespace
}  // namespace jfs::data_server
