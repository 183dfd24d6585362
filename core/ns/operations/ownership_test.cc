#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/knobs.h"
#include "core/base/random.h"
#include "core/kv/watched/watched_view.h"
#include "core/ns/api/codec.h"
#include "core/ns/rows/records.h"
#include "core/ns/tables/fault_table.h"
#include "core/ns/tables/hold_table.h"
#include "core/ns/testing/test_mirror.h"
#include "core/ns/testing/test_world.h"

// Volumes that are bound to namespaces, garbage collection, holds, and the faults of blocks.
namespace jfs::ns {
namespace {

constexpr uint64_t kSkip = uint64_t{5} << 40;
constexpr uint64_t kMinute = 60'000;

// A namespace whose files a client writes through the data server "s".
class Cluster : public TestWorld {
 public:
  using TestWorld::TestWorld;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  ~Cluster() { EXPECT_EQ(Findings(), ""); }

  template <typename Value>
  Value Get(const Query& query) const {
    return std::get<Value>(Ask(query).value);
  }
  Volume Bind(NamespaceId id = 1, char letter = 'v', const std::string& uri = "file:///a") {
    return std::get<Volume>(Run(OpenVolume{uri, std::string(16, letter), id}).value);
  }
  InodeId Open(const std::string& path) {
    Create create;
    create.path = path;
    create.client_name = "w";
    create.replication = 1;
    create.block_size = 1 << 20;
    return std::get<FileStatus>(Run(create).value).id;
  }
  Block Add(InodeId file, const std::optional<Block>& previous = std::nullopt) {
    return std::get<Block>(Run(AddBlock{"", "w", file, previous, 1, "s"}).value);
  }
  Object NewObject(uint64_t bytes = 5) {
    return {1, std::get<NewStamps>(Run(ReserveStamps{}).value).first, bytes, 7};
  }
  // Writes and closes a file. Returns the call that has stored its last block.
  StoreBlock Write(const std::string& path, uint64_t blocks = 1, const std::string& pending = "") {
    const InodeId file = Open(path);
    std::optional<Block> last;
    StoreBlock store;
    for (uint64_t i = 0; i < blocks; ++i) {
      last = Add(file, last);
      last->bytes = 5;
      store = {file, last->id, last->generation_stamp, NewObject(), pending};
      Run(store);
    }
    EXPECT_EQ(Run(Complete{path, "w", file, last}).value, Value(Truth{true}));
    return store;
  }
  void WriteAndDelete() {
    Write("/garbage");
    Run(Delete{"/garbage", false});
  }
  DeadObjects Dead(uint64_t delay = 0) const {
    return Get<DeadObjects>(ListDeadObjects{.dead_for_millis = delay});
  }
  BlockState Find(InodeId file, BlockId block) const {
    return Get<BlockState>(FindBlock{file, block});
  }
  void Mark(const StoreBlock& stored, BlockFault fault) {
    Run(MarkBlock{stored.file_id, stored.block, stored.object.stamp, fault});
  }
  std::string Counts() {
    const Namespace::FaultCounts counts = ns().block_faults();
    return std::to_string(counts.missing) + " " + std::to_string(counts.corrupt) + " " +
           std::to_string(counts.incomplete);
  }
  void Wait(uint64_t millis) {
    elapsed_millis = 10'000;
    for (uint64_t passed = 0; passed < millis; passed += 10'000) Run(Advance{});
    elapsed_millis = 0;
  }
  void Recover(const Cluster& lost) {
    TestMirror mirror;
    mirror.Take(lost);
    Random random(3);
    RecoverFrom(mirror, 1, &random, this);
  }
};

// Returns the servers that a reader has to ask for the length.
std::string WritersForReader(const Cluster& cluster) {
  return cluster.Ask(GetBlockLocations{"/f"}).server;
}

Block ReopenFile(Cluster* cluster) {
  return *std::get<AppendPoint>(cluster->Run(Append{"/f", "a", false, 0, "s"}).value).last_block;
}

TEST(IdleAppenderTest, ReadersNeedNoPipelineUntilItIsUpdated) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  cluster.Write("/f");
  const Block block = ReopenFile(&cluster);
  const auto renewed = std::get<Block>(cluster.Run(UpdateBlockForPipeline{block, "a"}).value);
  cluster.Reopen();
  EXPECT_EQ(WritersForReader(cluster), "");
  cluster.Run(UpdatePipeline{"a", block, renewed});
  EXPECT_EQ(WritersForReader(cluster), "s");
}

TEST(IdleAppenderTest, AnEarlierStreamOfTheHolderGetsNoStamp) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  StoreBlock stored = cluster.Write("/f");
  const Block fenced = ReopenFile(&cluster);
  ASSERT_EQ(cluster.Run(Complete{.path = "/f", .client_name = "a", .last = fenced}).code,
            Code::kOk);
  const Block current = ReopenFile(&cluster);
  EXPECT_EQ(cluster.Run(UpdateBlockForPipeline{fenced, "a"}).code, Code::kBlockOfOtherHolder);
  // A pipeline can end with a stamp that its writer does not use yet.
  stored.generation_stamp = stored.object.stamp =
      std::get<Block>(cluster.Run(UpdateBlockForPipeline{current, "a"}).value).generation_stamp;
  ASSERT_EQ(cluster.Run(stored).code, Code::kOk);
  cluster.Reopen();
  EXPECT_EQ(cluster.Run(UpdateBlockForPipeline{fenced, "a"}).code, Code::kBlockOfOtherHolder);
  EXPECT_EQ(cluster.Run(UpdateBlockForPipeline{current, "a"}).code, Code::kOk);
}

TEST(IdleAppenderTest, TheLengthOfAnEarlierStreamDoesNotKeepItFromClosing) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const InodeId file = cluster.Write("/f").file_id;
  ASSERT_EQ(cluster.Run(Truncate{"/f", 2, "t"}).value, Value(Truth{true}));
  Block block = ReopenFile(&cluster);
  ASSERT_EQ(cluster.Run(Fsync{"/f", "a", file, 5}).code, Code::kOk);
  block.bytes = 3;
  EXPECT_EQ(
      cluster.Run(StoreBlock{file, block.id, block.generation_stamp, cluster.NewObject(3)}).code,
      Code::kOk);
  EXPECT_EQ(cluster.Run(Complete{"/f", "a", file, block}).value, Value(Truth{true}));
}

