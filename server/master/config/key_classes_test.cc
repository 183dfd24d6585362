#include "server/master/config/key_classes.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "server/master/config/config.h"

namespace jfs::master {
namespace {

TEST(KeyClasses, EveryKeyHasOne) {
  for (const daemon::KeyInfo& key : kNamespaced.keys.keys) {
    EXPECT_TRUE(ClassOfKey(key.name).has_value()) << key.name << " is missing from key_classes.cc";
  }
  EXPECT_FALSE(ClassOfKey("namespace.mirror.new-key").has_value());
}

TEST(KeyClasses, ADefaultEqualsItsValue) {
  const auto list = [](const daemon::Settings& settings) {
    return ListClusterSettings(daemon::ConfigReader(settings, kNamespaced.keys), Config());
  };
  EXPECT_EQ(list({{"dfs.replication", {"3", "file"}}}), list({}));
  EXPECT_NE(list({{"dfs.replication", {"2", "file"}}}), list({}));
}

TEST(KeyClasses, ARetentionWithoutAMirrorIsMisleading) {
  for (const std::string key : {"namespace.mirror.region", ns::kRetentionSetting}) {
    const daemon::Settings settings = {{key, {"60", "file"}}};
    const IdleKeys idle = FindIdleKeys(daemon::ConfigReader(settings, kNamespaced.keys), Config());
    EXPECT_THAT(idle.all,
                ::testing::ElementsAre(::testing::HasSubstr("without namespace.mirror.uri")));
    EXPECT_EQ(idle.misleading, key == ns::kRetentionSetting);
  }
}

}  // namespace
}  // namespace jfs::master
