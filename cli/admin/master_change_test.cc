#include "cli/admin/master_change.h"

#include <cstdint>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace jfs::cli {
namespace {

using ::jfs::jindo::MasterProto;
using Kind = ChangeStep::Kind;

// The voters a and b, the learner l, and the removed r.
MasterListing FourMasters() {
  MasterListing set;
  for (const std::string host : {"a", "b", "l", "r"}) {
    MasterProto* const master = host == "r" ? set.add_removed() : set.add_masters();
    master->set_node(static_cast<uint64_t>(set.masters_size() + set.removed_size()));
    master->set_address(host + ":3");
    master->set_clientaddress(host + ":1");
    master->set_voter(host < "l");
  }
  return set;
}

TEST(MasterChangeTest, ARepeatedCommandWaitsOrIsDone) {
  MasterListing set = FourMasters();
  const MasterChange replace = {.add = {"n:3:0=m:1"}, .remove = {"b:1"}};
  const ChangeStep first = PlanChange(replace, set).value();
  EXPECT_EQ(first.kind, Kind::kRequest);
  EXPECT_EQ(first.request.add(0).address(), "n:3");
  EXPECT_EQ(first.request.add(0).clientaddress(), "m:1");
  EXPECT_EQ(first.request.remove(0), 2u);

  set.mutable_masters(1)->set_transition(MasterProto::LEAVES);
  EXPECT_EQ(PlanChange({.remove = {"b:3"}}, set)->kind, Kind::kWait);
  EXPECT_EQ(PlanChange({.abort = true}, set)->kind, Kind::kRequest);
  EXPECT_EQ(PlanChange({.add = {"a:3"}, .remove = {"r:3"}}, set)->kind, Kind::kDone);
  EXPECT_EQ(PlanChange({.abort = true}, FourMasters())->kind, Kind::kDone);
}

TEST(MasterChangeTest, DuplicatesAndStrangersAreRefused) {
  for (const MasterChange& change : std::vector<MasterChange>{{.add = {"a:3", "n:3"}},
                                                              {.add = {"a:1"}},
                                                              {.add = {"a:3=x:1"}},
                                                              {.add = {"l:3"}},
                                                              {.add = {"a:3"}, .learners = true},
                                                              {.add = {"a:3"}, .remove = {"a:3"}},
                                                              {.add = {"n"}},
                                                              {.remove = {"x:3"}}}) {
    EXPECT_FALSE(PlanChange(change, FourMasters()).ok()) << testing::PrintToString(change.add);
  }
}

}  // namespace
}  // namespace jfs::cli
