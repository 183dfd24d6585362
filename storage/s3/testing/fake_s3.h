#ifndef STORAGE_S3_TESTING_FAKE_S3_H_
#define STORAGE_S3_TESTING_FAKE_S3_H_

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/time/time.h"

#include "core/s3/place.h"
#include "core/s3/signature.h"
#include "sim/bucket/bucket.h"

namespace httplib {
class Server;
struct Request;
struct Response;
}  // namespace httplib

namespace jfs::storage {

// A sim::Bucket on the loopback interface. It checks signatures, and goes wrong on request.
class FakeS3 {
 public:
  enum class Fault : uint8_t {
    kBusy,         // answers 503 SlowDown
    kLostRequest,  // closes the connection and does nothing
    kLostAnswer,   // does what it should, and then closes the connection without an answer
    kCutAnswer,    // sends only the beginning of the answer
    kTwice,        // does it twice, as if a proxy had repeated the request
    kSilence,      // does nothing and does not answer for two seconds
    kCorruptBody,  // receives the body with a flipped bit
  };

  FakeS3();
  ~FakeS3();
  FakeS3(const FakeS3&) = delete;
  FakeS3& operator=(const FakeS3&) = delete;

  static s3::Credentials credentials();
  std::string endpoint() const;  // "http://127.0.0.1:PORT"

  // Does `fault` to the next `count` requests that begin with `request`, such as "PUT /bucket/a".
  void Inject(Fault fault, const std::string& request, int count = 1);
  // Answers the next such request with this error.
  void Refuse(const std::string& request, int http_status, const std::string& code);
  // Fails the object at `path` with this error in the next batch of deletions that has it. With an
  // empty code, the answer leaves the object out.
  void RefuseInBatch(const std::string& path, const std::string& code);

  // The requests so far, without the values of upload ids: "PUT /bucket/a?partNumber=1&uploadId".
  std::vector<std::string> Requests() const;
  uint64_t RangeBytes() const;  // that all requests with a range have asked for
  // Contents by path, such as "/bucket/a".
  std::map<std::string, std::string> Objects() const;
  void Put(const std::string& path, const std::string& content);
  // Uploads that were neither completed nor aborted.
  size_t OpenUploads() const;
  // Begins an upload, as a server did `age` ago.
  void BeginUpload(const std::string& path, absl::Duration age);
  // See sim::Bucket::is_oss.
  void BecomeOss() {
    const std::lock_guard<std::mutex> lock(mutex_);
    bucket_.is_oss = true;
  }
  void SetCrc32cMode(sim::Bucket::Crc32cMode mode) {
    const std::lock_guard<std::mutex> lock(mutex_);
    bucket_.crc32c_mode = mode;
  }
  // Returns how many requests had this header.
  size_t CountHeader(const std::string& name) const;
  // Forgets the parts of all uploads.
  void DropUploads();

 private:
  struct Rule {
    std::string request;
    Fault fault = Fault::kBusy;
    int count = 0;
    int http_status = 0;  // 0: `fault` counts
    std::string code;
  };

  void Serve(const httplib::Request& request, httplib::Response& response);
  void Answer(const httplib::Request& request, httplib::Response& response);
  Rule TakeRule(const std::string& request);

  mutable std::mutex mutex_;
  // All below is guarded by mutex_, except server_ and port_.
  sim::Bucket bucket_{/*min_part_bytes=*/5 << 20};
  std::vector<Rule> rules_;
  std::vector<std::string> requests_;
  uint64_t range_bytes_ = 0;
  std::multiset<std::string> headers_;  // their names

  std::unique_ptr<httplib::Server> server_;
  int port_ = 0;
  std::thread thread_;
};

}  // namespace jfs::storage

#endif  // STORAGE_S3_TESTING_FAKE_S3_H_
