#include "sim/bucket/bucket.h"

#include <algorithm>
#include <cstdio>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/time/time.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/digest/digest.h"
#include "core/s3/signature.h"

namespace jfs::sim {
namespace {

constexpr size_t kNamesInPage = 3;
constexpr char kDateHeaderFormat[] = "%a, %d %b %Y %H:%M:%S GMT";

// For headers and for the parameters of the query.
template <typename Fields>
std::optional<std::string> FindField(const Fields& fields, const char* name) {
  for (const auto& field : fields) {
    if (absl::EqualsIgnoreCase(field.name, name)) return field.value;
  }
  return std::nullopt;
}

// By Amazon's API reference: a customer's key goes with all contents, and the other kinds of
// encryption and the storage class only with the request that begins an object.
bool Obeys(const s3::Request& request, const s3::BucketPolicy& policy) {
  using enum s3::BucketPolicy::Encryption;
  const auto header = [&](const char* name) {
    return FindField(request.headers, name).value_or("");
  };
  if (policy.requester_pays && header("x-amz-request-payer") != "requester") return false;
  const bool begins = request.method == "POST"
                          ? FindField(request.query, "uploads").has_value()
                          : request.method == "PUT" && !FindField(request.query, "uploadId");
  const bool has_contents = begins || request.method == "PUT" || request.query.empty();
  if (policy.encryption == kCustomer && has_contents && request.method != "DELETE" &&
      header("x-amz-server-side-encryption-customer-key") != policy.key)
    return false;
  if (!begins) return header("x-amz-server-side-encryption").empty();
  if (policy.encryption == kS3 && header("x-amz-server-side-encryption") != "AES256") return false;
  if (policy.encryption == kKms &&
      header("x-amz-server-side-encryption-aws-kms-key-id") != policy.key)
    return false;
  return policy.storage_class.empty() || header("x-amz-storage-class") == policy.storage_class;
}

std::string EtagOf(const std::string& content) {
  return Concat("\"", absl::BytesToHexString(*Md5(content)), "\"");
}

std::string FormatWall(const char* format, WallMillis wall) {
  return absl::FormatTime(format, absl::FromUnixMillis(static_cast<int64_t>(wall.value)),
                          absl::UTCTimeZone());
}

// Returns the code of the error, or nothing. Unlike real services, demands a checksum with every
// PUT.
std::string CheckDigests(const s3::Request& request, Bucket::Crc32cMode mode) {
  if (const auto crc32c = FindField(request.headers, s3::kCrc32cHeader)) {
    if (mode == Bucket::Crc32cMode::kVerifies && *crc32c != s3::EncodeCrc32c(Crc32c(request.body)))
      return "BadDigest";
  } else if (request.method == "PUT" || FindField(request.query, "delete")) {
    const auto md5 = FindField(request.headers, "Content-MD5");
    if (!md5) return "MissingContentMD5";
    if (*md5 != absl::Base64Escape(*Md5(request.body))) return "BadDigest";
  }
  const auto sha256 = FindField(request.headers, "x-amz-content-sha256");
  const bool good = sha256 == s3::kUnsignedPayload || sha256 == s3::PayloadDigest(request.body);
  return good ? "" : "XAmzContentSHA256Mismatch";
}

}  // namespace

s3::HttpAnswer Bucket::Error(int http_status, std::string_view code) {
  return {.status = http_status,
          .body = Concat("<?xml version='1.0'?>\n<Error><Code>", code,
                         "</Code><Message>as the test wants</Message></Error>")};
}

std::string Bucket::BeginUpload(const std::string& path, WallMillis now) {
  std::string id = Concat("upload ", ++last_upload_);
  uploads[id] = {path, now};
  return id;
}

void Bucket::Put(const std::string& path, std::string content) {
  objects[path] = std::move(content);
  modified_[path] = now_;
  on_change(path, &objects[path]);
}

void Bucket::Erase(const std::string& path) {
  modified_.erase(path);
  if (objects.erase(path) > 0) on_change(path, nullptr);
}

std::string Bucket::FormatModified(const char* format, const std::string& path) const {
  return modified_.contains(path) ? FormatWall(format, modified_.at(path)) : "";
}

s3::HttpAnswer Bucket::Serve(const s3::Request& request, WallMillis now) {
  now_ = now;
  if (!Obeys(request, policy)) return Error(403, "AccessDenied");
  const bool announced = FindField(request.headers, "x-amz-checksum-algorithm") == "CRC32C";
  if (crc32c_mode == Crc32cMode::kRejects &&
      (announced || FindField(request.headers, s3::kCrc32cHeader))) {
    return Error(501, "NotImplemented");
  }
  if (const std::string code = CheckDigests(request, crc32c_mode); !code.empty())
    return Error(400, code);
  if (FindField(request.query, "uploads")) {
    if (request.method == "GET") return ListUploads(request, now);
    const std::string id = BeginUpload(request.path, now);
    uploads[id].has_crc32c = announced;
    return {.status = 200,
            .body = Concat("<InitiateMultipartUploadResult><UploadId>", id,
                           "</UploadId></InitiateMultipartUploadResult>")};
  }
  if (const auto id = FindField(request.query, "uploadId")) return ServeUpload(request, *id);
  if (FindField(request.query, "list-type")) return ListObjects(request);
  if (FindField(request.query, "delete")) return DeleteObjects(request);
  if (request.method == "PUT") {
    const bool if_absent = FindField(request.headers, "If-None-Match").has_value();
    if (is_oss && if_absent) return Error(501, "NotImplemented");
    const bool exists = objects.contains(request.path);
    if (exists && if_absent) return Error(412, "PreconditionFailed");
    if (exists && is_oss && FindField(request.headers, "x-oss-forbid-overwrite") == "true")
      return Error(409, "FileAlreadyExists");
    Put(request.path, request.body);
    return {.status = 200, .etag = EtagOf(request.body)};
  }
  if (request.method != "DELETE") {
    s3::HttpAnswer answer = Read(request);
    answer.last_modified = FormatModified(kDateHeaderFormat, request.path);
    return answer;
  }
  Erase(request.path);
  return {.status = 204};
}

s3::HttpAnswer Bucket::Read(const s3::Request& request) const {
  const auto object = objects.find(request.path);
  if (object == objects.end()) return Error(404, "NoSuchKey");
  const std::string& content = object->second;
  size_t first = 0, last = 0;
  const std::string range = FindField(request.headers, "Range").value_or("");
  if (std::sscanf(range.c_str(), "bytes=%zu-%zu", &first, &last) != 2)
    return {.status = 200, .body = content};
  if (first >= content.size()) return Error(416, "InvalidRange");
  last = std::min(last, content.size() - 1);
  return {.status = 206,
          .body = content.substr(first, last - first + 1),
          .content_range = Concat("bytes ", first, "-", last, "/", content.size())};
}

s3::HttpAnswer Bucket::ServeUpload(const s3::Request& request, const std::string& id) {
  const auto found = uploads.find(id);
  if (found == uploads.end()) return Error(404, "NoSuchUpload");
  Upload& upload = found->second;
  if (request.method == "PUT") {
    const uint64_t number = std::stoull(FindField(request.query, "partNumber").value());
    const std::optional<std::string> crc32c = FindField(request.headers, s3::kCrc32cHeader);
    if (crc32c.has_value() != upload.has_crc32c) return Error(400, "InvalidRequest");
    return {.status = 200,
            .etag = EtagOf(upload.parts[number] = request.body),
            .crc32c = crc32c_mode == Crc32cMode::kIgnores ? "" : crc32c.value_or("")};
  }
  if (request.method == "DELETE") {
    if (upload.is_object) Erase(upload.path);
    uploads.erase(found);
    return {.status = 204};
  }
  std::string content, expected = "<CompleteMultipartUpload>";
  for (const auto& [number, part] : upload.parts) {
    if (number != upload.parts.rbegin()->first && part.size() < min_part_bytes_)
      return Error(400, "EntityTooSmall");
    content += part;
    expected +=
        Concat("<Part><PartNumber>", number, "</PartNumber><ETag>", EtagOf(part), "</ETag>");
    if (upload.has_crc32c) {
      // Only a service that verifies knows the true checksum.
      constexpr std::string_view kTag = "<ChecksumCRC32C>";
      const size_t at = std::min(expected.size() + kTag.size(), request.body.size());
      const std::string crc32c = s3::EncodeCrc32c(Crc32c(part));
      expected += Concat(
          kTag,
          crc32c_mode == Crc32cMode::kVerifies ? crc32c : request.body.substr(at, crc32c.size()),
          "</ChecksumCRC32C>");
    }
    expected += "</Part>";
  }
  if (request.body != expected + "</CompleteMultipartUpload>") return Error(400, "InvalidPart");
  Put(upload.path, std::move(content));
  upload.is_object = true;
  if (completes_halfway) return Error(400, "InvalidRequest");
  uploads.erase(found);
  return {.status = 200, .body = "<CompleteMultipartUploadResult/>"};
}

// Has one upload on each page, and ignores the prefix.
s3::HttpAnswer Bucket::ListUploads(const s3::Request& request, WallMillis now) const {
  std::string body = "<ListMultipartUploadsResult>";
  const auto next = uploads.upper_bound(FindField(request.query, "upload-id-marker").value_or(""));
  if (next != uploads.end()) {
    const auto& [id, upload] = *next;
    const std::string key = upload.path.substr(request.path.size());
    body += Concat("<IsTruncated>true</IsTruncated><NextKeyMarker>", key,
                   "</NextKeyMarker><NextUploadIdMarker>", id, "</NextUploadIdMarker><Upload><Key>",
                   key, "</Key><UploadId>", id, "</UploadId><Initiated>",
                   FormatWall(absl::RFC3339_full, upload.initiated), "</Initiated></Upload>");
  }
  return {.status = 200,
          .body = body + "</ListMultipartUploadsResult>",
          .date = FormatWall(kDateHeaderFormat, now)};
}

s3::HttpAnswer Bucket::DeleteObjects(const s3::Request& request) {
  constexpr std::string_view kKey = "<Key>";
  const std::string& asked = request.body;
  std::string body = "<DeleteResult>";
  for (size_t at = asked.find(kKey); at != std::string::npos; at = asked.find(kKey, at)) {
    at += kKey.size();
    const std::string key = asked.substr(at, asked.find('<', at) - at);
    const auto refused = refused_in_batch.extract(request.path + key);
    if (refused.empty()) {
      Erase(request.path + key);
      body += Concat("<Deleted><Key>", key, "</Key></Deleted>");
    } else if (!refused.mapped().empty()) {
      body += Concat("<Error><Key>", key, "</Key><Code>", refused.mapped(), "</Code></Error>");
    }
  }
  return {.status = 200, .body = body + "</DeleteResult>"};
}

s3::HttpAnswer Bucket::ListObjects(const s3::Request& request) const {
  // The token is the last name of the page before.
  const std::string after = FindField(request.query, "continuation-token")
                                .value_or(FindField(request.query, "start-after").value_or(""));
  const std::string prefix = FindField(request.query, "prefix").value_or("");
  std::string body = "<?xml version=\"1.0\"?>\n<ListBucketResult>", last;
  size_t names = 0;
  for (const auto& [path, content] : objects) {
    const std::string_view name =
        std::string_view(path).substr(std::min(request.path.size(), path.size()));
    if (!name.starts_with(prefix) || name <= after) continue;
    if (++names > kNamesInPage) break;
    body += Concat("<Contents><Key>", name, "</Key><Size>", content.size(), "</Size><LastModified>",
                   FormatModified(absl::RFC3339_full, path), "</LastModified></Contents>");
    last = name;
  }
  body += names > kNamesInPage ? Concat("<IsTruncated>true</IsTruncated><NextContinuationToken>",
                                        last, "</NextContinuationToken>")
                               : "<IsTruncated>false</IsTruncated>";
  return {.status = 200, .body = body + "</ListBucketResult>"};
}

}  // namespace jfs::sim
