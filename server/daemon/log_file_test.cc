#include "server/daemon/log_file.h"

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::daemon {
namespace {

std::string ReadLine(const std::string& path) {
  std::string line;
  std::getline(std::ifstream(path), line);
  return line;
}

TEST(LogFile, OneThatCannotBeOpenedAgainKeepsItsFileAndHindersNoOther) {
  const std::string a = testing::TempDir() + "/a.log", b = testing::TempDir() + "/b.log";
  ASSERT_TRUE(LogFile::Open(a).ok());  // this one is forgotten at once
  const auto first = LogFile::Open(a), second = LogFile::Open(b);
  ASSERT_TRUE(first.ok() && second.ok());
  const auto append = [&](const char* letter) {
    EXPECT_EQ(write((*first)->fd(), letter, 1), 1);
    EXPECT_EQ(write((*second)->fd(), letter, 1), 1);
  };
  std::filesystem::rename(a, a + ".1");
  std::filesystem::rename(b, b + ".1");
  std::filesystem::create_symlink(a + ".victim", a);
  append("x");
  EXPECT_THAT(MessageOf(LogFile::ReopenAll()), testing::HasSubstr("cannot open the log file " + a));
  append("y");
  std::filesystem::remove(a);
  EXPECT_TRUE(LogFile::ReopenAll().ok());
  append("z");
  EXPECT_EQ(ReadLine(a + ".1"), "xy");
  EXPECT_EQ(ReadLine(a), "z");
  EXPECT_EQ(ReadLine(b + ".1"), "x");
  EXPECT_EQ(ReadLine(b), "yz");
}

}  // namespace
}  // namespace jfs::daemon
