#include "net/hdfs/rpc/ipc_server.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

#include "net/hdfs/proto/client_namenode.pb.h"
#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_message.h"
#include "net/hdfs/rpc/testing/raw_client.h"

namespace jfs::rpc {
namespace {

// Keeps calls until the test answers them.
struct Handler : CallHandler {
  struct Kept {
    IpcHandle handle;
    uint32_t listener;
    std::string method, user, address;
    int32_t call_id;
  };
  void OnCall(const IncomingCall& in) override {
    calls.push_back(
        {in.handle, in.listener, in.call.method, in.user, in.address, in.call.identity.call_id});
    if (on_call) on_call(calls.back());
  }
  std::vector<Kept> calls;
  std::function<void(const Kept&)> on_call;
};

class IpcServerTest : public testing::Test {
 protected:
  void Start(IpcServer::Options options = {}) {
    options.sweep_interval = 5 * kMillisecond;
    server_ = std::make_unique<IpcServer>(loop_.get(), &handler_, options);
    ASSERT_TRUE(server_->Listen({.host = "127.0.0.1", .port = 0}, 1).ok());
  }
  // Runs the loop until `done` returns true, or until it has taken too long.
  bool Until(const std::function<bool()>& done) {
    const Micros end = net::EventLoop::Now() + 20 * kSecond;
    while (!done() && net::EventLoop::Now() < end) loop_->RunOnce(kMillisecond);
    return done();
  }
  uint16_t port() { return server_->port(1); }

  std::unique_ptr<net::EventLoop> loop_ = std::move(*net::EventLoop::Create());
  Handler handler_;
  std::unique_ptr<IpcServer> server_;
};

TEST_F(IpcServerTest, AnswersInAnyOrder) {
  Start();
  RawClient client(port());
  client.Send(SetupBytes() + CallBytes(7) + CallBytes(8) + CallBytes(9));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 3; }));
  EXPECT_EQ(handler_.calls[0].user, "alice");
  EXPECT_EQ(handler_.calls[0].address, "127.0.0.1");
  EXPECT_EQ(handler_.calls[0].listener, 1u);
  server_->Reply(handler_.calls[2].handle, 42, "");
  server_->ReplyError(handler_.calls[0].handle, std::nullopt,
                      {.exception_class = "java.io.IOException", .message = "m"});
  server_->Reply(handler_.calls[1].handle, std::nullopt,
                 ::hadoop::hdfs::GetFileInfoResponseProto());
  ASSERT_TRUE(Until([&] {
    client.Receive();
    return client.responses.size() == 3;
  }));
  EXPECT_EQ(client.responses[0].call_id, 9);
  EXPECT_EQ(client.responses[0].state_id, 42);
  EXPECT_EQ(client.responses[1].call_id, 7);
  ASSERT_TRUE(client.responses[1].error.has_value());
  EXPECT_EQ(client.responses[1].error->exception_class, "java.io.IOException");
  EXPECT_FALSE(client.responses[1].fatal);
  EXPECT_EQ(client.responses[2].call_id, 8);
  EXPECT_EQ(server_->stats().calls, 3u);
}

TEST_F(IpcServerTest, EachPortHasItsTag) {
  Start();
  ASSERT_TRUE(server_->Listen({.host = "127.0.0.1", .port = 0}, 5).ok());
  RawClient client(server_->port(5));
  client.Send(SetupBytes() + CallBytes(0));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 1; }));
  EXPECT_EQ(handler_.calls[0].listener, 5u);
}

TEST_F(IpcServerTest, AnswerForAClientThatHasGoneIsDropped) {
  Start();
  RawClient client(port());
  client.Send(SetupBytes() + CallBytes(0));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 1; }));
  client.Close();
  ASSERT_TRUE(Until([&] { return server_->stats().connections == 0; }));
  server_->Reply(handler_.calls[0].handle, std::nullopt, "");
  EXPECT_EQ(server_->stats().replies, 0u);
  // Another call may use its slot, with another handle.
  RawClient next(port());
  next.Send(SetupBytes() + CallBytes(1));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 2; }));
  EXPECT_NE(handler_.calls[0].handle, handler_.calls[1].handle);
}

