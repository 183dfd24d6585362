// Tests masters in the middle of a recovery. A slow and then unreachable Tablestore keeps them
// there. The tests check their status, what they refuse, and that nothing is lost if they are
// killed.
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "os/testing/temporary_directory.h"
#include "tests/process/mirrored_group.h"

namespace jfs {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;

constexpr int kDirectories = 500;
const std::vector<std::string> kSealSoon = {"--namespace.ots.seal-after-ms=2000"};

// Returns an empty text after a success, else the error.
std::string SafeMode(TestClient* client, ::hadoop::hdfs::SafeModeActionProto action) {
  ::hadoop::hdfs::SetSafeModeRequestProto request;
  request.set_action(action);
  const auto result = client->ipc().Call(rpc::kClientProtocol, "setSafeMode", request);
  if (!result.status.ok()) return result.status.ToString();
  return result.error.has_value() ? result.error->message : "";
}

class RecoveryLoading : public testing::Test {
 protected:
  std::string Path(const std::string& name) { return absl::StrCat(directory_.path(), "/", name); }

  // Makes a mirror of a cluster, and kills the cluster. Sets `count_` to the output of `-count`.
  void LoseACluster() {
    MirroredGroup lost(1, Path("lost"));
    lost.Start(tablestore_, {kUpload});
    TestClient client = lost.Client();
    for (int i = 0; i < kDirectories; ++i) {
      // The names are long, so that the journal has several chunks.
      ASSERT_EQ(client.Mkdirs(absl::StrCat("/a/", i, "-", std::string(240, 'n'))), "");
    }
    ASSERT_EQ(client.Create("/a/file", "holder"), "");
    ASSERT_TRUE(Eventually([&] { return lost.LeaderSays("_synced=1"); })) << lost.Status();
    const Ran count = lost.Fs("-count /");
    ASSERT_EQ(count.status, 0) << count.output;
    count_ = count.output;
    const std::string line = lost.LeaderLine();
    const size_t begin = line.find('=', line.find(" position=")) + 1;
    position_ = line.substr(begin, line.find(' ', begin) - begin);
    lost.Kill();
  }
  // Starts a recovery, and stops it after a part is loaded.
  void HoldInTheMiddle(MirroredGroup* group) {
    // Reads of rows are slow. The last step reads the fence, and that will fail.
    tablestore_.AddFault("delay:ms=2000,operation=GetRange");
    group->Start(tablestore_, {kRecover}, kSealSoon);
    ASSERT_TRUE(Eventually([&] { return group->LeaderSays("phase=data"); })) << group->Status();
    tablestore_.AddFault("drop-request:operation=GetRow");
    ASSERT_TRUE(Eventually([&] { return Loading(*group); })) << group->Status();
  }
  static bool Loading(const MirroredGroup& group) {
    const std::string line = group.LeaderLine();
    return line.find("state=LOADING rows=") != std::string::npos &&
           line.find("state=LOADING rows=0 ") == std::string::npos;
  }
  // Lets the recovery finish, and checks that nothing is missing or there twice.
  void Finishes(MirroredGroup* group) {
    tablestore_.ClearFaults();
    ASSERT_TRUE(Eventually([&] { return group->LeaderSays("state=FINISH"); })) << group->Status();
    EXPECT_EQ(group->Fs("-count /").output, count_);
    EXPECT_TRUE(group->Client().Exists("/a/file"));
    EXPECT_EQ(group->Client().Mkdirs("/b"), kReadOnly);
    EXPECT_TRUE(Eventually([&] { return group->Jfs("-stateHash").status == 0; }))
        << group->Jfs("-stateHash").output;
  }