TEST(IdleAppenderTest, ReadersAskThePipelineInSafeMode) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  cluster.Write("/f");
  ReopenFile(&cluster);
  cluster.Run(SetSafeMode{true});
  EXPECT_EQ(WritersForReader(cluster), "s");
}

TEST(IdleAppenderTest, ADataServerReportsThatItHasConnected) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const InodeId file = cluster.Write("/f").file_id;
  const Block block = ReopenFile(&cluster);
  EXPECT_EQ(cluster.Run(BeginAppend{file, block.id, block.generation_stamp - 1}).code,
            Code::kBlockNotWritten);
  EXPECT_TRUE(cluster.Find(file, block.id).awaits_appender);
  EXPECT_EQ(cluster.Run(BeginAppend{file, block.id, block.generation_stamp}).code, Code::kOk);
  EXPECT_EQ(WritersForReader(cluster), "s");
}

TEST(IdleAppenderTest, TheLastBlockIsFoundWithoutItsFile) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const StoreBlock stored = cluster.Write("/f");
  EXPECT_EQ(cluster.Find(0, stored.block).block.id, 0u);
  cluster.Run(Append{"/f", "a", /*new_block=*/true});
  EXPECT_EQ(cluster.Find(0, stored.block).block.bytes, 5u);
  cluster.Reopen();
  EXPECT_EQ(cluster.Find(0, stored.block).file_id, stored.file_id);
}

