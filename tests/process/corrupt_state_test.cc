// Corrupts the state or the log on the disks of masters that do not run, and starts them again.
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"
#include "tests/process/master_process.h"

namespace jfs {
namespace {

using testing::HasSubstr;
namespace fs = std::filesystem;

void FlipBit(const fs::path& path, std::streamoff offset) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekg(offset);
  const int byte = file.get();
  file.seekp(offset);
  file.put(static_cast<char>(byte ^ 4));
}

// Flips a bit in the first block of each table.
void InjectStateCorruption(const std::string& meta_dir) {
  int corrupt = 0;
  for (const auto& entry : fs::recursive_directory_iterator(meta_dir + "/state")) {
    if (entry.path().extension() != ".sst") continue;
    FlipBit(entry.path(), 20);
    ++corrupt;
  }
  ASSERT_GT(corrupt, 0) << "the state was not written when the master ended";
}

class CorruptState : public testing::Test {
 protected:
  std::string Directory(const std::string& name) {
    const std::string path = absl::StrCat(directory_.path(), "/", name);
    fs::create_directory(path);
    return path;
  }
  std::string Log(const std::string& name) {
    return absl::StrCat(directory_.path(), "/", name, ".log");
  }

  os::TemporaryDirectory directory_;
};

// One state is corrupt, and another master has an empty disk. Only the third one is whole.
TEST_F(CorruptState, OneWholeMasterIsEnough) {
  const GroupFlags flags({Directory("1"), Directory("2"), Directory("3")});
  std::vector<std::unique_ptr<MasterProcess>> masters(3);
  const auto start = [&](const std::string& run) {
    for (size_t i = 0; i < 3; ++i) {
      masters[i] =
          std::make_unique<MasterProcess>(flags.ToVector(i), Log(absl::StrCat(run, "-", i + 1)));
    }
  };
  start("first");
  {
    TestClient client(flags.rpc_ports);
    for (int i = 0; i < 50; ++i) ASSERT_EQ(client.Mkdirs(absl::StrCat("/kept-", i)), "");
  }
  for (const auto& master : masters) master->Terminate();
  for (const auto& master : masters) ASSERT_EQ(master->WaitForEnd(), 0) << master->log();

  InjectStateCorruption(flags.meta_dirs[0]);
  fs::remove_all(flags.meta_dirs[2]);
  fs::create_directory(flags.meta_dirs[2]);
  start("second");
  TestClient client(flags.rpc_ports);
  for (int i = 0; i < 50; ++i) EXPECT_TRUE(client.Exists(absl::StrCat("/kept-", i))) << i;
  ASSERT_EQ(client.Mkdirs("/more"), "");
  EXPECT_TRUE(masters[0]->WaitForLog("state restored from a snapshot")) << masters[0]->log();
  EXPECT_THAT(masters[0]->log(), HasSubstr("block checksum mismatch"));
  EXPECT_TRUE(masters[2]->WaitForLog("this master is voting again")) << masters[2]->log();

  // Now the two that were corrupt are enough.
  masters[1]->Kill();
  EXPECT_EQ(client.Mkdirs("/without-the-second"), "");
  EXPECT_TRUE(client.Exists("/kept-0"));
}

// After a normal stop, the state has everything. So a corrupt log does no harm.
TEST_F(CorruptState, AMasterAloneGoesOnWithACorruptLog) {
  const MasterFlags flags{.meta_dir = Directory("meta")};
  {
    MasterProcess master(flags.ToVector(), Log("first"));
    TestClient client({flags.rpc_port});
    for (int i = 0; i < 50; ++i) ASSERT_EQ(client.Mkdirs(absl::StrCat("/kept-", i)), "");
    master.Terminate();
    ASSERT_EQ(master.WaitForEnd(), 0);
  }
  // The first blocks of the oldest segment, after its header.
  fs::path oldest;
  for (const auto& entry : fs::directory_iterator(flags.meta_dir + "/log")) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with("segment-")) continue;
    if (oldest.empty() || name < oldest.filename().string()) oldest = entry.path();
  }
  ASSERT_FALSE(oldest.empty());
  for (int block = 2; block < 6; ++block) FlipBit(oldest, block * 4096 + 100);
  for (const char* const run : {"second", "third"}) {
    MasterProcess master(flags.ToVector(), Log(run));
    TestClient client({flags.rpc_port});
    EXPECT_EQ(client.Mkdirs(absl::StrCat("/", run)), "") << master.log();
    for (int i = 0; i < 50; ++i) EXPECT_TRUE(client.Exists(absl::StrCat("/kept-", i))) << i;
    const bool repaired = std::string(run) == "third";
    EXPECT_EQ(master.log().find("the log is corrupt") == std::string::npos, repaired);
  }
}

TEST_F(CorruptState, AMasterAloneSaysWhatHelps) {
  const MasterFlags flags{.meta_dir = Directory("meta")};
  {
    MasterProcess master(flags.ToVector(), Log("first"));
    ASSERT_EQ(TestClient({flags.rpc_port}).Mkdirs("/a"), "");
    master.Terminate();
    ASSERT_EQ(master.WaitForEnd(), 0);
  }
  InjectStateCorruption(flags.meta_dir);
  MasterProcess master(flags.ToVector(), Log("second"));
  EXPECT_EQ(master.WaitForEnd(), 1);
  EXPECT_THAT(master.log(),
              HasSubstr("This master is alone, so no other one can replace its state"));
}

}  // namespace
}  // namespace jfs
