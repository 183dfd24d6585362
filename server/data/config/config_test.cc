#include "server/data/config/config.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "core/base/concat.h"
#include "server/daemon/settings.h"

namespace jfs::data_server {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

// Three lines, so a fourth one is f.cfg:4.
const std::string kShortest =
    "storage.namespace.rpc.address=m1:8101,m2:8101,m3:8101\n"
    "storage.temp-data-dirs=/staging\n"
    "jfs.namespaces.test.oss.uri=file:///mnt/blocks\n";
// The same without a place for blocks. Two lines.
const std::string kHomeless = kShortest.substr(0, kShortest.find("jfs."));
const std::string kKeys =
    "jfs.namespaces.test.oss.access.key=SECRETID\n"
    "jfs.namespaces.test.oss.access.secret=TOPSECRET\n";

absl::StatusOr<Config> Read(const std::string& text) {
  const absl::StatusOr<daemon::Settings> settings =
      daemon::ParseFile("f.cfg", text, kStoraged.keys);
  if (!settings.ok()) return settings.status();
  return Interpret(*settings, "box");
}

TEST(Config, FileOfJindoFs) {
  const absl::StatusOr<Config> config = Read(
      "[bigboot-storage]\nstorage.data-dirs = /a,/b\nstorage.namespace.rpc.address = m:8101\n"
      "[bigboot-namespace]\nnamespace.meta-dir = /m\njfs.namespaces = test\n"
      "jfs.namespaces.test.mode = block\n"
      "jfs.namespaces.test.oss.uri = oss://bucket.oss-cn-shanghai.aliyuncs.com/d\n" +
      kKeys);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_THAT(config->staging_dirs, ElementsAre("/a", "/b"));
  EXPECT_EQ(config->namespaces[0].access_secret, "TOPSECRET");
}

TEST(Config, ShortestOne) {
  const absl::StatusOr<Config> config = Read(kShortest);
  ASSERT_TRUE(config.ok()) << config.status();
  ASSERT_EQ(config->masters.size(), 3u);
  EXPECT_EQ(config->masters[2].ToString(), "m3:8101");
  EXPECT_EQ(config->bind_host, "");
  EXPECT_EQ(config->data_port, 6101);
  EXPECT_EQ(config->ipc_port, 6102);
  EXPECT_EQ(config->http_port, 6104);
  EXPECT_EQ(config->advertised_address, "");
  EXPECT_EQ(config->host_name, "box");
  EXPECT_THAT(config->staging_dirs, ElementsAre("/staging"));
  ASSERT_EQ(config->namespaces.size(), 1u);
  EXPECT_EQ(config->namespaces[0].name, "test");
  EXPECT_EQ(config->namespaces[0].uri, "file:///mnt/blocks");
  EXPECT_EQ(config->node.reserve_bytes, uint64_t{1} << 30);
  EXPECT_EQ(config->max_connections, 4096u);
  EXPECT_EQ(config->log_level, "info");
}

TEST(Config, EverythingSet) {
  const absl::StatusOr<Config> config = Read(
      "storage.namespace.rpc.address = [::1]:1, 10.0.0.1:2\n"
      "storage.bind-host=127.0.0.1\n"
      "storage.rpc.port=0\nstorage.ipc.port=0\nstorage.http.port=7\n"
      "storage.advertised-address=10.0.0.5\nstorage.advertised-hostname=data-1.example\n"
      "storage.temp-data-dirs=a, b/c ,/d\n"
      "jfs.namespaces=near,far,own\n"
      "jfs.namespaces.near.oss.uri=oss://b.oss-cn-hangzhou.aliyuncs.com/d\n"
      "jfs.namespaces.near.oss.access.key=id1\njfs.namespaces.near.oss.access.secret=se/cret=1\n"
      "jfs.namespaces.far.oss.uri=s3://b/e\njfs.namespaces.far.oss.region=eu-west-3\n"
      "jfs.namespaces.far.oss.access.key=id2\njfs.namespaces.far.oss.access.secret=secret2\n"
      "jfs.namespaces.own.oss.uri=s3://b\njfs.namespaces.own.oss.endpoint=http://10.0.0.9:9000\n"
      "jfs.namespaces.own.oss.access.key=id3\njfs.namespaces.own.oss.access.secret=secret3\n"
      "storage.disk.reserve-bytes=0\nstorage.max-connections=10\nstorage.log.level=debug\n");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->masters[0].host, "::1");
  EXPECT_EQ(config->bind_host, "127.0.0.1");
  EXPECT_EQ(config->data_port, 0);
  EXPECT_EQ(config->ipc_port, 0);
  EXPECT_EQ(config->http_port, 7);
  EXPECT_EQ(config->advertised_address, "10.0.0.5");
  EXPECT_EQ(config->host_name, "data-1.example");
  EXPECT_THAT(config->staging_dirs, ElementsAre("a", "b/c", "/d"));
  ASSERT_EQ(config->namespaces.size(), 3u);
  EXPECT_EQ(config->namespaces[0].access_key, "id1");
  EXPECT_EQ(config->namespaces[0].access_secret, "se/cret=1");
  EXPECT_EQ(config->namespaces[1].region, "eu-west-3");
  EXPECT_EQ(config->namespaces[2].endpoint, "http://10.0.0.9:9000");
  EXPECT_EQ(config->node.reserve_bytes, 0u);
  EXPECT_EQ(config->max_connections, 10u);
  EXPECT_EQ(config->log_level, "debug");
}

