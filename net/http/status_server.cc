#include "net/http/status_server.h"

#include <gnutls/gnutls.h>
#include <microhttpd.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>
#include <thread>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "net/http/html.h"
#include "net/http/work_slots.h"
#include "net/log_limit.h"
#include "os/thread_pool.h"
#include "spdlog/spdlog.h"

namespace jfs::net {
namespace {

constexpr int kBacklog = 4096;
// So much of a refused body is still read, because not every client survives a reset.
constexpr uint64_t kMostDroppedBytes = 4 << 20;
constexpr Duration kWorkAtStop = 2 * kSecond;

Micros Now() {
  const auto since_boot = std::chrono::steady_clock::now().time_since_epoch();
  return Micros(static_cast<uint64_t>(
      std::chrono::duration_cast<std::chrono::microseconds>(since_boot).count()));
}

// One connection that libmicrohttpd has open.
struct Visitor {
  MHD_Connection* connection = nullptr;
  int fd = -1;
  std::string host;            // numeric
  TlsCredentials credentials;  // if they were renewed
  Micros accepted;
  Micros deadline;
  std::string target;  // of its request, as it was sent
  std::string proof;   // for the header WWW-Authenticate of the answer, or empty
  bool asked = false;  // its request is whole and is being answered
  bool takes_chunks = true;
  // Its socket is shut down: the library will notice and close it.
  bool dismissed = false;

  // Only for a request that has become work:
  std::shared_ptr<HttpExchange> exchange;
  HttpWork work;         // until it runs
  WorkSlots::Slot slot;  // its worker has a copy, because either can outlast the other
  Duration timeout = 0;
  // Set when its worker has given a whole answer. A slow body then cannot keep the connection.
  Micros last_deadline = kNever;
  uint64_t dropped_bytes = 0;  // of the body, since then
  bool answering = false;      // the answer is taken from the exchange
  bool in_body = false;        // the library has gone on behind the headers
  bool suspended = false;      // it waits for its worker

