#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/random.h"
#include "core/ns/api/error_text.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/testing/test_mirror.h"
#include "core/ns/testing/test_world.h"

// The contents of files: blocks that data servers store, and objects that nothing needs any more.
namespace jfs::ns {
namespace {

constexpr uint64_t kBlockSize = 1 << 20;
constexpr uint64_t kTenMinutes = 10 * 60 * 1000;
const std::string kVolumeId(16, 'v');

std::string Outcome(const Reply& reply) {
  if (reply.code != Code::kOk) return TextOf(reply.code, reply.arguments).message;
  if (const auto* truth = std::get_if<Truth>(&reply.value)) return truth->value ? "true" : "false";
  return "done";
}

// A namespace with a volume that is not bound, as earlier builds have left it, and a client that
// writes through the data server "s". ownership_test.cc has the rules for bound volumes.
class ContentsTest : public testing::Test {
 protected:
  ContentsTest() : ContentsTest(SetMirror{}) {}
  explicit ContentsTest(SetMirror mirror) : world_(mirror) {
    volume_ = std::get<Volume>(world_.Run(OpenVolume{"file:///store", kVolumeId}).value).number;
  }
  void TearDown() override { EXPECT_EQ(world_.Findings(), ""); }

  InodeId Open(const std::string& path) {
    Create create;
    create.path = path;
    create.client_name = "w";
    create.replication = 1;
    create.block_size = kBlockSize;
    return std::get<FileStatus>(world_.Run(create).value).id;
  }
  Reply AddBlockAfter(InodeId file, const std::optional<Block>& previous) {
    return world_.Run(AddBlock{"", "w", file, previous, 1, "s"});
  }
  Object NewObject(uint64_t bytes) {
    const Reply reply = world_.Run(ReserveStamps{});
    const uint64_t stamp = std::get<NewStamps>(reply.value).first;
    stamps_.insert(stamp);
    return {volume_, stamp, bytes, 7};
  }
  // Stores `bytes` of the block, and returns it with that length.
  Block Store(InodeId file, Block block, uint64_t bytes) {
    const Object object = NewObject(bytes);
    EXPECT_EQ(Outcome(world_.Run(StoreBlock{file, block.id, block.generation_stamp, object})),
              "done");
    block.bytes = bytes;
    return block;
  }
  // Writes a file with blocks of these lengths.
  InodeId Write(const std::string& path, const std::vector<uint64_t>& lengths) {
    const InodeId file = Open(path);
    std::optional<Block> last;
    for (const uint64_t bytes : lengths) {
      last = Store(file, std::get<Block>(AddBlockAfter(file, last).value), bytes);
    }
    EXPECT_EQ(Outcome(world_.Run(Complete{path, "w", file, last})), "true");
    return file;
  }
  std::vector<Block> BlocksOf(const std::string& path) {
    return std::get<BlockLocations>(world_.Ask(GetBlockLocations{path}).value).blocks;
  }
  std::vector<DeadObjects::One> Dead() {
    return std::get<DeadObjects>(world_.Ask(ListDeadObjects{}).value).objects;
  }
  std::vector<BlockState> Waiting() {
    return std::get<BlockRecoveries>(world_.Ask(ListBlockRecoveries{}).value).blocks;
  }
  // Lets log time pass. An entry counts for at most 10 s.
  void Wait(uint64_t millis) {
    world_.elapsed_millis = 10'000;
    for (uint64_t passed = 0; passed < millis; passed += 10'000) world_.Run(Advance{});
    world_.elapsed_millis = 0;
  }

  TestWorld world_;
  uint32_t volume_ = 0;
  std::multiset<uint64_t> stamps_;  // of all objects
};

TEST_F(ContentsTest, ABlockMustBeStoredBeforeTheWriterGoesOn) {
  const InodeId file = Open("/f");
  const Reply added = AddBlockAfter(file, std::nullopt);
  EXPECT_EQ(added.server, "s");
  Block block = std::get<Block>(added.value);
  block.bytes = 10;
  EXPECT_EQ(Outcome(AddBlockAfter(file, block)), "Not replicated yet: /f");
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, block})), "false");
  Store(file, block, 10);
  block.bytes = 11;
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, block})), "false") << "only 10 are there";
  block.bytes = 10;
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, block})), "true");
  ASSERT_EQ(BlocksOf("/f").size(), 1u);
  EXPECT_EQ(BlocksOf("/f")[0].object.bytes, 10u);
}

