#include <cerrno>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/crc32c.h"
#include "sim/file_system/directory_env.h"
#include "storage/objects/posix_env.h"
#include "tests/contracts/contract.h"

namespace jfs {
namespace {

using directory::FileInfo;

class FileSystemContract : public Contract {
 protected:
  FileSystemContract() { EXPECT_EQ(env_->OpenRoot(directory_.path()), 0); }

  sim::FileSystem files_{&world_, {}, {}};
  sim::DirectoryEnv simulated_{&files_, {}};
  storage::PosixEnv real_;
  directory::Env* const env_ =
      GetParam() == "Posix" ? static_cast<directory::Env*>(&real_) : &simulated_;
  std::unique_ptr<directory::File> file_;
};
INSTANTIATE_TEST_SUITE_P(All, FileSystemContract, testing::Values("Posix", "Simulated"),
                         Contract::Name);

TEST_P(FileSystemContract, NothingIsReplaced) {
  InFiber([&] {
    for (const char* name : {"a", "b"}) ASSERT_EQ(env_->Create(name, &file_), 0);
    EXPECT_EQ(env_->Create("a", &file_), EEXIST);
    EXPECT_EQ(env_->MakeFolder("a"), EEXIST);
    EXPECT_EQ(env_->Link("a", "b"), EEXIST);
    EXPECT_EQ(env_->Rename("a", "b"), EEXIST);
    EXPECT_EQ(env_->Rename("a", "c"), 0);
    EXPECT_EQ(env_->Rename("a", "d"), ENOENT);
  });
}

TEST_P(FileSystemContract, AFileOutlivesItsNames) {
  InFiber([&] {
    ASSERT_EQ(env_->Create("a", &file_), 0);
    ASSERT_EQ(env_->Link("a", "b"), 0);
    for (const char* part : {"12", "3"}) ASSERT_EQ(file_->Append(part), 0);
    file_->StartSync(/*last=*/true);
    ASSERT_EQ(file_->Sync(), 0);
    ASSERT_EQ(env_->Open("b", &file_), 0);
    FileInfo a, b;
    ASSERT_EQ(env_->Stat("a", &a), 0);
    ASSERT_EQ(file_->Stat(&b), 0);
    EXPECT_TRUE(a.IsSameAs(b));
    for (const char* name : {"a", "b"}) ASSERT_EQ(env_->Remove(name), 0);
    char bytes[8];
    uint64_t got = 0;
    ASSERT_EQ(file_->Read(1, bytes, &got), 0);
    EXPECT_EQ(std::string(bytes, got), "23");
    uint32_t crc32c = 0;
    ASSERT_EQ(file_->Checksum(2, &crc32c), 0);
    EXPECT_EQ(crc32c, Crc32c("12"));
    EXPECT_EQ(file_->Checksum(4, &crc32c), ENODATA);
  });
}

TEST_P(FileSystemContract, OnlyAnEmptyFolderIsRemoved) {
  InFiber([&] {
    ASSERT_EQ(env_->MakeFolder("f"), 0);
    ASSERT_EQ(env_->Create("f/a", &file_), 0);
    std::vector<directory::Env::Entry> entries;
    for (const char* folder : {".", "f/."}) ASSERT_EQ(env_->List(folder, &entries), 0);
    EXPECT_THAT(entries, testing::UnorderedElementsAre(testing::FieldsAre("f", true),
                                                       testing::FieldsAre("a", false)));
    EXPECT_EQ(env_->Remove("f"), EISDIR);
    EXPECT_EQ(env_->RemoveFolder("f"), ENOTEMPTY);
    EXPECT_EQ(env_->RemoveFolder("f/a"), ENOTDIR);
    ASSERT_EQ(env_->Remove("f/a"), 0);
    ASSERT_EQ(env_->RemoveFolder("f"), 0);
    EXPECT_EQ(env_->Create("f/a", &file_), ENOENT);
    EXPECT_EQ(env_->SyncFolder("f"), ENOENT);
    EXPECT_EQ(env_->List("f", &entries), ENOENT);
  });
}

}  // namespace
}  // namespace jfs
