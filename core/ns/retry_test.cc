#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/base/hash.h"
#include "core/kv/watched/watched_view.h"
#include "core/ns/api/codec.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/testing/test_world.h"

// Remembered calls, positions, and the two kinds of time.
namespace jfs::ns {
namespace {

const CallId kCall{"0123456789abcdef", 7};

TEST(RetryTest, UsersWithSimilarHashesHaveSharesOfTheirOwn) {
  std::string similar;
  for (int i = 0; (Hash64(similar) ^ Hash64("mallory")) % 65536 != 0; ++i)
    similar = std::to_string(i);
  TestWorld world;
  world.Run(Mkdirs{"/a"}, User("mallory"), kCall);
  const auto is_refused = [&](const std::string& user) {
    const Command next{1, User(user), {kCall.client, 8}, Mkdirs{"/b"}};
    return world.ns().ExceedsRetryCacheShare(world.store(), next, /*limit=*/1).value();
  };
  EXPECT_TRUE(is_refused("mallory"));
  EXPECT_FALSE(is_refused(similar));
  EXPECT_EQ(world.ns().retry_cache().refusals, 1u);
}

TEST(RetryTest, AShareOutlastsARestart) {
  TestWorld world;
  for (int call = 0; call < 300; ++call)
    world.Run(Mkdirs{"/a"}, User("mallory"), {kCall.client, call});
  const uint64_t share = world.ns().retry_cache().bytes;
  world.Reopen();
  world.Run(Mkdirs{"/a"}, User("bob"), {kCall.client, 300});
  const auto is_refused = [&](uint64_t limit) {
    const Command next{1, User("mallory"), {kCall.client, 301}, Mkdirs{"/b"}};
    return world.ns().ExceedsRetryCacheShare(world.store(), next, limit).value();
  };
  // Each call reads some of the rows, and none is counted twice.
  for (int call = 0; call < 5; ++call) EXPECT_FALSE(is_refused(share + 1));
  EXPECT_TRUE(is_refused(share));
}

TEST(RetryTest, SecondTimeIsAnsweredAsTheFirst) {
  TestWorld world;
  world.Make("/f");
  const Reply first = world.Run(Delete{"/f", false}, Superuser(), kCall);
  EXPECT_TRUE(std::get<Truth>(first.value).value);
  const Position position = world.ns().position();
  world.Reopen();
  EXPECT_EQ(world.Run(Delete{"/f", false}, Superuser(), kCall), first);
  EXPECT_EQ(world.ns().position(), position);
  // The same call id of another client is another call.
  EXPECT_FALSE(
      std::get<Truth>(world.Run(Delete{"/f", false}, Superuser(), {"fedcba9876543210", 7}).value)
          .value);
}

TEST(RetryTest, FailureIsRememberedToo) {
  TestWorld world;
  const Reply first = world.Run(SetPermission{"/f", 0600}, Superuser(), kCall);
  EXPECT_EQ(first.code, Code::kAttributeTargetNotFound);
  world.Make("/f");
  EXPECT_EQ(world.Run(SetPermission{"/f", 0600}, Superuser(), kCall), first);
}

TEST(RetryTest, WithinOneBatch) {
  TestWorld world;
  CommandBatch batch;
  for (int i = 0; i < 2; ++i) {
    batch.commands.push_back({1, Superuser(), kCall, Create{.path = "/f", .client_name = "w"}});
  }
  const std::vector<Reply> replies = world.Run(batch);
  EXPECT_EQ(replies[0].code, Code::kOk);
  EXPECT_EQ(replies[0], replies[1]);
}

TEST(RetryTest, ExpiresByLogTimeNotByWallTime) {
  TestWorld world;
  const Reply first = world.Run(Mkdirs{"/d"}, Superuser(), kCall);
  world.wall += 3'600'000;  // a clock step
  world.Run(Delete{"/d", true});
  EXPECT_EQ(world.Run(Mkdirs{"/d"}, Superuser(), kCall), first);
  EXPECT_EQ(world.Tree(), "");
  EXPECT_TRUE(world.ns().anything_can_expire());
  world.elapsed_millis = 1'000'000;  // capped at 10 s
  for (int i = 0; i < 59; ++i) world.Run(Advance{});
  EXPECT_TRUE(world.ns().anything_can_expire());
  world.Reopen();
  world.Run(Advance{});
  EXPECT_FALSE(world.ns().anything_can_expire());
  EXPECT_EQ(world.Findings(), "");
  world.Run(Mkdirs{"/d"}, Superuser(), kCall);
  EXPECT_EQ(world.Tree(), "/d/");
}

// The threads of one client overtake each other.
TEST(RetryTest, CallIdsMayComeInAnyOrder) {
  TestWorld world;
  SetLimits limits;
  limits.retry_cache_millis = 1000;
  world.Run(limits);
  const auto call = [&](int i) {
    return world.Run(Mkdirs{"/d" + std::to_string(i)}, Superuser(), {kCall.client, i * 37 % 100});
  };
  std::vector<Reply> first;
  for (int i = 0; i < 100; ++i) {
    world.elapsed_millis = 100;
    first.push_back(call(i));
    world.elapsed_millis = 0;
    if (i == 50) world.Reopen();
    // An answer that is not remembered would have the newest position.
    for (int back = 0; back < static_cast<int>(world.ns().retry_cache().rows); ++back) {
      ASSERT_EQ(call(i - back), first[i - back]) << i << " " << back;
    }
  }
  EXPECT_GT(world.ns().retry_cache().rows, 2u);
  EXPECT_NE(call(0), first[0]);
  EXPECT_EQ(world.Findings(), "");
}

TEST(TimeTest, WallNeverGoesBack) {
  TestWorld world;
  world.wall = 5000'000;
  world.Make("/a/");
  world.wall = 1;
  world.Make("/b/");
  const Reply reply = world.Ask(GetFileInfo{"/b"});
  EXPECT_EQ(std::get<FileStatus>(reply.value).mtime, WallMillis(5000'000));
}

TEST(RetryTest, AnotherCallUnderTheSameIdIsRefused) {
  TestWorld world;
  const CallId call = {"client", 7};
  ASSERT_EQ(world.Run(Mkdirs{"/d"}, Superuser(), call).code, Code::kOk);
  EXPECT_EQ(world.Run(Delete{"/d", true}, Superuser(), call).code, Code::kCallIdReused);
  EXPECT_EQ(world.Run(Mkdirs{"/d"}, User("mallory"), call).code, Code::kCallIdReused);
  EXPECT_EQ(world.Tree(), "/d/");
  world.Reopen();
  EXPECT_EQ(world.Run(Create{.path = "/f", .client_name = "w"}, Superuser(), call).code,
            Code::kCallIdReused);
  // The refusal does not replace the answer to the first call.
  EXPECT_EQ(world.Run(Mkdirs{"/d"}, Superuser(), call).code, Code::kOk);
  EXPECT_EQ(world.Findings(), "");
}

TEST(RetryTest, LongNamesDoNotPushOthersOut) {
  TestWorld world;
  const CallId kept = {"client", 1};
  ASSERT_EQ(world.Run(Mkdirs{"/d"}, Superuser(), kept).code, Code::kOk);
  const std::string path = "/" + std::string(1'000'000, 'x');
  for (int i = 0; i < 50; ++i) {
    const Reply refused = world.Run(SetPermission{path, 0700}, User("mallory"), {"other", i});
    EXPECT_NE(refused.code, Code::kOk);
    ASSERT_LT(refused.arguments.at(0).size(), 20'000u);
  }
  EXPECT_GT(world.ns().retry_cache().rows, 50u);
  EXPECT_LT(world.ns().retry_cache().bytes, 4u << 20);
}

TEST(PositionTest, CountsWhatChangesTheTree) {
  TestWorld world;
  const auto steps = [&](const Operation& operation) {
    const Position before = world.ns().position();
    const Reply reply = world.Run(operation);
    EXPECT_EQ(reply.position, world.ns().position());
    EXPECT_EQ(reply.position.lineage(), 1);
    return reply.position.sequence() - before.sequence();
  };
  EXPECT_EQ(steps(Mkdirs{"/a/b"}), 1u);
  EXPECT_EQ(steps(Mkdirs{"/a/b"}), 0u);
  EXPECT_EQ(steps(Delete{"/missing", true}), 0u);
  EXPECT_EQ(steps(SetPermission{"/a", 0755}), 0u);
  EXPECT_EQ(steps(SetPermission{"/a", 0700}), 1u);
  EXPECT_EQ(steps(Rename{"/a/b", "/a/b/c"}), 0u);
  EXPECT_EQ(steps(Delete{"/a", true}), 1u);
  EXPECT_EQ(steps(FinishDeletes{}), 1u);
  EXPECT_EQ(steps(Advance{}), 0u);
  EXPECT_EQ(steps(CreateNamespace{"test"}), 0u);
  EXPECT_EQ(steps(CreateNamespace{"other"}), 1u);
  EXPECT_EQ(world.Ask(GetFileInfo{"/"}).position, world.ns().position());
}

TEST(OpenTest, UnknownSchemaAndCorruption) {
  TestWorld world;
  kv::WriteBatch newer;
  newer.Put(std::string("m\0", 2), "\x04");
  ASSERT_TRUE(world.store().Write(newer).ok());
  EXPECT_EQ(Namespace::Open(world.store(), PlantedBugs()).status().code(),
            absl::StatusCode::kFailedPrecondition);
  TestWorld corrupt;
  kv::WriteBatch corruption;
  corruption.Put(std::string("m\1", 2), "\x02xy");
  ASSERT_TRUE(corrupt.store().Write(corruption).ok());
  EXPECT_EQ(Namespace::Open(corrupt.store(), PlantedBugs()).status().code(),
            absl::StatusCode::kDataLoss);
}

// If reads of the store fail, the node must stop. The store must not look empty.
TEST(ReadErrorTest, IsTerminal) {
  TestWorld world;
  world.Make("/d/f");
  CommandBatch batch;
  batch.commands.push_back({1, Superuser(), {}, Delete{"/d/f", false}});
  kv::WriteBatch changes;
  std::vector<Reply> replies;
  const kv::WatchedView failing(&world.store(), [](uint64_t) { return true; });
  EXPECT_FALSE(world.ns().Apply(failing, 100, EncodeCommandBatch(batch), &changes, &replies).ok());
  Reply reply;
  EXPECT_FALSE(world.ns().Read(failing, {1, Superuser(), GetListing{"/d"}}, &reply).ok());
  EXPECT_FALSE(Namespace::Open(failing, PlantedBugs()).ok());
  EXPECT_FALSE(Fsck(failing).ok());
}

}  // namespace
}  // namespace jfs::ns
