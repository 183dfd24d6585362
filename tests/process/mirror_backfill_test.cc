// Tests `nameraft mirror rebuild` with real masters: for a cluster that had no mirror, for another
// Tablestore instance, for the mirror of a cluster that is gone, and after a long outage.
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"
#include "tests/process/mirrored_group.h"

namespace jfs {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class MirrorBackfill : public testing::Test {
 protected:
  std::string Path(const std::string& name) { return absl::StrCat(directory_.path(), "/", name); }

  static void Make(const MirroredGroup& group, const std::string& parent, int directories) {
    TestClient client = group.Client();
    for (int i = 0; i < directories; ++i) {
      ASSERT_EQ(client.Mkdirs(absl::StrCat(parent, "/", i)), "") << group.Status() << group.Logs();
    }
  }
  static void Complete(const MirroredGroup& group, const std::string& words = "") {
    const Ran filled = group.Jfs(absl::StrCat("-metaBackfill ", words));
    EXPECT_EQ(filled.status, 0) << filled.output << group.Status() << group.Logs();
    EXPECT_THAT(filled.output, HasSubstr("The mirror is complete."));
  }
  // Recovers another cluster from the mirror, and looks for these directories in it.
  void Recover(const MockTablestore& tablestore, const std::vector<std::string>& paths) {
    const std::string name = absl::StrCat("recovered-", ++recovered_);
    MirroredGroup group(1, Path(name));
    group.Start(tablestore, {kRecover}, {"--namespace.ots.seal-after-ms=2000"});
    ASSERT_TRUE(Eventually([&] { return group.LeaderSays("state=FINISH"); })) << group.Status();
    TestClient client = group.Client();
    for (const std::string& path : paths) EXPECT_TRUE(client.Exists(path)) << path;
  }

  os::TemporaryDirectory directory_;
  MockTablestore tablestore_{Path("tablestore")};
  int recovered_ = 0;
};

TEST_F(MirrorBackfill, GivesAClusterItsFirstMirrorWhileClientsWrite) {
  MirroredGroup group(3, Path("group"));
  group.Start(tablestore_, {});
  Make(group, "/before", 300);
  const Ran refused = group.Jfs("-metaBackfill");
  EXPECT_EQ(refused.status, 1) << refused.output;
  EXPECT_THAT(refused.output, AllOf(HasSubstr("does not keep a mirror"),
                                    HasSubstr("async.ots.enabled"), HasSubstr("restart")));

  group.Terminate();
  group.Start(tablestore_, {kUpload});
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("mirror=off"); })) << group.Status();
  EXPECT_THAT(group.process(1).log(), HasSubstr("mirror rebuild"));
  std::thread writer([&] { Make(group, "/meanwhile", 200); });
  Complete(group);
  writer.join();
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("_synced=1"); })) << group.Status();
  // A master that starts now must know the rows that only backfills have.
  group.Kill();
  group.Start(tablestore_, {kUpload});
  Make(group, "/after", 1);
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("_synced=1"); })) << group.Status();
  group.Kill();
  Recover(tablestore_, {"/before/0", "/before/299", "/meanwhile/199", "/after/0"});
}

TEST_F(MirrorBackfill, MovesTheMirrorToAnotherInstance) {
  MirroredGroup group(1, Path("group"));
  group.Start(tablestore_, {kUpload});
  Make(group, "/d", 20);
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("_synced=1"); })) << group.Status();
  group.Terminate();

  MockTablestore other(Path("other"));
  group.Start(other, {kUpload});
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("mirror_stopped=1"); })) << group.Status();
  EXPECT_THAT(group.LeaderLine(), HasSubstr("mirror rebuild"));
  Complete(group);
  group.Kill();
  Recover(other, {"/d/19"});
}

TEST_F(MirrorBackfill, ReplacesTheMirrorOfAnotherClusterOnlyIfItIsNamed) {
  MirroredGroup gone(1, Path("gone"));
  gone.Start(tablestore_, {kUpload});
  Make(gone, "/theirs", 5);
  ASSERT_TRUE(Eventually([&] { return gone.LeaderSays("_synced=1"); })) << gone.Status();
  gone.Kill();

  MirroredGroup group(1, Path("group"));
  group.Start(tablestore_, {});
  Make(group, "/ours", 5);
  group.Terminate();
  group.Start(tablestore_, {kUpload});
  const Ran refused = group.Jfs("-metaBackfill");
  EXPECT_EQ(refused.status, 1) << refused.output;
  const std::string word = "--replace ";
  const size_t at = refused.output.find(word);
  ASSERT_NE(at, std::string::npos) << refused.output;
  const std::string cluster = refused.output.substr(at + word.size(), 16);
  // Their mirror is still there.
  Recover(tablestore_, {"/theirs/4"});

  Complete(group, absl::StrCat("--replace ", cluster));
  group.Kill();
  Recover(tablestore_, {"/ours/4"});
}

TEST_F(MirrorBackfill, BeginsByItselfAfterALongOutage) {
  MirroredGroup group(3, Path("group"));
  const std::vector<std::string> small = {"--namespace.ots.outbox-bytes=1048576"};
  group.Start(tablestore_, {kUpload}, small);
  Make(group, "/before", 5);
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("_synced=1"); })) << group.Status();
  tablestore_.Stop();
  // Long names fill the outbox sooner.
  TestClient client = group.Client();
  for (int i = 0; !group.LeaderSays("mirror=stale"); ++i) {
    ASSERT_LT(i, 200) << group.Status();
    for (int j = 0; j < 50; ++j) {
      const std::string name = absl::StrCat("/", i, "-", j, "-", std::string(200, 'n'));
      ASSERT_EQ(client.Mkdirs(absl::StrCat(name, name, name)), "") << group.Status();
    }
  }
  tablestore_.Start();
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("_synced=1"); }))
      << group.Status() << group.Logs();
  Make(group, "/after", 1);
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("_synced=1"); })) << group.Status();
  group.Kill();
  Recover(tablestore_, {"/before/4", "/after/0", absl::StrCat("/0-0-", std::string(200, 'n'))});
}

}  // namespace
}  // namespace jfs
