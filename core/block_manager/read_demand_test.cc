#include "core/block_manager/read_demand.h"

#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::blocks {
namespace {

size_t OpenFrom(ReadDemand* demand, ns::InodeId file, int hosts, Micros now = {}) {
  size_t estimate = 0;
  for (int host = 0; host < hosts; ++host)
    estimate = demand->NoteReader(file, Concat("10.0.0.", host), now);
  return estimate;
}

TEST(ReadDemandTest, CountsEachHostOnceAndForgetsIt) {
  ReadDemand demand;
  const size_t hosts = OpenFrom(&demand, 1, 50);
  EXPECT_TRUE(hosts >= 40 && hosts <= 50) << hosts;
  EXPECT_EQ(OpenFrom(&demand, 1, 50), hosts);
  EXPECT_EQ(OpenFrom(&demand, 2, 1), 1u);
  EXPECT_EQ(OpenFrom(&demand, 1, 1, Micros() + ReadDemand::kPeriod), hosts);
  EXPECT_EQ(OpenFrom(&demand, 1, 1, Micros() + 2 * ReadDemand::kPeriod), 1u);
  EXPECT_EQ(OpenFrom(&demand, 1, 50, Micros() + 2 * ReadDemand::kPeriod), hosts);
  EXPECT_EQ(OpenFrom(&demand, 1, 1, Micros() + 4 * ReadDemand::kPeriod), 1u);
}

TEST(ReadDemandTest, AScanDisplacesNoPopularFile) {
  ReadDemand demand;
  const size_t hosts = OpenFrom(&demand, 1, 50);
  for (ns::InodeId file = 2; file <= 100; ++file) OpenFrom(&demand, file, 50);
  for (ns::InodeId file = 1000; file < 50'000; ++file) ASSERT_EQ(OpenFrom(&demand, file, 1), 1u);
  for (ns::InodeId file = 1; file <= 100; ++file) EXPECT_EQ(OpenFrom(&demand, file, 1), hosts);
}

}  // namespace
}  // namespace jfs::blocks
