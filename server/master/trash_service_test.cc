#include "server/master/trash_service.h"

#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "server/master/rpc/testing/fake_node.h"

namespace jfs::master {
namespace {

TEST(TrashService, OnlyALeaderMakesCheckpointsAndOnlyItsChangesAreAudited) {
  FakeNode fake;
  fake.world.Make("/user/ /user/bob/ /user/bob/.Trash/ /user/bob/.Trash/Current/");
  Config config;
  config.namespaces = {{.name = "test"}};
  config.trash_interval_minutes = config.trash_checkpoint_minutes = 1;
  absl::Time now = absl::FromUnixMillis(static_cast<int64_t>(fake.world.wall)) - absl::Minutes(1);
  TrashService trash(config, &fake, [&] { return now; });
  now += absl::Minutes(1);
  fake.leads = false;
  trash.Tick();
  EXPECT_TRUE(fake.open.empty());

  fake.leads = true;
  trash.Tick();
  while (!fake.open.empty()) {
    for (const node::ClientCommand& call : std::exchange(fake.commands, {})) {
      fake.Reply({.call = call.call, .reply = fake.world.Run(call.command.operation)});
    }
    for (const node::ClientRead& call : std::exchange(fake.reads, {})) {
      fake.Reply({.call = call.call, .reply = fake.world.Ask(call.request.query)});
    }
  }
  EXPECT_THAT(fake.world.Tree(), testing::Not(testing::HasSubstr("Current")));
  // The time, the zones, two listings, and the rename.
  EXPECT_THAT(fake.internal, testing::ElementsAre(true, true, true, true, false));
}

}  // namespace
}  // namespace jfs::master
