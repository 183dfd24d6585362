#include "storage/objects/file_store.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/random.h"
#include "core/directory/temporary_file.h"
#include "os/testing/temporary_directory.h"

namespace jfs::storage {
namespace {

using directory::kLeftOverSeconds;
using directory::kTemporaryFolder;
using testing::HasSubstr;
using Objects = std::map<std::string, uint64_t>;

std::string RandomBytes(size_t bytes, uint64_t seed) {
  Random random(seed);
  std::string out(bytes, '\0');
  for (char& c : out) c = static_cast<char>(random.Next());
  return out;
}

dev_t DeviceOf(const std::string& path) {
  struct stat info;
  return stat(path.c_str(), &info) == 0 ? info.st_dev : 0;
}

// A local file that an upload reads.
class StagedFile {
 public:
  StagedFile(const os::TemporaryDirectory& directory, const std::string& name)
      : path_(directory.path() + "/" + name),
        writing_(open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640)),
        reading_(open(path_.c_str(), O_RDONLY | O_CLOEXEC)) {}
  void Append(const std::string& bytes) {
    ASSERT_EQ(write(writing_.get(), bytes.data(), bytes.size()),
              static_cast<ssize_t>(bytes.size()));
  }
  void Corrupt(size_t offset) const {
    const os::UniqueFd fd(open(path_.c_str(), O_WRONLY | O_CLOEXEC));
    ASSERT_EQ(os::WriteAt(fd.get(), offset, "rot", 3), 0);
  }
  blocks::LocalFile file() const { return {.fd = reading_.get(), .path = path_}; }

 private:
  const std::string path_;
  const os::UniqueFd writing_, reading_;
};

// With a store and local files on one file system, and on two.
class FileStoreTest : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    if (GetParam()) {
      if (access("/dev/shm", W_OK) != 0 || DeviceOf("/dev/shm") == DeviceOf(local_.path())) {
        GTEST_SKIP() << "there is only one file system";
      }
      other_.emplace("/dev/shm");
    }
    root_ = (GetParam() ? *other_ : local_).path() + "/store";
    std::filesystem::create_directory(root_);
    store_ = Open();
  }

  std::unique_ptr<FileStore> Open() const {
    auto store = FileStore::Create(root_);
    EXPECT_TRUE(store.ok()) << store.status();
    return store.ok() ? *std::move(store) : nullptr;
  }
  absl::Status Put(const std::string& name, const std::string& content) {
    StagedFile staged(local_, Concat("staged", ++staged_));
    staged.Append(content);
    return store_->StartUpload(name, staged.file())->Complete(content.size(), Crc32c(content));
  }
  absl::Status Delete(const std::string& name) { return store_->Delete({&name, 1}).at(0); }
  std::string Get(const std::string& name) {
    const auto bytes = store_->SizeOf(name);
    if (!bytes.ok()) return bytes.status().ToString();
    std::string out(*bytes, '\0');
    if (out.empty()) return out;
    const absl::Status read = store_->Read(name, 0, *bytes, out.data());
    return read.ok() ? out : read.ToString();
  }
  Objects ListAll(const std::string& prefix = "") {
    Objects out;
    const absl::Status listed = store_->List(
        prefix, [&](const std::string& name, uint64_t bytes) { out.emplace(name, bytes); });
    EXPECT_TRUE(listed.ok()) << listed;
    return out;
  }
  size_t TemporaryFiles() const {
    const std::filesystem::path folder = std::filesystem::path(root_) / kTemporaryFolder;
    if (!std::filesystem::exists(folder)) return 0;
    return static_cast<size_t>(std::distance(std::filesystem::directory_iterator(folder),
                                             std::filesystem::directory_iterator()));
  }

  os::TemporaryDirectory local_;
  std::optional<os::TemporaryDirectory> other_;
  std::string root_;
  std::unique_ptr<FileStore> store_;
  int staged_ = 0;
};

INSTANTIATE_TEST_SUITE_P(Everywhere, FileStoreTest, testing::Bool(), [](const auto& info) {
  return info.param ? "TwoFileSystems" : "OneFileSystem";
});

