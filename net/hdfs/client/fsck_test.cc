#include "net/hdfs/client/fsck.h"

#include <atomic>
#include <functional>
#include <map>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/blocks/block_token.h"

namespace jfs::client {
namespace {

using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using enum BlockHealth::State;

// Masters with files of one block each in the root directory. The block has the id of its file.
class FlatTree : public CallChannel {
 public:
  void AddFile(const std::string& name, uint64_t id, bool stored = true, bool appended = false) {
    FileStatus& file = files[name] = MakeStatus(FileStatus::IS_FILE, name);
    file.set_fileid(id);
    LocatedBlocks* const all = file.mutable_locations();
    all->set_filelength(10);
    all->set_underconstruction(false);
    all->set_islastblockcomplete(true);
    LocatedBlock* const block = all->add_blocks();
    block->mutable_b()->set_poolid("BP");
    block->mutable_b()->set_blockid(id);
    block->mutable_b()->set_generationstamp(1);
    block->mutable_b()->set_numbytes(10);
    block->set_offset(0);
    block->set_corrupt(false);
    blocks::BlockToken token{.ns = 1, .file_id = id};
    if (stored) token.object = {.volume = 1, .stamp = id, .bytes = appended ? 512u : 10u};
    if (appended) token.object = token.object.ExtendedBy({1, id + 1, 600, 0, 512});
    block->mutable_blocktoken()->set_identifier(blocks::EncodeBlockToken(token));
    block->mutable_blocktoken()->set_password("");
    block->mutable_blocktoken()->set_kind("");
    block->mutable_blocktoken()->set_service("");
  }

  Result<std::string> Call(std::string_view method,
                           const google::protobuf::MessageLite& request) override {
    if (method == "getListing") {
      return List(dynamic_cast<const ::hadoop::hdfs::GetListingRequestProto&>(request));
    }
    if (method == "reportBadBlocks") {
      ++bad_block_reports;
      return std::string();
    }
    const std::string& path =
        dynamic_cast<const ::hadoop::hdfs::GetLocatedFileInfoRequestProto&>(request).src();
    ::hadoop::hdfs::GetLocatedFileInfoResponseProto out;
    if (path == "/") *out.mutable_fs() = MakeStatus(FileStatus::IS_DIR, "");
    if (files.contains(path.substr(1))) *out.mutable_fs() = files[path.substr(1)];
    return out.SerializeAsString();
  }

  // One fault a page.
  Result<std::string> CallJindo(std::string_view,
                                const google::protobuf::MessageLite& request) override {
    JFS_RETURN_IF_FAILED(refusal);
    const auto it = faults.upper_bound(
        dynamic_cast<const ::jfs::jindo::ListBlockFaultsRequestProto&>(request).after());
    BlockFaults out;
    if (it == faults.end()) return std::string();
    BlockFault* const fault = out.add_faults();
    fault->set_path("");
    fault->set_fileid(it->first);
    fault->set_block(it->first);
    fault->set_generationstamp(1);
    fault->set_bytes(10);
    fault->set_objectstamp(it->first);
    fault->set_fault(it->second);
    out.set_next(it->first);
    return out.SerializeAsString();
  }
  std::string client_name() const override { return "test"; }

  std::map<std::string, FileStatus> files;
  std::map<uint64_t, BlockFault::Fault> faults;
  Result<void> refusal;  // of listBlockFaults
  int bad_block_reports = 0;

 private:
  static FileStatus MakeStatus(FileStatus::FileType type, const std::string& name) {
    FileStatus out;
    out.set_filetype(type);
    out.set_path(name);
    out.set_length(10);
    out.mutable_permission()->set_perm(0755);
    out.set_owner("");
    out.set_group("");
    out.set_modification_time(0);
    out.set_access_time(0);
    return out;
  }

  // One entry a page.
  std::string List(const ::hadoop::hdfs::GetListingRequestProto& in) {
    ::hadoop::hdfs::GetListingResponseProto out;
    auto it = files.upper_bound(in.startafter());
    if (it != files.end()) *out.mutable_dirlist()->add_partiallisting() = (it++)->second;
    out.mutable_dirlist()->set_remainingentries(it == files.end() ? 0 : 1);
    return out.SerializeAsString();
  }
};

class FsckReportTest : public testing::Test {
 protected:
  FsckReportTest() {
    tree_.AddFile("a", 1);
    tree_.AddFile("b", 2);
    options_.print = [this](std::string_view line) {
      report_ += Concat(line, "\n");
      return true;
    };
    options_.check_block = [this](const LocatedBlock& block) {
      ++checks_;
      const auto it = store_.find(block.b().blockid());
      return it == store_.end() ? BlockHealth() : BlockHealth{it->second, "why"};
    };
  }
  FsckResult Check(const std::string& path = "/") {
    report_.clear();
    FileSystem fs(&tree_);
    return RunFsck(&fs, path, options_);
  }

