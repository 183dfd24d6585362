#include "core/data_node/pipeline/block_reader.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/blocks/object_format.h"
#include "core/blocks/packet.h"
#include "os/testing/temporary_directory.h"
#include "server/data/posix_disk.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/thread_env.h"
#include "storage/objects/file_store.h"

namespace jfs::data_server {
namespace {

using blocks::BlockReader;
using blocks::ReplicaFiles;
using testing::HasSubstr;

constexpr ns::BlockId kBlock = 1073741825;
constexpr uint64_t kStamp = 9;

// Answers only ns::ReadPendingObject.
struct MastersWithObject final : blocks::Masters {
  absl::StatusOr<blocks::MasterResponse> Call(const blocks::MasterRequest&) override {
    const absl::StatusOr<std::string> contents = answer();
    if (!contents.ok()) return contents.status();
    return blocks::MasterResponse{{}, ns::PendingObject{7, *contents}};
  }
  std::function<absl::StatusOr<std::string>()> answer = [] { return ""; };
};

// Reads one block from both places.
class BlockReaderTest : public testing::Test {
 protected:
  // Makes an object as docs/internals/formats/objects.md describes it. Returns what the masters
  // know of it.
  ns::Object Store(const std::string& data, uint64_t stamp = kStamp) {
    const std::string sums = blocks::SumsOf({}, data);
    const blocks::Footer footer = {{kBlock, stamp}, data.size(), Crc32c(data), Crc32c(sums)};
    const std::string path = ObjectPath(stamp);
    std::filesystem::create_directories(std::filesystem::path(path).parent_path());
    std::ofstream(path, std::ios::binary) << data << sums << blocks::EncodeFooter(footer);
    return {volume_.number(), stamp, data.size(), footer.crc32c};
  }
  std::string ObjectPath(uint64_t stamp = kStamp) const {
    return store_.path() + "/" + blocks::ObjectName(volume_.id(), {kBlock, stamp});
  }
  BlockReader ReaderOf(const ns::Object& object) { return {&volume_, kBlock, object}; }

  // Returns a reader of the same bytes in local files.
  BlockReader OpenReader(const std::string& data) {
    blocks::OpenBlock block = {.file_id = 1, .id = kBlock, .generation_stamp = 1001};
    auto files = ReplicaFiles::Create(disk_.get(), kBlock, block, nullptr);
    CHECK(files.ok() && Append(data, &block, &*files).ok());
    return BlockReader::OfReplica(
        {.block = block, .files = std::make_shared<const ReplicaFiles>(*std::move(files))});
  }

