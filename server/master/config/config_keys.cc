#include "server/daemon/http_settings.h"
#include "server/daemon/kerberos_settings.h"
#include "server/master/config/config.h"

namespace jfs::master {
namespace {

constexpr daemon::KeyInfo kKeys[] = {
    {"namespace.backend.type", "rocksdb",
     "rocksdb: one master alone; raft: the masters of initial-conf; ots: any number of masters, "
     "whose log is in Tablestore"},
    {"namespace.backend.raft.initial-conf", "",
     "the masters, the same on all of them: "
     "emr-header-1:8103:0,emr-header-2:8103:0,emr-header-3:8103:0"},
    {"namespace.backend.raft.hostname", "",
     "this master's entry in initial-conf: host, or host:port if the list has a host more than "
     "once; default: this machine's name"},
    {"namespace.backend.raft.election-timeout-ms", "1000",
     "how long followers wait for a leader before they elect another"},
    {"namespace.backend.raft.heartbeat-ms", "100", "how often a leader sends a sign of life"},
    {"jfs.namespace.server.rpc-address", "",
     "client addresses of the masters in the order of initial-conf: emr-header-1:8101,…"},
    {"namespace.bind-host", "", "address that all ports listen on; default: every address"},
    {"namespace.rpc.bind-host", "", "the same for the ports of clients only"},
    {"namespace.http.bind-host", "", "the same for namespace.http.port only"},
    {"namespace.peer.bind-host", "",
     "the same for the port of the masters only; connections to the others come from it, too"},
    {"namespace.rpc.port", "8101", "client port of the first namespace"},
    {"namespace.rpc.threads", "",
     "threads that read the calls of clients and send the answers; 0: the main thread does that; "
     "default: 2 with four processors or more, else 0"},
    {"namespace.http.port", "8104", "port of /status, /metrics, /health and WebHDFS"},
    {"namespace.http.certificate-file", "", daemon::kHttpCertificateHelp},
    {"namespace.http.key-file", "", daemon::kHttpKeyHelp},
    {"namespace.http.client-ca-file", "", daemon::kHttpClientsHelp},
    daemon::kHttpAuthentication,
    daemon::kHttpPrincipal,
    daemon::kHttpKeytab,
    {"dfs.webhdfs.enabled", "false",
     "serve WebHDFS and the page /browse on the HTTP port, to programs on this machine and to "
     "namespace.webhdfs.hosts"},
    {"namespace.webhdfs.hosts", "",
     "other machines that may use WebHDFS, as any user but a superuser: addresses, networks such "
     "as 10.0.0.0/24, host names, masters, or *"},
    {"namespace.webhdfs.names", "",
     "host names by which clients of WebHDFS call this master, if the other settings lack them"},
    {"namespace.meta-dir", "", "local directory of the log and the state (required)"},
    {"jfs.namespaces", "test", "names of the namespaces, separated by commas"},
    {"namespace.log.segment-bytes", "67108864", "size of one segment of the log"},
    {"namespace.log.writer", "auto",
     "how the log is written: io_uring; thread, which is better if other programs keep all "
     "processors busy; auto: io_uring if the kernel allows it"},
    {"namespace.log.level", "info", "trace, debug, info, warn or error"},
    daemon::kLogDirectory,
    {"namespace.disk.reserve-bytes", "1073741824",
     "with less free space than this, writes are refused"},
    {"namespace.retry-cache.bytes", "268435456",
     "memory for the results of recent calls, the same on all masters"},
    {"dfs.permissions.superusergroup", "supergroup", "members of this group may do everything"},
    {"namespace.superuser.hosts", "local,masters",
     "where superusers may call from: addresses, networks such as 10.0.0.0/24, host names, local "
     "(this machine), masters, or * (everywhere); with Kerberos and without this key, they may "
     "call from everywhere"},
    {"namespace.superuser.elsewhere", "ordinary",
     "what a superuser is at other addresses: an ordinary user, or refused"},
    {"namespace.data-server.hosts", "*",
     "where else data servers may call from; a list like namespace.superuser.hosts"},
    {"namespace.peer.hosts", "local,masters",
     "who may connect to the port of the masters; a list like namespace.superuser.hosts"},
    {"namespace.peer.tls", "",
     "TLS between masters: off; accept, while you switch one master after the other; only; "
     "default: only if there is a key, else off"},
    {"namespace.peer.secret-file", "",
     "file with the key that all masters share, from: openssl rand -hex 32"},
    {"namespace.peer.certificate-file", "",
     "instead of a shared key: certificate for this master's host in initial-conf (PEM)"},
    {"namespace.peer.key-file", "", "private key of that certificate (PEM)"},
    {"namespace.peer.ca-file", "", "authorities that sign the certificates of masters (PEM)"},
    daemon::kAuthentication,
    daemon::kMastersPrincipal,
    {"dfs.namenode.keytab.file", "", "file with the keys of that principal"},
    daemon::kRpcProtection,
    daemon::kAuthToLocal,
    {"dfs.namenode.delegation.token.renew-interval", "86400000",
     "milliseconds for which a delegation token holds, unless it is renewed"},
    {"dfs.namenode.delegation.token.max-lifetime", "604800000",
     "milliseconds after which no renewal keeps it"},
    {"dfs.block.access.token.lifetime", "600",
     "with Kerberos, minutes for which data servers accept a block token"},
    daemon::kEncryptData,
    {"hadoop.proxyuser.NAME.users", "", "users that user NAME may act for, or *"},
    {"hadoop.proxyuser.NAME.groups", "", "groups whose members it may act for, or *"},
    {"hadoop.proxyuser.NAME.hosts", "",
     "where it may do so; a list like namespace.superuser.hosts"},
    {"hadoop.security.authorization", "false", "check the four kinds of lists below"},
    {"security.NAME.acl", "",
     "who may call the service NAME, such as client.protocol: users, a blank, groups; default: *"},
    {"security.NAME.acl.blocked", "", "who may not"},
    {"security.NAME.hosts", "", "where they may call from; default: *"},
    {"security.NAME.hosts.blocked", "", "where not"},
    {"hadoop.user.group.static.mapping.overrides", "",
     "groups of users instead of the system's: alice=staff,users;bob=staff"},
    {"dfs.namenode.fs-limits.min-block-size", "1048576",
     "smallest block size of a new file; 0: any"},
    {"dfs.namenode.lease-hard-limit-sec", "1200",
     "seconds after which the files of a silent writer are closed; another client may take a file "
     "over after 60"},
    {"dfs.blocksize", "134217728", "default block size told to clients"},
    {"dfs.replication", "3", "default replication told to clients"},
    {"fs.trash.interval", "0",
     "minutes that deleted files stay in the trash at least; then the leader deletes them; 0: no "
     "trash"},
    {"fs.trash.checkpoint.interval", "0",
     "minutes between two looks of the leader at the trash; 0: fs.trash.interval"},
    {"namespace.gc.delay-seconds", "600",
     "how long the contents of deleted files stay in the block store at least"},
    {"namespace.deleted-contents-minutes", "",
     "the same in minutes; counts only without namespace.gc.delay-seconds"},
    {"namespace.data-server.gone-seconds", "600",
     "how long a block recovery waits for a silent data server that may have the only replica"},
    {"namespace.audit.level", "changes",
     "what the audit log records: changes, with administration and denied calls; all, with reads; "
     "or off"},
    {"namespace.audit.file", "", "the audit log; default: audit.log in namespace.meta-dir"},
    {"namespace.audit.file-bytes", "67108864",
     "an audit log of this size gets a number, and a new one begins; 0: never"},
    {"namespace.audit.old-files", "9", "how many audit logs with a number are kept"},
    {"namespace.ots.instance", "", "Tablestore instance of the mirror, such as emr-jfs"},
    {"namespace.ots.endpoint", "",
     "address of the instance: http://emr-jfs.cn-hangzhou.vpc.tablestore.aliyuncs.com"},
    {"namespace.ots.accessKey", "", "id of the access key for the instance"},
    {"namespace.ots.accessSecret", "", "secret of the access key for the instance"},
    {"namespace.ots.ca-file", "",
     "authorities that sign the certificate of an https:// endpoint (PEM); default: the system's"},
    {"namespace.ots.seal-after-ms", "30000",
     "a recovery seals the mirror after its writer was silent for this time; a living writer sends "
     "a sign of life every 10000"},
    {"namespace.ots.history-minutes", "60",
     "how long the mirror keeps its journal for 'jindo jfs -history' and -undelete"},
    {"namespace.ots.outbox-bytes", "1073741824",
     "how much may wait for the mirror; with more, the mirror is stale until a back-fill; the same "
     "on all masters"},
    {"namespace.ots.backfill-rows-per-second", "20000",
     "how many rows a back-fill copies to the mirror in a second at most; while clients write, it "
     "is "
     "a quarter"},
    {"namespace.backend.raft.async.ots.enabled", "false",
     "keep a copy of the namespace in Tablestore; later than at the first start of the cluster, "
     "this "
     "needs 'jindo jfs -metaBackfill', too"},
    {"namespace.backend.rocksdb.async.ots.enabled", "false",
     "the same for namespace.backend.type=rocksdb"},
    {"namespace.backend.raft.ots.wait", "false",
     "clients get an answer only when the copy in Tablestore has the changes, too; then the loss "
     "of "
     "all masters loses nothing that was acknowledged"},
    {"namespace.backend.rocksdb.ots.wait", "false", "the same for namespace.backend.type=rocksdb"},
    {"namespace.backend.raft.recovery.mode", "false",
     "start from the copy in Tablestore, read-only, with an empty meta-dir on every master"},
    {"namespace.backend.rocksdb.recovery.mode", "false",
     "the same for namespace.backend.type=rocksdb"},
    {"namespace.backend.ots.recovery.mode", "false",
     "go on with the mirror of a cluster with another backend, once that cluster has stopped"},
};

constexpr std::string_view kForDataServers = "has no effect: only data servers read it";
constexpr daemon::NamespaceField kNamespaceFields[] = {
    {"rpc.port", "PORT", "client port of namespace NAME"},
    {"mode", "block", "the only mode: files are kept as blocks"},
    {"permission.method", "unix", "the only method: owners, modes and ACLs"},
    {"keep-name", "BOOL", "true: the cluster has this name already, though it is no host name"},
    {"oss.uri", "TEXT", kForDataServers, false},
    {"oss.endpoint", "TEXT", kForDataServers, false},
    {"oss.region", "TEXT", kForDataServers, false},
    {"oss.ca-file", "TEXT", kForDataServers, false},
    {"oss.access.key", "TEXT", kForDataServers, false},
    {"oss.access.secret", "TEXT", kForDataServers, false},
};

constexpr daemon::TaskInfo kTasks[] = {
    {kRestore, "DIR",
     "Prepare the empty meta directory for a new cluster that begins with the backup in DIR, then "
     "end"},
    {kRescue, "",
     "Prepare the meta directory for a new cluster that begins with what is there, because the "
     "disks of the other masters are lost, then end"},
    {kMoved, "",
     "Say that the meta directory was copied here after its master had stopped, and that nothing "
     "has changed it since, then end"},
};

}  // namespace

constinit const daemon::ProgramInfo kNamespaced = {
    .name = "namespaced",
    .description = "One master of the namespace service.",
    .config_file = "conf/namespace.cfg",
    .keys = {.keys = kKeys, .namespace_fields = kNamespaceFields, .section = "bigboot-namespace"},
    .tasks = kTasks,
};

}  // namespace jfs::master
