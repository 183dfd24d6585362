#include "storage/s3/testing/fake_s3.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/time/clock.h"

#include "core/base/check.h"
#include "core/base/civil_time.h"
#include "core/base/concat.h"
#include "core/digest/digest.h"
#include "core/s3/request.h"
#include "httplib.h"

namespace jfs::storage {
namespace {

constexpr size_t kPageNames = 3;
constexpr size_t kMinPartBytes = size_t{5} << 20;
constexpr char kXml[] = "application/xml";

// Closes the server's end of the connection from this port.
void CloseConnection(int remote_port) {
  constexpr int kMaxFd = 1024;
  for (int fd = 0; fd < kMaxFd; ++fd) {
    sockaddr_in peer{};
    socklen_t size = sizeof peer;
    if (getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &size) == 0 &&
        peer.sin_family == AF_INET && ntohs(peer.sin_port) == remote_port) {
      shutdown(fd, SHUT_RDWR);
    }
  }
}

void SetError(const httplib::Request& request, httplib::Response& response, int http_status,
              const std::string& code) {
  // The library would also cut an error message to the range that the client asks for.
  const_cast<httplib::Request&>(request).ranges.clear();
  response.status = http_status;
  response.set_content(Concat("<?xml version='1.0'?>\n<Error><Code>", code,
                              "</Code><Message>as the test wants</Message></Error>"),
                       kXml);
}

std::string Etag(const std::string& content) {
  return Concat("\"", s3::PayloadDigest(content).substr(0, 32), "\"");
}

// Returns "PUT /bucket/a?partNumber=1&uploadId".
std::string Describe(const httplib::Request& request) {
  std::string out = Concat(request.method, " ", request.path);
  char separator = '?';
  for (const auto& [name, value] : request.params) {
    const bool random = name == "uploadId" || name == "continuation-token";
    out += separator + name + (random || value.empty() ? "" : "=" + value);
    separator = '&';
  }
  return out;
}

bool HasGoodSignature(const httplib::Request& request) {
  s3::Request signed_request{.method = request.method, .path = request.path};
  for (const auto& [name, value] : request.params) signed_request.query.push_back({name, value});
  for (const char* const name : {"Range", "Content-MD5"}) {
    if (!request.has_header(name)) continue;
    signed_request.headers.push_back({name, request.get_header_value(name)});
  }
  const std::string digest = request.get_header_value("x-amz-content-sha256");
  CivilTime time;
  if (std::sscanf(request.get_header_value("x-amz-date").c_str(), "%4ld%2ld%2ldT%2ld%2ld%2ldZ",
                  &time.year, &time.month, &time.day, &time.hour, &time.minute,
                  &time.second) != 6) {
    return false;
  }
  const s3::Place place{.host = request.get_header_value("Host"), .region = "us-east-1"};
  const auto headers = s3::SignedHeaders(FakeS3::credentials(), place, signed_request, digest,
                                         ToSeconds(time) * 1000);
  CHECK(headers.ok()) << headers.status();
  return headers->back().value == request.get_header_value("Authorization");
}

// Returns the code of the error, or nothing. Unlike real services, demands an MD5 with every PUT.
std::string CheckDigests(const httplib::Request& request) {
  if (request.method == "PUT" || request.has_param("delete")) {
    if (!request.has_header("Content-MD5")) return "MissingContentMD5";
    const std::string md5 = absl::Base64Escape(*Md5(request.body));
    if (request.get_header_value("Content-MD5") != md5) return "BadDigest";
  }
  const std::string sha256 = request.get_header_value("x-amz-content-sha256");
  return sha256 == s3::PayloadDigest(request.body) ? "" : "XAmzContentSHA256Mismatch";
}

}  // namespace

FakeS3::FakeS3() : server_(std::make_unique<httplib::Server>()) {
  // Each kept connection needs a thread.
  server_->new_task_queue = [] { return new httplib::ThreadPool(32); };
  server_->set_keep_alive_timeout(1);
  const auto serve = [this](const httplib::Request& request, httplib::Response& response) {
    Serve(request, response);
  };
  server_->Get(".*", serve);
  server_->Put(".*", serve);
  server_->Post(".*", serve);
  server_->Delete(".*", serve);
  port_ = server_->bind_to_any_port("127.0.0.1");
  CHECK_GT(port_, 0);
  thread_ = std::thread([this] { server_->listen_after_bind(); });
  while (!server_->is_running()) std::this_thread::yield();
}

FakeS3::~FakeS3() {
  server_->stop();
  thread_.join();
}