TEST(IdleAppenderTest, MayHaveGoneOnAfterTheMomentThatARecoveryHasLoaded) {
  Cluster lost{SetMirror{.on = true, .outbox_bytes = 10'000}};
  lost.Bind();
  lost.Write("/f");
  ReopenFile(&lost);
  Cluster cluster{TestWorld::Empty{}};
  cluster.Recover(lost);
  EXPECT_EQ(WritersForReader(cluster), "s");
}

PendingObjectId PendingIdOf(const StoreBlock& stored) {
  return {stored.block, stored.object.stamp};
}

TEST(PendingObjectTest, HasItsContentsUntilItsOwnClusterHearsOfTheUpload) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const StoreBlock stored = cluster.Write("/f", 1, "contents");
  const PendingObjectId id = PendingIdOf(stored);
  cluster.Run(ConfirmUploads{/*branch=*/kSkip, 1, {id}});
  cluster.Run(ConfirmUploads{0, /*lineage=*/2, {id}});
  cluster.Reopen();
  EXPECT_EQ(cluster.Get<PendingObject>(ReadPendingObject{id}), (PendingObject{1, "contents"}));
  EXPECT_EQ(cluster.Find(stored.file_id, stored.block).pending_from, 0u);
  EXPECT_EQ(cluster.Ask(ReadPendingObject{id}, {.user = "eve"}).code, Code::kSuperuserRequired);

  cluster.Run(ConfirmUploads{0, 1, {id, id}});
  EXPECT_EQ(cluster.Get<PendingObject>(ReadPendingObject{id}).contents, "");
  EXPECT_EQ(cluster.Find(stored.file_id, stored.block).pending_from, std::nullopt);
  EXPECT_EQ(cluster.ns().pending_objects().bytes(), 0u);
  EXPECT_TRUE(cluster.Dead().objects.empty());
}

TEST(PendingObjectTest, BecomesGarbageOnlyAfterItsUpload) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const StoreBlock stored = cluster.Write("/f", 1, "contents");
  cluster.Run(Delete{"/f", false});
  cluster.Reopen();
  EXPECT_EQ(cluster.Findings(), "");
  EXPECT_TRUE(cluster.Dead().objects.empty());
  EXPECT_EQ(cluster.Get<UsedObjects>(ListUsedObjects{}).objects.at(0).stamp, stored.object.stamp);
  EXPECT_TRUE(cluster.Find(stored.file_id, stored.block).pending_from.has_value());

  cluster.Run(ConfirmUploads{0, 1, {PendingIdOf(stored)}});
  EXPECT_EQ(cluster.Dead().objects.at(0).id.stamp, stored.object.stamp);
}

