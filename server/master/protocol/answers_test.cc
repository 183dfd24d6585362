#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/proto/ha_service.pb.h"
#include "net/hdfs/proto/namenode.pb.h"
#include "net/hdfs/proto/user_mappings.pb.h"
#include "server/master/protocol/testing/translate_testing.h"
#include "server/master/protocol/translate.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: message names
using testing::ElementsAre;
using testing::HasSubstr;

constexpr char kNotFound[] = "java.io.FileNotFoundException";

// Returns what the client gets for `reply` to this request.
template <typename Request>
Answer AnswerFor(std::string_view method, const std::string& request, const ns::Reply& reply) {
  Plan plan = PlanOfText<Request>(method, request);
  return AnswerTo(Facts(), plan, reply);
}

template <typename Request, typename Response>
Response ResponseFor(std::string_view method, const std::string& request, const ns::Reply& reply) {
  return Parsed<Response>(AnswerFor<Request>(method, request, reply));
}

rpc::IpcError ErrorFor(const Answer& answer) {
  EXPECT_TRUE(answer.error.has_value()) << "it was answered";
  return answer.error.value_or(rpc::IpcError());
}

ns::FileStatus File() {
  return {.type = ns::FileType::kFile,
          .name = "f",
          .length = 11,
          .mode = 0644,
          .owner = "alice",
          .group = "staff",
          .mtime = WallMillis(1700000000000),
          .atime = WallMillis(1700000000001),
          .replication = 1,
          .block_size = 134217728,
          .id = 16386};
}
ns::FileStatus Directory() {
  return {.type = ns::FileType::kDirectory,
          .name = "d",
          .mode = 01755,
          .owner = "alice",
          .group = "staff",
          .id = 16387,
          .children = 2,
          .has_acl = true};
}
const ns::Reply kAbsent{.value = ns::Absent{}};

TEST(AnswerTo, FileStatus) {
  const auto out = ResponseFor<GetFileInfoRequestProto, GetFileInfoResponseProto>(
      "getFileInfo", "src: '/f'", {.value = File()});
  EXPECT_EQ(out.fs().filetype(), HdfsFileStatusProto::IS_FILE);
  EXPECT_EQ(out.fs().path(), "f");
  EXPECT_EQ(out.fs().length(), 11u);
  EXPECT_EQ(out.fs().permission().perm(), 0644u);
  EXPECT_EQ(out.fs().owner(), "alice");
  EXPECT_EQ(out.fs().modification_time(), 1700000000000u);
  EXPECT_EQ(out.fs().blocksize(), 134217728u);
  EXPECT_EQ(out.fs().fileid(), 16386u);
  EXPECT_TRUE(out.fs().has_flags());
  EXPECT_EQ(out.fs().flags(), 0u);
  const auto directory = ResponseFor<GetFileLinkInfoRequestProto, GetFileLinkInfoResponseProto>(
      "getFileLinkInfo", "src: '/d'", {.value = Directory()});
  EXPECT_EQ(directory.fs().flags(), static_cast<uint32_t>(HdfsFileStatusProto::HAS_ACL));
  EXPECT_EQ(directory.fs().childrennum(), 2);
  EXPECT_EQ(directory.fs().permission().perm(), 01755u);
}

TEST(AnswerTo, MissingIsNotAlwaysAnError) {
  EXPECT_EQ(AnswerFor<GetFileInfoRequestProto>("getFileInfo", "src: '/no'", kAbsent).response, "");
  EXPECT_EQ(AnswerFor<GetLocatedFileInfoRequestProto>("getLocatedFileInfo", "src: '/no'", kAbsent)
                .response,
            "");
  EXPECT_EQ(AnswerFor<GetListingRequestProto>(
                "getListing", "src: '/no' startAfter: '' needLocation: false", kAbsent)
                .response,
            "");
  const auto size = [](const ns::Reply& reply) {
    return AnswerFor<GetPreferredBlockSizeRequestProto>("getPreferredBlockSize", "filename: '/no'",
                                                        reply);
  };
  const ns::Reply missing{.code = ns::Code::kFileNotFound, .arguments = {"/no"}};
  EXPECT_EQ(ErrorFor(size(missing)).exception_class, kNotFound);
  EXPECT_EQ(ErrorFor(size(missing)).message, "File does not exist: /no");
  EXPECT_EQ(Parsed<GetPreferredBlockSizeResponseProto>(size({.value = File()})).bsize(),
            134217728u);
}

