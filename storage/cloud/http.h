#ifndef STORAGE_CLOUD_HTTP_H_
#define STORAGE_CLOUD_HTTP_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/s3/request.h"
#include "storage/cloud/route.h"

namespace jfs::storage {

// Bytes of a file that are sent as the body of a request.
struct FilePart {
  int fd = -1;
  uint64_t offset = 0;
  uint64_t bytes = 0;
};

struct OutgoingRequest {
  std::string method;
  std::string url;
  std::vector<s3::Header> headers;
  std::string_view body;
  FilePart file;  // sent instead of `body` if it has a descriptor
  // Where the body of a successful answer goes. If it is empty, the body goes to HttpAnswer::body.
  std::span<char> to;
};

struct HttpAnswer {
  int status = 0;
  std::string body;
  uint64_t received = 0;        // bytes in OutgoingRequest::to
  bool too_long = false;        // there were more bytes than that
  uint64_t content_length = 0;  // what a HEAD request asks for
  std::string etag;             // empty if there is no such header
  std::string content_range;    // the same
  std::string date;             // the same
};

// When to give up.
struct Deadline {
  Micros until = kNever;
  // The request ends within a second after this becomes true.
  const std::atomic<bool>* cancelled = nullptr;
  // If set, the waiting thread calls it at least once a second.
  std::function<void()> while_waiting;
};

// Makes HTTP requests, one at a time for each calling thread. Keeps the connections for later
// requests. Any thread may call any function.
class HttpClient {
 public:
  static constexpr Duration kStallTimeout = 15 * kSecond;

  // A request ends if no byte moves for `stall_timeout`. After a slow transfer it may be silent for
  // up to four times as long, because the server still has to read what its socket has buffered.
  explicit HttpClient(Route route, Duration stall_timeout = kStallTimeout);
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  // Sends the request and waits for the answer. Returns DeadlineExceeded or Unavailable if no
  // complete answer came. Then the request may still have had its effect. Returns DataLoss if the
  // file could not be read. Adds the time in which bytes were moving to `*moving`, unless null.
  absl::StatusOr<HttpAnswer> Exchange(const OutgoingRequest& request, const Deadline& deadline,
                                      Duration* moving = nullptr);

  // Returns whether a request may still begin or go on at `when`.
  bool MayGoOn(const Deadline& deadline, Micros when) const;

  // From now on, no request takes longer than until `latest`.
  void EndBy(Micros latest) { latest_ = latest.value; }

 private:
  class Handle;

  const Route route_;
  const Duration stall_timeout_;
  std::atomic<uint64_t> latest_ = kNever.value;
  std::mutex mutex_;
  std::vector<void*> idle_;  // CURL handles with their connections; guarded by mutex_
};

}  // namespace jfs::storage

#endif  // STORAGE_CLOUD_HTTP_H_