TEST_F(IpcServerTest, AbandonClosesWithoutAnAnswer) {
  Start();
  RawClient client(port());
  client.Send(SetupBytes() + CallBytes(0) + CallBytes(1));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 2; }));
  server_->Abandon(handler_.calls[0].handle);
  ASSERT_TRUE(Until([&] {
    client.Receive();
    return client.closed;
  }));
  EXPECT_TRUE(client.responses.empty());
  server_->Abandon(handler_.calls[1].handle);
}

TEST_F(IpcServerTest, AbandonInsideTheCallIsFine) {
  Start();
  handler_.on_call = [&](const Handler::Kept& call) { server_->Abandon(call.handle); };
  RawClient client(port());
  client.Send(SetupBytes() + CallBytes(0) + CallBytes(1));
  ASSERT_TRUE(Until([&] {
    client.Receive();
    return client.closed;
  }));
  EXPECT_EQ(handler_.calls.size(), 1u);
}

TEST_F(IpcServerTest, FatalErrorArrivesBeforeTheClose) {
  Start();
  RawClient client(port());
  client.Send(std::string("hrpc\x0a\0\0", 7));
  ASSERT_TRUE(Until([&] {
    client.Receive();
    return client.closed;
  }));
  ASSERT_EQ(client.responses.size(), 1u);
  EXPECT_TRUE(client.responses[0].fatal);
  EXPECT_EQ(client.responses[0].error->exception_class,
            "org.apache.hadoop.ipc.RPC$VersionMismatch");
  EXPECT_EQ(server_->stats().connections, 0u);
  EXPECT_EQ(server_->stats().protocol_errors, 1u);
}

TEST_F(IpcServerTest, ManyCallsAtOnceWaitForAnswersInsteadOfPilingUp) {
  IpcServer::Options options;
  options.max_calls_per_connection = 4;
  Start(options);
  std::string bytes = SetupBytes();
  for (int i = 0; i < 20; ++i) bytes += CallBytes(i);
  RawClient client(port());
  client.Send(bytes);
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 4; }));
  for (int i = 0; i < 5; ++i) loop_->RunOnce(kMillisecond);
  EXPECT_EQ(handler_.calls.size(), 4u);
  EXPECT_GE(server_->stats().read_pauses, 1u);
  for (size_t i = 0; i < 20; ++i) {
    ASSERT_TRUE(Until([&] { return handler_.calls.size() > i; }));
    EXPECT_EQ(handler_.calls[i].call_id, static_cast<int32_t>(i));
    server_->Reply(handler_.calls[i].handle, std::nullopt, "");
    EXPECT_LE(handler_.calls.size(), i + 4);
  }
  ASSERT_TRUE(Until([&] {
    client.Receive();
    return client.responses.size() == 20;
  }));
}

TEST_F(IpcServerTest, WaitingCallsAreDeliveredInFrontOfAHook) {
  IpcServer::Options options;
  options.max_calls_per_connection = 1;
  Start(options);
  RawClient client(port());
  client.Send(SetupBytes() + CallBytes(0) + CallBytes(1));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 1; }));
  size_t seen_by_hook = 0;
  loop_->AtIterationEnd([&] { seen_by_hook = handler_.calls.size(); });
  server_->Reply(handler_.calls[0].handle, std::nullopt, "");
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 2; }));
  EXPECT_EQ(seen_by_hook, 2u);
}