TEST_F(ContentsTest, OnlyTheWriterOfABlockCanStoreIt) {
  const InodeId file = Open("/f");
  const Block block = std::get<Block>(AddBlockAfter(file, std::nullopt).value);
  const auto store = [&](InodeId id, BlockId which, uint64_t stamp, const Object& object) {
    return Outcome(world_.Run(StoreBlock{id, which, stamp, object}));
  };
  const std::string gone = " is not being written any more, so nothing more is stored for it.";
  const Object object = NewObject(5);
  EXPECT_EQ(store(file, block.id, block.generation_stamp - 1, object),
            "Block " + std::to_string(block.id) + " of file " + std::to_string(file) + gone);
  EXPECT_EQ(store(file, 1, block.generation_stamp, object),
            "Block 1 of file " + std::to_string(file) + gone);
  EXPECT_EQ(store(1, 1, 1, object), "Block 1 of file 1" + gone);
  Object elsewhere = object;
  elsewhere.volume = 8;
  EXPECT_EQ(store(file, block.id, block.generation_stamp, elsewhere),
            "This is no volume of a block store: number 8");
  Object unborn = object;
  unborn.stamp += 1000;
  EXPECT_EQ(store(file, block.id, block.generation_stamp, unborn),
            "This is no volume of a block store: stamp " + std::to_string(unborn.stamp));
  EXPECT_EQ(Outcome(world_.Run(StoreBlock{file, block.id, block.generation_stamp, object},
                               User("alice"))),
            "Access denied for user alice. Superuser privilege is required for operation storage");
  EXPECT_EQ(store(file, block.id, block.generation_stamp, object), "done");
}

TEST_F(ContentsTest, AVolumeIsOpenedOnce) {
  const Reply again = world_.Run(OpenVolume{"file:///store", std::string(16, 'x')});
  EXPECT_EQ(std::get<Volume>(again.value), (Volume{volume_, kVolumeId, "file:///store"}));
  const Reply other = world_.Run(OpenVolume{"s3://other", std::string(16, 'x')});
  EXPECT_EQ(std::get<Volume>(other.value).number, volume_ + 1);
  EXPECT_EQ(world_.Run(OpenVolume{"s3://short", "id"}).code, Code::kUnfitVolume);
  world_.Reopen();
  EXPECT_EQ(world_.ns().volumes().size(), 2u);
}

TEST_F(ContentsTest, StampsAreNeverGivenOutTwice) {
  const auto first = std::get<NewStamps>(world_.Run(ReserveStamps{100}).value);
  EXPECT_EQ(first.count, 100u);
  world_.Reopen();
  EXPECT_EQ(std::get<NewStamps>(world_.Run(ReserveStamps{1}).value).first, first.first + 100);
}

TEST_F(ContentsTest, ATruncationOnlyChangesTheLength) {
  Write("/f", {kBlockSize, 100});
  const uint64_t stamp = BlocksOf("/f")[1].generation_stamp;
  EXPECT_EQ(Outcome(world_.Run(Truncate{"/f", kBlockSize + 30, "w"})), "true");
  ASSERT_EQ(BlocksOf("/f").size(), 2u);
  EXPECT_GT(BlocksOf("/f")[1].generation_stamp, stamp) << "data servers must notice";
  EXPECT_EQ(BlocksOf("/f")[1].bytes, 30u);
  EXPECT_EQ(BlocksOf("/f")[1].object.bytes, 100u);
  Wait(kTenMinutes);
  EXPECT_TRUE(Dead().empty());
  EXPECT_EQ(Outcome(world_.Run(Truncate{"/f", kBlockSize, "w"})), "true");
  Wait(kTenMinutes);
  EXPECT_EQ(Dead().size(), 1u);
}