TEST_P(FileStoreTest, StoresAndReads) {
  ASSERT_EQ(Put("volume/3f/1_2", "content"), absl::OkStatus());
  ASSERT_EQ(Put("empty", ""), absl::OkStatus());
  EXPECT_EQ(Get("volume/3f/1_2"), "content");
  EXPECT_EQ(Get("empty"), "");
  char part[3];
  ASSERT_EQ(store_->Read("volume/3f/1_2", 2, 3, part), absl::OkStatus());
  EXPECT_EQ(std::string(part, 3), "nte");
  EXPECT_TRUE(absl::IsOutOfRange(store_->Read("volume/3f/1_2", 5, 3, part)));
  EXPECT_TRUE(absl::IsOutOfRange(store_->Read("volume/3f/1_2", 9, 1, part)));
  EXPECT_EQ(TemporaryFiles(), 0u);
}

TEST_P(FileStoreTest, AFileThatGrowsIsStoredInPieces) {
  const std::string content = RandomBytes((size_t{25} << 20) + 17, 1);
  StagedFile staged(local_, "staged");
  const auto upload = store_->StartUpload("a/b", staged.file());
  constexpr size_t kStep = 3'333'333;
  for (size_t at = 0; at < content.size(); at += kStep) {
    staged.Append(content.substr(at, kStep));
    ASSERT_EQ(upload->Advance(std::min(at + kStep, content.size())), absl::OkStatus());
    EXPECT_EQ(ListAll(), Objects{});
  }
  ASSERT_EQ(upload->Complete(content.size(), Crc32c(content)), absl::OkStatus());
  EXPECT_TRUE(Get("a/b") == content);
  EXPECT_EQ(TemporaryFiles(), 0u);
}

TEST_P(FileStoreTest, AnObjectEndsWhereTheCallerSays) {
  StagedFile staged(local_, "staged");
  staged.Append("kept, and not acknowledged");
  ASSERT_EQ(store_->StartUpload("a", staged.file())->Complete(4, Crc32c("kept")), absl::OkStatus());
  EXPECT_EQ(Get("a"), "kept");
  const absl::Status longer = store_->StartUpload("b", staged.file())->Complete(100, 0);
  EXPECT_TRUE(absl::IsDataLoss(longer)) << longer;
}

TEST_P(FileStoreTest, ACorruptFileMakesNoObject) {
  for (const size_t bytes : {size_t{100}, (size_t{17} << 20) + 1}) {
    const std::string content = RandomBytes(bytes, 1);
    for (const size_t offset : {size_t{0}, bytes - 3}) {
      StagedFile staged(local_, Concat("staged", ++staged_));
      staged.Append(content);
      staged.Corrupt(offset);
      const auto upload = store_->StartUpload("a", staged.file());
      ASSERT_EQ(upload->Advance(bytes), absl::OkStatus());
      const absl::Status stored = upload->Complete(bytes, Crc32c(content));
      EXPECT_TRUE(absl::IsDataLoss(stored)) << stored;
      EXPECT_EQ(ListAll(), Objects{});
    }
  }
  // Another replica can take the name.
  EXPECT_EQ(Put("a", "good"), absl::OkStatus());
}

TEST_P(FileStoreTest, CorruptionAfterAdvanceNeverReachesTheObject) {
  const std::string content = RandomBytes(size_t{9} << 20, 1);
  StagedFile staged(local_, "staged");
  staged.Append(content);
  const auto upload = store_->StartUpload("a", staged.file());
  ASSERT_EQ(upload->Advance(content.size()), absl::OkStatus());
  staged.Corrupt(0);
  const absl::Status stored = upload->Complete(content.size(), Crc32c(content));
  // A copy has the good bytes already.
  EXPECT_TRUE(GetParam() ? stored.ok() && Get("a") == content : absl::IsDataLoss(stored)) << stored;
}

