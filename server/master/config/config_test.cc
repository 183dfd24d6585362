#include "server/master/config/config.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

#include "server/daemon/command_line.h"
#include "server/master/config/mirror_config.h"

namespace jfs::master {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr char kThree[] =
    "namespace.backend.type=raft\n"
    "namespace.backend.raft.initial-conf=emr-header-1:8103:0,emr-header-2:8103:0,emr-header-3:8103:"
    "0\n"
    "namespace.backend.raft.hostname=emr-header-2\n"
    "jfs.namespace.server.rpc-address=emr-header-1:8101,emr-header-2:8101,emr-header-3:8101\n"
    "namespace.meta-dir=/data\n";
constexpr char kOne[] = "namespace.meta-dir=/data\n";

absl::StatusOr<Config> Read(const std::string& text, const char* machine = "") {
  const absl::StatusOr<daemon::Settings> settings =
      daemon::ParseFile("f.cfg", text, kNamespaced.keys);
  if (!settings.ok()) return settings.status();
  return Interpret(*settings, machine);
}

TEST(Config, ErrorsDoNotRepeatWhatMayBeASecret) {
  for (const char* text :
       {"namespace.ots.accessSecret: TOPSECRET1\n", "namespace.ots.accessSecret TOPSECRET1\n",
        "TOPSECRET1\n", "TOPSECRET1==\n", "namespace.ots.accessSecret: TOPSECRET1=\n",
        "namespace.rpc.prot=TOPSECRET1\n"}) {
    const absl::StatusOr<Config> config = Read(text);
    ASSERT_FALSE(config.ok()) << text;
    EXPECT_THAT(std::string(config.status().message()), HasSubstr("f.cfg:1: "));
    EXPECT_THAT(std::string(config.status().message()), Not(HasSubstr("SECRET1"))) << text;
  }
  const std::vector<std::vector<const char*>> lines = {
      {"namespaced", "--namespace.ots.acessSecret=TOPSECRET2"},
      {"namespaced", "--namespace.ots.acessSecret", "TOPSECRET2"},
      {"namespaced", "TOPSECRET2"},
      {"namespaced", "--conf", "f", "TOPSECRET2=x"}};
  for (const auto& line : lines) {
    const absl::StatusOr<daemon::CommandLine> parsed =
        daemon::ParseCommandLine(kNamespaced, static_cast<int>(line.size()), line.data());
    ASSERT_FALSE(parsed.ok());
    EXPECT_THAT(std::string(parsed.status().message()), Not(HasSubstr("SECRET2")));
  }
}

TEST(Config, TimersOfBlocks) {
  const auto read = [](const std::string& more) { return Read(kOne + more).value().block_manager; };
  EXPECT_EQ(read("").gc_delay, 600 * kSecond);
  EXPECT_EQ(read("").recovery.gone, 600 * kSecond);
  EXPECT_EQ(read("").recovery.flushed, 90 * kSecond);
  EXPECT_EQ(read("namespace.data-server.gone-seconds=5\n").recovery.flushed, 5 * kSecond);
  const std::string old_key = "namespace.deleted-contents-minutes=20\n";
  EXPECT_EQ(read(old_key).gc_delay, 1200 * kSecond);
  EXPECT_EQ(read(old_key + "namespace.gc.delay-seconds=2\n").gc_delay, 2 * kSecond);
}

TEST(Config, ASecuredClusterSendsFileDataOnlyOverEncryptedConnections) {
  const auto rate = [](const std::string& more) {
    return Read(kOne + more).value().block_manager.pending_bytes_per_second;
  };
  const std::string kerberos =
      "hadoop.security.authentication=kerberos\ndfs.namenode.kerberos.principal=nn/_HOST@EMR\n"
      "dfs.namenode.keytab.file=/k\n";
  const std::string privacy = "hadoop.rpc.protection=privacy\n";
  const std::string tls = "namespace.peer.secret-file=/s\n";
  EXPECT_EQ(rate(""), 8u << 20);
  EXPECT_EQ(rate(kerberos + privacy), 0u);
  EXPECT_EQ(rate(kerberos + tls), 0u);
  EXPECT_EQ(rate(kerberos + privacy + tls), 8u << 20);
  EXPECT_EQ(rate(kerberos + "namespace.pending-objects.bytes-per-second=100000\n"), 100'000u);
}

TEST(Config, MirrorInABucket) {
  const std::string uri = "namespace.mirror.uri=s3://bucket/dir\n";
  const auto read = [&](const std::string& more) { return Read(kOne + uri + more).value().mirror; };
  EXPECT_TRUE(read("").upload);
  EXPECT_EQ(read("").history, 24 * 3600 * kSecond);
  const MirrorConfig clone = read(
      "namespace.mirror.clone=true\nnamespace.mirror.wait=true\nnamespace.mirror.recover-at=2:5\n");
  EXPECT_TRUE(clone.recovery && !clone.upload && !clone.wait);
  EXPECT_EQ(clone.target.position, uint64_t{2} << 48 | 5);
  EXPECT_EQ(ParseRecoveryTarget("2020-01-01T01:00:00+01:00")->time, WallMillis(1'577'836'800'000));
  for (const char* text :
       {"14:30:00", "0:5", "01:30", "yesterday", "2999-01-01 00:00", "infinite-future"})
    EXPECT_FALSE(ParseRecoveryTarget(text).ok()) << text;

  const std::pair<std::string, const char*> wrong[] = {
      {"namespace.mirror.clone=true\n", "needs namespace.mirror.uri"},
      {"namespace.mirror.uri=/mnt/share\n", "is not a bucket or a directory"},
      {uri + "namespace.mirror.recover-at=1:5\n", "After a recovery, remove it"},
      {uri + "namespace.backend.rocksdb.async.ots.enabled=true\n", "remove one of them"},
      {uri + "namespace.backend.type=ots\n", "contradicts namespace.backend.type=ots"}};
  for (const auto& [text, advice] : wrong)
    EXPECT_THAT(std::string(Read(kOne + text).status().message()), HasSubstr(advice));
}

TEST(Config, Mirror) {
  const std::string keys =
      "namespace.ots.instance=emr-jfs\n"
      "namespace.ots.endpoint=https://emr-jfs.cn-hangzhou.ots.aliyuncs.com/\n"
      "namespace.ots.accessKey=id\n"
      "namespace.ots.accessSecret=secret\n";
  absl::StatusOr<Config> config =
      Read(std::string(kThree) + "namespace.backend.raft.async.ots.enabled=true\n" + keys);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_TRUE(config->mirror.upload);
  EXPECT_FALSE(config->mirror.recovery);
  EXPECT_FALSE(config->mirror.wait);
  EXPECT_EQ(config->mirror.instance, "emr-jfs");
  EXPECT_EQ(config->mirror.endpoint, "https://emr-jfs.cn-hangzhou.ots.aliyuncs.com");
  EXPECT_EQ(config->mirror.access_key, "id");
  EXPECT_EQ(config->mirror.access_secret, "secret");
  EXPECT_EQ(config->mirror.seal_after, 30 * kSecond);
  EXPECT_EQ(config->mirror.outbox_bytes, uint64_t{1} << 30);
  EXPECT_EQ(config->mirror.backfill_rows_per_second, 20'000u);

  config = Read(std::string(kOne) + "namespace.backend.rocksdb.async.ots.enabled=true\n" + keys +
                "namespace.backend.rocksdb.ots.wait=true\n");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_TRUE(config->mirror.wait);

  config = Read(std::string(kOne) + "namespace.backend.rocksdb.recovery.mode=true\n" + keys +
                "namespace.ots.seal-after-ms=2000\nnamespace.ots.outbox-bytes=2000000\n");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_FALSE(config->mirror.upload);
  EXPECT_TRUE(config->mirror.recovery);
  EXPECT_EQ(config->mirror.seal_after, 2 * kSecond);
  EXPECT_EQ(config->mirror.outbox_bytes, 2'000'000u);

  // With the log in Tablestore there is no switch.
  config = Read(std::string(kOne) + "namespace.backend.type=ots\n" + keys);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->backend, Backend::kOts);
  EXPECT_TRUE(config->mirror.on());
  EXPECT_TRUE(config->mirror.configured());

  // Neither is on. The settings are still kept if they are complete, because a recovered cluster
  // needs them to claim its mirror.
  config = Read(std::string(kOne) + keys);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_FALSE(config->mirror.on());
  EXPECT_TRUE(config->mirror.configured());
  EXPECT_EQ(config->mirror.access_secret, "secret");
  config = Read(std::string(kOne) +
                "namespace.ots.endpoint=nonsense\nnamespace.ots.accessSecret=secret\n");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_FALSE(config->mirror.configured());
  EXPECT_EQ(config->mirror.endpoint, "");
  EXPECT_EQ(config->mirror.access_secret, "");
}

TEST(Config, ThreeMastersAsInTheManual) {
  const absl::StatusOr<Config> config = Read(kThree);
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->backend, Backend::kRaft);
  ASSERT_EQ(config->masters.size(), 3u);
  EXPECT_EQ(config->self, NodeId(2));
  EXPECT_EQ(config->own_peer.port, 8103);
  EXPECT_EQ(config->rpc_port, 8101);
  EXPECT_EQ(config->http_port, 8104);
  EXPECT_EQ(config->meta_dir, "/data");
  ASSERT_EQ(config->namespaces.size(), 1u);
  EXPECT_EQ(config->namespaces[0].name, "test");
  EXPECT_EQ(config->namespaces[0].rpc_port, 8101);
  EXPECT_EQ(config->log_segment_bytes, 64u << 20);
  EXPECT_EQ(config->log_writer, "auto");
  EXPECT_EQ(config->limits.retry_cache_bytes, 256u << 20);
  EXPECT_EQ(config->election_timeout, kSecond);
  EXPECT_EQ(config->superuser_group, "supergroup");
}

TEST(Config, OneMasterNeedsOnlyADirectory) {
  const absl::StatusOr<Config> config = Read(kOne, "box");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->backend, Backend::kRocksDb);
  EXPECT_EQ(config->self, NodeId(1));
  ASSERT_EQ(config->masters.size(), 1u);
  EXPECT_EQ(config->masters[0].host, "box");
}

