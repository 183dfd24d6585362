#include "sim/blocks/staging_disk.h"

#include <memory>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "server/data/posix_disk.h"
#include "tests/contracts/contract.h"

namespace jfs {
namespace {

using testing::UnorderedElementsAre;
using Mode = blocks::Disk::Mode;

class StagingDiskContract : public Contract {
 protected:
  std::unique_ptr<blocks::File> Create(const std::string& name, std::string_view bytes) {
    auto file = disk_->Open(name, Mode::kNew).value();
    EXPECT_EQ(file->Write(0, {&bytes, 1}), absl::OkStatus());
    return file;
  }
  std::string Get(const std::string& name) { return blocks::ReadSmallFile(disk_, name).value(); }

  sim::StagingDisk simulated_disk_{&world_, &probes_, {}, [](ns::BlockId) {}};
  data_server::PosixDisk real_disk_{directory_.path()};
  blocks::Disk* const disk_ =
      GetParam() == "Posix" ? static_cast<blocks::Disk*>(&real_disk_) : &simulated_disk_;
};
INSTANTIATE_TEST_SUITE_P(All, StagingDiskContract, testing::Values("Posix", "Simulated"),
                         Contract::Name);

TEST_P(StagingDiskContract, OpensOnlyAsTheModeSays) {
  InFiber([&] {
    EXPECT_TRUE(absl::IsNotFound(disk_->Open("a", Mode::kExisting).status()));
    Create("a", "1");
    EXPECT_TRUE(absl::IsAlreadyExists(disk_->Open("a", Mode::kNew).status()));
    EXPECT_EQ(Get("a"), "1");
  });
}

TEST_P(StagingDiskContract, HolesAreZerosAndReadsStopAtTheEnd) {
  InFiber([&] {
    const auto file = Create("a", "123");
    ASSERT_EQ(file->Truncate(1), absl::OkStatus());
    ASSERT_EQ(file->WriteUncached(2, "x"), absl::OkStatus());
    ASSERT_EQ(file->Truncate(4), absl::OkStatus());
    file->Preallocate(0, 4096);
    ASSERT_EQ(file->Sync(), absl::OkStatus());
    EXPECT_EQ(Get("a"), std::string("1\0x\0", 4));
    char bytes[8];
    EXPECT_EQ(file->Read(3, 8, bytes).value(), 1u);
    EXPECT_EQ(file->Read(9, 8, bytes).value(), 0u);
  });
}

TEST_P(StagingDiskContract, RenameReplacesOnlyIfAsked) {
  InFiber([&] {
    const auto file = Create("a", "1");
    Create("b", "2");
    EXPECT_TRUE(absl::IsAlreadyExists(disk_->Rename("a", "b", Mode::kNew)));
    ASSERT_EQ(disk_->Rename("a", "b", Mode::kExisting), absl::OkStatus());
    EXPECT_TRUE(absl::IsNotFound(disk_->Rename("a", "c", Mode::kNew)));
    ASSERT_EQ(file->WriteUncached(1, "3"), absl::OkStatus());
    EXPECT_EQ(Get("b"), "13");
  });
}

TEST_P(StagingDiskContract, ALinkIsTheSameFile) {
  InFiber([&] {
    const auto file = Create("a", "1");
    ASSERT_EQ(disk_->Link(disk_->path() + "/a", "b"), absl::OkStatus());
    EXPECT_TRUE(absl::IsAlreadyExists(disk_->Link(disk_->path() + "/a", "b")));
    EXPECT_TRUE(file->IsShared().value());
    for (int i = 0; i < 2; ++i) ASSERT_EQ(disk_->Remove("a"), absl::OkStatus());
    EXPECT_FALSE(file->IsShared().value());
    EXPECT_TRUE(absl::IsNotFound(disk_->Link(disk_->path() + "/a", "c")));
    ASSERT_EQ(file->WriteUncached(1, "2"), absl::OkStatus());
    EXPECT_EQ(Get("b"), "12");
  });
}

TEST_P(StagingDiskContract, AFolderMustBeMadeFirst) {
  InFiber([&] {
    EXPECT_THAT(disk_->List("sub").value(), UnorderedElementsAre());
    Create("a", "");
    EXPECT_TRUE(absl::IsNotFound(disk_->Open("sub/b", Mode::kNew).status()));
    EXPECT_TRUE(absl::IsNotFound(disk_->Rename("a", "sub/b", Mode::kNew)));
    EXPECT_TRUE(absl::IsNotFound(disk_->Link(disk_->path() + "/a", "sub/b")));
    for (int i = 0; i < 2; ++i) ASSERT_EQ(disk_->MakeFolder("sub"), absl::OkStatus());
    Create("sub/b", "");
    ASSERT_EQ(disk_->SyncNames("sub"), absl::OkStatus());
    EXPECT_THAT(disk_->List("sub").value(), UnorderedElementsAre("b"));
    EXPECT_THAT(disk_->List("").value(), UnorderedElementsAre("a", "sub"));
  });
}

}  // namespace
}  // namespace jfs