TEST(AnswerTo, RefusalsOfTheNamespace) {
  const rpc::IpcError error = ErrorFor(
      AnswerFor<MkdirsRequestProto>("mkdirs", "src: '/x' masked { perm: 0755 } createParent: true",
                                    {.code = ns::Code::kFileNotFound, .arguments = {"/x"}}));
  EXPECT_EQ(error.exception_class, kNotFound);
  EXPECT_THAT(error.message, HasSubstr("/x"));
}

ns::BlockLocations TwoBlocks() {
  ns::BlockLocations out{.file_length = 250, .block_size = 100};
  out.blocks = {{.id = 2, .generation_stamp = 1, .bytes = 100},
                {.id = 3, .generation_stamp = 1, .bytes = 50}};
  out.first_offset = 100;
  out.last_block = out.blocks.back();
  out.last_block_complete = true;
  return out;
}

TEST(AnswerTo, ListingsAndTheirLocations) {
  ns::Listing listing{.entries = {Directory(), File()}, .remaining = 3};
  const auto page = [&] {
    return ResponseFor<GetListingRequestProto, GetListingResponseProto>(
        "getListing", "src: '/' startAfter: '' needLocation: true", {.value = listing});
  };
  ASSERT_EQ(page().dirlist().partiallisting_size(), 2);
  EXPECT_EQ(page().dirlist().partiallisting(1).path(), "f");
  EXPECT_EQ(page().dirlist().remainingentries(), 3u);
  EXPECT_FALSE(page().dirlist().partiallisting(1).has_locations());
  listing.locations = {ns::BlockLocations(), TwoBlocks()};
  EXPECT_FALSE(page().dirlist().partiallisting(0).has_locations());
  EXPECT_EQ(page().dirlist().partiallisting(1).locations().blocks(1).offset(), 200u);
  listing.remaining = UINT64_MAX;
  EXPECT_EQ(page().dirlist().remainingentries(), static_cast<uint32_t>(INT32_MAX));
  const auto located = ResponseFor<GetLocatedFileInfoRequestProto, GetLocatedFileInfoResponseProto>(
      "getLocatedFileInfo", "src: '/f'",
      {.value = ns::LocatedStatus{.status = File(), .locations = TwoBlocks()}});
  EXPECT_EQ(located.fs().locations().filelength(), 250u);
  const auto directory =
      ResponseFor<GetLocatedFileInfoRequestProto, GetLocatedFileInfoResponseProto>(
          "getLocatedFileInfo", "src: '/d'",
          {.value = ns::LocatedStatus{.status = Directory(), .locations = std::nullopt}});
  EXPECT_TRUE(directory.has_fs());
  EXPECT_FALSE(directory.fs().has_locations());
}

TEST(AnswerTo, BlockLocations) {
  const auto answer = [](const ns::BlockLocations& in) {
    return ResponseFor<GetBlockLocationsRequestProto, GetBlockLocationsResponseProto>(
        "getBlockLocations", "src: '/f' offset: 0 length: 1", {.value = in});
  };
  ns::BlockLocations in = TwoBlocks();
  EXPECT_EQ(answer(in).locations().blocks(0).offset(), 100u);
  EXPECT_EQ(answer(in).locations().blocks(1).offset(), 200u);
  EXPECT_EQ(answer(in).locations().blocks(1).b().poolid(), "BP-1");
  EXPECT_TRUE(answer(in).locations().blocks(1).has_blocktoken());
  EXPECT_TRUE(answer(in).locations().islastblockcomplete());
  EXPECT_EQ(answer(in).locations().lastblock().offset(), 200u);
  // An empty file.
  EXPECT_FALSE(answer({}).locations().islastblockcomplete());
  EXPECT_FALSE(answer({}).locations().has_lastblock());
  // A file that is being written. Its length does not include the last block.
  in.under_construction = true;
  in.last_block_complete = false;
  in.file_length = 200;
  EXPECT_FALSE(answer(in).locations().islastblockcomplete());
  EXPECT_EQ(answer(in).locations().lastblock().offset(), 200u);
}

