#include "server/data/ipc_port.h"

#include <chrono>
#include <future>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "net/hdfs/proto/client_datanode.pb.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/transfer/protocol.h"
#include "os/system_names.h"
#include "server/data/testing/block_client.h"
#include "server/data/testing/server_test.h"

// Java clients ask how many bytes of an open block they may read.
namespace jfs::data_server {
namespace {

using testing::HasSubstr;
using transfer::WriteStage;

class IpcPortTest : public ServerTest {
 protected:
  rpc::IpcClient::Result Call(const std::string& method,
                              const google::protobuf::MessageLite& request) {
    return client_.Call(transfer::kClientDatanodeProtocol, method, request);
  }
  // Returns the length, or the class of the error. `known` is what the masters say.
  std::string Length(const ClientBlock& block, uint64_t known) {
    ::hadoop::hdfs::GetReplicaVisibleLengthRequestProto in;
    in.mutable_block()->set_poolid("BP-1");
    in.mutable_block()->set_blockid(block.id);
    in.mutable_block()->set_generationstamp(block.generation_stamp);
    in.mutable_block()->set_numbytes(known);
    const rpc::IpcClient::Result result = Call("getReplicaVisibleLength", in);
    if (result.error) return result.error->exception_class;
    ::hadoop::hdfs::GetReplicaVisibleLengthResponseProto out;
    EXPECT_TRUE(out.ParseFromString(result.response)) << result.status;
    return Concat(out.length());
  }

  rpc::IpcClient client_{
      {.addresses = {{"127.0.0.1", server().ipc_port()}}, .user = "blk_1073741835_1014"}};
};

TEST_F(IpcPortTest, VisibleLengthIsWhatWasAcknowledged) {
  ClientBlock block = NewBlock();
  EXPECT_THAT(Length(block, 0), HasSubstr("ReplicaNotFoundException"));
  BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  EXPECT_EQ(Length(block, 0), "0");
  ASSERT_EQ(writing.Write(std::string(700, 'x')), absl::OkStatus());
  EXPECT_EQ(Length(block, 0), "700");
  ASSERT_EQ(writing.Write("x"), absl::OkStatus());
  EXPECT_EQ(Length(block, 700), "701");
  ASSERT_EQ(writing.Finish(), absl::OkStatus());
  EXPECT_EQ(Length(block, 700), "701") << "the location is from before the end";
  ++block.generation_stamp;
  EXPECT_EQ(Length(block, 300), "300") << "it was truncated, and its next writer has not come yet";
}

// The file was opened for an append, and its writer has not come yet.
TEST_F(IpcPortTest, ABlockThatIsOnlyStoredHasTheLengthThatTheMastersKnow) {
  EXPECT_EQ(Length(NewBlock(), 1300), "1300");
}

// As with a DataNode, the next packet after `dfsadmin -evictWriters` already fails.
TEST_F(IpcPortTest, EvictWritersAnswersAfterTheEviction) {
  FakeMasters& masters = server().masters();
  const ClientBlock block = NewBlock();
  BlockWriting writing(port(), WriteRequest(block, WriteStage::kCreate));
  ASSERT_EQ(writing.Begin(), absl::OkStatus());
  ASSERT_EQ(writing.Write("before"), absl::OkStatus());
  masters.UpdatePipeline(block.id, block.generation_stamp, server().id() + ",another");

  const auto evict = [] {
    rpc::IpcClient admin(
        {.addresses = {{"127.0.0.1", server().ipc_port()}}, .user = os::ProcessUser()});
    return admin.Call(transfer::kClientDatanodeProtocol, "evictWriters",
                      ::hadoop::hdfs::GetDatanodeInfoRequestProto());
  };

  masters.Refuse("findBlock", "out of order");
  EXPECT_THAT(evict().error.value().message, HasSubstr("out of order"));

  masters.Allow("findBlock");
  EXPECT_TRUE(evict().ok());
  EXPECT_EQ(writing.Write(""), absl::OkStatus()) << "the other server sends no heartbeats";

  masters.Refuse("findLiveWriters", "unknown method");  // as release 0.4.0 does
  masters.Hold("findBlock");
  auto answer = std::async(std::launch::async, evict);
  EXPECT_EQ(answer.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  EXPECT_EQ(Length(block, 0), "6");
  masters.Allow("findBlock");
  EXPECT_TRUE(answer.get().ok());
  EXPECT_NE(writing.Write("after"), absl::OkStatus());
}

TEST_F(IpcPortTest, OtherCalls) {
  const auto info = Call("getDatanodeInfo", ::hadoop::hdfs::GetDatanodeInfoRequestProto());
  EXPECT_TRUE(info.ok());
  const auto denied = Call("shutdownDatanode", ::hadoop::hdfs::GetDatanodeInfoRequestProto());
  EXPECT_THAT(denied.error.value().exception_class, HasSubstr("AccessControlException"));
  const auto unknown = Call("deleteBlockPool", ::hadoop::hdfs::GetDatanodeInfoRequestProto());
  ASSERT_TRUE(unknown.error.has_value());
  EXPECT_THAT(unknown.error->exception_class, HasSubstr("RpcNoSuchMethodException"));
}

}  // namespace
}  // namespace jfs::data_server
