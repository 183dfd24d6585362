#include "storage/log/log_disk.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "sim/disk/carry_out.h"
#include "sim/disk/virtual_disk.h"
#include "tests/contracts/contract.h"

namespace jfs {
namespace {

using log::DiskError;

constexpr uint32_t kBlock = 4096;

std::string Block(char byte) { return std::string(kBlock, byte); }

class LogDiskContract : public Contract {
 protected:
  log::DiskCompletion Do(log::DiskAction action, DiskError expected = DiskError::kNone) {
    const log::DiskRequest request = {log::DiskToken(++requests_), std::move(action)};
    log::DiskCompletion done;
    if (GetParam() == "Files") {
      real_->Start({request});
      done = Await(*real_);
    } else if (GetParam() == "Simulated") {
      simulated_.Start(request, [&](log::DiskCompletion one) { done = std::move(one); });
      RunEvents();
    } else {
      done = sim::CarryOut(request, &image_);
    }
    EXPECT_EQ(done.token, request.token);
    EXPECT_EQ(done.error, expected) << "request " << requests_ << ": " << done.error_text;
    return done;
  }
  std::string Get(const std::string& file, uint64_t offset = 0) {
    return std::string(Do(log::ReadFile{file, offset, 8 * kBlock}).data.view());
  }

  const std::unique_ptr<storage::LogDisk> real_ =
      storage::LogDisk::Open({.directory = directory_.path(), .block_bytes = kBlock}).value();
  sim::VirtualDisk simulated_{&world_, &probes_, NodeId(1), {.block_bytes = kBlock}};
  sim::VirtualDisk::Files image_;
  uint64_t requests_ = 0;
};
INSTANTIATE_TEST_SUITE_P(All, LogDiskContract, testing::Values("Files", "Simulated", "Image"),
                         Contract::Name);

TEST_P(LogDiskContract, AFileBeginsAsZerosAndCanGrow) {
  Do(log::CreateFile{"a", kBlock});
  Do(log::WriteFile{"a", 2 * kBlock, SharedBytes(Block('x'))});
  EXPECT_EQ(Get("a"), Block(0) + Block(0) + Block('x'));
  EXPECT_EQ(Get("a", 2 * kBlock), Block('x'));
  EXPECT_EQ(Get("a", 4 * kBlock), "");
  Do(log::CreateFile{"a", 3 * kBlock});
  EXPECT_EQ(Get("a", 2 * kBlock), Block(0));
}

TEST_P(LogDiskContract, RenameReplaces) {
  Do(log::CreateFile{"a", kBlock});
  Do(log::CreateFile{"b", 2 * kBlock});
  Do(log::WriteFile{"a", 0, SharedBytes(Block('x'))});
  Do(log::RenameFile{"a", "b"});
  EXPECT_EQ(Get("b"), Block('x'));
  EXPECT_THAT(Do(log::ListFiles{}).files, testing::ElementsAre(testing::FieldsAre("b", kBlock)));
}

TEST_P(LogDiskContract, ARemovedFileIsMissing) {
  Do(log::CreateFile{"a", kBlock});
  for (int i = 0; i < 2; ++i) Do(log::RemoveFile{"a"});
  Do(log::ReadFile{"a", 0, kBlock}, DiskError::kNotFound);
  Do(log::RenameFile{"a", "b"}, DiskError::kNotFound);
  Do(log::WriteFile{"a", 0, SharedBytes(Block('x'))}, DiskError::kNotFound);
  EXPECT_TRUE(Do(log::ListFiles{}).files.empty());
}

}  // namespace
}  // namespace jfs
