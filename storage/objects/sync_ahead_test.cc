#include "storage/objects/sync_ahead.h"

#include <cerrno>
#include <fstream>

#include "gtest/gtest.h"

#include "os/posix.h"
#include "os/testing/temporary_directory.h"

namespace jfs::storage {
namespace {

TEST(SyncAheadTest, AnErrorIsReportedOnce) {
  const os::TemporaryDirectory directory;
  std::ofstream(directory.path() + "/file") << "bytes";
  const auto opened = os::OpenDirectory(directory.path());
  ASSERT_TRUE(opened.ok()) << opened.status();
  SyncAhead ahead;
  EXPECT_EQ(ahead.Finish(), 0);
  ahead.Start(-1);
  EXPECT_EQ(ahead.Finish(), EBADF);
  EXPECT_EQ(ahead.Finish(), 0);
  // The error stays known while later syncs succeed.
  ahead.Start(-1);
  for (int i = 0; i < 1000; ++i) ahead.Start(opened->get());
  EXPECT_EQ(ahead.Finish(), EBADF);
  ahead.Start(opened->get());
  EXPECT_EQ(ahead.Finish(), 0);
}

}  // namespace
}  // namespace jfs::storage
