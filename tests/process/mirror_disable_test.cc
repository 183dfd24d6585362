// Tests `nameraft mirror disable`: its output, what the masters do afterwards with each
// configuration, and a recovery from the remaining mirror.
#include <string>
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
using testing::Not;

class MirrorDisable : public testing::Test {
 protected:
  std::string Path(const std::string& name) { return absl::StrCat(directory_.path(), "/", name); }

  // Creates directories, and waits until the mirror has them all.
  void Mirrored(MirroredGroup* group, int directories) {
    TestClient client = group->Client();
    for (int i = 0; i < directories; ++i) {
      ASSERT_EQ(client.Mkdirs(absl::StrCat("/mirrored/", i)), "") << group->Status();
    }
    ASSERT_TRUE(Eventually([&] { return group->LeaderSays("_synced=1"); })) << group->Status();
  }
  void Serves(MirroredGroup* group, const std::string& path) {
    ASSERT_EQ(TestClient(group->rpc_ports(), 30 * kSecond).Mkdirs(path), "")
        << group->Status() << group->Logs();
    EXPECT_FALSE(group->LeaderSays("_synced")) << group->Status();
  }

  os::TemporaryDirectory directory_;
  MockTablestore tablestore_{Path("tablestore")};
};

TEST_F(MirrorDisable, GivesTheMirrorUpForGood) {
  MirroredGroup group(3, Path("group"));
  group.Start(tablestore_, {kUpload});
  Mirrored(&group, 5);

  const Ran asked = group.Jfs("-metaDisable", "no\\n");
  EXPECT_EQ(asked.status, 1) << asked.output;
  EXPECT_THAT(asked.output, AllOf(HasSubstr("gives up the mirror"), HasSubstr("nothing was done")));
  const Ran guest = group.Jfs("-metaDisable -force --user guest");
  EXPECT_EQ(guest.status, 1) << guest.output;
  EXPECT_THAT(guest.output, HasSubstr("uperuser"));
  EXPECT_TRUE(Eventually([&] { return group.LeaderSays("mirror=on"); })) << group.Status();

  const Ran done = group.Jfs("-metaDisable", "yes\\n");
  EXPECT_EQ(done.status, 0) << done.output;
  EXPECT_THAT(done.output, HasSubstr("The mirror is given up. Remove namespace.mirror.uri or set"));
  // The status explains that the configuration has no effect.
  const Ran explained = group.Jfs("-metaStatus -detail -explain");
  EXPECT_EQ(explained.status, 0) << explained.output;
  EXPECT_THAT(explained.output,
              AllOf(Not(HasSubstr("_synced")), HasSubstr("this cluster has no mirror yet: "),
                    HasSubstr("mirror rebuild")));
  const Ran again = group.Jfs("-metaDisable");
  EXPECT_EQ(again.status, 0) << again.output;
  EXPECT_THAT(again.output, HasSubstr("This cluster has no mirror."));
  Serves(&group, "/behind");

  group.Terminate();
  group.Start(tablestore_, {kUpload});
  Serves(&group, "/with-the-key");
  EXPECT_THAT(group.process(1).log(), HasSubstr("has no effect yet"));
  group.Kill();
  group.Start(tablestore_, {});
  Serves(&group, "/without-the-key");
  EXPECT_TRUE(group.Client().Exists("/behind"));
  EXPECT_TRUE(Eventually([&] {
    return group.Jfs("-metaStatus -explain").output.find("this cluster has no mirror\n") !=
           std::string::npos;
  })) << group.Jfs("-metaStatus -explain").output;
  group.Terminate();

  // A cluster can recover from the remaining mirror. It gets the state at the time of 'nameraft
  // mirror disable'.
  MirroredGroup recovered(1, Path("recovered"));
  recovered.Start(tablestore_, {kRecover}, {"--namespace.ots.seal-after-ms=2000"});
  ASSERT_TRUE(Eventually([&] { return recovered.LeaderSays("state=FINISH"); }))
      << recovered.Status();
  EXPECT_TRUE(recovered.Client().Exists("/mirrored/4"));
  EXPECT_FALSE(recovered.Client().Exists("/behind"));
  const Ran in_recovery = recovered.Jfs("-metaDisable -force");
  EXPECT_EQ(in_recovery.status, 1) << in_recovery.output;
  EXPECT_THAT(in_recovery.output, HasSubstr("recovery mode"));
  recovered.Terminate();
  recovered.Start(tablestore_, {kUpload});
  TestClient client = recovered.Client();
  ASSERT_TRUE(Eventually([&] { return client.Mkdirs("/next").empty(); })) << recovered.Status();
  EXPECT_TRUE(Eventually([&] {
    return recovered.LeaderSays("_synced=1") && recovered.LeaderSays("mirrored=2:");
  })) << recovered.Status();

  // The cluster that gave the mirror up can run at the same time.
  group.Start(tablestore_, {});
  Serves(&group, "/beside");
}

