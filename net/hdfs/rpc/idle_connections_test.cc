// Ten thousand clients that hold a connection and say nothing. Measures their memory, and checks
// that other clients are still served. The clients live in their own process, because one process
// often may not open twice as many sockets.

#include <errno.h>
#include <malloc.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "gtest/gtest.h"

#include "core/base/check.h"
#include "net/connection.h"
#include "net/event_loop.h"
#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/socket.h"

namespace jfs::rpc {
namespace {

constexpr size_t kWanted = 10'000;
constexpr size_t kSpare = 200;  // files that the test needs for itself
// Limit for the memory of a connection that has made a call and is idle now: its objects in the
// server. The kernel's socket buffers are not included; they are empty.
constexpr size_t kMostBytesEach = 8 << 10;

// The process with the clients. It receives commands of one byte, and answers with one byte when
// they are done.
class Clients {
 public:
  Clients(uint16_t port, size_t count) {
    int fds[2];
    CHECK(socketpair(AF_UNIX, SOCK_STREAM, 0, fds) == 0);
    pid_ = fork();
    CHECK(pid_ >= 0);
    if (pid_ == 0) {
      close(fds[0]);
      Run(fds[1], port, count);
      _exit(0);
    }
    close(fds[1]);
    to_ = os::UniqueFd(fds[0]);
  }
  ~Clients() {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }
  void Tell(char what) { CHECK(send(to_.get(), &what, 1, MSG_NOSIGNAL) == 1); }
  // Returns true if the process has answered.
  bool Done() {
    char answer = 0;
    const ssize_t got = recv(to_.get(), &answer, 1, MSG_DONTWAIT);
    CHECK(got != 0) << "the clients' process has ended";
    if (got < 0) return false;
    EXPECT_EQ(answer, 'y') << "a client failed";
    return true;
  }

 private:
  static void Run(int from, uint16_t port, size_t count) {
    const absl::StatusOr<net::Endpoint> where =
        net::ResolveNumeric({.host = "127.0.0.1", .port = port});
    std::vector<int> sockets;
    char what = 0;
    while (recv(from, &what, 1, 0) == 1) {
      bool good = true;
      switch (what) {
        case 'c':  // connect
          while (sockets.size() < count) {
            const int fd = socket(AF_INET, SOCK_STREAM, 0);
            good = fd >= 0 && connect(fd, reinterpret_cast<const sockaddr*>(&where->address),
                                      where->size) == 0;
            if (!good) break;
            std::string hello = EncodeHello(kAuthNone);
            AppendContext("0123456789abcdef", sockets.size() % 2 == 0 ? "alice" : "carol",
                          kClientProtocol, &hello);
            good = send(fd, hello.data(), hello.size(), 0) == static_cast<ssize_t>(hello.size());
            sockets.push_back(fd);
          }
          break;
        case 'a':  // send a call on each, then read all answers
          for (const int fd : sockets) {
            std::string call;
            AppendCall({.call_id = 0, .retry_count = 0, .client_id = "0123456789abcdef"},
                       kClientProtocol, 1, "getFileInfo", "\x0a\x01/", &call);
            good &= send(fd, call.data(), call.size(), 0) == static_cast<ssize_t>(call.size());
          }
          for (const int fd : sockets) {
            char answer[256];
            good &= recv(fd, answer, sizeof answer, 0) > 0;
          }
          break;
        case 'q':  // quit
          for (const int fd : sockets) close(fd);
          sockets.clear();
          break;
        default:
          good = false;
      }
      const char answer = good ? 'y' : 'n';
      if (send(from, &answer, 1, MSG_NOSIGNAL) != 1) return;
    }
  }

