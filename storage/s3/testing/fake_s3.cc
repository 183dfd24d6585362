#include "storage/s3/testing/fake_s3.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <chrono>
#include <cstdio>
#include <utility>

#include "absl/time/time.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/s3/request.h"
#include "httplib.h"
#include "os/wall_clock.h"

namespace jfs::storage {
namespace {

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

void SetAnswer(const httplib::Request& request, httplib::Response& response,
               const s3::HttpAnswer& answer) {
  if (answer.status != 200) {
    // The library answers ranges, and would also cut an error message.
    const_cast<httplib::Request&>(request).ranges.clear();
    response.status = answer.status;
  }
  if (!answer.etag.empty()) response.set_header("ETag", answer.etag);
  if (!answer.crc32c.empty()) response.set_header(s3::kCrc32cHeader, answer.crc32c);
  if (!answer.date.empty()) response.set_header("Date", answer.date);
  if (answer.status != 204) response.set_content(answer.body, kXml);
}

void SetError(const httplib::Request& request, httplib::Response& response, int http_status,
              const std::string& code) {
  SetAnswer(request, response, sim::Bucket::Error(http_status, code));
  response.status = http_status;
}

s3::Request RequestOf(const httplib::Request& request, std::initializer_list<const char*> headers) {
  s3::Request out{.method = request.method, .path = request.path, .body = request.body};
  for (const auto& [name, value] : request.params) out.query.push_back({name, value});
  for (const char* const name : headers) {
    if (request.has_header(name)) out.headers.push_back({name, request.get_header_value(name)});
  }
  return out;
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
  const s3::Request signed_request =
      RequestOf(request, {"Range", "Content-MD5", s3::kCrc32cHeader, "x-amz-checksum-algorithm",
                          "If-None-Match", "x-oss-forbid-overwrite"});
  const std::string digest = request.get_header_value("x-amz-content-sha256");
  absl::Time time;
  if (!absl::ParseTime("%E4Y%m%dT%H%M%SZ", request.get_header_value("x-amz-date"), &time,
                       nullptr)) {
    return false;
  }
  const s3::Place place{.host = request.get_header_value("Host"), .region = "us-east-1"};
  const auto headers = s3::SignedHeaders(FakeS3::credentials(), place, signed_request, digest,
                                         absl::ToUnixMillis(time));
  CHECK(headers.ok()) << headers.status();
  return headers->back().value == request.get_header_value("Authorization");
}

}  // namespace

FakeS3::FakeS3() : server_(std::make_unique<httplib::Server>()) {
  // Each kept connection needs a thread.
  server_->new_task_queue = [] { return new httplib::ThreadPool(32); };
  server_->set_keep_alive_timeout(1);
  const auto serve = [this](const httplib::Request& request, httplib::Response& response) {
    Serve(request, response);
    // Tells every version of the library that nothing is left to read.
    if (!request.has_header("Content-Length"))
      const_cast<httplib::Request&>(request).set_header("Content-Length", "0");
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
  bucket_.refused_in_batch[path] = code;
}

std::vector<std::string> FakeS3::Requests() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return requests_;
}

std::map<std::string, std::string> FakeS3::Objects() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return bucket_.objects;
}

void FakeS3::Put(const std::string& path, const std::string& content) {
  const std::lock_guard<std::mutex> lock(mutex_);
  bucket_.objects[path] = content;
}

size_t FakeS3::OpenUploads() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return bucket_.uploads.size();
}

void FakeS3::BeginUpload(const std::string& path, absl::Duration age) {
  const std::lock_guard<std::mutex> lock(mutex_);
  bucket_.BeginUpload(path, WallMillis(os::WallNow().value - absl::ToInt64Milliseconds(age)));
}

uint64_t FakeS3::RangeBytes() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return range_bytes_;
}

size_t FakeS3::CountHeader(const std::string& name) const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return headers_.count(name);
}

void FakeS3::DropUploads() {
  const std::lock_guard<std::mutex> lock(mutex_);
  bucket_.uploads.clear();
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
  const s3::Request decoded =
      RequestOf(request, {"Content-MD5", s3::kCrc32cHeader, "x-amz-checksum-algorithm",
                          "x-amz-content-sha256", "If-None-Match", "x-oss-forbid-overwrite"});
  const std::lock_guard<std::mutex> lock(mutex_);
  for (const s3::Header& header : decoded.headers) headers_.insert(header.name);
  SetAnswer(request, response, bucket_.Serve(decoded, os::WallNow()));
  for (const auto& [first, last] : request.ranges) range_bytes_ += last - first + 1;
}

}  // namespace jfs::storage