// The flushed state is from the time before 'nameraft mirror disable', and only the log has the
// change. The master needs more than one step to apply the log up to there.
TEST_F(MirrorDisable, IsHeardOfInTheLogOfAKilledMaster) {
  MirroredGroup group(1, Path("group"));
  group.Start(tablestore_, {kUpload});
  Mirrored(&group, 3);
  group.Terminate();
  group.Start(tablestore_, {kUpload});
  Mirrored(&group, 600);
  ASSERT_EQ(group.Jfs("-metaDisable -force").status, 0);
  group.Kill();
  group.Start(tablestore_, {});
  Serves(&group, "/behind");
  EXPECT_TRUE(group.Client().Exists("/mirrored/599"));
}

// If the mirror was not given up, a master with a log is refused as well.
TEST_F(MirrorDisable, WithoutItAKilledMasterIsRefused) {
  MirroredGroup group(1, Path("group"));
  group.Start(tablestore_, {kUpload});
  Mirrored(&group, 3);
  group.Kill();
  group.Start(tablestore_, {});
  EXPECT_EQ(group.process(0).WaitForEnd(), 1);
  EXPECT_THAT(group.process(0).log(),
              AllOf(HasSubstr("async.ots.enabled is false"), HasSubstr("mirror disable"),
                    HasSubstr("is started with the key once")));
}

// A master that was stopped during 'nameraft mirror disable' may refuse to start. It does not if it
// gets the change together with the end of its log. The refusal says what to do.
TEST_F(MirrorDisable, WhoWasAwayHearsOfItOrIsStartedOnceMoreWithTheKey) {
  MirroredGroup group(3, Path("group"));
  group.Start(tablestore_, {kUpload});
  Mirrored(&group, 3);
  group.process(2).Terminate();
  ASSERT_EQ(group.process(2).WaitForEnd(), 0);
  ASSERT_TRUE(Eventually([&] { return group.Jfs("-metaDisable -force").status == 0; }));
  group.StartOne(2, tablestore_, {});
  // It may report its status before it has got the entry that makes it refuse. Only an equal state
  // hash shows that it has applied 'nameraft mirror disable'.
  ASSERT_TRUE(Eventually([&] {
    return !group.process(2).running() || group.Jfs("-stateHash").status == 0;
  })) << group.Status();
  if (!group.process(2).running()) {
    EXPECT_THAT(group.process(2).log(), HasSubstr("is started with the key once"));
    group.StartOne(2, tablestore_, {kUpload});
  }
  EXPECT_TRUE(Eventually([&] { return group.Jfs("-metaStatus").status == 0; })) << group.Status();
  EXPECT_TRUE(Eventually([&] { return group.Jfs("-stateHash").status == 0; }))
      << group.Jfs("-stateHash").output << group.Logs();
  group.process(2).Terminate();
  ASSERT_EQ(group.process(2).WaitForEnd(), 0);
  group.StartOne(2, tablestore_, {});
  EXPECT_TRUE(Eventually([&] { return group.Jfs("-metaStatus").status == 0; })) << group.Status();
}

// A new cluster finds the mirror of another cluster. It has no mirror of its own that it could give
// up.
TEST_F(MirrorDisable, BeforeItIsDecidedTheKeyIsTheWayOut) {
  {
    MirroredGroup first(1, Path("first"));
    first.Start(tablestore_, {kUpload});
    Mirrored(&first, 3);
  }
  MirroredGroup group(1, Path("group"));
  group.Start(tablestore_, {kUpload});
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("belongs to another cluster"); }))
      << group.Status();
  EXPECT_TRUE(group.LeaderSays("if it is new, start it with ...async.ots.enabled=false"))
      << group.Status();
  const Ran disabled = group.Jfs("-metaDisable -force");
  EXPECT_EQ(disabled.status, 1) << disabled.output;
  EXPECT_THAT(disabled.output, HasSubstr("set ...async.ots.enabled to false on all masters"));
  group.Terminate();
  group.Start(tablestore_, {});
  Serves(&group, "/a");
}

}  // namespace
}  // namespace jfs