TEST(AnswerTo, BatchedListing) {
  std::string request = "startAfter: '' needLocation: false";
  for (int i = 0; i < 12; ++i) request += " paths: '/d" + std::to_string(i) + "'";
  const Plan plan = PlanOfText<GetBatchedListingRequestProto>("getBatchedListing", request);
  const ns::Reply page{.value = ns::Listing{.entries = {File()}, .remaining = 0}};
  std::vector<ns::Reply> replies(10, page);
  replies[1] = kAbsent;
  replies[2] = {.code = ns::Code::kParentNotDirectory, .arguments = {"/d2"}};
  auto out = Parsed<GetBatchedListingResponseProto>(AnswerToAll(Facts(), plan, replies));
  ASSERT_EQ(out.listings_size(), 10);
  EXPECT_EQ(out.listings(0).partiallisting(0).path(), "f");
  EXPECT_EQ(out.listings(1).exception().classname(), kNotFound);
  EXPECT_EQ(out.listings(1).exception().message(), "Path /d1 does not exist");
  EXPECT_EQ(out.listings(2).exception().classname(),
            "org.apache.hadoop.fs.ParentNotDirectoryException");
  EXPECT_EQ(out.listings(9).parentidx(), 9u);
  ASSERT_TRUE(out.hasmore());

  // The cursor gives the rest.
  GetBatchedListingRequestProto next;
  ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(request, &next));
  next.set_startafter(out.startafter());
  Plan rest = PlanOf("getBatchedListing", next);
  ASSERT_EQ(std::get<Reads>(rest.action).queries.size(), 2u);
  EXPECT_EQ(std::get<ns::GetListing>(std::get<Reads>(rest.action).queries[0]).path, "/d10");
  // A directory with more entries than a page ends the answer.
  const ns::Reply part{.value = ns::Listing{.entries = {File()}, .remaining = 7}};
  out = Parsed<GetBatchedListingResponseProto>(AnswerToAll(Facts(), rest, {part, page}));
  ASSERT_EQ(out.listings_size(), 1);
  EXPECT_EQ(out.listings(0).parentidx(), 10u);
  ASSERT_TRUE(out.hasmore());
  next.set_startafter(out.startafter());
  rest = PlanOf("getBatchedListing", next);
  EXPECT_EQ(std::get<ns::GetListing>(std::get<Reads>(rest.action).queries[0]).start_after, "f");
  out = Parsed<GetBatchedListingResponseProto>(AnswerToAll(Facts(), rest, {page, page}));
  EXPECT_FALSE(out.hasmore());
  EXPECT_EQ(out.startafter(), "");
  // No paths.
  const Plan none = PlanOfText<GetBatchedListingRequestProto>("getBatchedListing",
                                                              "startAfter: '' needLocation: false");
  EXPECT_FALSE(Parsed<GetBatchedListingResponseProto>(AnswerToAll(Facts(), none, {})).hasmore());
}

TEST(AnswerTo, SumsAndQuotas) {
  const auto summary = [](const ns::ContentSummary& in) {
    return ResponseFor<GetContentSummaryRequestProto, GetContentSummaryResponseProto>(
               "getContentSummary", "path: '/d'", {.value = in})
        .summary();
  };
  const auto out =
      summary({.length = 1, .files = 2, .directories = 3, .space_consumed = 4, .name_quota = 5});
  EXPECT_EQ(out.length(), 1u);
  EXPECT_EQ(out.filecount(), 2u);
  EXPECT_EQ(out.directorycount(), 3u);
  EXPECT_EQ(out.spaceconsumed(), 4u);
  EXPECT_EQ(out.quota(), 5u);
  EXPECT_EQ(out.spacequota(), UINT64_MAX);
  EXPECT_EQ(out.erasurecodingpolicy(), "");
  EXPECT_EQ(summary({.files = 1}).erasurecodingpolicy(), "Replicated");
  const auto usage = ResponseFor<GetQuotaUsageRequestProto, GetQuotaUsageResponseProto>(
      "getQuotaUsage", "path: '/d'",
      {.value =
           ns::QuotaUsage{.names = 7, .space_consumed = 8, .name_quota = -1, .space_quota = 9}});
  EXPECT_EQ(usage.usage().fileanddirectorycount(), 7u);
  EXPECT_EQ(usage.usage().quota(), UINT64_MAX);
  EXPECT_EQ(usage.usage().spaceconsumed(), 8u);
  EXPECT_EQ(usage.usage().spacequota(), 9u);
}

