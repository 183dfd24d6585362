// Authentications of IpcClient at servers with real sockets. The mechanism is a fake.

#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/hdfs/rpc/ipc_client.h"
#include "net/hdfs/rpc/ipc_server.h"
#include "net/hdfs/rpc/ipc_threads.h"
#include "net/hdfs/rpc/testing/fake_kerberos.h"

namespace jfs::rpc {
namespace {

using testing::HasSubstr;

// Answers each call with the authentication of its client.
class AuthEcho : public CallHandler {
 public:
  AuthEcho(net::EventLoop* loop, const IpcServer::Options& options, size_t threads) {
    if (threads == 0) ports_ = std::make_unique<IpcServer>(loop, this, options);
    if (threads > 0) ports_ = *IpcThreads::Start(loop, this, options, threads);
    EXPECT_TRUE(ports_->Listen({.host = "127.0.0.1", .port = 0}, 0).ok());
  }
  void OnCall(const IncomingCall& call) override {
    if (standby_answers > 0) {
      --standby_answers;
      return ports_->ReplyError(call.handle, std::nullopt,
                                {.exception_class = "org.apache.hadoop.ipc.StandbyException"});
    }
    ports_->Reply(call.handle, std::nullopt, call.auth->text());
  }
  net::HostPort address() const { return {.host = "127.0.0.1", .port = ports_->port(0)}; }

  int standby_answers = 0;

 private:
  std::unique_ptr<IpcPorts> ports_;
};

class AuthThreadsTest : public testing::Test {
 protected:
  static IpcServer::Options Secure() {
    return {.auth_service = std::make_shared<AuthService>(MakeFakeKerberos(security::kPrivacy))};
  }
  // Returns the last of `count` answers.
  std::string Call(std::vector<net::HostPort> addresses, size_t count = 1) {
    IpcClient client({.addresses = std::move(addresses), .sasl = [](const std::string&) {
                        return std::make_unique<security::FakeExchange>(security::kPrivacy,
                                                                        "alice@EMR");
                      }});
    for (size_t i = 0; i < count; ++i) client.Submit(kClientProtocol, "any", "");
    std::vector<IpcClient::Result> results;
    while (results.size() < count) {
      loop_->RunOnce(kMillisecond);
      client.Poll(0, &results);
    }
    const IpcClient::Result& last = results.back();
    return last.error ? last.error->message : last.ok() ? last.response : last.status.ToString();
  }

  const std::unique_ptr<net::EventLoop> loop_ = *net::EventLoop::Create();
};

TEST_F(AuthThreadsTest, TheHandlerLearnsTheAuthInAnyThread) {
  for (const size_t threads : {0, 2}) {
    const AuthEcho server(loop_.get(), Secure(), threads);
    EXPECT_EQ(Call({server.address()}, 2000), "alice@EMR (auth:KERBEROS)");
  }
}

TEST_F(AuthThreadsTest, AFailedAuthIsTriedAtTheOtherMasters) {
  const AuthEcho simple(loop_.get(), {}, 0), secure(loop_.get(), Secure(), 0);
  EXPECT_EQ(Call({simple.address(), secure.address()}), "alice@EMR (auth:KERBEROS)");
  EXPECT_THAT(Call({simple.address(), simple.address()}), HasSubstr("does not offer Kerberos"));
}

TEST_F(AuthThreadsTest, OneMasterThatRefusesAuthDoesNotEndCallsInAnElection) {
  AuthEcho simple(loop_.get(), {}, 0), secure(loop_.get(), Secure(), 0);
  secure.standby_answers = 2;
  EXPECT_EQ(Call({simple.address(), secure.address()}), "alice@EMR (auth:KERBEROS)");
}

TEST_F(AuthThreadsTest, AMasterWithTooManyHandshakesSendsClientsOn) {
  IpcServer::Options crowded = Secure();
  crowded.max_sasl_steps = 0;
  const AuthEcho full(loop_.get(), crowded, 0), free(loop_.get(), Secure(), 0);
  EXPECT_EQ(Call({full.address(), full.address(), free.address()}), "alice@EMR (auth:KERBEROS)");
  IpcClient client({.addresses = {full.address()}, .sasl = [](const std::string&) {
                      return std::make_unique<security::FakeExchange>(security::kPrivacy, "a@EMR");
                    }});
  client.Submit(kClientProtocol, "any", "");
  std::vector<IpcClient::Result> results;
  while (client.failovers() < 3 && results.empty()) {
    loop_->RunOnce(kMillisecond);
    client.Poll(0, &results);
  }
  EXPECT_TRUE(results.empty());
}

}  // namespace
}  // namespace jfs::rpc