TEST_F(IpcServerTest, ClientThatDoesNotReadIsHeldBackAndThenClosed) {
  IpcServer::Options options;
  options.max_output_bytes = 64 << 10;
  options.stall_timeout = 100 * kMillisecond;
  Start(options);
  const std::string answer(16 << 10, 'a');
  handler_.on_call = [&](const Handler::Kept& call) {
    server_->Reply(call.handle, std::nullopt, answer);
  };
  RawClient client(port());
  client.Send(SetupBytes());
  int32_t id = 0;
  size_t most = 0;
  ASSERT_TRUE(Until([&] {
    for (int i = 0; i < 50; ++i) client.Send(CallBytes(id++));
    most = std::max(most, server_->stats().output_bytes);
    return server_->stats().stalled == 1;
  }));
  // The calls of one read may still be answered before reading stops.
  EXPECT_LT(most, options.max_output_bytes + (2 << 20));
  EXPECT_EQ(server_->stats().connections, 0u);
}

TEST_F(IpcServerTest, SilentHalfOpenAndUnfinishedClientsAreClosed) {
  IpcServer::Options options;
  options.setup_timeout = 500 * kMillisecond;
  options.frame_timeout = 500 * kMillisecond;
  Start(options);
  RawClient silent(port()), half(port()), unfinished(port()), idle(port());
  half.Send("hrpc");
  unfinished.Send(SetupBytes() + CallBytes(0).substr(0, 30));
  idle.Send(SetupBytes());
  ASSERT_TRUE(Until([&] { return server_->stats().stalled == 3; }));
  EXPECT_EQ(server_->stats().connections, 1u);  // an idle client does no harm
  idle.Send(CallBytes(1));
  EXPECT_TRUE(Until([&] { return handler_.calls.size() == 1; }));
}

TEST_F(IpcServerTest, IdleClientsGoAfterTheirTime) {
  IpcServer::Options options;
  options.idle_timeout = 50 * kMillisecond;
  Start(options);
  RawClient client(port());
  client.Send(SetupBytes());
  ASSERT_TRUE(Until([&] { return server_->stats().idle_closed == 1; }));
}

TEST_F(IpcServerTest, UnfinishedFramesOfAllClientsAreBounded) {
  IpcServer::Options options;
  options.max_total_input_bytes = 1 << 20;
  Start(options);
  std::string frame = SetupBytes() + std::string("\0\x40\0\0", 4);  // announces 4 MiB
  frame += std::string(100 << 10, 'x');
  std::vector<std::unique_ptr<RawClient>> clients;
  for (int i = 0; i < 20; ++i) {
    clients.push_back(std::make_unique<RawClient>(port()));
    for (size_t sent = 0; sent < frame.size();) {
      sent += clients.back()->Send(std::string_view(frame).substr(sent));
      loop_->RunOnce(0);
    }
    for (int turn = 0; turn < 5; ++turn) loop_->RunOnce(kMillisecond);
    EXPECT_LE(server_->stats().input_bytes, options.max_total_input_bytes);
  }
  EXPECT_LT(server_->stats().connections, 12u);
  EXPECT_GT(server_->stats().connections, 5u);
}

TEST_F(IpcServerTest, DrippingAFrameDoesNotKeepItOpen) {
  IpcServer::Options options;
  options.frame_timeout = 100 * kMillisecond;
  Start(options);
  RawClient dripping(port());
  dripping.Send(SetupBytes() + std::string("\0\x40\0\0", 4));
  ASSERT_TRUE(Until([&] {
    dripping.Send("x");
    return server_->stats().stalled == 1;
  }));
  EXPECT_EQ(server_->stats().connections, 0u);
}

TEST_F(IpcServerTest, ManyFramesInARowAreNotOneSlowFrame) {
  IpcServer::Options options;
  options.frame_timeout = 200 * kMillisecond;
  Start(options);
  RawClient busy(port());
  // The beginning of the next call always follows the end of this one.
  busy.Send(SetupBytes() + CallBytes(0).substr(0, 20));
  const Micros end = net::EventLoop::Now() + 600 * kMillisecond;
  int32_t id = 0;
  while (net::EventLoop::Now() < end) {
    busy.Send(CallBytes(id).substr(20) + CallBytes(id + 1).substr(0, 20));
    ++id;
    ASSERT_TRUE(Until([&] { return handler_.calls.size() == static_cast<size_t>(id); }));
    server_->Reply(handler_.calls.back().handle, std::nullopt, "");
  }
  EXPECT_EQ(server_->stats().stalled, 0u);
}