TEST(PendingObjectTest, IsRecoveredFromTheMirrorAndNeverMakesItStale) {
  Cluster lost{SetMirror{.on = true, .outbox_bytes = 10'000}};
  lost.Bind();
  const std::string contents(kMaxPendingObjectBytes, 'x');
  const StoreBlock kept = lost.Write("/kept", 1, contents);
  lost.Run(ConfirmUploads{0, 1, {PendingIdOf(lost.Write("/uploaded", 1, contents))}});
  const uint64_t outbox_bytes = lost.ns().mirror().outbox_bytes;
  lost.Reopen();
  EXPECT_EQ(lost.ns().mirror().outbox_bytes, outbox_bytes);
  EXPECT_EQ(lost.ns().mirror().record.state, MirrorState::kOn);
  EXPECT_EQ(lost.ns().object_backlog_bytes() / contents.size(), 5u);

  Cluster recovered{TestWorld::Empty{}};
  recovered.Recover(lost);
  EXPECT_EQ(recovered.ns().pending_objects().all().size(), 1u);
  EXPECT_EQ(recovered.Get<PendingObject>(ReadPendingObject{PendingIdOf(kept)}).contents, contents);
}

TEST(OwnershipTest, ANamespaceKeepsItsVolumeWhateverTheUri) {
  Cluster cluster{SetMirror{}};
  cluster.Run(CreateNamespace{"two"});
  cluster.Run(CreateNamespace{"three"});
  const Volume first = cluster.Bind();
  EXPECT_EQ(cluster.Bind(1, 'x', "file:///b"), first);
  EXPECT_EQ(cluster.Bind(2, 'v', "file:///a/"), first);
  EXPECT_EQ(cluster.Bind(3, 'x').number, 2u) << "the id tells volumes apart, not the URI";
  EXPECT_EQ(cluster.Run(OpenVolume{first.uri, first.id, 4}).code, Code::kNoSuchNamespace);
  EXPECT_EQ(cluster.Run(MoveVolume{3, "s3://b"}).code, Code::kUnfitVolume);
  EXPECT_EQ(cluster.Run(MoveVolume{1, "s3://b"}, User("u")).code, Code::kSuperuserRequired);
  cluster.Run(MoveVolume{1, "s3://b"});
  cluster.Run(RenameNamespace{"two", "second"});
  cluster.Reopen();
  Reply reply;
  ASSERT_TRUE(cluster.ns().Read(cluster.store(), {9, Superuser(), ListVolumes{}}, &reply).ok());
  const VolumeList expected{
      {{1, first.id, "s3://b", {1, 2}}, {2, std::string(16, 'x'), first.uri, {3}}},
      {{"test", 1}, {"second", 2}, {"two", 2}, {"three", 3}}};
  EXPECT_EQ(std::get<VolumeList>(reply.value).volumes, expected.volumes);
  EXPECT_EQ(std::get<VolumeList>(reply.value).names, expected.names);
}

TEST(OwnershipTest, ARestoreBeginsABranch) {
  Cluster cluster{SetMirror{true}};
  cluster.Run(CreateNamespace{"two"});
  cluster.Bind();
  const uint64_t sequence = cluster.ns().position().sequence();
  EXPECT_EQ(cluster.Run(BeginLineage{kSkip}).position, Position::Of(2, sequence + 1));
  cluster.Bind(2, 'x');
  cluster.Reopen();
  const std::vector<VolumeInfo> volumes = cluster.ns().volumes();
  EXPECT_EQ(volumes.at(0).branch, kSkip);
  EXPECT_EQ(volumes.at(0).origin, 0u);
  EXPECT_EQ(volumes.at(1).origin, kSkip);
}

TEST(OwnershipTest, AWriterFromAfterTheLoadedMomentIsRefused) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const InodeId file = cluster.Open("/f");
  const Block block = cluster.Add(file);
  cluster.Run(BeginLineage{kSkip});
  Block later = block;
  later.generation_stamp += 2;
  EXPECT_EQ(cluster.Run(UpdateBlockForPipeline{later, "w"}).code, Code::kBlockNotWritable);
  const auto store = [&](const Block& written) {
    return cluster.Run(StoreBlock{file, written.id, written.generation_stamp, cluster.NewObject()})
        .code;
  };
  EXPECT_EQ(store(later), Code::kBlockNotWritten);
  EXPECT_EQ(store(block), Code::kOk);
}

TEST(OwnershipTest, TheFirstBindingNoticesAnEarlierRestore) {
  Cluster cluster{SetMirror{true}};
  cluster.Bind(0);
  cluster.WriteAndDelete();
  cluster.Run(BeginLineage{kSkip});
  cluster.Run(ReserveStamps{7});
  cluster.Bind();
  EXPECT_EQ(cluster.ns().volumes().at(0).branch, kSkip + 7);
  EXPECT_EQ(cluster.ns().volumes().at(0).origin, 0u);
  EXPECT_EQ(cluster.Dead().objects.size(), 1u) << "the mirror is that of the earlier cluster";
}

TEST(OwnershipTest, OnlyAWitnessTrimsTheStampGaps) {
  Cluster cluster;
  for (int election = 0; election < 40; ++election) {
    cluster.Run(ReserveStamps{ReserveStamps::kLeastGap});
    cluster.Run(ReserveStamps{1000});
  }
  const std::vector<StampGap> all = cluster.ns().authority().gaps;
  ASSERT_EQ(all.size(), 40u);
  cluster.Run(ReserveStamps{ReserveStamps::kConfirmGaps});
  EXPECT_EQ(cluster.ns().authority().gaps, std::vector(all.begin() + 8, all.end()));
}

TEST(OwnershipTest, ARecoveryKeepsBranchHoldsAndFaults) {
  Cluster lost{SetMirror{true}};
  // So many stamps give a branch, and leave the whole history in the outbox.
  for (int i = 0; i < 1 << 12; ++i) lost.Run(ReserveStamps{1 << 20});
  lost.Bind();
  const uint64_t branch = lost.ns().volumes().at(0).branch;
  ASSERT_EQ(branch, uint64_t{1} << 32);
  lost.Mark(lost.Write("/f"), BlockFault::kCorrupt);
  lost.WriteAndDelete();
  lost.Run(HoldObjects{1, 0, kMinute});
  Cluster next{TestWorld::Empty()};
  next.Recover(lost);
  EXPECT_EQ(next.ns().volumes(), lost.ns().volumes());
  EXPECT_EQ(next.NewObject().stamp, (uint64_t{1} << kLineageShift) + branch + 1001);
  EXPECT_EQ(next.Counts(), "0 1 0");
  EXPECT_EQ(next.Dead().held, 1u);
}

TEST(OwnershipTest, DataServersCanReadBeforeTheClaim) {
  Cluster lost{SetMirror{true}};
  lost.Bind();
  const StoreBlock stored = lost.Write("/f");
  TestMirror mirror;
  mirror.Take(lost);
  Cluster next{TestWorld::Empty()};
  next.Run(mirror.Source(1));
  next.Run(AllOf(mirror));
  next.Run(FinishRecovery{.ok = true});
  EXPECT_EQ(next.Get<VolumeList>(ListVolumes{}).volumes, lost.ns().volumes());
  EXPECT_EQ(next.Find(stored.file_id, stored.block).block.object, stored.object);
}

TEST(OwnershipTest, AnAppendMakesEarlierReplicasStale) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  for (const uint64_t blocks : {uint64_t{1}, kInlineBlocks + 1}) {
    const std::string path = "/" + std::to_string(blocks);
    const StoreBlock stored = cluster.Write(path, blocks);
    const Reply reply = cluster.Run(Append{path, "w", false, 0, "s"});
    Block last = *std::get<AppendPoint>(reply.value).last_block;
    EXPECT_GT(last.generation_stamp, stored.generation_stamp);
    EXPECT_EQ(cluster.Run(stored).code, Code::kBlockNotWritten);
    last.object = stored.object;
    BlockState reopened{stored.file_id, 1, last, true, false, "s"};
    reopened.awaits_appender = true;
    EXPECT_EQ(cluster.Find(stored.file_id, last.id), reopened);
    EXPECT_EQ(cluster.Run(Complete{path, "w", stored.file_id, last}).value, Value(Truth{true}));
  }
  EXPECT_TRUE(cluster.Dead().objects.empty());
}