  bool at_work() const { return exchange != nullptr && last_deadline == kNever; }
  void NoteProgress() { deadline = std::min(Now() + timeout, last_deadline); }
};

std::string_view ValueOf(MHD_Connection* connection, MHD_ValueKind kind, const char* key) {
  const char* value = MHD_lookup_connection_value(connection, kind, key);
  return value == nullptr ? std::string_view() : std::string_view(value);
}

bool AnnouncesBody(MHD_Connection* connection) {
  const std::string_view length = ValueOf(connection, MHD_HEADER_KIND, "Content-Length");
  return (!length.empty() && length != "0") ||
         !ValueOf(connection, MHD_HEADER_KIND, "Transfer-Encoding").empty();
}

// The next call can overwrite the result.
const MHD_ConnectionInfo& InfoOf(MHD_Connection* connection, MHD_ConnectionInfoType type) {
  const MHD_ConnectionInfo* const info = MHD_get_connection_info(connection, type);
  CHECK(info != nullptr);
  return *info;
}

Visitor* VisitorOf(MHD_Connection* connection) {
  return static_cast<Visitor*>(
      InfoOf(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT).socket_context);
}

// Returns null for plain HTTP.
gnutls_session_t FindTlsSession(MHD_Connection* connection) {
  const auto* const info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
  return info == nullptr ? nullptr : static_cast<gnutls_session_t>(info->tls_session);
}

bool HasClientCertificate(gnutls_session_t session) {
  char purpose[] = "1.3.6.1.5.5.7.3.2";  // of a TLS client
  gnutls_typed_vdata_st wanted = {GNUTLS_DT_KEY_PURPOSE_OID,
                                  reinterpret_cast<unsigned char*>(purpose), 0};
  unsigned faults = 0;
  return gnutls_certificate_verify_peers(session, &wanted, 1, &faults) == 0 && faults == 0;
}

HttpRequest ReadRequest(const Visitor& visitor, std::string_view method) {
  HttpRequest out{.method = std::string(method), .target = visitor.target, .peer = visitor.host};
  const absl::StatusOr<Endpoint> here = LocalEndpoint(visitor.fd);
  out.local = (here.ok() && here->Host() == out.peer) || out.peer.starts_with("127.") ||
              out.peer.starts_with("::ffff:127.");
  gnutls_session_t session = FindTlsSession(visitor.connection);
  out.https = session != nullptr;
  out.has_certificate = out.https && HasClientCertificate(session);
  const MHD_KeyValueIterator add = [](void* request, MHD_ValueKind, const char* name,
                                      const char* value) {
    std::string& all = static_cast<HttpRequest*>(request)->headers[absl::AsciiStrToLower(name)];
    all += Concat(all.empty() ? "" : ",", value == nullptr ? "" : value);
    return MHD_YES;
  };
  MHD_get_connection_values(visitor.connection, MHD_HEADER_KIND, add, &out);
  return out;
}

// Takes `body` over, which is null if memory has run out. Then the connection is closed.
MHD_Result Queue(MHD_Connection* connection, HttpResponse head, MHD_Response* body) {
  if (body == nullptr) return MHD_NO;
  // Pages show names that untrusted clients have chosen. Even if one got through as HTML, it could
  // run no script. Other sites can neither frame nor embed an answer.
  head.headers.insert(
      head.headers.end(),
      {{MHD_HTTP_HEADER_CONTENT_TYPE, head.type},
       {MHD_HTTP_HEADER_CONNECTION, "close"},
       {MHD_HTTP_HEADER_CACHE_CONTROL, "no-cache"},
       {"Content-Security-Policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
        "img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"},
       {"Cross-Origin-Resource-Policy", "same-origin"},
       {"X-Content-Type-Options", "nosniff"}});
  if (const std::string& proof = VisitorOf(connection)->proof; !proof.empty()) {
    head.headers.emplace_back(MHD_HTTP_HEADER_WWW_AUTHENTICATE, proof);
  }
  bool fine = true;
  for (const auto& [name, value] : head.headers) {
    fine = MHD_add_response_header(body, name.c_str(), value.c_str()) == MHD_YES && fine;
  }
  const MHD_Result queued = fine ? MHD_queue_response(connection, head.status, body) : MHD_NO;
  MHD_destroy_response(body);
  return queued;
}

// Bypasses the library, so the connection must be closed afterwards.
void SendDirectly(const Visitor& visitor, const HttpResponse& page, size_t length) {
  const std::string text =
      Concat("HTTP/1.1 ", page.status, " ",
             page.reason.empty() ? MHD_get_reason_phrase_for(page.status) : page.reason,
             "\r\nContent-Type: ", page.type, "\r\nContent-Length: ", length,
             "\r\nX-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n", page.body);
  if (gnutls_session_t session = FindTlsSession(visitor.connection)) {
    (void)gnutls_record_send(session, text.data(), text.size());
  } else {
    (void)send(visitor.fd, text.data(), text.size(), MSG_NOSIGNAL);
  }
}

MHD_Result Queue(MHD_Connection* connection, HttpResponse page) {
  // The library knows only the standard phrases.
  if (!page.reason.empty()) {
    SendDirectly(*VisitorOf(connection), page, page.body.size());
    return MHD_NO;
  }
  MHD_Response* const body =
      MHD_create_response_from_buffer(page.body.size(), page.body.data(), MHD_RESPMEM_MUST_COPY);
  return Queue(connection, std::move(page), body);
}

MHD_Result Suspend(Visitor* visitor) {
  if (!std::exchange(visitor->suspended, true)) MHD_suspend_connection(visitor->connection);
  visitor->deadline = kNever;
  return MHD_YES;
}

void Resume(Visitor* visitor) {
  visitor->suspended = false;
  visitor->NoteProgress();
  MHD_resume_connection(visitor->connection);
}

ssize_t TakeFromWorker(void* context, uint64_t, char* to, size_t size) {
  Visitor* const visitor = static_cast<Visitor*>(context);
  const HttpExchange::Flow flow = visitor->exchange->Take(to, &size);
  if (flow == HttpExchange::Flow::kEnded) return MHD_CONTENT_READER_END_OF_STREAM;
  if (flow == HttpExchange::Flow::kBroken) return MHD_CONTENT_READER_END_WITH_ERROR;
  visitor->NoteProgress();
  if (size == 0) Suspend(visitor);
  return static_cast<ssize_t>(size);
}

MHD_Result QueueWorkersAnswer(Visitor* visitor) {
  visitor->answering = true;
  HttpExchange::Head head = visitor->exchange->TakeHead();
  if (!head.streams) return Queue(visitor->connection, std::move(head.response));
  // Without chunks, only a length shows that the body of an error breaks off.
  if (!visitor->takes_chunks && head.response.status >= 400)
    head.length = head.response.body.size() + 1;
  constexpr size_t kPieceBytes = 64 << 10;
  return Queue(visitor->connection, std::move(head.response),
               MHD_create_response_from_callback(head.length.value_or(MHD_SIZE_UNKNOWN),
                                                 kPieceBytes, TakeFromWorker, visitor, nullptr));
}

// The library answers only before or after a body. So a refusal in the middle of one goes to the
// socket directly, which must then be closed. Clients read it when their next write fails.
void RefuseRestOfBody(Visitor* visitor) {
  if (visitor->exchange == nullptr || !visitor->exchange->refused() ||
      std::exchange(visitor->answering, true))
    return;
  const HttpExchange::Head head = visitor->exchange->TakeHead();
  const HttpResponse& page = head.response;
  const size_t length = page.body.size() + (head.streams ? 1 : 0);  // a broken stream stays broken
  SendDirectly(*visitor, page, length);
}

bool HasHungUp(int fd) {
  pollfd ended = {.fd = fd, .events = POLLRDHUP, .revents = 0};
  return poll(&ended, 1, 0) > 0;
}

// If the end of a connection arrives together with its last bytes, the library reads the bytes and
// waits for an event that is over. A shutdown makes a new event, and unread bytes stay readable.
void RepeatHangUp(int fd) {
  if (HasHungUp(fd)) shutdown(fd, SHUT_RD);
}

// The library calls with the headers, with each piece of the body, and at its end. After a
// suspension it repeats the call.
MHD_Result Relay(Visitor* visitor, const char* piece, size_t* size) {
  HttpExchange& exchange = *visitor->exchange;
  visitor->NoteProgress();
  if (!visitor->in_body) {
    const bool answered = exchange.answered();
    if (!answered && !exchange.wants_body()) return Suspend(visitor);
    // Other clients send their bodies without asking. If those were not read, the kernel would
    // reset the connection, and the answer would be lost.
    const bool asks = !ValueOf(visitor->connection, MHD_HEADER_KIND, "Expect").empty();
    // A stream keeps its slot, so it must not wait for a body that may never come.
    const bool cannot_wait =
        answered && !exchange.answered_whole() && AnnouncesBody(visitor->connection);
    if ((answered && asks) || cannot_wait) return QueueWorkersAnswer(visitor);
    visitor->in_body = true;
    RepeatHangUp(visitor->fd);
    return MHD_YES;
  }
  if (*size > 0 && exchange.refused()) {
    visitor->dropped_bytes += *size;
    if (visitor->dropped_bytes > kMostDroppedBytes) {
      RefuseRestOfBody(visitor);
      return MHD_NO;
    }
  }
  if (*size > 0) {
    if (!exchange.Offer({piece, *size})) return Suspend(visitor);
    *size = 0;
    RepeatHangUp(visitor->fd);
    return MHD_YES;
  }
  exchange.EndBody();
  return exchange.answered() ? QueueWorkersAnswer(visitor) : Suspend(visitor);
}

void Signal(const os::UniqueFd& event) {
  const uint64_t one = 1;
  CHECK_EQ(write(event.get(), &one, sizeof one), static_cast<ssize_t>(sizeof one));
}

}  // namespace

class StatusServer::Impl {
 public:
  explicit Impl(const Options& options) : options_(options) {
    workers_.emplace(os::ThreadPool::Options{.name = "http-worker",
                                             .max_threads = options.max_work,
                                             .drain = true,
                                             .stop_timeout = kWorkAtStop});
  }
  ~Impl() { Stop(); }

