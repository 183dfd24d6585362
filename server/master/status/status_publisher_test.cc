#include "server/master/status/status_publisher.h"

#include <memory>
#include <utility>

#include "gtest/gtest.h"

namespace jfs::master {
namespace {

TEST(StatusPublisher, EstimatesTheEndOfARecoveryFromItsPace) {
  const auto settings = daemon::ParseFile("test.cfg", "namespace.meta-dir=/d\n", kNamespaced.keys);
  ASSERT_TRUE(settings.ok()) << settings.status();
  const auto config = Interpret(*settings, "box");
  ASSERT_TRUE(config.ok()) << config.status();
  int published = 0;
  StatusPublisher publisher([&](const auto& snapshot) { published += snapshot != nullptr; });
  const node::NodeStatus node;
  WriteTimes writes;
  MirrorFacts facts;
  ns::RecoveryRecord& recovery = facts.mirror.recovery;
  recovery.state = ns::RecoveryState::kLoading;
  recovery.cursor = ns::kRecoveryEnd;  // 99 %
  EXPECT_FALSE(publisher.WithTimeLeft(facts).time_left.has_value());
  for (int second = 1; second <= 10; ++second) {
    recovery.rows += 990;
    publisher.Publish(Micros(second * kSecond), {.config = *config, .node = node, .mirror = &facts},
                      &writes, std::nullopt);
  }
  EXPECT_EQ(published, 10);
  // 100 rows are left, at 990 a second.
  EXPECT_NEAR(static_cast<double>(publisher.WithTimeLeft(facts).time_left.value_or(0)), 101'010,
              1000);
}

}  // namespace
}  // namespace jfs::master
