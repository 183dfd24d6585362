#ifndef STORAGE_S3_CLIENT_H_
#define STORAGE_S3_CLIENT_H_

#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "core/s3/error.h"
#include "core/s3/place.h"
#include "core/s3/request.h"
#include "core/s3/signature.h"
#include "storage/cloud/credential_cache.h"
#include "storage/cloud/http.h"

namespace jfs::storage {

struct S3Options {
  s3::Address address;
  CredentialOptions credentials;
  Route route;
  // An attempt ends if no byte moves for so long.
  Duration stall_timeout = HttpClient::kStallTimeout;
  // A call is not repeated once its attempts and pauses have taken so long. Time in which bytes
  // move does not count, so a slow store makes calls slow but does not fail them.
  Duration retry_time = 50 * kSecond;
  // An older multipart upload begins again instead of being completed. So one of twice this age is
  // abandoned, whichever server began it.
  Duration upload_lifetime = 24 * 3600 * kSecond;
  // Pauses double from the first to the longest. Each is shortened by a random part of up to
  // one half.
  Duration first_pause = 100 * kMillisecond;
  Duration longest_pause = 3 * kSecond;
  // Threads that send files while they are written.
  int upload_threads = 16;
  // Returns random numbers for the pauses. Any thread may call it. Unset: the system's generator.
  std::function<uint64_t()> jitter;
  // Returns milliseconds since 1970, for the date in requests. Any thread may call it. Unset: the
  // system's clock.
  std::function<int64_t()> wall_clock;
};

// A request with what goes with it.
struct S3Call {
  s3::Request request;
  std::string what;    // for messages: "write a/b"
  FilePart file;       // the body, if it has a descriptor
  std::span<char> to;  // where the answer's body goes, if this is not empty
  // If `file` has another CRC-32C, the call sends nothing and returns DataLoss.
  std::optional<uint32_t> crc32c;
  // If the store has been found away since this time, the call fails at once. Otherwise each call
  // in a queue would take the whole retry time to find that out.
  Micros queued = kNever;
};

struct S3Answer {
  absl::Status status;  // its message names the object and says what to do
  s3::Error error;      // the store's last error answer; its code is empty if there was none
  HttpAnswer http;      // the answer, if `status` is OK
  uint32_t crc32c = 0;  // of the bytes of S3Call::file that the store took, if `status` is OK
};

// Signs requests, and repeats them if that can help. Use it only for requests that may be done
// twice. Any thread may call any function.
class S3Client {
 public:
  // InvalidArgument names an option that cannot be right.
  static absl::Status CheckOptions(const S3Options& options);
  // REQUIRES: CheckOptions(options) is OK. `place` is that of the address in `options`.
  S3Client(S3Options options, s3::Place place);

  const s3::Place& place() const { return place_; }
  // Returns the error for a local file whose bytes do not have the CRC-32C that they should.
  static absl::Status CorruptFile(std::string_view what);
  const S3Options& options() const { return options_; }
  std::string credential_source() const { return credentials_.source(); }

  // Makes the call, and waits for its end. A body goes with digests, which the store checks. Unless
  // the call has `to`, DataLoss means that its file is bad.
  S3Answer Call(const S3Call& call, const Deadline& deadline);
  absl::StatusOr<uint64_t> SizeOf(const std::string& name, const Deadline& deadline);

  // From now on, no call takes longer than until `latest`.
  void EndBy(Micros latest) { http_.EndBy(latest); }

 private:
  // What one pass over the body of a request finds.
  struct Digests {
    std::string payload;  // for the signature
    std::string md5;      // for Content-MD5; empty if the request has no body
    uint32_t crc32c = 0;  // only of a file
  };

  absl::StatusOr<Digests> DigestsOf(const S3Call& call) const;
  absl::StatusOr<Digests> DigestsOfFile(const S3Call& call) const;
  S3Answer Repeat(const S3Call& call, const Deadline& deadline);
  // These add the time in which bytes moved to `*moving`.
  S3Answer Attempt(const S3Call& call, const Digests& digests, const Deadline& deadline,
                   Duration* moving);
  absl::StatusOr<HttpAnswer> Send(const S3Call& call, const Digests& digests,
                                  const Deadline& deadline, Duration* moving);
  bool MayPass(const S3Answer& failed);
  s3::Error Explain(const S3Call& head, const s3::Error& error, const Deadline& deadline);
  // Returns false if there is no time for a pause and another attempt.
  bool PauseAfter(uint32_t attempts, const Deadline& deadline, Micros last_start) const;

  S3Options options_;
  const s3::Place place_;
  HttpClient http_;
  CredentialCache credentials_;
  std::mutex mutex_;  // guards the two below
  // How and when the last queued call has ended, if it found the store away.
  absl::Status outage_;
  Micros outage_seen_;
};

}  // namespace jfs::storage

#endif  // STORAGE_S3_CLIENT_H_
