#include "storage/cloud/http.h"

#include <curl/curl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <thread>
#include <utility>

#include "absl/status/status.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "net/event_loop.h"
#include "storage/cloud/curl.h"

namespace jfs::storage {
namespace {

constexpr long kCurlBufferBytes = 256 << 10;
// One exchange, as libcurl's callbacks see it.
struct Transfer {
  const OutgoingRequest& request;
  const Deadline& deadline;
  const HttpClient& client;
  CURL* easy;
  Duration stall_timeout;
  Micros last_progress;  // or the start
  Micros first_progress = kNever;
  curl_off_t moved = 0;  // bytes in both directions
  bool stalled = false;
  HttpAnswer answer = {};
  uint64_t sent = 0;   // bytes of the file, or of a held body
  int file_error = 0;  // errno

  Duration moving() const { return first_progress == kNever ? 0 : last_progress - first_progress; }
};

size_t ReadFile(char* out, size_t size, size_t count, void* user) {
  auto* const self = static_cast<Transfer*>(user);
  const s3::FilePart& file = self->request.file;
  const uint64_t wanted = std::min<uint64_t>(size * count, file.bytes - self->sent);
  if (wanted == 0) return 0;
  const ssize_t got = pread(file.fd, out, wanted, static_cast<off_t>(file.offset + self->sent));
  if (got <= 0) {
    self->file_error = got < 0 ? errno : ENODATA;
    return CURL_READFUNC_ABORT;
  }
  self->sent += static_cast<uint64_t>(got);
  return static_cast<size_t>(got);
}

size_t ReadHeldBody(char* out, size_t size, size_t count, void* user) {
  auto* const self = static_cast<Transfer*>(user);
  std::string_view rest = self->request.body.substr(self->sent);
  if (rest.size() > 1) {
    rest.remove_suffix(1);
  } else if (!rest.empty()) {
    std::this_thread::sleep_for(std::chrono::microseconds(self->request.body_options.hold));
  }
  const size_t bytes = rest.copy(out, size * count);
  self->sent += bytes;
  return bytes;
}

// Lets libcurl begin again if a kept connection turns out to be closed. To do a request twice does
// no harm here.
int SeekFile(void* user, curl_off_t offset, int origin) {
  if (origin != SEEK_SET) return CURL_SEEKFUNC_CANTSEEK;
  static_cast<Transfer*>(user)->sent = static_cast<uint64_t>(offset);
  return CURL_SEEKFUNC_OK;
}

size_t TakeBody(char* data, size_t size, size_t count, void* user) {
  auto* const self = static_cast<Transfer*>(user);
  HttpAnswer& answer = self->answer;
  const size_t bytes = size * count;
  long status = 0;
  curl_easy_getinfo(self->easy, CURLINFO_RESPONSE_CODE, &status);
  const std::span<char> to = self->request.to;
  const bool success = status >= 200 && status < 300;
  const size_t room = success && !to.empty()
                          ? to.size() - answer.received
                          : self->request.body_options.max_answer_bytes - answer.body.size();
  if (bytes > room) {
    answer.too_long = true;
    return 0;  // ends the exchange
  }
  if (success && !to.empty()) {
    std::memcpy(to.data() + answer.received, data, bytes);
    answer.received += bytes;
  } else {
    answer.body.append(data, bytes);
  }
  return bytes;
}

// libcurl calls this at least once a second. Another result than 0 ends the exchange.
int Watch(void* user, curl_off_t, curl_off_t received, curl_off_t, curl_off_t sent) {
  auto* const self = static_cast<Transfer*>(user);
  if (self->deadline.while_waiting) self->deadline.while_waiting();
  const Micros now = net::EventLoop::Now();
  if (std::exchange(self->moved, received + sent) != received + sent) {
    if (self->first_progress == kNever) self->first_progress = now;
    self->last_progress = now;
  }
  const Duration grace = std::min(self->moving(), 3 * self->stall_timeout);
  self->stalled = now - self->last_progress > self->stall_timeout + grace;
  return !self->stalled && self->client.MayGoOn(self->deadline, now) ? 0 : 1;
}

// Otherwise the kernel accepts megabytes at once, and a slow upload looks like a stalled one.
int LimitUnsentBytes(void*, curl_socket_t socket, curlsocktype) {
  constexpr int kBytes = 2 * kCurlBufferBytes;
  (void)setsockopt(socket, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &kBytes, sizeof kBytes);
  return CURL_SOCKOPT_OK;
}

std::string HeaderOf(CURL* easy, const char* name) {
  curl_header* header = nullptr;
  if (curl_easy_header(easy, name, 0, CURLH_HEADER, -1, &header) != CURLHE_OK) return "";
  return header->value;
}

void SetMethod(CURL* easy, const OutgoingRequest& request, Transfer* transfer) {
  const bool from_file = request.file.fd >= 0;
  if (from_file || request.body_options.hold > 0) {
    CHECK(request.method == "PUT") << request.method;
    curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(easy, CURLOPT_INFILESIZE_LARGE,
                     static_cast<curl_off_t>(from_file ? request.file.bytes : request.body.size()));
    curl_easy_setopt(easy, CURLOPT_READFUNCTION, from_file ? &ReadFile : &ReadHeldBody);
    curl_easy_setopt(easy, CURLOPT_READDATA, transfer);
    curl_easy_setopt(easy, CURLOPT_SEEKFUNCTION, &SeekFile);
    curl_easy_setopt(easy, CURLOPT_SEEKDATA, transfer);
  } else if (request.method == "POST" || request.method == "PUT") {
    curl_easy_setopt(easy, CURLOPT_POST, 1L);
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
    curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request.body.size()));
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request.body.empty() ? "" : request.body.data());
  } else if (request.method == "HEAD") {
    curl_easy_setopt(easy, CURLOPT_NOBODY, 1L);
  } else {
    curl_easy_setopt(easy, CURLOPT_HTTPGET, 1L);
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
  }
}