  pid_t pid_ = 0;
  os::UniqueFd to_;
};

struct Handler : CallHandler {
  void OnCall(const IncomingCall& call) override {
    ++calls;
    server->Reply(call.handle, std::nullopt, "");
  }
  IpcServer* server = nullptr;
  size_t calls = 0;
};

#if __GLIBC_PREREQ(2, 33)
size_t HeapBytes() { return mallinfo2().uordblks + mallinfo2().hblkhd; }
#else
size_t HeapBytes() { return static_cast<unsigned>(mallinfo().uordblks + mallinfo().hblkhd); }
#endif

TEST(IdleConnections, TenThousand) {
  const size_t files = net::RaiseOpenFileLimit();
  ASSERT_GT(files, 2 * kSpare);
  const size_t count = std::min(kWanted, files - kSpare);
  if (count < kWanted) {
    std::printf("only %zu connections: at most %zu files may be open here\n", count, files);
  }
  auto loop = std::move(*net::EventLoop::Create());
  Handler handler;
  IpcServer::Options options;
  options.max_connections = count;
  // On a busy machine it may take long until all are connected.
  options.crowded_idle_timeout = 3600 * kSecond;
  IpcServer server(loop.get(), &handler, options);
  handler.server = &server;
  ASSERT_TRUE(server.Listen({.host = "127.0.0.1", .port = 0}, 1).ok());
  const auto until = [&](const std::function<bool()>& done) {
    const Micros end = net::EventLoop::Now() + 120 * kSecond;
    while (net::EventLoop::Now() < end) {
      if (done()) return true;
      loop->RunOnce(kMillisecond);
    }
    return false;
  };

  Clients clients(server.port(1), count);
  const size_t heap_before = HeapBytes();
  clients.Tell('c');
  ASSERT_TRUE(until([&] { return clients.Done(); }));
  ASSERT_TRUE(until([&] { return server.stats().connections == count; }));
  clients.Tell('a');
  ASSERT_TRUE(until([&] { return clients.Done(); }));
  EXPECT_EQ(handler.calls, count);
  EXPECT_EQ(server.stats().input_bytes, 0u);
  EXPECT_EQ(server.stats().output_bytes, 0u);
  const size_t each = (HeapBytes() - heap_before) / count;
  std::printf("%zu idle connections, %zu bytes of memory each\n", count, each);
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
  EXPECT_LT(each, kMostBytesEach);
  EXPECT_GT(each, 0u);
#endif

  // There is no room for another client, and it is told so.
  IpcClient::Options timeout;
  timeout.addresses = {{.host = "127.0.0.1", .port = server.port(1)}};
  timeout.user = "bob";
  timeout.backoff_base = kMillisecond;
  timeout.backoff_max = 20 * kMillisecond;
  IpcClient other(timeout);
  std::vector<IpcClient::Result> results;
  other.Submit(kClientProtocol, "getFileInfo", std::string("\x0a\x01/"));
  const auto turn = [&] {
    other.Poll(0, &results);
    return !results.empty();
  };
  ASSERT_TRUE(until([&] {
    turn();
    return server.stats().refused > 0;
  }));
  EXPECT_TRUE(results.empty());
  EXPECT_EQ(server.stats().connections, count);

  // It keeps asking, and is served when the others have gone.
  clients.Tell('q');
  ASSERT_TRUE(until(turn));
  EXPECT_TRUE(results[0].ok()) << results[0].status;
  ASSERT_TRUE(until([&] { return clients.Done(); }));
  EXPECT_TRUE(until([&] { return server.stats().connections <= 1; }));
}

// The limit on unsent responses counts only what the kernel has not taken yet.
TEST(IdleConnections, HoldOnlyWhatTheyHaveNotSent) {
  struct Owner : net::Connection::Owner {
    void OnBytes(net::Connection&, std::string_view) override {}
    void OnClosed(net::Connection&, const absl::Status&) override {}
  } owner;
  int sockets[2];
  ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets), 0);
  const os::UniqueFd reader(sockets[1]);
  auto loop = std::move(*net::EventLoop::Create());
  net::Connection connection(loop.get(), os::UniqueFd(sockets[0]), false, "peer", &owner);
  ASSERT_EQ(connection.Start(), absl::OkStatus());

  std::string bytes(8 << 20, 'x');
  const size_t before = HeapBytes();
  connection.Send(bytes);
  for (; connection.output_bytes() > 1 << 20; loop->RunOnce(0))
    std::ignore = read(reader.get(), bytes.data(), 64 << 10);
  EXPECT_LT(HeapBytes(), before + (2 << 20));
}

}  // namespace
}  // namespace jfs::rpc
