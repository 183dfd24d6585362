// Compares the encoding of commands, replies, rows and the calls of data servers with the bytes in
// testdata/, which releases have written. With JFS_REWRITE=1 in the environment, new samples are
// appended there. A recorded line never changes.
//
// The fields of a sample differ from their defaults and, where they can, from each other.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

#include "core/base/variant.h"
#include "core/blocks/master_protocol.h"
#include "core/kv/memory_store.h"
#include "core/ns/api/codec.h"
#include "core/ns/api/migration.h"
#include "core/ns/rows/authority_record.h"
#include "core/ns/rows/call_index.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/mirror_record.h"
#include "core/ns/rows/policy_rows.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/recovery_record.h"
#include "core/ns/rows/snapshot_rows.h"
#include "core/ns/tables/event_log.h"
#include "core/ns/tables/token_table.h"
#include "core/outbox/outbox_row.h"

namespace jfs::ns {
namespace {

using Recoded = std::optional<std::string>;

struct Sample {
  std::string name;
  std::string bytes;
  // Decodes bytes and encodes the result. Returns nothing if they are rejected. Unset for keys.
  std::function<Recoded(std::string_view)> recode = {};
};
using Samples = std::vector<Sample>;

void ExpectRecorded(const std::string& file, const Samples& samples) {
  const char* const workspace = std::getenv("BUILD_WORKSPACE_DIRECTORY");
  const std::string path =
      absl::StrCat(workspace != nullptr ? workspace : ".", "/tests/formats/testdata/", file);
  std::map<std::string, std::string> recorded;
  std::ifstream lines(path);
  for (std::string name, hex; lines >> name >> hex;) recorded[name] = hex;
  for (const Sample& sample : samples) {
    const std::string hex = absl::BytesToHexString(sample.bytes);
    const auto line = recorded.extract(sample.name);
    if (line.empty() && std::getenv("JFS_REWRITE") != nullptr) {
      std::ofstream(path, std::ios::app) << sample.name << " " << hex << "\n";
    } else if (line.empty()) {
      ADD_FAILURE() << sample.name << " is not in " << path << ": run with JFS_REWRITE=1";
    } else {
      EXPECT_EQ(hex, line.mapped()) << "the encoding of " << sample.name << " has changed";
      if (!sample.recode) continue;
      const Recoded recoded = sample.recode(absl::HexStringToBytes(line.mapped()));
      EXPECT_EQ(recoded ? absl::BytesToHexString(*recoded) : "rejected", line.mapped())
          << "the decoding of " << sample.name << " has changed";
    }
  }
  for (const auto& [name, hex] : recorded) ADD_FAILURE() << name << " has lost its sample";
}

// ---- Parts of samples ----

constexpr uint64_t kLarge = 0x8877665544332211;
constexpr WallMillis kEarlier(1'700'000'000'001), kLater(1'700'000'000'002);
constexpr StoragePolicy kPolicy = StoragePolicy::kHot;
constexpr std::array<char, 16> kMd5 = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16};
const Object kPlain = {2, 1005, 3000, 0xc0ffee01};
const Object kSummed = {2, 1006, 3001, 0xc0ffee02, 0, {}, true, kMd5};
const Object kExtended = {2, 1008, 3002, 0xc0ffee03, 1024, {{1007, 0, 1500, 0xc0ffee04}}, true};
const Block kBlock = {1 << 30, 1001, 700}, kNextBlock = {(1 << 30) + 1, 1002, 800};
const Block kStored = {1 << 30, 1001, 700, kExtended};
const std::vector<AclEntry> kAcl = {{AclScope::kAccess, AclType::kUser, "bob", 6},
                                    {AclScope::kDefault, AclType::kMask, "", 5}};
const XAttr kXAttr = {{XAttrNamespace::kSecurity, "name"}, "value"};
const Token kToken = {{77, "owner", "renewer", "proxy", kEarlier, kLater}, "password"};
const Edek kEdek = {"material", "iv", "key@0"};
const SitePolicy kSite = {33, 17000, 5000, false, true, {"/p", "/q"}, true};
const Settings kSettings = {{"first", 1}, {"second", 200}};
const outbox::Carried kCarried = {kEarlier, 12, 2, 5, 6, 7};
const SnapshotSet kSnapshots = {{16390, 2, 3}, {16391, 4, 5}};
const SnapshotUsage kUsage = {21, 22, 23, 24};
const Capture kCapture = {3, 2, 16400, 4, kStored, 600, "a,b", 1009};
const BlockState kBlockState = {16400, 2, kStored, true, true, "a,b", 1010, 650};
const FileStatus kStatus = {FileType::kFile, "f", 9000,    0640,  "alice", "staff", kEarlier,
                            kLater,          2,   1 << 20, 16400, 3,       true,    kPolicy};
const BlockLocations kLocations = {9000, 1 << 20, true,    {kBlock, kNextBlock}, 512, kNextBlock,
                                   true, 16400,   kEarlier};
const Volume kVolume = {2, "0123456789abcdef", "s3://bucket"};
const VolumeList kVolumes = {{{2, "0123456789abcdef", "s3://bucket", {1, 3}, 4, 5}},
                             {{"prod", 3}},
                             {{6, 7}, 8, 9},
                             10,
                             {11, 12},
                             13,
                             {{{14}, 15, 16}},
                             17};
const DeadObjects kDead = {{{{1, 2, 3}, kPlain}}, {4, 5, 6}, true, true, 7, 8};
const UsedObjects kUsed = {{{1, 5, 16400, kPlain}}, "next", {9}, {8}};
const BlockFaults kFaults = {{{2, 16400, "/f", kStored, BlockFault::kIncomplete}}, 7};

SetLimits LimitsWith(uint64_t version, SitePolicy site = {}) {
  return {101, 102, 103, 104, 105, 106, 107, 108, 109, 110, 111, version, std::move(site),
          112, 113};
}

BeginRecovery RecoveryWith(std::string slot) {
  return {kCarried, "cluster", 3, 900, kLarge, 850, kLarge + 1, std::move(slot)};
}

// ---- Commands ----

std::string EncodeAsBatch(const Operation& operation) {
  const Caller caller = {"alice", {"users", "staff"}, true, "10.0.0.1"};
  return EncodeCommandBatch({kEarlier, 12, {{2, caller, {"0123456789abcdef", 300}, operation}}});
}

Recoded RecodeBatch(std::string_view bytes) {
  const absl::StatusOr<CommandBatch> batch = DecodeCommandBatch(bytes);
  return batch.ok() ? Recoded(EncodeCommandBatch(*batch)) : std::nullopt;
}

Recoded RecodeOperation(std::string_view bytes) {
  Operation operation;
  return DecodeOperation(bytes, &operation) ? Recoded(EncodeOperation(operation)) : std::nullopt;
}

std::vector<std::pair<std::string, Operation>> Operations() {
  const SubtreeVerdict verdict = {16390, 16391, "entry"};
  const auto create = [](StoragePolicy policy, std::optional<NewEdek> key) {
    return Create{"/f", 0640, "client", 3, false, 2, 1 << 20, 0666, 9, policy, std::move(key)};
  };
  std::vector<std::pair<std::string, Operation>> all;
  const auto add = [&all](const char* name, Operation op) {
    all.emplace_back(name, std::move(op));
  };
  add("Mkdirs", Mkdirs{"/d", 0700, false, 0777});
  add("Create", create(StoragePolicy::kNone, std::nullopt));
  add("Create.2", create(kPolicy, std::nullopt));
  add("Create.3", create(kPolicy, NewEdek{"key", kEdek, 55}));
  add("AddBlock", AddBlock{"/f", "client", 16400, kBlock, 3});
  add("AddBlock.2", AddBlock{"/f", "client", 16400, kBlock, 3, "a,b"});
  add("Complete", Complete{"/f", "client", 16400, kBlock});
  add("Delete", Delete{"/d", true});
  add("Delete.2", Delete{"/d", true, verdict});
  add("Rename", Rename{"/a", "/b"});
  add("Rename2", Rename2{"/a", "/b", true, false});
  add("Rename2.2", Rename2{"/a", "/b", true, true, verdict});
  add("SetTimes", SetTimes{"/f", kEarlier, kLater});
  add("SetTimes.unset", SetTimes{"/f", std::nullopt, kLater});
  add("SetPermission", SetPermission{"/f", 01777});
  add("SetOwner", SetOwner{"/f", "bob", "staff"});
  add("ImportFile", ImportFile{"/f", 0600, "bob", "staff", kEarlier, kLater, 2, 1 << 20, 9000});
  add("CreateNamespace", CreateNamespace{"prod"});
  add("Advance", Advance{});
  add("FinishDeletes", FinishDeletes{17});
  add("SetLimits", LimitsWith(0));
  add("SetLimits.2", LimitsWith(1));
  add("SetLimits.3", LimitsWith(2));
  add("SetLimits.4", LimitsWith(3));
  add("SetLimits.5", LimitsWith(3, kSite));
  add("SetLimits.6", LimitsWith(4, kSite));
  add("SetLimits.7", LimitsWith(5, kSite));
  add("SetLimits.8", LimitsWith(6, kSite));
  add("SetLimits.9", LimitsWith(19, kSite));
  add("Append", Append{"/f", "client", true, 9});
  add("Append.2", Append{"/f", "client", true, 9, "a,b"});
  add("AbandonBlock", AbandonBlock{kBlock, "/f", "client", 16400});
  add("Fsync", Fsync{"/f", "client", 16400, 700});
  add("UpdateBlockForPipeline", UpdateBlockForPipeline{kBlock, "client"});
  add("UpdatePipeline", UpdatePipeline{"client", kBlock, kNextBlock});
  add("UpdatePipeline.2", UpdatePipeline{"client", kBlock, kNextBlock, "a,b"});
  add("RecoverLease", RecoverLease{"/f", "client"});
  add("Truncate", Truncate{"/f", 600, "client", 9});
  add("Concat", Concat{"/f", {"/a", "/b"}});
  add("SetReplication", SetReplication{"/f", 5});
  add("SetQuota", SetQuota{"/d", SetQuota::kReset, 9000});
  add("SetQuota.2", SetQuota{"/d", 100, 9000, 6});
  add("ModifyAclEntries", ModifyAclEntries{"/d", kAcl});
  add("RemoveAclEntries", RemoveAclEntries{"/d", kAcl});
  add("RemoveDefaultAcl", RemoveDefaultAcl{"/d"});
  add("RemoveAcl", RemoveAcl{"/d"});
  add("SetAcl", SetAcl{"/d", kAcl});
  add("SetXAttr", SetXAttr{"/f", kXAttr, SetXAttr::kReplace});
  add("RemoveXAttr", RemoveXAttr{"/f", kXAttr.name});
  add("SetSafeMode", SetSafeMode{true});
  add("ReleaseLease", ReleaseLease{"client", 9});
  add("ReleaseLease.2", ReleaseLease{"client", 9, 500});
  add("SetAccessTime", SetAccessTime{"/f", 16400});
  add("SetMirror", SetMirror{true, 4096});
  add("SetMirror.2", SetMirror{true, 4096, true});
  add("MirrorProgress", MirrorProgress{900});
  add("MirrorProgress.2", MirrorProgress{900, 800});
  add("DisableMirror", DisableMirror{});
  add("BeginRecovery", RecoveryWith(""));
  add("BeginRecovery.2", RecoveryWith("slot"));
  add("LoadRows", LoadRows{"from", "to", {{"put", "value"}, {"removed", std::nullopt}}});
  add("FinishRecovery", FinishRecovery{true, "reason"});
  add("ClaimRecovered", ClaimRecovered{4, true, 4096});
  add("ClaimRecovered.2", ClaimRecovered{4, true, 4096, true});
  add("ClaimRecovered.3", ClaimRecovered{4, true, 4096, true, 5, {6, 7}});
  add("OpenVolume", OpenVolume{"s3://bucket", "0123456789abcdef"});
  add("OpenVolume.2", OpenVolume{"s3://bucket", "0123456789abcdef", 3});
  add("ReserveStamps", ReserveStamps{100});
  add("StoreBlock", StoreBlock{16400, 7, 1001, kPlain});
  add("StoreBlock.md5", StoreBlock{16400, 7, 1001, kSummed});
  add("StoreBlock.extents", StoreBlock{16400, 7, 1001, kExtended});
  add("StoreBlock.2", StoreBlock{16400, 7, 1001, kPlain, "contents"});
  add("BeginAppend", BeginAppend{16400, 7, 1001});
  add("ConfirmUploads", ConfirmUploads{4, 2, {{7, 1005}}});
  add("PutPolicies", PutPolicies{2, 3, kLarge, 4, true, "chunk"});
  add("SettlePolicies", SettlePolicies{2, false});
  const SubtreeVerdict by_policies = {16390, 16391, "entry", 0, {kLarge, 2, "/d"}, true};
  add("Delete.3", Delete{"/d", true, by_policies});
  add("Rename2.3", Rename2{"/d", "/trash/d", false, true, by_policies});
  add("EndBlockRecovery", EndBlockRecovery{16400, 7, kPlain});
  add("EndBlockRecovery.2", EndBlockRecovery{16400, 7, kPlain, "a"});
  add("EndBlockRecovery.3", EndBlockRecovery{16400, 7, kPlain, "a", 1001});
  add("EndBlockRecovery.4", EndBlockRecovery{16400, 7, kPlain, "a", 1001, true});
  add("ForgetObjects", ForgetObjects{{{1, 2, 3}, {4, 5, 6}}});
  add("BeginLineage", BeginLineage{1 << 20});
  add("BeginBackfill", BeginBackfill{4096, "cluster", true});
  add("FinishBackfill", FinishBackfill{900});
  add("RenameNamespace", RenameNamespace{"test", "prod"});
  add("IssueToken", IssueToken{"owner", "renewer", "proxy", "password", 1000, 2000});
  add("RenewToken", RenewToken{kToken, 1000});
  add("CancelToken", CancelToken{kToken.identifier});
  add("MarkBlock", MarkBlock{16400, 7, 1005, BlockFault::kCorrupt});
  add("MoveVolume", MoveVolume{2, "s3://other"});
  add("HoldObjects", HoldObjects{kLarge, 2, 3});
  add("FinalizeUpgrade", FinalizeUpgrade{2});
  add("FinalizeUpgrade.2", FinalizeUpgrade{3});
  add("FinalizeUpgrade.3", FinalizeUpgrade{4});
  add("FinalizeUpgrade.4", FinalizeUpgrade{5});
  add("FinalizeUpgrade.5", FinalizeUpgrade{6});
  add("FinalizeUpgrade.6", FinalizeUpgrade{19});
  add("SetStoragePolicy", SetStoragePolicy{"/f", kPolicy});
  add("SetFencingToken", SetFencingToken{{6, 7}});
  add("Supersede", Supersede{3, true});
  add("Reinstate", Reinstate{});
  add("SetSettings", SetSettings{kSettings});
  add("DiscardObject", DiscardObject{7, kPlain});
  add("AllowSnapshots", AllowSnapshots{"/d", false});
  add("CreateSnapshot", CreateSnapshot{"/d", "s"});
  add("DeleteSnapshot", DeleteSnapshot{"/d", "s"});
  add("RenameSnapshot", RenameSnapshot{"/d", "s", "t"});
  add("ScheduleSnapshots", ScheduleSnapshots{"/d", {3600, 24}});
  add("RunSchedule", RunSchedule{16390});
  add("StoreCapture", StoreCapture{7, 3, 1009, kPlain});
  add("CreateZone", CreateZone{"/d", {"key", CipherSuite::kSm4Ctr}});
  add("ReencryptZone", ReencryptZone{"/d", false, "key", "key@1"});
  add("ReplaceEdeks", ReplaceEdeks{16390, 55, "from", "to", {{16400, kEdek, {"m", "i", "v"}}}, 3});
  add("Migrate", Migrate{Migrate::Step::kAbort, 55, "arguments"});
  return all;
}

TEST(FormatsTest, Commands) {
  Samples samples = {
      {"batch", EncodeAsBatch(Rename{"/a", "/b"}), RecodeBatch},
      {"batch.anonymous", EncodeCommandBatch({kEarlier, 0, {{}, {}}}), RecodeBatch},
  };
  for (const auto& [name, operation] : Operations()) {
    samples.push_back({name, EncodeOperation(operation), RecodeOperation});
    const std::string batch = EncodeAsBatch(operation);
    EXPECT_TRUE(batch.ends_with(samples.back().bytes.substr(2))) << name;
    EXPECT_EQ(RecodeBatch(batch), batch) << name;
  }
  ExpectRecorded("commands.txt", samples);
}

TEST(FormatsTest, EveryVersionOfEveryCommandHasASample) {
  std::set<std::string> heads;
  for (const auto& [name, operation] : Operations())
    heads.insert(EncodeOperation(operation).substr(0, 2));
  Operation operation;
  for (size_t index = 0; EmplaceAlternative(index, &operation); ++index) {
    constexpr size_t kNumberAt = 4;
    std::string batch = EncodeCommandBatch({WallMillis(1), 0, {{.operation = operation}}});
    for (char version = 1;; ++version) {
      batch[kNumberAt + 1] = version;
      if (absl::IsUnimplemented(DecodeCommandBatch(batch).status()) && version > 1) break;
      EXPECT_TRUE(heads.contains(batch.substr(kNumberAt, 2)))
          << "operation " << int{OperationNumber(operation)} << ", version " << int{version};
    }
  }
}

TEST(FormatsTest, MigrationSteps) {
  const SourceEdit edit = {
      41,
      kEarlier,
      {Operation(Rename{"/a", "/b"}),
       AddInode{"/f", 16400, 0640, "bob", "staff", kEarlier, kLater, 2, 1 << 20},
       SetContents{"/f", SetContents::How::kTruncate, {600, 700}, true}, TouchDirectory{"/d"}}};
  const std::vector<MigrationStep> steps = {
      BeginMigration{"hdfs://old", "pool", 40},
      ReplayEdits{ReplayEdits::Origin::kEndOfImage, 40, 42, {edit}},
      AdoptBlock{{16400, 1, 7, 512, 700}, 16401, 0xc0ffee01, 30},
      RecopyFile{16400},
      SetCutover{2, true, kLarge, true},
      FinishMigration{2, 43, {16400, 16401}},
      AbortMigration{},
      LoadImage{{"hdfs://old", "pool", 50}, 55, true, 7},
      SettleSnapshot{SettleSnapshot::Finding::kTailGone, 6, 16400, 70},
      CutoverTurn{kLarge,
                  9,
                  CutoverTurn::Wish::kAbort,
                  CutoverAction::kCopy,
                  4,
                  2,
                  true,
                  43,
                  CutoverTurn::Source{true, 43, 3},
                  {16400},
                  true,
                  true}};
  ASSERT_EQ(steps.size(), std::variant_size_v<MigrationStep>);
  Samples samples;
  for (const MigrationStep& step : steps) {
    const Migrate op = EncodeStep(55, step);
    samples.push_back({absl::StrCat("step.", step.index()), op.arguments, [op](auto bytes) {
                         const auto decoded = DecodeStep({op.step, op.id, std::string(bytes)});
                         return decoded ? Recoded(EncodeStep(55, *decoded).arguments) : Recoded();
                       }});
  }
  ExpectRecorded("migration.txt", samples);
}

// ---- Replies ----

std::string Encoded(const Reply& reply) {
  std::string bytes;
  Encoder out(&bytes);
  EncodeReply(reply, &out);
  return bytes;
}

Recoded RecodeReply(std::string_view bytes) {
  Decoder in(bytes);
  const Reply reply = DecodeReply(&in);
  return in.Done() ? Recoded(Encoded(reply)) : std::nullopt;
}

TEST(FormatsTest, Replies) {
  const Position position = Position::Of(2, 300);
  Samples samples = {
      {"refusal", Encoded({Code::kNotInGroup, {"alice", "staff"}, {}, position}), RecodeReply},
      {"with-servers", Encoded({Code::kOk, {}, kBlock, position, "a,b", 16400}), RecodeReply},
  };
  std::set<size_t> sampled;
  const auto add = [&](const char* name, const Value& value) {
    samples.push_back({name, Encoded({Code::kOk, {}, value, position}), RecodeReply});
    sampled.insert(value.index());
  };
  FileStatus encrypted = kStatus;
  encrypted.in_zone = true;
  encrypted.encryption = "info";
  add("nothing", std::monostate());
  add("Truth", Truth{true});
  add("Absent", Absent{});
  add("FileStatus", kStatus);
  add("FileStatus.encrypted", encrypted);
  add("Listing", Listing{{kStatus, {FileType::kDirectory}}, 3, {kLocations}});
  add("ContentSummary", ContentSummary{1, 2, 3, 4, 5, -6});
  add("BlockLocations", kLocations);
  add("Block", kBlock);
  add("NewNamespace", NewNamespace{3});
  add("AppendPoint", AppendPoint{kBlock, 512, kStatus});
  add("LocatedStatus", LocatedStatus{kStatus, kLocations});
  add("QuotaUsage", QuotaUsage{1, 2, 3, -4});
  add("AclStatus", AclStatus{"alice", "staff", 0750, kAcl});
  add("XAttrs", XAttrs{{kXAttr}});
  add("OpenFileList", OpenFileList{{{16400, "/f", "client", "10.0.0.1"}}, true});
  add("Volume", kVolume);
  add("NewStamps", NewStamps{1001, 5});
  add("DeadObjects", kDead);
  add("BlockRecoveries", BlockRecoveries{{kBlockState}, 16401});
  add("UsedObjects", kUsed);
  add("Token", kToken);
  add("TokenExpiry", TokenExpiry{kLater});
  add("VolumeList", kVolumes);
  add("BlockState", kBlockState);
  add("BlockFaults", kFaults);
  add("NewSnapshot", NewSnapshot{"/d/.snapshot/s"});
  add("Captures", Captures{{kCapture}, "next"});
  add("NextFiles", NextFiles{{kBlockState}, 3});
  add("PendingObject", PendingObject{2, "contents"});
  add("EncodedMigration",
      EncodedMigration{EncodeRecord(CutoverOrder{CutoverAction::kStop, 4, 2, "why"})});
  ExpectRecorded("replies.txt", samples);

  Reply reply;
  for (size_t index = 0; EmplaceAlternative(index, &reply.value); ++index) {
    const bool has_encoding = RecodeReply(Encoded(reply)).has_value();
    EXPECT_EQ(sampled.contains(index), has_encoding) << "alternative " << index << " of Value";
  }
}

// ---- Rows ----

template <typename Record>
Recoded RecodeRecord(std::string_view bytes) {
  Record record;
  return DecodeRecord(bytes, &record) ? Recoded(EncodeRecord(record)) : std::nullopt;
}

// Returns the value of the only row with this key that `write` writes.
std::string Written(std::string_view key, const std::function<void(kv::WriteBatch*)>& write) {
  kv::WriteBatch batch;
  write(&batch);
  kv::MemoryStore store;
  EXPECT_TRUE(store.Write(batch).ok());
  return store.contents().at(std::string(key));
}

std::string Encoded(const TokenRecord& record) {
  return Written(TokenKey(record.token.identifier.id), [&](kv::WriteBatch* batch) {
    uint64_t hash = 0;
    RowWriter rows(batch, &hash, nullptr);
    TokenTable().Put(record, &rows);
  });
}

std::string Encoded(const IndexSummary& summary, std::string_view key = kSummaryKey) {
  return Written(key, [&](kv::WriteBatch* batch) { WriteHashAndSummary(summary, batch); });
}

struct RowSamples {
  void Key(const std::string& name, const std::string& key) {
    samples.push_back({name + ".key", key});
    keys.push_back(key);
  }
  template <typename Record>
  void Value(const std::string& name, const Record& record) {
    samples.push_back({name, EncodeRecord(record), RecodeRecord<Record>});
  }
  template <typename Record>
  void Row(const std::string& name, const std::string& key, const Record& record) {
    Key(name, key);
    Value(name, record);
  }