TEST_P(FileStoreTest, AMissingLocalFileIsDataLoss) {
  EXPECT_TRUE(
      absl::IsDataLoss(store_->StartUpload("a", {.path = root_ + "/none"})->Complete(1, 0)));
}

TEST_P(FileStoreTest, PutsFromMemoryAndProbes) {
  EXPECT_TRUE(absl::IsNotFound(store_->Probe("a/b")));
  for (int i = 0; i < 2; ++i) ASSERT_EQ(store_->Put("a/b", "marker"), absl::OkStatus());
  EXPECT_TRUE(absl::IsAlreadyExists(store_->Put("a/b", "MARKER")));
  EXPECT_EQ(Get("a/b"), "marker");
  EXPECT_EQ(store_->Probe("a/b"), absl::OkStatus());
  std::filesystem::remove_all(root_ + "/a");
  EXPECT_EQ(store_->Put("a/b", ""), absl::OkStatus());
  EXPECT_EQ(TemporaryFiles(), 0u);
}

TEST_P(FileStoreTest, EachDeletionHasItsOwnStatus) {
  for (const char* const name : {"a/b", "a/c", "d"}) ASSERT_EQ(Put(name, "x"), absl::OkStatus());
  // "d" is no folder.
  const std::vector<std::string> names = {"a/b", "d/e", "none/f", "a/c"};
  const absl::Status ok;
  EXPECT_THAT(store_->Delete(names), testing::ElementsAre(ok, testing::Ne(ok), ok, ok));
  EXPECT_EQ(ListAll(), (Objects{{"d", 1}}));
}

TEST_P(FileStoreTest, KnowsOtherSpellingsOfItsPlace) {
  const std::string link = local_.path() + "/link";
  std::filesystem::create_directory_symlink(root_, link);
  for (const std::string& path : {root_, Concat("/", root_, "/.//"), link}) {
    EXPECT_TRUE(store_->IsAt("file://" + path)) << path;
  }
  for (const std::string& uri :
       {"file://" + root_ + "2", "file://" + root_ + "/..", "s3:/" + root_}) {
    EXPECT_FALSE(store_->IsAt(uri)) << uri;
  }
  std::filesystem::remove(root_);
  EXPECT_TRUE(store_->IsAt(Concat("file://", root_, "/./")));
}

TEST_P(FileStoreTest, AnObjectOutlivesTheLocalFile) {
  ASSERT_EQ(Put("a", "content"), absl::OkStatus());
  std::filesystem::remove(local_.path() + "/staged1");
  EXPECT_EQ(Get("a"), "content");
}

TEST_P(FileStoreTest, NothingIsOverwritten) {
  ASSERT_EQ(Put("a", "first"), absl::OkStatus());
  // The answer to the first attempt may have been lost.
  EXPECT_EQ(Put("a", "first"), absl::OkStatus());
  const absl::Status other = Put("a", "second");
  EXPECT_TRUE(absl::IsAlreadyExists(other)) << other;
  EXPECT_THAT(std::string(other.message()), HasSubstr("cannot store a with 6 bytes"));
  EXPECT_TRUE(absl::IsAlreadyExists(Put("a", "other")));
  EXPECT_EQ(Get("a"), "first");
  EXPECT_EQ(TemporaryFiles(), 0u);
}

TEST_P(FileStoreTest, AnAbandonedUploadLeavesNothing) {
  StagedFile staged(local_, "staged");
  staged.Append(RandomBytes(size_t{9} << 20, 1));
  auto upload = store_->StartUpload("a", staged.file());
  ASSERT_EQ(upload->Advance(uint64_t{9} << 20), absl::OkStatus());
  EXPECT_EQ(TemporaryFiles(), GetParam() ? 1u : 0u);
  upload.reset();
  EXPECT_EQ(TemporaryFiles(), 0u);
  EXPECT_EQ(ListAll(), Objects{});
}

