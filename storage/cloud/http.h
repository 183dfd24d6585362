#ifndef STORAGE_CLOUD_HTTP_H_
#define STORAGE_CLOUD_HTTP_H_

#include <atomic>
#include <cstdint>
#include <mutex>
#include <vector>

#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/s3/http.h"
#include "storage/cloud/route.h"

namespace jfs::storage {

using s3::Deadline;
using s3::HttpAnswer;
using s3::OutgoingRequest;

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
