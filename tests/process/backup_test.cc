// Tests `nameraft backup` with real masters.
#include <atomic>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/crc32c.h"
#include "core/node/startup/applied_row.h"
#include "core/ns/api/reply.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/jindo/proto/jindo.pb.h"
#include "os/testing/temporary_directory.h"
#include "storage/backup_manifest.h"
#include "storage/state/rocksdb_state.h"
#include "tests/process/jindo_process.h"
#include "tests/process/master_process.h"

namespace jfs {
namespace {

using testing::AllOf;
using testing::HasSubstr;
namespace fs = std::filesystem;

std::string ContentOf(const std::string& path) {
  std::ostringstream out;
  out << std::ifstream(path, std::ios::binary).rdbuf();
  return out.str();
}

// Opens the database of a backup, and returns the last log entry in it.
absl::StatusOr<raft::EntryId> LastEntryIn(const std::string& path) {
  storage::StateOptions options;
  options.applied_key = std::string(node::kAppliedKey);
  options.decode_applied = [](std::string_view bytes) -> absl::StatusOr<raft::EntryId> {
    const absl::StatusOr<node::AppliedRow> row = node::DecodeAppliedRow(bytes);
    if (!row.ok()) return row.status();
    return row->at;
  };
  return storage::RocksdbState::Verify(options, path);
}

class BackupProcess : public testing::Test {
 protected:
  BackupProcess() {
    for (size_t i = 0; i < 3; ++i) {
      masters_.push_back(std::make_unique<MasterProcess>(
          flags_.ToVector(i), absl::StrCat(directory_.path(), "/", i, ".log")));
    }
    TestClient client(flags_.rpc_ports);
    for (int i = 0; i < 20; ++i) EXPECT_EQ(client.Mkdirs(absl::StrCat("/before/", i)), "");
  }
  std::string Path(const std::string& name) const {
    return absl::StrCat(directory_.path(), "/", name);
  }
  std::string Master(const std::string& name) const {
    fs::create_directory(Path(name));
    return Path(name);
  }
  Ran Backup(const std::string& words) const {
    return RunJindo(
        absl::StrCat("jfs -backup ", words, " --masters ", MastersText(flags_.rpc_ports)));
  }
  // Checks that everything is there that the manifest names. Returns the manifest.
  storage::BackupManifest Check(const std::string& path) const {
    const auto manifest =
        storage::DecodeBackupManifest(ContentOf(absl::StrCat(path, "/backup.json")));
    if (!manifest.ok()) {
      ADD_FAILURE() << manifest.status();
      return {};
    }
    for (const node::SnapshotFile& file : manifest->files) {
      const std::string content = ContentOf(absl::StrCat(path, "/state/", file.name));
      EXPECT_EQ(content.size(), file.bytes) << file.name;
      EXPECT_EQ(Crc32c(content), file.crc32c) << file.name;
    }
    const absl::StatusOr<raft::EntryId> last = LastEntryIn(absl::StrCat(path, "/state"));
    EXPECT_TRUE(last.ok()) << last.status();
    EXPECT_EQ(last.value_or(raft::EntryId{}), manifest->at);
    return *manifest;
  }

  os::TemporaryDirectory directory_;
  const GroupFlags flags_{{Master("1"), Master("2"), Master("3")}};
  std::vector<std::unique_ptr<MasterProcess>> masters_;
};

TEST_F(BackupProcess, CopiesMastersThatAreBusy) {
  std::atomic<bool> stop = false;
  std::thread writer([&] {
    TestClient client(flags_.rpc_ports);
    for (int i = 0; !stop; ++i) EXPECT_EQ(client.Mkdirs(absl::StrCat("/during/", i)), "");
  });
  const Ran leader = Backup(Path("leader"));
  EXPECT_EQ(leader.status, 0) << leader.output;
  EXPECT_THAT(leader.output,
              AllOf(HasSubstr("The backup is in "), HasSubstr("recover --from " + Path("leader"))));
  const storage::BackupManifest manifest = Check(Path("leader"));
  // Each of the 20 changes before it is in it.
  EXPECT_GE(ns::Position{manifest.position}.sequence(), 20u);
  // Two of the three are followers.
  for (const uint16_t port : flags_.rpc_ports) {
    const std::string path = Path(absl::StrCat("of-", port));
    const Ran one = Backup(absl::StrCat(path, " -from 127.0.0.1:", port));
    EXPECT_EQ(one.status, 0) << one.output;
    const storage::BackupManifest of_one = Check(path);
    EXPECT_EQ(of_one.from, absl::StrCat("127.0.0.1:", port));
    EXPECT_EQ(of_one.cluster, manifest.cluster);
  }
  stop = true;
  writer.join();
}

TEST_F(BackupProcess, SaysWhyItRefuses) {
  fs::create_directory(Path("full"));
  std::ofstream(Path("full/file")) << "kept";
  const Ran full = Backup(Path("full"));
  EXPECT_EQ(full.status, 1);
  EXPECT_THAT(full.output, HasSubstr("is not an empty directory"));
  EXPECT_EQ(ContentOf(Path("full/file")), "kept");

  const Ran guest = Backup(Path("new") + " --user guest");
  EXPECT_EQ(guest.status, 1);
  EXPECT_THAT(guest.output, HasSubstr("guest"));
  EXPECT_FALSE(fs::exists(Path("new")));

  const Ran nobody = Backup(absl::StrCat(Path("new"), " -from 127.0.0.1:", FreePort()));
  EXPECT_EQ(nobody.status, 1);
  EXPECT_THAT(nobody.output, HasSubstr("refused"));

  // Another client takes a backup of the same master.
  TestClient other({flags_.rpc_ports[0]});
  ::jfs::jindo::BeginBackupRequestProto begin;
  begin.set_backup(1);
  ASSERT_TRUE(other.ipc().Call(rpc::kJindoProtocol, "beginBackup", begin).ok());
  const std::string from_first =
      absl::StrCat(Path("new"), " -from 127.0.0.1:", flags_.rpc_ports[0]);
  const Ran second = Backup(from_first);
  EXPECT_EQ(second.status, 1);
  EXPECT_THAT(second.output, HasSubstr("has been taking a backup of this master"));
  EXPECT_FALSE(fs::exists(Path("new")));
  ::jfs::jindo::EndBackupRequestProto end;
  end.set_backup(1);
  ASSERT_TRUE(other.ipc().Call(rpc::kJindoProtocol, "endBackup", end).ok());
  const Ran last = Backup(from_first);
  EXPECT_EQ(last.status, 0) << last.output;
  Check(Path("new"));
}

}  // namespace
}  // namespace jfs
