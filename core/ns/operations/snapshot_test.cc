#include <gtest/gtest.h>

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

#include "core/ns/api/error_text.h"
#include "core/ns/testing/test_world.h"

namespace jfs::ns {
namespace {

// The simulator compares contents and diffs with full copies. This has what its model lacks:
// usage, captures, permissions of diffs, and costs.
class SnapshotTest : public testing::Test {
 protected:
  SnapshotTest() {
    Do(OpenVolume{"file:///store", std::string(16, 'v'), 1});
    world_.Make("/d/ /out/");
    Do(AllowSnapshots{"/d"});
  }
  void TearDown() override { EXPECT_EQ(world_.Findings(), ""); }

  Value Do(Operation operation) {
    Reply reply = world_.Run(std::move(operation));
    EXPECT_EQ(CodeName(reply.code), "kOk");
    return std::move(reply.value);
  }
  template <typename T>
  T Get(Query query) {
    return std::get<T>(world_.Ask(std::move(query)).value);
  }

  Object Upload(uint64_t bytes) {
    return {1, std::get<NewStamps>(Do(ReserveStamps{})).first, bytes, 7};
  }

  // Leaves /d/f open, with 100 known bytes and two replicas.
  void OpenAndSync() {
    file_ =
        std::get<FileStatus>(Do(Create{.path = "/d/f", .client_name = "w", .replication = 2})).id;
    block_ = std::get<Block>(Do(AddBlock{"/d/f", "w", file_, {}, 1, "s"}));
    Do(Fsync{"/d/f", "w", file_, 100});
  }
  StoreBlock StoreAndClose(uint64_t bytes) {
    StoreBlock report{file_, block_.id, block_.generation_stamp, Upload(bytes)};
    Do(report);
    block_.bytes = bytes;
    Do(Complete{"/d/f", "w", file_, block_});
    return report;
  }

  void Take(const std::string& name) { Do(CreateSnapshot{"/d", name}); }
  void Drop(const std::string& name) {
    Do(DeleteSnapshot{"/d", name});
    world_.FinishAllDeletes(1);
  }
  BlockLocations FileIn(const std::string& name) {
    return Get<BlockLocations>(GetBlockLocations{"/d/.snapshot/" + name + "/f"});
  }
  size_t Garbage() {
    return Get<DeadObjects>(ListDeadObjects{.dead_for_millis = 0}).objects.size();
  }
  SnapshotUsage Kept() { return Get<ContentSummary>(GetContentSummary{"/"}).snapshots; }