TEST(Config, TimersOfTheDataPath) {
  const auto timers = [](const blocks::DataNodeOptions& node) {
    return std::vector<uint64_t>{node.pipeline_timeout / kSecond, node.gc_interval / kSecond,
                                 node.cleanup_interval / kSecond, node.scrub_bytes_per_second,
                                 node.scrub_period / kSecond,     node.orphan_interval / kSecond};
  };
  EXPECT_EQ(timers(Read(kShortest).value().node), timers({.orphan_interval = 24 * 3600 * kSecond}));
  const absl::StatusOr<Config> config =
      Read(kShortest +
           "storage.pipeline.timeout-seconds=1\nstorage.gc.interval-seconds=2\n"
           "storage.replica-cleanup.seconds=3\nstorage.scrub.bytes-per-second=0\n"
           "storage.scrub.pause-seconds=5\nstorage.orphan-search.hours=2\n");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_THAT(timers(config->node), ElementsAre(1, 2, 3, 0, 5, 7200));
  for (const std::string key : {"storage.pipeline.timeout-seconds", "storage.gc.interval-seconds",
                                "storage.replica-cleanup.seconds", "storage.scrub.pause-seconds"}) {
    EXPECT_THAT(std::string(Read(kShortest + key + "=0\n").status().message()), HasSubstr(key));
  }
}

TEST(Config, KeysOfJindoFsAreAccepted) {
  const absl::StatusOr<Config> config = Read(
      kShortest +
      "storage.data-dirs=/mnt/disk1,/mnt/disk2\nstorage.data-dirs.capacities=80g,80g\n"
      "storage.watermark.high.ratio=0.5\nstorage.watermark.low.ratio=0.25\nstorage.meta-dir=/m\n");
  ASSERT_TRUE(config.ok()) << config.status();
  ASSERT_EQ(config->cache_dirs.size(), 2u);
  EXPECT_EQ(config->cache_dirs[1].path, "/mnt/disk2");
  EXPECT_EQ(config->cache_dirs[1].capacity_bytes, uint64_t{80} << 30);
  EXPECT_EQ(config->cache_dirs[1].high_ratio, 0.5);
  EXPECT_EQ(config->cache_dirs[1].low_ratio, 0.25);
}

struct ErrorCase {
  const char* name;
  std::string text;
  const char* starts;    // place and key
  const char* contains;  // what is wrong, or the way out
};

class ConfigErrors : public testing::TestWithParam<ErrorCase> {};

TEST_P(ConfigErrors, NamePlaceKeyAndWayOut) {
  const ErrorCase& c = GetParam();
  const absl::StatusOr<Config> config = Read(c.text);
  ASSERT_FALSE(config.ok());
  EXPECT_THAT(MessageOf(config.status()), StartsWith(c.starts));
  EXPECT_THAT(MessageOf(config.status()), HasSubstr(c.contains));
  EXPECT_THAT(MessageOf(config.status()), Not(HasSubstr("SECRET")));
}