TEST_F(IpcServerTest, WhoHoldsMostUnfinishedInputGoes) {
  IpcServer::Options options;
  options.max_total_input_bytes = 256 << 10;
  Start(options);
  const std::string begun = SetupBytes() + std::string("\0\x40\0\0", 4);
  std::vector<std::unique_ptr<RawClient>> hoarders;
  for (int i = 0; i < 5; ++i) {
    hoarders.push_back(std::make_unique<RawClient>(port()));
    hoarders.back()->Send(begun + std::string(50 << 10, 'x'));
  }
  ASSERT_TRUE(Until([&] { return server_->stats().input_bytes > 5 * (50 << 10); }));
  // A good call in two pieces. With the first piece, the total is too large.
  const std::string call = CallBytes(7, std::string(40 << 10, 'y'));
  RawClient honest(port());
  honest.Send(SetupBytes() + call.substr(0, 30 << 10));
  ASSERT_TRUE(Until([&] { return server_->stats().hoarders_closed == 1; }));
  honest.Send(call.substr(30 << 10));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 1; }));
  EXPECT_EQ(handler_.calls[0].call_id, 7);
}

TEST_F(IpcServerTest, WhoHasMostAnswersToTakeGoes) {
  IpcServer::Options options;
  options.max_output_bytes = 64 << 20;
  options.max_total_output_bytes = 45 << 20;
  Start(options);
  const std::string large(40 << 20, 'a'), small(4 << 20, 'b'), last(16 << 20, 'c');
  RawClient hoarder(port()), other(port()), newcomer(port());
  const auto ask = [&](RawClient& client, const std::string& answer) {
    client.Send(SetupBytes() + CallBytes(0));
    const size_t before = handler_.calls.size();
    ASSERT_TRUE(Until([&] { return handler_.calls.size() == before + 1; }));
    server_->Reply(handler_.calls.back().handle, std::nullopt, answer);
  };
  ask(hoarder, large);
  ask(other, small);
  EXPECT_EQ(server_->stats().hoarders_closed, 0u);
  // Meanwhile the kernel has taken some bytes, but not enough for this answer to fit.
  ask(newcomer, last);
  EXPECT_EQ(server_->stats().hoarders_closed, 1u);
  ASSERT_TRUE(Until([&] {
    newcomer.Receive();
    other.Receive();
    return newcomer.responses.size() == 1 && other.responses.size() == 1;
  }));
  hoarder.Receive();
  EXPECT_TRUE(hoarder.responses.empty());
}

// The answer to a broken request exceeds the total limit by one byte. The client that sent the
// request holds the most.
TEST_F(IpcServerTest, WhoGoesForTheAnswerToItsNonsenseIsNotCountedAnyMore) {
  IpcServer::Options options;
  options.max_output_bytes = 64 << 20;
  options.max_total_output_bytes = 32 << 20;
  Start(options);
  RawClient hoarder(port()), other(port());
  other.Send(SetupBytes());
  std::string calls = SetupBytes();
  for (int32_t id = 0; id < 300; ++id) calls += CallBytes(id);
  const std::string nonsense = std::string("\0\0\0\x10", 4) + std::string(16, '\xff');
  hoarder.Send(calls + nonsense.substr(0, 10));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 300; }));
  const auto left = [&] { return options.max_total_output_bytes - server_->stats().output_bytes; };
  size_t answered = 0;
  const auto answer = [&](size_t bytes) {
    server_->Reply(handler_.calls[answered++].handle, std::nullopt, std::string(bytes, 'a'));
  };
  answer(30 << 20);
  for (int turn = 0; turn < 50; ++turn) loop_->RunOnce(kMillisecond);
  // Now the kernel takes no more. Fill up almost to the limit.
  while (left() > 8192) answer(left() - 4096);
  const size_t before = left();
  answer(0);
  const size_t smallest = before - left();
  while (left() >= smallest) answer(0);
  ASSERT_EQ(server_->stats().hoarders_closed, 0u);
  ASSERT_EQ(server_->stats().input_bytes, 10u);
  hoarder.Send(nonsense.substr(10));
  ASSERT_TRUE(Until([&] { return server_->stats().hoarders_closed == 1; }));
  EXPECT_EQ(server_->stats().input_bytes, 0u);
  EXPECT_EQ(server_->stats().connections, 1u);
  other.Send(CallBytes(7));
  EXPECT_TRUE(Until([&] { return handler_.calls.size() == 301; }));
}