  TestWorld world_{SetMirror{}};
  InodeId file_ = 0;
  Block block_;
};

TEST_F(SnapshotTest, NewestStoredCaptureOutlivesItsFile) {
  OpenAndSync();
  Take("a");
  const auto newest = [&] { return Get<Captures>(FindCapture{block_.id, 0}).captures; };
  EXPECT_TRUE(newest().empty());
  Do(Delete{"/d/f"});
  Do(StoreCapture{.block = block_.id, .snapshot = 1, .object = Upload(100)});
  EXPECT_EQ(newest().at(0).stored_bytes, 100u);
  Drop("a");
  EXPECT_TRUE(newest().empty());
}

TEST_F(SnapshotTest, DeletedFileCountsUntilItsLastSnapshotGoes) {
  OpenAndSync();
  const StoreBlock report = StoreAndClose(100);
  Take("a");
  Take("b");
  Do(SetQuota{"/d", 2});
  Do(Delete{"/d/f"});
  EXPECT_EQ(world_.Run(report).code, Code::kBlockNotWritten);
  Drop("b");
  EXPECT_EQ(Kept(), (SnapshotUsage{0, 1, 100, 200}));
  EXPECT_EQ(world_.Run(Mkdirs{"/d/x"}).code, Code::kNameQuotaExceeded);
  EXPECT_EQ(Garbage(), 0u);
  Drop("a");
  EXPECT_EQ(Kept(), SnapshotUsage());
  EXPECT_EQ(Garbage(), 1u);
  Do(Mkdirs{"/d/x"});
}

TEST_F(SnapshotTest, CaptureOutlivesItsFileAndIsStoredOnce) {
  OpenAndSync();
  Take("a");
  Take("b");
  Do(Delete{"/d/f"});
  EXPECT_EQ(FileIn("a").unstored_at, "s");
  EXPECT_EQ(Get<BlockState>(FindBlock{file_, block_.id}).captured_bytes, 100u);
  const StoreCapture report{block_.id, 2, 0, Upload(100)};
  Do(report);
  Do(report);
  Drop("b");
  EXPECT_EQ(FileIn("a").last_block->object, report.object);
  EXPECT_EQ(Get<SnapshotList>(ListSnapshots{"/d"}).snapshots.at(0).unstored, 0u);
  EXPECT_EQ(Garbage(), 0u);
  Drop("a");
  EXPECT_EQ(Garbage(), 1u);
}

TEST_F(SnapshotTest, OnlySnapshotsWithAMarkedObjectAreDamaged) {
  Take("a");
  OpenAndSync();
  const StoreBlock report = StoreAndClose(100);
  Take("b");
  const auto list_damaged = [&] {
    std::string names;
    for (const SnapshotList::One& one : Get<SnapshotList>(ListSnapshots{"/d"}).snapshots)
      names += one.damaged ? one.status.name : "";
    return names;
  };
  Do(MarkBlock{file_, block_.id, report.object.stamp, BlockFault::kMissing});
  EXPECT_EQ(list_damaged(), "b");
  Do(Delete{"/d/f"});
  Take("c");
  EXPECT_EQ(list_damaged(), "b");
  Do(MarkBlock{file_, block_.id, report.object.stamp, BlockFault::kNone});
  EXPECT_EQ(list_damaged(), "");
}

TEST_F(SnapshotTest, IdleOpenFileIsNotUploadedAgain) {
  OpenAndSync();
  Take("a");
  Do(StoreCapture{block_.id, 1, 0, Upload(100)});
  Take("b");
  Drop("a");
  EXPECT_TRUE(FileIn("b").last_block->object.exists());
  EXPECT_EQ(Kept().bytes, 100u);
  EXPECT_EQ(Garbage(), 0u);
}

TEST_F(SnapshotTest, CapturesCountAsWork) {
  constexpr int kFiles = 10, kSnapshots = 400;
  world_.Make("/d/open/");
  std::vector<StoreBlock> reports;
  for (int i = 0; i < kFiles; ++i) {
    OpenAndSync();
    Do(Rename{"/d/f", absl::StrCat("/d/open/", i)});
    reports.push_back({file_, block_.id, block_.generation_stamp, Upload(100)});
  }
  for (int i = 0; i < kSnapshots; ++i) Take(absl::StrCat(i));
  EXPECT_EQ(world_.ns().SnapshotWeightOf(UpdatePipeline{}), kSnapshots / 4);
  EXPECT_EQ(world_.ns().SnapshotWeightOf(Mkdirs{}), 0u);

  for (const StoreBlock& report : reports) Do(report);
  Do(Delete{"/d/open", /*recursive=*/true});
  EXPECT_GE(world_.FinishAllDeletes(100), kFiles);
}

TEST_F(SnapshotTest, CaptureOfAGrowingFileContinuesTheLastOne) {
  OpenAndSync();
  Do(Fsync{"/d/f", "w", file_, 1024});
  Take("a");
  Do(StoreCapture{block_.id, 1, 0, Upload(1024)});
  Do(Fsync{"/d/f", "w", file_, 1100});
  Take("b");
  Drop("a");
  Object tail = Upload(1100);
  tail.start = 1024;
  Do(StoreCapture{block_.id, 2, 0, tail});
  EXPECT_EQ(FileIn("b").last_block->object.extents().size(), 2u);
  EXPECT_EQ(Kept().bytes, 1100u);
  EXPECT_EQ(Garbage(), 0u);
}

TEST_F(SnapshotTest, CaptureSharesTheObjectOfItsWriter) {
  OpenAndSync();
  Take("a");
  const StoreBlock report = StoreAndClose(150);
  Do(Delete{"/d/f"});
  EXPECT_EQ(FileIn("a").file_length, 100u);
  EXPECT_EQ(FileIn("a").last_block->object, report.object);
  EXPECT_EQ(Garbage(), 0u);
  Do(MarkBlock{file_, block_.id, report.object.stamp, BlockFault::kMissing});
  EXPECT_EQ(Get<BlockFaults>(ListBlockFaults{}).blocks.at(0).path, "/d/.snapshot/a/f");
  Drop("a");
  EXPECT_EQ(world_.ns().block_faults().missing, 0u);
}

TEST_F(SnapshotTest, CaptureTakesNoBytesOfALaterWriter) {
  OpenAndSync();
  Take("a");
  Do(RecoverLease{"/d/f", "r"});
  Do(EndBlockRecovery{.file_id = file_, .block = block_.id, .object = Upload(50), .forced = true});
  block_ = *std::get<AppendPoint>(Do(Append{"/d/f", "w", false, 0, "t"})).last_block;
  Do(StoreCapture{block_.id, 1, 0, Upload(100)});
  StoreAndClose(150);
  EXPECT_FALSE(FileIn("a").last_block->object.exists());
}

TEST_F(SnapshotTest, CaptureTakesNothingThatIsSalvagedAfterGoingBack) {
  OpenAndSync();
  Take("a");
  Do(BeginLineage{uint64_t{1} << 40});
  Do(RecoverLease{"/d/f", "r"});
  Do(EndBlockRecovery{.file_id = file_, .block = block_.id, .object = Upload(150)});
  EXPECT_FALSE(FileIn("a").last_block->object.exists());
}

TEST_F(SnapshotTest, ReportWithoutStampFindsTheExtentOfADeletedFile) {
  OpenAndSync();
  const Object object = StoreAndClose(100).object;
  Take("a");
  Do(Delete{"/d/f"});
  EXPECT_EQ(Get<BlockState>(FindExtent{file_, block_.id}).block.object, object);
}

TEST_F(SnapshotTest, RenamesCannotMakeATreeTooDeepForADiff) {
  std::string chain;
  for (int i = 0; i < 900; ++i) chain += "/x";
  Do(Mkdirs{"/d" + chain});
  const std::string bottom = absl::StrCat("/.reserved/.inodes/", IdOf(world_, "/d" + chain));
  Do(Mkdirs{"/out" + chain});
  Do(Rename{"/d/x", "/out" + chain});
  Do(Rename{"/out/x", "/d"});
  world_.Reopen();
  Do(Mkdirs{"/out" + chain});
  EXPECT_EQ(world_.Run(Rename{"/d/x", "/out" + chain}).code, Code::kTreeTooDeep);
  EXPECT_EQ(world_.Run(Rename{"/out/x", bottom}).code, Code::kTreeTooDeep);
  EXPECT_EQ(world_.Run(Mkdirs{bottom + "/x"}).code, Code::kTreeTooDeep);
  Take("a");
  Do(SetPermission{bottom, 0700});
  EXPECT_EQ(Get<SnapshotDiff>(DiffSnapshots{"/d", "a", "", "", UINT32_MAX}).changes.size(), 1u);
  Do(Rename{"/d" + chain + "/x", "/out/lower"});
  for (int i = 0; i < 50; ++i) Do(Mkdirs{absl::StrCat("/d", chain, "/", i)});
  DiffSnapshots query{"/d", "a", "", "", 1000};
  int pages = 1;
  while (!(query.cursor = Get<SnapshotDiff>(query).cursor).empty()) ++pages;
  EXPECT_LT(pages, 18);
}

TEST_F(SnapshotTest, RowOfADeletedSnapshotHidesNoEarlierOne) {
  Take("a");
  world_.Make("/d/f");
  Take("b");
  Do(SetPermission{"/d/f", 0600});
  Do(DeleteSnapshot{"/d", "b"});
  Do(Delete{"/d/f"});
  world_.Make("/d/f");
  EXPECT_TRUE(Get<Listing>(GetListing{"/d/.snapshot/a", ""}).entries.empty());
}

TEST_F(SnapshotTest, DiffRevealsNothingOfAnUnreadableDirectory) {
  world_.Make("/d/closed/=0700 /d/closed/secret/");
  Take("a");
  world_.Make("/d/f");
  const auto ask = [this](const std::string& cursor) {
    return world_.Ask(DiffSnapshots{"/d", "a", "", cursor}, User("bob"));
  };
  EXPECT_EQ(ask("").code, Code::kOk);
  EXPECT_EQ(ask("made up").code, Code::kDiffFailed);
  world_.Make("/d/closed/secret/f");
  EXPECT_EQ(ask("").arguments.at(2), "/d/closed");
}

TEST_F(SnapshotTest, PagesOfADiffSurviveTheDeletionOfASnapshotBetween) {
  Take("a");
  world_.Make("/d/1 /d/2");
  Take("b");
  world_.Make("/d/3 /d/4");
  Take("c");
  std::multiset<std::string> paths;
  DiffSnapshots query{"/d", "a", "c", "", 1};
  do {
    const auto page = Get<SnapshotDiff>(query);
    for (const SnapshotChange& change : page.changes) paths.insert(change.path);
    if (!page.changes.empty() && paths.size() == 3) Drop("b");
    query.cursor = page.cursor;
  } while (!query.cursor.empty());
  EXPECT_EQ(absl::StrJoin(paths, ","), ",1,2,3,4");
}

TEST_F(SnapshotTest, ListingPassesNewerEntriesInSlices) {
  world_.Make("/d/z");
  Take("a");
  for (int i = 0; i < 4500; ++i) Do(Mkdirs{absl::StrCat("/d/", i)});
  ReadRequest request{1, Superuser(), GetListing{"/d/.snapshot/a", ""}};
  Reply reply;
  int slices = 0;
  do {
    reply = world_.Ask(request.query);
    ++slices;
  } while (ContinueRead(&request, &reply));
  EXPECT_EQ(slices, 3);
  EXPECT_EQ(std::get<Listing>(reply.value).entries.at(0).name, "z");
}

TEST_F(SnapshotTest, ScheduleGoesOnAfterTheClockWasAhead) {
  const RunSchedule run{IdOf(world_, "/d")};
  Do(ScheduleSnapshots{"/d", {.every_seconds = 60, .keep = 9}});
  Do(run);
  const WallMillis now(std::exchange(world_.wall, world_.wall + 3'600'000));
  Do(run);
  world_.wall = now.value;
  EXPECT_GT(world_.ns().schedule_lag(now).overdue, 0u);
  EXPECT_EQ(world_.ns().DueSchedules(now).size(), 1u);
  Do(run);
  EXPECT_EQ(world_.ns().snapshots().counts.snapshots, 3u);
  EXPECT_EQ(world_.ns().schedule_lag(now).overdue, 0u);
  EXPECT_TRUE(world_.ns().DueSchedules(now).empty());
}

TEST_F(SnapshotTest, ScheduleIsOverdueFromTheNextMultipleOfItsInterval) {
  constexpr uint64_t kDay = 86'400'000;
  const uint64_t midnight = (world_.wall / kDay + 2) * kDay;
  world_.wall = midnight - 60'000;
  Do(ScheduleSnapshots{"/d", {.every_seconds = kDay / 1000, .keep = 9}});
  Do(RunSchedule{IdOf(world_, "/d")});
  EXPECT_EQ(world_.ns().schedule_lag(WallMillis(midnight)).overdue, 0u);
  EXPECT_EQ(world_.ns().schedule_lag(WallMillis(midnight + 900'000)).overdue, 900u);
}

TEST_F(SnapshotTest, SchedulePausesInTheTrash) {
  const RunSchedule run{IdOf(world_, "/d")};
  Do(ScheduleSnapshots{"/d", {.every_seconds = 60, .keep = 9}});
  Do(Mkdirs{"/.Trash/Current"});
  Do(Rename2{"/d", "/.Trash/Current/d"});
  Do(run);
  Do(Rename2{"/.Trash/Current/d", "/d"});
  world_.wall += 60'000;
  Do(run);
  EXPECT_EQ(world_.ns().snapshots().counts.snapshots, 1u);
}

TEST_F(SnapshotTest, OneDirectoryLeavesSnapshotsForTheOthers) {
  int taken = 0;
  while (world_.Run(CreateSnapshot{"/d", absl::StrCat(taken)}).code == Code::kOk) ++taken;
  EXPECT_EQ(taken, 32'768);
  EXPECT_EQ(world_.ns().SnapshotWeightOf(Truncate{}), 32u);
  EXPECT_EQ(world_.Run(ScheduleSnapshots{"/d", {1, 32'768}}).code, Code::kUnfitSchedule);
  Do(AllowSnapshots{"/out"});
  Do(CreateSnapshot{"/out", "a"});
}

TEST_F(SnapshotTest, NameQuotaLimitsTheMetadataOfSnapshots) {
  world_.wall += 86'400'000;  // the schedule needs a previous interval
  Do(SetQuota{"/d", 1});
  const auto change_and_take = [&](int number) {
    const XAttr large{{XAttrNamespace::kUser, "a"}, std::string(16'000, 'a' + number % 2)};
    Do(SetXAttr{"/d", large, SetXAttr::kCreate | SetXAttr::kReplace});
    return world_.Run(CreateSnapshot{"/d", absl::StrCat(number)}).code;
  };
  int taken = 0;
  while (taken < 1000 && change_and_take(taken) == Code::kOk) ++taken;
  EXPECT_NEAR(taken, (2 << 20) / 16'000, 3);
  world_.Reopen();
  Do(ScheduleSnapshots{"/d", {.every_seconds = 86'400, .keep = 9}});
  EXPECT_EQ(change_and_take(taken), Code::kSnapshotsOverQuota);
  Do(RunSchedule{IdOf(world_, "/d")});
  EXPECT_GE(world_.ns().schedule_lag(WallMillis(world_.wall + 900'000)).overdue, 900u);
  for (int number = 0; number < 10; ++number) Drop(absl::StrCat(number));
  EXPECT_EQ(change_and_take(taken), Code::kOk);
}

TEST_F(SnapshotTest, RenamesBetweenSnapshotsAreLimitedUntilSomeAreDeleted) {
  world_.Make("/d/f");
  int rounds = 0;
  for (; rounds < 2000; ++rounds) {
    Take(absl::StrCat("in", rounds));
    if (world_.Run(Rename2{"/d/f", "/out/f"}).code != Code::kOk) break;
    Take(absl::StrCat("out", rounds));
    Do(Rename2{"/out/f", "/d/f"});
  }
  EXPECT_EQ(rounds, 1000);
  Do(Rename2{"/d/f", "/d/g"});
  Drop("out0");
  Do(Rename2{"/d/g", "/out/g"});
}

TEST_F(SnapshotTest, NoFloodPushesACallOutOfTheRetryCache) {
  Do(SetLimits{.retry_cache_bytes = 10'000});
  const std::string client(16, 'c');
  const Reply first = world_.Run(CreateSnapshot{"/d", "a"}, Superuser(), {client, 0});
  for (int call = 1; call <= 100; ++call)
    world_.Run(SetPermission{"/" + std::string(7000, 'x')}, User("mallory"), {client, call});
  EXPECT_EQ(world_.Run(CreateSnapshot{"/d", "a"}, Superuser(), {client, 0}), first);
  EXPECT_LT(world_.ns().retry_cache().bytes, 150'000u);
}

}  // namespace
}  // namespace jfs::ns
