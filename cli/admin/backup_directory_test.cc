#include "cli/admin/backup_directory.h"

#include <filesystem>
#include <fstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "os/testing/temporary_directory.h"

namespace jfs::cli {
namespace {

using testing::HasSubstr;
namespace fs = std::filesystem;

constexpr std::string_view kContent = "123456789";

class BackupDirectoryTest : public testing::Test {
 protected:
  static storage::BackupManifest Manifest() {
    return {.at = {raft::LogIndex(1), raft::Term(1)},
            .cluster = "0123456789abcdef",
            .from = "a:1",
            .files = {{.name = "CURRENT", .bytes = kContent.size(), .crc32c = Crc32c(kContent)}}};
  }
  // Writes the file of the manifest in two parts.
  static absl::Status Write(BackupDirectory* directory, std::string_view content) {
    absl::Status status = directory->Open(Manifest().files[0]);
    if (status.ok()) status = directory->Append(content.substr(0, 4));
    if (status.ok()) status = directory->Append(content.substr(4));
    if (status.ok()) status = directory->Close();
    return status;
  }

  os::TemporaryDirectory parent_;
  const std::string path_ = parent_.path() + "/backup";
};

TEST_F(BackupDirectoryTest, IsCompleteOnlyWithItsManifest) {
  auto directory = BackupDirectory::Create(path_);
  ASSERT_TRUE(directory.ok()) << directory.status();
  ASSERT_TRUE(Write(directory->get(), kContent).ok());
  EXPECT_FALSE(fs::exists(path_ + "/backup.json"));
  ASSERT_TRUE((*directory)->Finish(Manifest()).ok());
  directory->reset();
  EXPECT_EQ(fs::file_size(path_ + "/state/CURRENT"), kContent.size());
  std::ifstream file(path_ + "/backup.json");
  const std::string text((std::istreambuf_iterator<char>(file)), std::istreambuf_iterator<char>());
  const auto manifest = storage::DecodeBackupManifest(text);
  ASSERT_TRUE(manifest.ok()) << manifest.status();
  EXPECT_EQ(*manifest, Manifest());
  EXPECT_THAT(MessageOf(BackupDirectory::Create(path_).status()),
              HasSubstr("is not an empty directory"));
}

TEST_F(BackupDirectoryTest, FindsWrongContent) {
  for (const std::string_view wrong : {"123456780", "12345678", "1234567890"}) {
    auto directory = BackupDirectory::Create(path_);
    ASSERT_TRUE(directory.ok()) << directory.status();
    EXPECT_TRUE(absl::IsDataLoss(Write(directory->get(), wrong))) << wrong;
  }
  EXPECT_FALSE(fs::exists(path_));
}

TEST_F(BackupDirectoryTest, LeavesNothingAfterAnInterruption) {
  fs::create_directory(path_);
  auto directory = BackupDirectory::Create(path_);
  ASSERT_TRUE(directory.ok()) << directory.status();
  ASSERT_TRUE((*directory)->Open(Manifest().files[0]).ok());
  (*directory)->Remove();
  EXPECT_TRUE(fs::is_empty(path_));  // it was there before
  EXPECT_TRUE(absl::IsCancelled((*directory)->Append(kContent)));
  EXPECT_TRUE(absl::IsCancelled((*directory)->Finish(Manifest())));
}

TEST_F(BackupDirectoryTest, RefusesWhatIsNoEmptyDirectory) {
  std::ofstream(path_) << "a file";
  EXPECT_TRUE(absl::IsFailedPrecondition(BackupDirectory::Create(path_).status()));
  EXPECT_TRUE(absl::IsNotFound(BackupDirectory::Create(parent_.path() + "/no/parent").status()));
  EXPECT_TRUE(fs::exists(path_));
}

}  // namespace
}  // namespace jfs::cli
