#include "server/master/config/key_classes.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/hash.h"
#include "server/master/config/config.h"

namespace jfs::master {
namespace {

// Masters of earlier builds compare the hash of the plain number.
TEST(KeyClasses, ADefaultWithAUnitIsComparedAsANumber) {
  const daemon::Settings none;
  const ns::Settings settings = ListClusterSettings({none, kNamespaced.keys}, Config());
  EXPECT_EQ(settings.at("dfs.blocksize"), Hash64("134217728"));
  EXPECT_EQ(settings.at("hadoop.rpc.protection"), Hash64("authentication"));
  EXPECT_FALSE(settings.contains("namespace.rpc.port"));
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
