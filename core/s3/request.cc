#include "core/s3/request.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/percent_encoding.h"

namespace jfs::s3 {
namespace {

// Encodes all bytes but unreserved characters (RFC 3986), as signatures demand. A path keeps its
// slashes.
std::string Encode(std::string_view text, bool keep_slash) {
  return PercentEncode(text, [keep_slash](unsigned char c) {
    return c == '-' || c == '.' || c == '_' || c == '~' || (c == '/' && keep_slash);
  });
}

std::string EscapeXml(const std::string& text) {
  return absl::StrReplaceAll(text, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}});
}

Request ForObject(const char* method, const Place& place, std::string_view name) {
  return {.method = method, .path = Concat(place.bucket_path, "/", place.directory, name)};
}

}  // namespace

std::string EncodeTarget(const Request& request) {
  std::vector<std::pair<std::string, std::string>> query;
  for (const Parameter& parameter : request.query) {
    query.emplace_back(Encode(parameter.name, false), Encode(parameter.value, false));
  }
  std::sort(query.begin(), query.end());
  std::string out = Encode(request.path, true);
  char separator = '?';
  for (const auto& [name, value] : query) {
    out += Concat(std::string_view(&separator, 1), name, "=", value);
    separator = '&';
  }
  return out;
}

void ApplyPolicy(const BucketPolicy& policy, Request* request) {
  using enum BucketPolicy::Encryption;
  const auto add = [request](std::string_view name, const std::string& value) {
    if (!value.empty()) request->headers.push_back({Concat("x-amz-", name), value});
  };
  if (policy.requester_pays) add("request-payer", "requester");
  if (request->path.ends_with('/') || request->method == "DELETE") return;
  if (policy.encryption == kCustomer) {
    add("server-side-encryption-customer-algorithm", "AES256");
    add("server-side-encryption-customer-key", policy.key);
    add("server-side-encryption-customer-key-MD5", policy.key_md5);
  }
  // Stores reject the rest in any request that does not begin an object.
  if (request->query.empty() ? request->method != "PUT" : request->query.front().name != "uploads")
    return;
  add("storage-class", policy.storage_class);
  if (policy.encryption == kS3) add("server-side-encryption", "AES256");
  if (policy.encryption != kKms) return;
  add("server-side-encryption", "aws:kms");
  add("server-side-encryption-aws-kms-key-id", policy.key);
}

std::string EncodeCrc32c(uint32_t crc32c) {
  std::string big_endian;
  Encoder(&big_endian).U32(crc32c);
  return absl::Base64Escape(big_endian);
}

Request PutObject(const Place& place, std::string_view name) {
  return ForObject("PUT", place, name);
}

Request GetObject(const Place& place, std::string_view name) {
  return ForObject("GET", place, name);
}

Request GetRange(const Place& place, std::string_view name, uint64_t offset, uint64_t length) {
  CHECK_GT(length, 0u);
  Request request = ForObject("GET", place, name);
  request.headers.push_back({"Range", Concat("bytes=", offset, "-", offset + length - 1)});
  return request;
}

Request HeadObject(const Place& place, std::string_view name) {
  return ForObject("HEAD", place, name);
}

Request DeleteObject(const Place& place, std::string_view name) {
  return ForObject("DELETE", place, name);
}

Request DeleteObjects(const Place& place, std::span<const std::string> names) {
  CHECK(!names.empty() && names.size() <= kMaxDeletions) << names.size();
  Request request{.method = "POST", .path = place.bucket_path + "/"};
  request.query.push_back({"delete", ""});
  // Without <Quiet>, so that the answer confirms each deletion.
  request.body = "<Delete>";
  for (const std::string& name : names) {
    request.body += Concat("<Object><Key>", EscapeXml(place.directory + name), "</Key></Object>");
  }
  request.body += "</Delete>";
  return request;
}

Request ListObjects(const Place& place, std::string_view prefix, std::string_view token) {
  Request request{.method = "GET", .path = place.bucket_path + "/"};
  request.query.push_back({"list-type", "2"});
  request.query.push_back({"prefix", Concat(place.directory, prefix)});
  if (!token.empty()) request.query.push_back({"continuation-token", std::string(token)});
  return request;
}

Request CreateUpload(const Place& place, std::string_view name, bool with_crc32c) {
  Request request = ForObject("POST", place, name);
  request.query.push_back({"uploads", ""});
  if (with_crc32c) request.headers.push_back({"x-amz-checksum-algorithm", "CRC32C"});
  return request;
}

Request PutPart(const Place& place, std::string_view name, std::string_view upload_id,
                uint64_t number) {
  CHECK(number >= 1 && number <= kMaxParts) << number;
  Request request = ForObject("PUT", place, name);
  request.query.push_back({"partNumber", Concat(number)});
  request.query.push_back({"uploadId", std::string(upload_id)});
  return request;
}

Request CompleteUpload(const Place& place, std::string_view name, std::string_view upload_id,
                       std::span<const std::string> etags, std::span<const uint32_t> crc32cs) {
  CHECK(crc32cs.empty() || crc32cs.size() == etags.size());
  Request request = ForObject("POST", place, name);
  request.query.push_back({"uploadId", std::string(upload_id)});
  request.body = "<CompleteMultipartUpload>";
  for (size_t i = 0; i < etags.size(); ++i) {
    request.body +=
        Concat("<Part><PartNumber>", i + 1, "</PartNumber><ETag>", EscapeXml(etags[i]), "</ETag>");
    if (!crc32cs.empty())
      request.body += Concat("<ChecksumCRC32C>", EncodeCrc32c(crc32cs[i]), "</ChecksumCRC32C>");
    request.body += "</Part>";
  }
  request.body += "</CompleteMultipartUpload>";
  request.late_errors = true;
  return request;
}

Request AbortUpload(const Place& place, std::string_view name, std::string_view upload_id) {
  Request request = ForObject("DELETE", place, name);
  request.query.push_back({"uploadId", std::string(upload_id)});
  return request;
}

Request ListUploads(const Place& place, std::string_view prefix, std::string_view path_marker,
                    std::string_view id_marker) {
  Request request{.method = "GET", .path = place.bucket_path + "/"};
  request.query.push_back({"uploads", ""});
  request.query.push_back({"prefix", Concat(place.directory, prefix)});
  if (!path_marker.empty()) request.query.push_back({"key-marker", std::string(path_marker)});
  if (!id_marker.empty()) request.query.push_back({"upload-id-marker", std::string(id_marker)});
  return request;
}

}  // namespace jfs::s3