TEST_F(ContentsTest, ATruncationRemovesEmptyBlocksAtTheNewEnd) {
  const InodeId file = Open("/empty");
  const Block empty = std::get<Block>(AddBlockAfter(file, std::nullopt).value);
  world_.Run(StoreBlock{file, empty.id, empty.generation_stamp, {}});
  ASSERT_EQ(Outcome(world_.Run(Complete{"/empty", "w", file, empty})), "true");
  Write("/f", {100});
  Write("/g", {50});
  ASSERT_EQ(Outcome(world_.Run(Concat{"/empty", {"/g"}})), "done");
  ASSERT_EQ(Outcome(world_.Run(Concat{"/f", {"/empty"}})), "done");
  EXPECT_EQ(Outcome(world_.Run(Truncate{"/f", 100, "w"})), "true");
  EXPECT_EQ(std::get<AppendPoint>(world_.Run(Append{"/f", "w"}).value).last_block->bytes, 100u);
}

TEST_F(ContentsTest, BytesBehindACutAreNotStored) {
  const InodeId file = Write("/f", {100});
  const auto append = [&] {
    world_.Run(Truncate{"/f", 30, "w"});
    const Reply reply = world_.Run(Append{"/f", "w", false, 0, "s"});
    return *std::get<AppendPoint>(reply.value).last_block;
  };
  Block last = append();
  last.bytes = 80;
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, last})), "false") << "old bytes";
  last = Store(file, last, 80);
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, last})), "true");

  // The writer says how long the block is, and dies. No data server has it any more.
  last = append();
  world_.Run(Fsync{"/f", "w", file, 70});
  const Reply located = world_.Ask(GetBlockLocations{"/f"});
  EXPECT_EQ(std::get<BlockLocations>(located.value).last_block->bytes, 30u);
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "x"})), "false");
  const Reply recoveries = world_.Ask(ListBlockRecoveries{});
  ASSERT_EQ(std::get<BlockRecoveries>(recoveries.value).blocks.size(), 1u);
  EXPECT_EQ(std::get<BlockRecoveries>(recoveries.value).blocks[0].block.bytes, 30u);
  EXPECT_EQ(Outcome(world_.Run(EndBlockRecovery{file, last.id, {}, "s"})), "true");
  EXPECT_EQ(BlocksOf("/f")[0].bytes, 30u);
}

TEST_F(ContentsTest, AWriterWithoutADataServerCannotBringCutBytesBack) {
  const InodeId file = Write("/f", {100});
  world_.Run(Truncate{"/f", 30, "w"});
  ASSERT_EQ(world_.Run(Append{"/f", "w"}).code, Code::kOk);
  ASSERT_EQ(world_.Run(Fsync{"/f", "w", file, 70}).code, Code::kOk);
  const Reply located = world_.Ask(GetBlockLocations{"/f"});
  EXPECT_EQ(std::get<BlockLocations>(located.value).last_block->bytes, 30u);
}

TEST_F(ContentsTest, TheWriterOfAStoredBlockCanAskForIt) {
  const InodeId file = Open("/f");
  Block block = Store(file, std::get<Block>(AddBlockAfter(file, std::nullopt).value), 100);
  // The data server has died before it answered the client.
  const Reply reply = world_.Run(UpdateBlockForPipeline{block, "w"});
  EXPECT_EQ(reply.file_id, file) << "the block token names it";
  const Block next = std::get<Block>(reply.value);
  EXPECT_EQ(Outcome(world_.Run(UpdatePipeline{"w", block, next, "t"})), "done");
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, next})), "true");
}

TEST_F(ContentsTest, ALateObjectDoesNotHideTheNextWriter) {
  const InodeId file = Write("/f", {100});
  Block last =
      *std::get<AppendPoint>(world_.Run(Append{"/f", "w", false, 0, "s"}).value).last_block;
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, last})), "true");
  world_.Run(Append{"/f", "x", false, 0, "t"});
  Store(file, last, 100);  // for the first writer
  Block next = std::get<Block>(world_.Run(UpdateBlockForPipeline{last, "x"}).value);
  EXPECT_EQ(Outcome(world_.Run(UpdatePipeline{"x", last, next, "t"})), "done");
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "y"})), "false") << "server t can have more";
}

