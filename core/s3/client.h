#ifndef CORE_S3_CLIENT_H_
#define CORE_S3_CLIENT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/planted_bug.h"
#include "core/base/time.h"
#include "core/blocks/object_store.h"
#include "core/s3/env.h"
#include "core/s3/error.h"
#include "core/s3/place.h"
#include "core/s3/request.h"
#include "core/s3/signature.h"

namespace jfs::s3 {

inline constexpr uint64_t kPartBytes = uint64_t{8} << 20;

struct Options {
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
  // Stores demand at least 5 MiB.
  uint64_t part_bytes = kPartBytes;
  // A store may work through a batch of deletions one object at a time, so several small ones are
  // faster.
  size_t batch_names = kMaxDeletions / 4;
  PlantedBugs bugs;
};

// What lets the store verify the body of a request.
enum class Checksum : uint8_t {
  kMd5,
  kCrc32c,
  kWrongCrc32c,  // for probing a store: a mismatch is the expected answer
};

// What is known about whether a store verifies the CRC-32C of a part.
enum class Crc32cSupport : uint8_t { kUnknown, kVerified, kMissing };

// A request with what goes with it.
struct Action {
  Request request;
  std::string what;    // for messages: "write a/b"
  FilePart file;       // the body, if it has a descriptor
  std::span<char> to;  // where the answer's body goes, if this is not empty
  // If `file` has another CRC-32C, the call sends nothing and returns DataLoss.
  std::optional<uint32_t> crc32c;
  // If the store has been found away since this time, the call fails at once. Otherwise each call
  // in a queue would take the whole retry time to find that out.
  Micros queued = kNever;
  BodyOptions body_options;
  Checksum checksum = Checksum::kMd5;
};

struct Outcome {
  absl::Status status;  // its message names the object and says what to do
  Error error;          // the store's last error answer; its code is empty if there was none
  HttpAnswer http;      // the answer, if `status` is OK
  uint32_t crc32c = 0;  // of the bytes of Action::file that the store took, if `status` is OK
};

// Signs requests, and repeats them if that can help. Use it only for requests that may be done
// twice. Any thread may call any function.
class Client {
 public:
  // `env` must outlive the client.
  Client(Env* env, Options options, Place place);

  Env* env() const { return env_; }
  const Place& place() const { return place_; }
  // Returns the error for a local file whose bytes do not have the CRC-32C that they should.
  static absl::Status CorruptFile(std::string_view what);
  const Options& options() const { return options_; }

  // Makes the call, and waits for its end. A body goes with digests, which the store checks. Unless
  // the call has `to`, DataLoss means that its file is bad.
  Outcome Call(const Action& call, const Deadline& deadline);
  absl::StatusOr<uint64_t> SizeOf(const std::string& name, const Deadline& deadline);

  // Returns whether the last part of an upload took so little time that more can be sent at once.
  bool parts_are_quick() const;
  void NotePart(Duration took);
  // kMissing becomes kUnknown after an hour, because a passing error may have caused it.
  Crc32cSupport crc32c_support() const;
  void NoteCrc32cSupport(Crc32cSupport support);
  blocks::ObjectStore::Traffic traffic() const;

 private:
  // What one pass over the body of a request finds.
  struct Digests {
    std::string payload;  // for the signature
    std::string md5;      // for Content-MD5; empty if the request has no body, or another checksum
    uint32_t crc32c = 0;
  };

  absl::StatusOr<Digests> DigestsOf(const Action& call) const;
  absl::StatusOr<Digests> DigestsOfFile(const Action& call) const;
  Outcome Repeat(const Action& call, const Deadline& deadline);
  // These add the time in which bytes moved to `*moving`.
  Outcome Attempt(const Action& call, const Digests& digests, const Deadline& deadline,
                  Duration* moving);
  absl::StatusOr<HttpAnswer> Send(const Action& call, const Digests& digests,
                                  const Deadline& deadline, Duration* moving);
  bool MayPass(const Action& call, const Outcome& failed);
  Error Explain(const Action& head, const Error& error, const Deadline& deadline);
  // Returns false if there is no time for a pause and another attempt.
  bool PauseAfter(uint32_t attempts, const Deadline& deadline, Micros last_start) const;

  Env* const env_;
  const Options options_;
  const Place place_;
  const std::unique_ptr<Monitor> monitor_;  // guards all below
  blocks::ObjectStore::Traffic traffic_;
  Duration part_time_ = 0;
  Crc32cSupport crc32c_support_ = Crc32cSupport::kUnknown;
  Micros crc32c_support_seen_;
  // How and when the last queued call has ended, if it found the store away.
  absl::Status outage_;
  Micros outage_seen_;
};

}  // namespace jfs::s3

#endif  // CORE_S3_CLIENT_H_