TEST(GarbageTest, TheObjectOfARefusedBlockIsGarbage) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const InodeId file = cluster.Open("/f");
  const Block block = cluster.Add(file);
  cluster.Run(Delete{"/f", false});
  const Object earlier = cluster.NewObject();
  const Object object = cluster.NewObject();
  const Position before = cluster.ns().position();
  const Reply refused = cluster.Run(StoreBlock{file, block.id, block.generation_stamp, object});
  EXPECT_EQ(refused.code, Code::kBlockNotWritten);
  EXPECT_GT(refused.position, before);
  EXPECT_EQ(cluster.Dead().objects.at(0).id.stamp, object.stamp);
  cluster.Run(EndBlockRecovery{file, block.id, cluster.NewObject()});
  EXPECT_EQ(cluster.Dead().objects.size(), 2u);

  cluster.Run(EndBlockRecovery{file, block.id, {1, object.stamp + 100, 5, 7}});
  cluster.Run(BeginLineage{kSkip});
  cluster.Run(EndBlockRecovery{file, block.id, earlier});
  EXPECT_EQ(cluster.Dead().objects.size(), 2u) << "this cluster has not handed out these stamps";
}

TEST(GarbageTest, ARepeatedCallDoesNotBuryAnObjectInUse) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  const StoreBlock kept = cluster.Write("/kept");
  const StoreBlock moved = cluster.Write("/moved");
  cluster.Run(Concat{"/kept", {"/moved"}});
  EXPECT_EQ(cluster.Run(kept).code, Code::kBlockNotWritten);
  cluster.Reopen();
  EXPECT_EQ(cluster.Run(moved).code, Code::kBlockNotWritten);
  EXPECT_TRUE(cluster.Dead().objects.empty());

  const StoreBlock deleted = cluster.Write("/d/f");
  cluster.Run(Delete{"/d", true});
  cluster.Run(deleted);
  cluster.FinishAllDeletes(10);
  EXPECT_EQ(cluster.Dead().objects.size(), 1u);
}