TEST_F(ContentsTest, AnAppendCannotShortenTheObject) {
  const InodeId file = Write("/f", {100});
  const Object before = BlocksOf("/f")[0].object;
  const Block last =
      *std::get<AppendPoint>(world_.Run(Append{"/f", "w", false, 0, "s"}).value).last_block;
  for (const Object& object : {Object{}, NewObject(99)}) {
    EXPECT_EQ(world_.Run(StoreBlock{file, last.id, last.generation_stamp, object}).code,
              Code::kBlockNotWritten);
  }
  EXPECT_EQ(BlocksOf("/f")[0].object, before);
}

TEST_F(ContentsTest, AnAppendReplacesTheObject) {
  const InodeId file = Write("/f", {100});
  const Object before = BlocksOf("/f")[0].object;
  const Reply reply = world_.Run(Append{"/f", "w", false, 0, "s"});
  EXPECT_EQ(reply.server, "s");
  EXPECT_NE(reply.file_id, 0u);
  const Block last = *std::get<AppendPoint>(reply.value).last_block;
  const Block longer = Store(file, last, 150);
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, longer})), "true");
  Wait(kTenMinutes);
  ASSERT_EQ(Dead().size(), 1u);
  EXPECT_EQ(Dead()[0].id.stamp, before.stamp);
  EXPECT_EQ(Dead()[0].object.bytes, 100u);
  EXPECT_EQ(BlocksOf("/f")[0].object.bytes, 150u);
}

TEST_F(ContentsTest, AnAppendOfNothingNeedsNoObject) {
  const InodeId file = Write("/f", {100});
  // The writer closes the file, and its connection breaks. So no data server reports the block.
  const Reply reply = world_.Run(Append{"/f", "w", false, 0, "s"});
  Block last = *std::get<AppendPoint>(reply.value).last_block;
  last.bytes = 101;
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, last})), "false");
  last.bytes = 100;
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, last})), "true");
  EXPECT_EQ(BlocksOf("/f")[0].object.bytes, 100u);
}

TEST_F(ContentsTest, ObjectsDieWithTheirFiles) {
  const std::vector<uint64_t> ten(10, kBlockSize);  // more than fit into the entry
  world_.Make("/d/ /d/e/");
  Write("/d/e/f", ten);
  Write("/g", ten);
  Write("/h", {5});
  Write("/i", {6});
  world_.Run(Concat{"/h", {"/i"}});
  world_.Run(Delete{"/g", false});
  world_.Run(Delete{"/d", true});
  world_.FinishAllDeletes(3);
  Wait(kTenMinutes);
  EXPECT_EQ(Dead().size(), 20u);
  world_.Run(Delete{"/h", false});
  Wait(kTenMinutes);
  const std::vector<DeadObjects::One> dead = Dead();
  ASSERT_EQ(dead.size(), 22u);

  ForgetObjects forget;
  for (size_t i = 0; i < 21; ++i) forget.objects.push_back(dead[i].id);
  world_.Run(forget);
  world_.Run(forget);
  world_.Reopen();
  ASSERT_EQ(Dead().size(), 1u);
  EXPECT_EQ(Dead()[0].id, dead[21].id);
}

// Returns the stamps on all pages, and 0 for each block that is being written.
std::multiset<uint64_t> UsedStamps(const TestWorld& world, uint32_t limit) {
  std::multiset<uint64_t> stamps;
  ListUsedObjects query{.limit = limit};
  do {
    const auto page = std::get<UsedObjects>(world.Ask(query).value);
    EXPECT_LE(page.objects.size(), limit * (8 + 1));
    for (const UsedObjects::One& one : page.objects) stamps.insert(one.stamp);
    query.from = page.next;
  } while (!query.from.empty());
  return stamps;
}

TEST_F(ContentsTest, ListsEveryObjectThatIsUsed) {
  world_.Make("/d/");
  Write("/d/long", std::vector<uint64_t>(12, 5));
  Write("/d/moved", {5});
  Write("/deleted", {5});
  world_.Run(Delete{"/deleted", false});
  std::multiset<uint64_t> all = stamps_;
  ASSERT_EQ(all.size(), 14u);
  EXPECT_EQ(UsedStamps(world_, 1000), all);
  EXPECT_EQ(UsedStamps(world_, 1), all);

  world_.Run(Rename{"/d/moved", "/moved"});
  // The rows of a deleted directory go later. Its objects are in the list all the time.
  world_.Run(Delete{"/d", true});
  EXPECT_EQ(UsedStamps(world_, 3), all);
  world_.FinishAllDeletes(2);
  EXPECT_EQ(UsedStamps(world_, 3), all);

  // The block that is being written may get an object at any time.
  AddBlockAfter(Open("/open"), std::nullopt);
  all.insert(0);
  EXPECT_EQ(UsedStamps(world_, 3), all);
}

