#include "storage/tablestore/client.h"

#include <curl/curl.h>

#include <algorithm>
#include <future>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <random>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/random.h"
#include "core/base/status_macros.h"
#include "core/ots/error.h"
#include "core/ots/signature.h"
#include "net/event_loop.h"
#include "os/wall_clock.h"
#include "storage/cloud/curl.h"

namespace jfs::tablestore {
namespace {

using jfs::ots::AttemptAnswered;
using jfs::ots::AttemptEnd;
using jfs::ots::AttemptFailed;
using jfs::ots::Header;
using jfs::ots::MakeAttempt;
using jfs::ots::NextStep;
using jfs::ots::Outcome;
using jfs::ots::Pause;
using jfs::ots::RetryingCall;

constexpr Duration kLongestWait = kSecond;

// One call, from Call() to its outcome.
struct Pending {
  Pending(jfs::ots::Request r, const jfs::ots::CallOptions& options, Client::Done d)
      : request(std::move(r)), state(request.operation, options), done(std::move(d)) {}

  jfs::ots::Request request;
  RetryingCall state;
  Client::Done done;

  // The present attempt.
  jfs::ots::Credentials credentials;  // which also sign the answer
  CURL* easy = nullptr;
  curl_slist* headers = nullptr;
  size_t sent = 0;  // bytes of the body
  std::string answer;
  uint64_t max_answer_bytes = 0;
  std::vector<Header> answer_headers;
  char problem[CURL_ERROR_SIZE] = {};
};

// Passes the request's body to libcurl. libcurl repeats a POST by itself if a pooled connection
// ends without an answer. But then a conditional write could be executed twice. libcurl cannot
// rewind a body that it reads through this function, so it does not repeat it.
size_t ReadBody(char* out, size_t size, size_t count, void* user) {
  auto* const call = static_cast<Pending*>(user);
  const size_t bytes = std::min(size * count, call->request.body.size() - call->sent);
  call->request.body.copy(out, bytes, call->sent);
  call->sent += bytes;
  return bytes;
}

std::string_view Trim(std::string_view text) {
  return ToStd(absl::StripAsciiWhitespace(ToAbsl(text)));
}

size_t TakeHeader(char* data, size_t size, size_t count, void* user) {
  auto* const call = static_cast<Pending*>(user);
  const std::string_view line(data, size * count);
  // A status line starts a new answer. The headers before it belonged to an interim one.
  if (line.starts_with("HTTP/")) call->answer_headers.clear();
  const size_t colon = line.find(':');
  if (colon != std::string_view::npos) {
    call->answer_headers.push_back(
        {std::string(Trim(line.substr(0, colon))), std::string(Trim(line.substr(colon + 1)))});
  }
  return size * count;
}

bool NotSent(CURLcode code, long request_bytes) {
  switch (code) {
    case CURLE_COULDNT_RESOLVE_PROXY:
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return true;
    default:
      return request_bytes == 0;
  }
}

std::string ValueOf(const std::vector<Header>& headers, std::string_view name) {
  for (const Header& header : headers) {
    if (absl::EqualsIgnoreCase(header.name, ToAbsl(name))) return header.value;
  }
  return "";
}

absl::Status CheckOptions(const ClientOptions& options) {
  const auto invalid = [](const char* what) { return absl::InvalidArgumentError(what); };
  const std::string_view endpoint = options.endpoint;
  const size_t scheme = endpoint.starts_with("https://")  ? 8
                        : endpoint.starts_with("http://") ? 7
                                                          : 0;
  if (scheme == 0 || endpoint.size() == scheme ||
      endpoint.substr(scheme).find_first_of("/?#@ ") != std::string_view::npos) {
    return absl::InvalidArgumentError(
        Concat("the endpoint of Tablestore is '", endpoint,
               "'; it should be like https://INSTANCE.REGION.ots.aliyuncs.com, without a path"));
  }
  if (options.instance.empty()) return invalid("the name of the Tablestore instance is missing");
  if (!std::all_of(options.instance.begin(), options.instance.end(), &absl::ascii_isgraph)) {
    return invalid(
        "the name of the instance has a character that is not allowed in an HTTP header");
  }
  if (options.credentials.is_fixed()) {
    JFS_RETURN_IF_ERROR(storage::CheckCredentials(options.credentials.fixed));
  }
  if (options.max_connections < 1) return invalid("max_connections must be at least 1");
  return absl::OkStatus();
}

}  // namespace

class Client::Impl {
 public:
  explicit Impl(ClientOptions options)
      : options_(std::move(options)),
        credentials_(options_.credentials, storage::Cloud::kAlibaba, "", options_.route) {
    if (!options_.wall_clock) {
      options_.wall_clock = [] { return static_cast<int64_t>(os::WallNow().value); };
    }
    if (!options_.clock) options_.clock = &net::EventLoop::Now;
    if (!options_.jitter) {
      std::random_device device;
      const uint64_t high = device();
      const uint64_t low = device();
      options_.jitter = [random = Random(high << 32 | low)]() mutable { return random.Next(); };
    }
    multi_ = curl_multi_init();
    CHECK(multi_ != nullptr);
    curl_multi_setopt(multi_, CURLMOPT_MAX_TOTAL_CONNECTIONS, long{options_.max_connections});
    curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, long{options_.max_connections});
    curl_multi_setopt(multi_, CURLMOPT_PIPELINING, long{CURLPIPE_NOTHING});
    thread_ = std::thread([this] { Run(); });
  }