TEST(Config, RepeatedHostsAreToldApartByTheirPort) {
  const std::string local =
      "namespace.backend.type = raft\n"
      "# three masters on one machine\n\n"
      "namespace.backend.raft.initial-conf = 127.0.0.1:1:0, 127.0.0.1:2:0, 127.0.0.1:3\n"
      "namespace.meta-dir=/d\n"
      "namespace.backend.raft.hostname=";
  const absl::StatusOr<Config> third = Read(local + "127.0.0.1:3\n");
  ASSERT_TRUE(third.ok()) << third.status();
  EXPECT_EQ(third->self, NodeId(3));
  const absl::StatusOr<Config> any = Read(local + "127.0.0.1\n");
  ASSERT_FALSE(any.ok());
  EXPECT_THAT(std::string(any.status().message()), HasSubstr("give host:port"));
}

TEST(Config, OwnEntryIsFoundByTheMachinesName) {
  std::string text = kThree;
  text.erase(text.find("namespace.backend.raft.hostname"),
             sizeof "namespace.backend.raft.hostname=emr-header-2");
  const absl::StatusOr<Config> config = Read(text, "emr-header-3");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->self, NodeId(3));
  EXPECT_FALSE(Read(text, "elsewhere").ok());
}

TEST(Config, HostNamesMayHaveADomain) {
  const auto find = [](const std::string& masters, const char* machine) -> uint64_t {
    const auto config = Read(std::string(kOne) + "namespace.backend.type=raft\n" +
                                 "namespace.backend.raft.initial-conf=" + masters,
                             machine);
    return config.ok() ? config->self.value : 0;
  };
  EXPECT_EQ(find("m-1:1,m-10:1", "m-10.cluster-7"), 2u);
  EXPECT_EQ(find("a.example.com:1,b.example.com:1", "B"), 2u);
  EXPECT_EQ(find("a:1,a.west:1", "a.west"), 2u);
  EXPECT_EQ(find("a:1,b:1\njfs.namespace.server.rpc-address=a.west:2,b.west:2", "b"), 2u);
  EXPECT_EQ(find("a:1,b:1\njfs.namespace.server.rpc-address=public-x:2,public-y:2", "b"), 2u);
  EXPECT_EQ(find("a.east:1,a.west:1", "a"), 0u);
  EXPECT_EQ(find("a.east:1,b.east:1", "a.west"), 0u);
  EXPECT_EQ(find("10.0.0.1:1,b:1", "10"), 0u);
}

