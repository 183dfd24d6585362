#include "net/hdfs/rpc/ipc_threads.h"

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "gtest/gtest.h"

#include "net/hdfs/rpc/ipc_message.h"
#include "net/hdfs/rpc/testing/raw_client.h"

namespace jfs::rpc {
namespace {

class IpcThreadsTest : public testing::Test, public CallHandler {
 protected:
  struct Kept {
    IpcHandle handle;
    uint32_t listener;
    int32_t call_id;
    std::string request, user, address;
  };

  void Start(size_t threads, IpcServer::Options options = {}) {
    ports_ = *IpcThreads::Start(loop_.get(), this, options, threads);
    ASSERT_TRUE(ports_->Listen({.host = "127.0.0.1", .port = 0}, 4).ok());
  }
  void OnCall(const IncomingCall& in) override {
    EXPECT_EQ(std::this_thread::get_id(), thread_);
    calls_.push_back(
        {in.handle, in.listener, in.call.identity.call_id, in.call.request, in.user, in.address});
  }
  bool Until(const std::function<bool()>& done) {
    const Micros end = net::EventLoop::Now() + 60 * kSecond;
    while (!done() && net::EventLoop::Now() < end) loop_->RunOnce(kMillisecond);
    return done();
  }
  bool UntilAnswered(RawClient& client, size_t answers) {
    return Until([&] {
      client.Receive();
      return client.responses.size() == answers;
    });
  }

  const std::thread::id thread_ = std::this_thread::get_id();
  std::unique_ptr<net::EventLoop> loop_ = *net::EventLoop::Create();
  std::vector<Kept> calls_;
  std::unique_ptr<IpcThreads> ports_;
};

TEST_F(IpcThreadsTest, EachClientGetsItsOwnAnswers) {
  constexpr size_t kClients = 7, kCalls = 20;
  Start(3);
  std::vector<RawClient> clients;
  for (size_t i = 0; i < kClients; ++i) {
    std::string bytes = SetupBytes();
    for (size_t id = 0; id < kCalls; ++id) bytes += CallBytes(int32_t(id), std::to_string(i));
    ASSERT_EQ(clients.emplace_back(ports_->port(4)).Send(bytes), bytes.size());
  }
  ASSERT_TRUE(Until([&] { return calls_.size() == kClients * kCalls; }));
  std::map<std::string, int32_t> next_id;
  for (const Kept& call : calls_) {
    EXPECT_EQ(call.call_id, next_id[call.request]++) << "calls keep their order";
    EXPECT_EQ(call.listener, 4u);
    EXPECT_EQ(call.user, "alice");
    EXPECT_EQ(call.address, "127.0.0.1");
  }
  for (auto call = calls_.rbegin(); call != calls_.rend(); ++call) {
    ports_->Reply(call->handle, 100 + call->call_id, call->request);
  }
  for (size_t i = 0; i < kClients; ++i) {
    ASSERT_TRUE(UntilAnswered(clients[i], kCalls));
    for (const auto& response : clients[i].responses) {
      EXPECT_EQ(response.body, std::to_string(i));
      EXPECT_EQ(response.state_id, 100 + response.call_id);
    }
  }
  EXPECT_TRUE(Until([&] { return ports_->stats().replies == kClients * kCalls; }));
  EXPECT_EQ(ports_->stats().connections, kClients);
}

TEST_F(IpcThreadsTest, ErrorsArriveAndAnAbandonedCallEndsItsConnection) {
  Start(2);
  RawClient client(ports_->port(4));
  client.Send(SetupBytes() + CallBytes(1) + CallBytes(2) + CallBytes(3));
  ASSERT_TRUE(Until([&] { return calls_.size() == 3; }));
  ports_->ReplyError(calls_[0].handle, 9,
                     {.exception_class = "java.io.IOException", .message = "m"});
  ASSERT_TRUE(UntilAnswered(client, 1));
  ASSERT_TRUE(client.responses[0].error.has_value());
  EXPECT_EQ(client.responses[0].error->message, "m");
  ports_->Abandon(calls_[1].handle);
  ports_->Reply(calls_[2].handle, std::nullopt, "to nobody");
  EXPECT_TRUE(Until([&] {
    client.Receive();
    return client.closed;
  }));
  EXPECT_EQ(client.responses.size(), 1u);
}

TEST_F(IpcThreadsTest, TheThreadsShareTheLimitOfConnections) {
  Start(2, {.max_connections = 4});
  std::vector<RawClient> clients;
  for (int i = 0; i < 7; ++i) clients.emplace_back(ports_->port(4));
  EXPECT_TRUE(Until([&] { return ports_->stats().refused == 3; }));
  EXPECT_EQ(ports_->stats().connections, 4u);
}

TEST_F(IpcThreadsTest, ShortConnectionsDoNotFillOneThreadWithTheLongOnes) {
  Start(2, {.max_connections = 6});
  std::vector<RawClient> staying;
  for (uint64_t i = 1; i <= 5; ++i) {
    staying.emplace_back(ports_->port(4));
    RawClient(ports_->port(4)).Close();
    ASSERT_TRUE(Until([&] {
      const IpcStats stats = ports_->stats();
      return stats.accepted == 2 * i && stats.connections == i;
    }));
  }
}

TEST_F(IpcThreadsTest, LastAnswersLeaveWhenItEnds) {
  Start(2);
  RawClient client(ports_->port(4));
  client.Send(SetupBytes() + CallBytes(1));
  ASSERT_TRUE(Until([&] { return calls_.size() == 1; }));
  ports_->Reply(calls_[0].handle, std::nullopt, "last");
  ports_.reset();
  EXPECT_TRUE(UntilAnswered(client, 1));
}

// The handler's loop stands still, and a client sends as much as it can.
class StalledHandlerTest : public IpcThreadsTest {
 protected:
  static constexpr size_t kCallBytes = 1 << 20, kCalls = 100;

  void SetUp() override {
    Start(1, {.max_load_per_user = 2 * kCalls * kCallBytes});
    client_ = std::make_unique<RawClient>(ports_->port(4));
    ASSERT_TRUE(Until([&] { return ports_->stats().connections == 1; }));
    sender_ = std::thread([this] {
      client_->Send(SetupBytes());
      for (size_t id = 0; id < kCalls; ++id) {
        const std::string call = CallBytes(int32_t(id), std::string(kCallBytes, 'x'));
        for (size_t sent = 0; sent < call.size() && !stop_;) {
          sent += client_->Send(std::string_view(call).substr(sent));
          std::this_thread::yield();
        }
      }
    });
    while (ports_->stats().calls * kCallBytes <= IpcThreads::kMostWaitingBytes) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }
  void TearDown() override {
    stop_ = true;
    if (sender_.joinable()) sender_.join();
  }

  std::unique_ptr<RawClient> client_;
  std::atomic<bool> stop_ = false;
  std::thread sender_;
};

TEST_F(StalledHandlerTest, FewCallsWaitAndNoneIsLost) {
  // Time for a thread without a limit to read on. A slow machine makes the test weaker, not wrong.
  std::this_thread::sleep_for(std::chrono::milliseconds(300));
  EXPECT_LE(ports_->stats().calls * kCallBytes, IpcThreads::kMostWaitingBytes + 4 * kCallBytes);
  EXPECT_TRUE(Until([&] { return calls_.size() == kCalls; }));
}

TEST_F(StalledHandlerTest, AThreadThatWaitsCanEnd) {
  ports_.reset();
  loop_->RunOnce(kMillisecond);
  EXPECT_TRUE(calls_.empty());
}

}  // namespace
}  // namespace jfs::rpc
