#ifndef CORE_S3_REQUEST_H_
#define CORE_S3_REQUEST_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/s3/place.h"

// Requests to a store with Amazon's S3 protocol, as data. Client signs and sends them.
namespace jfs::s3 {

struct Parameter {
  std::string name;
  std::string value;
};

struct Header {
  std::string name;
  std::string value;
  friend bool operator==(const Header&, const Header&) = default;
};

// A request before it is signed. Path and query are not encoded yet.
struct Request {
  std::string method;
  std::string path;
  std::vector<Parameter> query;
  std::vector<Header> headers;  // without Host, and without those that belong to the signature
  std::string body;             // empty if the body is part of a file
  // Whether an answer with status 200 can still be an error: see FindLateError.
  bool late_errors = false;
};

// Returns what follows the host in the request's URL. The signature covers exactly this text.
std::string EncodeTarget(const Request& request);

// Adds the headers with which a request of this file complies with a policy.
void ApplyPolicy(const BucketPolicy& policy, Request* request);

inline constexpr char kCrc32cHeader[] = "x-amz-checksum-crc32c";
// Returns the value of that header.
std::string EncodeCrc32c(uint32_t crc32c);

// Parts of an upload must have at least 5 MiB, except the last one. There may be 10,000.
inline constexpr uint64_t kMaxParts = 10'000;
// So many objects can be deleted with one request.
inline constexpr size_t kMaxDeletions = 1'000;

// These build the requests for one object, `name`, or for all objects of a store.
Request PutObject(const Place& place, std::string_view name);
Request GetObject(const Place& place, std::string_view name);
// Asks for the bytes [offset, offset + length). REQUIRES: length > 0.
Request GetRange(const Place& place, std::string_view name, uint64_t offset, uint64_t length);
Request HeadObject(const Place& place, std::string_view name);
Request DeleteObject(const Place& place, std::string_view name);
// REQUIRES: 1 <= names.size() <= kMaxDeletions.
Request DeleteObjects(const Place& place, std::span<const std::string> names);
// Asks for one page of the names that begin with `prefix`. `token` is Page::next_token of the page
// before, or empty.
Request ListObjects(const Place& place, std::string_view prefix, std::string_view token);

// An upload in parts: CreateUpload, PutPart for each part, and then CompleteUpload or AbortUpload.
// `with_crc32c` announces that each part has a kCrc32cHeader.
Request CreateUpload(const Place& place, std::string_view name, bool with_crc32c = false);
// REQUIRES: 1 <= number <= kMaxParts.
Request PutPart(const Place& place, std::string_view name, std::string_view upload_id,
                uint64_t number);
// `etags` are the ETag headers of the answers to PutPart, in the order of the parts. `crc32cs`
// has the parts' checksums if CreateUpload has announced them, and is empty otherwise.
Request CompleteUpload(const Place& place, std::string_view name, std::string_view upload_id,
                       std::span<const std::string> etags, std::span<const uint32_t> crc32cs = {});
Request AbortUpload(const Place& place, std::string_view name, std::string_view upload_id);
// Asks for one page of the unfinished uploads whose names begin with `prefix`. The markers are
// those of the UploadPage before, or empty.
Request ListUploads(const Place& place, std::string_view prefix, std::string_view path_marker,
                    std::string_view id_marker);

}  // namespace jfs::s3

#endif  // CORE_S3_REQUEST_H_
