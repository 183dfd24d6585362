#ifndef SERVER_DAEMON_STORE_SETTINGS_H_
#define SERVER_DAEMON_STORE_SETTINGS_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"

#include "core/blocks/object_store.h"
#include "core/s3/place.h"
#include "server/daemon/config_reader.h"
#include "storage/s3/s3_store.h"

namespace jfs::daemon {

// A bucket or a directory, for the blocks of a namespace or for the mirror.
struct StoreSettings {
  std::string name;  // of the namespace; empty for the mirror
  // "file:///DIRECTORY", "s3://BUCKET/DIRECTORY" or "oss://BUCKET.ENDPOINT/DIRECTORY". With
  // the first, the members below are empty.
  std::string uri;
  std::string endpoint, region;  // as in s3::Address, which has been checked; may be empty
  // Both set, or both empty for the credential chain. Never part of a message, nor is the proxy.
  std::string access_key, access_secret;
  std::string profile = {};  // of the credential chain
  std::string ca_file = {};  // empty: the authorities of the system
  std::string proxy = {};
  s3::Addressing addressing = s3::Addressing::kAuto;
  s3::BucketPolicy policy = {};

  s3::Address address() const { return {uri, endpoint, region, addressing, policy}; }
  // Returns the path of a file:// address, and an empty one for a bucket.
  std::string directory() const;
  bool is_bucket() const { return directory().empty(); }
};

// Reads the keys that begin with `prefix`, such as "namespace.mirror.". Errors never repeat the
// access key or its secret.
absl::StatusOr<StoreSettings> ReadStoreSettings(const ConfigReader& reader,
                                                const std::string& prefix);

storage::S3Options BucketOptions(const StoreSettings& store);
// Makes the client of a block store. A bucket is not contacted yet.
absl::StatusOr<std::shared_ptr<blocks::ObjectStore>> OpenStore(const StoreSettings& store);

}  // namespace jfs::daemon

#endif  // SERVER_DAEMON_STORE_SETTINGS_H_
