// Tests `nameraft namespace rename`: its output, and the restarts after it, while a client goes
// on.
#include <string>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"
#include "tests/process/mirrored_group.h"

namespace jfs {
namespace {

using testing::AllOf;
using testing::HasSubstr;

TEST(NamespaceRename, MastersAreRestartedOneByOneWithTheNewName) {
  const os::TemporaryDirectory directory;
  const MockTablestore tablestore(absl::StrCat(directory.path(), "/tablestore"));
  MirroredGroup group(3, absl::StrCat(directory.path(), "/group"));
  group.Start(tablestore, {kUpload});
  TestClient client = group.Client();
  int made = 0;
  const auto go_on = [&] { return client.Mkdirs(absl::StrCat("/d/", made++)); };
  ASSERT_EQ(go_on(), "") << group.Status() << group.Logs();

  const Ran guest = group.Jfs("-renameNamespace test prod --user guest");
  EXPECT_EQ(guest.status, 1);
  EXPECT_THAT(guest.output, HasSubstr("Superuser privilege is required"));
  const Ran unknown = group.Jfs("-renameNamespace none prod");
  EXPECT_EQ(unknown.status, 1);
  EXPECT_THAT(unknown.output,
              HasSubstr("Cannot rename namespace none to prod: there is no such namespace"));
  EXPECT_EQ(group.Jfs("-renameNamespace test").status, 255);
  const Ran renamed = group.Jfs("-renameNamespace test prod");
  EXPECT_EQ(renamed.status, 0);
  EXPECT_THAT(renamed.output, AllOf(HasSubstr("Namespace test is called prod now"),
                                    HasSubstr("restart the masters one after the other")));
  const Ran again = group.Jfs("-renameNamespace test prod");
  EXPECT_EQ(again.status, 0);
  EXPECT_THAT(again.output, AllOf(HasSubstr("Nothing was changed"), HasSubstr("restart")));
  EXPECT_EQ(go_on(), "");

  const size_t leader = group.Leader();
  for (const size_t master : {(leader + 1) % 3, (leader + 2) % 3, leader}) {
    group.process(master).Terminate();
    EXPECT_EQ(group.process(master).WaitForEnd(), 0);
    EXPECT_EQ(go_on(), "") << group.Status() << group.Logs();
    // The old name still leads to the same files, and the log says what to do.
    group.StartOne(master, tablestore, {kUpload});
    EXPECT_TRUE(Eventually([&] { return group.Jfs("-metaStatus").status == 0; })) << group.Status();
    EXPECT_EQ(go_on(), "") << group.Status() << group.Logs();
    EXPECT_THAT(group.process(master).log(),
                HasSubstr("jfs.namespaces names 'test', but that namespace is called 'prod' now"));
    group.process(master).Terminate();
    EXPECT_EQ(group.process(master).WaitForEnd(), 0);
    group.StartOne(master, tablestore, {kUpload}, {"--jfs.namespaces=prod"});
    EXPECT_TRUE(Eventually([&] { return group.Jfs("-metaStatus").status == 0; })) << group.Status();
    EXPECT_EQ(go_on(), "") << group.Status() << group.Logs();
  }
  for (int i = 0; i < made; ++i) EXPECT_TRUE(client.Exists(absl::StrCat("/d/", i))) << i;
  EXPECT_THAT(group.Jfs("-report").output, HasSubstr("Namespaces: prod\n"));
  EXPECT_TRUE(Eventually([&] { return group.LeaderSays("_synced=1"); })) << group.Status();
}

}  // namespace
}  // namespace jfs
