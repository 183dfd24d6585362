#include "server/master/config/key_classes.h"

#include <algorithm>

#include "core/base/concat.h"
#include "core/base/hash.h"
#include "server/master/config/config.h"

namespace jfs::master {
namespace {

constexpr std::string_view kReplicatedKeys[] = {
    "jfs.namespaces",
    "namespace.retry-cache.bytes",
    "dfs.namenode.fs-limits.min-block-size",
    "namespace.gc.delay-seconds",
    "namespace.deleted-contents-minutes",
    "namespace.mirror.retention-minutes",
    "hadoop.security.authentication",
    "fs.trash.interval",
    "namespace.data-server.gone-seconds",
    "namespace.ots.history-minutes",
    "namespace.mirror.outbox-bytes",
    "namespace.ots.outbox-bytes",
    "namespace.backend.raft.initial-conf",
};

constexpr std::string_view kKeysComparedAsText[] = {
    "hadoop.rpc.protection",
    "dfs.encrypt.data.transfer",
    "hadoop.security.auth_to_local",
    "hadoop.security.authorization",
    "dfs.permissions.superusergroup",
    "dfs.namenode.delegation.token.renew-interval",
    "dfs.namenode.delegation.token.max-lifetime",
    "dfs.block.access.token.lifetime",
    "dfs.namenode.lease-hard-limit-sec",
    "dfs.blocksize",
    "dfs.replication",
    "fs.trash.checkpoint.interval",
    "namespace.audit.level",
};

// They have other names with each backend, so their meaning is compared.
constexpr std::string_view kKeysOfMirror[] = {
    "namespace.mirror.uri",
    "namespace.mirror.wait",
    "namespace.mirror.clone",
    "namespace.mirror.recover-at",
    "namespace.ots.instance",
    "namespace.ots.endpoint",
    "namespace.backend.raft.async.ots.enabled",
    "namespace.backend.rocksdb.async.ots.enabled",
    "namespace.backend.raft.ots.wait",
    "namespace.backend.rocksdb.ots.wait",
    "namespace.backend.raft.recovery.mode",
    "namespace.backend.rocksdb.recovery.mode",
    "namespace.backend.ots.recovery.mode",
};

// Addresses, paths, credentials, sizes of this machine, and the access policy of its ports.
constexpr std::string_view kLocalKeys[] = {
    "namespace.backend.type",
    "namespace.backend.raft.hostname",
    "namespace.backend.raft.join",
    "namespace.backend.raft.election-timeout-ms",
    "namespace.backend.raft.heartbeat-ms",
    "jfs.namespace.server.rpc-address",
    "namespace.bind-host",
    "namespace.rpc.bind-host",
    "namespace.http.bind-host",
    "namespace.peer.bind-host",
    "namespace.rpc.port",
    "namespace.rpc.threads",
    "namespace.http.port",
    "namespace.http.certificate-file",
    "namespace.http.key-file",
    "namespace.http.client-ca-file",
    "dfs.webhdfs.enabled",
    "namespace.webhdfs.hosts",
    "namespace.webhdfs.names",
    "namespace.webhdfs.max-requests",
    "namespace.meta-dir",
    "namespace.log.segment-bytes",
    "namespace.log.writer",
    "namespace.log.level",
    "namespace.disk.reserve-bytes",
    "namespace.directory-cache.entries",
    "namespace.state-cache.bytes",
    "namespace.superuser.hosts",
    "namespace.superuser.elsewhere",
    "namespace.data-server.hosts",
    "namespace.peer.hosts",
    "namespace.peer.tls",
    "namespace.peer.secret-file",
    "namespace.peer.certificate-file",
    "namespace.peer.key-file",
    "namespace.peer.ca-file",
    "dfs.namenode.keytab.file",
    "hadoop.proxyuser.NAME.users",
    "hadoop.proxyuser.NAME.groups",
    "hadoop.proxyuser.NAME.hosts",
    "dfs.namenode.ip-proxy-users",
    "namespace.router.observer-seconds",
    "security.NAME.acl",
    "security.NAME.acl.blocked",
    "security.NAME.hosts",
    "security.NAME.hosts.blocked",
    "hadoop.user.group.static.mapping.overrides",
    "namespace.data-server.cache-locations",
    "net.topology.script.file.name",
    "net.topology.script.number.args",
    "net.topology.table.file.name",
    "namespace.audit.file",
    "namespace.audit.file-bytes",
    "namespace.audit.old-files",
    "namespace.mirror.endpoint",
    "namespace.mirror.region",
    "namespace.mirror.access.key",
    "namespace.mirror.access.secret",
    "namespace.mirror.profile",
    "namespace.mirror.ca-file",
    "namespace.mirror.proxy",
    "namespace.mirror.addressing",
    "namespace.mirror.seal-after-ms",
    "namespace.mirror.checkpoint-rows-per-second",
    "namespace.ots.accessKey",
    "namespace.ots.accessSecret",
    "namespace.ots.ca-file",
    "namespace.ots.proxy",
    "namespace.ots.seal-after-ms",
    "namespace.ots.backfill-rows-per-second",
    "hadoop.http.authentication.type",
    "dfs.web.authentication.kerberos.principal",
    "dfs.web.authentication.kerberos.keytab",
    "logger.dir",
    "dfs.namenode.kerberos.principal",
};

}  // namespace

std::optional<KeyClass> ClassOfKey(std::string_view key) {
  const auto among = [key](const auto& keys) { return std::ranges::count(keys, key) > 0; };
  if (among(kReplicatedKeys)) return KeyClass::kReplicated;
  if (among(kKeysComparedAsText) || among(kKeysOfMirror)) return KeyClass::kCompared;
  return among(kLocalKeys) ? std::optional(KeyClass::kLocal) : std::nullopt;
}

ns::Settings ListClusterSettings(const daemon::ConfigReader& reader, const Config& config) {
  ns::Settings settings = {{ns::kGcDelaySetting, config.block_manager.gc_delay / kMillisecond},
                           {"whether there is a mirror", config.mirror.upload ? 1 : 0},
                           {ns::kWaitSetting, config.mirror.wait ? 1 : 0},
                           {ns::kSecuredSetting, config.security.kerberos.has_value() ? 1 : 0},
                           {ns::kTrashSetting, config.trash_interval_minutes},
                           {ns::kGoneSetting, config.block_manager.recovery.gone / kMillisecond}};
  if (config.mirror.upload && !config.mirror.bucket.has_value())
    settings[ns::kHistorySetting] = config.mirror.history / kMillisecond;
  for (const std::string_view key : kKeysComparedAsText)
    settings.emplace(key, Hash64(reader.Text(key)));
  return settings;
}

IdleKeys FindIdleKeys(const daemon::ConfigReader& reader, const Config& config) {
  IdleKeys idle;
  const auto check = [&](std::string_view key, std::string_view why, bool protects) {
    if (!reader.Has(key) || reader.Text(key).empty()) return;
    idle.all.push_back(MessageOf(reader.Error(key, Concat("has no effect ", why))));
    idle.misleading = idle.misleading || (protects && reader.Text(key) != "0");
  };
  const bool bucket = config.mirror.bucket.has_value();
  for (const daemon::KeyInfo& key : kNamespaced.keys.keys) {
    if (!bucket && key.name.starts_with(kMirrorPrefix)) {
      check(key.name, "without namespace.mirror.uri", key.name == ns::kRetentionSetting);
    } else if (bucket && key.name.starts_with("namespace.ots.")) {
      check(key.name, "with namespace.mirror.uri", key.name == "namespace.ots.history-minutes");
    }
  }
  return idle;
}

}  // namespace jfs::master
