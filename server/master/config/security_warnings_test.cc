#include "server/master/config/security_warnings.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"

namespace jfs::master {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

absl::StatusOr<Config> ReadWith(const std::string& lines) {
  const std::string text =
      "namespace.backend.type=raft\nnamespace.meta-dir=/d\n"
      "namespace.backend.raft.initial-conf=one:8103,two:8103,10.0.0.3:8103\n" +
      lines;
  return Interpret(*daemon::ParseFile("f", text, kNamespaced.keys), "one");
}

std::vector<std::string> DescribeWith(const std::string& lines) {
  return ListSecurityWarnings(*ReadWith(lines), nullptr);
}

TEST(SecurityWarnings, EachSentenceEndsWithItsKey) {
  EXPECT_THAT(DescribeWith(""), ElementsAre(HasSubstr("8101 can act as any ordinary user"),
                                            HasSubstr("namespace.superuser.elsewhere=refused"),
                                            HasSubstr("namespace.data-server.hosts"),
                                            HasSubstr("namespace.peer.secret-file"),
                                            HasSubstr("namespace.http.bind-host")));
  EXPECT_THAT(DescribeWith("namespace.superuser.elsewhere=refused\n"
                           "namespace.data-server.hosts=10.0.1.0/24\n"
                           "namespace.peer.secret-file=/k\nnamespace.http.bind-host=127.0.0.1\n"),
              ElementsAre(HasSubstr("8101 can act as any ordinary user")));
}

TEST(SecurityWarnings, WebHdfsIsOpenOnlyIfHostsAreNamed) {
  EXPECT_THAT(DescribeWith("namespace.webhdfs.hosts=*\ndfs.webhdfs.enabled=true\n").back(),
              HasSubstr("8104 can read and change files"));
  EXPECT_EQ(DescribeWith("namespace.webhdfs.hosts=*\n"), DescribeWith(""));
}

TEST(SecurityWarnings, LoopbackIsNotOpen) {
  const std::string loopback = "namespace.bind-host=127.0.0.1\n";
  EXPECT_THAT(DescribeWith(loopback), IsEmpty());
  EXPECT_THAT(DescribeWith(loopback + "namespace.rpc.bind-host=::\nnamespace.superuser.hosts=*\n"),
              ElementsAre(HasSubstr("and as a superuser")));
  EXPECT_THAT(DescribeWith(loopback + "namespace.peer.bind-host=10.0.0.1\n"
                                      "namespace.peer.secret-file=/k\nnamespace.peer.tls=accept\n"),
              ElementsAre(HasSubstr("namespace.peer.tls=only")));
  const std::string mirror = loopback +
                             "namespace.backend.raft.async.ots.enabled=true\n"
                             "namespace.ots.instance=emr\nnamespace.ots.accessKey=k\n"
                             "namespace.ots.accessSecret=s\nnamespace.ots.endpoint=";
  EXPECT_THAT(DescribeWith(mirror + "http://127.0.0.1:8187"), IsEmpty());
  EXPECT_THAT(DescribeWith(mirror + "https://far"), IsEmpty());
  EXPECT_THAT(DescribeWith(mirror + "http://far"), ElementsAre(HasSubstr("Tablestore")));
}

TEST(SecurityConfig, TrustsThisMachineAndTheMasters) {
  const SecurityConfig security = ReadWith("")->security;
  for (const net::HostList& list : {security.callers.superuser_hosts, security.peer_hosts}) {
    EXPECT_TRUE(list.local);
    EXPECT_FALSE(list.everybody);
    EXPECT_EQ(list.masters, security.masters);
  }
  EXPECT_THAT(security.masters->hosts(), testing::IsSupersetOf({"one", "two"}));
}

TEST(SecurityConfig, ErrorsNameTheKey) {
  const auto error = [](const char* lines) { return MessageOf(ReadWith(lines).status()); };
  EXPECT_THAT(error("namespace.peer.hosts=10.0.1"),
              HasSubstr("f:4: namespace.peer.hosts: '10.0.1'"));
  EXPECT_THAT(error("namespace.peer.tls=accept"), HasSubstr("accept needs a key"));
  EXPECT_THAT(error("namespace.peer.certificate-file=/c"), HasSubstr("key-file: is needed"));
  EXPECT_THAT(error("namespace.peer.ca-file=/c\nnamespace.peer.secret-file=/k"),
              HasSubstr("choose one"));
}

}  // namespace
}  // namespace jfs::master
