#include "server/data/testing/data_client.h"

#include <chrono>
#include <string_view>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "net/hdfs/transfer/block_reader.h"
#include "os/testing/eventually.h"

namespace jfs::data_server {
namespace {

transfer::Connection ConnectTo(uint16_t port) {
  auto connection = transfer::Connection::Open({.host = "127.0.0.1", .port = port},
                                               std::chrono::microseconds(kTimeout).count());
  CHECK(connection.ok()) << connection.status();
  return *std::move(connection);
}

}  // namespace

DataClient::DataClient(uint16_t port) : Connection(ConnectTo(port)) {}

absl::StatusOr<std::string> ReadRange(const transfer::ReadBlock& request, DataClient* client) {
  JFS_ASSIGN_OR_RETURN(auto reader, transfer::BlockReader::Begin(request, client));
  std::string data;
  while (true) {
    JFS_ASSIGN_OR_RETURN(const std::string_view piece, reader.Next());
    if (piece.empty()) return data;
    data += piece;
  }
}

}  // namespace jfs::data_server
