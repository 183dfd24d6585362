#ifndef SERVER_DATA_TESTING_DATA_CLIENT_H_
#define SERVER_DATA_TESTING_DATA_CLIENT_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"

#include "net/hdfs/transfer/connection.h"
#include "net/hdfs/transfer/operation.h"

namespace jfs::data_server {

// A connection of an HDFS client to a data server on this machine.
class DataClient : public transfer::Connection {
 public:
  explicit DataClient(uint16_t port);
};

// Reads a range of a block. Returns only what was asked for.
absl::StatusOr<std::string> ReadRange(const transfer::ReadBlock& request, DataClient* client);

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TESTING_DATA_CLIENT_H_