TEST_F(ContentsTest, SaysWhenBlocksHaveMoved) {
  Write("/a", {kBlockSize});
  Write("/b", {5});
  const auto ask = [this] { return world_.Ask(ListUsedObjects{}); };
  const Reply before = ask();
  EXPECT_LT(std::get<UsedObjects>(before.value).moved.packed, before.position.packed);
  world_.Run(Rename{"/b", "/c"});
  EXPECT_LT(std::get<UsedObjects>(ask().value).moved.packed, before.position.packed);

  ASSERT_EQ(Outcome(world_.Run(Concat{"/a", {"/c"}})), "done");
  const Reply after = ask();
  EXPECT_EQ(std::get<UsedObjects>(after.value).moved, after.position);
  // After a start, it is not known when blocks have moved last.
  world_.Run(Rename{"/a", "/b"});
  world_.Reopen();
  EXPECT_EQ(std::get<UsedObjects>(ask().value).moved, ask().position);
}

// The logs of earlier builds must give the same state.
TEST_F(ContentsTest, TheRulesOfBoundVolumesDoNotApply) {
  const InodeId file = Write("/f", {5});
  const Block block = BlocksOf("/f")[0];
  const Object object = NewObject(5);
  const Position before = world_.ns().position();
  EXPECT_EQ(world_.Run(StoreBlock{file, block.id, block.generation_stamp, object}).position,
            before);
  EXPECT_EQ(world_.Run(BeginLineage{7}).position.sequence(), before.sequence());
  world_.Run(Append{"/f", "w", false, 0, "s"});
  EXPECT_EQ(BlocksOf("/f")[0].generation_stamp, block.generation_stamp);
}

TEST_F(ContentsTest, ObjectsWaitForReadersWithOldLocations) {
  Write("/f", {5});
  world_.Run(Delete{"/f", false});
  Wait(kTenMinutes - 10'000);
  EXPECT_TRUE(Dead().empty());
  Wait(10'000);
  EXPECT_EQ(Dead().size(), 1u);
}

TEST_F(ContentsTest, TheServerOfALostWriterStoresWhatItHas) {
  const InodeId file = Open("/f");
  const Block block = std::get<Block>(AddBlockAfter(file, std::nullopt).value);
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "r"})), "false");
  ASSERT_EQ(Waiting().size(), 1u);
  EXPECT_EQ(Waiting()[0].file_id, file);
  world_.Reopen();
  ASSERT_EQ(Waiting().size(), 1u);
  EXPECT_EQ(world_.Run(StoreBlock{file, block.id, block.generation_stamp, NewObject(5)}).code,
            Code::kBlockNotWritten)
      << "the writer has lost the file";
  EXPECT_EQ(Outcome(world_.Run(EndBlockRecovery{file, block.id, NewObject(5)})), "true");
  EXPECT_TRUE(Waiting().empty());
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "r"})), "true");
  EXPECT_EQ(BlocksOf("/f")[0].bytes, 5u);
}

// Another server of the chain can have more bytes than the one that stored the block.
TEST_F(ContentsTest, CopiesFromBeforeARecoveryAreOld) {
  // The last block is in the row of the file, or has its own.
  for (const size_t blocks : {size_t{1}, kInlineBlocks + 1}) {
    const std::string path = "/" + std::to_string(blocks);
    const InodeId file = Write(path, std::vector<uint64_t>(blocks, 100));
    for (const Object& stored : {NewObject(120), Object{}}) {
      const Block block =
          *std::get<AppendPoint>(world_.Run(Append{path, "w", false, 0, "s"}).value).last_block;
      EXPECT_EQ(Outcome(world_.Run(RecoverLease{path, "r"})), "false");
      EXPECT_EQ(Outcome(world_.Run(EndBlockRecovery{file, block.id, stored, "s"})), "true");
      EXPECT_EQ(BlocksOf(path).back().bytes, 120u);
      EXPECT_GT(BlocksOf(path).back().generation_stamp, block.generation_stamp);
    }
  }
}

