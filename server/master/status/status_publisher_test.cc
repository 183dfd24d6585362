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

TEST(StatusPublisher, EstimatesTheMirrorsPaceOnlyWhileItHasABacklog) {
  const auto settings = daemon::ParseFile("test.cfg", "namespace.meta-dir=/d\n", kNamespaced.keys);
  const Config config = Interpret(settings.value(), "box").value();
  StatusPublisher publisher([](const auto&) {});
  const node::NodeStatus node;
  WriteTimes writes;
  Micros now;
  const auto time_left = [&](uint64_t mirrored, uint64_t lag) {
    MirrorFacts facts;
    facts.mirror.outbox.record.state = ns::MirrorState::kOn;
    facts.mirror.outbox.record.mirrored = mirrored;
    facts.position = {mirrored + lag};
    now = now + kSecond;
    publisher.Publish(now, {.config = config, .node = node, .mirror = &facts}, &writes,
                      std::nullopt);
    return publisher.WithTimeLeft(facts).time_left;
  };
  for (uint64_t second = 1; second <= 10; ++second) time_left(second, 0);
  EXPECT_EQ(time_left(10, 300), std::nullopt);
  EXPECT_EQ(time_left(110, 200), 2 * kSecond);
}

}  // namespace
}  // namespace jfs::master
