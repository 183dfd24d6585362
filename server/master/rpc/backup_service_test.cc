#include "server/master/rpc/backup_service.h"

#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/kv/write_batch.h"
#include "core/node/startup/applied_row.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "os/testing/temporary_directory.h"
#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using namespace ::jfs::jindo;  // NOLINT: message names
using rpc::kJindoProtocol;
using testing::HasSubstr;

storage::StateDirectoryOptions Options() {
  storage::StateDirectoryOptions options;
  options.state.applied_key = std::string(node::kAppliedKey);
  options.state.decode_applied = [](std::string_view bytes) -> absl::StatusOr<raft::EntryId> {
    const absl::StatusOr<node::AppliedRow> row = node::DecodeAppliedRow(bytes);
    if (!row.ok()) return row.status();
    return row->at;
  };
  return options;
}

class BackupServiceTest : public RpcTest {
 protected:
  BackupServiceTest() : state_(*storage::StateDirectory::Open(Options(), directory_.path())) {
    const node::AppliedRow applied{
        .at = {raft::LogIndex(107), raft::Term(3)},
        .membership = {.cluster = ClusterId(0xc1), .members = {{NodeId(1), Incarnation(1)}}}};
    kv::WriteBatch batch;
    batch.Put(node::kAppliedKey, node::EncodeAppliedRow(applied));
    batch.Put(ns::MetaKey(ns::MetaRow::kCounters),
              ns::EncodeRecord(ns::CountersRecord{.lineage = 2, .sequence = 7}));
    EXPECT_TRUE(state_->store()->Write(batch).ok());
  }

  void Work() {
    for (const Backups::Work& work : std::exchange(services_.backup_work, {})) work(state_.get())();
  }

  os::TemporaryDirectory directory_;
  std::unique_ptr<storage::StateDirectory> state_;
};

TEST_F(BackupServiceTest, BackupsAreForSuperusersAndFromAnyMaster) {
  node_.leads = false;
  BeginBackupRequestProto begin;
  begin.set_backup(7);
  ExpectSuperusersOnly("beginBackup", begin);
  EXPECT_TRUE(Call("root", "beginBackup", begin).ok());
  begin.set_backup(8);
  EXPECT_THAT(Call("root", "beginBackup", begin).error.value().message,
              HasSubstr("root at 127.0.0.1 has been taking a backup"));
}

TEST_F(BackupServiceTest, OnlyANewBackupNeedsDiskSpace) {
  BeginBackupRequestProto begin;
  begin.set_backup(7);
  services_.backup_conditions.disk_low = true;
  EXPECT_THAT(Call("root", "beginBackup", begin).error.value().message, HasSubstr("nearly full"));
  services_.backup_conditions.disk_low = false;
  EXPECT_TRUE(Call("root", "beginBackup", begin).ok());
  services_.backup_conditions.disk_low = true;
  EXPECT_TRUE(Call("root", "beginBackup", begin).ok());
}

TEST_F(BackupServiceTest, PartsOfABackupAreAnsweredLater) {
  BeginBackupRequestProto begin;
  begin.set_backup(7);
  ASSERT_TRUE(Call("root", "beginBackup", begin).ok());
  Work();
  BeginBackupResponseProto begun;
  ASSERT_TRUE(begun.ParseFromString(Call("root", "beginBackup", begin).response));
  ReadBackupRequestProto read;
  read.set_backup(7);
  read.set_offset(0);
  read.set_bytes(4);
  for (int i = 0; i < begun.content().files_size(); ++i) {
    if (begun.content().files(i).bytes() >= 4) read.set_file(static_cast<uint32_t>(i));
  }
  ASSERT_TRUE(read.has_file());
  auto root = Client("root");
  const auto asked = [&] { return !services_.backup_work.empty(); };
  root->Submit(kJindoProtocol, "readBackup", read);
  ASSERT_TRUE(Until(root.get(), asked));
  EXPECT_TRUE(results_.empty());
  Work();
  ASSERT_TRUE(Result(root.get()));
  ReadBackupResponseProto part;
  ASSERT_TRUE(part.ParseFromString(std::exchange(results_, {})[0].response));
  EXPECT_EQ(part.data().size(), 4u);
  // A client may go while the master reads.
  root->Submit(kJindoProtocol, "readBackup", read);
  ASSERT_TRUE(Until(root.get(), asked));
  root.reset();
  EndBackupRequestProto end;
  end.set_backup(7);
  EXPECT_TRUE(Call("root", "endBackup", end).ok());
  Work();
  EXPECT_THAT(Call("root", "readBackup", read).error.value().message, HasSubstr("no such backup"));
}

}  // namespace
}  // namespace jfs::master
