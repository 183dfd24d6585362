#include "server/daemon/resolve.h"

#include <map>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "server/daemon/config_reader.h"
#include "server/daemon/server_keys.h"

namespace jfs::daemon {
namespace {

using Values = std::map<std::string, std::string>;

constexpr char kOneFile[] =
    "name=prod\nmasters=m1,[::1],m3:9000\nstore.uri=s3://lake\nstore.profile=p\ndir=/d\n";

Values ResolveOneFile(const KeyTable& keys, const std::string& more,
                      std::vector<const char*> environment = {}) {
  environment.push_back(nullptr);
  const Settings settings = Resolve(ParseFile("f", kOneFile + more, keys).value(),
                                    ReadEnvironment(environment.data(), keys), keys)
                                .value();
  Values values;
  for (const auto& [key, setting] : settings) values[key] = ConfigReader(settings, keys).Text(key);
  return values;
}

TEST(ResolveTest, BothServersReadOneFile) {
  const std::string own = "dfs.blocksize=1m\nstorage.gc.interval-seconds=1m\n";
  EXPECT_EQ(ResolveOneFile(kDataServerKeys, own),
            (Values{{"jfs.namespaces", "prod"},
                    {"jfs.namespaces.prod.oss.profile", "p"},
                    {"jfs.namespaces.prod.oss.uri", "s3://lake"},
                    {"storage.gc.interval-seconds", "60"},
                    {"storage.namespace.rpc.address", "m1:8101,[::1]:8101,m3:9000"},
                    {"storage.temp-data-dirs", "/d/data"}}));
  EXPECT_THAT(ResolveOneFile(kMasterKeys, own),
              testing::IsSupersetOf(
                  Values{{"dfs.blocksize", "1048576"},
                         {"namespace.backend.raft.initial-conf", "m1:8103,[::1]:8103,m3:9002"},
                         {"namespace.meta-dir", "/d/master"},
                         {"namespace.mirror.uri", "s3://lake"}}));
}

TEST(ResolveTest, AnotherMirrorGetsNothingOfTheStore) {
  for (const char* const line : {"namespace.mirror.uri=s3://other", "namespace.mirror.uri=",
                                 "namespace.backend.raft.async.ots.enabled=true"}) {
    EXPECT_FALSE(ResolveOneFile(kMasterKeys, line).contains("namespace.mirror.profile")) << line;
  }
}

TEST(ResolveTest, OtherLinesDoNotSilentlyUndoTheFive) {
  EXPECT_EQ(ResolveOneFile(kDataServerKeys, "storage.data-dirs=/ssd")["storage.temp-data-dirs"],
            "/d/data");
  EXPECT_TRUE(
      ResolveOneFile(kMasterKeys, "namespace.ots.instance=i").contains("namespace.mirror.uri"));
  EXPECT_EQ(ResolveOneFile(kMasterKeys, "", {"NAMERAFT_MASTERS="}),
            ResolveOneFile(kMasterKeys, ""));
}

TEST(ResolveTest, TheEnvironmentOverridesTheFile) {
  EXPECT_THAT(ResolveOneFile(kMasterKeys, "",
                             {"NAMERAFT_DIR=/e", "NAMERAFT_NAMESPACE_OTS_ACCESSKEY=a=b",
                              "NAMERAFT_SERVICE_PORT=1", "NAMERAFT_SECURITY_CLIENT_PROTOCOL_ACL=u",
                              "NAMERAFT_HADOOP_PROXYUSER_A__B___C_HOSTS=h"}),
              testing::IsSupersetOf(Values{{"namespace.meta-dir", "/e/master"},
                                           {"namespace.ots.accessKey", "a=b"},
                                           {"security.client.protocol.acl", "u"},
                                           {"hadoop.proxyuser.a-b_c.hosts", "h"}}));
}

TEST(ResolveTest, ErrorsNameWhatTheOperatorHasWritten) {
  const Settings settings = Resolve({{"store.uri", {"x", "f:1"}}}, {}, kMasterKeys).value();
  EXPECT_EQ(MessageOf(ConfigReader(settings, kMasterKeys).Error("namespace.mirror.uri", "no")),
            "f:1: store.uri: no");
  for (const char* const list : {"", "a,,b", "a:65535", "a:8103:0"}) {
    EXPECT_FALSE(Resolve({{"masters", {list, "f:1"}}}, {}, kMasterKeys).ok()) << list;
  }
  EXPECT_THAT(MessageOf(ParseFile("f", "dfs.blocksiz=1", kDataServerKeys).status()),
              testing::HasSubstr("did you mean dfs.blocksize"));
}

}  // namespace
}  // namespace jfs::daemon
