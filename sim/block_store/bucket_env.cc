#include "sim/block_store/bucket_env.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"

namespace jfs::sim {
namespace {

constexpr std::pair<int, const char*> kBucketErrors[] = {{503, "SlowDown"},
                                                         {500, "InternalError"},
                                                         {403, "AccessDenied"},
                                                         {403, "ExpiredToken"},
                                                         {403, "InvalidAccessKeyId"},
                                                         {403, "SignatureDoesNotMatch"},
                                                         {404, "NoSuchBucket"},
                                                         {501, "NotImplemented"},
                                                         {400, ""},
                                                         {401, ""},
                                                         {404, ""},
                                                         {405, ""},
                                                         {408, ""},
                                                         {429, ""},
                                                         {507, ""},
                                                         {100, ""}};

WallMillis BucketTime(const World& world) {
  return WallMillis(1'700'000'000'000 + world.now().value / kMillisecond);
}

std::string Unescape(absl::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool escaped = text[i] == '%';
    out += escaped ? absl::HexStringToBytes(text.substr(i + 1, 2)).front() : text[i];
    if (escaped) i += 2;
  }
  return out;
}

s3::Request Receive(const s3::OutgoingRequest& sent) {
  const std::string target = sent.url.substr(sent.url.find('/', sent.url.find("//") + 2));
  const std::pair<absl::string_view, absl::string_view> parts = absl::StrSplit(target, '?');
  s3::Request request{.method = sent.method,
                      .path = Unescape(parts.first),
                      .headers = sent.headers,
                      .body = std::string(sent.body)};
  for (const absl::string_view parameter : absl::StrSplit(parts.second, '&', absl::SkipEmpty())) {
    const std::pair<absl::string_view, absl::string_view> pair = absl::StrSplit(parameter, '=');
    request.query.push_back({Unescape(pair.first), Unescape(pair.second)});
  }
  return request;
}

s3::HttpAnswer ServeChecked(BucketSite* site, const s3::Request& request) {
  if (request.method == "PUT" && !site->has_room(request.body.size()))
    return Bucket::Error(507, "XMinioStorageFull");
  const bool writes = request.method != "GET" && request.method != "HEAD";
  if (writes) site->check();
  s3::HttpAnswer answer = site->bucket.Serve(request, BucketTime(*site->world));
  site->world->Note(static_cast<uint64_t>(answer.status));
  if (site->world->tracing()) {
    site->world->Trace(
        "s3", Concat(request.method, " ", s3::EncodeTarget(request), " => ", answer.status));
  }
  if (writes) site->check();
  return answer;
}

}  // namespace

Bucket::Crc32cMode DrawCrc32cMode(World* world) {
  Dice dice(world, DecisionKey::Of(6503));
  if (dice.Percent(50)) return Bucket::Crc32cMode::kVerifies;
  return static_cast<Bucket::Crc32cMode>(dice.Between(1, Bucket::kCrc32cModes - 1));
}

WallMillis BucketEnv::WallNow() { return BucketTime(*site_->world); }

void BucketEnv::RunInParallel(size_t count, size_t, absl::FunctionRef<void(size_t)> task) {
  Signal ended;
  size_t running = count;
  for (size_t i = 0; i < count; ++i) {
    threads_->Spawn([&, i] {
      task(i);
      --running;
      ended.Notify();
    });
  }
  ended.Await(kNever, [&] { return running == 0; });
}

absl::StatusOr<s3::Credentials> BucketEnv::GetCredentials() {
  if (Strikes(FaultKind::kStoreOutage, 1))
    return absl::UnavailableError("there are no credentials");
  return s3::Credentials{"key", "secret", dice_.Percent(50) ? "token" : ""};
}

