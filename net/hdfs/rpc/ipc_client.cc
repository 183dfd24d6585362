#include "net/hdfs/rpc/ipc_client.h"

#include <errno.h>
#include <poll.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "net/event_loop.h"
#include "net/hdfs/rpc/caller_context.h"

namespace jfs::rpc {
namespace {

constexpr char kObserverRetryClass[] = "org.apache.hadoop.ipc.ObserverRetryOnActiveException";
constexpr uint64_t kVersion = 1;  // of every protocol on the client port

uint64_t RandomSeed() {
  uint64_t seed = 0;
  CHECK_EQ(getrandom(&seed, sizeof seed, 0), static_cast<ssize_t>(sizeof seed));
  return seed;
}

}  // namespace

std::string RandomClientId() {
  std::string out(16, '\0');
  CHECK_EQ(getrandom(out.data(), out.size(), 0), static_cast<ssize_t>(out.size()));
  return out;
}

IpcClient::IpcClient(Options options)
    : options_(std::move(options)),
      caller_context_(FormatCallerContext(options_.relayed_for, options_.cluster)),
      selector_(
          {options_.addresses, options_.pinned ? nullptr : options_.masters, options_.backoff_base,
           options_.backoff_max, options_.ping_interval, options_.retry_timeout},
          RandomSeed()) {
  if (options_.client_id.empty()) options_.client_id = RandomClientId();
  CHECK_EQ(options_.client_id.size(), size_t{16});
}

IpcClient::~IpcClient() = default;

int32_t IpcClient::ReserveCallIds(int32_t count) {
  CHECK(count > 0);
  if (next_call_id_ > INT32_MAX - count) next_call_id_ = 0;
  return std::exchange(next_call_id_, next_call_id_ + count);
}

int32_t IpcClient::Submit(std::string_view protocol, std::string_view method, std::string request,
                          uint64_t tag) {
  if (calls_.empty() && selector_.FollowLeader()) Disconnect();
  const int32_t id = ReserveCallIds(1);
  const bool added = calls_
                         .emplace(id, Pending{.tag = tag,
                                              .protocol = std::string(protocol),
                                              .method = std::string(method),
                                              .request = std::move(request),
                                              .submitted = net::EventLoop::Now()})
                         .second;
  CHECK(added) << "call id " << id << " is still in flight";
  ++unsent_;
  return id;
}

int32_t IpcClient::Submit(std::string_view protocol, std::string_view method,
                          const google::protobuf::MessageLite& request, uint64_t tag) {
  return Submit(protocol, method, request.SerializeAsString(), tag);
}

IpcClient::Result IpcClient::Call(std::string_view protocol, std::string_view method,
                                  const google::protobuf::MessageLite& request) {
  CHECK(calls_.empty());
  Submit(protocol, method, request);
  std::vector<Result> results;
  while (results.empty()) Poll(kSecond, &results);
  return std::move(results.front());
}

void IpcClient::Disconnect() {
  fd_.Reset();
  state_ = State::kIdle;
  link_.reset();
  ping_.reset();
}

void IpcClient::FailOver(const absl::Status& why) {
  last_error_ = absl::Status(why.code(), Concat(current().ToString(), ": ", ToStd(why.message())));
  Disconnect();
  for (auto& [id, call] : calls_) call.sent = false;
  unsent_ = calls_.size();
  selector_.FailOver(net::EventLoop::Now());
}

void IpcClient::BeginConnect(Micros now) {
  announced_ = {};
  if (!selector_.IsListed()) {
    return FailOver(absl::UnavailableError("is no longer a master of the cluster"));
  }
  const absl::StatusOr<std::vector<net::Endpoint>> endpoints = net::Resolve(current());
  if (!endpoints.ok()) return FailOver(endpoints.status());
  absl::StatusOr<os::UniqueFd> fd =
      net::StartConnect((*endpoints)[endpoint_++ % endpoints->size()]);
  if (!fd.ok()) return FailOver(fd.status());
  fd_ = std::move(*fd);
  net::ConfigureStream(fd_.get(), 30, 30'000);
  state_ = State::kConnecting;
  connect_started_ = now;
  link_.emplace(IpcLink::Options{options_.client_id, options_.user, options_.max_response_bytes,
                                 options_.real_user},
                options_.sasl ? options_.sasl(current().host) : nullptr);
  selector_.ResetLiveness(net::EventLoop::Now());
}

bool IpcClient::Send(int32_t id, std::string_view protocol, std::string_view method,
                     std::string_view request, int32_t retry_count) {
  std::string frame;
  AppendCall({.call_id = id, .retry_count = retry_count, .client_id = options_.client_id}, protocol,
             kVersion, method, request, &frame, caller_context_);
  const absl::Status sent = link_->Send(frame);
  if (!sent.ok()) FailOver(sent);
  return sent.ok();
}

void IpcClient::SendDue(Micros now) {
  if (unsent_ == 0 || !link_->ready()) return;
  if (!awaits_response()) selector_.ResetLiveness(now);
  for (auto& [id, call] : calls_) {
    if (call.sent || call.not_before > now) continue;
    // The server limits how much it reads ahead. Do not send more than that.
    if (link_->output().size() > (4 << 20)) break;
    // A follower would forward a declared retry, and this client would take it for the leader. But
    // the leader holds a writer's first attempt for longer than this client waits for an answer.
    const bool overdue = call.submitted + options_.answer_timeout < now;
    if (!Send(id, call.protocol, call.method, call.request, overdue ? 1 : 0)) return;
    ++call.attempts;
    call.sent = true;
    --unsent_;
    last_received_ = std::max(last_received_, now);
  }
}

bool IpcClient::awaits_response() const {
  return state_ == State::kConnecting ||
         (state_ == State::kOpen && (!link_->ready() || unsent_ < calls_.size()));
}

void IpcClient::CheckLiveness(Micros now) {
  switch (selector_.CheckLiveness(now)) {
    case net::LivenessCheck::Action::kWait:
      return;
    case net::LivenessCheck::Action::kPing:
      if (state_ != State::kOpen || !link_->ready() || ping_.has_value()) return;
      ping_ = ReserveCallIds(1);
      Send(*ping_, kJindoProtocol, kPingMethod, "", /*retry_count=*/0);
      return;
    case net::LivenessCheck::Action::kFailOver:
      return FailOver(absl::DeadlineExceededError(
          state_ == State::kConnecting ? "no connection in time" : "no answer in time"));
  }
}

void IpcClient::Write() {
  std::string& output = link_->output();
  while (!output.empty()) {
    const ssize_t written = send(fd_.get(), output.data(), output.size(), MSG_NOSIGNAL);
    if (written < 0) {
      if (errno == EINTR) continue;
      if (errno == EAGAIN || errno == EWOULDBLOCK) return;
      return FailOver(absl::ErrnoToStatus(errno, "send"));
    }
    output.erase(0, static_cast<size_t>(written));
  }
}

// Returns true if something was received.
bool IpcClient::Read(std::vector<Result>* results) {
  char buffer[64 << 10];
  bool any = false;
  while (state_ == State::kOpen) {
    const ssize_t got = read(fd_.get(), buffer, sizeof buffer);
    if (got < 0) {
      if (errno == EINTR) continue;
      if (errno == EAGAIN || errno == EWOULDBLOCK) return any;
      FailOver(absl::ErrnoToStatus(errno, "read"));
      return any;
    }
    if (got == 0) {
      FailOver(absl::UnavailableError("the server closed the connection"));
      return any;
    }
    any = true;
    const Micros now = net::EventLoop::Now();
    selector_.ResetLiveness(now);
    if (!ping_.has_value()) last_received_ = now;
    link_->Feed(std::string_view(buffer, static_cast<size_t>(got)));
    while (state_ == State::kOpen) {
      ResponseDecoder::Response response;
      const absl::StatusOr<bool> more = link_->Next(&response);
      if (absl::IsUnauthenticated(more.status())) {
        OnRefusal({.exception_class = kSaslException, .message = MessageOf(more.status())},
                  results);
        break;
      }
      if (!more.ok()) {
        FailOver(more.status());
        break;
      }
      if (!*more) break;
      OnResponse(std::move(response), results);
    }
  }
  return any;
}

void IpcClient::Finish(std::map<int32_t, Pending>::iterator it, Result result,
                       std::vector<Result>* results) {
  result.tag = it->second.tag;
  result.call_id = it->first;
  result.attempts = it->second.attempts;
  results->push_back(std::move(result));
  if (!it->second.sent) --unsent_;
  calls_.erase(it);
}

void IpcClient::OnRefusal(const IpcError& error, std::vector<Result>* results) {
  // Each master has keys of its own, so the next one may take the authentication.
  if (!link_->ready() && ++auth_failures_ < selector_.address_count()) {
    return FailOver(absl::UnauthenticatedError(error.message));
  }
  // This client is refused as a whole, so this is the answer to every call.
  while (!calls_.empty()) {
    // A call that was sent before this authentication may have been executed.
    const bool unknown = !link_->ready() && calls_.begin()->second.attempts > 0;
    Finish(calls_.begin(),
           unknown ? Result{.status = absl::UnauthenticatedError(error.message)}
                   : Result{.error = error},
           results);
  }
  auth_failures_ = 0;
  Disconnect();
}

void IpcClient::OnResponse(ResponseDecoder::Response response, std::vector<Result>* results) {
  if (link_->ready()) auth_failures_ = 0;
  if (response.masters.has_value()) announced_ = *response.masters;
  if (response.masters.has_value() && options_.masters != nullptr) {
    options_.masters->Learn(*std::move(response.masters), /*served=*/!response.error.has_value());
  }
  // Even an error shows that the server is alive, such as a NameNode's, which has no such method.
  if (response.call_id == ping_) {
    ping_.reset();
    if (response.fatal) FailOver(absl::UnavailableError(response.error->message));
    return;
  }
  last_received_ = net::EventLoop::Now();
  const bool standby =
      response.error.has_value() && (response.error->exception_class == kStandbyException ||
                                     response.error->exception_class == kObserverRetryClass);
  // A server that has no room for another connection says so before it closes this one.
  const bool turned_away = response.fatal && response.error.has_value() &&
                           response.error->exception_class == kRetriableException;
  if (standby || turned_away) {
    return FailOver(absl::UnavailableError(
        response.error->message.substr(0, response.error->message.find('\n'))));
  }
  if (response.fatal) return OnRefusal(*response.error, results);
  const auto it = calls_.find(response.call_id);
  if (it == calls_.end() || !it->second.sent) {
    return FailOver(
        absl::DataLossError(Concat("answer to call ", response.call_id, ", which was not asked")));
  }
  if (response.error.has_value() && response.error->exception_class == kRetriableException) {
    if (selector_.OnRetry(net::EventLoop::Now()))
      return FailOver(absl::UnavailableError(response.error->message));
    Pending& call = it->second;
    call.sent = false;
    ++unsent_;
    call.not_before = net::EventLoop::Now() + selector_.Backoff(++call.retries);
    last_error_ =
        absl::UnavailableError(Concat(current().ToString(), ": ", response.error->message));
    return;
  }
  selector_.OnServed();
  authenticated_ = true;
  Finish(it,
         {.error = std::move(response.error),
          .response = std::move(response.body),
          .state_id = response.state_id},
         results);
}

void IpcClient::Advance(Micros now, std::vector<Result>* results) {
  while (!options_.usable.ok() && !calls_.empty()) {
    Finish(calls_.begin(), {.status = options_.usable}, results);
  }
  if (options_.give_up_after > 0) {
    for (auto it = calls_.begin(); it != calls_.end();) {
      const auto next = std::next(it);
      if (now - it->second.submitted > options_.give_up_after) {
        const bool was_sent = it->second.sent;
        Finish(it,
               {.status = absl::DeadlineExceededError(Concat(
                    "no answer after ", options_.give_up_after / kMillisecond,
                    " ms; the call was sent ", it->second.attempts, " times; last error: ",
                    last_error_.ok() ? std::string("none") : std::string(last_error_.message())))},
               results);
        // The answer may still come, and would look like one to an unknown call.
        if (was_sent && state_ == State::kOpen)
          FailOver(absl::DeadlineExceededError("no answer in time"));
      }
      it = next;
    }
  }
  if (calls_.empty()) return;
  if (const Pending& oldest = calls_.begin()->second; options_.on_delay != nullptr &&
                                                      !oldest.sent && !last_error_.ok() &&
                                                      now - oldest.submitted > 5 * kSecond)
    options_.on_delay(last_error_);
  if (state_ == State::kIdle && selector_.not_before() <= now) BeginConnect(now);
  if (state_ == State::kConnecting && now - connect_started_ > options_.connect_timeout) {
    FailOver(absl::DeadlineExceededError("no connection in time"));
  }
  if (state_ == State::kOpen) SendDue(now);
  if (awaits_response()) CheckLiveness(now);
  if (state_ == State::kOpen) Write();
  if (state_ == State::kOpen && awaits_response() &&
      last_received_ + options_.answer_timeout < now) {
    FailOver(absl::DeadlineExceededError("no answer in time"));
  }
}

Duration IpcClient::TimeToNextEvent(Micros now) const {
  Duration wait = kSecond;
  const auto until = [&](Micros when) { wait = std::min(wait, when > now ? when - now : 0); };
  if (awaits_response()) until(selector_.liveness_deadline());
  if (state_ == State::kIdle) {
    until(selector_.not_before());
  } else if (unsent_ > 0) {
    for (const auto& [id, call] : calls_) {
      if (!call.sent && call.not_before > now) until(call.not_before);
    }
  }
  return wait;
}

void IpcClient::Poll(Duration max_wait, std::vector<Result>* results) {
  const size_t had = results->size();
  const Micros begun = net::EventLoop::Now();
  while (true) {
    // Read first, then check the time: the process may have been stopped for a while.
    const Micros now = net::EventLoop::Now();
    if (state_ == State::kOpen) Read(results);
    Advance(now, results);
    if (results->size() > had || calls_.empty()) return;
    const Duration passed = net::EventLoop::Now() - begun;
    // Look at the socket once even if no time is left. Otherwise calls with `max_wait` 0 would
    // never advance.
    const bool last = passed >= max_wait;
    const Duration wait =
        last ? 0 : std::min(max_wait - passed, TimeToNextEvent(net::EventLoop::Now()));
    pollfd poll_fd = {.fd = fd_.get(), .events = 0, .revents = 0};
    if (state_ == State::kConnecting || (link_ && !link_->output().empty())) {
      poll_fd.events |= POLLOUT;
    }
    if (state_ == State::kOpen) poll_fd.events |= POLLIN;
    // poll() ignores a negative descriptor and only waits.
    const int ready = poll(&poll_fd, 1, static_cast<int>((wait + kMillisecond - 1) / kMillisecond));
    if (ready > 0 && state_ == State::kConnecting) {
      const absl::Status outcome = net::ConnectOutcome(fd_.get());
      if (!outcome.ok()) {
        FailOver(outcome);
      } else {
        state_ = State::kOpen;
        last_received_ = net::EventLoop::Now();
        selector_.ResetLiveness(last_received_);
      }
    }
    if (last) return;
  }
}

}  // namespace jfs::rpc