TEST_P(FileStoreTest, DeletesAndForgets) {
  ASSERT_EQ(Put("a/b", "x"), absl::OkStatus());
  EXPECT_EQ(Delete("a/b"), absl::OkStatus());
  EXPECT_EQ(Delete("a/b"), absl::OkStatus());
  EXPECT_EQ(Delete("never/there"), absl::OkStatus());
  char byte;
  EXPECT_TRUE(absl::IsNotFound(store_->Read("a/b", 0, 1, &byte)));
  EXPECT_TRUE(absl::IsNotFound(store_->SizeOf("a/b").status()));
  // A folder is no object.
  EXPECT_TRUE(absl::IsNotFound(store_->SizeOf("a").status()));
  EXPECT_TRUE(absl::IsNotFound(store_->Open("a").status()));
  EXPECT_EQ(Delete("a"), absl::OkStatus());
  EXPECT_EQ(Put("a/c", "y"), absl::OkStatus());
}

TEST_P(FileStoreTest, ListsWhatBeginsWithThePrefix) {
  const Objects all = {{"v/00/1_1", 1}, {"v/00/12_1", 2}, {"v/01/3_1", 3}, {"w", 4}};
  for (const auto& [name, bytes] : all) {
    ASSERT_EQ(Put(name, std::string(bytes, 'x')), absl::OkStatus());
  }
  // People and file systems leave other things in such directories.
  std::filesystem::create_directory(root_ + "/lost+found");
  std::ofstream(root_ + "/v/README.txt") << "hello";
  StagedFile staged(local_, "staged");
  staged.Append(RandomBytes(size_t{9} << 20, 1));
  const auto upload = store_->StartUpload("v/00/new", staged.file());
  ASSERT_EQ(upload->Advance(uint64_t{9} << 20), absl::OkStatus());

  EXPECT_EQ(ListAll(), all);
  EXPECT_EQ(ListAll("v/00/1"), (Objects{{"v/00/1_1", 1}, {"v/00/12_1", 2}}));
  EXPECT_EQ(ListAll("v/00/1_"), (Objects{{"v/00/1_1", 1}}));
  EXPECT_EQ(ListAll("v/0"), (Objects{{"v/00/1_1", 1}, {"v/00/12_1", 2}, {"v/01/3_1", 3}}));
  EXPECT_EQ(ListAll("v/01/"), (Objects{{"v/01/3_1", 3}}));
  EXPECT_EQ(ListAll("v/02/"), Objects{});
  EXPECT_EQ(ListAll("none"), Objects{});
}

TEST_P(FileStoreTest, ManyUploadsIntoOneNewFolder) {
  // The second store is another server on a shared directory.
  const auto other = Open();
  std::vector<std::thread> threads;
  threads.reserve(16);
  for (int i = 0; i < 16; ++i) {
    threads.emplace_back([&, i] {
      StagedFile staged(local_, Concat("thread", i));
      staged.Append(Concat("content ", i / 2));
      FileStore& store = i % 2 == 0 ? *store_ : *other;
      // Two threads store each object.
      const auto upload = store.StartUpload(Concat("new/folder/", i / 2), staged.file());
      EXPECT_EQ(upload->Complete(9, Crc32c(Concat("content ", i / 2))), absl::OkStatus());
    });
  }
  for (std::thread& thread : threads) thread.join();
  EXPECT_EQ(ListAll().size(), 8u);
  EXPECT_EQ(TemporaryFiles(), 0u);
}

TEST_P(FileStoreTest, OnlyOldTemporaryFilesAreLeftOver) {
  const std::string folder = Concat(root_, "/", kTemporaryFolder);
  std::filesystem::create_directory(folder);
  for (const char* const name : {"old", "new"}) std::ofstream(Concat(folder, "/", name)) << "x";
  const auto age = std::chrono::seconds(kLeftOverSeconds + 60);
  std::filesystem::last_write_time(folder + "/old",
                                   std::filesystem::file_time_type::clock::now() - age);
  const auto other = Open();
  EXPECT_FALSE(std::filesystem::exists(folder + "/old"));
  EXPECT_TRUE(std::filesystem::exists(folder + "/new"));
  EXPECT_EQ(TemporaryFiles(), 1u);
}