TEST(AnswerTo, Truths) {
  for (const bool value : {false, true}) {
    const ns::Reply reply{.value = ns::Truth{value}};
    const auto truth = [&]<typename Request, typename Response>(std::pair<Request, Response>,
                                                                std::string_view method,
                                                                const std::string& request) {
      EXPECT_EQ((ResponseFor<Request, Response>(method, request, reply).result()), value) << method;
    };
    truth(std::pair<MkdirsRequestProto, MkdirsResponseProto>(), "mkdirs",
          "src: '/d' masked { perm: 0 } createParent: true");
    truth(std::pair<DeleteRequestProto, DeleteResponseProto>(), "delete",
          "src: '/d' recursive: true");
    truth(std::pair<RenameRequestProto, RenameResponseProto>(), "rename", "src: '/d' dst: '/e'");
    truth(std::pair<CompleteRequestProto, CompleteResponseProto>(), "complete",
          "src: '/d' clientName: 'c'");
    truth(std::pair<TruncateRequestProto, TruncateResponseProto>(), "truncate",
          "src: '/d' newLength: 1 clientName: 'c'");
    truth(std::pair<SetReplicationRequestProto, SetReplicationResponseProto>(), "setReplication",
          "src: '/d' replication: 1");
    truth(std::pair<RecoverLeaseRequestProto, RecoverLeaseResponseProto>(), "recoverLease",
          "src: '/d' clientName: 'c'");
    truth(std::pair<IsFileClosedRequestProto, IsFileClosedResponseProto>(), "isFileClosed",
          "src: '/d'");
    truth(std::pair<SetSafeModeRequestProto, SetSafeModeResponseProto>(), "setSafeMode",
          "action: SAFEMODE_GET");
  }
}

TEST(AnswerTo, BlocksOfWriters) {
  const ns::Block block{.id = 5, .generation_stamp = 6, .bytes = 0};
  const auto added = ResponseFor<AddBlockRequestProto, AddBlockResponseProto>(
      "addBlock", "src: '/f' clientName: 'c'", {.value = block});
  EXPECT_EQ(added.block().b().blockid(), 5u);
  EXPECT_EQ(added.block().b().poolid(), "BP-1");
  // The error names the last block from the client with its pool.
  const rpc::IpcError mismatch = ErrorFor(AnswerFor<AddBlockRequestProto>(
      "addBlock", "src: '/f' clientName: 'c'",
      {.code = ns::Code::kPreviousBlockMismatch, .arguments = {"/f", "blk_5_6", "null"}}));
  EXPECT_EQ(mismatch.message,
            "Cannot allocate block in /f: passed 'previous' block BP-1:blk_5_6 does not match "
            "actual last block in file null");
  // In safe mode HDFS names the block that the client wanted to abandon.
  ns::Reply safe_mode{.code = ns::Code::kSafeMode,
                      .arguments = {"abandon block blk_5_6 for file/f"}};
  const auto abandon = [&](const std::string& pool) {
    return ErrorFor(AnswerFor<AbandonBlockRequestProto>(
                        "abandonBlock",
                        "b { poolId: '" + pool +
                            "' blockId: 5 generationStamp: 6 } src: '/f' holder: 'c'",
                        safe_mode))
        .message;
  };
  EXPECT_TRUE(abandon("BP-1").starts_with("Cannot abandon block BP-1:blk_5_6 for file/f. "));
  EXPECT_TRUE(abandon("BP-1").ends_with(" turn safe mode off. NamenodeHostName:emr-header-1"));
  safe_mode.arguments = {"abandon block blk_0_0 for file/f"};
  EXPECT_TRUE(abandon("BP-2").starts_with("Cannot abandon block BP-2:blk_5_6 for file/f. "));

  const std::string update =
      "block { poolId: 'BP-1' blockId: 5 generationStamp: 6 numBytes: 10 } clientName: 'c'";
  const auto updated =
      ResponseFor<UpdateBlockForPipelineRequestProto, UpdateBlockForPipelineResponseProto>(
          "updateBlockForPipeline", update, {.value = ns::Block{.id = 5, .generation_stamp = 7}});
  EXPECT_EQ(updated.block().b().generationstamp(), 7u);
  EXPECT_EQ(updated.block().b().numbytes(), 10u);
  EXPECT_EQ(updated.block().offset(), UINT64_MAX);
  EXPECT_FALSE(ErrorFor(AnswerFor<UpdateBlockForPipelineRequestProto>(
                            "updateBlockForPipeline", update,
                            {.code = ns::Code::kFileNotFound, .arguments = {"/x"}}))
                   .message.starts_with("BP-1:"));

  ns::AppendPoint point{.last_block = block, .offset = 300, .status = File()};
  auto append = [&] {
    return ResponseFor<AppendRequestProto, AppendResponseProto>(
        "append", "src: '/f' clientName: 'c'", {.value = point});
  };
  EXPECT_EQ(append().block().offset(), 300u);
  EXPECT_EQ(append().stat().length(), 11u);
  point.last_block = std::nullopt;
  EXPECT_FALSE(append().has_block());
  EXPECT_TRUE(append().has_stat());
}