absl::StatusOr<s3::HttpAnswer> BucketEnv::Exchange(const s3::OutgoingRequest& request,
                                                   const s3::Deadline& deadline, Duration* moving) {
  if (!BeginRequest(request)) return site_->bucket.Serve(Receive(request), WallNow());
  const Duration latency = dice_.Between(1, site_->most_latency_millis) * kMillisecond;
  Sleep(latency);
  if (moving != nullptr) *moving += latency;
  s3::Request received = Receive(request);
  if (const s3::FilePart& file = request.file; file.fd >= 0 && file.bytes > 0) {
    received.body.resize(file.bytes);
    if (ReadFile(file.fd, file.offset, received.body) < file.bytes)
      return absl::DataLossError("the file cannot be read");
  }
  std::optional<s3::HttpAnswer> answer = Deliver(std::move(received));
  Sleep(answer ? latency : dice_.Between(0, kSecond));
  if (deadline.while_waiting) deadline.while_waiting();
  if (!MayGoOn(deadline, Now())) return absl::DeadlineExceededError("there was no time left");
  if (!answer) return absl::UnavailableError("no answer");
  answer->content_length = answer->body.size();
  if (request.method == "HEAD") answer->body.clear();
  if (!request.to.empty() && answer->status / 100 == 2) {
    answer->received = answer->body.copy(request.to.data(), request.to.size());
    answer->too_long = answer->received < std::exchange(answer->body, {}).size();
  }
  return *std::move(answer);
}

std::optional<s3::HttpAnswer> BucketEnv::Deliver(s3::Request request) {
  if (Strikes(FaultKind::kStoreOutage)) site_->away_until = Now() + dice_.Between(0, 4 * kSecond);
  if (Now() < site_->away_until) return std::nullopt;
  if (!request.body.empty() && Strikes(FaultKind::kNetCorrupt)) request.body.back() ^= 1;
  if (Strikes(FaultKind::kStoreLate)) {
    const Duration delay = dice_.Between(0, dice_.Percent(50) ? kSecond : 10 * kSecond);
    site_->world->After(
        delay, [site = site_, request = std::move(request)] { ServeChecked(site, request); });
    return std::nullopt;
  }
  if (Strikes(FaultKind::kStoreError)) return Misbehave(std::move(request));
  s3::HttpAnswer answer = ServeChecked(site_, request);
  return Strikes(FaultKind::kStoreLost) ? std::nullopt : std::optional(std::move(answer));
}

s3::HttpAnswer BucketEnv::Misbehave(s3::Request request) {
  Bucket& bucket = site_->bucket;
  const bool completes = request.body.starts_with("<CompleteMultipartUpload>");
  const uint64_t how = dice_.Between(0, 5);
  if (how == 0 && completes) return Bucket::Error(200, "InternalError");
  if (how <= 1) {
    const auto& [status, code] = kBucketErrors[dice_.Between(0, std::size(kBucketErrors) - 1)];
    return Bucket::Error(status, code);
  }
  // A rule of the bucket removes uploads.
  if (how == 2)
    std::erase_if(bucket.uploads, [](const auto& one) { return !one.second.is_object; });
  // One of the service's servers is older than the others.
  const Bucket::Crc32cMode mode = bucket.crc32c_mode;
  if (how == 4 && !completes) bucket.crc32c_mode = Bucket::Crc32cMode::kIgnores;
  if (how == 3 || how == 4) {
    bucket.completes_halfway = true;
    std::erase_if(request.headers, [](const s3::Header& header) { return header.name == "Range"; });
    constexpr const char* kCodes[] = {"", "InternalError", "AccessDenied"};
    for (const auto& [path, content] : bucket.objects) {
      if (dice_.Percent(50)) bucket.refused_in_batch[path] = kCodes[dice_.Between(0, 2)];
    }
  }
  s3::HttpAnswer answer = ServeChecked(site_, request);
  bucket.crc32c_mode = mode;
  bucket.completes_halfway = false;
  bucket.refused_in_batch.clear();
  if (how == 5) {
    answer.etag.clear();
    answer.date.clear();
    if (answer.body.starts_with('<')) answer.body.resize(dice_.Between(0, answer.body.size() - 1));
  }
  return answer;
}

}  // namespace jfs::sim
