#include "server/master/admin/backups.h"

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/kv/write_batch.h"
#include "core/node/startup/applied_row.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "os/testing/temporary_directory.h"

namespace jfs::master {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

constexpr Micros kStart{1000 * kSecond};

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

// Backups of a real state directory. The test decides when the work on it is done.
class BackupsTest : public testing::Test {
 protected:
  BackupsTest() {
    auto opened = storage::StateDirectory::Open(Options(), directory_.path());
    EXPECT_TRUE(opened.ok()) << opened.status();
    state_ = *std::move(opened);
    Apply(7);
  }

  // Writes what a log entry changes.
  void Apply(uint64_t sequence) {
    const node::AppliedRow applied{
        .at = {raft::LogIndex(sequence + 100), raft::Term(3)},
        .membership = {.cluster = ClusterId(0xc1), .members = {{NodeId(1), Incarnation(1)}}}};
    kv::WriteBatch batch;
    batch.Put(node::kAppliedKey, node::EncodeAppliedRow(applied));
    batch.Put(ns::MetaKey(ns::MetaRow::kCounters),
              ns::EncodeRecord(ns::CountersRecord{.lineage = 2, .sequence = sequence}));
    ASSERT_TRUE(state_->store()->Write(batch).ok());
  }

  // Does all work, and returns how much there was.
  size_t Work() {
    size_t done = 0;
    for (; !work_.empty(); ++done) {
      const Backups::Work work = std::move(work_.front());
      work_.pop_front();
      work(state_.get())();
    }
    return done;
  }

  absl::Status Begin(uint64_t backup, Micros now = kStart) {
    ::jfs::jindo::BeginBackupRequestProto in;
    in.set_backup(backup);
    begun_.Clear();
    return backups_->Begin(now, in, "alice at 10.0.0.1", &begun_);
  }
  // Returns the data or the error's message once they are there, else "nothing".
  std::shared_ptr<std::string> Read(uint64_t backup, uint32_t file, uint64_t offset, uint32_t bytes,
                                    Micros now = kStart) {
    ::jfs::jindo::ReadBackupRequestProto in;
    in.set_backup(backup);
    in.set_file(file);
    in.set_offset(offset);
    in.set_bytes(bytes);
    auto result = std::make_shared<std::string>("nothing");
    backups_->Read(now, in, [result](const absl::StatusOr<std::string>& data) {
      *result = data.ok() ? *data : MessageOf(data.status());
    });
    return result;
  }
  // The first file can be an empty write-ahead log.
  uint32_t LastFile() const { return static_cast<uint32_t>(begun_.content().files_size() - 1); }
  std::vector<std::string> Checkpoints() const {
    std::vector<std::string> out;
    for (const auto& entry : std::filesystem::directory_iterator(directory_.path())) {
      const std::string name = entry.path().filename();
      if (name.starts_with("checkpoint-")) out.push_back(name);
    }
    return out;
  }