INSTANTIATE_TEST_SUITE_P(
    All, ConfigErrors,
    testing::Values(
        ErrorCase{"NoMasters", "storage.temp-data-dirs=/s\n",
                  "configuration: storage.namespace.rpc.address: is needed", "all masters"},
        ErrorCase{"MasterWithoutPort", "storage.namespace.rpc.address=m1\n",
                  "f.cfg:1: storage.namespace.rpc.address: 'm1'", "host:port"},
        ErrorCase{"MasterWithPortZero", "storage.namespace.rpc.address=m1:0\n",
                  "f.cfg:1: storage.namespace.rpc.address: 'm1:0'", "port 0"},
        ErrorCase{"MasterTwice", "storage.namespace.rpc.address=m1:1,m1:1\n",
                  "f.cfg:1: storage.namespace.rpc.address: m1:1", "twice"},
        ErrorCase{"CacheWithoutSize",
                  kShortest + "storage.data-dirs=/a,/b\nstorage.data-dirs.capacities=80g\n",
                  "f.cfg:5: storage.data-dirs.capacities: has 1 entries", "one for each"},
        ErrorCase{"CacheWithWrongSize",
                  kShortest + "storage.data-dirs=/a\nstorage.data-dirs.capacities=80q\n",
                  "f.cfg:5: storage.data-dirs.capacities: '80q'", "80g"},
        ErrorCase{"CacheWithWrongRatio", kShortest + "storage.watermark.high.ratio=40\n",
                  "f.cfg:4: storage.watermark.high.ratio: '40'", "0.4"},
        ErrorCase{"CacheMarksCross", kShortest + "storage.watermark.low.ratio=0.5\n",
                  "f.cfg:4: storage.watermark.low.ratio: is above", "smaller"},
        ErrorCase{"SamePort", kShortest + "storage.http.port=6101\n",
                  "f.cfg:4: storage.http.port: port 6101 is also that of storage.rpc.port",
                  "give each its own"},
        ErrorCase{"NameForAddress", kShortest + "storage.advertised-address=data-1\n",
                  "f.cfg:4: storage.advertised-address: 'data-1'",
                  "into storage.advertised-hostname"},
        ErrorCase{"EveryAddress", kShortest + "storage.advertised-address=0.0.0.0\n",
                  "f.cfg:4: storage.advertised-address: clients cannot", "remove this line"},
        ErrorCase{"PortInHostname", kShortest + "storage.advertised-hostname=data-1:6101\n",
                  "f.cfg:4: storage.advertised-hostname: 'data-1:6101'", "name of a host"},
        ErrorCase{"ProtectionWithoutKerberos", kShortest + "dfs.data.transfer.protection=privacy\n",
                  "f.cfg:4: dfs.data.transfer.protection:", "hadoop.security.authentication"},
        ErrorCase{"EncryptionWithoutKerberos", kShortest + "dfs.encrypt.data.transfer=true\n",
                  "f.cfg:4: dfs.encrypt.data.transfer:", "hadoop.security.authentication"},
        ErrorCase{"NoStaging", "storage.namespace.rpc.address=m1:1\n",
                  "configuration: storage.temp-data-dirs: is needed", "list local directories"},
        ErrorCase{"StagingTwice",
                  "storage.namespace.rpc.address=m1:1\nstorage.temp-data-dirs=a,./b/../a/\n",
                  "f.cfg:2: storage.temp-data-dirs: ./b/../a/", "twice"},
        ErrorCase{"EmptyStaging", "storage.namespace.rpc.address=m1:1\nstorage.temp-data-dirs=a,\n",
                  "f.cfg:2: storage.temp-data-dirs: 'a,'", "remove a comma"},
        ErrorCase{"NoStore", kHomeless, "configuration: jfs.namespaces.test.oss.uri: is needed",
                  "give s3://BUCKET/DIRECTORY"},
        ErrorCase{"StoreOfAnotherKind",
                  kHomeless + "jfs.namespaces.test.oss.uri=hdfs://u:SECRET@h/\n",
                  "f.cfg:3: jfs.namespaces.test.oss.uri: is not a bucket or a directory",
                  "give s3://BUCKET/DIRECTORY"},
        ErrorCase{"StoreOfUnknownNamespace", kShortest + "jfs.namespaces.b.oss.uri=file:///b\n",
                  "f.cfg:4: jfs.namespaces.b.oss.uri: there is no namespace 'b'", "add it there"},
        ErrorCase{"RelativeDirectory", kHomeless + "jfs.namespaces.test.oss.uri=file://blocks\n",
                  "f.cfg:3: jfs.namespaces.test.oss.uri: 'file://blocks'", "from the root on"},
        ErrorCase{"RootDirectory", kHomeless + "jfs.namespaces.test.oss.uri=file:///\n",
                  "f.cfg:3: jfs.namespaces.test.oss.uri: 'file:///'", "file:///mnt/share/blocks"},
        ErrorCase{"KeyForDirectory", kShortest + kKeys,
                  "f.cfg:4: jfs.namespaces.test.oss.access.key: is only for s3://",
                  "remove this line"},
        ErrorCase{"ProxyWithoutScheme",
                  kHomeless + "jfs.namespaces.test.oss.uri=s3://b\n"
                              "jfs.namespaces.test.oss.proxy=user:SECRET@proxy\n",
                  "f.cfg:4: jfs.namespaces.test.oss.proxy: is not the URL", "http://HOST:PORT"},
        ErrorCase{
            "OnePlaceAtTwoEndpoints",
            kHomeless +
                "jfs.namespaces=a,b\njfs.namespaces.a.oss.uri=s3://b\n"
                "jfs.namespaces.b.oss.uri=s3://b/\njfs.namespaces.b.oss.endpoint=http://minio\n",
            "f.cfg:5: jfs.namespaces.b.oss.uri: has the bucket", "another directory"},
        ErrorCase{"NoSecret",
                  kHomeless + "jfs.namespaces.test.oss.uri=s3://b\n"
                              "jfs.namespaces.test.oss.access.key=SECRETID\n",
                  "configuration: jfs.namespaces.test.oss.access.secret: is needed", "set it"},
        ErrorCase{"KeyInAddress", kHomeless + "jfs.namespaces.test.oss.uri=oss://ID:SE/CRET@b.c/\n",
                  "f.cfg:3: jfs.namespaces.test.oss.uri: cannot have an '@'",
                  "into jfs.namespaces.test.oss.access.key"},
        ErrorCase{"KeyWithBlank",
                  kHomeless + "jfs.namespaces.test.oss.uri=s3://b\n"
                              "jfs.namespaces.test.oss.access.key=SECRET ID\n"
                              "jfs.namespaces.test.oss.access.secret=TOPSECRET\n",
                  "f.cfg:4: jfs.namespaces.test.oss.access.key: has a blank", "copy it again"},
        ErrorCase{"OssWithoutEndpoint", kHomeless + "jfs.namespaces.test.oss.uri=oss://b\n" + kKeys,
                  "f.cfg:3: jfs.namespaces.test.oss.uri: the address", "no endpoint"},
        ErrorCase{"EndpointWithoutScheme",
                  kHomeless + "jfs.namespaces.test.oss.uri=s3://b\n" + kKeys +
                      "jfs.namespaces.test.oss.endpoint=minio:9000\n",
                  "f.cfg:6: jfs.namespaces.test.oss.endpoint: the address", "https://HOST:PORT"},
        ErrorCase{"NoBucket",
                  kHomeless + "jfs.namespaces.test.oss.uri=s3:///d\n" + kKeys +
                      "jfs.namespaces.test.oss.endpoint=http://minio:9000\n",
                  "f.cfg:3: jfs.namespaces.test.oss.uri: the address", "no bucket"},
        ErrorCase{"Connections", kShortest + "storage.max-connections=0\n",
                  "f.cfg:4: storage.max-connections: '0'", "from 1 to"},
        ErrorCase{"Level", kShortest + "storage.log.level=loud\n",
                  "f.cfg:4: storage.log.level: 'loud'", "trace, debug, info, warn and error"},
        ErrorCase{"Unknown", kShortest + "storage.rcp.port=1\n",
                  "f.cfg:4: storage.rcp.port: there is no such key",
                  "did you mean storage.rpc.port?"}),
    [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace jfs::data_server
