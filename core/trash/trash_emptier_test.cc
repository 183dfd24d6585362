#include "core/trash/trash_emptier.h"

#include <map>
#include <optional>
#include <string>

#include "absl/time/civil_time.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/ns/testing/test_world.h"

namespace jfs::trash {
namespace {

using Call = TrashEmptier::Call;
using testing::HasSubstr;

constexpr absl::Duration kKeep = absl::Minutes(10);

// A real namespace, and the emptier of its leader.
class TrashWorld {
 public:
  TrashWorld() { ChangeLeader(); }

  // `clock_error`: how far the clock of the new leader is ahead.
  void ChangeLeader(absl::Duration clock_error = absl::ZeroDuration()) {
    clock_error_ = clock_error;
    call_.reset();
    emptier.emplace(
        TrashEmptier::Options{
            .keep = kKeep, .round_interval = kKeep, .page_entries = 2, .snapshot_trash = true},
        clock());
  }

  void StepClock(absl::Duration step) { clock_error_ += step; }

  // Makes the next call, if there is one. Returns whether there was one.
  bool Step(bool loses_answer = false) {
    if (!call_) call_ = emptier->Tick(clock(), {1});
    if (!call_) return false;
    const Call call = *std::exchange(call_, std::nullopt);
    world.wall = static_cast<uint64_t>(absl::ToUnixMillis(now));
    using Outcome = node::ClientReply::Outcome;
    node::ClientReply reply;
    if (const auto* query = std::get_if<ns::Query>(&call.request)) {
      reply.reply = world.Ask(*query);
    } else if (const auto& change = std::get<ns::Operation>(call.request);
               short_of_space && !std::holds_alternative<ns::Delete>(change)) {
      reply.outcome = Outcome::kDiskLow;
    } else {
      reply.reply = world.Run(change);
    }
    if (loses_answer) reply.outcome = Outcome::kUnknown;
    call_ = emptier->OnReply(clock(), reply, &world.store());
    return true;
  }

  void Pass(absl::Duration time) {
    now += time;
    while (Step()) continue;
  }

  std::string TakeLog() {
    std::string log;
    for (const Event& event : emptier->TakeEvents()) log += event.text + "\n";
    return log;
  }

  absl::Time now = absl::FromCivil(absl::CivilSecond(2026, 12, 26, 4, 0, 5), absl::UTCTimeZone());
  ns::TestWorld world;
  std::optional<TrashEmptier> emptier;
  bool short_of_space = false;

 private:
  absl::Time clock() const { return now + clock_error_; }