  os::TemporaryDirectory directory_;
  std::unique_ptr<storage::StateDirectory> state_;
  std::deque<Backups::Work> work_;
  std::vector<absl::Status> corruptions_;
  std::unique_ptr<Backups> backups_ = std::make_unique<Backups>(
      [this](Backups::Work work) { work_.push_back(std::move(work)); },
      [this](const absl::Status& corruption) { corruptions_.push_back(corruption); });
  ::jfs::jindo::BeginBackupResponseProto begun_;
};

TEST_F(BackupsTest, HasTheStateOfOneMoment) {
  ASSERT_TRUE(Begin(1).ok());
  ASSERT_TRUE(Begin(1).ok());
  EXPECT_FALSE(begun_.has_content());
  EXPECT_EQ(Work(), 1u);
  Apply(8);
  ASSERT_TRUE(Begin(1).ok());
  ASSERT_TRUE(begun_.has_content());
  const auto& content = begun_.content();
  EXPECT_EQ(content.cluster(), 0xc1u);
  EXPECT_EQ(content.index(), 107u);
  EXPECT_EQ(content.term(), 3u);
  EXPECT_EQ(content.position(), ns::Position::Of(2, 7).packed);
  ASSERT_GT(content.files_size(), 0);
  for (int i = 0; i < content.files_size(); ++i) {
    const auto& file = content.files(i);
    const auto data = Read(1, static_cast<uint32_t>(i), 0, static_cast<uint32_t>(file.bytes()));
    Work();
    EXPECT_EQ(data->size(), file.bytes()) << file.name();
    EXPECT_EQ(Crc32c(*data), file.crc32c()) << file.name();
  }
  backups_->End(1);
  Work();
  EXPECT_THAT(Checkpoints(), IsEmpty());
  EXPECT_THAT(corruptions_, IsEmpty());
}

TEST_F(BackupsTest, OutlivesTheStateThatItCopies) {
  ASSERT_TRUE(Begin(1).ok());
  Work();
  ASSERT_TRUE(Begin(1).ok());
  // A snapshot of another master replaces the state.
  Apply(9);
  const auto snapshot = state_->TakeCheckpoint(1);
  ASSERT_TRUE(snapshot.ok()) << snapshot.status();
  ASSERT_TRUE(state_->PrepareStaging(snapshot->at, snapshot->files).ok());
  for (const node::SnapshotFile& file : snapshot->files) {
    const auto data = state_->ReadCheckpoint(1, file.name, 0, file.bytes);
    ASSERT_TRUE(data.ok() && state_->WriteStaged(file.name, 0, *data).ok()) << file.name;
  }
  ASSERT_TRUE(state_->Install().ok());
  for (int i = 0; i < begun_.content().files_size(); ++i) {
    const auto& file = begun_.content().files(i);
    const auto data = Read(1, static_cast<uint32_t>(i), 0, static_cast<uint32_t>(file.bytes()));
    Work();
    EXPECT_EQ(Crc32c(*data), file.crc32c()) << file.name();
  }
  // The next backup has the new state.
  backups_->End(1);
  ASSERT_TRUE(Begin(2).ok());
  Work();
  ASSERT_TRUE(Begin(2).ok());
  EXPECT_EQ(begun_.content().position(), ns::Position::Of(2, 9).packed);
}

TEST_F(BackupsTest, ThereIsOneAtATime) {
  ASSERT_TRUE(Begin(1).ok());
  EXPECT_THAT(MessageOf(Begin(2, kStart + 5 * kSecond)),
              HasSubstr("alice at 10.0.0.1 has been taking a backup of this master for 5 s"));
  backups_->End(2);  // not the one that is there
  EXPECT_FALSE(Begin(2).ok());
  // It may end while its checkpoint is being taken.
  backups_->End(1);
  EXPECT_TRUE(Begin(2).ok());
  Work();
  EXPECT_EQ(Checkpoints().size(), 1u);
  ASSERT_TRUE(Begin(2).ok());
  EXPECT_TRUE(begun_.has_content());
}

TEST_F(BackupsTest, EndsWhenItsClientIsSilent) {
  ASSERT_TRUE(Begin(1).ok());
  Work();
  ASSERT_TRUE(Begin(1).ok());
  const auto before = Read(1, LastFile(), 0, 1, kStart + 50 * kSecond);
  backups_->EndSilent(kStart + 109 * kSecond);
  Work();
  EXPECT_EQ(before->size(), 1u);
  EXPECT_EQ(Checkpoints().size(), 1u);
  backups_->EndSilent(kStart + 110 * kSecond);
  Work();
  EXPECT_THAT(Checkpoints(), IsEmpty());
  EXPECT_THAT(*Read(1, 0, 0, 1), HasSubstr("because its client was silent for 60 s"));
}

TEST_F(BackupsTest, RefusesReadsThatItCannotAnswer) {
  EXPECT_THAT(*Read(1, 0, 0, 1), HasSubstr("because it was started again"));
  ASSERT_TRUE(Begin(1).ok());
  EXPECT_THAT(*Read(1, 0, 0, 1), HasSubstr("no files yet"));
  Work();
  ASSERT_TRUE(Begin(1).ok());
  EXPECT_THAT(*Read(1, 1000, 0, 1), HasSubstr("cannot give 1 bytes of file 1000"));
  EXPECT_THAT(*Read(1, 0, 0, Backups::kMaxReadBytes + 1), HasSubstr("at most 4194304 bytes"));
  const auto beyond = Read(1, 0, UINT64_MAX, 1);
  Work();
  EXPECT_THAT(*beyond, HasSubstr("bytes, not"));
  std::vector<std::shared_ptr<std::string>> reads;
  for (int i = 0; i <= Backups::kMaxReads; ++i) reads.push_back(Read(1, LastFile(), 0, 1));
  EXPECT_THAT(*reads.back(), HasSubstr("4 reads under way"));
  Work();
  EXPECT_EQ(reads.front()->size(), 1u);
  const auto again = Read(1, LastFile(), 0, 1);
  Work();
  EXPECT_EQ(again->size(), 1u);
}

TEST_F(BackupsTest, SaysThatTheStateIsCorrupt) {
  ASSERT_TRUE(state_->Flush().ok());
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory_.path())) {
    if (entry.path().extension() == ".sst") std::filesystem::resize_file(entry.path(), 100);
  }
  ASSERT_TRUE(Begin(1).ok());
  Work();
  EXPECT_THAT(MessageOf(Begin(1)), HasSubstr("Take the backup from another master"));
  EXPECT_THAT(Checkpoints(), IsEmpty());
  ASSERT_EQ(corruptions_.size(), 1u);
  EXPECT_TRUE(absl::IsDataLoss(corruptions_[0])) << corruptions_[0];
}

TEST_F(BackupsTest, MayEndBeforeTheWorkIsDone) {
  ASSERT_TRUE(Begin(1).ok());
  Work();
  ASSERT_TRUE(Begin(1).ok());
  const auto read = Read(1, 0, 0, 1);
  backups_.reset();
  Work();
  EXPECT_EQ(*read, "nothing");
}

}  // namespace
}  // namespace jfs::master