// Two servers can work on one recovery, and one of them can be very slow.
TEST_F(ContentsTest, AnEarlierRecoveryCannotEndALaterOne) {
  const InodeId file = Open("/f");
  const Block first = std::get<Block>(AddBlockAfter(file, std::nullopt).value);
  const auto end = [&](const Block& listed, const Object& object) {
    return world_.Run(EndBlockRecovery{file, listed.id, object, "s", listed.generation_stamp});
  };
  const auto append = [&] {
    return *std::get<AppendPoint>(world_.Run(Append{"/f", "w", false, 0, "s"}).value).last_block;
  };
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "r"})), "false");
  EXPECT_EQ(Outcome(end(first, NewObject(100))), "true");
  EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file, Store(file, append(), 150)})), "true");

  const Block second = append();
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "r"})), "false");
  EXPECT_EQ(end(first, NewObject(100)).code, Code::kBlockNotWritten);
  EXPECT_EQ(end(first, {}).code, Code::kBlockNotWritten);
  EXPECT_EQ(Outcome(end(second, NewObject(170))), "true");
  EXPECT_EQ(BlocksOf("/f")[0].bytes, 170u);
}

// The lost writer had tried a second server, with a new stamp that it never told the masters.
TEST_F(ContentsTest, ALateReportForALostWriterDoesNotEndTheNextOne) {
  const InodeId file = Open("/f");
  const Block block = std::get<Block>(AddBlockAfter(file, std::nullopt).value);
  const Block tried =
      std::get<Block>(world_.Run(UpdateBlockForPipeline{.block = block, .client_name = "w"}).value);
  Store(file, block, 100);
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "r"})), "true");

  EXPECT_EQ(Outcome(world_.Run(Append{"/f", "next", false, 0, "s"})), "done");
  for (const uint64_t stamp : {block.generation_stamp, tried.generation_stamp}) {
    EXPECT_EQ(world_.Run(StoreBlock{file, block.id, stamp, NewObject(100)}).code,
              Code::kBlockNotWritten);
  }
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "r"})), "false")
      << "the server can have durable bytes of the next writer";
}

TEST_F(ContentsTest, ARecoveryNamesTheLastPipeline) {
  const InodeId file = Open("/f");
  AddBlock add{.path = "/f", .client_name = "w", .file_id = file, .live_data_servers = 3};
  add.server = "a,b,c";
  world_.Run(SetReplication{"/f", 2});
  const Reply added = world_.Run(add);
  EXPECT_EQ(added.server, "a,b") << "the file has a replication of 2";
  const Block block = std::get<Block>(added.value);
  Block newer = std::get<Block>(world_.Run(UpdateBlockForPipeline{block, "w"}).value);
  EXPECT_EQ(Outcome(world_.Run(UpdatePipeline{"w", block, newer, "b,c"})), "done");
  world_.Run(RecoverLease{"/f", "r"});
  EXPECT_EQ(Waiting(), (std::vector<BlockState>{{file, 1, newer, true, true, "b,c"}}));
}

// Earlier builds have written such commands.
TEST_F(ContentsTest, AWriterWithoutTheBytesLeavesTheRecoveryToTheOthers) {
  const InodeId file = Open("/f");
  world_.Run(SetReplication{"/f", 2});
  AddBlock add{.path = "/f", .client_name = "w", .file_id = file, .live_data_servers = 2};
  add.server = "a,b";
  const Block block = std::get<Block>(world_.Run(add).value);
  world_.Run(RecoverLease{"/f", "r"});
  EXPECT_EQ(Outcome(world_.Run(EndBlockRecovery{file, block.id, {}, "a"})), "false");
  EXPECT_EQ(Waiting().at(0).writers, "b");
  EXPECT_EQ(Outcome(world_.Run(EndBlockRecovery{file, block.id, NewObject(5), "b"})), "true");
  EXPECT_EQ(BlocksOf("/f")[0].bytes, 5u);
}