TEST_F(IpcServerTest, ConnectionsAreBounded) {
  IpcServer::Options options;
  options.max_connections = 3;
  options.crowded_setup_timeout = options.setup_timeout;
  Start(options);
  std::vector<std::unique_ptr<RawClient>> clients;
  clients.reserve(5);
  for (int i = 0; i < 5; ++i) clients.push_back(std::make_unique<RawClient>(port()));
  ASSERT_TRUE(Until([&] { return server_->stats().refused == 2; }));
  EXPECT_EQ(server_->stats().connections, 3u);
  for (size_t i = 3; i < clients.size(); ++i) {
    RawClient& client = *clients[i];
    ASSERT_TRUE(Until([&] {
      client.Receive();
      return client.closed;
    }));
    ASSERT_EQ(client.responses.size(), 1u);
    EXPECT_TRUE(client.responses[0].fatal);
    EXPECT_EQ(client.responses[0].error->exception_class,
              "org.apache.hadoop.ipc.RetriableException");
    EXPECT_EQ(client.responses[0].error->message,
              "This master has 3 client connections open, which is its limit. Try again.");
  }
}

TEST_F(IpcServerTest, OneAddressCannotHoldAllConnections) {
  Start({.max_connections = 4, .crowded_setup_timeout = 20 * kSecond});
  std::vector<RawClient> greedy, others;
  for (int i = 0; i < 4; ++i) greedy.emplace_back(port(), "127.0.0.66");
  greedy[0].Send(SetupBytes() + CallBytes(1));
  ASSERT_TRUE(Until([&] { return server_->stats().accepted == 4 && handler_.calls.size() == 1; }));
  for (int i = 0; i < 3; ++i) others.emplace_back(port(), "127.0.0.2");
  // Two each. The third one of the others is refused, and so is one more of the greedy address.
  greedy.emplace_back(port(), "127.0.0.66");
  ASSERT_TRUE(Until([&] { return server_->stats().accepted + server_->stats().refused == 8; }));
  EXPECT_EQ(server_->stats().refused, 2u);
  EXPECT_EQ(server_->stats().connections, 4u);
  // The oldest connection stays, because it waits for an answer.
  server_->Reply(handler_.calls[0].handle, std::nullopt, "");
  EXPECT_TRUE(Until([&] {
    for (RawClient& client : greedy) client.Receive();
    return greedy[0].responses.size() == 1 && greedy[1].closed && greedy[2].closed;
  }));
}

TEST_F(IpcServerTest, NeitherOneUserNorSilentPeersCanHoldAllConnectionsOfAnAddress) {
  Start({.max_connections = 4, .crowded_setup_timeout = 0});
  std::vector<RawClient> clients;
  for (size_t i = 1; i <= 4; ++i) {
    clients.emplace_back(port()).Send(SetupBytes() + CallBytes(1));
    ASSERT_TRUE(Until([&] {
      clients.back().Receive();
      return handler_.calls.size() == i || clients.back().closed;
    }));
  }
  ASSERT_EQ(clients.back().responses.size(), 1u);
  EXPECT_EQ(clients.back().responses[0].error->message,
            "User alice has 3 connections open, which is the limit for one user.");
  RawClient silent(port()), bob(port());
  bob.Send(SetupBytes("bob") + CallBytes(1));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 4; }));
  EXPECT_EQ(handler_.calls.back().user, "bob");
}