TEST(GarbageTest, SpaceComesBackWithoutAMirrorOfItsOwn) {
  for (const bool mirror : {false, true}) {
    for (const Operation& change : std::vector<Operation>{DisableMirror{}, BeginLineage{kSkip}}) {
      Cluster cluster{SetMirror{mirror}};
      cluster.Bind();
      cluster.WriteAndDelete();
      cluster.Run(change);
      cluster.WriteAndDelete();
      cluster.Reopen();
      EXPECT_EQ(cluster.Dead().objects.size(), 2u);
      EXPECT_EQ(cluster.Get<UsedObjects>(ListUsedObjects{}).alone.packed, UINT64_MAX);
    }
  }
}

TEST(GarbageTest, AMirrorThatIsBehindKeepsItsObjects) {
  Cluster cluster{SetMirror{true, 100}};
  cluster.Bind();
  cluster.WriteAndDelete();
  ASSERT_EQ(cluster.ns().mirror().record.state, MirrorState::kStale);
  EXPECT_TRUE(cluster.Dead().objects.empty());
  cluster.Run(BeginLineage{kSkip});
  EXPECT_EQ(cluster.Dead().objects.size(), 1u);
  const uint64_t begins = cluster.Run(BeginBackfill{}).position.sequence();
  EXPECT_TRUE(cluster.Dead().objects.empty());
  cluster.Run(FinishBackfill{begins});
  EXPECT_EQ(cluster.Dead().objects.size(), 1u);
}

TEST(GarbageTest, NothingIsDeletedInSafeMode) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  cluster.WriteAndDelete();
  cluster.Run(SetSafeMode{true});
  EXPECT_TRUE(cluster.Dead().objects.empty());
  EXPECT_EQ(cluster.Get<UsedObjects>(ListUsedObjects{}).alone.packed, 0u);
  EXPECT_EQ(cluster.Run(HoldObjects{1, 0, 0}).code, Code::kOk);
  cluster.Run(SetSafeMode{false});
  EXPECT_EQ(cluster.Dead().objects.size(), 1u);
}

TEST(GarbageTest, TheDelayHoldsAcrossARescue) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  cluster.Wait(2 * kMinute);
  cluster.WriteAndDelete();
  cluster.Run(BeginLineage{kSkip});
  cluster.Reopen();
  EXPECT_TRUE(cluster.Dead(kMinute).waits);
  EXPECT_TRUE(cluster.Dead(kMinute).objects.empty());
  cluster.Wait(kMinute);
  EXPECT_EQ(cluster.Dead(kMinute).objects.size(), 1u);
}

TEST(GarbageTest, AnEmptyReportKeepsLogTimeGoing) {
  for (const bool whole : {false, true}) {
    Cluster cluster{SetMirror{.on = whole, .whole = whole}};
    ASSERT_FALSE(cluster.ns().anything_can_expire());
    cluster.Run(ForgetObjects{}, Superuser(), {"server", 1});
    EXPECT_TRUE(cluster.ns().anything_can_expire());
  }
}

TEST(HoldTest, CoversWhatExistsAndDiesLater) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  cluster.WriteAndDelete();
  cluster.Write("/held");
  cluster.Run(HoldObjects{1, cluster.ns().position().packed, kMinute});
  cluster.Run(Delete{"/held", false});
  cluster.WriteAndDelete();
  cluster.Reopen();
  const DeadObjects first = cluster.Get<DeadObjects>(ListDeadObjects{2, 0});
  EXPECT_EQ(first.objects.size(), 1u);
  EXPECT_EQ(first.held, 1u);
  EXPECT_TRUE(first.more);
  const DeadObjects second = cluster.Get<DeadObjects>(ListDeadObjects{2, 0, first.last});
  EXPECT_EQ(second.objects.size(), 1u);
  EXPECT_EQ(second.held, 0u);
  EXPECT_FALSE(second.more);

  EXPECT_TRUE(cluster.ns().anything_can_expire()) << "an idle cluster must notice the end";
  cluster.elapsed_millis = kMinute / 6;
  for (int entry = 0; entry < 6; ++entry) cluster.Run(Advance{});
  EXPECT_FALSE(cluster.ns().anything_can_expire());
  EXPECT_EQ(cluster.Dead().objects.size(), 3u);
  EXPECT_NE(cluster.Dead().holds, first.holds);
  cluster.Run(HoldObjects{2, 0, UINT64_MAX});
  EXPECT_EQ(cluster.Dead().held, 3u);
  cluster.Run(HoldObjects{2, 0, 0});
  EXPECT_EQ(cluster.Dead().held, 0u);
}