TEST_F(ContentsTest, WithoutBytesTheLastBlockOfALostWriterGoes) {
  const InodeId file = Open("/f");
  const Block first = Store(file, std::get<Block>(AddBlockAfter(file, std::nullopt).value), 9);
  const Block second = std::get<Block>(AddBlockAfter(file, first).value);
  world_.Run(Fsync{"/f", "w", file, 4});
  world_.Run(RecoverLease{"/f", "r"});
  EXPECT_EQ(Outcome(world_.Run(EndBlockRecovery{file, second.id, {}})), "true");
  ASSERT_EQ(BlocksOf("/f").size(), 1u);
  EXPECT_EQ(BlocksOf("/f")[0].bytes, 9u);
}

TEST_F(ContentsTest, AFileWhoseLastBlockIsStoredNeedsNoRecovery) {
  const InodeId file = Open("/f");
  Store(file, std::get<Block>(AddBlockAfter(file, std::nullopt).value), 9);
  EXPECT_EQ(Outcome(world_.Run(RecoverLease{"/f", "r"})), "true");
  EXPECT_EQ(BlocksOf("/f")[0].bytes, 9u);
}

class MirroredContentsTest : public ContentsTest {
 protected:
  MirroredContentsTest() : ContentsTest(SetMirror{true}) {}
};

// A recovery yields the state where the mirror ends. There, the object may still be alive.
TEST_F(MirroredContentsTest, ObjectsWaitForTheMirror) {
  Write("/f", {5});
  world_.Run(Delete{"/f", false});
  Wait(kTenMinutes);
  const uint64_t died = world_.ns().position().sequence();
  world_.Run(MirrorProgress{died - 1});
  EXPECT_TRUE(Dead().empty());
  world_.Run(MirrorProgress{died});
  EXPECT_EQ(Dead().size(), 1u);
}