  ~Impl() {
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      stop_ = true;
    }
    curl_multi_wakeup(multi_);
    thread_.join();
    for (CURL* easy : idle_) curl_easy_cleanup(easy);
    curl_multi_cleanup(multi_);
  }

  void Post(std::unique_ptr<Pending> call) {
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      posted_.push_back(std::move(call));
    }
    curl_multi_wakeup(multi_);
  }

  ClientStats stats() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return stats_;
  }

 private:
  using CallList = std::list<std::unique_ptr<Pending>>;

  void Run() {
    while (TakePosted()) {
      StartDue();
      int running = 0;
      curl_multi_perform(multi_, &running);
      FinishEnded();
      Duration wait = kLongestWait;
      if (!paused_.empty()) {
        const Micros now = options_.clock();
        const Micros next = paused_.begin()->first;
        wait = next > now ? std::min(wait, next - now) : 0;
      }
      // Round up. Otherwise the loop would make another turn before the pause is over.
      curl_multi_poll(multi_, nullptr, 0, static_cast<int>((wait + 999) / 1000), nullptr);
    }
    EndAll();
  }

  // Returns false when the client has to end.
  bool TakePosted() {
    std::vector<std::unique_ptr<Pending>> posted;
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      if (stop_) return false;
      posted.swap(posted_);
    }
    for (std::unique_ptr<Pending>& call : posted) {
      Pending* const raw = call.get();
      calls_.push_back(std::move(call));
      Continue(raw, raw->state.Start(options_.clock()));
    }
    return true;
  }

  void StartDue() {
    const Micros now = options_.clock();
    while (!paused_.empty() && paused_.begin()->first <= now) {
      Pending* const call = paused_.begin()->second;
      paused_.erase(paused_.begin());
      Continue(call, call->state.Resume(now));
    }
  }

  void Continue(Pending* call, NextStep next) {
    if (const auto* attempt = std::get_if<MakeAttempt>(&next)) {
      Begin(call, attempt->until);
    } else if (const auto* pause = std::get_if<Pause>(&next)) {
      paused_.emplace(pause->until, call);
    } else {
      Finish(call, std::get<Outcome>(std::move(next)));
    }
  }

  void Begin(Pending* call, Micros until) {
    const Micros now = options_.clock();
    if (until <= now)
      return Ended(call,
                   AttemptFailed{false, "its deadline passed before an attempt could be made"});
    const absl::StatusOr<s3::Credentials> key = credentials_.Get(/*timeout=*/0);
    if (!key.ok()) return Ended(call, AttemptFailed{false, MessageOf(key.status())});
    call->credentials = {key->access_key_id, key->secret, key->security_token};
    const std::string path = jfs::ots::OperationPath(call->request.operation);
    const absl::StatusOr<std::vector<Header>> headers = jfs::ots::SignedRequestHeaders(
        call->credentials, options_.instance, path, call->request.body, options_.wall_clock());
    if (!headers.ok()) {
      return Ended(call, AttemptFailed{false, std::string(headers.status().message())});
    }
    call->sent = 0;
    call->answer.clear();
    call->max_answer_bytes = options_.max_answer_bytes;
    call->answer_headers.clear();
    call->problem[0] = '\0';
    call->headers = storage::MakeCurlHeaders(*headers);
    call->easy = TakeEasy();
    CURL* const easy = call->easy;
    curl_easy_setopt(easy, CURLOPT_URL, Concat(options_.endpoint, path).c_str());
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, call->headers);
    curl_easy_setopt(easy, CURLOPT_POST, 1L);
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(call->request.body.size()));
    curl_easy_setopt(easy, CURLOPT_READFUNCTION, &ReadBody);
    curl_easy_setopt(easy, CURLOPT_READDATA, call);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &Impl::TakeBody);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, call);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, &TakeHeader);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, call);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, call->problem);
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>((until - now + 999) / 1000));
    curl_easy_setopt(easy, CURLOPT_PRIVATE, call);
    curl_multi_add_handle(multi_, easy);
  }

  CURL* TakeEasy() {
    if (!idle_.empty()) {
      CURL* const easy = idle_.back();
      idle_.pop_back();
      return easy;
    }
    CURL* const easy = curl_easy_init();
    CHECK(easy != nullptr);
    storage::ConfigureCurl(easy, options_.route);
    return easy;
  }

  static size_t TakeBody(char* data, size_t size, size_t count, void* user) {
    auto* const call = static_cast<Pending*>(user);
    // A smaller number than given ends the attempt.
    if (call->answer.size() + size * count > call->max_answer_bytes) return 0;
    call->answer.append(data, size * count);
    return size * count;
  }

  void FinishEnded() {
    int left = 0;
    while (const CURLMsg* const message = curl_multi_info_read(multi_, &left)) {
      if (message->msg != CURLMSG_DONE) continue;
      CURL* const easy = message->easy_handle;
      const CURLcode code = message->data.result;
      Pending* call = nullptr;
      curl_easy_getinfo(easy, CURLINFO_PRIVATE, &call);
      AttemptEnd end = EndOf(*call, code);
      Release(call);
      Ended(call, std::move(end));
    }
  }

  AttemptEnd EndOf(const Pending& call, CURLcode code) {
    if (code != CURLE_OK) {
      long request_bytes = 0;
      curl_easy_getinfo(call.easy, CURLINFO_REQUEST_SIZE, &request_bytes);
      const std::string detail = storage::DescribeCurlError(code, call.problem);
      return AttemptFailed{!NotSent(code, request_bytes),
                           Concat("no answer from ", options_.endpoint, ": ", detail)};
    }
    long status = 0;
    curl_easy_getinfo(call.easy, CURLINFO_RESPONSE_CODE, &status);
    const bool success = status >= 200 && status < 300;
    // With a wrong secret, the client cannot check the signature of the answer that says so.
    const bool unknown_key = status == 403 && jfs::ots::Is(jfs::ots::DecodeError(403, call.answer),
                                                           jfs::ots::ErrorCode::kAuthFailed);
    // The service has refused the call, and may accept it with the next credentials.
    if (unknown_key && credentials_.Rejected()) {
      return AttemptFailed{
          false, Concat("Tablestore rejects the credentials from ", credentials_.source(), ": ",
                        jfs::ots::DecodeError(403, call.answer).message)};
    }
    if (options_.verify_answers && !unknown_key) {
      const absl::Status verified = Verify(call, success);
      if (!verified.ok()) {
        return AttemptFailed{true, Concat("an answer from ", options_.endpoint,
                                          " cannot be trusted: ", verified.message())};
      }
    }
    AttemptAnswered answered;
    if (success) {
      answered.answer.body = call.answer;
    } else {
      answered.answer.error = jfs::ots::DecodeError(static_cast<int>(status), call.answer);
    }
    return answered;
  }

  absl::Status Verify(const Pending& call, bool success) const {
    const std::string md5 = ValueOf(call.answer_headers, jfs::ots::kContentMd5Header);
    const std::string authorization = ValueOf(call.answer_headers, jfs::ots::kAuthorizationHeader);
    // A proxy in front of the service can also send errors. Those have no digest and no signature.
    if (success && (md5.empty() || authorization.empty())) {
      return absl::DataLossError("it has no digest or no signature");
    }
    if (!md5.empty()) {
      JFS_ASSIGN_OR_RETURN(const std::string computed, jfs::ots::ContentMd5(call.answer));
      if (computed != md5) return absl::DataLossError("its digest is not that of its body");
    }
    if (authorization.empty()) return absl::OkStatus();
    const std::string path = jfs::ots::OperationPath(call.request.operation);
    JFS_ASSIGN_OR_RETURN(const std::string signature,
                         jfs::ots::Sign(call.credentials.secret,
                                        jfs::ots::ResponseStringToSign(path, call.answer_headers)));
    const std::string want = Concat("OTS ", call.credentials.access_key_id, ":", signature);
    if (!jfs::ots::SameSignature(authorization, want)) {
      return absl::DataLossError("its signature is wrong");
    }
    return absl::OkStatus();
  }

  // Frees what the attempt used.
  void Release(Pending* call) {
    curl_multi_remove_handle(multi_, call->easy);
    // The handle may live longer in the pool than this call.
    curl_easy_setopt(call->easy, CURLOPT_ERRORBUFFER, nullptr);
    idle_.push_back(std::exchange(call->easy, nullptr));
    curl_slist_free_all(std::exchange(call->headers, nullptr));
  }

  void Ended(Pending* call, AttemptEnd end) {
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      ++stats_.attempts;
      stats_.bytes_sent += call->sent;
      stats_.bytes_received += call->answer.size();
      if (const auto* answered = std::get_if<AttemptAnswered>(&end)) {
        const auto& error = answered->answer.error;
        stats_.throttled +=
            error.has_value() && jfs::ots::Classify(*error) == jfs::ots::RetryClass::kAlways;
      } else {
        ++stats_.failed;
      }
    }
    const uint64_t jitter = options_.jitter();
    Continue(call, call->state.AttemptEnded(end, options_.clock(), jitter));
  }

  void Finish(Pending* call, Outcome outcome) {
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      ++stats_.calls;
    }
    const Done done = std::move(call->done);
    const auto at = std::find_if(calls_.begin(), calls_.end(),
                                 [&](const auto& one) { return one.get() == call; });
    CHECK(at != calls_.end());
    calls_.erase(at);
    done(std::move(outcome));
  }

  void EndAll() {
    std::vector<std::unique_ptr<Pending>> posted;
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      posted.swap(posted_);
    }
    for (std::unique_ptr<Pending>& call : posted) calls_.push_back(std::move(call));
    while (!calls_.empty()) {
      Pending* const call = calls_.front().get();
      const bool sent = call->easy != nullptr && call->sent > 0;
      if (call->easy != nullptr) Release(call);
      Finish(call, call->state.Abandon("the client was closed", sent));
    }
  }

  ClientOptions options_;
  storage::CredentialCache credentials_;
  CURLM* multi_ = nullptr;
  std::vector<CURL*> idle_;
  CallList calls_;
  std::multimap<Micros, Pending*> paused_;

  mutable std::mutex mutex_;
  std::vector<std::unique_ptr<Pending>> posted_;  // guarded by mutex_
  bool stop_ = false;                             // guarded by mutex_
  ClientStats stats_;                             // guarded by mutex_

  std::thread thread_;  // last, because it uses the others
};

Client::Client(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Client::~Client() = default;

absl::StatusOr<std::unique_ptr<Client>> Client::Create(ClientOptions options) {
  JFS_RETURN_IF_ERROR(CheckOptions(options));
  storage::InitializeCurl();
  return std::unique_ptr<Client>(new Client(std::make_unique<Impl>(std::move(options))));
}

void Client::Call(jfs::ots::Request request, const jfs::ots::CallOptions& options, Done done) {
  impl_->Post(std::make_unique<Pending>(std::move(request), options, std::move(done)));
}

jfs::ots::Outcome Client::CallAndWait(jfs::ots::Request request,
                                      const jfs::ots::CallOptions& options) {
  std::promise<Outcome> promise;
  Call(std::move(request), options,
       [&](Outcome outcome) { promise.set_value(std::move(outcome)); });
  return promise.get_future().get();
}

ClientStats Client::stats() const { return impl_->stats(); }

}  // namespace jfs::tablestore