TEST(HoldTest, OneFromBeforeTheUpgradeOutlastsAStepOfTheClock) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  cluster.WriteAndDelete();
  cluster.Run(HoldObjects{1, 0, kMinute});
  // Release 0.3.0 wrote only the wall time of its end.
  HoldRecord hold;
  ASSERT_TRUE(DecodeRecord(cluster.store().contents().at(HoldKey(1)), &hold));
  hold.millis = hold.log_time_millis = hold.lineage = 0;
  cluster.ReplaceRow(HoldKey(1), EncodeRecord(hold));
  cluster.Reopen();
  cluster.Run(SetSettings{{{kAuthorSetting, 1}}});
  cluster.wall += 2 * kMinute;
  cluster.Run(Advance{});
  cluster.Reopen();
  EXPECT_EQ(cluster.Dead().held, 1u);
}

TEST(HoldTest, TheOldestAreMerged) {
  Cluster cluster{SetMirror{true}};
  cluster.Bind();
  cluster.WriteAndDelete();
  const Position now = cluster.ns().position();
  cluster.Run(MirrorProgress{now.sequence()});
  cluster.Run(HoldObjects{1, 0, kMinute});
  for (uint64_t id = 2; id < LimitOf(Knob::kHolds) + 5; ++id) {
    cluster.Run(HoldObjects{id, now.packed, kMinute});
  }
  cluster.Run(HoldObjects{2, 0, 0});
  EXPECT_EQ(cluster.Dead().held, 1u);
}

TEST(FaultTest, AFaultLastsAsLongAsItsObject) {
  Cluster cluster{SetMirror{true}};
  cluster.Bind();
  const StoreBlock a = cluster.Write("/d/a", kInlineBlocks + 1);
  const StoreBlock b = cluster.Write("/d/b");
  cluster.Run(MarkBlock{a.file_id, a.block, a.object.stamp + 1, BlockFault::kMissing});
  EXPECT_EQ(cluster.Counts(), "0 0 0");
  cluster.Mark(a, BlockFault::kMissing);
  cluster.Mark(b, BlockFault::kMissing);
  cluster.Mark(b, BlockFault::kCorrupt);
  cluster.Run(Concat{"/d/a", {"/d/b"}});
  cluster.Reopen();
  EXPECT_EQ(cluster.Counts(), "1 1 0");
  const BlockFaults first = cluster.Get<BlockFaults>(ListBlockFaults{0, 1});
  Block lost = first.blocks.at(0).block;
  lost.object.lost = true;
  EXPECT_EQ(lost, cluster.Find(a.file_id, a.block).block);
  const Block moved{b.block, b.generation_stamp, 5, b.object};
  EXPECT_EQ(cluster.Get<BlockFaults>(ListBlockFaults{first.next, 1}),
            (BlockFaults{{{1, a.file_id, "/d/a", moved, BlockFault::kCorrupt, b.object.stamp}}}));
  cluster.Mark(a, BlockFault::kNone);
  EXPECT_EQ(cluster.Counts(), "0 1 0");
  cluster.Run(Delete{"/d", true});
  EXPECT_TRUE(cluster.Get<BlockFaults>(ListBlockFaults{}).blocks.empty());
  EXPECT_EQ(cluster.Find(a.file_id, a.block), BlockState{a.file_id});
  cluster.FinishAllDeletes(3);
  EXPECT_EQ(cluster.Counts(), "0 0 0");
}

TEST(FaultTest, AForcedRecoveryIsRememberedForThirtyDays) {
  Cluster cluster{SetMirror{true}};
  cluster.Bind();
  const InodeId file = cluster.Open("/f");
  const Block block = cluster.Add(file);
  for (const uint64_t bytes : {5u, 9u}) {
    cluster.Run(RecoverLease{"/f", "r"});
    cluster.Run(EndBlockRecovery{file, block.id, cluster.NewObject(bytes), "", 0, true});
    cluster.Run(Append{"/f", "w", false, 0, "s"});
  }
  const uint64_t stamp = cluster.Find(file, block.id).block.generation_stamp - 1;
  EXPECT_EQ(cluster.Counts(), "0 0 1");
  cluster.Run(Delete{"/f", false});
  cluster.Reopen();
  EXPECT_EQ(cluster.Find(file, block.id),
            (BlockState{.file_id = file, .forced_stamp = stamp, .forced_bytes = 5}));
  cluster.wall += FaultTable::kIncompleteMillis;
  cluster.Run(Advance{});
  cluster.Make("/d/");
  EXPECT_EQ(cluster.Counts(), "0 0 1") << "the clock may be wrong";
}

