#include "server/master/audit/audit_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <functional>
#include <string>

#include "absl/time/clock.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "os/posix.h"
#include "os/testing/eventually.h"
#include "os/testing/temporary_directory.h"

namespace jfs::master {
namespace {

using testing::HasSubstr;

class AuditFileTest : public testing::Test {
 protected:
  void Open() { file_ = *AuditFile::Open(config_, limits_); }
  // Adds a line, and waits until it is written or dropped.
  void Put(const std::string& line) {
    const auto done = [&] { return file_->counts().written + file_->counts().dropped; };
    const uint64_t before = done();
    file_->Add(line);
    ASSERT_TRUE(Eventually([&] { return done() > before; }));
  }
  std::string Read(const std::string& suffix = "") const {
    return os::ReadSmallFile(config_.path + suffix, 1 << 20).value_or("missing");
  }

  const os::TemporaryDirectory directory_;
  AuditConfig config_{.path = directory_.path() + "/audit.log", .file_bytes = 0, .old_files = 2};
  AuditFile::Limits limits_{.gather = 0, .timeout = 50 * kSecond};
  std::unique_ptr<AuditFile> file_;
};

TEST_F(AuditFileTest, WritesWhatWaitsAtTheEndAndGoesOnAfterARestart) {
  limits_.gather = 3600 * kSecond;
  for (const char* line : {"one\n", "two\n"}) {
    Open();
    file_->Add(line);
    file_.reset();
  }
  EXPECT_EQ(Read(), "one\ntwo\n");
}

TEST_F(AuditFileTest, KeepsOnlySomeFullFiles) {
  config_.file_bytes = 4;
  Open();
  for (int i = 1; i <= 7; ++i) Put(Concat(i, "\n"));
  EXPECT_EQ(Read(), "7\n");
  EXPECT_EQ(Read(".1"), "5\n6\n");
  EXPECT_EQ(Read(".2"), "3\n4\n");
  EXPECT_EQ(Read(".3"), "missing");
}

TEST_F(AuditFileTest, KeepsNoMoreFilesWhileSpaceIsShort) {
  config_.file_bytes = 1;
  Open();
  file_->SetShortOfSpace(true);
  for (int i = 1; i <= 4; ++i) Put(Concat(i, "\n"));
  EXPECT_EQ(Read(".1"), "3\n");
  EXPECT_EQ(Read(".2"), "missing");
}

TEST_F(AuditFileTest, GoesOnIfTheFileCannotBeMoved) {
  config_.file_bytes = 1;
  Open();
  for (const char* line : {"1\n", "2\n"}) Put(line);
  std::filesystem::create_directory(config_.path + ".0");
  for (const char* line : {"3\n", "4\n"}) Put(line);
  EXPECT_EQ(Read(), "2\n3\n4\n");
  EXPECT_EQ(Read(".1"), "1\n");
}

TEST_F(AuditFileTest, BeginsANewFileWhenSomebodyMovesIt) {
  Open();
  Put("one\n");
  std::filesystem::rename(config_.path, config_.path + ".old");
  Put("two\n");
  EXPECT_EQ(Read(".old"), "one\n");
  EXPECT_EQ(Read(), "two\n");
}

TEST_F(AuditFileTest, CountsWhatAFullDiskRefusesAndSaysSoLater) {
  std::filesystem::create_symlink("/dev/full", config_.path);
  Open();
  Put("one\n");
  Put("two\n");
  std::filesystem::remove(config_.path);
  Put("three\n");
  EXPECT_EQ(file_->counts().written, 1u);
  EXPECT_EQ(file_->counts().dropped, 2u);
  EXPECT_THAT(Read(), testing::MatchesRegex("three\n.* WARN FSNamesystem.audit: dropped=2\n"));
}

// A pipe that nobody reads stands for a disk that hangs.
TEST_F(AuditFileTest, NobodyWaitsForADiskThatHangs) {
  ASSERT_EQ(mkfifo(config_.path.c_str(), 0600), 0);
  const os::UniqueFd reader(open(config_.path.c_str(), O_RDONLY | O_NONBLOCK));
  limits_.waiting_bytes = 100'000;
  Open();
  constexpr uint64_t kLines = 10'000;
  for (uint64_t i = 0; i < kLines; ++i) file_->Add(std::string(999, 'x') + "\n");
  EXPECT_GT(file_->counts().dropped, kLines - 1000);
  std::string all;
  ASSERT_TRUE(Eventually([&] {
    char piece[1 << 16];
    const ssize_t got = read(reader.get(), piece, sizeof(piece));
    if (got > 0) all.append(piece, static_cast<size_t>(got));
    return file_->counts().written + file_->counts().dropped == kLines &&
           all.find("dropped=") != std::string::npos;
  }));
}

TEST_F(AuditFileTest, NamesTheSettingIfItCannotOpenTheFile) {
  config_.path = directory_.path() + "/missing/audit.log";
  const std::string error = MessageOf(AuditFile::Open(config_, limits_).status());
  EXPECT_THAT(error, HasSubstr(config_.path));
  EXPECT_THAT(error, HasSubstr("namespace.audit.file"));
}

}  // namespace
}  // namespace jfs::master
