#include "server/webhdfs/request_filter.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace jfs::webhdfs {
namespace {

struct Case {
  std::string name, method, peer;
  decltype(net::HttpRequest::headers) headers;  // Host is "localhost" unless it is here
  std::string refusal;                          // a part of it; empty: none
};

const Case kCases[] = {
    {"ThisMachine", "PUT", "127.0.0.1", {}, ""},
    {"NamedNetwork", "PUT", "10.0.0.7", {}, ""},
    {"Unlisted", "GET", "10.0.1.7", {}, "namespace.webhdfs.hosts"},
    {"UnlistedHostClaimsLoopback",
     "GET",
     "10.0.1.7",
     {{"x-forwarded-for", "127.0.0.1"}},
     "not open"},
    {"ProxyOnThisMachine", "GET", "127.0.0.1", {{"x-forwarded-for", "10.0.1.7"}}, "a proxy"},
    {"OwnName", "GET", "127.0.0.1", {{"host", "Master-1:8104"}}, ""},
    {"Address", "GET", "127.0.0.1", {{"host", "[::1]:8104"}}, ""},
    {"OtherName", "GET", "127.0.0.1", {{"host", "master-1.example.com"}}, "webhdfs.names"},
    {"NameLikeAddress", "GET", "127.0.0.1", {{"host", "127.0.0.1.example.com"}}, "webhdfs.names"},
    {"MoreThanHost", "GET", "127.0.0.1", {{"host", "localhost:1@example.com"}}, "Host header"},
    {"NoHost", "GET", "127.0.0.1", {{"host", ""}}, "Host header"},
    {"OwnPageReads", "GET", "127.0.0.1", {{"sec-fetch-site", "same-origin"}}, ""},
    {"TypedAddress", "GET", "127.0.0.1", {{"sec-fetch-site", "none"}}, ""},
    {"OwnPageChanges", "PUT", "127.0.0.1", {{"sec-fetch-site", "same-origin"}}, "web page"},
    {"FormElsewhere", "POST", "127.0.0.1", {{"origin", "null"}}, "web page"},
    {"PageOnOtherPortReads", "GET", "127.0.0.1", {{"sec-fetch-site", "same-site"}}, "web page"},
};

class RequestFilterTest : public testing::TestWithParam<Case> {};

TEST_P(RequestFilterTest, Decides) {
  const Case& one = GetParam();
  const RequestFilter filter({.hosts = *net::ParseHostList("10.0.0.0/24"), .names = {"master-1"}});
  net::HttpRequest request{.method = one.method,
                           .headers = one.headers,
                           .peer = one.peer,
                           .local = one.peer == "127.0.0.1"};
  request.headers.emplace("host", "localhost");
  const Result<void> result = filter.Check(request);
  ASSERT_EQ(result.ok(), one.refusal.empty());
  if (!result.ok()) {
    EXPECT_THAT(result.failure().message, testing::HasSubstr(one.refusal));
  }
}

INSTANTIATE_TEST_SUITE_P(All, RequestFilterTest, testing::ValuesIn(kCases),
                         [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace jfs::webhdfs