TEST(Config, ModesOfJindoFs) {
  const auto error = [](const std::string& line) {
    return std::string(Read(kOne + ("jfs.namespaces.test." + line)).status().message());
  };
  for (const char* line : {"mode=block", "permission.method=unix", "oss.access.secret=s"}) {
    EXPECT_EQ(error(line), "");
  }
  EXPECT_THAT(error("mode=cache"), HasSubstr("f.cfg:2: jfs.namespaces.test.mode: must be block"));
  EXPECT_THAT(error("permission.method=ranger"),
              HasSubstr("needs ranger.plugin.hdfs.policy.rest.url"));
}

TEST(Config, HashIsThatOfTheMastersWhateverTheirOrder) {
  const auto hash = [](const std::string& conf) {
    return Read(
               "namespace.backend.type=raft\nnamespace.meta-dir=/"
               "d\nnamespace.backend.raft.hostname=a\n"
               "namespace.backend.raft.initial-conf=" +
               conf + "\n")
        ->configuration_hash();
  };
  EXPECT_EQ(hash("a:1:0,b:1:0"), hash("b:1,a:1"));
  EXPECT_NE(hash("a:1:0,b:1:0"), hash("a:1:0,b:2:0"));
  EXPECT_NE(hash("a:1:0,b:1:0"), hash("a:1:0,b:1:0,c:1:0"));
}

