#include "server/daemon/command_line.h"
#include "server/daemon/http_settings.h"
#include "server/daemon/kerberos_settings.h"
#include "server/daemon/server_keys.h"

namespace jfs::daemon {
namespace {

constexpr KeyInfo kDataServerRows[] = {
    {"storage.namespace.rpc.address",
     "",
     "client addresses of all masters (required): emr-header-1:8101,emr-header-2:8101,…",
     {},
     KeyClass::kLocal,
     "masters"},
    kAuthentication,
    kMastersPrincipal,
    kRpcProtection,
    {"dfs.datanode.kerberos.principal", "",
     "principal of this server, which the masters must map to a superuser"},
    {"dfs.datanode.keytab.file", "", "keytab of this server's principal"},
    {"dfs.data.transfer.protection", "",
     "with Kerberos, the accepted protection of block transfers: one or more of authentication, "
     "integrity and privacy; default: the client's choice"},
    kEncryptData,
    Alias("storage.bind-host", kBindHostKey),
    {"storage.rpc.port", "6101",
     "port of the data transfer protocol, on which clients read and write blocks"},
    {"storage.ipc.port", "6102",
     "RPC port, on which clients ask for the visible length of a replica"},
    {"storage.http.port", "6104", "port of /status, /metrics, /health and WebHDFS"},
    Alias("storage.http.certificate-file", kHttpCertificateKey),
    Alias("storage.http.key-file", kHttpPrivateKey),
    Alias("storage.http.client-ca-file", kHttpClientCaKey),
    kHttpAuthentication,
    kHttpPrincipal,
    kHttpKeytab,
    {"storage.advertised-address", "",
     "IP address advertised to clients; default: the one that the masters see"},
    {"storage.advertised-hostname", "",
     "host name advertised to clients; default: this machine's name"},
    {"storage.temp-data-dirs", "",
     "local directories for replicas, separated by commas; default: storage.data-dirs. One of the "
     "two is required"},
    Alias("jfs.namespaces", kNameKey),
    Alias("storage.disk.reserve-bytes", kDiskReserveKey),
    Alias("storage.memory", kMemoryKey),
    {"storage.max-connections", "4096", "maximum number of client connections", {1, 1'000'000}},
    {"storage.webhdfs.max-requests",
     "2048",
     "WebHDFS requests that this server serves at once; further ones wait",
     {1, 100'000}},
    {"storage.pipeline.timeout-seconds",
     "60",
     "timeout for the next server of a pipeline, plus 5 s for each server downstream; keep it "
     "equal to the clients' dfs.client.socket-timeout",
     {1, 1'000'000, kSecondsUnit}},
    {"storage.gc.interval-seconds",
     "20",
     "pause between garbage collection rounds",
     {1, 1'000'000, kSecondsUnit}},
    {"storage.replica-cleanup.seconds",
     "60",
     "time without a writer after which the masters are asked whether a replica is still needed; "
     "also the interval for rechecking marked objects",
     {1, 1'000'000, kSecondsUnit}},
    {"storage.scrub.bytes-per-second",
     "1m",
     "rate at which the scrub verifies stored objects; 0 disables it",
     {0, kAnyNumber, kBytesUnit}},
    {"storage.scrub.period",
     "21d",
     "the scrub verifies each object once in this time, if its rate allows",
     {1, 1'000'000'000, kSecondsUnit}},
    {"storage.scrub.pause-seconds",
     "",
     "the former name of storage.scrub.period",
     {1, 1'000'000'000, kSecondsUnit},
     KeyClass::kLocal,
     "storage.scrub.period"},
    {"storage.orphan-search.hours",
     "24",
     "interval of the search for objects that belong to no file; 0 disables it",
     {0, 1'000'000, kHoursUnit}},
    {"storage.orphan-search.delete", "true", "delete orphans instead of only counting them"},
    {"storage.orphan-search.max-percent",
     "1",
     "no orphan is deleted if they are a larger part of all objects",
     {0, 100}},
    Alias("storage.log.level", kLogLevelKey),
    kLogDirectory,
    {"storage.data-dirs", "",
     "local directories of the cache for buckets, separated by commas; default: the first of "
     "storage.temp-data-dirs, with a quarter of its disk as capacity"},
    {"storage.data-dirs.capacities", "",
     "capacity of each cache directory, as in 80g,80g; default: that of its disk"},
    {"storage.watermark.high.ratio", "0.4",
     "fraction of the capacity at which cache eviction starts"},
    {"storage.watermark.low.ratio", "0.2",
     "fraction of the capacity at which cache eviction stops"},
    // JindoFS has this key too, and files with it must work.
    {.name = "storage.meta-dir",
     .help = "has no effect: the cache keeps its metadata with its data",
     .has_effect = false},
};

constexpr NamespaceField kDataServerFields[] = {
    {"oss.uri", "TEXT",
     "block store of namespace NAME (required): s3://BUCKET/DIRECTORY, "
     "oss://BUCKET.ENDPOINT/DIRECTORY or file:///DIRECTORY, which all data servers must share"},
    {"oss.endpoint", "TEXT",
     "endpoint of the bucket, as in https://minio.example:9000; default: Amazon for s3://, "
     "ENDPOINT for oss://"},
    {"oss.region", "TEXT",
     "region of the bucket; default: us-east-1 for s3://, the one in ENDPOINT for oss://"},
    {"oss.addressing", "TEXT",
     "path (path style), host (virtual-hosted style) or auto; default: auto, which is host for the "
     "large public clouds and path for all other stores"},
    {"oss.access.key", "TEXT",
     "id of the access key; default: credentials from the environment, a web identity, a profile "
     "file, the container or the instance's role"},
    {"oss.access.secret", "TEXT", "secret of the access key"},
    {"oss.profile", "TEXT", "take the credentials from this profile of the cloud's profile file"},
    {"oss.proxy", "TEXT", "proxy for the bucket and for STS, as in http://proxy.example:3128"},
    {"oss.ca-file", "TEXT",
     "CA certificates for verifying an https:// endpoint (PEM); default: the system's"},
    {"oss.encryption", "TEXT", "as store.encryption"},
    {"oss.encryption.key", "TEXT", "as store.encryption.key"},
    {"oss.storage-class", "TEXT", "as store.storage-class"},
    {"oss.requester-pays", "TEXT", "as store.requester-pays"},
    {"mode", "block", "the only mode: files are stored as blocks"},
};

}  // namespace

constinit const KeyTable kDataServerKeys = {.keys = kDataServerRows,
                                            .namespace_fields = kDataServerFields,
                                            .section = "bigboot-storage",
                                            .cluster_keys = kClusterKeys,
                                            .other_server = &kMasterKeys};

}  // namespace jfs::daemon