  Samples samples;
  std::vector<std::string> keys;
};

void AddTreeRows(RowSamples* rows) {
  const SnapshotTrace trace = {6, kSnapshots, kLarge};
  FileRecord file = {16400, 0640, "alice", "staff", kEarlier, kLater, 2, 1 << 20, 1500, 2};
  file.inline_blocks = {kBlock, kNextBlock};
  rows->Row("entry", EntryKey(16390, "f"), EntryRecord{FileType::kFile, 0, file});
  file.inline_blocks = {kStored, {7, 8, 9, kSummed}, kNextBlock};
  file.block_count = 3;
  file.open = file.recovering = true;
  file.holder = "client";
  file.holder_address = "10.0.0.1";
  file.open_block_bytes = 800;
  file.writer = "a,b";
  file.truncated_block_bytes = 600;
  file.acl = kAcl;
  file.xattr_count = 4;
  file.policy = kPolicy;
  file.trace = trace;
  rows->Value("entry.features", EntryRecord{FileType::kFile, 0, file});
  file.awaits_appender = true;
  rows->Value("entry.appender", EntryRecord{FileType::kFile, 0, file});
  file.append_stamp = 1007;
  rows->Value("entry.append-stamp", EntryRecord{FileType::kFile, 0, file});
  rows->Value("entry.directory", EntryRecord{FileType::kDirectory, 16391});
  DirectoryRecord directory = {16385, "d", 0750, "alice", "staff", kEarlier, kLater, {1, 2, 3, 4}};
  rows->Row("directory", DirectoryKey(16390), directory);
  directory.features = {kAcl,    100,   9000,           4, {{1, 500}, {6, 600}},
                        kPolicy, trace, {1, 2, kUsage}, 7};
  rows->Value("directory.features", directory);
  rows->Row("block", BlockKey(16400, 8), kBlock);
  rows->Value("block.3", kStored);
  rows->Row("file-place", FilePlaceKey(16400), FilePlaceRecord{16390, "f"});
  rows->Row("open-file", OpenFileKey(16400), OpenFileRecord{16390, "f", "client", 9});
  rows->Row("pending-delete", PendingDeleteKey(16390), PendingDeleteRecord{true, "cursor"});
  rows->Value("pending-delete.viewers", PendingDeleteRecord{true, "cursor", kSnapshots, 2});
  rows->Key("xattr", XAttrKey(16400, kXAttr.name));
  rows->samples.push_back({"xattr", EncodeXAttrValue("value"), [](std::string_view bytes) {
                             std::string value;
                             const bool ok = DecodeXAttrValue(bytes, &value);
                             return ok ? Recoded(EncodeXAttrValue(value)) : std::nullopt;
                           }});
  rows->Key("reserved", PrefixOf(Prefix::kReserved, 16400));
  rows->Row("namespace", NamespaceKey(3), NamespaceRecord{"prod", 16385});
  rows->Value("namespace.3", NamespaceRecord{"prod", 16385, {"old", "test"}});
  rows->Value("namespace.4", NamespaceRecord{"prod", 16385, {"old", "test"}, kSettings});
  rows->Row(
      "zone", ZoneRowKey(16390),
      Reencryption{Reencryption::State::kCanceled, 55, "key@1", "at", 6, 7, kEarlier, kLater});
  const Migration migration = {Migration::Phase::kDone,
                               55,
                               "hdfs://old",
                               "pool",
                               1,
                               2,
                               3,
                               4,
                               5,
                               {6, 7, 8, 9},
                               10,
                               11,
                               12,
                               kEarlier,
                               kLater,
                               WallMillis(13),
                               14};
  rows->Row("migration", PrefixOf(Prefix::kMigration, 0), migration);
  rows->Row("migration.file", PrefixOf(Prefix::kMigration, 16400), UnfinishedFile{true, 512, 2, 3});
  rows->Value("migration.page",
              MigrationPage{migration, true, {{16400, "/f", true, {{1, 2, 3, 4, 5}}}}, 16401});
}

void AddObjectRows(RowSamples* rows) {
  rows->Row("volume", VolumeKey(2), VolumeRecord{"0123456789abcdef", "s3://bucket"});
  rows->Value("volume.3", VolumeRecord{"0123456789abcdef", "s3://bucket", {1, 3}, 4, 5});
  rows->Row("hold", HoldKey(kLarge), HoldRecord{1, 2, 3, 4, kLater});
  rows->Value("hold.duration", HoldRecord{1, 2, 3, 4, kLater, 5, 6, 7});
  rows->Row("fault", FaultKey(7, 1005), FaultRecord{BlockFault::kIncomplete, 16400, 1, 2, kLater});
  rows->Row("dead-object", DeadObjectKey({1, 2, 3}), DeadObjectRecord{2, 3000, 4});
  rows->Row("pending-object", PendingKey(Prefix::kPendingObject, {7, 1005}),
            PendingObject{2, "contents"});
  rows->Key("pending-death", PendingKey(Prefix::kPendingDeath, {7, 1005}));
  rows->Row("policy", PolicyKey(Prefix::kPolicy, 2, 0),
            PolicyRecord{PolicyRecord::Mode::kOn, 3, 4, true, {kLarge, 5}, {6, 7}});
  rows->Key("local-policy", PolicyKey(Prefix::kLocalPolicy, 2, PolicyRecord::NumberOf(true, 3)));
}

void AddSnapshotRows(RowSamples* rows) {
  const KeptRow kept = {kSnapshots, kUsage, "value"};
  rows->Row("snapshot.header", SnapshotKey(0, 0), SnapshotHeader{2, 3, 4, 5, 6});
  rows->Row("snapshot.root", SnapshotKey(16390, 0),
            SnapshotRootRecord{{3600, 24}, kLater, kEarlier});
  rows->Row("snapshot", SnapshotKey(16390, 3),
            SnapshotRecord{kStatus, 16402, true, 2, 3, true, "c"});
  rows->Row("saved-row", SavedRowKey(BlockKey(16400, 8), 2), kept);
  rows->Row("kept-extent", KeptExtentKey(7, 1005), KeptExtent{16400, kSummed});
  rows->Row("capture", CaptureKey(false, 7, 3), kCapture);
  rows->Key("stored-capture", CaptureKey(true, 7, 3));
  rows->Key("kept-names", KeptNamesKey(kSnapshots));
  rows->Key("kept-index", KeptIndexKey(kSnapshots[0], KeptExtentKey(7, 1005)));
  rows->samples.push_back({"kept-index", std::string(kKeptIndexValue)});
}

void AddMetaRows(RowSamples* rows) {
  rows->Row("schema", MetaKey(MetaRow::kSchema), SchemaRecord{3, 18});
  CountersRecord counters = {2, 300, 16402, 4, 5, 6, 7, kLater, 8, true};
  rows->Row("counters", MetaKey(MetaRow::kCounters), counters);
  counters.lineage_began_millis = 9;
  counters.highest_moved_block = 10;
  rows->Value("counters.bound", counters);
  counters.last_event = 11;
  counters.event_bytes = 12;
  rows->Value("counters.events", counters);
  rows->Row("limits", MetaKey(MetaRow::kLimits), LimitsWith(0));
  rows->Value("limits.rules", LimitsWith(3));
  rows->Value("limits.site", LimitsWith(0, kSite));
  rows->Value("limits.snapshots", LimitsWith(5));
  rows->Value("limits.all", LimitsWith(6, kSite));
  rows->Key("state-hash", MetaKey(MetaRow::kStateHash));
  rows->samples.push_back({"state-hash", Encoded({kLarge}, MetaKey(MetaRow::kStateHash))});
  rows->samples.push_back({"row-hash", absl::StrCat(RowHash("key", "value"))});
  const auto mirror = [](MirrorState state, bool whole, bool foreign, std::optional<uint64_t> at) {
    return MirrorRecord{state, 4096, 800,     900,   kLarge,  700,
                        16402, 600,  "other", whole, foreign, at};
  };
  rows->Row("mirror", MetaKey(MetaRow::kMirror), MirrorRecord{MirrorState::kOn, 1, 2, 3, kLarge});
  rows->Value("mirror.2", mirror(MirrorState::kFilling, false, false, {}));
  rows->Value("mirror.3", mirror(MirrorState::kOn, true, false, {}));
  rows->Value("mirror.4", mirror(MirrorState::kStale, false, true, {}));
  rows->Value("mirror.5", mirror(MirrorState::kOn, false, false, 500));
  rows->Row("recovery", MetaKey(MetaRow::kRecovery),
            RecoveryRecord{RecoveryState::kFailed, RecoveryWith(""), "cursor", 40, "failure"});
  rows->Value("recovery.2",
              RecoveryRecord{RecoveryState::kLoading, RecoveryWith("slot"), "cursor", 40, "none"});
  rows->Row("authority", MetaKey(MetaRow::kAuthority),
            AuthorityRecord{1, true, true, 2, {3, 4}, {5, 6}, {{{7}, 8, 9}}});
}

void AddLocalRows(RowSamples* rows) {
  const CallId call = {"0123456789abcdef", 300};
  rows->Row("retry", RetryKey(41, 2),
            RetryRecord{call, "alice", 200, 5000, {Code::kOk, {}, Truth{true}, {300}}});
  rows->Key("token", TokenKey(77));
  rows->samples.push_back({"token", Encoded(TokenRecord{kToken, "alice", 1000, 2000}), [](auto b) {
                             const auto record = DecodeTokenRow(TokenKey(77), b);
                             return record ? Recoded(Encoded(*record)) : std::nullopt;
                           }});
  EventRow events = {299, 4000, 5000};
  for (uint8_t kind = 0; kind <= static_cast<uint8_t>(FileEvent::Kind::kRemoveXAttr); ++kind) {
    events.events.push_back({static_cast<FileEvent::Kind>(kind), absl::StrCat("/d/", kind), "/t",
                             "bob", "staff", 0640, 2, 9000, true, kEarlier, kLater, kAcl, kXAttr, 3,
                             uint64_t{300} + kind, kLater});
  }
  rows->Row("events", PrefixOf(Prefix::kEvents, 313), events);

  const auto recode_outbox = [](std::string_view bytes) {
    outbox::OutboxRow row;
    return DecodeOutboxRow(bytes, &row) ? Recoded(EncodeOutboxRow(row)) : std::nullopt;
  };
  outbox::OutboxRow row = {kCarried, 298, 300, kLarge};
  row.changes = {{"a", "before", "after"}, {"b", std::nullopt, "new"}, {"c", "old", std::nullopt}};
  rows->Key("outbox", OutboxKey(300));
  rows->samples.push_back({"outbox", EncodeOutboxRow(row), recode_outbox});
  row.others = {{"f", "value"}, {"g", std::nullopt}};
  rows->samples.push_back({"outbox.2", EncodeOutboxRow(row), recode_outbox});

  rows->Key("index.calls", CallIndex::KeyOf(call));
  rows->samples.push_back({"index.calls", CallIndex::EntryOf({call, 41, 2})});
  rows->Key("index.subdirectory", SubdirectoryKey(16385, "d", 16390));
  rows->Key("index.totals", TotalsKey(16390));
  rows->samples.push_back({"index.totals", EncodeTotals({1, 2, 3, 4, 5, {6, 7, kUsage}})});
  rows->samples.push_back(
      {"index.summary", Encoded(IndexSummary{kLarge, {1, 2, 3}, {16390}}), [](auto bytes) {
         const std::optional<IndexSummary> summary = DecodeSummary(bytes);
         return summary ? Recoded(Encoded(*summary)) : std::nullopt;
       }});
}

TEST(FormatsTest, Rows) {
  RowSamples rows;
  for (const auto add : {AddTreeRows, AddObjectRows, AddSnapshotRows, AddMetaRows, AddLocalRows})
    add(&rows);
  ExpectRecorded("rows.txt", rows.samples);
  for (const RowKind& kind : kRowKinds) {
    const auto is_of_kind = [&](const std::string& key) { return KindOf(key) == &kind; };
    EXPECT_TRUE(std::ranges::any_of(rows.keys, is_of_kind)) << "no sample of " << kind.name;
  }
}

// ---- Between data servers and masters: the only place where queries are encoded ----

TEST(FormatsTest, CallsOfDataServers) {
  using blocks::MasterRequest;
  using blocks::MasterResponse;
  using blocks::Tasks;
  const std::vector<MasterRequest::Call> calls = {
      ListVolumes{},
      OpenVolume{"s3://bucket", "0123456789abcdef", 3},
      ReserveStamps{100},
      StoreBlock{16400, 7, 1001, kExtended},
      FindBlock{16400, 7},
      blocks::Poll{"a", 16400, {{7, 1001, blocks::ReplicaReport::State::kCorrupt, 700, 2}}},
      EndBlockRecovery{16400, 7, kPlain, "", 1001, true},
      ListDeadObjects{.limit = 50, .after = {1, 2, 3}},
      ForgetObjects{{{1, 2, 3}, {4, 5, 6}}},
      ListUsedObjects{"from", 50},
      MarkBlock{16400, 7, 1005, BlockFault::kCorrupt},
      ListBlockFaults{7, 50},
      Supersede{3},
      HoldObjects{.millis = 3},
      DiscardObject{7, kPlain},
      ListCaptures{"from", 50},
      FindCapture{7, 3},
      StoreCapture{7, 3, 1009, kPlain},
      FindExtent{16400, 7, 1005},
      blocks::FindLiveWriters{16400, 7, 100},
      blocks::PlanPrefetch{16400, 7, "a", kLarge, 1000},
      blocks::StorePending{{16400, 7, 1001, kPlain, "contents"}, kLarge},
      ReadPendingObject{{7, 1005}},
      ConfirmUploads{4, 2, {{7, 1005}}},
      BeginAppend{16400, 7, 1001}};
  ASSERT_EQ(calls.size(), std::variant_size_v<MasterRequest::Call>);
  Samples samples;
  for (const MasterRequest::Call& call : calls) {
    samples.push_back({std::string(blocks::MethodOf(call)),
                       blocks::EncodeMasterRequest({kLarge, call}), [](std::string_view bytes) {
                         const auto request = blocks::DecodeMasterRequest(bytes);
                         return request ? Recoded(EncodeMasterRequest(*request)) : std::nullopt;
                       }});
  }
  BlockState found = kBlockState;
  found.policy = kPolicy;
  found.captured_bytes = 600;
  const blocks::RecoveryTask task = {kBlockState, blocks::RecoveryTask::Action::kStore, 700, true};
  const std::vector<MasterResponse::Value> values = {
      std::monostate(),
      kVolumes,
      kVolume,
      NewStamps{1001, 5},
      found,
      Tasks{{task}, 16401, {2}, {{2, 3}}, {{16400, 7}}, Tasks::Order::kDrain, true, 4},
      kDead,
      kUsed,
      kFaults,
      Captures{{kCapture}, "next"},
      blocks::Prefetch{{kBlockState}, 7},
      PendingObject{2, "contents"}};
  ASSERT_EQ(values.size(), std::variant_size_v<MasterResponse::Value>);
  const ClusterMode mode = {ClusterMode::Kind::kSafeMode, 4, 1010, true, true};
  const auto add = [&](const MasterResponse::Value& value, const char* suffix) {
    samples.push_back({absl::StrCat("response.", value.index(), suffix),
                       blocks::EncodeMasterResponse({{300}, value, mode, 1009, {200}}),
                       [](std::string_view bytes) {
                         const auto response = blocks::DecodeMasterResponse(bytes);
                         return response ? Recoded(EncodeMasterResponse(*response)) : std::nullopt;
                       }});
  };
  for (const MasterResponse::Value& value : values) add(value, "");
  add(BlockState{.pending_from = 512}, ".pending");
  add(BlockState{.awaits_appender = true}, ".appender");
  add(Tasks{.recoveries = {}, .takes_objects = true, .uploads = {{2, {7, 1005}}}}, ".pending");
  ExpectRecorded("data_servers.txt", samples);
}

}  // namespace
}  // namespace jfs::ns