TEST(Config, IpV6) {
  const absl::StatusOr<Config> config = Read(
      "namespace.backend.type=raft\nnamespace.meta-dir=/d\nnamespace.backend.raft.hostname=::1\n"
      "namespace.backend.raft.initial-conf=[::1]:8103:0,[fe80::2]:8103\n");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_EQ(config->masters[0].host, "::1");
  EXPECT_EQ(config->masters[1].ToString(), "[fe80::2]:8103");
}

TEST(Config, NamespacesHaveTheirPortsAndPlaces) {
  const absl::StatusOr<Config> config = Read(
      "namespace.meta-dir=/d\njfs.namespaces=test,logs\n"
      "jfs.namespaces.test.oss.uri=file:///blocks/test\njfs.namespaces.logs.rpc.port=8201\n");
  ASSERT_TRUE(config.ok()) << config.status();
  ASSERT_EQ(config->namespaces.size(), 2u);
  EXPECT_EQ(config->namespaces[0].oss_uri, "file:///blocks/test");
  EXPECT_EQ(config->namespaces[1].name, "logs");
  EXPECT_EQ(config->namespaces[1].rpc_port, 8201);
}

TEST(Config, StaticGroups) {
  const absl::StatusOr<Config> config = Read(
      "namespace.meta-dir=/d\nhadoop.user.group.static.mapping.overrides=alice=staff, users; "
      "bob=;root=supergroup\n");
  ASSERT_TRUE(config.ok()) << config.status();
  EXPECT_THAT(config->static_groups.at("alice"), ElementsAre("staff", "users"));
  EXPECT_TRUE(config->static_groups.at("bob").empty());
}

struct ErrorCase {
  const char* name;
  std::string text;
  const char* starts;    // place and key
  const char* contains;  // the way out
};