  os::TemporaryDirectory directory_;
  MockTablestore tablestore_{Path("tablestore")};
  std::string count_, position_;
};

TEST_F(RecoveryLoading, SaysWhereItIsAndRefusesTheRest) {
  ASSERT_NO_FATAL_FAILURE(LoseACluster());
  MirroredGroup group(3, Path("group"));
  ASSERT_NO_FATAL_FAILURE(HoldInTheMiddle(&group));

  // The exit code means that no master serves.
  const Ran detail = group.Jfs("-metaStatus -detail -explain");
  EXPECT_EQ(detail.status, 2) << detail.output;
  EXPECT_THAT(
      detail.output,
      AllOf(ContainsRegex("LEADER [^ ]* state=LOADING rows=[1-9][0-9]* position=" + position_ +
                          " "
                          "percent=[0-9]+ .*phase=(data|journal) "),
            // A follower may have fewer rows.
            ContainsRegex("FOLLOWER [^ ]* state=LOADING rows=[0-9]+ position=" + position_ + " "),
            ContainsRegex("\nthe recovery (is [0-9]+ % through|waits)")));
  const Ran json = group.Jfs("-metaStatus -json");
  EXPECT_EQ(json.status, 2) << json.output;
  EXPECT_THAT(json.output, AllOf(HasSubstr("\"state\": \"LOADING\""),
                                 ContainsRegex("\"position\": \"" + position_ + "\"")));
  const size_t leader = group.Leader();
  EXPECT_TRUE(Eventually([&] {
    const std::string metrics = group.Page(leader, "/metrics");
    return metrics.find("\njfs_recovery_state 1\n") != std::string::npos &&
           metrics.find("\njfs_recovery_rows 0\n") == std::string::npos &&
           metrics.find("\njfs_recovery_percent ") != std::string::npos;
  })) << group.Page(leader, "/metrics");
  EXPECT_THAT(group.Page(leader, "/status"),
              AllOf(HasSubstr("<td>LOADING</td>"), HasSubstr("<h2>Mirror</h2>")));

  // Commands that write also read first.
  for (const char* asks : {"-ls /", "-count /", "-mkdir /b", "-rm /a/file"}) {
    const Ran ran = group.Fs(asks);
    EXPECT_EQ(ran.status, 1) << ran.output;
    EXPECT_THAT(ran.output,
                ContainsRegex("The namespace is being loaded from its mirror, [0-9]+% so far"));
  }
  TestClient client(group.rpc_ports(), 3 * kSecond);
  EXPECT_EQ(client.Mkdirs("/b"), kReadOnly);
  EXPECT_EQ(client.Create("/b", "holder"), kReadOnly);
  EXPECT_EQ(SafeMode(&client, ::hadoop::hdfs::SAFEMODE_ENTER), kReadOnly);
  // This belongs to the cluster and not to the tree, so it is always known.
  EXPECT_EQ(SafeMode(&client, ::hadoop::hdfs::SAFEMODE_GET), "");

  const Ran disabled = group.Jfs("-metaDisable -force");
  EXPECT_EQ(disabled.status, 1) << disabled.output;
  EXPECT_THAT(disabled.output, HasSubstr("recovery mode"));
  ASSERT_NO_FATAL_FAILURE(Finishes(&group));
}

TEST_F(RecoveryLoading, GoesOnWhenTheLeaderIsKilled) {
  ASSERT_NO_FATAL_FAILURE(LoseACluster());
  MirroredGroup group(3, Path("group"));
  ASSERT_NO_FATAL_FAILURE(HoldInTheMiddle(&group));
  const size_t killed = group.Leader();
  group.process(killed).Kill();
  ASSERT_TRUE(Eventually([&] { return Loading(group); })) << group.Status();
  group.StartOne(killed, tablestore_, {kRecover}, kSealSoon);
  ASSERT_NO_FATAL_FAILURE(Finishes(&group));
}

TEST_F(RecoveryLoading, GoesOnWhenAllAreKilledAndIsNotLeftHalfway) {
  ASSERT_NO_FATAL_FAILURE(LoseACluster());
  MirroredGroup group(3, Path("group"));
  ASSERT_NO_FATAL_FAILURE(HoldInTheMiddle(&group));
  group.Kill();
  // Leave recovery mode too early.
  group.Start(tablestore_, {kUpload});
  ASSERT_TRUE(Eventually([&] { return group.LeaderSays("the recovery is not finished"); }))
      << group.Status();
  EXPECT_THAT(group.Jfs("-metaStatus -explain").output,
              HasSubstr("...recovery.mode is false: set it to true again on all masters until "
                        "'nameraft master status' says state=FINISH"));
  EXPECT_EQ(group.Client().Mkdirs("/b"), kReadOnly);
  group.Terminate();
  group.Start(tablestore_, {kRecover}, kSealSoon);
  ASSERT_NO_FATAL_FAILURE(Finishes(&group));
}

}  // namespace
}  // namespace jfs
