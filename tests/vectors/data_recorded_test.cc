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
#include "net/hdfs/transfer/answer.h"
#include "net/hdfs/transfer/messages.h"
#include "net/hdfs/transfer/packet.h"
#include "net/hdfs/transfer/testing/client_stream.h"
#include "nlohmann/json.hpp"

namespace jfs::net {
namespace {

struct DataConnection {
  transfer::ClientStream client;
  blocks::SumFormat checksum;  // of the packets to the client
  size_t from_client = 0;      // messages
};

// Makes the answer to an operation again from what it says.
std::string AnswerAgain(const transfer::Operation& operation, std::string_view recorded,
                        DataConnection* connection) {
  transfer::Answer answer;
  CHECK(transfer::TakeAnswer(&recorded, &answer).value());
  CHECK(recorded.empty());
  std::string again;
  if (answer.status != transfer::TransferStatus::kSuccess) {
    transfer::AppendError(answer.status, answer.message, &again);
  } else if (std::holds_alternative<transfer::WriteBlock>(operation)) {
    transfer::AppendWriteAccepted(&again);
  } else if (std::holds_alternative<transfer::ReadBlock>(operation)) {
    connection->checksum = answer.checksum;
    transfer::AppendReadAccepted(answer.checksum, answer.first_byte, &again);
  } else {
    transfer::AppendDigest({.type = answer.digest_type,
                            .bytes = answer.digest,
                            .checksum = answer.checksum,
                            .chunks = answer.chunks},
                           &again);
  }
  return again;
}

// Makes a packet again, with checksums of our own.
std::string PacketAgain(std::string_view recorded, const blocks::SumFormat& checksum) {
  transfer::PacketHeader header;
  CHECK(transfer::TakePacketHeader(&recorded, checksum, &header).value());
  CHECK_EQ(recorded.size(), size_t{header.checksum_bytes} + header.data_bytes);
  std::string again;
  transfer::AppendPacket(header, checksum, recorded.substr(header.checksum_bytes), &again);
  return again;
}

std::string AckAgain(std::string_view recorded) {
  transfer::Ack ack;
  CHECK(transfer::TakeAck(&recorded, &ack).value());
  std::string again;
  transfer::AppendAck(ack.sequence, ack.replies, &again);
  return again;
}

// We refuse these, with texts of our own.
bool IsForeign(const transfer::Operation& operation) {
  const auto* const transfer = std::get_if<transfer::TransferBlock>(&operation);
  return std::holds_alternative<transfer::Unsupported>(operation) ||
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
      const transfer::Operation& operation = connection.client.operations().back();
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
      const transfer::ClientStream& client = connection.client;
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
}  // namespace jfs::net
