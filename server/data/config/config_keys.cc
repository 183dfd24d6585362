#include "server/daemon/http_settings.h"
#include "server/daemon/kerberos_settings.h"
#include "server/data/config/config.h"

namespace jfs::data_server {
namespace {

constexpr daemon::KeyInfo kKeys[] = {
    {"storage.namespace.rpc.address", "",
     "client addresses of all masters (required): emr-header-1:8101,emr-header-2:8101,…"},
    daemon::kAuthentication,
    daemon::kMastersPrincipal,
    daemon::kRpcProtection,
    {"dfs.datanode.kerberos.principal", "",
     "principal of this server; the masters' rules must make a superuser of it"},
    {kKeytabKey, "", "file with the keys of that principal"},
    {"dfs.data.transfer.protection", "",
     "with Kerberos, how blocks must travel: one or more of authentication, integrity and privacy; "
     "default: as the client likes"},
    daemon::kEncryptData,
    {"storage.bind-host", "", "address that all ports listen on; default: every address"},
    {"storage.rpc.port", "6101", "port on which clients read and write blocks"},
    {"storage.ipc.port", "6102", "port on which clients ask for the length of a block"},
    {"storage.http.port", "6104", "port of /status, /metrics and /health"},
    {"storage.http.certificate-file", "", daemon::kHttpCertificateHelp},
    {"storage.http.key-file", "", daemon::kHttpKeyHelp},
    {"storage.http.client-ca-file", "", daemon::kHttpClientsHelp},
    daemon::kHttpAuthentication,
    daemon::kHttpPrincipal,
    daemon::kHttpKeytab,
    {"storage.advertised-address", "",
     "numeric address that clients are told; default: the one that the masters see"},
    {"storage.advertised-hostname", "",
     "host name that clients are told; default: this machine's name"},
    {"storage.temp-data-dirs", "",
     "local directories for blocks that are being written, separated by commas; default: "
     "storage.data-dirs. One of the two is required"},
    {"jfs.namespaces", "test", "names of the namespaces, separated by commas"},
    {"storage.disk.reserve-bytes", "1073741824",
     "with less free space than this, new blocks are refused"},
    {"storage.max-connections", "4096", "how many clients may be connected at the same time"},
    {"storage.pipeline.timeout-seconds", "60",
     "how long a server waits for the next one of a pipeline, plus 5 s for each server downstream; "
     "keep it at the clients' dfs.client.socket-timeout"},
    {"storage.gc.interval-seconds", "20", "pause between two rounds of garbage collection"},
    {"storage.replica-cleanup.seconds", "60",
     "after so long without a writer, the masters are asked whether a replica is still needed"},
    {"storage.scrub.bytes-per-second", "1048576",
     "how fast stored objects are read and verified in the background; 0: never"},
    {"storage.scrub.pause-seconds", "3600", "pause before each pass over all objects"},
    {"storage.orphan-search.hours", "0",
     "how often this server looks for objects that no file ever got; 0: never"},
    {"storage.orphan-search.delete", "false",
     "delete those objects, not only count them: true or false"},
    {"storage.log.level", "info", "trace, debug, info, warn or error"},
    daemon::kLogDirectory,
    {"storage.data-dirs", "",
     "local directories of the cache for buckets, separated by commas; default: 1 GiB in the first "
     "of storage.temp-data-dirs"},
    {"storage.data-dirs.capacities", "",
     "capacity of each of them, as in 80g,80g; default: that of their disks"},
    {"storage.watermark.high.ratio", "0.4",
     "part of the capacity above which the cache drops what was not used lately"},
    {"storage.watermark.low.ratio", "0.2", "part of the capacity that it keeps then"},
    // JindoFS has this key too, and files with it must work.
    {"storage.meta-dir", "", "has no effect: the cache is empty after each start", false},
};

constexpr daemon::NamespaceField kFields[] = {
    {"oss.uri", "TEXT",
     "where its blocks are kept (required): s3://BUCKET/DIRECTORY, oss://BUCKET.ENDPOINT/DIRECTORY "
     "or file:///DIRECTORY, which all data servers must share"},
    {"oss.endpoint", "TEXT",
     "service of the bucket, as in https://minio.example:9000; default: Amazon for s3://, ENDPOINT "
     "for oss://"},
    {"oss.region", "TEXT",
     "region of the bucket; default: us-east-1 for s3://, the one in ENDPOINT for oss://"},
    {"oss.access.key", "TEXT", "id of the access key; required with s3:// and oss://"},
    {"oss.access.secret", "TEXT", "secret of the access key; required with s3:// and oss://"},
    {"oss.ca-file", "TEXT",
     "authorities that sign the certificate of an https:// endpoint (PEM); default: the system's"},
    {"mode", "block", "the only mode: files are kept as blocks"},
};

}  // namespace

constinit const daemon::ProgramInfo kStoraged = {
    .name = "storaged",
    .description = "A data server: takes the blocks of clients to the object store and back.",
    .config_file = "conf/storage.cfg",
    .keys = {.keys = kKeys, .namespace_fields = kFields, .section = "bigboot-storage"},
};

}  // namespace jfs::data_server
