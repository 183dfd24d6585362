#ifndef SERVER_DAEMON_SERVER_KEYS_H_
#define SERVER_DAEMON_SERVER_KEYS_H_

#include "server/daemon/key_table.h"

// The keys of both servers, which can share one file.
namespace jfs::daemon {

inline constexpr uint64_t kYearMinutes = uint64_t{366} * 24 * 60;

inline constexpr KeyInfo kNameKey = {"name", "test",
                                     "name of the namespace, or several names separated by commas"};
inline constexpr KeyInfo kRetentionKey = {"retention",
                                          "1d",
                                          "every moment of this time can be recovered from the "
                                          "store, with its file data; identical on all masters",
                                          {0, kYearMinutes, kMinutesUnit}};
inline constexpr KeyInfo kBindHostKey = {"bind-host", "",
                                         "listen address of all ports; default: all addresses"};
inline constexpr KeyInfo kLogLevelKey = {"log.level", "info",
                                         "trace, debug, info, warn or error; reloaded on SIGHUP"};
inline constexpr KeyInfo kDiskReserveKey = {
    "disk.reserve",
    "1g",
    "free space that a server leaves on each disk. Below it, a master rejects writes, until 25% "
    "more is free; at least two log segments, or 0",
    {0, kAnyNumber, kBytesUnit}};
inline constexpr KeyInfo kMemoryKey = {
    "memory",
    "",
    "memory of a server, from which it derives its buffers and caches; default: the limit of its "
    "cgroup, or else that of the machine",
    {256 << 20, kAnyNumber, kBytesUnit}};
inline constexpr KeyInfo kHttpCertificateKey = {
    "http.certificate-file", "",
    "certificate of the HTTP port, with its chain (PEM); with it, the port speaks only HTTPS"};
inline constexpr KeyInfo kHttpPrivateKey = {"http.key-file", "",
                                            "private key of that certificate (PEM)"};
inline constexpr KeyInfo kHttpClientCaKey = {
    "http.client-ca-file", "",
    "CA certificates for verifying clients (PEM); with it, HTTP clients must authenticate"};

// They describe the whole cluster, and are the defaults of a server's own keys (resolve.h).
inline constexpr KeyInfo kClusterKeys[] = {
    kNameKey,
    {"masters", "",
     "hosts of the masters, as in m1,m2,m3. With host:port, the peer port is the client port plus "
     "2"},
    {"dir", "",
     "existing local directory, in which a master creates master/ and a data server data/"},
    {"store.uri", "",
     "store for the blocks and the mirror: s3://BUCKET/DIRECTORY, oss://BUCKET.ENDPOINT/DIRECTORY "
     "or file:///DIRECTORY"},
    {"store.endpoint", "",
     "endpoint of the bucket, such as https://minio.example:9000; default: Amazon's"},
    {"store.region", "", "region of the bucket; default: us-east-1"},
    {"store.access.key", "", "id of the access key; default: the cloud's credential chain"},
    {"store.access.secret", "", "secret of the access key"},
    {"store.profile", "", "profile in the credential chain"},
    {"store.ca-file", "",
     "CA certificates for verifying the endpoint (PEM); default: the system's"},
    {"store.proxy", "", "proxy for the bucket, as in http://proxy.example:3128"},
    {"store.addressing", "", "where URLs have the bucket's name: auto, path or host"},
    {"store.encryption", "",
     "server-side encryption of new objects: SSE-S3, SSE-KMS or SSE-C; default: the bucket's"},
    {"store.encryption.key", "",
     "for SSE-KMS the id of a key, if not the default one; for SSE-C 32 bytes in Base64"},
    {"store.storage-class", "",
     "storage class of new objects, such as INTELLIGENT_TIERING; default: the bucket's"},
    {"store.requester-pays", "", "true for a bucket whose requests are billed to the requester"},
    kRetentionKey,
    kBindHostKey,
    kLogLevelKey,
    kDiskReserveKey,
    kMemoryKey,
    kHttpCertificateKey,
    kHttpPrivateKey,
    kHttpClientCaKey,
};

extern const KeyTable kMasterKeys;
extern const KeyTable kDataServerKeys;

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_SERVER_KEYS_H_