TEST(AnswerTo, AccessControlLists) {
  const auto out =
      ResponseFor<GetAclStatusRequestProto, GetAclStatusResponseProto>(
          "getAclStatus", "src: '/d'",
          {.value =
               ns::AclStatus{.owner = "alice",
                             .group = "staff",
                             .mode = 01770,
                             .entries = {{ns::AclScope::kAccess, ns::AclType::kUser, "bob", 5},
                                         {ns::AclScope::kDefault, ns::AclType::kMask, "", 7}}}})
          .result();
  EXPECT_EQ(out.owner(), "alice");
  EXPECT_TRUE(out.sticky());
  EXPECT_EQ(out.permission().perm(), 01770u);
  ASSERT_EQ(out.entries_size(), 2);
  EXPECT_EQ(out.entries(0).name(), "bob");
  EXPECT_EQ(out.entries(0).permissions(), AclEntryProto::READ_EXECUTE);
  EXPECT_EQ(out.entries(1).scope(), AclEntryProto::DEFAULT);
  EXPECT_EQ(out.entries(1).type(), AclEntryProto::MASK);
  EXPECT_FALSE(out.entries(1).has_name());
}

TEST(AnswerTo, ExtendedAttributes) {
  const ns::Reply reply{.value =
                            ns::XAttrs{.xattrs = {{{ns::XAttrNamespace::kTrusted, "a"}, "v"}}}};
  const auto got =
      ResponseFor<GetXAttrsRequestProto, GetXAttrsResponseProto>("getXAttrs", "src: '/f'", reply);
  ASSERT_EQ(got.xattrs_size(), 1);
  EXPECT_EQ(got.xattrs(0).namespace_(), XAttrProto::TRUSTED);
  EXPECT_EQ(got.xattrs(0).value(), "v");
  const auto listed = ResponseFor<ListXAttrsRequestProto, ListXAttrsResponseProto>(
      "listXAttrs", "src: '/f'", reply);
  EXPECT_EQ(listed.xattrs(0).name(), "a");
  // Like HDFS. Its Go client relies on this.
  EXPECT_EQ(listed.xattrs(0).value(), "v");
}

TEST(AnswerTo, OpenFiles) {
  const ns::Reply reply{
      .value = ns::OpenFileList{.files = {{16390, "/f", "c1", "10.0.0.1"}}, .more = true}};
  const auto out = ResponseFor<ListOpenFilesRequestProto, ListOpenFilesResponseProto>(
      "listOpenFiles", "id: 0 types: ALL_OPEN_FILES path: '/'", reply);
  ASSERT_EQ(out.entries_size(), 1);
  EXPECT_EQ(out.entries(0).id(), 16390);
  EXPECT_EQ(out.entries(0).clientname(), "c1");
  EXPECT_EQ(out.entries(0).clientmachine(), "10.0.0.1");
  EXPECT_TRUE(out.hasmore());
  EXPECT_THAT(out.types(), ElementsAre(ALL_OPEN_FILES));
  const auto none = Parsed<ListOpenFilesResponseProto>(AnswerLocally(
      Facts(),
      PlanOfText<ListOpenFilesRequestProto>("listOpenFiles", "id: 0 types: BLOCKING_DECOMMISSION"),
      {}));
  EXPECT_EQ(none.entries_size(), 0);
}

