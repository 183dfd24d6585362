// Reads all recorded connections between stock clients and a stock DataNode. Compares the answers
// that our code makes with the recorded bytes.

#include <fstream>
#include <map>
#include <string>
#include <string_view>
#include <variant>

#include "absl/strings/escaping.h"
#include "gtest/gtest.h"

#include "core/base/check.h"
#include "net/data/answer.h"
#include "net/data/client/messages.h"
#include "net/data/packet.h"
#include "net/data/testing/client_stream.h"
#include "nlohmann/json.hpp"

namespace jfs::net::data {
namespace {

struct DataConnection {
  ClientStream client;
  blocks::SumFormat checksum;  // of the packets to the client
  size_t from_client = 0;      // messages
};

// Makes the answer to an operation again from what it says.
std::string AnswerAgain(const Operation& operation, std::string_view recorded,
                        DataConnection* connection) {
  Answer answer;
  CHECK(TakeAnswer(&recorded, &answer).value());
  CHECK(recorded.empty());
  std::string again;
  if (answer.status != TransferStatus::kSuccess) {
    AppendError(answer.status, answer.message, &again);
  } else if (std::holds_alternative<WriteBlock>(operation)) {
    AppendWriteAccepted(&again);
  } else if (std::holds_alternative<ReadBlock>(operation)) {
    connection->checksum = answer.checksum;
    AppendReadAccepted(answer.checksum, answer.first_byte, &again);
  } else {
    AppendDigest({.type = answer.digest_type,
                  .bytes = answer.digest,
                  .checksum = answer.checksum,
                  .chunks = answer.chunks},
                 &again);
  }
  return again;
}

// Makes a packet again, with checksums of our own.
std::string PacketAgain(std::string_view recorded, const blocks::SumFormat& checksum) {
  PacketHeader header;
  CHECK(TakePacketHeader(&recorded, checksum, &header).value());
  CHECK_EQ(recorded.size(), size_t{header.checksum_bytes} + header.data_bytes);
  std::string again;
  AppendPacket(header, checksum, recorded.substr(header.checksum_bytes), &again);
  return again;
}

std::string AckAgain(std::string_view recorded) {
  Ack ack;
  CHECK(TakeAck(&recorded, &ack).value());
  std::string again;
  AppendAck(ack.sequence, ack.replies, &again);
  return again;
}

// We refuse these, with texts of our own.
bool IsForeign(const Operation& operation) {
  const auto* const transfer = std::get_if<TransferBlock>(&operation);
  return std::holds_alternative<Unsupported>(operation) ||
         (transfer != nullptr && transfer->targets.empty());
}

class DataRecorded : public testing::TestWithParam<const char*> {};

TEST_P(DataRecorded, IsUnderstoodAndAnsweredAlike) {
  std::ifstream file(std::string("tests/vectors/hdfs/") + GetParam() + ".json");
  ASSERT_TRUE(file.is_open());
  size_t operations = 0, answers = 0;
  const nlohmann::json recording = nlohmann::json::parse(file);
  for (const auto& scenario : recording["scenarios"]) {
    const std::string name = scenario["name"];
    std::map<std::string, DataConnection> connections;
    for (const auto& message : scenario["messages"]) {
      const std::string kind = message["kind"];
      if (!message.contains("hex") || kind.rfind("dtp.", 0) != 0) continue;
      SCOPED_TRACE(name + ", " + kind);
      DataConnection& connection = connections[message["connection"]];
      const std::string bytes = absl::HexStringToBytes(message["hex"].get<std::string>());
      if (message["direction"] == "C->S") {
        connection.client.Feed(bytes);
        ++connection.from_client;
        continue;
      }
      ASSERT_FALSE(connection.client.operations().empty());
      const Operation& operation = connection.client.operations().back();
      if (IsForeign(operation)) continue;
      ++answers;
      if (kind == "dtp.BlockOpResponseProto") {
        EXPECT_EQ(absl::BytesToHexString(AnswerAgain(operation, bytes, &connection)),
                  absl::BytesToHexString(bytes));
      } else if (kind == "dtp.PipelineAckProto") {
        EXPECT_EQ(absl::BytesToHexString(AckAgain(bytes)), absl::BytesToHexString(bytes));
      } else {
        ASSERT_EQ(kind, "dtp.packet");
        EXPECT_EQ(PacketAgain(bytes, connection.checksum), bytes);
      }
    }
    for (const auto& [id, connection] : connections) {
      SCOPED_TRACE(name + ", " + id);
      const ClientStream& client = connection.client;
      operations += client.operations().size();
      if (client.end().has_value() && !client.end()->ok()) {
        // Only these requests were made wrong on purpose.
        EXPECT_EQ(client.end()->code(), absl::StatusCode::kUnimplemented) << *client.end();
        EXPECT_TRUE(name.find("version 27") == 0 || name.find("unknown opcode") == 0 ||
                    name.find("SASL") == 0);
        continue;
      }
      EXPECT_EQ(client.rest(), "");
      EXPECT_EQ(
          client.operations().size() + client.packets().size() + client.read_statuses().size(),
          connection.from_client);
    }
  }
  EXPECT_GT(operations, 0u);
  EXPECT_GT(answers, 0u);
  RecordProperty("operations", static_cast<int>(operations));
  RecordProperty("answers", static_cast<int>(answers));
}

INSTANTIATE_TEST_SUITE_P(Files, DataRecorded,
                         testing::Values("write", "read", "checksum", "append-truncate-lease",
                                         "datanode-answers"),
                         [](const auto& info) {
                           std::string name = info.param;
                           for (char& c : name) c = c == '-' ? '_' : c;
                           return name;
                         });

}  // namespace
}  // namespace jfs::net::data