TEST_P(FileStoreTest, AnUploadSurvivesWhatOthersRemove) {
  const std::string content = RandomBytes((size_t{9} << 20) + 1, 1);
  ASSERT_EQ(Put("folder/before", "x"), absl::OkStatus());
  ASSERT_EQ(Delete("folder/before"), absl::OkStatus());
  StagedFile staged(local_, "staged");
  staged.Append(content);
  const auto upload = store_->StartUpload("folder/a", staged.file());
  ASSERT_EQ(upload->Advance(uint64_t{9} << 20), absl::OkStatus());
  std::filesystem::remove_all(Concat(root_, "/", kTemporaryFolder));
  std::filesystem::remove(root_ + "/folder");
  ASSERT_EQ(upload->Complete(content.size(), Crc32c(content)), absl::OkStatus());
  EXPECT_TRUE(Get("folder/a") == content);
}

TEST_P(FileStoreTest, AMissingDirectoryIsNotCreated) {
  const absl::Status missing = FileStore::Create(root_ + "/none").status();
  EXPECT_TRUE(absl::IsNotFound(missing)) << missing;
  EXPECT_THAT(std::string(missing.message()), HasSubstr("mount that first"));
  EXPECT_FALSE(std::filesystem::exists(root_ + "/none"));
}

TEST_P(FileStoreTest, ARemovedDirectoryIsNoEmptyStore) {
  ASSERT_EQ(Put("a/b", "x"), absl::OkStatus());
  std::filesystem::remove_all(root_);
  // Another directory with the same path is not the store: perhaps a disk is not mounted any more.
  std::filesystem::create_directory(root_);
  char byte;
  for (const absl::Status& status :
       {store_->Read("a/b", 0, 1, &byte), store_->SizeOf("a/b").status(), Delete("a/b"),
        Put("a/b", "x"), Put("c", "x"), store_->Put("d", "x"), store_->Probe("a/b"),
        store_->List("", [](const std::string&, uint64_t) {}),
        store_->List("a/", [](const std::string&, uint64_t) {})}) {
    EXPECT_TRUE(absl::IsUnavailable(status)) << status;
    EXPECT_THAT(std::string(status.message()), HasSubstr("was removed, or its share is gone"));
  }
  EXPECT_TRUE(std::filesystem::is_empty(root_));
}

// Takes away from the calling thread what lets root write to every file.
class Unprivileged {
 public:
  Unprivileged() {
    CHECK_EQ(syscall(SYS_capget, &header_, before_.data()), 0);
    std::array<__user_cap_data_struct, 2> less = before_;
    less[0].effective &= ~(1u << CAP_DAC_OVERRIDE);
    CHECK_EQ(syscall(SYS_capset, &header_, less.data()), 0);
  }
  ~Unprivileged() { CHECK_EQ(syscall(SYS_capset, &header_, before_.data()), 0); }

 private:
  __user_cap_header_struct header_ = {.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, 2> before_ = {};
};

TEST_P(FileStoreTest, AReadOnlyDirectoryCanBeRead) {
  ASSERT_EQ(Put("a", "x"), absl::OkStatus());
  StagedFile staged(local_, "staged");
  staged.Append("y");
  ASSERT_EQ(chmod(root_.c_str(), 0555), 0);
  ASSERT_EQ(chmod((root_ + "/a").c_str(), 0444), 0);
  {
    const Unprivileged unprivileged;
    EXPECT_EQ(Get("a"), "x");
    EXPECT_EQ(ListAll(), (Objects{{"a", 1}}));
    for (const absl::Status& status :
         {store_->StartUpload("b", staged.file())->Complete(1, Crc32c("y")),
          store_->StartUpload("b/c", staged.file())->Complete(1, Crc32c("y")), Delete("a")}) {
      EXPECT_TRUE(absl::IsPermissionDenied(status)) << status;
      EXPECT_THAT(std::string(status.message()), HasSubstr(root_));
    }
  }
  ASSERT_EQ(chmod(root_.c_str(), 0755), 0);
}

}  // namespace
}  // namespace jfs::storage