TEST(AnswerTo, PositionsAreWhatMsyncAndTheEditLogsNumberAreAbout) {
  const ns::Reply refused{.code = ns::Code::kPermissionDenied,
                          .arguments = {},
                          .value = {},
                          .position = ns::Position::Of(1, 9)};
  EXPECT_FALSE(AnswerFor<MsyncRequestProto>("msync", "", refused).error.has_value());
  EXPECT_EQ(
      (ResponseFor<GetCurrentEditLogTxidRequestProto, GetCurrentEditLogTxidResponseProto>(
           "getCurrentEditLogTxid", "", {.value = ns::EventPage{.newest = refused.position.packed}})
           .txid()),
      9);
}

TEST(AnswerTo, SafeModeAndSavingInIt) {
  EXPECT_TRUE((ResponseFor<SetSafeModeRequestProto, SetSafeModeResponseProto>(
                   "setSafeMode", "action: SAFEMODE_ENTER", {})
                   .result()));
  EXPECT_FALSE((ResponseFor<SetSafeModeRequestProto, SetSafeModeResponseProto>(
                    "setSafeMode", "action: SAFEMODE_LEAVE", {})
                    .result()));
  EXPECT_TRUE((ResponseFor<SaveNamespaceRequestProto, SaveNamespaceResponseProto>(
                   "saveNamespace", "", {.value = ns::Truth{true}})
                   .saved()));
  const rpc::IpcError off = ErrorFor(
      AnswerFor<SaveNamespaceRequestProto>("saveNamespace", "", {.value = ns::Truth{false}}));
  EXPECT_EQ(off.message, "Safe mode should be turned ON in order to create namespace image.");
  // A master that does not lead answers with what it knows.
  const Plan get = PlanOfText<SetSafeModeRequestProto>("setSafeMode", "action: SAFEMODE_GET");
  EXPECT_TRUE(
      Parsed<SetSafeModeResponseProto>(AnswerLocally(Facts(), get, {.safe_mode = true})).result());
}

// ---- Features that do not exist here. The texts are those of a NameNode 3.5.0 ----

TEST(AnswerTo, AGapIsReportedEvenIfNoEventFollowsIt) {
  const auto first_txid = [](uint64_t first) {
    const uint64_t position = ns::Position::Of(1, first).packed;
    return ResponseFor<GetEditsFromTxidRequestProto, GetEditsFromTxidResponseProto>(
               "getEditsFromTxid", "txid: 5", {.value = ns::EventPage{position, position - 1}})
        .eventslist()
        .firsttxid();
  };
  EXPECT_EQ(first_txid(5), -1);
  EXPECT_EQ(first_txid(8), 8);
}

