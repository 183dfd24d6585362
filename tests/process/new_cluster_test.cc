// Loses disks of real masters, and brings the cluster back from what is left.
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"
#include "tests/process/jindo_process.h"
#include "tests/process/master_process.h"

namespace jfs {
namespace {

using testing::HasSubstr;
namespace fs = std::filesystem;

constexpr int kMade = 50;

class NewCluster : public testing::Test {
 protected:
  NewCluster() : flags_({Directory("1"), Directory("2"), Directory("3")}), masters_(3) {}

  std::string Directory(const std::string& name) {
    const std::string path = absl::StrCat(directory_.path(), "/", name);
    fs::create_directory(path);
    return path;
  }
  void Empty(size_t master) {
    fs::remove_all(flags_.meta_dirs[master]);
    fs::create_directory(flags_.meta_dirs[master]);
  }
  std::string Log() { return absl::StrCat(directory_.path(), "/log-", ++logs_); }

  void StartAll() {
    for (size_t i = 0; i < 3; ++i) {
      masters_[i] = std::make_unique<MasterProcess>(flags_.ToVector(i), Log());
    }
  }
  // Runs a task of the master's program. Returns the exit code, and sets *log.
  int Perform(size_t master, const std::vector<std::string>& task, std::string* log) {
    std::vector<std::string> flags = flags_.ToVector(master);
    flags.insert(flags.end(), task.begin(), task.end());
    MasterProcess process(flags, Log());
    const int code = process.WaitForEnd();
    *log = process.log();
    return code;
  }
  void MakeDirectories() {
    TestClient client(flags_.rpc_ports);
    for (int i = 0; i < kMade; ++i) ASSERT_EQ(client.Mkdirs(absl::StrCat("/kept-", i)), "");
    // One of the masters may lack what came last.
    const std::string compare =
        absl::StrCat("jfs -stateHash --wait 60 --masters=", MastersText(flags_.rpc_ports));
    ASSERT_EQ(RunJindo(compare).status, 0);
  }
  // The cluster has everything, and goes on when any of its masters dies.
  void ExpectWhole() {
    TestClient client(flags_.rpc_ports);
    for (int i = 0; i < kMade; ++i) EXPECT_TRUE(client.Exists(absl::StrCat("/kept-", i))) << i;
    for (size_t i = 0; i < 3; ++i) {
      ASSERT_EQ(client.Mkdirs(absl::StrCat("/with-three-", i)), "");
      ASSERT_TRUE(Eventually([&] { return Followers() == 2; }));
      masters_[i]->Kill();
      EXPECT_EQ(client.Mkdirs(absl::StrCat("/with-two-", i)), "");
      masters_[i] = std::make_unique<MasterProcess>(flags_.ToVector(i), Log());
    }
  }
  std::string Status() const {
    return RunJindo(absl::StrCat("jfs -metaStatus --masters=", MastersText(flags_.rpc_ports)))
        .output;
  }
  // Returns how many masters follow a leader and have its state.
  int Followers() const {
    const std::string status = Status();
    int followers = 0;
    for (size_t at = status.find("FOLLOWER"); at != std::string::npos;
         at = status.find("FOLLOWER", at + 1)) {
      ++followers;
    }
    return followers;
  }

  os::TemporaryDirectory directory_;
  const GroupFlags flags_;
  std::vector<std::unique_ptr<MasterProcess>> masters_;
  int logs_ = 0;
};

TEST_F(NewCluster, FromTheLastDisk) {
  StartAll();
  MakeDirectories();
  for (const auto& master : masters_) master->Kill();
  Empty(0);
  Empty(2);
  std::string log;
  ASSERT_EQ(Perform(1, {"--rescue"}, &log), 0) << log;
  EXPECT_THAT(log, HasSubstr("this disk is prepared"));
  EXPECT_THAT(log, HasSubstr("the last changes may be missing"));
  StartAll();
  ExpectWhole();
}

// Master 2 gets an old copy of its disk while the others live. Together with master 3, which was
// away, it would be a majority that lacks something acknowledged.
TEST_F(NewCluster, AnOldCopyOfADiskDoesNotCount) {
  StartAll();
  MakeDirectories();
  const std::string copy = absl::StrCat(directory_.path(), "/copy");
  masters_[1]->Terminate();
  ASSERT_EQ(masters_[1]->WaitForEnd(), 0);
  fs::copy(flags_.meta_dirs[1], copy, fs::copy_options::recursive);
  masters_[1] = std::make_unique<MasterProcess>(flags_.ToVector(1), Log());
  ASSERT_TRUE(Eventually([&] { return Followers() == 2; }));
  masters_[2]->Kill();
  ASSERT_EQ(TestClient(flags_.rpc_ports).Mkdirs("/acknowledged"), "");

  masters_[0]->Kill();
  masters_[1]->Kill();
  fs::remove_all(flags_.meta_dirs[1]);
  fs::rename(copy, flags_.meta_dirs[1]);
  masters_[1] = std::make_unique<MasterProcess>(flags_.ToVector(1), Log());
  masters_[2] = std::make_unique<MasterProcess>(flags_.ToVector(2), Log());
  ASSERT_TRUE(masters_[1]->WaitForLog("namespace.meta-dir was copied here")) << masters_[1]->log();
  ASSERT_TRUE(Eventually([&] { return Status().find("CANDIDATE") != std::string::npos; }));
  masters_[0] = std::make_unique<MasterProcess>(flags_.ToVector(0), Log());
  EXPECT_TRUE(TestClient(flags_.rpc_ports).Exists("/acknowledged"));
  EXPECT_TRUE(masters_[1]->WaitForLog("this master is voting again")) << masters_[1]->log();
  ExpectWhole();
}

TEST_F(NewCluster, AnEmptyDiskRescuesNothing) {
  std::string log;
  EXPECT_EQ(Perform(1, {"--rescue"}, &log), 1);
  EXPECT_THAT(log, HasSubstr("is empty"));
}

TEST_F(NewCluster, FromABackup) {
  StartAll();
  MakeDirectories();
  const std::string backup = absl::StrCat(directory_.path(), "/backup");
  const Ran taken =
      RunJindo(absl::StrCat("jfs -backup ", backup, " --masters=", MastersText(flags_.rpc_ports)));
  ASSERT_EQ(taken.status, 0) << taken.output;
  ASSERT_EQ(TestClient(flags_.rpc_ports).Mkdirs("/later"), "");
  std::string log;
  for (const auto& master : masters_) master->Kill();
  EXPECT_EQ(Perform(0, {"--restore", backup}, &log), 1);
  EXPECT_THAT(log, HasSubstr("is not empty"));
  for (size_t i = 0; i < 3; ++i) Empty(i);
  ASSERT_EQ(Perform(0, {"--restore", backup}, &log), 0) << log;
  EXPECT_THAT(log, HasSubstr("are missing"));
  StartAll();
  EXPECT_FALSE(TestClient(flags_.rpc_ports).Exists("/later"));
  ExpectWhole();
}

}  // namespace
}  // namespace jfs
