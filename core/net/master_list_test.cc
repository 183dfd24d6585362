#include "core/net/master_list.h"

#include <optional>
#include <string_view>

#include "gtest/gtest.h"

namespace jfs::net {
namespace {

MasterSet SetOf(std::string_view text) { return MasterSet::Decode(text).value(); }

TEST(MasterList, FollowsTheNewestSetOfItsCluster) {
  MasterList list(*ParseAddresses("a:1,b:1"));
  list.Learn(SetOf("7 3 c:1,d:1 a:1"), /*served=*/false);
  EXPECT_EQ(JoinAddresses(list.addresses()), "c:1,d:1,b:1");
  EXPECT_EQ(JoinAddresses(list.addresses(/*with_removed=*/true)), "c:1,d:1,a:1,b:1");
  list.NoteLeader({"d", 1});
  list.Learn(SetOf("7 2 a:1 "), /*served=*/true);
  list.Learn(SetOf("8 9 x:1 "), /*served=*/false);
  EXPECT_EQ(JoinAddresses(list.addresses()), "d:1,b:1,c:1");
  list.Learn(SetOf("8 1 x:1 "), /*served=*/true);
  EXPECT_EQ(JoinAddresses(list.addresses()), "x:1,a:1,b:1");
}

TEST(MasterList, AnAnnouncementNeedsARevisionAndAMember) {
  EXPECT_EQ(SetOf("7 3 [::1]:1,d:1 a:1 later").Encode(), "7 3 [::1]:1,d:1 a:1");
  for (const char* text : {"", "7 3 a:1", "7 0 a:1 ", "7 3  a:1", "x 3 a:1 ", "7 3 a "}) {
    EXPECT_EQ(MasterSet::Decode(text), std::nullopt) << text;
  }
}

TEST(MasterListKeeping, AnotherClusterDoesNotDisplaceKeptMembers) {
  MasterList list({{"a", 1}});
  list.Learn(SetOf("7 3 b:1 a:1"), /*served=*/true);
  list.Confirm(list.learned());
  list.Learn(SetOf("8 3 c:1 a:1"), /*served=*/true);
  EXPECT_EQ(JoinAddresses(list.addresses(/*with_removed=*/true)), "c:1,a:1,b:1");
  EXPECT_EQ(JoinAddresses(list.remembered().members), "c:1,b:1");
  list.Confirm(list.learned());
  EXPECT_EQ(list.remembered(), list.learned());
}

}  // namespace
}  // namespace jfs::net
