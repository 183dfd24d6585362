#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/node/startup/applied_row.h"
#include "sim/state/state_device.h"
#include "storage/state/job_runner.h"
#include "tests/contracts/contract.h"

namespace jfs {
namespace {

raft::EntryId At(uint64_t index) { return {raft::LogIndex(index), raft::Term(1)}; }

absl::StatusOr<raft::EntryId> DecodePosition(std::string_view bytes) {
  JFS_ASSIGN_OR_RETURN(const node::AppliedRow row, node::DecodeAppliedRow(bytes));
  return row.at;
}

class StateStoreContract : public Contract {
 protected:
  StateStoreContract() { Restart(); }

  void Restart() {
    if (GetParam() == "Simulated") {
      simulated_.Crash();
      store_ = simulated_.Open();
      return;
    }
    runner_.reset();
    real_.reset();
    real_ = storage::StateDirectory::Open(
                {.state = {std::string(node::kAppliedKey), &DecodePosition}}, directory_.path())
                .value();
    store_ = real_->store();
    runner_.emplace(real_.get(), storage::JobRunner::Options());
  }

  template <typename Answer>
  Answer Do(const node::Job& job) {
    node::Input answer;
    if (runner_.has_value()) {
      runner_->Start({job});
      answer = Await(*runner_);
    } else {
      simulated_.Start(job, [&](node::Input input) { answer = std::move(input); });
      RunEvents();
    }
    return std::get<Answer>(answer);
  }

  // A null value deletes.
  void Write(uint64_t index, const std::vector<std::pair<const char*, const char*>>& rows) {
    kv::WriteBatch batch;
    for (const auto& [key, value] : rows)
      value == nullptr ? batch.Delete(key) : batch.Put(key, value);
    batch.Put(node::kAppliedKey, node::EncodeAppliedRow({.at = At(index)}));
    ASSERT_EQ(store_->Write(batch), absl::OkStatus());
  }
  std::string Rows(std::string_view lower = "a", std::string_view upper = "") {
    std::string text;
    for (const auto row = store_->Scan(lower, upper); row->Valid(); row->Next())
      text += Concat(row->key(), "=", row->value(), " ");
    return text;
  }

  // Sends what is missing of checkpoint 1 to the same device. Returns the number of bytes.
  uint64_t Stage(const node::CheckpointTaken& taken, bool corrupt = false) {
    const auto prepared =
        Do<node::StagingPrepared>(node::PrepareStaging{{}, taken.at, taken.files});
    uint64_t sent = 0;
    for (size_t i = 0; i < taken.files.size(); ++i) {
      const node::SnapshotFile& file = taken.files[i];
      const uint64_t have = prepared.have.at(i);
      if (have == file.bytes) continue;
      std::string bytes(
          Do<node::CheckpointRead>(node::ReadCheckpoint{{}, 1, file.name, have, file.bytes - have})
              .data.view());
      if (std::exchange(corrupt, false)) bytes.at(0) ^= 1;
      sent += bytes.size();
      EXPECT_TRUE(
          Do<node::StagedWritten>(node::WriteStaged{{}, file.name, have, SharedBytes(bytes)})
              .status.ok());
    }
    return sent;
  }
  absl::Status Install() {
    const auto installed = Do<node::StagedInstalled>(node::InstallStaged{});
    if (installed.store != nullptr) store_ = installed.store;
    return installed.status;
  }

  sim::StateDevice simulated_{&world_, &probes_, NodeId(1), {}, [](sim::InstallPoint) {}};
  std::unique_ptr<storage::StateDirectory> real_;
  std::optional<storage::JobRunner> runner_;
  kv::StateStore* store_ = nullptr;
};
INSTANTIATE_TEST_SUITE_P(All, StateStoreContract, testing::Values("Rocksdb", "Simulated"),
                         Contract::Name);

TEST_P(StateStoreContract, TheLastChangeCountsAndKeysAreUnsigned) {
  Write(1, {{"\xff", "1"}, {"a", "2"}, {"c", "3"}});
  ASSERT_EQ(Do<node::StateFlushed>(node::FlushState{}).status, absl::OkStatus());
  Write(2, {{"a", nullptr}, {"b", "4"}, {"b", ""}, {"none", nullptr}});
  EXPECT_EQ(Rows(), "b= c=3 \xff=1 ");
  EXPECT_EQ(Rows("b", "c"), "b= ");
  std::string value = "old";
  bool found = true;
  EXPECT_TRUE(store_->Get("a", &value, &found).ok() && !found);
  EXPECT_TRUE(store_->Get("b", &value, &found).ok() && found && value.empty());
}

TEST_P(StateStoreContract, AFlushSurvivesARestart) {
  Write(7, {{"a", "1"}});
  EXPECT_EQ(Do<node::StateFlushed>(node::FlushState{}).persisted, At(7));
  Restart();
  EXPECT_EQ(Rows(), "a=1 ");
}

TEST_P(StateStoreContract, ASnapshotReplacesTheStateDurably) {
  Write(1, {{"a", "1"}});
  const auto taken = Do<node::CheckpointTaken>(node::TakeCheckpoint{{}, 1});
  EXPECT_EQ(taken.at, At(1));
  Write(2, {{"a", "2"}, {"b", "3"}});
  EXPECT_GT(Stage(taken), 0u);
  EXPECT_EQ(Stage(taken), 0u);
  ASSERT_EQ(Install(), absl::OkStatus());
  EXPECT_EQ(Rows(), "a=1 ");
  Restart();
  EXPECT_EQ(Rows(), "a=1 ");
}

TEST_P(StateStoreContract, ACorruptSnapshotChangesNothingAndIsSentAgain) {
  Write(1, {{"a", "1"}});
  const auto taken = Do<node::CheckpointTaken>(node::TakeCheckpoint{{}, 1});
  Write(2, {{"a", "2"}});
  Stage(taken, /*corrupt=*/true);
  EXPECT_TRUE(absl::IsDataLoss(Install()));
  EXPECT_EQ(Rows(), "a=2 ");
  EXPECT_GT(Stage(taken), 0u);
  ASSERT_EQ(Install(), absl::OkStatus());
  EXPECT_EQ(Rows(), "a=1 ");
}

}  // namespace
}  // namespace jfs