TEST(AnswerTo, LinksZonesPoliciesCodes) {
  const auto link = [](const ns::Reply& reply) {
    return ErrorFor(AnswerFor<GetLinkTargetRequestProto>("getLinkTarget", "path: '/p'", reply));
  };
  EXPECT_EQ(link(kAbsent).message, "File does not exist: /p");
  EXPECT_EQ(link({.value = File()}).message, "Path /p is not a symbolic link");

  // The path is readable, missing, or not readable.
  const ns::Reply missing{.code = ns::Code::kAccessTargetNotFound, .arguments = {"/p"}};
  const ns::Reply denied{.code = ns::Code::kPermissionDenied, .arguments = {}};
  EXPECT_EQ((ResponseFor<GetEnclosingRootRequestProto, GetEnclosingRootResponseProto>(
                 "getEnclosingRoot", "filename: '/p'", {.value = ns::ZoneList{}})
                 .enclosingrootpath()),
            "/");
  EXPECT_TRUE(
      AnswerFor<GetEZForPathRequestProto>("getEZForPath", "src: '/p'", denied).error.has_value());
  EXPECT_TRUE(AnswerFor<GetEnclosingRootRequestProto>("getEnclosingRoot", "filename: '/p'", denied)
                  .error.has_value());

  const auto policy = [](const ns::Reply& reply) {
    const Plan plan = PlanOfText<GetStoragePolicyRequestProto>("getStoragePolicy", "path: '/p'");
    return AnswerToAll(Facts(), plan, {reply, ns::Reply{}});
  };
  EXPECT_EQ(ErrorFor(policy({.code = ns::Code::kFileNotFound, .arguments = {"/p"}})).message,
            "File/Directory does not exist: /p");
  const auto coding = [](const std::string& path) {
    return AnswerFor<GetErasureCodingPolicyRequestProto>(
        "getErasureCodingPolicy", "src: '" + path + "'",
        {.code = ns::Code::kAccessTargetNotFound, .arguments = {path}});
  };
  EXPECT_EQ(ErrorFor(coding("/p")).message, "Path not found: /p");
  EXPECT_EQ(coding("/p/.snapshot").response, "");
  EXPECT_EQ(Parsed<GetStoragePolicyResponseProto>(policy({.value = File()})).storagepolicy().name(),
            "HOT");

  const auto unset = [](const ns::Reply& reply) {
    const Plan plan =
        PlanOfText<UnsetErasureCodingPolicyRequestProto>("unsetErasureCodingPolicy", "src: '/p'");
    return ErrorFor(AnswerToAll(Facts(), plan, {ns::Reply{}, reply}));
  };
  EXPECT_EQ(unset(kAbsent).message, "Path not found: /p");
  EXPECT_EQ(unset({.value = File()}).message, "Cannot unset an erasure coding policy on a file /p");
  EXPECT_EQ(unset({.value = Directory()}).exception_class,
            "org.apache.hadoop.hdfs.protocol.NoECPolicySetException");
  EXPECT_EQ(unset({.value = Directory()}).message, "No erasure coding policy explicitly set on /p");
}

// MapReduce makes this call whenever it submits a job.
TEST(AnswerToAll, ReplicationPolicyCanBeSetOnAWritableDirectory) {
  const Plan plan = PlanOfText<SetErasureCodingPolicyRequestProto>(
      "setErasureCodingPolicy", "src: '/p' ecPolicyName: 'replication'");
  ASSERT_TRUE(std::holds_alternative<Reads>(plan.action));
  EXPECT_EQ(std::get<ns::CheckAccess>(std::get<Reads>(plan.action).queries[0]).access, 2);
  const auto set = [&](ns::Code access, const ns::Reply& status) {
    return AnswerToAll(Facts(), plan, {ns::Reply{.code = access}, status});
  };
  EXPECT_FALSE(set(ns::Code::kOk, {.value = Directory()}).error.has_value());
  EXPECT_EQ(ErrorFor(set(ns::Code::kOk, {.value = File()})).message,
            "Attempt to set an erasure coding policy for a file /p");
  EXPECT_EQ(ErrorFor(set(ns::Code::kAccessTargetNotFound, kAbsent)).message, "Path not found: /p");
  EXPECT_THAT(ErrorFor(set(ns::Code::kPermissionDenied, {.value = Directory()})).exception_class,
              HasSubstr("AccessControlException"));
}

// The expected bytes came from a NameNode 3.5.0.
TEST(AnswerLocally, BytesAsRecordedFromANameNode) {
  const auto hex = [](const Answer& answer) {
    std::string out;
    for (const char c : answer.response) {
      constexpr char kDigits[] = "0123456789abcdef";
      out += kDigits[static_cast<uint8_t>(c) >> 4];
      out += kDigits[static_cast<uint8_t>(c) & 15];
    }
    return out;
  };
  const auto locally = [&](std::string_view method, const std::string& request = "") {
    return hex(
        AnswerLocally(Facts(), Translate(Facts(), rpc::kClientProtocol, 1, method, request), {}));
  };
  EXPECT_EQ(
      locally("getStoragePolicies"),
      "0a1e0801120850524f56494445441a04080508012204080508012a04080508010a0c08021204434f4c441a0208"
      "030a1a080512045741524d1a04080108032204080108032a04080108030a0f08071203484f541a0208012a0208"
      "030a1d080a12074f4e455f5353441a04080208012204080208012a04080208010a17080c1207414c4c5f535344"
      "1a020802220208012a0208010a1a080e120a414c4c5f4e5644494d4d1a020806220208012a0208010a1e080f12"
      "0c4c415a595f504552534953541a0408040801220208012a020801");
  EXPECT_EQ(locally("getFsReplicatedBlockStats"), "08001000180020002800300038004000");
  EXPECT_EQ(locally("getFsECBlockGroupStats"), "0800100018002000280030003800");
  EXPECT_EQ(locally("upgradeStatus"), "0800");
  EXPECT_EQ(locally("rollingUpgrade", "\x08\x03"), "");
  EXPECT_EQ(locally("getECTopologyResultForPolicies"),
            "0a260a224e6f206572617375726520636f64696e6720706f6c69637920697320676976656e2e1001");

  EXPECT_EQ(locally("getDelegationToken", "\x0a\x01r"), "");
  EXPECT_EQ(locally("getSlowDatanodeReport"), "");
}

