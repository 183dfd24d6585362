#include "core/s3/client.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "core/base/crc32c.h"
#include "core/base/knobs.h"
#include "core/base/random.h"
#include "core/base/status_macros.h"
#include "core/digest/digest.h"
#include "core/s3/answer.h"

namespace jfs::s3 {
namespace {

// How soon a pause notices that it is cancelled.
constexpr Duration kNap = 100 * kMillisecond;
constexpr Duration kQuickPart = 2 * kSecond;
constexpr Duration kProbePeriod = 3600 * kSecond;

}  // namespace

Client::Client(Env* env, Options options, Place place)
    : env_(env), options_(options), place_(std::move(place)), monitor_(env->NewMonitor()) {}

absl::Status Client::CorruptFile(std::string_view what) {
  return absl::DataLossError(
      Concat("cannot ", what, ": the local file is corrupt, because its checksum is wrong"));
}

absl::StatusOr<Client::Digests> Client::DigestsOf(const Action& call) const {
  if (call.file.fd >= 0) return DigestsOfFile(call);
  Digests digests{.payload = PayloadDigest(call.request.body)};
  if (call.checksum != Checksum::kMd5) {
    digests.crc32c = Crc32c(call.request.body);
  } else if (call.request.method == "PUT" || !call.request.body.empty()) {
    JFS_ASSIGN_OR_RETURN(digests.md5, Md5(call.request.body));
  }
  return digests;
}

// All digests come from the same read. So a store that accepts the MD5 has the bytes of the CRC.
absl::StatusOr<Client::Digests> Client::DigestsOfFile(const Action& call) const {
  const FilePart& file = call.file;
  std::string buffer(Capped(Knob::kDigestPieceBytes, file.bytes), '\0');
  // TLS keeps others from changing the body, so save the time for SHA-256.
  const bool sign = place_.scheme != "https";
  const bool with_md5 = call.checksum == Checksum::kMd5;
  DigestStream sha256(DigestStream::Algorithm::kSha256);
  DigestStream md5(DigestStream::Algorithm::kMd5);
  Digests digests{.payload = std::string(kUnsignedPayload)};
  for (uint64_t done = 0; done < file.bytes;) {
    const size_t got =
        env_->ReadFile(file.fd, file.offset + done,
                       {buffer.data(), Capped(Knob::kDigestPieceBytes, file.bytes - done)});
    if (got == 0) {
      return absl::DataLossError(
          Concat("cannot ", call.what, ": the local file cannot be read, or is too short"));
    }
    const std::string_view piece(buffer.data(), got);
    digests.crc32c = Crc32c(piece, digests.crc32c);
    if (with_md5) md5.Add(piece);
    if (sign) sha256.Add(piece);
    done += piece.size();
  }
  if (call.crc32c.has_value() && *call.crc32c != digests.crc32c) return CorruptFile(call.what);
  if (with_md5) {
    JFS_ASSIGN_OR_RETURN(digests.md5, md5.Finish());
  }
  if (sign) digests.payload = absl::BytesToHexString(*sha256.Finish());
  return digests;
}

Outcome Client::Call(const Action& call, const Deadline& deadline) {
  if (call.queued == kNever) return Repeat(call, deadline);
  if (const MonitorLock lock(*monitor_); !outage_.ok() && call.queued < outage_seen_) {
    return {.status = outage_};
  }
  Outcome answer = Repeat(call, deadline);
  const bool away = absl::IsUnavailable(answer.status) && env_->MayGoOn(deadline, env_->Now()) &&
                    (answer.error.http_status == 0 || IsTemporary(answer.error));
  const MonitorLock lock(*monitor_);
  outage_ = away ? answer.status : absl::OkStatus();
  outage_seen_ = env_->Now();
  return answer;
}

bool Client::parts_are_quick() const {
  const MonitorLock lock(*monitor_);
  return part_time_ != 0 && part_time_ < kQuickPart;
}

void Client::NotePart(Duration took) {
  const MonitorLock lock(*monitor_);
  part_time_ = took;
}

Crc32cSupport Client::crc32c_support() const {
  const MonitorLock lock(*monitor_);
  const bool expired = crc32c_support_ == Crc32cSupport::kMissing &&
                       env_->Now() - crc32c_support_seen_ > kProbePeriod;
  return expired ? Crc32cSupport::kUnknown : crc32c_support_;
}

void Client::NoteCrc32cSupport(Crc32cSupport support) {
  const MonitorLock lock(*monitor_);
  crc32c_support_ = support;
  crc32c_support_seen_ = env_->Now();
}

blocks::ObjectStore::Traffic Client::traffic() const {
  const MonitorLock lock(*monitor_);
  return traffic_;
}

bool Client::MayPass(const Action& call, const Outcome& failed) {
  if (call.checksum == Checksum::kWrongCrc32c && IsChecksumMismatch(failed.error)) return false;
  if (failed.error.http_status == 0) return absl::IsUnavailable(failed.status);
  if (IsAboutCredentials(failed.error)) return env_->RefreshCredentials();
  return IsTemporary(failed.error);
}

Outcome Client::Repeat(const Action& call, const Deadline& deadline) {
  if (!env_->MayGoOn(deadline, env_->Now())) {
    return {.status = absl::DeadlineExceededError(Concat("cannot ", call.what, " in time"))};
  }
  absl::StatusOr<Digests> digests = DigestsOf(call);
  const Micros began = env_->Now();
  Duration moving = 0;
  Outcome earlier;  // the last attempt that failed in time
  for (uint32_t attempts = 1;; ++attempts) {
    if (!digests.ok()) return {.status = digests.status()};
    Outcome answer = Attempt(call, *digests, deadline, &moving);
    if (answer.status.ok() || !MayPass(call, answer) ||
        !PauseAfter(attempts, deadline, began + moving + options_.retry_time)) {
      // If there was no time left for an answer, the attempt before says more.
      const bool late = absl::IsDeadlineExceeded(answer.status) && !earlier.status.ok();
      return late ? earlier : answer;
    }
    // The file may have changed since its digests were computed.
    if (IsDigestMismatch(answer.error)) digests = DigestsOf(call);
    earlier = std::move(answer);
  }
}

Outcome Client::Attempt(const Action& call, const Digests& digests, const Deadline& deadline,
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
  std::optional<Error> error;
  if (http->status < 200 || http->status > 299) {
    error = ParseError(http->status, http->body);
    if (call.request.method == "HEAD") error = Explain(call, *error, deadline);
  } else if (call.request.late_errors) {
    error = FindLateError(http->body);
  }
  if (!error.has_value()) return {.http = *std::move(http), .crc32c = digests.crc32c};
  return {.status = ToStatus(*error, call.what), .error = *std::move(error)};
}

// Answers to HEAD have no body, so they do not say whether the object or the bucket is missing. The
// same question with GET gets a full answer.
Error Client::Explain(const Action& head, const Error& error, const Deadline& deadline) {
  Action get = head;
  get.request.method = "GET";
  get.request.headers.push_back({"Range", "bytes=0-0"});
  const absl::StatusOr<HttpAnswer> http =
      Send(get, {.payload = PayloadDigest("")}, deadline, nullptr);
  return http.ok() && http->status == error.http_status ? ParseError(http->status, http->body)
                                                        : error;
}

absl::StatusOr<HttpAnswer> Client::Send(const Action& call, const Digests& digests,
                                        const Deadline& deadline, Duration* moving) {
  JFS_ASSIGN_OR_RETURN(const Credentials credentials, env_->GetCredentials());
  OutgoingRequest http{.method = call.request.method,
                       .url = Concat(place_.scheme, "://", place_.host, EncodeTarget(call.request)),
                       .body = call.request.body,
                       .file = call.file,
                       .to = call.to,
                       .body_options = call.body_options};
  Request request = call.request;
  ApplyPolicy(place_.policy, &request);
  const bool wrong = call.checksum == Checksum::kWrongCrc32c;
  if (call.checksum != Checksum::kMd5) {
    // No single flipped bit of the body inverts all bits of its checksum.
    request.headers.push_back(
        {kCrc32cHeader, EncodeCrc32c(wrong ? ~digests.crc32c : digests.crc32c)});
  } else if (!digests.md5.empty()) {
    request.headers.push_back({"Content-MD5", absl::Base64Escape(digests.md5)});
  }
  JFS_ASSIGN_OR_RETURN(http.headers, SignedHeaders(credentials, place_, request, digests.payload,
                                                   static_cast<int64_t>(env_->WallNow().value)));
  absl::StatusOr<HttpAnswer> answer = env_->Exchange(http, deadline, moving);
  const MonitorLock lock(*monitor_);
  ++(http.method == "GET"   ? traffic_.reads
     : http.method == "PUT" ? traffic_.writes
                            : traffic_.others);
  traffic_.sent_bytes += http.body.size() + http.file.bytes;
  if (answer.ok()) traffic_.received_bytes += answer->received + answer->body.size();
  // Probes look for objects that do not exist, or expect a refusal.
  if (!answer.ok() || (answer->status >= 300 && answer->status != (wrong ? 400 : 404)))
    ++traffic_.failed;
  return answer;
}

bool Client::PauseAfter(uint32_t attempts, const Deadline& deadline, Micros last_start) const {
  Duration pause = options_.first_pause;
  for (uint32_t i = 1; i < attempts && pause < options_.longest_pause; ++i) pause *= 2;
  pause = std::min(pause, options_.longest_pause);
  pause -= Random(env_->RandomNumber()).Below(pause / 2 + 1);
  const Micros end = env_->Now() + pause;
  while (end < last_start && env_->MayGoOn(deadline, end)) {
    if (deadline.while_waiting) deadline.while_waiting();
    const Micros now = env_->Now();
    if (now >= end) return true;
    env_->Sleep(std::min(kNap, end - now));
  }
  return false;
}

absl::StatusOr<uint64_t> Client::SizeOf(const std::string& name, const Deadline& deadline) {
  const Outcome answer =
      Call({.request = HeadObject(place_, name), .what = Concat("find ", name)}, deadline);
  if (!answer.status.ok()) return answer.status;
  return answer.http.content_length;
}

}  // namespace jfs::s3
