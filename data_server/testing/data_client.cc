#include "data_server/testing/data_client.h"

#include <chrono>
#include <string_view>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "net/data/client/block_reader.h"
#include "net/testing/patience.h"

namespace jfs::data_server {
namespace {

net::data::Connection ConnectTo(uint16_t port) {
  auto connection = net::data::Connection::Open({.host = "127.0.0.1", .port = port},
                                                std::chrono::microseconds(kPatience).count());
  CHECK(connection.ok()) << connection.status();
  return *std::move(connection);
}

}  // namespace

DataClient::DataClient(uint16_t port) : Connection(ConnectTo(port)) {}

absl::StatusOr<std::string> ReadRange(const net::data::ReadBlock& request, DataClient* client) {
  JFS_ASSIGN_OR_RETURN(auto reader, net::data::BlockReader::Begin(request, client));
  std::string data;
  while (true) {
    JFS_ASSIGN_OR_RETURN(const std::string_view piece, reader.Next());
    if (piece.empty()) return data;
    data += piece;
  }
}

}  // namespace jfs::data_server