void SetConnection(CURL* easy, const Route& route) {
  ConfigureCurl(easy, route);
  curl_easy_setopt(easy, CURLOPT_BUFFERSIZE, kCurlBufferBytes);
  curl_easy_setopt(easy, CURLOPT_UPLOAD_BUFFERSIZE, kCurlBufferBytes);
  curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, &LimitUnsentBytes);
}

}  // namespace

// A handle of libcurl, taken from the idle ones and given back.
class HttpClient::Handle {
 public:
  explicit Handle(HttpClient* client) : client_(client) {
    {
      const std::lock_guard<std::mutex> lock(client_->mutex_);
      if (!client_->idle_.empty()) {
        easy_ = client_->idle_.back();
        client_->idle_.pop_back();
      }
    }
    if (easy_ == nullptr) easy_ = curl_easy_init();
    CHECK(easy_ != nullptr);
  }
  ~Handle() {
    // Forgets the options, which point to this exchange, and keeps the connection.
    curl_easy_reset(easy_);
    const std::lock_guard<std::mutex> lock(client_->mutex_);
    client_->idle_.push_back(easy_);
  }
  Handle(const Handle&) = delete;
  Handle& operator=(const Handle&) = delete;
  CURL* get() const { return easy_; }

 private:
  HttpClient* const client_;
  CURL* easy_ = nullptr;
};

HttpClient::HttpClient(Route route, Duration stall_timeout)
    : route_(std::move(route)), stall_timeout_(stall_timeout) {
  InitializeCurl();
}

HttpClient::~HttpClient() {
  for (CURL* const easy : idle_) curl_easy_cleanup(easy);
}

bool HttpClient::MayGoOn(const Deadline& deadline, Micros when) const {
  const bool cancelled = deadline.cancelled && deadline.cancelled();
  return !cancelled && when < std::min(deadline.until, Micros(latest_));
}

absl::StatusOr<HttpAnswer> HttpClient::Exchange(const OutgoingRequest& request,
                                                const Deadline& deadline, Duration* moving) {
  const Micros now = net::EventLoop::Now();
  if (!MayGoOn(deadline, now)) return absl::DeadlineExceededError("there was no time left");

  const Handle handle(this);
  CURL* const easy = handle.get();
  Transfer transfer{request, deadline, *this, easy, stall_timeout_, now};
  char problem[CURL_ERROR_SIZE] = {};
  curl_slist* const headers = MakeCurlHeaders(request.headers);
  SetConnection(easy, route_);
  SetMethod(easy, request, &transfer);
  curl_easy_setopt(easy, CURLOPT_URL, request.url.c_str());
  curl_easy_setopt(easy, CURLOPT_PATH_AS_IS, 1L);  // the signature covers it as it is
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &TakeBody);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, &transfer);
  curl_easy_setopt(easy, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(easy, CURLOPT_XFERINFOFUNCTION, &Watch);
  curl_easy_setopt(easy, CURLOPT_XFERINFODATA, &transfer);
  curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, problem);
  if (deadline.until != kNever) {
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS,
                     static_cast<long>((deadline.until - now + 999) / 1000));
  }

  const CURLcode code = curl_easy_perform(easy);
  curl_slist_free_all(headers);
  if (moving != nullptr) *moving += transfer.moving();
  HttpAnswer& answer = transfer.answer;
  if (transfer.file_error != 0) {
    return absl::DataLossError(
        Concat("the local file cannot be read: ", std::strerror(transfer.file_error)));
  }
  if (code != CURLE_OK && !answer.too_long) {
    const Duration silence = net::EventLoop::Now() - transfer.last_progress;
    const std::string text = transfer.stalled ? Concat("no progress for ", silence / kSecond, " s")
                             : code == CURLE_ABORTED_BY_CALLBACK
                                 ? "no answer in time"
                                 : Concat("no answer: ", DescribeCurlError(code, problem));
    return MayGoOn(deadline, net::EventLoop::Now()) ? absl::UnavailableError(text)
                                                    : absl::DeadlineExceededError(text);
  }
  long status = 0;
  curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
  answer.status = static_cast<int>(status);
  curl_off_t length = 0;
  curl_easy_getinfo(easy, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &length);
  answer.content_length = static_cast<uint64_t>(std::max<curl_off_t>(length, 0));
  answer.etag = HeaderOf(easy, "ETag");
  answer.content_range = HeaderOf(easy, "Content-Range");
  answer.date = HeaderOf(easy, "Date");
  answer.last_modified = HeaderOf(easy, "Last-Modified");
  answer.crc32c = HeaderOf(easy, s3::kCrc32cHeader);
  return std::move(answer);
}

}  // namespace jfs::storage
