#include "server/processor_watch.h"

#include <fstream>

#include "gtest/gtest.h"

#include "storage/testing/temporary_directory.h"

namespace jfs::server {
namespace {

TEST(ProcessorWatchTest, OnlyTheTimeSinceTheLastLookCounts) {
  const storage::TemporaryDirectory directory;
  const std::string path = directory.path() + "/schedstat";
  ProcessorWatch watch(path);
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
}  // namespace jfs::server
