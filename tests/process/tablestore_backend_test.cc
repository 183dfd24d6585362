// Masters with namespace.backend.type=ots: their log is in Tablestore.
#include <chrono>
#include <filesystem>
#include <string>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"
#include "tests/process/mirrored_group.h"

namespace jfs {
namespace {

class TablestoreBackend : public testing::Test {
 protected:
  std::string Path(const std::string& name) { return absl::StrCat(directory_.path(), "/", name); }
  os::TemporaryDirectory directory_;
};

TEST_F(TablestoreBackend, AnotherMasterGoesOnAndNothingIsLost) {
  const MockTablestore tablestore(Path("tablestore"));
  {
    MirroredGroup group(3, Path("masters"), "ots");
    group.Start(tablestore, {});
    TestClient client = group.Client();
    ASSERT_EQ(client.Mkdirs("/a"), "") << group.Logs();
    // Each master knows only itself, and jindo asks them all.
    EXPECT_TRUE(Eventually([&] { return group.Jfs("-metaStatus").status == 0; })) << group.Status();
    for (int time = 0; time < 3; ++time) {
      const size_t leader = group.Leader();
      group.process(leader).Kill();
      ASSERT_EQ(client.Mkdirs(absl::StrCat("/a/", time)), "") << group.Logs();
      // With its disk, or with an empty one.
      if (time == 1) {
        std::filesystem::remove_all(absl::StrCat(Path("masters"), "/master-", leader));
        std::filesystem::create_directory(absl::StrCat(Path("masters"), "/master-", leader));
      }
      group.StartOne(leader, tablestore, {});
    }
    group.Kill();
  }
  // All disks are lost, too.
  MirroredGroup group(1, Path("new"), "ots");
  group.Start(tablestore, {});
  TestClient client = group.Client();
  for (int time = 0; time < 3; ++time) {
    EXPECT_TRUE(client.Exists(absl::StrCat("/a/", time))) << group.Logs();
  }
  EXPECT_EQ(client.Mkdirs("/b"), "");
  group.Terminate();
}

TEST_F(TablestoreBackend, TheMirrorOfAnotherBackendIsLeftAlone) {
  const MockTablestore tablestore(Path("tablestore"));
  MirroredGroup owner(1, Path("owner"), "rocksdb");
  owner.Start(tablestore, {kUpload});
  TestClient client = owner.Client();
  ASSERT_EQ(client.Mkdirs("/a"), "") << owner.Logs();
  MirroredGroup group(1, Path("masters"), "ots");
  group.Start(tablestore, {});
  EXPECT_TRUE(Eventually([&] {
    return group.Logs().find("has the mirror of a cluster with another namespace.backend.type") !=
           std::string::npos;
  })) << group.Logs();
  EXPECT_EQ(group.Status().rfind("LEARNER ", 0), 0u) << group.Status();
  group.Terminate();
  // The mirror is still that of its owner.
  ASSERT_EQ(client.Mkdirs("/b"), "");
  EXPECT_TRUE(Eventually([&] { return owner.LeaderSays("_synced=1"); })) << owner.Status();
  owner.Terminate();
}

TEST_F(TablestoreBackend, GoesOnWithTheMirrorOfMastersWithRaft) {
  const MockTablestore tablestore(Path("tablestore"));
  {
    MirroredGroup group(3, Path("raft"));
    group.Start(tablestore, {kUpload, kWait});
    TestClient client = group.Client();
    for (int i = 0; i < 30; ++i) ASSERT_EQ(client.Mkdirs(absl::StrCat("/a/", i)), "");
    group.Kill();
  }
  {
    MirroredGroup group(2, Path("ots"), "ots");
    group.Start(tablestore, {kRecover}, {"--namespace.ots.seal-after-ms=2000"});
    ASSERT_EQ(group.Client().Mkdirs("/b"), "") << group.Logs();
    EXPECT_TRUE(Eventually([&] { return group.Jfs("-metaStatus").status == 0; })) << group.Status();
    group.Kill();
  }
  // From now on the key is not needed, nor a disk.
  MirroredGroup group(1, Path("new"), "ots");
  group.Start(tablestore, {});
  TestClient client = group.Client();
  EXPECT_TRUE(client.Exists("/a/29")) << group.Logs();
  EXPECT_TRUE(client.Exists("/b"));
}

TEST_F(TablestoreBackend, ARecoveryDoesNotBeginAnEmptyTree) {
  const MockTablestore tablestore(Path("tablestore"));
  MirroredGroup group(1, Path("masters"), "ots");
  group.Start(tablestore, {kRecover});
  EXPECT_TRUE(Eventually([&] {
    return group.Logs().find("there is no mirror to load") != std::string::npos;
  })) << group.Logs();
  EXPECT_EQ(group.LeaderLine(), "");
}

// The journal is a mirror, too. So three masters with Raft can recover from it.
TEST_F(TablestoreBackend, MastersWithRaftGoOnWithItsMirror) {
  const MockTablestore tablestore(Path("tablestore"));
  {
    MirroredGroup group(1, Path("one"), "ots");
    group.Start(tablestore, {});
    TestClient client = group.Client();
    for (int i = 0; i < 30; ++i) ASSERT_EQ(client.Mkdirs(absl::StrCat("/a/", i)), "");
    const Ran refused = group.Jfs("-metaDisable", "yes\n");
    EXPECT_NE(refused.status, 0);
    EXPECT_NE(refused.output.find("with namespace.backend.type=ots"), std::string::npos)
        << refused.output;
    group.Terminate();
  }
  MirroredGroup group(3, Path("three"));
  group.Start(tablestore, {kRecover}, {"--namespace.ots.seal-after-ms=2000"});
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("state=FINISH"); })) << group.Status();
  group.Terminate();
  group.Start(tablestore, {kUpload});
  TestClient client = group.Client();
  ASSERT_TRUE(Eventually([&] { return client.Mkdirs("/b").empty(); })) << group.Status();
  EXPECT_TRUE(client.Exists("/a/29"));
}

}  // namespace
}  // namespace jfs