TEST_F(IpcServerTest, AUserGetsOneTurnInAnIterationHoweverManyConnectionsHeHas) {
  Start({.user_bytes_per_turn = 1024});
  std::string twenty = SetupBytes();
  for (int i = 0; i < 20; ++i) twenty += CallBytes(i);
  std::vector<RawClient> clients;
  for (int i = 0; i < 10; ++i) clients.emplace_back(port()).Send(twenty);
  clients.emplace_back(port()).Send(SetupBytes("bob") + CallBytes(1));
  ASSERT_TRUE(Until([&] { return handler_.calls.size() == 201; }));
  const auto bob = std::ranges::find(handler_.calls, "bob", &Handler::Kept::user);
  EXPECT_LT(bob - handler_.calls.begin(), 20);
}

TEST_F(IpcServerTest, CallsOfOneAddressAreBoundedAndAllAreServed) {
  Start({.max_calls_per_address = 4});
  std::string ten = SetupBytes();
  for (int i = 0; i < 10; ++i) ten += CallBytes(i);
  RawClient first(port(), "127.0.0.66"), second(port(), "127.0.0.66"), other(port(), "127.0.0.2");
  for (RawClient* client : {&first, &second, &other}) {
    const uint64_t before = server_->stats().read_pauses;
    client->Send(ten);
    ASSERT_TRUE(Until([&] { return server_->stats().read_pauses > before; }));
  }
  EXPECT_EQ(handler_.calls.size(), 4u + 1u + 4u);
  size_t answered = 0;
  EXPECT_TRUE(Until([&] {
    while (answered < handler_.calls.size()) {
      server_->Reply(handler_.calls[answered++].handle, std::nullopt, "");
    }
    return answered == 30;
  }));
}

TEST_F(IpcServerTest, CallsOfOneUserAreBoundedAlsoIfHisConnectionsClose) {
  Start({.max_load_per_user = 32 << 10});  // two small calls
  {
    RawClient pipelining(port());
    pipelining.Send(SetupBytes() + CallBytes(0) + CallBytes(1) + CallBytes(2));
    ASSERT_TRUE(Until([&] { return server_->stats().read_pauses > 0; }));
    EXPECT_EQ(handler_.calls.size(), 2u);
  }
  for (uint64_t i = 1; i <= 20; ++i) {
    RawClient leaving(port(), Concat("127.0.1.", i).c_str());
    leaving.Send(SetupBytes() + CallBytes(0));
    ASSERT_TRUE(Until([&] { return server_->stats().calls == 2 + i; }));
  }
  EXPECT_EQ(handler_.calls.size(), 8u);
  EXPECT_EQ(server_->stats().replies, 14u);
}

TEST_F(IpcServerTest, GarbageNeverHurts) {
  Start();
  handler_.on_call = [&](const Handler::Kept& call) {
    server_->Reply(call.handle, std::nullopt, "");
  };
  const std::string good = SetupBytes() + CallBytes(0, "\x0a\x01/") + CallBytes(1);
  for (size_t at = 0; at < good.size(); ++at) {
    RawClient client(port());
    std::string bad = good;
    bad[at] = static_cast<char>(bad[at] ^ 0x81);
    client.Send(bad);
    for (int i = 0; i < 2; ++i) loop_->RunOnce(0);
  }
  RawClient fine(port());
  fine.Send(good);
  EXPECT_TRUE(Until([&] {
    fine.Receive();
    return fine.responses.size() == 2;
  }));
}

}  // namespace
}  // namespace jfs::rpc