  absl::Duration clock_error_;
  std::optional<Call> call_;
};

TEST(TrashEmptierTest, MakesACheckpointAndDeletesItOneIntervalLater) {
  TrashWorld trash;
  trash.world.Make(
      "/user/ /user/a/ /user/a/.Trash/ /user/a/.Trash/Current/ /user/a/.Trash/Current/f");
  trash.Pass(absl::Minutes(9));
  EXPECT_THAT(trash.world.Tree(), HasSubstr("/.Trash/Current/f"));
  trash.Pass(absl::Minutes(1));
  EXPECT_THAT(trash.world.Tree(), HasSubstr("/.Trash/261226041005/f"));
  trash.Pass(kKeep + absl::Seconds(1));
  EXPECT_EQ(trash.world.Tree(), "/user/ /user/a/ /user/a/.Trash/");
  EXPECT_THAT(trash.TakeLog(), HasSubstr("1 checkpoints were deleted"));
}

TEST(TrashEmptierTest, TouchesNothingButCheckpoints) {
  TrashWorld trash;
  trash.world.Make(
      "/other/ /other/a/ /other/a/.Trash/ /other/a/.Trash/200101000000/ /user/ /user/a/ "
      "/user/a/.Trash /user/b/ /user/b/.Trash/ /user/b/.Trash/200101000000 /user/b/.Trash/Current "
      "/user/b/.Trash/mine/ /user/b/200101000000/ /user/c/ /user/file");
  const std::string before = trash.world.Tree();
  trash.Pass(kKeep);
  EXPECT_EQ(trash.world.Tree(), before);
  EXPECT_EQ(trash.TakeLog(), "");
}

TEST(TrashEmptierTest, DoesNotTakeTrashedDirectoriesOfASnapshottableHomeForCheckpoints) {
  TrashWorld trash;
  for (const char* path : {"a/Current/new", "a/200101000000/old", "Current/200101000000/x",
                           "261226040900/200101000000/y"})
    trash.world.Run(ns::Mkdirs{Concat("/user/a/.Trash/", path)});
  trash.world.Run(ns::AllowSnapshots{"/user/a"});
  trash.Pass(kKeep);
  EXPECT_THAT(trash.world.Tree(), testing::AllOf(HasSubstr("/a/261226041005/new"), HasSubstr("/x"),
                                                 HasSubstr("/y"), testing::Not(HasSubstr("/old"))));
}

TEST(TrashEmptierTest, EmptiesTheTrashOfEachZone) {
  TrashWorld trash;
  for (const char* zone : {"/a", "/b", "/c"}) {
    trash.world.Run(ns::Mkdirs{zone});
    trash.world.Run(ns::CreateZone{zone, {"k", ns::CipherSuite::kAesCtr}});
    trash.world.Run(ns::Mkdirs{Concat(zone, "/.Trash/u/200101000000")});
  }
  trash.Pass(kKeep);
  EXPECT_THAT(trash.TakeLog(), HasSubstr("3 checkpoints were deleted"));
}

TEST(TrashEmptierTest, FindsAFreeName) {
  TrashWorld trash;
  trash.world.Make(
      "/user/ /user/a/ /user/a/.Trash/ /user/a/.Trash/261226041005/ /user/a/.Trash/261226041005-1 "
      "/user/a/.Trash/Current/ /user/a/.Trash/Current/f");
  trash.Pass(kKeep);
  EXPECT_THAT(trash.world.Tree(), HasSubstr("/.Trash/261226041005-2/f"));
}

TEST(TrashEmptierTest, DeletesWhileSpaceIsShort) {
  TrashWorld trash;
  const std::string stays =
      "/user/ /user/a/ /user/a/.Trash/ /user/a/.Trash/Current/ /user/b/ /user/b/.Trash/";
  trash.world.Make(stays + " /user/b/.Trash/200101000000/");
  trash.short_of_space = true;
  trash.Pass(kKeep);
  EXPECT_EQ(trash.world.Tree(), stays);
}

TEST(TrashEmptierTest, AClockThatIsSetBackDuringARoundNamesNoCheckpoint) {
  TrashWorld trash;
  trash.world.Make("/user/ /user/a/ /user/a/.Trash/ /user/a/.Trash/Current/");
  trash.now += kKeep;
  ASSERT_TRUE(trash.Step());
  trash.StepClock(-absl::Hours(1));
  trash.Pass(absl::ZeroDuration());
  EXPECT_THAT(trash.world.Tree(), HasSubstr("/Current/"));
  EXPECT_THAT(trash.TakeLog(), HasSubstr("3600 s behind"));
}

TEST(TrashEmptierTest, GoesOnInLogTimeAfterAClockWasAhead) {
  TrashWorld trash;
  trash.world.wall = static_cast<uint64_t>(absl::ToUnixMillis(trash.now + absl::Hours(9000)));
  trash.world.Make("/user/ /user/a/ /user/a/.Trash/ /user/a/.Trash/Current/");
  trash.world.Make("/user/a/.Trash/Current/file");
  for (int round = 0; round < 4; ++round) trash.Pass(kKeep);
  EXPECT_THAT(trash.world.Tree(), HasSubstr("/file")) << "no log time has passed";
  trash.world.elapsed_millis = 10'000;
  for (int entry = 0; entry < 62; ++entry) trash.world.Run(ns::Advance{});
  trash.Pass(kKeep);
  EXPECT_EQ(trash.world.Tree(), "/user/ /user/a/ /user/a/.Trash/");
}

TEST(TrashEmptierTest, DeletesNothingEarlyAfterTheOnlyClockWasBehind) {
  TrashWorld trash;
  trash.Pass(kKeep);
  trash.Pass(-absl::Hours(8));
  trash.world.Run(ns::Mkdirs{"/user/a/.Trash/Current/file"});
  trash.Pass(3 * kKeep);
  trash.Pass(absl::Hours(8));
  EXPECT_THAT(trash.world.Tree(), HasSubstr("/file"));
  trash.Pass(2 * kKeep);
  EXPECT_EQ(trash.world.Tree(), "/user/ /user/a/ /user/a/.Trash/");
}

TEST(TrashEmptierTest, SaysWhyItCannotEmpty) {
  TrashWorld trash;
  trash.world.Make("/user/ /user/a/ /user/a/.Trash/ /user/a/.Trash/Current/");
  trash.now += kKeep;
  ASSERT_TRUE(trash.Step());
  trash.world.Run(ns::SetSafeMode{true});
  trash.Pass(absl::ZeroDuration());
  EXPECT_THAT(trash.TakeLog(), HasSubstr("safe mode"));
  trash.world.Run(ns::SetSafeMode{false});
  trash.ChangeLeader(absl::Hours(1));
  trash.Pass(kKeep);
  EXPECT_THAT(trash.TakeLog(), HasSubstr("3600 s ahead"));
}

// Users delete files between the calls of the emptier. Answers get lost, and leaders with wrong
// clocks come and go.
TEST(TrashEmptierTest, NeverDeletesEarlyAndDeletesAllInTheEnd) {
  uint64_t gone_under_faults = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    Random random(seed);
    TrashWorld trash;
    std::map<std::string, absl::Time> trashed;
    for (int step = 0; step < 1500; ++step) {
      trash.now += absl::Seconds(random.Below(8));
      if (random.Chance(1, 40)) {
        const std::string name = Concat("/f", step, "x");
        const std::string home = Concat("/user/u", random.Below(5));
        trash.world.Run(ns::Mkdirs{Concat(home, "/.Trash/Current", name)});
        trashed[name] = trash.now;
      }
      if (random.Chance(1, 200)) {
        trash.ChangeLeader(absl::Hours(static_cast<int64_t>(random.Below(3)) - 1));
      }
      if (!trash.Step(/*loses_answer=*/random.Chance(1, 50))) continue;
      const std::string tree = trash.world.Tree();
      gone_under_faults += std::erase_if(trashed, [&](const auto& file) {
        if (tree.find(file.first) != std::string::npos) return false;
        EXPECT_GE(trash.now - file.second, kKeep) << "seed " << seed << ": " << file.first;
        return true;
      });
    }
    trash.ChangeLeader();
    for (int round = 0; round < 3; ++round) trash.Pass(kKeep);
    EXPECT_THAT(trash.world.Tree(), testing::Not(HasSubstr("/f"))) << "seed " << seed;
  }
  EXPECT_GT(gone_under_faults, 100u);
}

}  // namespace
}  // namespace jfs::trash