s3::Credentials FakeS3::credentials() { return {.access_key_id = "key", .secret = "a secret"}; }
std::string FakeS3::endpoint() const { return Concat("http://127.0.0.1:", port_); }

void FakeS3::Inject(Fault fault, const std::string& request, int count) {
  const std::lock_guard<std::mutex> lock(mutex_);
  rules_.push_back({.request = request, .fault = fault, .count = count});
}

void FakeS3::Refuse(const std::string& request, int http_status, const std::string& code) {
  const std::lock_guard<std::mutex> lock(mutex_);
  rules_.push_back({.request = request, .count = 1, .http_status = http_status, .code = code});
}

void FakeS3::RefuseInBatch(const std::string& path, const std::string& code) {
  const std::lock_guard<std::mutex> lock(mutex_);
  refused_in_batch_[path] = code;
}

std::vector<std::string> FakeS3::Requests() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return requests_;
}

std::map<std::string, std::string> FakeS3::Objects() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return objects_;
}

void FakeS3::Put(const std::string& path, const std::string& content) {
  const std::lock_guard<std::mutex> lock(mutex_);
  objects_[path] = content;
}

size_t FakeS3::OpenUploads() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return uploads_.size();
}

void FakeS3::BeginUpload(const std::string& path, absl::Duration age) {
  const std::lock_guard<std::mutex> lock(mutex_);
  uploads_[Concat("upload ", ++last_upload_)] = {path, absl::Now() - age};
}

void FakeS3::DropUploads() {
  const std::lock_guard<std::mutex> lock(mutex_);
  uploads_.clear();
}

FakeS3::Rule FakeS3::TakeRule(const std::string& request) {
  const std::lock_guard<std::mutex> lock(mutex_);
  requests_.push_back(request);
  for (Rule& rule : rules_) {
    if (rule.count > 0 && request.starts_with(rule.request)) {
      --rule.count;
      Rule taken = rule;
      taken.count = 1;
      return taken;
    }
  }
  return {};
}

void FakeS3::Serve(const httplib::Request& request, httplib::Response& response) {
  const Rule rule = TakeRule(Describe(request));
  if (rule.http_status != 0) return SetError(request, response, rule.http_status, rule.code);
  if (rule.count == 0) return Answer(request, response);
  switch (rule.fault) {
    case Fault::kBusy:
      return SetError(request, response, 503, "SlowDown");
    case Fault::kLostRequest:
      return CloseConnection(request.remote_port);
    case Fault::kLostAnswer:
      Answer(request, response);
      return CloseConnection(request.remote_port);
    case Fault::kCutAnswer: {
      Answer(request, response);
      // The library closes the connection when there are no more bytes.
      const std::string half = response.body.substr(0, response.body.size() / 2);
      response.body.clear();
      response.set_content_provider(
          half.size() + 1, kXml, [half](size_t at, size_t, httplib::DataSink& sink) {
            return at < half.size() && sink.write(half.data() + at, half.size() - at);
          });
      return;
    }
    case Fault::kTwice: {
      Answer(request, response);
      response = {};
      return Answer(request, response);
    }
    case Fault::kCorruptBody: {
      httplib::Request corrupt = request;
      if (!corrupt.body.empty()) corrupt.body.back() ^= 1;
      return Answer(corrupt, response);
    }
    case Fault::kSilence:
      std::this_thread::sleep_for(std::chrono::seconds(2));
      return CloseConnection(request.remote_port);
  }
}

void FakeS3::Answer(const httplib::Request& request, httplib::Response& response) {
  if (!HasGoodSignature(request)) return SetError(request, response, 403, "SignatureDoesNotMatch");
  if (const std::string code = CheckDigests(request); !code.empty()) {
    return SetError(request, response, 400, code);
  }
  const std::string& path = request.path;
  const std::lock_guard<std::mutex> lock(mutex_);
  if (request.has_param("uploads")) {
    if (request.method == "GET") return AnswerUploadList(request, response);
    const std::string id = Concat("upload ", ++last_upload_);
    uploads_[id] = {path, absl::Now()};
    return response.set_content(Concat("<InitiateMultipartUploadResult><UploadId>", id,
                                       "</UploadId></InitiateMultipartUploadResult>"),
                                kXml);
  }
  if (request.has_param("uploadId")) {
    return AnswerUpload(request, request.get_param_value("uploadId"), response);
  }
  if (request.has_param("list-type")) return AnswerList(request, response);
  if (request.has_param("delete")) return AnswerDeletions(request, response);
  if (request.method == "PUT") {
    objects_[path] = request.body;
    return response.set_header("ETag", Etag(request.body));
  }
  if (request.method == "DELETE") {
    objects_.erase(path);
    response.status = 204;
    return;
  }
  const auto object = objects_.find(path);
  if (object == objects_.end()) return SetError(request, response, 404, "NoSuchKey");
  // The library answers ranges.
  response.set_content(object->second, "application/octet-stream");
}

