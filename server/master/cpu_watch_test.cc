#include "server/master/cpu_watch.h"

#include <fstream>

#include "gtest/gtest.h"

#include "os/testing/temporary_directory.h"

namespace jfs::master {
namespace {

TEST(CpuWatchTest, OnlyTheTimeSinceTheLastLookCounts) {
  const os::TemporaryDirectory directory;
  const std::string path = directory.path() + "/schedstat";
  CpuWatch watch(path);
  EXPECT_FALSE(watch.Look());
  const std::pair<const char*, bool> looks[] = {{"0 0 0", false},
                                                {"9000 10 1", false},
                                                {"9100 70 2", true},
                                                {"9200 80 3", false},
                                                {"?", false}};
  for (const auto& [text, is_short] : looks) {
    std::ofstream(path) << text;
    EXPECT_EQ(watch.Look(), is_short) << text;
  }
}

}  // namespace
}  // namespace jfs::master
