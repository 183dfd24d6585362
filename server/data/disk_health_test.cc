#include "core/data_node/replicas/disk_health.h"

#include <gtest/gtest.h>

#include "server/data/thread_env.h"

namespace jfs::data_server {
namespace {

// The free space of a real disk changes with other tests.
class SpaceOnlyDisk final : public blocks::Disk {
 public:
  absl::StatusOr<Space> GetSpace() override { return space; }

  const std::string& path() const override { return path_; }
  absl::StatusOr<std::unique_ptr<blocks::File>> Open(const std::string&, Mode) override {
    return Unused();
  }
  absl::StatusOr<std::vector<std::string>> List(const std::string&) override { return Unused(); }
  absl::Status Rename(const std::string&, const std::string&, Mode) override { return Unused(); }
  absl::Status Link(const std::string&, const std::string&) override { return Unused(); }
  absl::Status Remove(const std::string&) override { return Unused(); }
  absl::Status MakeFolder(const std::string&) override { return Unused(); }
  absl::Status SyncNames(const std::string&) override { return Unused(); }

  Space space = {.capacity = 1000, .free = 150};

 private:
  static absl::Status Unused() { return absl::UnimplementedError("this disk has no files"); }

  const std::string path_ = "/disk";
};

TEST(DiskHealthTest, ADiskIsFullBeforeItRefusesABlock) {
  ThreadEnv env;
  SpaceOnlyDisk disk;
  blocks::DiskHealth health(&env, {&disk}, /*reserve_bytes=*/0);
  health.SetScanned(&disk, true);
  ASSERT_TRUE(health.Choose(100, [](blocks::Disk*) { return absl::OkStatus(); }).ok());
  const auto problem_with = [&](uint64_t free) {
    disk.space.free = free;
    EXPECT_EQ(health.Check(&disk, absl::OkStatus), absl::OkStatus());
    return health.StatusOf(&disk).problem();
  };
  EXPECT_EQ(problem_with(99), "full disk /disk");
  EXPECT_EQ(problem_with(100), "");
}

class SteppedEnv final : public ThreadEnv {
 public:
  Micros Now() override { return now; }
  Micros now{kSecond};
};

TEST(DiskHealthTest, ADiskIsSlowWhileItsSyncsAre) {
  SteppedEnv env;
  SpaceOnlyDisk disk;
  blocks::DiskHealth health(&env, {&disk}, /*reserve_bytes=*/0);
  health.SetScanned(&disk, true);
  const auto problem_after_syncs = [&](int rounds, int at_once, uint64_t bytes, Duration latency) {
    for (int i = 0; i < rounds * at_once; ++i) {
      if (i % at_once == 0) env.now = env.now + latency;
      health.NoteSync(&disk, bytes, latency);
    }
    return health.StatusOf(&disk).problem();
  };
  const auto problem_after_probes = [&](int rounds, Duration latency) {
    for (int i = 0; i < rounds; ++i) {
      EXPECT_TRUE(health
                      .Check(&disk,
                             [&] {
                               env.now = env.now + latency;
                               return absl::OkStatus();
                             })
                      .ok());
    }
    return health.StatusOf(&disk).problem();
  };
  EXPECT_EQ(problem_after_probes(20, kSecond), "") << "no writer has suffered";
  EXPECT_EQ(problem_after_syncs(1, 100, 100, 5 * kSecond), "") << "one stall";
  EXPECT_EQ(problem_after_syncs(20, 1, 64 << 20, kSecond), "") << "many bytes";
  EXPECT_EQ(problem_after_syncs(6, 1, 100, 400 * kMillisecond), "slow disk /disk");
  EXPECT_EQ(problem_after_probes(20, 800 * kMillisecond), "slow disk /disk");
  EXPECT_EQ(problem_after_probes(11, kMillisecond), "slow disk /disk");
  EXPECT_EQ(problem_after_probes(1, kMillisecond), "");
}

}  // namespace
}  // namespace jfs::data_server