void FakeS3::AnswerUpload(const httplib::Request& request, const std::string& id,
                          httplib::Response& response) {
  const auto upload = uploads_.find(id);
  if (upload == uploads_.end()) return SetError(request, response, 404, "NoSuchUpload");
  std::map<uint64_t, std::string>& parts = upload->second.parts;
  if (request.method == "PUT") {
    parts[std::stoull(request.get_param_value("partNumber"))] = request.body;
    return response.set_header("ETag", Etag(request.body));
  }
  if (request.method == "POST") {
    std::string content;
    std::string expected = "<CompleteMultipartUpload>";
    for (const auto& [number, part] : parts) {
      if (number != parts.rbegin()->first && part.size() < kMinPartBytes) {
        return SetError(request, response, 400, "EntityTooSmall");
      }
      content += part;
      expected +=
          Concat("<Part><PartNumber>", number, "</PartNumber><ETag>", Etag(part), "</ETag></Part>");
    }
    expected += "</CompleteMultipartUpload>";
    if (request.body != expected) return SetError(request, response, 400, "InvalidPart");
    objects_[upload->second.path] = std::move(content);
    response.set_content("<CompleteMultipartUploadResult/>", kXml);
  } else {
    response.status = 204;
  }
  uploads_.erase(upload);
}

// Has one upload on each page, and ignores the prefix.
void FakeS3::AnswerUploadList(const httplib::Request& request, httplib::Response& response) {
  std::string body = "<ListMultipartUploadsResult>";
  const auto next = uploads_.upper_bound(request.get_param_value("upload-id-marker"));
  if (next != uploads_.end()) {
    const auto& [id, upload] = *next;
    body += Concat("<IsTruncated>true</IsTruncated><NextUploadIdMarker>", id,
                   "</NextUploadIdMarker><Upload><Key>", upload.path.substr(request.path.size()),
                   "</Key><UploadId>", id, "</UploadId><Initiated>",
                   absl::FormatTime(upload.initiated), "</Initiated></Upload>");
  }
  response.set_header(
      "Date", absl::FormatTime("%a, %d %b %Y %H:%M:%S GMT", absl::Now(), absl::UTCTimeZone()));
  response.set_content(body + "</ListMultipartUploadsResult>", kXml);
}

void FakeS3::AnswerDeletions(const httplib::Request& request, httplib::Response& response) {
  constexpr std::string_view kKey = "<Key>";
  const std::string& asked = request.body;
  std::string body = "<DeleteResult>";
  for (size_t at = asked.find(kKey); at != std::string::npos; at = asked.find(kKey, at)) {
    at += kKey.size();
    const std::string key = asked.substr(at, asked.find('<', at) - at);
    const auto refused = refused_in_batch_.extract(request.path + key);
    if (refused.empty()) {
      objects_.erase(request.path + key);
      body += Concat("<Deleted><Key>", key, "</Key></Deleted>");
    } else if (!refused.mapped().empty()) {
      body += Concat("<Error><Key>", key, "</Key><Code>", refused.mapped(), "</Code></Error>");
    }
  }
  response.set_content(body + "</DeleteResult>", kXml);
}

void FakeS3::AnswerList(const httplib::Request& request, httplib::Response& response) {
  // The token is the last name of the page before.
  const std::string after = request.get_param_value("continuation-token");
  std::string body = "<?xml version=\"1.0\"?>\n<ListBucketResult>";
  std::string last;
  size_t names = 0;
  bool truncated = false;
  for (const auto& [path, content] : objects_) {
    const std::string name = path.substr(std::min(path.find('/', 1) + 1, path.size()));
    if (!name.starts_with(request.get_param_value("prefix")) || name <= after) continue;
    truncated = names == kPageNames;
    if (truncated) break;
    body += Concat("<Contents><Key>", name, "</Key><Size>", content.size(), "</Size></Contents>");
    last = name;
    ++names;
  }
  body += truncated ? Concat("<IsTruncated>true</IsTruncated><NextContinuationToken>", last,
                             "</NextContinuationToken>")
                    : "<IsTruncated>false</IsTruncated>";
  response.set_content(body + "</ListBucketResult>", kXml);
}

}  // namespace jfs::storage
