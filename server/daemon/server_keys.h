#ifndef SERVER_DAEMON_SERVER_KEYS_H_
#define SERVER_DAEMON_SERVER_KEYS_H_

#include "server/daemon/key_table.h"

// The keys of both servers, which can share one file.
namespace jfs::daemon {

// They describe the whole cluster, and are the defaults of a server's own keys (resolve.h).
inline constexpr KeyInfo kClusterKeys[] = {
    {"name", "test", "name of the namespace"},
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
};

extern const KeyTable kMasterKeys;
extern const KeyTable kDataServerKeys;

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_SERVER_KEYS_H_
