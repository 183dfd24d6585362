#include "server/daemon/http_settings.h"
#include "server/daemon/kerberos_settings.h"
#include "server/master/config/config.h"

namespace jfs::master {
namespace {

constexpr daemon::KeyInfo kKeys[] = {
    {"namespace.backend.type", "rocksdb",
     "raft: the masters of initial-conf; rocksdb: a standalone master; ots: any number of masters, "
     "with their log in Tablestore"},
    {"namespace.backend.raft.initial-conf", "",
     "all masters, identical on each: emr-header-1:8103:0,emr-header-2:8103:0,emr-header-3:8103:0"},
    {"namespace.backend.raft.hostname", "",
     "this master's entry in initial-conf: host, or host:port if the host is listed more than "
     "once; default: this machine's name"},
    {"namespace.backend.raft.election-timeout-ms", "1000",
     "Raft election timeout, at least 300; masters may differ while you change it"},
    {"namespace.backend.raft.heartbeat-ms", "100",
     "heartbeat interval of the leader, at most a third of the election timeout"},
    {"jfs.namespace.server.rpc-address", "",
     "client addresses of the masters in the order of initial-conf: emr-header-1:8101,…"},
    {"namespace.bind-host", "", "listen address of all ports; default: all addresses"},
    {"namespace.rpc.bind-host", "", "listen address of the client ports"},
    {"namespace.http.bind-host", "", "listen address of the HTTP port"},
    {"namespace.peer.bind-host", "",
     "listen address of the peer port, and source address of peer connections"},
    {"namespace.rpc.port", "8101", "client port of the first namespace"},
    {"namespace.rpc.threads", "",
     "threads that read client RPCs and send responses, at most 16; 0: the main thread does; "
     "default: 2 with four or more CPUs, else 0"},
    {"namespace.http.port", "8104", "port of /status, /metrics, /health and WebHDFS"},
    {"namespace.http.certificate-file", "", daemon::kHttpCertificateHelp},
    {"namespace.http.key-file", "", daemon::kHttpKeyHelp},
    {"namespace.http.client-ca-file", "", daemon::kHttpClientsHelp},
    daemon::kHttpAuthentication,
    daemon::kHttpPrincipal,
    daemon::kHttpKeytab,
    {"dfs.webhdfs.enabled", "false",
     "serve WebHDFS and /browse on the HTTP port, to this machine and to namespace.webhdfs.hosts"},
    {"namespace.webhdfs.hosts", "",
     "other machines that may use WebHDFS, as any user but a superuser: addresses, networks such "
     "as 10.0.0.0/24, host names, masters, or *"},
    {"namespace.webhdfs.names", "",
     "additional host names under which WebHDFS clients reach this master"},
    {"namespace.webhdfs.max-requests", "256",
     "WebHDFS requests that a master serves at once; further ones wait"},
    {"namespace.meta-dir", "",
     "local directory for the log and the state; required, and must exist"},
    {"jfs.namespaces", "test", "names of the namespaces, separated by commas"},
    {"namespace.log.segment-bytes", "67108864",
     "size of a log segment; the state is flushed about once per segment, and a master retains "
     "four to seven segments, or up to 16 while it sends a snapshot"},
    {"namespace.log.writer", "auto",
     "io_uring; thread, which is better if other programs keep all CPUs busy; auto: io_uring if "
     "the kernel allows it"},
    {"namespace.log.level", "info", "trace, debug, info, warn or error"},
    daemon::kLogDirectory,
    {"namespace.disk.reserve-bytes", "1073741824",
     "writes are rejected when free space falls below this, and resume at 25% above it; at least "
     "two log segments, or 0 for no reserve"},
    {"namespace.retry-cache.bytes", "268435456",
     "size of the retry cache, which returns the original result to a retried RPC; identical on "
     "all masters"},
    {"dfs.permissions.superusergroup", "supergroup", "the group of superusers"},
    {"namespace.superuser.hosts", "local,masters",
     "where superusers may connect from: addresses, networks such as 10.0.0.0/24, host names, "
     "local (this machine), masters, or * (anywhere); with Kerberos and without this key: "
     "anywhere"},
    {"namespace.superuser.elsewhere", "ordinary",
     "how a superuser is treated at other addresses: ordinary (as an ordinary user) or refused"},
    {"namespace.data-server.hosts", "*",
     "where else data servers may connect from; a list like namespace.superuser.hosts"},
    {"namespace.peer.hosts", "local,masters",
     "who may connect to the peer port; a list like namespace.superuser.hosts"},
    {"namespace.peer.tls", "",
     "TLS between masters: off; accept, during a rolling change; only; default: only if a key is "
     "configured, else off"},
    {"namespace.peer.secret-file", "",
     "file with the key that all masters share, from: openssl rand -hex 32"},
    {"namespace.peer.certificate-file", "",
     "instead of a shared key: certificate for this master's host in initial-conf (PEM)"},
    {"namespace.peer.key-file", "", "private key of that certificate (PEM)"},
    {"namespace.peer.ca-file", "", "CA certificates for verifying other masters (PEM)"},
    daemon::kAuthentication,
    daemon::kMastersPrincipal,
    {"dfs.namenode.keytab.file", "", "keytab of the masters' principal"},
    daemon::kRpcProtection,
    daemon::kAuthToLocal,
    {"dfs.namenode.delegation.token.renew-interval", "86400000",
     "milliseconds after which a delegation token expires unless it is renewed"},
    {"dfs.namenode.delegation.token.max-lifetime", "604800000",
     "milliseconds after which a delegation token can no longer be renewed"},
    {"dfs.block.access.token.lifetime", "600",
     "with Kerberos, lifetime of a block token in minutes"},
    daemon::kEncryptData,
    {"hadoop.proxyuser.NAME.users", "", "users whom the proxy user NAME may impersonate, or *"},
    {"hadoop.proxyuser.NAME.groups", "",
     "groups whose members the proxy user NAME may impersonate, or *"},
    {"hadoop.proxyuser.NAME.hosts", "",
     "where the proxy user NAME may connect from; a list like namespace.superuser.hosts"},
    {"dfs.namenode.ip-proxy-users", "",
     "proxy users that are Routers, and so are trusted with the address and call id of their "
     "clients"},
    {"namespace.router.observer-seconds", "0",
     "if not 0, this master is an observer for Routers once it has been a follower for so long; "
     "must exceed their cache TTL plus their heartbeat interval"},
    {"hadoop.security.authorization", "false", "enforce the service ACLs security.NAME.*"},
    {"security.NAME.acl", "",
     "who may call the service NAME, such as client.protocol: users, a space, groups; default: *"},
    {"security.NAME.acl.blocked", "", "who may not call the service NAME"},
    {"security.NAME.hosts", "", "where the service NAME may be called from; default: *"},
    {"security.NAME.hosts.blocked", "", "where the service NAME may not be called from"},
    {"hadoop.user.group.static.mapping.overrides", "",
     "static group mapping that overrides the system's: alice=staff,users;bob=staff"},
    {"dfs.namenode.fs-limits.min-block-size", "1048576",
     "minimum block size of a new file; 0: no minimum"},
    {"dfs.namenode.lease-hard-limit-sec", "1200",
     "lease hard limit, after which the masters close a file whose lease was not renewed; the soft "
     "limit is 60"},
    {"dfs.blocksize", "134217728",
     "default block size for clients; only superusers can write with more than 2 GiB"},
    {"dfs.replication", "3",
     "default replication factor for clients; only superusers can write with more than 32"},
    {"fs.trash.interval", "0", "minimum retention of files in the trash, in minutes; 0: no trash"},
    {"fs.trash.checkpoint.interval", "0",
     "minutes between trash checkpoints; 0: fs.trash.interval"},
    {"namespace.gc.delay-seconds", "600",
     "how long deleted data is retained before garbage collection; at most a week"},
    {"namespace.deleted-contents-minutes", "",
     "the same in minutes; ignored if namespace.gc.delay-seconds is set"},
    {"namespace.data-server.gone-seconds", "600",
     "how long block recovery waits for an unresponsive data server that may have the only copy of "
     "synced bytes; for bytes that were only flushed, it waits at most 90 s"},
    {"namespace.audit.level", "changes",
     "what the audit log records: changes, with administration and denied calls; all, with reads; "
     "or off"},
    {"namespace.audit.file", "", "the audit log; default: audit.log in namespace.meta-dir"},
    {"namespace.audit.file-bytes", "67108864", "size at which the audit log is rotated; 0: never"},
    {"namespace.audit.old-files", "9", "number of rotated audit logs to keep"},
    {"namespace.ots.instance", "",
     "Tablestore instance, such as emr-jfs; required for a mirror, a recovery or the ots backend"},
    {"namespace.ots.endpoint", "",
     "endpoint of the instance: http://emr-jfs.cn-hangzhou.vpc.tablestore.aliyuncs.com"},
    {"namespace.ots.accessKey", "",
     "id of the access key for the instance; default: Alibaba Cloud's credential chain, which "
     "includes the RAM role"},
    {"namespace.ots.accessSecret", "", "secret of the access key for the instance"},
    {"namespace.ots.ca-file", "",
     "CA certificates for verifying an https:// endpoint (PEM); default: the system's"},
    {"namespace.ots.proxy", "", "proxy for Tablestore, as in http://proxy.example:3128"},
    {"namespace.ots.seal-after-ms", "30000",
     "how long the mirror must be idle before a recovery seals it; a live writer sends a heartbeat "
     "every 10000, so lower this only for tests"},
    {"namespace.ots.history-minutes", "60",
     "journal retention for 'jindo jfs -history' and -undelete"},
    {"namespace.ots.outbox-bytes", "1073741824",
     "size limit of the outbox, beyond which the mirror is stale until a backfill; identical on "
     "all masters"},
    {"namespace.ots.backfill-rows-per-second", "20000",
     "rate limit of a backfill; a quarter of it applies while clients are writing"},
    {"namespace.backend.raft.async.ots.enabled", "false",
     "keep a mirror in Tablestore; an existing cluster also needs 'jindo jfs -metaBackfill'"},
    {"namespace.backend.rocksdb.async.ots.enabled", "false",
     "the same for namespace.backend.type=rocksdb"},
    {"namespace.backend.raft.ots.wait", "false",
     "responses wait for the mirror, so that losing all masters loses nothing acknowledged; "
     "identical on all masters"},
    {"namespace.backend.rocksdb.ots.wait", "false", "the same for namespace.backend.type=rocksdb"},
    {"namespace.backend.raft.recovery.mode", "false",
     "recover from the mirror into an empty meta-dir on every master, and stay read-only"},
    {"namespace.backend.rocksdb.recovery.mode", "false",
     "the same for namespace.backend.type=rocksdb"},
    {"namespace.backend.ots.recovery.mode", "false",
     "take over the mirror of a stopped cluster with another backend"},
};

constexpr std::string_view kForDataServers = "has no effect: only data servers read it";
constexpr daemon::NamespaceField kNamespaceFields[] = {
    {"rpc.port", "PORT", "client port of namespace NAME"},
    {"mode", "block", "the only mode: files are stored as blocks"},
    {"permission.method", "unix", "the only method: owners, modes and ACLs"},
    {"keep-name", "BOOL",
     "true: accept a name that the cluster already has, although it is not a valid host name"},
    {"oss.uri", "TEXT", kForDataServers, false},
    {"oss.endpoint", "TEXT", kForDataServers, false},
    {"oss.region", "TEXT", kForDataServers, false},
    {"oss.ca-file", "TEXT", kForDataServers, false},
    {"oss.addressing", "TEXT", kForDataServers, false},
    {"oss.proxy", "TEXT", kForDataServers, false},
    {"oss.profile", "TEXT", kForDataServers, false},
    {"oss.access.key", "TEXT", kForDataServers, false},
    {"oss.access.secret", "TEXT", kForDataServers, false},
};

constexpr daemon::TaskInfo kTasks[] = {
    {kRestore, "DIR",
     "Initialize the empty meta directory for a new cluster from the backup in DIR, and exit"},
    {kRescue, "",
     "Turn the meta directory into that of a new cluster, after the other masters' disks were "
     "lost, and exit"},
    {kMoved, "",
     "Confirm that the meta directory was copied here after its master had stopped, and is "
     "unchanged since, and exit"},
};

}  // namespace

constinit const daemon::ProgramInfo kNamespaced = {
    .name = "namespaced",
    .description = "A NameRaft master: serves and replicates the metadata.",
    .config_file = "conf/namespace.cfg",
    .keys = {.keys = kKeys, .namespace_fields = kNamespaceFields, .section = "bigboot-namespace"},
    .tasks = kTasks,
};

}  // namespace jfs::master
