// Plays a data server and a writer against a master: reports, new blocks, what is stored, and a
// restart of the master.
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "google/protobuf/text_format.h"
#include "gtest/gtest.h"

#include "core/blocks/block_token.h"
#include "core/blocks/master_protocol.h"
#include "core/blocks/ownership.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/jindo/proto/jindo.pb.h"
#include "os/testing/temporary_directory.h"
#include "tests/process/master_process.h"

namespace jfs {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: message names
using namespace ::jfs::jindo;    // NOLINT: message names
using rpc::kClientProtocol;
using rpc::kJindoProtocol;
using testing::HasSubstr;

std::string TextOf(const google::protobuf::Message& message) {
  std::string text;
  EXPECT_TRUE(google::protobuf::TextFormat::PrintToString(message, &text));
  return text;
}

class DataServerTest : public testing::Test {
 protected:
  DataServerTest() : flags_{.meta_dir = directory_.path() + "/meta"} {
    std::filesystem::create_directory(flags_.meta_dir);
    Start();
  }
  void Start() {
    master_.emplace(flags_.ToVector(), directory_.path() + "/log");
    client_.emplace(std::vector<uint16_t>{flags_.rpc_port});
  }

  // Makes a call with a request in text form. A refusal is in `refusal_`.
  template <typename Request, typename Response>
  Response Call(std::string_view protocol, std::string_view method, const std::string& text) {
    Request in;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &in)) << text;
    const auto result = client_->ipc().Call(protocol, method, in);
    EXPECT_TRUE(result.status.ok()) << result.status;
    refusal_ = result.error.value_or(rpc::IpcError());
    Response out;
    EXPECT_TRUE(!result.ok() || out.ParseFromString(result.response));
    return out;
  }
  template <typename Value>
  Value Ask(blocks::MasterRequest::Call call) {
    DataServerMessageProto message;
    message.set_encoded(blocks::EncodeMasterRequest({cluster_, call}));
    const std::string answer = Call<DataServerMessageProto, DataServerMessageProto>(
                                   kJindoProtocol, blocks::MethodOf(call), TextOf(message))
                                   .encoded();
    EXPECT_EQ(refusal_.message, "");
    return std::get<Value>(blocks::DecodeMasterResponse(answer).value().value);
  }
  void Report() {
    Call<ReportDataServerRequestProto, ReportDataServerResponseProto>(
        kJindoProtocol, "reportDataServer",
        "id: 'server-1' hostName: 'worker' dataPort: 1 ipcPort: 2 httpPort: 3 capacity: 9 used: 1 "
        "remaining: 8 cluster: " +
            std::to_string(cluster_) + " featureLevel: " + std::to_string(ns::kNewestVersion));
  }
  LocatedBlockProto AddBlock(const std::string& path) {
    return Call<AddBlockRequestProto, AddBlockResponseProto>(
               kClientProtocol, "addBlock", "src: '" + path + "' clientName: 'writer'")
        .block();
  }

  os::TemporaryDirectory directory_;
  MasterFlags flags_;
  std::optional<MasterProcess> master_;
  std::optional<TestClient> client_;
  rpc::IpcError refusal_;
  uint64_t cluster_ = 0;
};

TEST_F(DataServerTest, AFileIsWrittenAndFoundAgain) {
  ASSERT_EQ(client_->Create("/f", "writer"), "");
  AddBlock("/f");
  EXPECT_THAT(refusal_.message, HasSubstr("There are 0 datanode(s) running"));

  const auto known = Ask<ns::VolumeList>(ns::ListVolumes{});
  ASSERT_EQ(known.names.size(), 1u);
  const auto volume =
      Ask<ns::Volume>(ns::OpenVolume{"file:///store", "0123456789abcdef", known.names[0].ns});
  cluster_ = blocks::ClusterOf(volume.id);
  Report();
  const auto stamps = Ask<ns::NewStamps>(ns::ReserveStamps{10});
  const LocatedBlockProto added = AddBlock("/f");
  ASSERT_EQ(added.locs_size(), 1) << refusal_.message;
  EXPECT_EQ(added.locs(0).id().datanodeuuid(), "server-1");
  EXPECT_EQ(added.locs(0).id().ipaddr(), "127.0.0.1");
  EXPECT_NE(added.b().poolid(), "") << "clients do not take an empty name";
  const auto token = blocks::DecodeBlockToken(added.blocktoken().identifier());
  ASSERT_TRUE(token.has_value());
  EXPECT_EQ(token->ns, known.names[0].ns);
  EXPECT_EQ(token->cluster, cluster_);

  ExtendedBlockProto last = added.b();
  last.set_numbytes(5);
  const auto complete = [&] {
    return Call<CompleteRequestProto, CompleteResponseProto>(
               kClientProtocol, "complete",
               "src: '/f' clientName: 'writer' last { " + TextOf(last) + " }")
        .result();
  };
  EXPECT_FALSE(complete()) << "nothing of it is stored";
  const ns::Object object{volume.number, stamps.first, 5, 6};
  Ask<std::monostate>(
      ns::StoreBlock{token->file_id, last.blockid(), last.generationstamp(), object});
  EXPECT_TRUE(complete());

  EXPECT_EQ(Ask<ns::BlockState>(ns::FindBlock{token->file_id, last.blockid()}).block.object,
            object);
  EXPECT_EQ(Ask<ns::BlockState>(ns::FindBlock{99999, last.blockid()}).block.id, 0u);

  // A master that has just started waits for data servers, because there are contents.
  master_->Kill();
  Start();
  ASSERT_EQ(client_->Create("/g", "writer"), "");
  AddBlock("/g");
  EXPECT_THAT(refusal_.exception_class, HasSubstr("NotReplicatedYetException"));
  Report();
  EXPECT_EQ(AddBlock("/g").locs_size(), 1) << refusal_.message;
  const auto located = Call<GetBlockLocationsRequestProto, GetBlockLocationsResponseProto>(
      kClientProtocol, "getBlockLocations", "src: '/f' offset: 0 length: 5");
  ASSERT_EQ(located.locations().blocks_size(), 1);
  EXPECT_EQ(located.locations().blocks(0).locs_size(), 1);
}

}  // namespace
}  // namespace jfs
