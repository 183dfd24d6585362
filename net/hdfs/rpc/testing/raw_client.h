#ifndef NET_HDFS_RPC_TESTING_RAW_CLIENT_H_
#define NET_HDFS_RPC_TESTING_RAW_CLIENT_H_

#include <errno.h>
#include <sys/socket.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"

#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::rpc {

inline constexpr char kRawClientId[] = "0123456789abcdef";

// A client that writes and reads raw bytes.
class RawClient {
 public:
  // `from` is the client's own address.
  explicit RawClient(uint16_t port, const std::string& from = "127.0.0.1") {
    const absl::StatusOr<net::Endpoint> where =
        net::ResolveNumeric({.host = "127.0.0.1", .port = port});
    fd_ = os::UniqueFd(socket(AF_INET, SOCK_STREAM, 0));
    if (from != where->Host()) {
      const absl::StatusOr<net::Endpoint> own = net::ResolveNumeric({.host = from, .port = 0});
      EXPECT_EQ(bind(fd_.get(), reinterpret_cast<const sockaddr*>(&own->address), own->size), 0);
    }
    EXPECT_EQ(connect(fd_.get(), reinterpret_cast<const sockaddr*>(&where->address), where->size),
              0);
  }
  // Sends as much as the socket takes now. Returns the number of bytes.
  size_t Send(std::string_view bytes) {
    const ssize_t sent = send(fd_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    return sent < 0 ? 0 : static_cast<size_t>(sent);
  }
  void Receive() {
    char buffer[65536];
    while (true) {
      const ssize_t got = recv(fd_.get(), buffer, sizeof buffer, MSG_DONTWAIT);
      if (got == 0 || (got < 0 && errno != EAGAIN)) closed = true;
      if (got <= 0) return;
      decoder_.Feed(std::string_view(buffer, static_cast<size_t>(got)));
      ResponseDecoder::Response response;
      while (true) {
        const absl::StatusOr<bool> more = decoder_.Next(&response);
        ASSERT_TRUE(more.ok()) << more.status();
        if (!*more) break;
        responses.push_back(response);
      }
    }
  }
  void Close() { fd_.Reset(); }
  bool closed = false;
  std::vector<ResponseDecoder::Response> responses;

 private:
  os::UniqueFd fd_;
  ResponseDecoder decoder_;
};

inline std::string SetupBytes(const std::string& user = "alice") {
  std::string out = EncodeHello(kAuthNone);
  AppendContext(kRawClientId, user, kClientProtocol, &out);
  return out;
}
inline std::string CallBytes(int32_t id, std::string_view request = "") {
  std::string out;
  AppendCall({.call_id = id, .retry_count = 0, .client_id = kRawClientId}, kClientProtocol, 1,
             "getFileInfo", request, &out);
  return out;
}

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_TESTING_RAW_CLIENT_H_