class ConfigErrors : public testing::TestWithParam<ErrorCase> {};

TEST_P(ConfigErrors, NamePlaceKeyAndWayOut) {
  const ErrorCase& c = GetParam();
  const absl::StatusOr<Config> config = Read(c.text);
  ASSERT_FALSE(config.ok());
  const std::string message(config.status().message());
  EXPECT_EQ(message.rfind(c.starts, 0), 0u) << message;
  EXPECT_THAT(message, HasSubstr(c.contains));
  EXPECT_THAT(message, Not(HasSubstr("SECRET")));
}

const std::string kMeta = kOne;
const std::string kRaft = kThree;
const std::string kLdap =
    "hadoop.security.group.mapping=LdapGroupsMapping\n"
    "hadoop.security.group.mapping.ldap.url=ldap://a\nhadoop.security.group.mapping.ldap.";

// Returns the settings that a mirror needs, without the line of `key`.
std::string Without(std::string_view left_out) {
  constexpr std::pair<std::string_view, std::string_view> kLines[] = {
      {"namespace.ots.instance", "emr-jfs"},
      {"namespace.ots.endpoint", "http://emr-jfs.cn-hangzhou.vpc.tablestore.aliyuncs.com"},
      {"namespace.ots.accessKey", "SECRETID"},
      {"namespace.ots.accessSecret", "TOPSECRET3"}};
  std::string out;
  for (const auto& [key, value] : kLines) {
    if (key != left_out) out += std::string(key) + "=" + std::string(value) + "\n";
  }
  return out;
}

