#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/crc32c.h"
#include "server/data/posix_disk.h"
#include "sim/blocks/connect_store.h"
#include "storage/objects/file_store.h"
#include "storage/s3/s3_store.h"
#include "storage/s3/testing/fake_s3.h"
#include "tests/contracts/contract.h"

namespace jfs {
namespace {

using Kind = sim::BlockStoreOptions::Kind;
using Sizes = std::map<std::string, uint64_t>;

class ObjectStoreContract : public Contract {
 protected:
  ObjectStoreContract() {
    if (GetParam() == "Directory") {
      store_ = storage::FileStore::Create(directory_.path()).value();
    } else if (GetParam() == "Bucket") {
      store_ = storage::OpenBucket({.address = {"s3://bucket/dir", service_.emplace().endpoint()},
                                    .credentials = {.fixed = storage::FakeS3::credentials()}})
                   .value();
    } else {
      const Kind kind = GetParam() == "SimulatedMap"      ? Kind::kMap
                        : GetParam() == "SimulatedBucket" ? Kind::kBucket
                                                          : Kind::kDirectory;
      simulated_.emplace(&world_, &probes_, sim::BlockStoreOptions{.kind = kind});
      disk_ = &simulated_disk_;
      InFiber([&] {
        store_ = sim::ConnectStore(&world_, &*simulated_, &simulated_disk_, &threads_, {}, [] {});
      });
    }
  }

  std::unique_ptr<blocks::ObjectStore::Upload> StartUpload(const std::string& name,
                                                           std::string_view bytes) {
    replica_ = disk_->Open("replica.data", blocks::Disk::Mode::kNew).value();
    EXPECT_EQ(replica_->WriteUncached(0, bytes), absl::OkStatus());
    return store_->StartUpload(name, {replica_->descriptor(), disk_->path() + "/replica.data"});
  }
  std::string Get(const std::string& name, uint64_t offset, uint64_t length) {
    std::string bytes(length, '\0');
    const absl::Status read = store_->Read(name, offset, length, bytes.data());
    return read.ok() ? bytes : absl::StatusCodeToString(read.code());
  }
  Sizes List(const std::string& prefix) {
    Sizes sizes;
    const auto add = [&](const std::string& name, uint64_t bytes) { sizes[name] += bytes; };
    EXPECT_EQ(store_->List(prefix, add), absl::OkStatus());
    return sizes;
  }

  sim::StagingDisk simulated_disk_{&world_, &probes_, {}, [](ns::BlockId) {}};
  data_server::PosixDisk real_disk_{directory_.path()};
  blocks::Disk* disk_ = &real_disk_;
  std::unique_ptr<blocks::File> replica_;
  std::optional<storage::FakeS3> service_;
  std::optional<sim::BlockStore> simulated_;
  std::shared_ptr<blocks::ObjectStore> store_;
};
INSTANTIATE_TEST_SUITE_P(All, ObjectStoreContract,
                         testing::Values("Directory", "Bucket", "SimulatedMap", "SimulatedBucket",
                                         "SimulatedDirectory"),
                         Contract::Name);

TEST_P(ObjectStoreContract, ReadsExactlyTheRange) {
  InFiber([&] {
    for (int i = 0; i < 2; ++i) ASSERT_EQ(store_->Put("v/a", "content"), absl::OkStatus());
    EXPECT_EQ(store_->Probe("v/a"), absl::OkStatus());
    EXPECT_EQ(store_->SizeOf("v/a").value(), 7u);
    EXPECT_EQ(Get("v/a", 2, 3), "nte");
    EXPECT_EQ(Get("v/a", 5, 3), "OUT_OF_RANGE");
    EXPECT_EQ(Get("v/a", 7, 1), "OUT_OF_RANGE");
  });
}

TEST_P(ObjectStoreContract, NeitherADeletedObjectNorAFolderIsFound) {
  InFiber([&] {
    for (const char* name : {"v/a", "v/b"}) ASSERT_EQ(store_->Put(name, "x"), absl::OkStatus());
    const std::vector<std::string> names = {"v/a", "never/there", "v"};
    EXPECT_EQ(store_->Delete(names), std::vector<absl::Status>(3));
    for (const std::string& name : names) {
      EXPECT_EQ(Get(name, 0, 1), "NOT_FOUND");
      EXPECT_TRUE(absl::IsNotFound(store_->SizeOf(name).status()));
      EXPECT_TRUE(absl::IsNotFound(store_->Probe(name)));
    }
    EXPECT_EQ(List(""), (Sizes{{"v/b", 1}}));
  });
}

TEST_P(ObjectStoreContract, ListsByPrefix) {
  InFiber([&] {
    const Sizes all = {{"v/0/1", 0}, {"v/0/12", 2}, {"v/0/2", 3}, {"v/1/1", 4}, {"w", 5}};
    for (const auto& [name, bytes] : all)
      ASSERT_EQ(store_->Put(name, std::string(bytes, 'x')), absl::OkStatus());
    EXPECT_EQ(List(""), all);
    EXPECT_EQ(List("v/0/1"), (Sizes{{"v/0/1", 0}, {"v/0/12", 2}}));
    EXPECT_EQ(List("v/1"), (Sizes{{"v/1/1", 4}}));
    EXPECT_EQ(List("v/2/"), Sizes());
  });
}

TEST_P(ObjectStoreContract, AnUploadAppearsAtItsEnd) {
  InFiber([&] {
    const std::string first(3000, 'x');
    const auto upload = StartUpload("v/a", first);
    ASSERT_EQ(upload->Advance(3000), absl::OkStatus());
    EXPECT_EQ(List(""), Sizes());
    ASSERT_EQ(replica_->WriteUncached(3000, "end, and more"), absl::OkStatus());
    ASSERT_EQ(upload->Complete(3003, Crc32c(first + "end")), absl::OkStatus());
    EXPECT_EQ(List(""), (Sizes{{"v/a", 3003}}));
    EXPECT_EQ(Get("v/a", 0, 3003), first + "end");
  });
}

TEST_P(ObjectStoreContract, ACorruptFileMakesNoObject) {
  InFiber([&] {
    EXPECT_TRUE(absl::IsDataLoss(StartUpload("v/a", "rot")->Complete(3, Crc32c("not"))));
    EXPECT_EQ(List(""), Sizes());
  });
}

TEST_P(ObjectStoreContract, AShortFileMakesNoObject) {
  InFiber([&] {
    EXPECT_TRUE(absl::IsDataLoss(StartUpload("v/a", "cut")->Complete(4, Crc32c("cut"))));
    EXPECT_EQ(List(""), Sizes());
  });
}

class FullStoreContract : public ObjectStoreContract {};
INSTANTIATE_TEST_SUITE_P(All, FullStoreContract,
                         testing::Values("SimulatedMap", "SimulatedBucket", "SimulatedDirectory"),
                         Contract::Name);

TEST_P(FullStoreContract, ADeletionMakesRoom) {
  InFiber([&] {
    simulated_->set_capacity(5);
    ASSERT_EQ(store_->Put("a", "123"), absl::OkStatus());
    EXPECT_TRUE(absl::IsResourceExhausted(store_->Put("b", "456")));
    ASSERT_EQ(store_->Delete(std::vector<std::string>{"a"}).at(0), absl::OkStatus());
    EXPECT_EQ(store_->Put("b", "456"), absl::OkStatus());
  });
}

}  // namespace
}  // namespace jfs
