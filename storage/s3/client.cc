#include "storage/s3/client.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <random>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/random.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"
#include "core/s3/answer.h"
#include "net/event_loop.h"
#include "os/wall_clock.h"

namespace jfs::storage {
namespace {

// How soon a pause notices that it is cancelled.
constexpr Duration kNap = 100 * kMillisecond;

}  // namespace

absl::Status S3Client::CheckOptions(const S3Options& options) {
  const auto invalid = [](const char* what) { return absl::InvalidArgumentError(what); };
  if (options.credentials.is_fixed())
    JFS_RETURN_IF_ERROR(CheckCredentials(options.credentials.fixed));
  const std::string& region = options.address.region;
  if (!std::all_of(region.begin(), region.end(), &absl::ascii_isgraph)) {
    return invalid("the region has a character that is not allowed in an HTTP header");
  }
  if (options.upload_threads < 1) return invalid("upload_threads must be at least 1");
  return absl::OkStatus();
}

S3Client::S3Client(S3Options options, s3::Place place)
    : options_(std::move(options)),
      place_(std::move(place)),
      http_(options_.route, options_.stall_timeout),
      credentials_(options_.credentials,
                   options_.address.uri.starts_with("oss://") ? Cloud::kAlibaba : Cloud::kAmazon,
                   place_.region, options_.route) {
  if (!options_.wall_clock) {
    options_.wall_clock = [] { return static_cast<int64_t>(os::WallNow().value); };
  }
  if (!options_.jitter) options_.jitter = [] { return uint64_t{std::random_device()()}; };
}

absl::Status S3Client::CorruptFile(std::string_view what) {
  return absl::DataLossError(
      Concat("cannot ", what, ": the local file is corrupt, because its checksum is wrong"));
}

absl::StatusOr<S3Client::Digests> S3Client::DigestsOf(const S3Call& call) const {
  if (call.file.fd >= 0) return DigestsOfFile(call);
  Digests digests{.payload = s3::PayloadDigest(call.request.body)};
  if (call.request.method == "PUT" || !call.request.body.empty()) {
    JFS_ASSIGN_OR_RETURN(digests.md5, Md5(call.request.body));
  }
  return digests;
}

// All digests come from the same read. So a store that accepts the MD5 has the bytes of the CRC.
absl::StatusOr<S3Client::Digests> S3Client::DigestsOfFile(const S3Call& call) const {
  constexpr uint64_t kPieceBytes = 256 << 10;
  const FilePart& file = call.file;
  std::string buffer(std::min(kPieceBytes, file.bytes), '\0');
  // TLS keeps others from changing the body, so save the time for SHA-256.
  const bool sign = place_.scheme != "https";
  DigestStream sha256(DigestStream::Algorithm::kSha256);
  DigestStream md5(DigestStream::Algorithm::kMd5);
  Digests digests{.payload = std::string(s3::kUnsignedPayload)};
  for (uint64_t done = 0; done < file.bytes;) {
    const ssize_t got = pread(file.fd, buffer.data(), std::min(kPieceBytes, file.bytes - done),
                              static_cast<off_t>(file.offset + done));
    if (got <= 0) {
      return absl::DataLossError(
          Concat("cannot ", call.what, ": the local file cannot be read, or is too short"));
    }
    const std::string_view piece(buffer.data(), static_cast<size_t>(got));
    digests.crc32c = Crc32c(piece, digests.crc32c);
    md5.Add(piece);
    if (sign) sha256.Add(piece);
    done += piece.size();
  }
  if (call.crc32c.has_value() && *call.crc32c != digests.crc32c) return CorruptFile(call.what);
  JFS_ASSIGN_OR_RETURN(digests.md5, md5.Finish());
  if (sign) digests.payload = absl::BytesToHexString(*sha256.Finish());
  return digests;
}

S3Answer S3Client::Call(const S3Call& call, const Deadline& deadline) {
  if (call.queued == kNever) return Repeat(call, deadline);
  std::unique_lock lock(mutex_);
  if (!outage_.ok() && call.queued < outage_seen_) return {.status = outage_};
  lock.unlock();
  S3Answer answer = Repeat(call, deadline);
  lock.lock();
  const bool away = absl::IsUnavailable(answer.status) &&
                    http_.MayGoOn(deadline, net::EventLoop::Now()) &&
                    (answer.error.http_status == 0 || s3::IsTemporary(answer.error));
  outage_ = away ? answer.status : absl::OkStatus();
  outage_seen_ = net::EventLoop::Now();
  return answer;
}

bool S3Client::MayPass(const S3Answer& failed) {
  if (failed.error.http_status == 0) return absl::IsUnavailable(failed.status);
  if (s3::IsAboutCredentials(failed.error)) return credentials_.Rejected();
  return s3::IsTemporary(failed.error);
}

S3Answer S3Client::Repeat(const S3Call& call, const Deadline& deadline) {
  if (!http_.MayGoOn(deadline, net::EventLoop::Now())) {
    return {.status = absl::DeadlineExceededError(Concat("cannot ", call.what, " in time"))};
  }
  absl::StatusOr<Digests> digests = DigestsOf(call);
  const Micros began = net::EventLoop::Now();
  Duration moving = 0;
  S3Answer earlier;  // the last attempt that failed in time
  for (uint32_t attempts = 1;; ++attempts) {
    if (!digests.ok()) return {.status = digests.status()};
    S3Answer answer = Attempt(call, *digests, deadline, &moving);
    if (answer.status.ok() || !MayPass(answer) ||
        !PauseAfter(attempts, deadline, began + moving + options_.retry_time)) {
      // If there was no time left for an answer, the attempt before says more.
      const bool late = absl::IsDeadlineExceeded(answer.status) && !earlier.status.ok();
      return late ? earlier : answer;
    }
    // The file may have changed since its digests were computed.
    if (s3::IsDigestMismatch(answer.error)) digests = DigestsOf(call);
    earlier = std::move(answer);
  }
}

S3Answer S3Client::Attempt(const S3Call& call, const Digests& digests, const Deadline& deadline,
                           Duration* moving) {
  absl::StatusOr<HttpAnswer> http = Send(call, digests, deadline, moving);
  if (!http.ok()) {
    return {.status = absl::Status(http.status().code(),
                                   Concat("cannot ", call.what, " at ", place_.scheme, "://",
                                          place_.host, ": ", MessageOf(http.status())))};
  }
  if (http->too_long) {
    const std::string text =
        Concat("cannot ", call.what, ": ", place_.host, " sent more bytes than it was asked for");
    return {.status = call.to.empty() ? absl::UnavailableError(text) : absl::DataLossError(text)};
  }
  std::optional<s3::Error> error;
  if (http->status < 200 || http->status > 299) {
    error = s3::ParseError(http->status, http->body);
    if (call.request.method == "HEAD") error = Explain(call, *error, deadline);
  } else if (call.request.late_errors) {
    error = s3::FindLateError(http->body);
  }
  if (!error.has_value()) return {.http = *std::move(http), .crc32c = digests.crc32c};
  return {.status = s3::ToStatus(*error, call.what), .error = *std::move(error)};
}

// Answers to HEAD have no body, so they do not say whether the object or the bucket is missing. The
// same question with GET gets a full answer.
s3::Error S3Client::Explain(const S3Call& head, const s3::Error& error, const Deadline& deadline) {
  S3Call get = head;
  get.request.method = "GET";
  get.request.headers.push_back({"Range", "bytes=0-0"});
  const absl::StatusOr<HttpAnswer> http =
      Send(get, {.payload = s3::PayloadDigest("")}, deadline, nullptr);
  return http.ok() && http->status == error.http_status ? s3::ParseError(http->status, http->body)
                                                        : error;
}

absl::StatusOr<HttpAnswer> S3Client::Send(const S3Call& call, const Digests& digests,
                                          const Deadline& deadline, Duration* moving) {
  JFS_ASSIGN_OR_RETURN(const s3::Credentials credentials, credentials_.Get(/*timeout=*/kSecond));
  OutgoingRequest http{
      .method = call.request.method,
      .url = Concat(place_.scheme, "://", place_.host, s3::EncodeTarget(call.request)),
      .body = call.request.body,
      .file = call.file,
      .to = call.to};
  s3::Request request = call.request;
  if (!digests.md5.empty()) {
    request.headers.push_back({"Content-MD5", absl::Base64Escape(digests.md5)});
  }
  JFS_ASSIGN_OR_RETURN(http.headers, s3::SignedHeaders(credentials, place_, request,
                                                       digests.payload, options_.wall_clock()));
  return http_.Exchange(http, deadline, moving);
}

bool S3Client::PauseAfter(uint32_t attempts, const Deadline& deadline, Micros last_start) const {
  Duration pause = options_.first_pause;
  for (uint32_t i = 1; i < attempts && pause < options_.longest_pause; ++i) pause *= 2;
  pause = std::min(pause, options_.longest_pause);
  pause -= Random(options_.jitter()).Below(pause / 2 + 1);
  const Micros end = net::EventLoop::Now() + pause;
  while (end < last_start && http_.MayGoOn(deadline, end)) {
    if (deadline.while_waiting) deadline.while_waiting();
    const Micros now = net::EventLoop::Now();
    if (now >= end) return true;
    std::this_thread::sleep_for(std::chrono::microseconds(std::min(kNap, end - now)));
  }
  return false;
}

absl::StatusOr<uint64_t> S3Client::SizeOf(const std::string& name, const Deadline& deadline) {
  const S3Answer answer =
      Call({.request = s3::HeadObject(place_, name), .what = Concat("find ", name)}, deadline);
  if (!answer.status.ok()) return answer.status;
  return answer.http.content_length;
}

}  // namespace jfs::storage