  FlatTree tree_;
  std::map<uint64_t, BlockHealth::State> store_;  // by block; the others are healthy
  FsckOptions options_{.depth = FsckOptions::Depth::kObjects};
  std::atomic<int> checks_ = 0;
  std::string report_;
};

TEST_F(FsckReportTest, ChecksEachStoredBlockOnce) {
  for (int i = 3; i <= 1200; ++i) tree_.AddFile(Concat("f", i), i);
  tree_.AddFile("names only", 5000, /*stored=*/false);
  options_.files = true;
  EXPECT_EQ(Check(), FsckResult::kHealthy);
  EXPECT_EQ(checks_, 1200);
  EXPECT_THAT(report_, AllOf(HasSubstr("/ <dir>\n/a 10 bytes, 1 block(s):  OK\n/b "),
                             HasSubstr("Blocks without an object:   1\n"),
                             EndsWith("The filesystem under path '/' is HEALTHY\n")));
}

TEST_F(FsckReportTest, JoinsWhatIsKnownAndWhatIsFound) {
  tree_.faults[1] = BlockFault::MISSING;
  store_ = {{1, kMissing}, {2, kCorrupt}};
  EXPECT_EQ(Check(), FsckResult::kCorrupt);
  EXPECT_THAT(report_, AllOf(HasSubstr("/a: MISSING block blk_1"), HasSubstr("its object 1_1\n"),
                             HasSubstr("/b: CORRUPT block"), HasSubstr("its object is 2_2\n"),
                             EndsWith("is CORRUPT\n")));
  EXPECT_EQ(tree_.bad_block_reports, 1);
  options_.list_corrupt = true;
  EXPECT_EQ(Check(), FsckResult::kCorrupt);
  EXPECT_EQ(report_, "blk_1\t/a\nblk_2\t/b\nThe filesystem under path '/' has 2 CORRUPT blocks\n");
}

TEST_F(FsckReportTest, NamesTheMarkedExtent) {
  tree_.AddFile("appended", 7, /*stored=*/true, /*appended=*/true);
  tree_.faults[7] = BlockFault::MISSING;
  EXPECT_EQ(Check(), FsckResult::kCorrupt);
  EXPECT_THAT(report_, HasSubstr("its object 7_7; these may be bad too: 7_8\n"));
}

TEST_F(FsckReportTest, AsksDataServersIfTheUserMayNotListFaults) {
  options_.depth = FsckOptions::Depth::kKnown;
  store_[2] = kMissing;
  EXPECT_EQ(Check(), FsckResult::kHealthy);
  EXPECT_EQ(checks_, 0);
  tree_.refusal = Failure{.exception_class = "org.apache.hadoop.security.AccessControlException"};
  EXPECT_EQ(Check(), FsckResult::kCorrupt);
}

TEST_F(FsckReportTest, AForcedRecoveryIsAWarning) {
  tree_.faults[2] = BlockFault::INCOMPLETE;
  EXPECT_EQ(Check(), FsckResult::kHealthy);
  EXPECT_THAT(report_, HasSubstr("/b: WARNING closed by a forced recovery"));
}

TEST_F(FsckReportTest, WhatIsNotCheckedIsNotHealthy) {
  EXPECT_EQ(Check("/nowhere"), FsckResult::kFailed);
  store_[2] = kUnchecked;
  EXPECT_EQ(Check(), FsckResult::kFailed);
  EXPECT_THAT(report_, AllOf(HasSubstr("/b: could not be checked: blk_2: why"),
                             Not(HasSubstr("HEALTHY")), EndsWith("FAILED\n")));
  EXPECT_EQ(Check("/a"), FsckResult::kHealthy);
  tree_.refusal = Failure{.message = "no leader"};
  EXPECT_EQ(Check("/a"), FsckResult::kFailed);
}

TEST_F(FsckReportTest, AFileThatIsDeletedMeanwhileIsNotCorrupt) {
  options_.check_block = [this](const LocatedBlock&) {
    tree_.files.erase("a");
    return BlockHealth{kMissing, "why"};
  };
  EXPECT_EQ(Check("/a"), FsckResult::kHealthy);
}

TEST(BlockCheckTest, OnlyARefusalThatSaysSoMeansLoss) {
  EXPECT_EQ(ClassifyFailure(absl::FailedPreconditionError("x is missing from s3://b")), kMissing);
  EXPECT_EQ(ClassifyFailure(absl::FailedPreconditionError("x is corrupt: footer")), kCorrupt);
  EXPECT_EQ(ClassifyFailure(absl::DataLossError("wrong checksums")), kCorrupt);
  EXPECT_EQ(ClassifyFailure(absl::FailedPreconditionError("AccessDenied")), kUnchecked);
  EXPECT_EQ(ClassifyFailure(absl::UnavailableError("closed")), kUnchecked);
}

}  // namespace
}  // namespace jfs::client