TEST(FaultTest, AForcedRecoveryExpiresOnceBothClocksHaveRunOn) {
  constexpr uint64_t kKept = FaultTable::kIncompleteMillis;
  const auto remains = [](uint64_t logged, uint64_t wall, uint64_t log_time, uint16_t lineage = 1) {
    FaultTable table;
    table.Restore({1, 1, {.fault = BlockFault::kIncomplete, .log_time_millis = logged}});
    CountersRecord now;
    now.lineage = lineage;
    now.wall = WallMillis(wall);
    now.log_time_millis = log_time;
    kv::WriteBatch batch;
    uint64_t hash = 0;
    RowWriter rows(&batch, &hash, nullptr);
    table.RemoveExpired(now, &rows);
    return table.incomplete() > 0;
  };
  EXPECT_FALSE(remains(5, kKept, kKept + 5));
  EXPECT_TRUE(remains(5, kKept, kKept + 4));
  EXPECT_TRUE(remains(5, kKept - 1, kKept + 5));
  EXPECT_FALSE(remains(9 * kKept, kKept, kKept, /*lineage=*/2));
  EXPECT_FALSE(remains(/*logged=*/0, kKept, 0)) << "a row of 0.4.0";
}

TEST(FaultTest, RecoveriesAreListedInPagesAndMayRemoveTheirBlock) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  for (const char* path : {"/d/deleted", "/f"}) {
    cluster.Add(cluster.Open(path));
    cluster.Run(RecoverLease{path, "r"});
  }
  cluster.Run(Delete{"/d", true});
  const auto first = cluster.Get<BlockRecoveries>(ListBlockRecoveries{0, 1});
  EXPECT_TRUE(first.blocks.empty());
  const auto second = cluster.Get<BlockRecoveries>(ListBlockRecoveries{first.next, 1});
  EXPECT_EQ(second.next, 0u);
  const BlockState state = second.blocks.at(0);
  cluster.Run(EndBlockRecovery{state.file_id, state.block.id, {}, "", 0, true});
  auto listed = cluster.Get<BlockFaults>(ListBlockFaults{});
  listed.blocks.at(0).stamp = 0;  // it names no extent here
  EXPECT_EQ(listed,
            (BlockFaults{{{1, state.file_id, "/f", {state.block.id}, BlockFault::kIncomplete}}}));
}

TEST(OpenBlockTest, APipelineIsFoundWithoutReadingOtherFiles) {
  Cluster cluster{SetMirror{}};
  cluster.Bind();
  for (int i = 0; i < 200; ++i) cluster.Add(cluster.Open("/" + std::to_string(i)));
  const StoreBlock stored = cluster.Write("/f", kInlineBlocks + 1);
  const uint64_t stamp = ReopenFile(&cluster).generation_stamp;
  const auto check = [&](BlockId block, Code code) {
    CommandBatch batch;
    batch.commands.push_back({1, Superuser(), {}, UpdateBlockForPipeline{{block, stamp}, "a"}});
    const kv::WatchedView view(&cluster.store());
    kv::WriteBatch rows;
    std::vector<Reply> replies;
    ASSERT_TRUE(
        cluster.ns().Apply(view, ++cluster.index, EncodeCommandBatch(batch), &rows, &replies).ok());
    ASSERT_TRUE(cluster.store().Write(rows).ok());
    EXPECT_EQ(replies.at(0).code, code);
    EXPECT_LE(view.reads(), 4u);
  };
  check(stored.block, Code::kOk);
  check(stored.block - 1, Code::kBlockNotFound);
  cluster.Reopen();
  cluster.Run(Advance{});  // the first entry reads the oldest rows of the event log
  check(stored.block, Code::kOk);
}

}  // namespace
}  // namespace jfs::ns
