#include "core/node/raft/role_reporter.h"

#include "gtest/gtest.h"

#include "core/node/testing/parts.h"

namespace jfs::node {
namespace {

TEST(RoleReporterTest, ReportsEachChangeOnce) {
  Output out;
  RoleReporter role(Micros(0));
  for (int i = 0; i < 2; ++i) EXPECT_FALSE(role.Update(StepUnder(NodeId(1), &out)));
  EXPECT_TRUE(role.ready());
  EXPECT_TRUE(role.Update(StepUnder(NodeId(2), &out)));
  EXPECT_FALSE(role.Update(StepUnder(NodeId(2), &out)));
  ASSERT_EQ(out.events.size(), 3u);
  EXPECT_EQ(out.events[0].text, "became leader of term 1");
  EXPECT_TRUE(out.events[1].text.starts_with("is no longer leader"));
  EXPECT_EQ(out.events[2].text, "follows master 2 in term 1");
}

TEST(RoleReporterTest, RepeatsWhoIsMissingButNotWhoIsARival) {
  Output out;
  RoleReporter role(Micros(0));
  const raft::Status raft{.rival = NodeId(2), .missing = {NodeId(3)}};
  for (Duration time = 0; time <= 2 * RoleReporter::kMissingInterval; time += kSecond) {
    role.ReportFormation(Micros(time), raft, &out);
  }
  ASSERT_EQ(out.events.size(), 3u);
  EXPECT_EQ(out.events[0].severity, Event::Severity::kError);
  EXPECT_TRUE(out.events[2].text.ends_with("for master 3"));
}

}  // namespace
}  // namespace jfs::node
