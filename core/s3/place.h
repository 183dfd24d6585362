#ifndef CORE_S3_PLACE_H_
#define CORE_S3_PLACE_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace jfs::s3 {

// Where the name of the bucket stands in a URL.
enum class Addressing : uint8_t {
  // In the host at the public clouds that prefer or demand it, if the bucket's name can be part of
  // a host name. Otherwise in the path, which needs no wildcard in DNS or in the certificate.
  kAuto,
  kPath,  // https://HOST/BUCKET/NAME
  kHost,  // https://BUCKET.HOST/NAME
};

// What the owner of a bucket demands of each request.
struct BucketPolicy {
  enum class Encryption : uint8_t { kDefault, kS3, kKms, kCustomer };
  Encryption encryption = Encryption::kDefault;
  // kKms: the id of a key, or empty. kCustomer: the secret key and its MD5, in Base64.
  std::string key = {}, key_md5 = {};
  std::string storage_class = {};  // empty: the default
  bool requester_pays = false;
};

// How people say where a store is.
struct Address {
  // "s3://BUCKET/DIRECTORY" or "oss://BUCKET.ENDPOINT/DIRECTORY". The second form is Alibaba
  // Cloud's, whose object store also understands S3. The directory may be missing.
  std::string uri;
  // The service, such as "https://minio.example:9000". If this is empty, an s3 address means
  // Amazon, and an oss address has its endpoint in `uri`.
  std::string endpoint;
  // The region, which is part of signatures. Empty: the one in the endpoint of an oss address, or
  // "us-east-1".
  std::string region;
  // For oss addresses kAuto means kHost, because their service refuses the other form.
  Addressing addressing = Addressing::kAuto;
  BucketPolicy policy = {};
};

// The same, as requests need it.
struct Place {
  std::string scheme;       // "https" or "http"
  std::string host;         // the value of the Host header
  std::string bucket_path;  // "/BUCKET", or empty if the bucket is in `host`
  std::string directory;    // empty, or ends with '/'
  std::string region;
  std::string bucket;
  BucketPolicy policy = {};
};

// InvalidArgument says what is wrong with the address.
absl::StatusOr<Place> FindPlace(const Address& address);

// Returns whether `uri` has the bucket and the directory of `place`, at whatever endpoint. Extra
// slashes and "." do not count, because some services and proxies remove them.
bool IsAt(const Place& place, std::string_view uri);

}  // namespace jfs::s3

#endif  // CORE_S3_PLACE_H_
