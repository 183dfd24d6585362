#include "core/data_node/maintenance/orphan_search.h"

#include <map>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::blocks {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kVolume(16, 'v');
constexpr uint64_t kSecondLineage = uint64_t{1} << 48;

// A store and masters that never change during a search, unless a test changes them.
class OrphanSearchTest : public testing::Test {
 protected:
  void Store(ObjectId id) { store_[ObjectName(kVolume, id)] = 100; }

  // Answers one question. Each page has one object.
  ns::UsedObjects Page(const ns::ListUsedObjects& query) {
    ns::UsedObjects page{.moved = moved_, .alone = alone_};
    const size_t at = query.from.empty() ? 0 : std::stoul(query.from);
    if (at < used_.size()) page.objects.push_back(used_[at]);
    if (at + 1 < used_.size()) page.next = std::to_string(at + 1);
    return page;
  }

  // Does the next step. Returns false at the end.
  bool Step(OrphanSearch* search) {
    if (std::holds_alternative<EndSearch>(search->Next())) return false;
    if (const auto* ask = std::get_if<AskForUsed>(&search->Next())) {
      ++pages_;
      search->OnUsed(Page(ask->query), position_);
      return true;
    }
    const std::string prefix = std::get<ListObjects>(search->Next()).prefix;
    for (const auto& [name, bytes] : store_) {
      if (name.starts_with(prefix)) search->OnObject(name, bytes);
    }
    search->OnListed();
    return true;
  }
  OrphanSearch Search(const OrphanSearch::Options& options = {}) {
    OrphanSearch search(kVolume, options);
    while (Step(&search)) {
    }
    return search;
  }
  static std::string ErrorOf(const OrphanSearch& search) {
    return std::get<EndSearch>(search.Next()).error;
  }

  std::map<std::string, uint64_t> store_;
  std::vector<ns::UsedObjects::One> used_;
  ns::Position position_ = ns::Position::Of(1, 50), moved_, alone_ = ns::Position::Of(1, 51);
  int pages_ = 0;
};

TEST_F(OrphanSearchTest, FindsWhatNothingNeeds) {
  Store({0x101, 5});
  Store({0x101, 6});
  Store({0x1ff, 7});
  Store({0x200, 8});
  store_[ObjectName(kVolume, {1, 1}) + "x"] = 9;
  used_ = {{0x101, 6}, {0x200, 8}, {0x300, 9}};
  const OrphanSearch search = Search();
  EXPECT_EQ(ErrorOf(search), "");
  EXPECT_THAT(search.result().orphans, ElementsAre(ObjectId{0x101, 5}, ObjectId{0x1ff, 7}));
  EXPECT_EQ(search.result().objects, 4u);
  EXPECT_EQ(search.result().bytes, 200u);
  EXPECT_EQ(pages_, 3);
}

TEST_F(OrphanSearchTest, ABlockThatIsStoredDuringTheSearchIsNoOrphan) {
  OrphanSearch search(kVolume);
  for (uint64_t block = 0x1ff; Step(&search); block += 0x100) {
    if (used_.size() == 3) continue;
    Store({block, 5});
    used_.push_back({block, 5});
  }
  EXPECT_EQ(search.result().objects, 3u);
  EXPECT_TRUE(search.result().orphans.empty());
}

TEST_F(OrphanSearchTest, ABlockThatIsBeingWrittenMayGetAnyObject) {
  Store({0x101, 5});
  Store({0x101, 6});
  Store({0x102, 7});
  used_ = {{0x101, 0}};
  EXPECT_THAT(Search().result().orphans, ElementsAre(ObjectId{0x102, 7}));
}

TEST_F(OrphanSearchTest, ACutMarkerOutlastsAllObjectsOfItsBlock) {
  for (uint64_t block = 1; block <= 4; ++block) store_[CutMarkerName(kVolume, {block, 7})] = 50;
  store_[CutMarkerName(kVolume, {5, kSecondLineage})] = 50;  // of a later cluster
  Store({1, 5});
  Store({2, 5});
  used_ = {{1, 5}, {3, 0}};
  const OrphanSearch search = Search();
  EXPECT_THAT(search.result().cut_markers, ElementsAre(ObjectId{4, 7}));
  EXPECT_THAT(search.result().orphans, ElementsAre(ObjectId{2, 5}));
  EXPECT_EQ(search.result().objects, 2u);
}

