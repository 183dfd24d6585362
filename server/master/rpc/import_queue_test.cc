#include "server/master/rpc/import_queue.h"

#include <utility>

#include "gtest/gtest.h"

#include "server/master/rpc/testing/rpc_testing.h"

namespace jfs::master {
namespace {

using node::ClientReply;
using rpc::kJindoProtocol;

using ImportQueueTest = RpcTest;

::jfs::jindo::ImportBatchRequestProto Batch(uint32_t first_call_id, uint32_t count = 3) {
  ::jfs::jindo::ImportBatchRequestProto out;
  for (uint32_t i = 0; i < count; ++i) {
    auto* operation = out.add_operations();
    operation->set_callid(first_call_id + i);
    operation->mutable_mkdirs()->set_path("/d" + std::to_string(i));
    operation->mutable_mkdirs()->set_mode(0755);
  }
  return out;
}

TEST_F(ImportQueueTest, BatchIsAnsweredWhenAllOfItIs) {
  auto client = Client("alice");
  const auto first = static_cast<uint32_t>(client->ReserveCallIds(3));
  client->Submit(kJindoProtocol, "importBatch", Batch(first));
  ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == 3; }));
  for (uint32_t i = 0; i < 3; ++i) {
    EXPECT_EQ(node_.commands[i].command.call.call, static_cast<int32_t>(first + i));
  }
  ClientReply refused{.call = node_.commands[1].call};
  refused.reply = {.code = ns::Code::kFileExists,
                   .arguments = {"/d1", "127.0.0.1"},
                   .position = ns::Position::Of(1, 4)};
  refused.at = {.index = raft::LogIndex(30), .term = raft::Term(2)};
  refused.ordinal = 1;
  node_.Reply(refused);
  node_.Reply({.call = node_.commands[2].call, .reply = Done(6)});
  node_.Reply({.call = node_.commands[0].call, .reply = Done(5)});
  ASSERT_TRUE(Result(client.get()));
  ASSERT_TRUE(results_[0].ok());
  ::jfs::jindo::ImportBatchResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  ASSERT_EQ(response.results_size(), 3);
  EXPECT_FALSE(response.results(0).has_exceptionclass());
  EXPECT_TRUE(response.results(0).result());
  EXPECT_EQ(response.results(1).exceptionclass(),
            "org.apache.hadoop.fs.FileAlreadyExistsException");
  EXPECT_EQ(response.results(1).logindex(), 30u);
  EXPECT_EQ(response.results(1).ordinal(), 1u);
  EXPECT_EQ(results_[0].state_id, static_cast<int64_t>(ns::Position::Of(1, 6).packed));
}

TEST_F(ImportQueueTest, ALargeBatchTakesSeveralStepsAndKeepsItsOrder) {
  constexpr size_t kStep = importer::BatchQueue::Options().operations_per_step,
                   kAll = 3 * kStep + 1;
  auto client = Client("alice");
  client->Submit(kJindoProtocol, "importBatch",
                 Batch(static_cast<uint32_t>(client->ReserveCallIds(kAll)), kAll));
  ASSERT_TRUE(Until(client.get(), [&] { return !node_.commands.empty(); }));
  ASSERT_EQ(node_.commands.size(), kStep);
  const ns::CallId first = node_.commands[0].command.call;
  for (const auto& command : std::exchange(node_.commands, {})) {
    node_.Reply({.call = command.call, .outcome = ClientReply::Outcome::kBusy});
  }
  ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == kAll; }));
  EXPECT_EQ(node_.commands[0].command.call, first) << "the rest has passed the refused part";
  for (const auto& one : node_.commands) node_.Reply({.call = one.call, .reply = Done(1)});
  ASSERT_TRUE(Result(client.get()));
  ::jfs::jindo::ImportBatchResponseProto response;
  ASSERT_TRUE(response.ParseFromString(results_[0].response));
  EXPECT_EQ(response.results_size(), static_cast<int>(kAll));
}

TEST_F(ImportQueueTest, FilesWithManyBlocksAreImportedFewAtATime) {
  auto client = Client("alice");
  auto batch = Batch(static_cast<uint32_t>(client->ReserveCallIds(6)), 6);
  for (auto& operation : *batch.mutable_operations()) {
    auto* const file = operation.mutable_importfile();
    file->set_path("/f");
    file->set_mode(0644);
    file->set_mtime(1);
    file->set_atime(1);
    file->set_replication(1);
    file->set_blocksize(1);
    file->set_length(node::kWriteShare + 16);
  }
  client->Submit(kJindoProtocol, "importBatch", batch);
  for (int round = 0; round < 3; ++round) {
    ASSERT_TRUE(Until(client.get(), [&] { return !node_.commands.empty(); }));
    services_.imports.SubmitNext();
    EXPECT_FALSE(services_.imports.ready());
    ASSERT_EQ(node_.commands.size(), 2u);
    for (const auto& one : std::exchange(node_.commands, {})) {
      node_.Reply({.call = one.call, .reply = Done(1)});
    }
  }
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
}

TEST_F(ImportQueueTest, AnImportDoesNotWaitForThatOfAnotherUser) {
  constexpr size_t kLarge = 2 * node::kWriteShare;
  auto alice = Client("alice"), bob = Client("bob");
  alice->Submit(kJindoProtocol, "importBatch",
                Batch(static_cast<uint32_t>(alice->ReserveCallIds(kLarge)), kLarge));
  ASSERT_TRUE(Until(alice.get(), [&] { return node_.commands.size() == node::kWriteShare; }));
  bob->Submit(kJindoProtocol, "importBatch", Batch(static_cast<uint32_t>(bob->ReserveCallIds(3))));
  ASSERT_TRUE(Until(bob.get(), [&] { return node_.commands.size() == node::kWriteShare + 3; }));
  EXPECT_EQ(node_.commands.back().command.caller.user, "bob");
}

TEST_F(ImportQueueTest, BatchWithAnUncertainPartIsAskedForAgainAsAWhole) {
  auto client = Client("alice");
  client->Submit(kJindoProtocol, "importBatch",
                 Batch(static_cast<uint32_t>(client->ReserveCallIds(3))));
  size_t expected = 0;
  for (const auto outcome : {ClientReply::Outcome::kUnknown, ClientReply::Outcome::kNotLeader,
                             ClientReply::Outcome::kBusy}) {
    expected += 3;
    ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == expected; }));
    node_.Reply({.call = node_.commands[expected - 3].call, .reply = Done(1)});
    node_.Reply({.call = node_.commands[expected - 2].call, .outcome = outcome});
    node_.Reply({.call = node_.commands[expected - 1].call, .reply = Done(2)});
  }
  EXPECT_TRUE(results_.empty());
  ASSERT_TRUE(Until(client.get(), [&] { return node_.commands.size() == 12; }));
  EXPECT_EQ(node_.commands[9].command.call, node_.commands[0].command.call);
  for (size_t i = 9; i < 12; ++i) node_.Reply({.call = node_.commands[i].call, .reply = Done(3)});
  ASSERT_TRUE(Result(client.get()));
  EXPECT_TRUE(results_[0].ok());
}

}  // namespace
}  // namespace jfs::master
