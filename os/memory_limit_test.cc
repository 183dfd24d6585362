#include "os/memory_limit.h"

#include <filesystem>
#include <fstream>

#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"

namespace jfs::os {
namespace {

TEST(MemoryLimitTest, TakesTheLowestLimitOfBothVersions) {
  const TemporaryDirectory root;
  const auto write = [&](const std::string& name, const char* text) {
    const std::filesystem::path path = root.path() + name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text;
  };
  EXPECT_GT(MemoryLimit(root.path()), 1u << 20);
  write("/proc/self/cgroup", "0::/pods/one\n");
  write("/sys/fs/cgroup/pods/one/memory.max", "max\n");
  write("/sys/fs/cgroup/pods/memory.max", "5000\n");
  EXPECT_EQ(MemoryLimit(root.path()), 5000u);
  write("/proc/self/cgroup", "3:cpu:/pods\n2:memory:/not/visible\n");
  write("/sys/fs/cgroup/memory/memory.limit_in_bytes", "7000\n");
  EXPECT_EQ(MemoryLimit(root.path()), 7000u);
}

}  // namespace

}  // namespace jfs::os