TEST_F(MirroredContentsTest, ARecoveredClusterGoesOnWithObjectsAndDeletes) {
  Write("/f", {5, 6});
  Write("/g", {7});
  const std::vector<Block> blocks = BlocksOf("/f");
  world_.Run(Delete{"/g", false});
  TestMirror mirror;
  mirror.Take(world_);
  Random random(3);
  TestWorld next{TestWorld::Empty()};
  RecoverFrom(mirror, 1, &random, &next);
  EXPECT_EQ(std::get<BlockLocations>(next.Ask(GetBlockLocations{"/f"}).value).blocks, blocks);
  EXPECT_EQ(next.ns().volumes(), world_.ns().volumes());
  const auto dead = [&next] {
    return std::get<DeadObjects>(next.Ask(ListDeadObjects{}).value).objects.size();
  };
  EXPECT_EQ(dead(), 0u) << "clients may still read with locations of the lost cluster";
  next.elapsed_millis = 10'000;
  for (uint64_t passed = 0; passed < kTenMinutes; passed += 10'000) next.Run(Advance{});
  EXPECT_EQ(dead(), 1u);
  EXPECT_EQ(next.Findings(), "");
}

TEST(ContentsRecordTest, RowsWithoutContentsAreAsBefore) {
  EXPECT_EQ(EncodeRecord(Block{1, 2, 3}), std::string("\x02\x01\x02\x03"));
  const Block stored{1, 2, 3, {4, 5, 6, 7}};
  EXPECT_EQ(EncodeRecord(stored), std::string("\x03\x01\x02\x03\x04\x05\x06\0\0\0\x07", 11));
  EXPECT_EQ(EncodeRecord(VolumeRecord{"i", "u"}), "\x02\x01i\x01u");
  Block decoded;
  EXPECT_TRUE(DecodeRecord(EncodeRecord(stored), &decoded));
  EXPECT_EQ(decoded, stored);
  EXPECT_FALSE(DecodeRecord(std::string("\x03\x01\x02\x03\0", 5), &decoded)) << "two encodings";
}

// ---- Extents ----

class ExtentsTest : public ContentsTest {
 protected:
  // Appends to "/f", whose block gets an extent with the bytes [start, end).
  Reply Extend(uint64_t start, uint64_t end) {
    Block last =
        *std::get<AppendPoint>(world_.Run(Append{"/f", "w", false, 0, "s"}).value).last_block;
    call_ = {file_, last.id, last.generation_stamp, NewObject(end)};
    call_.object.start = start;
    Reply reply = world_.Run(call_);
    if (reply.code == Code::kOk) last.bytes = end;
    EXPECT_EQ(Outcome(world_.Run(Complete{"/f", "w", file_, last})), "true");
    return reply;
  }
  std::vector<uint64_t> Starts() {
    std::vector<uint64_t> starts;
    for (const Extent& extent : BlocksOf("/f").at(0).object.extents())
      starts.push_back(extent.start);
    return starts;
  }
  std::vector<uint64_t> DeadBytes() {
    Wait(kTenMinutes);
    std::vector<uint64_t> bytes;
    for (const DeadObjects::One& one : Dead()) bytes.push_back(one.object.bytes);
    return bytes;
  }

  using Numbers = std::vector<uint64_t>;
  const InodeId file_ =
      (world_.Run(OpenVolume{"file:///store", kVolumeId, 1}), Write("/f", {5000}));
  StoreBlock call_;
};

TEST_F(ExtentsTest, OnlyThoseDieThatANewOneCovers) {
  ASSERT_EQ(Outcome(Extend(4608, 6000)), "done");
  ASSERT_EQ(Outcome(Extend(5632, 6100)), "done");
  EXPECT_EQ(Starts(), Numbers({0, 4608, 5632}));
  EXPECT_EQ(DeadBytes(), Numbers());
  ASSERT_EQ(Outcome(Extend(4608, 7000)), "done");
  EXPECT_EQ(Starts(), Numbers({0, 4608}));
  EXPECT_EQ(DeadBytes(), Numbers({6000 - 4608, 6100 - 5632}));
  world_.Run(Delete{"/f"});
  EXPECT_EQ(DeadBytes(), Numbers({6000 - 4608, 6100 - 5632, 5000, 7000 - 4608}));
}

TEST_F(ExtentsTest, ALateDuplicateDoesNotBuryOneThatIsStillInUse) {
  ASSERT_EQ(Outcome(Extend(4608, 6000)), "done");
  const StoreBlock duplicate = call_;
  ASSERT_EQ(Outcome(Extend(5632, 6100)), "done");
  EXPECT_EQ(world_.Run(duplicate).code, Code::kBlockNotWritten);
  EXPECT_EQ(DeadBytes(), Numbers());
}

TEST_F(ExtentsTest, NoneBeginsAfterTheStoredBytesOrATruncation) {
  EXPECT_EQ(Extend(5120, 6000).code, Code::kBlockNotWritten);
  world_.Run(Truncate{"/f", 4000, "w"});
  EXPECT_EQ(Extend(4096, 6000).code, Code::kBlockNotWritten);
  EXPECT_EQ(Outcome(Extend(3584, 6000)), "done");
  EXPECT_EQ(DeadBytes(), Numbers({6000 - 5120, 6000 - 4096}));
}

TEST_F(ExtentsTest, ABlockStaysLostAsLongAsItHasTheLostOne) {
  const Block block = BlocksOf("/f").at(0);
  world_.Run(MarkBlock{file_, block.id, block.object.stamp, BlockFault::kMissing});
  ASSERT_EQ(Outcome(Extend(4608, 6000)), "done");
  EXPECT_TRUE(BlocksOf("/f").at(0).object.lost);
  world_.Run(MarkBlock{file_, block.id, call_.object.stamp, BlockFault::kNone});
  EXPECT_FALSE(BlocksOf("/f").at(0).object.lost);
}

TEST_F(ExtentsTest, ATruncationRemovesThoseBeyondTheEndWithTheirFaults) {
  const Object first = BlocksOf("/f").at(0).object;
  ASSERT_EQ(Outcome(Extend(4608, 6000)), "done");
  world_.Run(MarkBlock{file_, call_.block, call_.object.stamp, BlockFault::kMissing});
  world_.Run(Truncate{"/f", 4609, "w"});
  EXPECT_TRUE(BlocksOf("/f").at(0).object.lost);
  world_.Run(Truncate{"/f", 4608, "w"});
  EXPECT_EQ(BlocksOf("/f").at(0).object, first);
  EXPECT_EQ(DeadBytes(), Numbers({6000 - 4608}));
}

}  // namespace
}  // namespace jfs::ns
