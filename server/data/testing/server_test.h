#ifndef SERVER_DATA_TESTING_SERVER_TEST_H_
#define SERVER_DATA_TESTING_SERVER_TEST_H_

#include <cstdint>
#include <string>

#include "gtest/gtest.h"

#include "server/data/testing/block_client.h"
#include "server/data/testing/staged_writes.h"
#include "server/data/testing/test_server.h"

namespace jfs::data_server {

// For tests with ordinary clients. All of them use one server.
class ServerTest : public testing::Test {
 protected:
  static TestServer& server();
  static uint16_t port() { return server().data_port(); }
  static ClientBlock NewBlock() { return server().NewBlock(); }

  // Returns the data of a block as the store has it, or an error.
  static std::string Stored(const ClientBlock& block);
  // Reads a part of a block. Returns the data or an error.
  static std::string Read(const ClientBlock& block, uint64_t offset, uint64_t length);
  // Writes a new block. Returns it as the masters know it then.
  static ClientBlock Write(const std::string& data);
  // Returns the block as the masters know it now, after it was stored again.
  static ClientBlock Refreshed(ClientBlock block);
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_SERVER_TEST_H_