  const os::TemporaryDirectory directory_, store_;
  ThreadEnv env_;
  const std::unique_ptr<PosixDisk> disk_ = PosixDisk::Lock(directory_.path()).value();
  MastersWithObject masters_;
  blocks::MasterLink link_{&env_, &masters_};
  blocks::Volume volume_{&env_,
                         &link_,
                         {.number = 7, .id = "0123456789abcdef"},
                         {.store = storage::FileStore::Create(store_.path()).value()}};
};

// Reads every range, and checks data and checksums.
void CheckAllRanges(const std::string& data, BlockReader* reader) {
  ASSERT_EQ(reader->bytes(), data.size());
  EXPECT_EQ(reader->Crc32cOf(data.size()).value(), Crc32c(data));
  for (size_t begin = 0; begin < data.size(); begin += blocks::kChunkBytes) {
    for (size_t end = begin + 1; end <= data.size(); ++end) {
      const std::string_view expected = std::string_view(data).substr(begin, end - begin);
      BlockReader::Piece piece;
      ASSERT_EQ(reader->Read(begin, end, &piece), absl::OkStatus()) << begin << " " << end;
      ASSERT_TRUE(piece.data == expected) << begin << " " << end;
      ASSERT_TRUE(piece.sums == blocks::SumsOf({}, expected)) << begin << " " << end;
      ASSERT_EQ(reader->Verify(begin, piece), absl::OkStatus()) << begin << " " << end;
    }
  }
  for (size_t end = 0; end <= data.size(); ++end) {
    std::string sums = "old";
    ASSERT_EQ(reader->ReadSums(end, &sums), absl::OkStatus()) << end;
    ASSERT_TRUE(sums == blocks::SumsOf({}, data.substr(0, end))) << end;
  }
}

TEST_F(BlockReaderTest, EveryRangeOfASmallBlock) {
  for (const size_t size : {1, 512, 1300}) {
    SCOPED_TRACE(size);
    const std::string data = RandomBytes(size, size);
    BlockReader stored = ReaderOf(Store(data));
    CheckAllRanges(data, &stored);
    BlockReader open = OpenReader(data);
    CheckAllRanges(data, &open);
  }
}

// The writer has gone on since the reader came, also inside the last chunk.
TEST_F(BlockReaderTest, SeesTheBlockAsItWas) {
  const std::string data = RandomBytes(2000, 1);
  blocks::OpenBlock block = {.file_id = 1, .id = kBlock, .generation_stamp = 1001};
  auto created = ReplicaFiles::Create(disk_.get(), kBlock, block, nullptr);
  ASSERT_TRUE(created.ok()) << created.status();
  const auto files = std::make_shared<ReplicaFiles>(*std::move(created));
  ASSERT_EQ(Append(data.substr(0, 700), &block, files.get()), absl::OkStatus());
  BlockReader reader = BlockReader::OfReplica({.block = block, .files = files});
  ASSERT_EQ(Append(data.substr(700), &block, files.get()), absl::OkStatus());
  CheckAllRanges(data.substr(0, 700), &reader);
  ASSERT_EQ(files->AddFooter(blocks::FooterOf(block, kStamp)).status(), absl::OkStatus());
  CheckAllRanges(data.substr(0, 700), &reader);
}

// ---- Corruption ----

// A client must be able to notice every wrong byte: either the reader fails, or the checksums do
// not fit. This is hard where a chunk is cut, because its checksum has to be computed.
TEST_F(BlockReaderTest, AWrongByteNeverGetsARightChecksum) {
  const std::string data = RandomBytes(1300, 5);
  for (const uint64_t at : {0, 100, 511, 512, 1023, 1024, 1299}) {
    const ns::Object object = Store(data);
    FlipByte(ObjectPath(), at);
    BlockReader reader = ReaderOf(object);
    for (size_t begin = 0; begin < data.size(); begin += blocks::kChunkBytes) {
      for (size_t end = begin + 1; end <= data.size(); end += 37) {
        if (at < begin || at >= end) continue;
        BlockReader::Piece piece;
        const absl::Status read = reader.Read(begin, end, &piece);
        EXPECT_FALSE(read.ok() && reader.Verify(begin, piece).ok())
            << "byte " << at << " in " << begin << " to " << end;
        EXPECT_TRUE(read.ok() || absl::IsDataLoss(read)) << read;
      }
    }
  }
}

TEST_F(BlockReaderTest, AnObjectIsMissingOnlyIfTheMastersLackItToo) {
  const std::string data = RandomBytes(1300, 5);
  const ns::Object object = Store(data);
  std::ifstream file(ObjectPath(), std::ios::binary);
  std::string contents(std::istreambuf_iterator<char>(file), {});
  std::filesystem::remove(ObjectPath());
  const auto read = [&] {
    BlockReader reader = ReaderOf(object);
    BlockReader::Piece piece;
    const absl::Status status = reader.Read(512, 1024, &piece);
    EXPECT_TRUE(!status.ok() || piece.data == data.substr(512, 512));
    return status.code();
  };
  EXPECT_EQ(read(), absl::StatusCode::kNotFound);
  masters_.answer = [] { return absl::UnavailableError("no leader"); };
  EXPECT_EQ(read(), absl::StatusCode::kUnavailable);
  masters_.answer = [&] { return contents; };
  EXPECT_EQ(read(), absl::StatusCode::kOk);
  contents[0] ^= 1;
  EXPECT_EQ(read(), absl::StatusCode::kUnavailable);
  masters_.answer = [&] {
    Store(data);
    return "";
  };
  EXPECT_EQ(read(), absl::StatusCode::kOk) << "the upload has come in between";
}

TEST_F(BlockReaderTest, ErrorsNameTheObject) {
  const std::string data = RandomBytes(1300, 5);
  const ns::Object object = Store(data);
  const std::string name = blocks::ObjectName(volume_.id(), {kBlock, kStamp});
  BlockReader::Piece piece;
  std::string sums;

  FlipByte(ObjectPath(), 600);
  BlockReader corrupt = ReaderOf(object);
  const absl::Status read = corrupt.Read(512, 1024, &piece);
  const absl::Status verified = read.ok() ? corrupt.Verify(512, piece) : read;
  EXPECT_TRUE(absl::IsDataLoss(verified)) << verified;
  EXPECT_THAT(MessageOf(verified), HasSubstr(name));

  std::filesystem::resize_file(ObjectPath(), 1000);
  const absl::Status cut = ReaderOf(object).Read(512, 1300, &piece);
  EXPECT_TRUE(absl::IsDataLoss(cut)) << cut;
  EXPECT_THAT(MessageOf(cut), HasSubstr(name));
  EXPECT_TRUE(absl::IsDataLoss(ReaderOf(object).ReadSums(1300, &sums)));

  std::filesystem::remove(ObjectPath());
  const absl::Status missing = ReaderOf(object).Read(0, 1, &piece);
  EXPECT_FALSE(missing.ok());
  EXPECT_THAT(MessageOf(missing), HasSubstr(name));
}

// Somebody has restored the wrong file from a backup. It is intact.
TEST_F(BlockReaderTest, NoticesAnotherObjectInItsPlace) {
  const ns::Object object = Store(RandomBytes(1300, 5));
  Store(RandomBytes(1300, 6), kStamp + 1);
  std::filesystem::copy_file(ObjectPath(kStamp + 1), ObjectPath(),
                             std::filesystem::copy_options::overwrite_existing);
  BlockReader::Piece piece;
  EXPECT_TRUE(absl::IsDataLoss(ReaderOf(object).Read(0, 1300, &piece)));
}

}  // namespace
}  // namespace jfs::data_server