TEST(AnswerLocally, ServerDefaultsAsRecordedFromANameNode) {
  const auto out = Parsed<GetServerDefaultsResponseProto>(
      AnswerLocally(Facts(), PlanOf("getServerDefaults", GetServerDefaultsRequestProto()), {}));
  EXPECT_EQ(out.serverdefaults().blocksize(), 134217728u);
  EXPECT_EQ(out.serverdefaults().bytesperchecksum(), 512u);
  EXPECT_EQ(out.serverdefaults().writepacketsize(), 65536u);
  EXPECT_EQ(out.serverdefaults().checksumtype(), CHECKSUM_CRC32C);
  EXPECT_TRUE(out.serverdefaults().has_keyprovideruri());
  EXPECT_EQ(out.serverdefaults().keyprovideruri(), "");
}

TEST(AnswerLocally, HaStateFollowsTheRole) {
  const std::pair<LocalState::Role, ::hadoop::common::HAServiceStateProto> cases[] = {
      {LocalState::Role::kStarting, ::hadoop::common::INITIALIZING},
      {LocalState::Role::kLeader, ::hadoop::common::ACTIVE},
      {LocalState::Role::kFollower, ::hadoop::common::STANDBY}};
  const Plan state = PlanOf("getHAServiceState", HAServiceStateRequestProto());
  const Plan status = Translate(Facts(), rpc::kHaServiceProtocol, 1, "getServiceStatus", "");
  for (const auto& [role, want] : cases) {
    EXPECT_EQ(
        Parsed<HAServiceStateResponseProto>(AnswerLocally(Facts(), state, {.role = role})).state(),
        want);
    const auto full = Parsed<::hadoop::common::GetServiceStatusResponseProto>(
        AnswerLocally(Facts(), status, {.role = role}));
    EXPECT_EQ(full.state(), want);
    EXPECT_EQ(full.readytobecomeactive(), role != LocalState::Role::kStarting);
  }
}

TEST(AnswerLocally, VersionRequestNamesTheCluster) {
  const Plan plan = Translate(Facts(), rpc::kNamenodeProtocol, 1, "versionRequest", "");
  EXPECT_EQ(plan.superuser_operation, "");
  const auto out = Parsed<VersionResponseProto>(AnswerLocally(Facts(), plan, {}));
  EXPECT_EQ(out.info().blockpoolid(), "BP-1");
  EXPECT_EQ(out.info().storageinfo().clusterid(), "CID-7");
}

TEST(Answers, OfTheServicesOwnDeeds) {
  EXPECT_EQ(GroupsRefreshedAnswer().response, "");
  const auto groups =
      Parsed<::hadoop::common::GetGroupsForUserResponseProto>(GroupsAnswer({"staff", "wheel"}));
  EXPECT_THAT(groups.groups(), ElementsAre("staff", "wheel"));
}

TEST(Errors, StandbyInTheWordsThatStandInClientsLogs) {
  EXPECT_EQ(StandbyError(Category::kRead).message,
            "Operation category READ is not supported in state standby. Visit "
            "https://s.apache.org/sbnn-error");
  EXPECT_EQ(StandbyError(Category::kWrite).exception_class,
            "org.apache.hadoop.ipc.StandbyException");
}

}  // namespace
}  // namespace jfs::protocol