INSTANTIATE_TEST_SUITE_P(
    All, ConfigErrors,
    testing::Values(
        ErrorCase{"NoEquals", "# c\nhello\n", "f.cfg:2: this line is not", "key=value"},
        ErrorCase{"Unknown", "namespace.rpc.prot=1\n",
                  "f.cfg:1: namespace.rpc.prot: there is no such key",
                  "did you mean namespace.rpc.port?"},
        ErrorCase{"UnknownFar", "x=1\n", "f.cfg:1: x: there is no such key", "--help"},
        ErrorCase{"Twice", kMeta + "\nnamespace.meta-dir=/e\n",
                  "f.cfg:3: namespace.meta-dir: is set already at f.cfg:1", "remove one"},
        ErrorCase{"ElectionTimeout", kRaft + "namespace.backend.raft.election-timeout-ms=299\n",
                  "f.cfg:6: namespace.backend.raft.election-timeout-ms", "300"},
        ErrorCase{"Type", kMeta + "namespace.backend.type=etcd\n",
                  "f.cfg:2: namespace.backend.type: 'etcd'", "rocksdb, raft and ots"},
        ErrorCase{"BackendWithoutInstance", kMeta + "namespace.backend.type=ots\n",
                  "configuration: namespace.ots.instance: is needed with",
                  "namespace.backend.type=ots"},
        ErrorCase{"MirrorWithoutInstance",
                  kRaft + "namespace.backend.raft.async.ots.enabled=true\n",
                  "configuration: namespace.ots.instance: is needed with",
                  "namespace.backend.raft.async.ots.enabled=true"},
        ErrorCase{"RecoveryWithoutInstance",
                  kMeta + "namespace.backend.rocksdb.recovery.mode=true\n",
                  "configuration: namespace.ots.instance: is needed with",
                  "namespace.backend.rocksdb.recovery.mode=true"},
        ErrorCase{"MirrorWithoutEndpoint",
                  kRaft + "namespace.backend.raft.async.ots.enabled=true\n" +
                      Without("namespace.ots.endpoint"),
                  "configuration: namespace.ots.endpoint: is needed", "set it"},
        ErrorCase{"MirrorWithoutKey",
                  kRaft + "namespace.backend.raft.async.ots.enabled=true\n" +
                      Without("namespace.ots.accessKey"),
                  "configuration: namespace.ots.accessKey: is needed", "set it"},
        ErrorCase{"MirrorWithoutSecret",
                  kRaft + "namespace.backend.raft.recovery.mode=true\n" +
                      Without("namespace.ots.accessSecret"),
                  "configuration: namespace.ots.accessSecret: is needed", "credential chain"},
        ErrorCase{"EmptySecret",
                  kRaft + "namespace.backend.raft.recovery.mode=true\n" +
                      Without("namespace.ots.accessSecret") + "namespace.ots.accessSecret=\n",
                  "f.cfg:10: namespace.ots.accessSecret: is needed", "set it"},
        ErrorCase{"MirrorAndRecovery",
                  kRaft +
                      "namespace.backend.raft.async.ots.enabled=true\n"
                      "namespace.backend.raft.recovery.mode=true\n" +
                      Without(""),
                  "f.cfg:7: namespace.backend.raft.recovery.mode: and "
                  "namespace.backend.raft.async.ots.enabled are both true",
                  "state=FINISH"},
        ErrorCase{"NothingToWaitFor", kRaft + "namespace.backend.raft.ots.wait=true\n",
                  "f.cfg:6: namespace.backend.raft.ots.wait: is true, but there is no mirror",
                  "namespace.backend.raft.async.ots.enabled to true"},
        ErrorCase{"WaitOfAnotherBackend", kMeta + "namespace.backend.raft.ots.wait=true\n",
                  "f.cfg:2: namespace.backend.raft.ots.wait: contradicts",
                  "set namespace.backend.rocksdb.ots.wait instead"},
        ErrorCase{"MirrorOfAnotherBackend",
                  kMeta + "namespace.backend.raft.async.ots.enabled=true\n" + Without(""),
                  "f.cfg:2: namespace.backend.raft.async.ots.enabled: contradicts "
                  "namespace.backend.type=rocksdb",
                  "set namespace.backend.rocksdb.async.ots.enabled instead"},
        ErrorCase{"RecoveryOfAnotherBackend",
                  kRaft + "namespace.backend.rocksdb.recovery.mode=true\n" + Without(""),
                  "f.cfg:6: namespace.backend.rocksdb.recovery.mode: contradicts "
                  "namespace.backend.type=raft",
                  "set namespace.backend.raft.recovery.mode instead"},
        ErrorCase{"RecoveryOfRaftWithTheBackendOts",
                  kMeta +
                      "namespace.backend.type=ots\nnamespace.backend.raft.recovery.mode=true\n" +
                      Without(""),
                  "f.cfg:3: namespace.backend.raft.recovery.mode: contradicts "
                  "namespace.backend.type=ots",
                  "set namespace.backend.ots.recovery.mode instead"},
        ErrorCase{"EndpointWithoutScheme",
                  kMeta + "namespace.backend.rocksdb.recovery.mode=true\n" +
                      Without("namespace.ots.endpoint") +
                      "namespace.ots.endpoint=emr-jfs.cn-hangzhou.ots.aliyuncs.com\n",
                  "f.cfg:6: namespace.ots.endpoint: 'emr-jfs.cn-hangzhou.ots.aliyuncs.com'",
                  "http:// or https://"},
        ErrorCase{"EndpointWithPath",
                  kMeta + "namespace.backend.rocksdb.recovery.mode=true\n" +
                      Without("namespace.ots.endpoint") + "namespace.ots.endpoint=http://a/b\n",
                  "f.cfg:6: namespace.ots.endpoint: 'http://a/b'", "http:// or https://"},
        ErrorCase{"InstanceWithBlank",
                  kMeta + "namespace.backend.rocksdb.recovery.mode=true\n" +
                      Without("namespace.ots.instance") + "namespace.ots.instance=a b\n",
                  "f.cfg:6: namespace.ots.instance: has a blank", "console"},
        ErrorCase{"SealAfter", kMeta + "namespace.ots.seal-after-ms=10\n",
                  "f.cfg:2: namespace.ots.seal-after-ms: '10'", "100"},
        ErrorCase{"OutboxBytes", kMeta + "namespace.ots.outbox-bytes=5\n",
                  "f.cfg:2: namespace.ots.outbox-bytes: '5'", "1048576"},
        ErrorCase{"NotBool", kMeta + "namespace.backend.rocksdb.recovery.mode=yes\n",
                  "f.cfg:2: namespace.backend.rocksdb.recovery.mode: 'yes'",
                  "neither true nor false"},
        ErrorCase{"NoMetaDir", "namespace.rpc.port=1\n", "configuration: namespace.meta-dir",
                  "is needed"},
        ErrorCase{"NoInitialConf", kMeta + "namespace.backend.type=raft\n",
                  "configuration: namespace.backend.raft.initial-conf", "list all masters"},
        ErrorCase{"InitialConfWithRocksDb", kMeta + "namespace.backend.raft.initial-conf=a:1:0\n",
                  "f.cfg:2: namespace.backend.raft.initial-conf",
                  "contradicts namespace.backend.type=rocksdb"},
        ErrorCase{
            "ReplicaNumber",
            "namespace.backend.type=raft\nnamespace.backend.raft.initial-conf=a:1:1\n" + kMeta,
            "f.cfg:2: namespace.backend.raft.initial-conf: 'a:1:1'", "host:port:0"},
        ErrorCase{"DoubleMaster",
                  "namespace.backend.type=raft\nnamespace.backend.raft.initial-conf=a:1:0,a:1:0\n" +
                      kMeta,
                  "f.cfg:2: namespace.backend.raft.initial-conf: a:1", "twice"},
        ErrorCase{
            "PortZero",
            "namespace.backend.type=raft\nnamespace.backend.raft.initial-conf=a:0:0\n" + kMeta,
            "f.cfg:2: namespace.backend.raft.initial-conf", "port 0"},
        ErrorCase{"WrongHostname",
                  "namespace.backend.type=raft\nnamespace.backend.raft.initial-conf=a:1:0\n"
                  "namespace.backend.raft.hostname=b\n" +
                      kMeta,
                  "f.cfg:3: namespace.backend.raft.hostname: 'b' is not an entry", "which has a:1"},
        ErrorCase{"RpcCount",
                  "namespace.backend.type=raft\nnamespace.backend.raft.initial-conf=a:1:0,b:1:0\n"
                  "namespace.backend.raft.hostname=a\njfs.namespace.server.rpc-address=a:2\n" +
                      kMeta,
                  "f.cfg:4: jfs.namespace.server.rpc-address: has 1 entries",
                  "one client address for each master"},
        ErrorCase{"RpcOrder",
                  "namespace.backend.type=raft\nnamespace.backend.raft.initial-conf=a:1:0,b:1:0\n"
                  "namespace.backend.raft.hostname=a\njfs.namespace.server.rpc-address=b:2,a:2\n" +
                      kMeta,
                  "f.cfg:4: jfs.namespace.server.rpc-address: entry 1", "same order"},
        ErrorCase{"RpcPortContradiction", kRaft + "namespace.rpc.port=9000\n",
                  "f.cfg:6: namespace.rpc.port: 9000", "leave one out"},
        ErrorCase{"BadPort", kMeta + "namespace.rpc.port=70000\n",
                  "f.cfg:2: namespace.rpc.port: '70000'", "from 0 to 65535"},
        ErrorCase{"SamePort", kMeta + "namespace.http.port=8101\n",
                  "f.cfg:2: namespace.http.port: port 8101", "give each its own"},
        ErrorCase{"NamespaceName", kMeta + "jfs.namespaces=a/b\n", "f.cfg:2: jfs.namespaces: 'a/b'",
                  "not a name"},
        ErrorCase{"NamespaceWithoutPort", kMeta + "jfs.namespaces=a,b\n",
                  "f.cfg:2: jfs.namespaces: namespace 'b'", "set jfs.namespaces.b.rpc.port"},
        ErrorCase{"NamespaceUnknown", kMeta + "jfs.namespaces.other.oss.uri=x\n",
                  "f.cfg:2: jfs.namespaces.other.oss.uri", "add it there or remove"},
        ErrorCase{"Segment", kMeta + "namespace.log.segment-bytes=1048577\n",
                  "f.cfg:2: namespace.log.segment-bytes", "multiple of 4096"},
        ErrorCase{"Reserve", kMeta + "namespace.disk.reserve-bytes=134217727\n",
                  "f.cfg:2: namespace.disk.reserve-bytes", "raise it, or set it to 0"},
        ErrorCase{"Heartbeat", kMeta + "namespace.backend.raft.heartbeat-ms=500\n",
                  "f.cfg:2: namespace.backend.raft.heartbeat-ms", "three heartbeats"},
        ErrorCase{"Level", kMeta + "namespace.log.level=loud\n",
                  "f.cfg:2: namespace.log.level: 'loud'", "debug"},
        ErrorCase{"Writer", kMeta + "namespace.log.writer=aio\n",
                  "f.cfg:2: namespace.log.writer: 'aio'", "io_uring"},
        ErrorCase{"Groups", kMeta + "hadoop.user.group.static.mapping.overrides=alice\n",
                  "f.cfg:2: hadoop.user.group.static.mapping.overrides: 'alice'", "user=group"},
        ErrorCase{"Mapping", kMeta + "hadoop.security.group.mapping=CompositeGroupsMapping\n",
                  "f.cfg:2: hadoop.security.group.mapping: is not supported", "LdapGroupsMapping"},
        ErrorCase{"UnusedLdap", kMeta + "hadoop.security.group.mapping.ldap.url=ldap://a\n",
                  "f.cfg:2: hadoop.security.group.mapping.ldap.url: needs", "LdapGroupsMapping"},
        ErrorCase{"LdapUrl",
                  kMeta + "hadoop.security.group.mapping.ldap.url=ldap://a/dc=b\n"
                          "hadoop.security.group.mapping=LdapGroupsMapping\n",
                  "f.cfg:2: hadoop.security.group.mapping.ldap.url: must be", "without DNs"},
        ErrorCase{"LdapFilterFromXml",
                  kMeta + kLdap + "search.filter.user=(&amp;(objectClass=account)(uid={0}))\n",
                  "f.cfg:4: hadoop.security.group.mapping.ldap.search.filter.user: is no", "&amp;"},
        ErrorCase{"LdapFilterUnclosed", kMeta + kLdap + "search.filter.group=(cn=*\n",
                  "f.cfg:4: hadoop.security.group.mapping.ldap.search.filter.group: is no",
                  "parentheses"},
        ErrorCase{"LdapBase", kMeta + kLdap + "base=example.com\n",
                  "f.cfg:4: hadoop.security.group.mapping.ldap.base: is no DN", "dc=example"},
        ErrorCase{"LdapPassword", kMeta + kLdap + "bind.password=x\n",
                  "f.cfg:4: hadoop.security.group.mapping.ldap.bind.password: there is no such key",
                  "bind.password.file?"},
        ErrorCase{"OnlyThePrefixIsSimilar", kMeta + kLdap + "num.attempts=3\n",
                  "f.cfg:4: hadoop.security.group.mapping.ldap.num.attempts: there is no such key",
                  "--help lists them all"},
        ErrorCase{"PlainRanger", kMeta + "ranger.plugin.hdfs.policy.rest.url=http://ranger:6080\n",
                  "f.cfg:2: ranger.plugin.hdfs.policy.rest.url: must be", "only on loopback"},
        ErrorCase{"RangerFallback", kMeta + "ranger.plugin.hdfs.policy.rest.url=file:///etc\n",
                  "f.cfg:2: ranger.plugin.hdfs.policy.rest.url: needs", "add-hadoop-authorization"},
        ErrorCase{"BlockSize", kMeta + "dfs.blocksize=16\n", "f.cfg:2: dfs.blocksize: 16",
                  "min-block-size"}),
    [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace jfs::master