TEST_F(OrphanSearchTest, ComparesAPartAtATime) {
  for (uint64_t i = 1; i <= 100; ++i) {
    Store({i, 1000 + i});
    if (i != 50) used_.push_back({i, 1000 + i});
  }
  const OrphanSearch search = Search({.objects_at_once = 30});
  EXPECT_THAT(search.result().orphans, ElementsAre(ObjectId{50, 1050}));
  EXPECT_EQ(search.result().objects, 100u);
  EXPECT_EQ(pages_, 4 * 99);
}

TEST_F(OrphanSearchTest, AsksAgainIfBlocksHaveMoved) {
  Store({1, 5});
  Store({2, 6});
  used_ = {{1, 5}, {3, 7}};
  OrphanSearch search(kVolume);
  while (pages_ == 0) Step(&search);
  // The block moves to the front, where the search has been.
  used_ = {{2, 6}, {1, 5}, {3, 7}};
  position_ = moved_ = ns::Position::Of(1, 51);
  while (Step(&search)) {
  }
  EXPECT_EQ(ErrorOf(search), "");
  EXPECT_THAT(search.result().orphans, IsEmpty());
}

TEST_F(OrphanSearchTest, GivesUpIfBlocksMoveAllTheTime) {
  Store({1, 5});
  moved_ = ns::Position::Of(1, 51);
  EXPECT_THAT(ErrorOf(Search()), HasSubstr("concat"));
}

TEST_F(OrphanSearchTest, OnlyTheOwnerHasOrphans) {
  Store({1, 5});
  Store({2, kSecondLineage + 5});
  position_ = ns::Position::Of(2, 50);
  alone_ = ns::Position::Of(2, 51);
  const OrphanSearch guest = Search({.authority = {{position_}, StoreRole::kGuest, true}});
  EXPECT_THAT(guest.result().orphans, IsEmpty());
  EXPECT_EQ(guest.result().foreign, 2u);
  EXPECT_EQ(Search({.authority = {{position_}, StoreRole::kOwner, true}}).result().orphans.size(),
            2u);
  EXPECT_THAT(ErrorOf(Search()), HasSubstr("restored or recovered meanwhile"));
}

TEST_F(OrphanSearchTest, NewerObjectsMayBeThoseOfAnotherCluster) {
  Store({1, 5});
  Store({2, 6});
  Store({3, kSecondLineage + 5});
  EXPECT_THAT(Search({.before_stamp = 6}).result().orphans, ElementsAre(ObjectId{1, 5}));
  EXPECT_THAT(Search({.authority = {{}, StoreRole::kSuperseded, true}}).result().orphans,
              IsEmpty());
}

// Another cluster may have been recovered before the list was made.
TEST_F(OrphanSearchTest, AnOldMirrorProvesNothing) {
  EXPECT_TRUE(Search().result().alone);
  alone_ = position_;
  EXPECT_FALSE(Search().result().alone);
  // One change between two searches is enough.
  const ns::Position previous = Search().result().ended;
  EXPECT_FALSE(Search({.previous = previous}).result().alone);
  alone_ = position_ = ns::Position::Of(1, 51);
  EXPECT_TRUE(Search({.previous = previous}).result().alone);
}

TEST_F(OrphanSearchTest, HalfAListProvesNothing) {
  OrphanSearch search(kVolume);
  search.OnFailed("the store is away");
  EXPECT_EQ(ErrorOf(search), "the store is away");
}

TEST(OrphansToDeleteTest, OnlyWhatWasFoundTwiceAndIsLittle) {
  OrphanSearch::Result before, now;
  before.orphans = {{3, 3}, {1, 1}, {2, 2}};
  now.orphans = {{2, 2}, {4, 4}, {3, 3}};
  now.objects = 300;
  EXPECT_THAT(OrphansToDelete(before, now, 1), ElementsAre(ObjectId{2, 2}, ObjectId{3, 3}));
  now.alone = false;
  EXPECT_THAT(OrphansToDelete(before, now, 1), IsEmpty());
  now.alone = true;
  now.objects = 299;
  EXPECT_THAT(OrphansToDelete(before, now, 1), IsEmpty());
  EXPECT_THAT(OrphansToDelete({}, now, 100), IsEmpty());
}

}  // namespace
}  // namespace jfs::blocks
