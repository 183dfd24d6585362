#include "net/http/status_server.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "net/socket.h"
#include "nlohmann/json.hpp"
#include "os/testing/eventually.h"

namespace jfs::net {
namespace {

using testing::HasSubstr;

StatusSnapshot Snapshot() {
  StatusSnapshot out;
  out.title = "emr-header-1:8103, leader";
  out.tables = {{.name = "master", .columns = {"term", "note"}, .rows = {{"7", "<&>"}}},
                {.name = "peers", .columns = {"node", "lag"}, .rows = {{"2", "0"}, {"3", "\xff"}}}};
  out.metrics = {{.name = "jfs_raft_term", .help = "Term", .value = 7},
                 {.name = "jfs_calls_total",
                  .help = "Calls",
                  .type = Metric::Type::kCounter,
                  .labels = {{"method", "mkdirs"}},
                  .value = 3},
                 {.name = "jfs_calls_total",
                  .help = "Calls",
                  .type = Metric::Type::kCounter,
                  .labels = {{"method", "delete"}},
                  .value = 4}};
  out.healthy = true;
  out.health = "serving";
  return out;
}

// A browser, or worse.
class Visitor {
 public:
  explicit Visitor(uint16_t port) {
    const absl::StatusOr<Endpoint> where = ResolveNumeric({.host = "127.0.0.1", .port = port});
    fd_ = os::UniqueFd(socket(AF_INET, SOCK_STREAM, 0));
    EXPECT_EQ(connect(fd_.get(), reinterpret_cast<const sockaddr*>(&where->address), where->size),
              0);
  }
  // False if the other side has closed.
  bool Send(std::string_view bytes) {
    while (!bytes.empty()) {
      const ssize_t sent = send(fd_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (sent <= 0) return false;
      sent_ += static_cast<size_t>(sent);
      bytes.remove_prefix(static_cast<size_t>(sent));
    }
    return true;
  }
  // Sends `bytes` again and again until `total` have gone or the other side has closed.
  size_t Flood(std::string_view bytes, size_t total) {
    while (sent_ < total && Send(bytes)) {
    }
    return sent_;
  }
  // What comes until the other side closes.
  std::string Rest() {
    std::string out;
    char buffer[4096];
    while (true) {
      const ssize_t got = recv(fd_.get(), buffer, sizeof buffer, 0);
      if (got <= 0) return out;
      out.append(buffer, static_cast<size_t>(got));
    }
  }

 private:
  os::UniqueFd fd_;
  size_t sent_ = 0;
};

struct Answer {
  int status = 0;
  std::string headers, body;
};

Answer Ask(uint16_t port, std::string_view method, std::string_view path) {
  Visitor visitor(port);
  visitor.Send(std::string(method) + " " + std::string(path) + " HTTP/1.1\r\nHost: master\r\n\r\n");
  const std::string all = visitor.Rest();
  Answer out;
  const size_t end = all.find("\r\n\r\n");
  if (!all.starts_with("HTTP/1.1 ") || end == std::string::npos) return out;
  out.status = std::stoi(all.substr(9, 3));
  out.headers = all.substr(0, end);
  out.body = all.substr(end + 4);
  return out;
}
Answer Get(uint16_t port, std::string_view path) { return Ask(port, "GET", path); }

TEST(StatusRender, HtmlIsEscaped) {
  const std::string html = RenderHtml(Snapshot());
  EXPECT_THAT(html, HasSubstr("<th>note</th><td>&lt;&amp;&gt;</td>"));
  EXPECT_THAT(html, HasSubstr("<h2>Peers</h2>"));
}

TEST(StatusRender, WarningsComeBeforeOtherTables) {
  StatusSnapshot snapshot = Snapshot();
  snapshot.tables.push_back({.name = "security", .columns = {"warning"}, .rows = {{"<open>"}}});
  const std::string html = RenderHtml(snapshot);
  EXPECT_LT(html.find("<li>&lt;open&gt;</li>"), html.find("<h2>Master</h2>"));
}

TEST(StatusRender, JsonIsValidWhateverTheBytes) {
  const auto json = nlohmann::json::parse(RenderJson(Snapshot()));
  EXPECT_EQ(json["master"]["term"], "7");
  EXPECT_EQ(json["peers"].size(), 2u);
  EXPECT_EQ(json["healthy"], true);
}

TEST(StatusRender, MetricsOfOneNameStandTogether) {
  const std::string text = RenderMetrics(Snapshot());
  EXPECT_THAT(text, HasSubstr("# TYPE jfs_raft_term gauge\njfs_raft_term 7\n"));
  EXPECT_THAT(text,
              HasSubstr("# TYPE jfs_calls_total counter\njfs_calls_total{method=\"mkdirs\"} 3\n"
                        "jfs_calls_total{method=\"delete\"} 4\n"));
}

TEST(StatusServer, ServesTheNewestSnapshot) {
  StatusServer server;
  ASSERT_TRUE(server.Start({.host = "127.0.0.1", .port = 0}).ok());
  EXPECT_EQ(Get(server.port(), "/health").status, 503);
  EXPECT_EQ(Get(server.port(), "/livez").status, 200) << "a master that starts is alive";

  server.Publish(std::make_shared<StatusSnapshot>(Snapshot()));
  EXPECT_EQ(Get(server.port(), "/health").status, 200);
  EXPECT_THAT(Get(server.port(), "/status").body, HasSubstr("emr-header-1:8103, leader"));
  EXPECT_EQ(nlohmann::json::parse(Get(server.port(), "/status?format=json").body)["health"],
            "serving");
  EXPECT_THAT(Get(server.port(), "/metrics").body, HasSubstr("jfs_raft_term 7"));
  EXPECT_EQ(Get(server.port(), "/nothing").status, 404);
  EXPECT_THAT(Get(server.port(), "/").headers, HasSubstr("Location: /status"));

  StatusSnapshot ill = Snapshot();
  ill.healthy = false;
  ill.health = "no leader";
  server.Publish(std::make_shared<StatusSnapshot>(ill));
  const Answer late = Get(server.port(), "/health");
  EXPECT_EQ(late.status, 503);
  EXPECT_EQ(late.body, "no leader\n");
  EXPECT_EQ(Get(server.port(), "/livez").status, 200);
}

// What the sockets' buffers may take before the sender learns that nobody reads.
constexpr size_t kBuffered = 16 << 20;

class StatusServerUnderAttack : public testing::Test {
 protected:
  void Start(const StatusServer::Options& options) {
    server_ = std::make_unique<StatusServer>(options);
    ASSERT_TRUE(server_->Start({.host = "127.0.0.1", .port = 0}).ok());
    server_->Publish(std::make_shared<StatusSnapshot>(Snapshot()));
  }
  uint16_t port() { return server_->port(); }
  std::unique_ptr<StatusServer> server_;
};

TEST_F(StatusServerUnderAttack, OnlyGetAndHeadAreAnswered) {
  Start({});
  for (const char* method : {"POST", "PUT", "DELETE", "OPTIONS", "TRACE", "NONSENSE"}) {
    SCOPED_TRACE(method);
    const Answer refused = Ask(port(), method, "/status");
    EXPECT_EQ(refused.status, 405);
    EXPECT_THAT(refused.headers, HasSubstr("Connection: close"));
  }
  const Answer head = Ask(port(), "HEAD", "/health");
  EXPECT_EQ(head.status, 200);
  EXPECT_THAT(head.headers, HasSubstr("Content-Length: 8"));
  EXPECT_EQ(head.body, "");
}

TEST_F(StatusServerUnderAttack, BodiesAreNotRead) {
  Start({});
  const std::string chunk = "10000\r\n" + std::string(0x10000, 'x') + "\r\n";
  for (const char* method : {"POST", "GET"}) {
    SCOPED_TRACE(method);
    Visitor visitor(port());
    visitor.Send(std::string(method) +
                 " /status HTTP/1.1\r\nHost: m\r\nTransfer-Encoding: chunked\r\n\r\n");
    EXPECT_LT(visitor.Flood(chunk, 64 << 20), kBuffered);
    EXPECT_EQ(Get(port(), "/health").status, 200);
  }
}

TEST_F(StatusServerUnderAttack, HeadersAreBounded) {
  Start({});
  Visitor visitor(port());
  visitor.Send("GET /status HTTP/1.1\r\nHost: m\r\n");
  std::string headers;
  for (int i = 0; i < 5000; ++i) headers += "X-" + std::to_string(i) + ": y\r\n";
  EXPECT_LT(visitor.Flood(headers, 64 << 20), kBuffered);
  EXPECT_EQ(Get(port(), "/health").status, 200);

  Visitor small(port());
  small.Send("GET /status HTTP/1.1\r\nHost: m\r\nX: " + std::string(20'000, 'y') + "\r\n\r\n");
  EXPECT_THAT(small.Rest(), testing::Not(HasSubstr("HTTP/1.1 200")));
}

TEST_F(StatusServerUnderAttack, IdleConnectionsKeepNobodyOut) {
  // No deadline comes to help.
  Start({.max_connections = 8, .max_connections_per_address = 8, .deadline = 3600 * kSecond});
  std::vector<std::unique_ptr<Visitor>> idle;
  idle.reserve(100);
  for (int i = 0; i < 100; ++i) idle.push_back(std::make_unique<Visitor>(port()));
  EXPECT_EQ(Get(port(), "/health").status, 200);
  // The oldest were sent away to make room.
  for (int i = 0; i < 92; ++i) EXPECT_EQ(idle[static_cast<size_t>(i)]->Rest(), "");
  idle.back()->Send("GET /health HTTP/1.1\r\nHost: m\r\n\r\n");
  EXPECT_THAT(idle.back()->Rest(), HasSubstr("HTTP/1.1 200"));
}

TEST_F(StatusServerUnderAttack, OneAddressIsBoundedBeforeAll) {
  Start({.max_connections = 100, .max_connections_per_address = 2, .deadline = 3600 * kSecond});
  Visitor first(port()), second(port()), third(port());
  EXPECT_EQ(first.Rest(), "");
  second.Send("GET /health HTTP/1.1\r\nHost: m\r\n\r\n");
  EXPECT_THAT(second.Rest(), HasSubstr("HTTP/1.1 200"));
}

TEST_F(StatusServerUnderAttack, DrippingIsClosedAtTheDeadline) {
  Start({.deadline = 2 * kSecond});
  Visitor one(port()), two(port());
  bool one_open = true, two_open = true;
  // Twenty seconds of dripping at most; far longer than the deadline.
  for (int i = 0; i < 4000 && (one_open || two_open); ++i) {
    one_open = one_open && one.Send(i == 0 ? "GET /" : "s");
    two_open = two_open && two.Send(i == 0 ? "GET / HTTP/1.1\r\nX: " : "s");
    if (i < 3) {
      EXPECT_EQ(Get(port(), "/health").status, 200);
    }
    poll(nullptr, 0, 5);  // a drip
  }
  EXPECT_FALSE(one_open);
  EXPECT_FALSE(two_open);
}

StatusServer::Options RouteToWork(std::function<void(HttpExchange*)> run) {
  return {.route = [run](const HttpRequest& request, const StatusSnapshot*) -> HttpRoute {
    if (request.path() != "/work") return {};
    return HttpWork{.run = run, .owner = request.target};
  }};
}

class StatusServerUnderLoad : public StatusServerUnderAttack {
 protected:
  void Start(size_t max_work, Duration deadline = 3600 * kSecond) {
    StatusServer::Options options = RouteToWork([begun = begun_](HttpExchange* exchange) {
      ++*begun;
      exchange->Answer({.body = std::string(exchange->ReadBody().value_or("left"))});
    });
    options.max_work = max_work;
    options.max_connections = options.max_connections_per_address = 30;
    options.deadline = deadline;
    options.overload_grace = overload_grace_;
    StatusServerUnderAttack::Start(options);
  }
  // Its worker answers when a byte of the body has come.
  std::unique_ptr<Visitor> Put(const std::string& owner, int bytes = 1) {
    auto visitor = std::make_unique<Visitor>(port());
    visitor->Send("PUT /work?" + owner +
                  " HTTP/1.1\r\nHost: m\r\nContent-Length: " + std::to_string(bytes) + "\r\n\r\n");
    return visitor;
  }
  static std::string Finish(Visitor& visitor) {
    visitor.Send("x");
    return visitor.Rest();
  }
  bool Begin(int count) {
    return Eventually([&] { return *begun_ == count; });
  }

  Duration overload_grace_ = 3600 * kSecond;
  const std::shared_ptr<std::atomic<int>> begun_ = std::make_shared<std::atomic<int>>();
};

TEST_F(StatusServerUnderLoad, RequestsWaitAndNoneFails) {
  Start(1);
  // More than the server accepts.
  std::vector<std::unique_ptr<Visitor>> all(200);
  for (auto& visitor : all) {
    visitor = Put("a");
    ASSERT_TRUE(Begin(1));
  }
  for (auto& visitor : all) visitor->Send("x");
  for (auto& visitor : all) EXPECT_THAT(visitor->Rest(), testing::EndsWith("\r\n\r\nx"));
}

TEST_F(StatusServerUnderLoad, OneOwnerLeavesRoomForOthers) {
  Start(8);
  std::vector<std::unique_ptr<Visitor>> all(12);
  for (auto& visitor : all) visitor = Put("greedy");
  ASSERT_TRUE(Begin(7));
  EXPECT_THAT(Finish(*Put("modest")), HasSubstr("200 OK"));
  EXPECT_EQ(Get(port(), "/health").status, 200);
  EXPECT_EQ(*begun_, 8);
}

TEST_F(StatusServerUnderLoad, OneOwnerCannotKeepThePortFull) {
  overload_grace_ = 100 * kMillisecond;
  Start(8);
  std::vector<std::unique_ptr<Visitor>> all(300);  // more than the server accepts
  for (auto& visitor : all) {
    visitor = Put("greedy");
    if (&visitor == &all.front()) {
      ASSERT_TRUE(Begin(1));
    }
  }
  EXPECT_EQ(Get(port(), "/health").status, 200);
  EXPECT_THAT(Finish(*Put("modest")), HasSubstr("200 OK"));
  EXPECT_THAT(Finish(*all.front()), HasSubstr("200 OK"));
  EXPECT_EQ(all.back()->Rest(), "") << "nothing that could be taken for a file";
}

TEST_F(StatusServerUnderLoad, ARequestWhoseClientHasLeftNeverRuns) {
  Start(1);
  const auto first = Put("a");
  ASSERT_TRUE(Begin(1));
  Put("gone");
  EXPECT_EQ(Get(port(), "/health").status, 200);
  Finish(*first);
  EXPECT_THAT(Finish(*Put("b")), HasSubstr("200 OK"));
  EXPECT_EQ(*begun_, 2);
}

TEST_F(StatusServerUnderLoad, AnAnsweredRequestCannotStayByDrippingItsBody) {
  Start(1, /*deadline=*/2 * kSecond);
  const auto dripping = Put("a", 1'000'000);
  EXPECT_TRUE(Eventually([&] { return !dripping->Send("x"); }));
  EXPECT_THAT(Finish(*Put("b")), HasSubstr("200 OK"));
}

TEST_F(StatusServerUnderAttack, AStreamedResponseHoldsNoSlotForAMissingBody) {
  const auto begun = std::make_shared<std::atomic<int>>();
  StatusServer::Options options = RouteToWork([begun](HttpExchange* exchange) {
    exchange->AnswerAndBreak({.status = ++*begun == 1 ? 403u : 200u, .body = "text"});
  });
  options.max_work = 1;
  Start(options);
  std::vector<std::unique_ptr<Visitor>> all(3);
  for (auto& visitor : all) {
    visitor = std::make_unique<Visitor>(port());
    visitor->Send("GET /work HTTP/1.1\r\nHost: m\r\nContent-Length: 9\r\n\r\n");
  }
  EXPECT_TRUE(Eventually([&] { return *begun == 3; }));
}

TEST_F(StatusServerUnderAttack, AStreamedErrorEndsAnUpload) {
  Start(RouteToWork(
      [](HttpExchange* exchange) { exchange->AnswerAndBreak({.status = 403, .body = "text"}); }));
  Visitor visitor(port());
  visitor.Send("PUT /work HTTP/1.1\r\nHost: m\r\nContent-Length: 9000000000\r\n\r\n");
  ASSERT_LT(visitor.Flood(std::string(100'000, 'x'), 2 * kBuffered), 2 * kBuffered);
  const std::string response = visitor.Rest();
  EXPECT_THAT(response, testing::EndsWith("text"));
  EXPECT_THAT(response, HasSubstr("Content-Length: 5")) << "it must not look complete";
}

TEST_F(StatusServerUnderAttack, AStreamedErrorBreaksOffWithoutChunks) {
  Start(RouteToWork(
      [](HttpExchange* exchange) { exchange->AnswerAndBreak({.status = 403, .body = "text"}); }));
  Visitor visitor(port());
  visitor.Send("GET /work HTTP/1.0\r\n\r\n");
  EXPECT_THAT(visitor.Rest(), HasSubstr("Content-Length: 5"));
}

TEST_F(StatusServerUnderAttack, ARepeatedLengthIsRefused) {
  Start(RouteToWork([](HttpExchange* exchange) { exchange->Answer({}); }));
  Visitor visitor(port());
  visitor.Send("PUT /work HTTP/1.1\r\nHost: m\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n");
  EXPECT_THAT(visitor.Rest(), HasSubstr("400 Bad Request"));
}

TEST_F(StatusServerUnderAttack, WorkerIsHeldBackUntilItsSilentClientIsClosed) {
  const auto sent = std::make_shared<std::promise<size_t>>();
  StatusServer::Options options = RouteToWork([sent](HttpExchange* exchange) {
    exchange->BeginAnswer({}, std::nullopt);
    const std::string piece(100'000, 'x');
    size_t bytes = 0;
    while (bytes < kBuffered && exchange->Send(piece)) bytes += piece.size();
    sent->set_value(bytes);
  });
  options.work_timeout = 100 * kMillisecond;
  Start(options);
  Visitor silent(port());
  silent.Send("GET /work HTTP/1.1\r\nHost: m\r\n\r\n");
  EXPECT_LT(sent->get_future().get(), kBuffered);
}

TEST_F(StatusServerUnderAttack, AnswerThatFailsHalfWayHasNoEnd) {
  Start(RouteToWork([](HttpExchange* exchange) {
    exchange->BeginAnswer({}, std::nullopt);
    exchange->Send("half");
  }));
  EXPECT_EQ(Get(port(), "/work").body, "4\r\nhalf\r\n");
}

TEST_F(StatusServerUnderAttack, StopsWhileAWorkerIsBlocked) {
  const auto begun = std::make_shared<std::promise<void>>();
  const auto whole = std::make_shared<std::promise<bool>>();
  std::promise<void> go_on;
  Start(RouteToWork([begun, whole, may = go_on.get_future().share()](HttpExchange* exchange) {
    begun->set_value();
    may.wait();
    whole->set_value(exchange->ReadBody().has_value());
    exchange->Answer({});
  }));
  Visitor visitor(port());
  visitor.Send("PUT /work HTTP/1.1\r\nHost: m\r\nContent-Length: 1\r\n\r\n");
  begun->get_future().wait();
  server_.reset();
  go_on.set_value();
  EXPECT_FALSE(whole->get_future().get());
}

TEST(StatusServer, PortInUseIsAnError) {
  StatusServer first, second;
  ASSERT_TRUE(first.Start({.host = "127.0.0.1", .port = 0}).ok());
  const absl::Status taken = second.Start({.host = "127.0.0.1", .port = first.port()});
  ASSERT_FALSE(taken.ok());
  EXPECT_THAT(std::string(taken.message()), HasSubstr(std::to_string(first.port())));
}

TEST(StatusServer, StopsWithoutHavingStarted) {
  StatusServer server;
  server.Stop();
}

}  // namespace
}  // namespace jfs::net