  absl::Status Start(const HostPort& where) {
    CHECK(daemon_ == nullptr);
    const HostPort here{where.host.empty() ? "0.0.0.0" : where.host, where.port};
    absl::StatusOr<os::UniqueFd> listener = Listen(here, kBacklog);
    if (!listener.ok()) {
      return absl::UnavailableError(
          Concat("cannot listen on ", here.host, ":", here.port,
                 " for HTTP: the address is not of this machine, or the port is in use (",
                 ToStd(listener.status().message()), ")"));
    }
    const absl::StatusOr<Endpoint> local = LocalEndpoint(listener->get());
    if (!local.ok()) return local.status();
    const absl::StatusOr<HostPort> parsed = ParseHostPort(local->ToString());
    CHECK(parsed.ok());
    wake_ = os::UniqueFd(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC));
    news_ = std::make_shared<os::UniqueFd>(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC));
    if (!wake_.valid() || !news_->valid()) return absl::ErrnoToStatus(errno, "eventfd for HTTP");
    slots_.emplace(options_.max_work, [news = news_] { Signal(*news); });
    // At this limit the library stops accepting. Only requests that wait for a thread can fill it:
    // it leaves room for the connections that the library takes in a row before we choose who goes.
    const auto limit =
        static_cast<unsigned>(2 * (options_.max_connections + options_.max_work) + 16);
    const int fd = listener->Release();  // the library closes it, also when it cannot start
    std::vector<MHD_OptionItem> tls = ListTlsOptions();
    const unsigned flags =
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | (tls.empty() ? MHD_NO_FLAG : MHD_USE_TLS);
    tls.push_back({MHD_OPTION_END, 0, nullptr});
    daemon_ = MHD_start_daemon(flags, 0, nullptr, nullptr, &Impl::OnRequest, this,
                               MHD_OPTION_LISTEN_SOCKET, fd, MHD_OPTION_CONNECTION_LIMIT, limit,
                               MHD_OPTION_CONNECTION_MEMORY_LIMIT, options_.connection_memory_bytes,
                               MHD_OPTION_NOTIFY_CONNECTION, &Impl::OnVisitor, this,
                               MHD_OPTION_URI_LOG_CALLBACK, &Impl::OnTarget, this, MHD_OPTION_ARRAY,
                               tls.data(), MHD_OPTION_END);
    if (daemon_ == nullptr) {
      return absl::UnavailableError(Concat("cannot start to serve HTTP on ", here.host, ":",
                                           here.port, ": out of memory or of open files"));
    }
    port_ = parsed->port;
    thread_ = std::thread([this] { Serve(); });
    return absl::OkStatus();
  }

  void Stop() {
    if (daemon_ == nullptr) return;
    Signal(wake_);
    thread_.join();
    // The library cannot close a suspended connection.
    for (const auto& [unused, visitor] : visitors_) {
      if (visitor->suspended) Resume(visitor.get());
    }
    MHD_stop_daemon(std::exchange(daemon_, nullptr));
    workers_.reset();
  }

  void Publish(std::shared_ptr<const StatusSnapshot> snapshot) {
    const std::lock_guard<std::mutex> lock(mutex_);
    snapshot_ = std::move(snapshot);
  }

  uint16_t port() const { return port_; }

 private:
  std::vector<MHD_OptionItem> ListTlsOptions() const {
    const HttpAuth& auth = options_.auth;
    if (auth.certificate.empty()) return {};
    std::vector<MHD_OptionItem> out;
    for (const auto& [option, text] :
         {std::pair(MHD_OPTION_HTTPS_MEM_CERT, auth.certificate.c_str()),
          {MHD_OPTION_HTTPS_MEM_KEY, auth.key.c_str()},
          {MHD_OPTION_HTTPS_MEM_TRUST, auth.client_authorities.c_str()},
          {MHD_OPTION_HTTPS_PRIORITIES, "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"}}) {
      if (*text != '\0') out.push_back({option, 0, const_cast<char*>(text)});
    }
    return out;
  }

  static void* OnTarget(void*, const char* target, MHD_Connection* connection) {
    VisitorOf(connection)->target = target == nullptr ? "" : target;
    return nullptr;
  }

  static MHD_Result OnRequest(void* self, MHD_Connection* connection, const char* url,
                              const char* method, const char* version, const char* piece,
                              size_t* size, void**) {
    Visitor* const visitor = VisitorOf(connection);
    if (visitor->dismissed) return MHD_NO;
    if (visitor->exchange != nullptr) {
      static_cast<Impl*>(self)->NoteAnswer(visitor);
      return Relay(visitor, piece, size);
    }
    // Answering at the first call, with the headers in hand, means that a body is never read.
    visitor->asked = true;
    visitor->takes_chunks = std::string_view(version) != MHD_HTTP_VERSION_1_0;
    return static_cast<Impl*>(self)->Route(visitor, url, method);
  }

  static void OnVisitor(void* self, MHD_Connection* connection, void** context,
                        MHD_ConnectionNotificationCode code) {
    Impl* const impl = static_cast<Impl*>(self);
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
      *context = impl->Admit(connection);
    } else {
      Visitor* const visitor = static_cast<Visitor*>(*context);
      if (visitor->exchange != nullptr) visitor->exchange->Abandon();
      if (visitor->work.run) impl->waiting_.remove(visitor);
      impl->visitors_.erase(visitor);
    }
  }

  void Serve() {
    const MHD_DaemonInfo* const info = MHD_get_daemon_info(daemon_, MHD_DAEMON_INFO_EPOLL_FD);
    CHECK(info != nullptr);
    std::array<pollfd, 3> watched = {{{.fd = info->epoll_fd, .events = POLLIN, .revents = 0},
                                      {.fd = wake_.get(), .events = POLLIN, .revents = 0},
                                      {.fd = news_->get(), .events = POLLIN, .revents = 0}}};
    while (watched[1].revents == 0) {
      MHD_run(daemon_);
      DismissTheLate();
      const bool resumed = ResumeThoseWithNews();
      const bool dropped = StartWaiting();
      poll(watched.data(), watched.size(), resumed || dropped ? 0 : PollMillis());
    }
  }

  // How long nothing can happen by itself: -1 for ever.
  int PollMillis() const {
    MHD_UNSIGNED_LONG_LONG wanted = 0;
    // The library knows of input that it has not looked at.
    if (MHD_get_timeout(daemon_, &wanted) == MHD_YES && wanted == 0) return 0;
    Micros next = waiting_.empty() ? kNever : next_sweep_;
    for (const auto& [key, visitor] : visitors_) {
      if (!visitor->dismissed) next = std::min(next, visitor->deadline);
    }
    if (next == kNever) return -1;
    const Micros now = Now();
    return next <= now ? 0 : static_cast<int>((next - now) / kMillisecond + 1);
  }

  Visitor* Admit(MHD_Connection* connection) {
    auto visitor = std::make_unique<Visitor>();
    visitor->connection = connection;
    visitor->fd = InfoOf(connection, MHD_CONNECTION_INFO_CONNECTION_FD).connect_fd;
    visitor->host = HostOf(*InfoOf(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS).client_addr);
    if (options_.auth.renewed) visitor->credentials = options_.auth.renewed();
    if (visitor->credentials != nullptr) {
      gnutls_credentials_set(FindTlsSession(connection), GNUTLS_CRD_CERTIFICATE,
                             visitor->credentials.get());
    }
    visitor->accepted = Now();
    visitor->deadline = visitor->accepted + options_.deadline;
    Visitor* const key = visitor.get();
    visitors_.emplace(key, std::move(visitor));
    std::map<std::string, size_t> held;
    size_t all = 0;
    for (const auto& [unused, other] : visitors_) {
      if (other->dismissed || other->at_work()) continue;
      ++held[other->host];
      ++all;
    }
    if (held[key->host] > options_.max_connections_per_address) {
      DismissOldest(key->host, *key);
    } else if (all > options_.max_connections) {
      const auto most =
          std::max_element(held.begin(), held.end(),
                           [](const auto& a, const auto& b) { return a.second < b.second; });
      DismissOldest(most->first, *key);
    }
    return key;
  }

  static std::string HostOf(const sockaddr& address) {
    Endpoint endpoint;
    endpoint.size = address.sa_family == AF_INET6 ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
    const auto* bytes = reinterpret_cast<const char*>(&address);
    std::copy_n(bytes, endpoint.size, reinterpret_cast<char*>(&endpoint.address));
    return endpoint.Host();
  }

  // Of `host`, somebody who has not asked yet if there is one.
  void DismissOldest(const std::string& host, const Visitor& newest) {
    Visitor* oldest = nullptr;
    for (const auto& [unused, other] : visitors_) {
      if (other->dismissed || other->at_work()) continue;
      if (other->host != host || other.get() == &newest) continue;
      if (oldest == nullptr ||
          std::pair(other->asked, other->accepted) < std::pair(oldest->asked, oldest->accepted)) {
        oldest = other.get();
      }
    }
    if (oldest != nullptr) Dismiss(oldest);
  }

  void DismissTheLate() {
    const Micros now = Now();
    for (const auto& [unused, visitor] : visitors_) {
      if (!visitor->dismissed && visitor->deadline <= now) Dismiss(visitor.get());
    }
  }

  // Closing is the library's business: it reads the end of the stream and lets go.
  static void Dismiss(Visitor* visitor) {
    RefuseRestOfBody(visitor);
    shutdown(visitor->fd, SHUT_RDWR);
    visitor->dismissed = true;
  }

  MHD_Result Route(Visitor* visitor, std::string_view path, std::string_view method) {
    HttpRequest request = ReadRequest(*visitor, method);
    // The library would take the first one, and an upload could end early.
    if (const auto length = request.headers.find("content-length");
        length != request.headers.end() && length->second.find(',') != std::string::npos) {
      return Queue(visitor->connection,
                   {.status = MHD_HTTP_BAD_REQUEST, .body = "Send Content-Length only once.\n"});
    }
    visitor->proof = Negotiate(options_.auth, &request);
    if (!MayPass(options_.auth, request)) {
      return Queue(visitor->connection, RequireAuthentication(options_.auth.negotiate != nullptr));
    }
    HttpRoute route;
    if (options_.route) route = options_.route(request, Current().get());
    if (auto* const work = std::get_if<HttpWork>(&route)) return Begin(visitor, std::move(*work));
    if (auto* const page = std::get_if<HttpResponse>(&route)) {
      return Queue(visitor->connection, std::move(*page));
    }
    return Answer(visitor->connection, path, method);
  }

  MHD_Result Begin(Visitor* visitor, HttpWork work) {
    visitor->exchange = std::make_shared<HttpExchange>([news = news_] { Signal(*news); });
    visitor->work = std::move(work);
    visitor->timeout = options_.work_timeout;
    if (waiting_.empty() && (visitor->slot = slots_->TryTake(visitor->work.owner))) {
      Run(visitor);
    } else {
      waiting_.push_back(visitor);
    }
    return Suspend(visitor);
  }

  void Run(Visitor* visitor) {
    workers_->Run([exchange = visitor->exchange, slot = visitor->slot,
                   run = std::exchange(visitor->work.run, nullptr)] {
      run(exchange.get());
      exchange->Finish();
    });
  }

  // A client that has given up does not expect a later change, so its request is dropped. So is
  // the excess of an owner that has filled the port. Returns whether a request was dropped.
  bool StartWaiting() {
    const bool sweep = Now() >= next_sweep_;
    if (sweep) next_sweep_ = Now() + kSecond;
    // This many can wait while the port still accepts connections.
    const size_t room = options_.max_work + options_.max_connections;
    if (waiting_.size() < room / 2) overloaded_since_ = kNever;
    if (waiting_.size() >= room) overloaded_since_ = std::min(overloaded_since_, Now());
    const bool sheds = overloaded_since_ != kNever && waiting_.size() > room &&
                       Now() >= overloaded_since_ + options_.overload_grace;
    std::map<std::string, size_t> held;
    size_t place = 0;
    bool dropped = false;
    waiting_.remove_if([&](Visitor* visitor) {
      visitor->slot = slots_->TryTake(visitor->work.owner);
      bool excess = false;
      if (sheds && !visitor->slot) {
        const bool greedy = ++held[visitor->work.owner] > room / 2;
        excess = ++place > room && greedy;
      }
      if (excess) LogShedding(visitor->work.owner, room);
      if (excess || ((visitor->slot || sweep) && HasHungUp(visitor->fd))) {
        Dismiss(visitor);
        Resume(visitor);
        return dropped = true;
      }
      if (visitor->slot) Run(visitor);
      return visitor->slot != nullptr;
    });
    return dropped;
  }

  // The client gets no response, so only the log can tell the reason.
  void LogShedding(const std::string& owner, size_t room) {
    const std::optional<std::string> more = log_limit_.Admit("overload", Now());
    if (!more.has_value()) return;
    spdlog::warn(Concat("the HTTP port is overloaded, closing a connection of user ",
                        absl::CHexEscape(owner.substr(0, 100)), ": at most ", options_.max_work,
                        " requests run and ", room, " wait", *more));
  }

  void NoteAnswer(Visitor* visitor) const {
    if (!visitor->at_work() || !visitor->exchange->answered_whole()) return;
    visitor->slot = nullptr;
    visitor->last_deadline = Now() + options_.deadline;
  }

  // Returns whether a connection goes on.
  bool ResumeThoseWithNews() {
    uint64_t signals = 0;
    CHECK(read(news_->get(), &signals, sizeof signals) > 0 || errno == EAGAIN);
    bool any = false;
    for (const auto& [unused, visitor] : visitors_) {
      if (!visitor->suspended || !visitor->exchange->TakeNews()) continue;
      Resume(visitor.get());
      any = true;
    }
    return any;
  }

  MHD_Result Answer(MHD_Connection* connection, std::string_view path, std::string_view method) {
    if (method != MHD_HTTP_METHOD_GET && method != MHD_HTTP_METHOD_HEAD) {
      return Queue(connection, {.status = MHD_HTTP_METHOD_NOT_ALLOWED,
                                .body = "This port answers GET and HEAD only.\n",
                                .headers = {{MHD_HTTP_HEADER_ALLOW, "GET, HEAD"}}});
    }
    if (path == "/") {
      return Queue(connection,
                   {.status = MHD_HTTP_FOUND, .headers = {{MHD_HTTP_HEADER_LOCATION, "/status"}}});
    }
    if (std::optional<HttpResponse> asset = AnswerAsset(path)) return Queue(connection, *asset);
    if (path == "/conf") return Queue(connection, {.body = options_.configuration});
    if (path == "/livez") return Queue(connection, {.body = "alive\n"});
    if (path != "/status" && path != "/metrics" && path != "/health") {
      return Queue(connection, {.status = MHD_HTTP_NOT_FOUND,
                                .body = "There is /status, /metrics, /health and /livez.\n"});
    }
    const std::shared_ptr<const StatusSnapshot> snapshot = Current();
    if (snapshot == nullptr) {
      return Queue(connection, {.status = MHD_HTTP_SERVICE_UNAVAILABLE, .body = "starting\n"});
    }
    if (path == "/metrics") {
      return Queue(connection, {.type = "text/plain; version=0.0.4; charset=utf-8",
                                .body = RenderMetrics(*snapshot)});
    }
    if (path == "/health") {
      return Queue(connection, {.status = static_cast<unsigned>(
                                    snapshot->healthy ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE),
                                .body = snapshot->health + "\n"});
    }
    const bool json =
        ValueOf(connection, MHD_GET_ARGUMENT_KIND, "format") == "json" ||
        ValueOf(connection, MHD_HEADER_KIND, MHD_HTTP_HEADER_ACCEPT).find("application/json") !=
            std::string_view::npos;
    if (json) {
      return Queue(connection, {.type = kJsonText, .body = RenderJson(*snapshot)});
    }
    return Queue(connection, {.type = kHtmlText, .body = RenderHtml(*snapshot)});
  }

  std::shared_ptr<const StatusSnapshot> Current() {
    const std::lock_guard<std::mutex> lock(mutex_);
    return snapshot_;
  }

  const Options options_;
  MHD_Daemon* daemon_ = nullptr;
  os::UniqueFd wake_;                         // readable: the thread is to end
  std::shared_ptr<const os::UniqueFd> news_;  // readable: a worker has done something
  std::optional<os::ThreadPool> workers_;     // until Stop
  std::optional<WorkSlots> slots_;
  uint16_t port_ = 0;
  // These four belong to the thread.
  std::map<Visitor*, std::unique_ptr<Visitor>> visitors_;
  std::list<Visitor*> waiting_;  // for a slot, the oldest first
  Micros next_sweep_;
  Micros overloaded_since_ = kNever;
  LogLimit log_limit_{60 * kSecond};
  std::thread thread_;
  std::mutex mutex_;
  std::shared_ptr<const StatusSnapshot> snapshot_;  // guarded by mutex_
};

StatusServer::StatusServer() : StatusServer(Options()) {}
StatusServer::StatusServer(const Options& options) : impl_(std::make_unique<Impl>(options)) {}
StatusServer::~StatusServer() = default;
absl::Status StatusServer::Start(const HostPort& where) { return impl_->Start(where); }
uint16_t StatusServer::port() const { return impl_->port(); }
void StatusServer::Publish(std::shared_ptr<const StatusSnapshot> snapshot) {
  impl_->Publish(std::move(snapshot));
}
void StatusServer::Stop() { impl_->Stop(); }

}  // namespace jfs::net
