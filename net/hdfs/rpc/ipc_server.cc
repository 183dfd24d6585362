#include "net/hdfs/rpc/ipc_server.h"

#include <errno.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "google/protobuf/stubs/common.h"

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/rpc/ipc_errors.h"
#include "spdlog/spdlog.h"

#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include "absl/log/globals.h"
#endif

namespace jfs::rpc {
namespace {

constexpr int kBacklog = 1024;
constexpr int kAcceptsPerTurn = 256;
constexpr size_t kBytesPerCall = 256;  // what a call costs apart from its request

// About the memory that a small call takes while it waits for the namespace.
constexpr size_t kLoadPerCall = 16 << 10;

std::string NoRoomError(std::string message) {
  std::string out;
  AppendError({.call_id = kNoCallId, .client_id = {}}, std::nullopt,
              {.exception_class = kRetriableException,
               .message = std::move(message),
               .detail = ::hadoop::common::RpcResponseHeaderProto::FATAL_UNKNOWN},
              &out);
  return out;
}

}  // namespace

IpcStats& IpcStats::operator+=(const IpcStats& other) {
  connections += other.connections;
  accepted += other.accepted;
  refused += other.refused;
  calls += other.calls;
  replies += other.replies;
  protocol_errors += other.protocol_errors;
  stalled += other.stalled;
  idle_closed += other.idle_closed;
  read_pauses += other.read_pauses;
  hoarders_closed += other.hoarders_closed;
  input_bytes += other.input_bytes;
  output_bytes += other.output_bytes;
  return *this;
}

class IpcServer::Listener : public net::Pollable {
 public:
  Listener(IpcServer* server, os::UniqueFd fd, uint32_t tag)
      : server_(server), fd_(std::move(fd)), tag_(tag) {}
  ~Listener() override {
    server_->loop_->Cancel(retry_);
    if (watched_) server_->loop_->Remove(fd_.get());
  }
  absl::Status Watch() {
    const absl::Status added = server_->loop_->Add(fd_.get(), EPOLLIN, this);
    watched_ = added.ok();
    return added;
  }
  // Stops accepting for a while, because there are no descriptors left. epoll would report the
  // waiting connection again and again.
  void Rest(Duration time) {
    server_->loop_->Modify(fd_.get(), 0);
    retry_ = server_->loop_->After(time, [this] { server_->loop_->Modify(fd_.get(), EPOLLIN); });
  }
  void OnReady(uint32_t) override { server_->Accept(this); }
  int fd() const { return fd_.get(); }
  uint32_t tag() const { return tag_; }

 private:
  IpcServer* const server_;
  const os::UniqueFd fd_;
  const uint32_t tag_;
  bool watched_ = false;
  net::EventLoop::TimerId retry_;
};

class IpcServer::Client : public net::Connection::Owner,
                          public std::enable_shared_from_this<Client> {
 public:
  Client(IpcServer* server, uint64_t id, uint32_t tag, os::UniqueFd fd, const net::Endpoint& peer)
      : server(server),
        id(id),
        tag(tag),
        port(tag == 0 ? 0 : net::LocalEndpoint(fd.get()).value_or(net::Endpoint()).Port()),
        address(peer.Host()),
        session(server->options_.limits, server->options_.auth_service.get()),
        connection(server->loop_, std::move(fd), false, peer.ToString(), this),
        accepted(net::EventLoop::Now()) {}

  void OnBytes(net::Connection&, std::string_view bytes) override {
    session.Feed(bytes);
    server->Pump(this);
  }
  void OnDrained(net::Connection&) override { server->Resume(this); }
  void OnClosed(net::Connection&, const absl::Status&) override { server->Remove(this); }

  IpcServer* const server;
  const uint64_t id;
  const uint32_t tag;
  const uint16_t port;  // of its listener, unless that is the first one
  const std::string address;
  IpcSession session;
  net::Connection connection;
  const Micros accepted;
  AddressShares::Share* share = nullptr;  // valid until `removed`
  std::shared_ptr<User> user;             // from the end of the handshake on
  bool awaits_turn = false;               // it is in User::waiting

  size_t calls = 0;           // delivered, but not answered yet
  size_t counted_input = 0;   // the part of stats_.input_bytes that belongs to this client
  size_t counted_output = 0;  // the part of stats_.output_bytes that belongs to this client
  Micros frame_began;         // when the first byte of the unfinished frame came
  uint64_t frame = 0;         // the number of that frame
  uint64_t announced = 0;     // the revision of the masters that it knows
  bool resume_posted = false;
  const std::shared_ptr<std::atomic<bool>> removed = std::make_shared<std::atomic<bool>>(false);
};

IpcServer::IpcServer(net::EventLoop* loop, CallHandler* handler, Options options)
    : loop_(loop), handler_(handler), options_(std::move(options)) {
  // Otherwise protobuf writes complaints about the clients' bytes to standard error.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
#else
  google::protobuf::SetLogHandler(nullptr);
#endif
  sweep_timer_ = loop_->After(options_.sweep_interval, [this] { Sweep(); });
}

IpcServer::~IpcServer() {
  *alive_ = false;
  loop_->Cancel(sweep_timer_);
  for (auto& [id, client] : clients_) client->connection.Close();
}

absl::Status IpcServer::Listen(const net::HostPort& where, uint32_t tag) {
  JFS_ASSIGN_OR_RETURN(os::UniqueFd fd, net::Listen(where, kBacklog));
  auto listener = std::make_unique<Listener>(this, std::move(fd), tag);
  JFS_RETURN_IF_ERROR(listener->Watch());
  listeners_.push_back(std::move(listener));
  return absl::OkStatus();
}

uint16_t IpcServer::port(uint32_t tag) const {
  for (const auto& listener : listeners_) {
    if (listener->tag() != tag) continue;
    const absl::StatusOr<net::Endpoint> local = net::LocalEndpoint(listener->fd());
    CHECK(local.ok());
    return local->Port();
  }
  CHECK(false) << "no listener with tag " << tag;
  return 0;
}

void IpcServer::StopListening() { listeners_.clear(); }

void IpcServer::Accept(Listener* listener) {
  for (int i = 0; i < kAcceptsPerTurn; ++i) {
    net::Endpoint peer;
    peer.size = sizeof peer.address;
    os::UniqueFd fd(accept4(listener->fd(), reinterpret_cast<sockaddr*>(&peer.address), &peer.size,
                            SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!fd.valid()) {
      if (errno == EAGAIN || errno == EWOULDBLOCK) return;
      if (errno == EINTR || errno == ECONNABORTED) continue;
      Warn("accept", Concat("cannot accept IPC connections: ",
                            absl::ErrnoToStatus(errno, "accept").ToString(),
                            "; if too many files are open, raise their limit"));
      return listener->Rest(200 * kMillisecond);
    }
    take_({std::move(fd), peer, listener->tag()});
  }
}

void IpcServer::Adopt(Accepted accepted) {
  auto& [fd, peer, tag] = accepted;
  if (clients_.size() >= options_.max_connections && !MakeRoomFor(peer.Host())) {
    ++stats_.refused;
    Warn("crowded", Concat("IPC connection from ", peer.ToString(), " refused: ", clients_.size(),
                           " are open, which is the limit"));
    return TurnAway(std::move(fd), clients_.size());
  }
  net::ConfigureStream(fd.get(), options_.keepalive_idle_seconds, options_.user_timeout_millis);
  const uint64_t id = next_client_++;
  auto client = std::make_shared<Client>(this, id, tag, std::move(fd), peer);
  if (absl::Status started = client->connection.Start(); !started.ok()) {
    ++stats_.refused;
    return Warn("accept", Concat("cannot watch an IPC connection: ", started.ToString()));
  }
  client->share = shares_.AddConnection(client->address, id);
  clients_.emplace(id, std::move(client));
  handshaking_.insert(id);
  ++stats_.accepted;
  stats_.connections = clients_.size();
}

bool IpcServer::MakeRoomFor(const std::string& address) {
  const AddressShares::Share* const donor = shares_.FindDonor(address);
  if (donor == nullptr) {
    // Peers that only connect must not lock out the users of their address.
    if (handshaking_.empty()) return false;
    Client* const oldest = clients_.at(*handshaking_.begin()).get();
    if (net::EventLoop::Now() < oldest->accepted + options_.crowded_setup_timeout) return false;
    ++stats_.stalled;
    Remove(oldest);
    return true;
  }
  // One of the oldest that waits for nothing. A client that loses an answer repeats its call.
  constexpr size_t kMostLookedAt = 64;
  Client* victim = clients_.at(*donor->connections.begin()).get();
  size_t looked_at = 0;
  for (const uint64_t id : donor->connections) {
    Client* const client = clients_.at(id).get();
    const bool idle = client->calls == 0 && client->connection.output_bytes() == 0;
    if (idle) victim = client;
    if (idle || ++looked_at == kMostLookedAt) break;
  }
  Warn("share", Concat("IPC connection from ", victim->connection.peer(), " closed for one from ",
                       address, ": its address holds ", donor->connections.size(), " of ",
                       clients_.size(), " connections, and there is no room for more"));
  ++stats_.hoarders_closed;
  Remove(victim);
  return true;
}

void IpcServer::TurnAway(os::UniqueFd fd, size_t connections) {
  const std::string out = NoRoomError(Concat(
      "This master has ", connections, " client connections open, which is its limit. Try again."));
  // The socket is new, so it takes the answer at once. After an error, the client sees only the
  // end.
  (void)send(fd.get(), out.data(), out.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  loop_->CloseGracefully(std::move(fd));
}

bool IpcServer::HasEnoughCalls(const Client& client) const {
  // A connection without a call is never paused for others: no answer would resume it.
  return client.calls > 0 && (client.calls >= options_.max_calls_per_connection ||
                              client.share->calls >= options_.max_calls_per_address ||
                              client.user->load >= options_.max_load_per_user);
}

void IpcServer::Pump(Client* client) {
  IpcCall call;
  net::Connection& connection = client->connection;
  while (connection.open()) {
    if (HasEnoughCalls(*client) || connection.output_bytes() >= options_.max_output_bytes) {
      if (!connection.reading_paused()) {
        ++stats_.read_pauses;
        connection.PauseReading();
      }
      break;
    }
    if (!HasTurn(client)) break;
    const bool has_call = client->session.Next(&call);
    if (client->user == nullptr && client->session.established() && !JoinUser(client)) return;
    if (!has_call) {
      StepAuth(client);
      if (client->session.stepping()) {
        connection.PauseReading();
      } else if (connection.reading_paused()) {
        connection.ResumeReading();
        // The client could not finish its frame while we did not read.
        client->frame_began = net::EventLoop::Now();
      }
      break;
    }
    client->user->spent += call.request.size() + kBytesPerCall;
    uint32_t index;
    if (free_slots_.empty()) {
      index = static_cast<uint32_t>(slots_.size());
      slots_.emplace_back();
    } else {
      index = free_slots_.back();
      free_slots_.pop_back();
    }
    Slot& slot = slots_[index];
    slot.used = true;
    slot.client = client->weak_from_this();
    slot.share = client->share;
    AddressShares::AddCall(slot.share);
    slot.identity = call.identity;
    const bool overloaded = client->user->load >= 4 * options_.max_load_per_user;
    slot.user = client->user;
    slot.load = call.request.size() + kLoadPerCall;
    slot.user->load += slot.load;
    const IpcHandle handle = uint64_t{slot.generation} << 32 | index;
    ++client->calls;
    ++stats_.calls;
    if (overloaded) {
      ReplyError(
          handle, std::nullopt,
          RetriableError(Concat("User ", client->user->name, " has too many calls in flight.")));
      continue;
    }
    handler_->OnCall({.handle = handle,
                      .listener = client->tag,
                      .call = call,
                      .user = client->session.user(),
                      .address = client->address,
                      .auth = client->session.auth(),
                      .closed = client->removed});
  }
  if (!connection.open()) return;
  if (const std::string output = client->session.TakeOutput(); !output.empty())
    Send(client, output);
  // The client may have had too many unsent bytes, and Send has removed it.
  if (*client->removed) return;
  if (client->session.closing()) {
    ++stats_.protocol_errors;
    if (!client->session.close_reason().empty()) {
      Warn(Concat("protocol ", client->address),
           Concat("IPC connection from ", connection.peer(),
                  " closed: ", client->session.close_reason()));
    }
    connection.CloseAfterFlush();
  }
  const size_t buffered = client->session.buffered_bytes();
  if (buffered > 0 && (client->counted_input == 0 || client->frame != client->session.frames())) {
    client->frame_began = net::EventLoop::Now();
    client->frame = client->session.frames();
  }
  stats_.input_bytes += buffered - client->counted_input;
  client->counted_input = buffered;
  if (stats_.input_bytes > options_.max_total_input_bytes) BoundInput();
}

bool IpcServer::JoinUser(Client* client) {
  std::shared_ptr<User>& user = users_[client->session.user()];
  if (user == nullptr) user = std::make_shared<User>(User{.name = client->session.user()});
  if (user->connections >= options_.max_connections - options_.max_connections / 4) {
    ++stats_.hoarders_closed;
    const std::string why = Concat("User ", client->session.user(), " has ", user->connections,
                                   " connections open, which is the limit for one user.");
    Warn("user", why);
    client->connection.Send(client->session.TakeOutput());
    scratch_ = NoRoomError(why);
    client->session.Protect(&scratch_);
    client->connection.Send(scratch_);
    client->connection.CloseAfterFlush();
    return false;
  }
  ++user->connections;
  client->user = user;
  handshaking_.erase(client->id);
  return true;
}

void IpcServer::ForgetIfIdle(const User& user) {
  if (user.connections == 0 && user.load == 0) users_.erase(user.name);
}

bool IpcServer::HasTurn(Client* client) {
  User* const user = client->user.get();
  if (user == nullptr || client->session.buffered_bytes() == 0) return true;
  if (!client->awaits_turn && user->spent < options_.user_bytes_per_turn) return true;
  if (!client->connection.reading_paused()) client->connection.PauseReading();
  if (!std::exchange(client->awaits_turn, true)) user->waiting.push_back(client->id);
  PostTurn(client->user);
  return false;
}

void IpcServer::PostTurn(std::shared_ptr<User> user) {
  if (std::exchange(user->turn_posted, true)) return;
  loop_->Post([this, alive = alive_, user = std::move(user)] {
    if (!*alive) return;
    user->spent = 0;
    while (!user->waiting.empty() && user->spent < options_.user_bytes_per_turn) {
      const auto it = clients_.find(user->waiting.front());
      user->waiting.pop_front();
      if (it == clients_.end()) continue;
      const std::shared_ptr<Client> keep = it->second;
      keep->awaits_turn = false;
      Pump(keep.get());
    }
    user->turn_posted = false;
    if (!user->waiting.empty()) PostTurn(user);
  });
}

void IpcServer::StepAuth(Client* client) {
  IpcSession::Step step = client->session.TakeStep();
  if (step == nullptr) return;
  AuthQueue* const queue = client->session.shows_token() ? &tokens_ : &tickets_;
  if (queue->steps >= options_.max_sasl_steps) {
    return client->session.FinishStep(
        absl::UnavailableError("Too many clients are authenticating at this master. Try again."));
  }
  ++queue->steps;
  queue->threads.Run([this, queue, id = client->id, step = std::move(step)] {
    return [this, queue, id, result = step()] {
      --queue->steps;
      const auto it = clients_.find(id);
      if (it == clients_.end()) return;
      const std::shared_ptr<Client> keep = it->second;
      keep->session.FinishStep(result);
      Pump(keep.get());
    };
  });
}

void IpcServer::BoundInput() {
  while (stats_.input_bytes > options_.max_total_input_bytes) {
    const auto most =
        std::max_element(clients_.begin(), clients_.end(), [](const auto& a, const auto& b) {
          return a.second->counted_input < b.second->counted_input;
        });
    Client* const client = most->second.get();
    Warn("input", Concat("IPC connection from ", client->connection.peer(), " closed: it holds ",
                         client->counted_input,
                         " bytes of an unfinished request. All clients hold ", stats_.input_bytes,
                         " bytes of them, and the limit is ", options_.max_total_input_bytes));
    ++stats_.hoarders_closed;
    Remove(client);
  }
}

void IpcServer::BoundOutput() {
  for (const auto& [id, client] : clients_) CountOutput(client.get());
  while (stats_.output_bytes > options_.max_total_output_bytes) {
    const auto most =
        std::max_element(clients_.begin(), clients_.end(), [](const auto& a, const auto& b) {
          return a.second->counted_output < b.second->counted_output;
        });
    Client* const client = most->second.get();
    Warn("output",
         Concat("IPC connection from ", client->connection.peer(), " closed: it does not read ",
                client->counted_output, " bytes of answers. All clients have ", stats_.output_bytes,
                " such bytes, and the limit is ", options_.max_total_output_bytes));
    ++stats_.hoarders_closed;
    Remove(client);
  }
}

void IpcServer::CountOutput(Client* client) {
  stats_.output_bytes += client->connection.output_bytes() - client->counted_output;
  client->counted_output = client->connection.output_bytes();
}

void IpcServer::Resume(Client* client) {
  CountOutput(client);
  if (!client->connection.reading_paused() || client->resume_posted) return;
  // Not from here: calls that wait in the session must reach the handler before the
  // end-of-iteration hooks run.
  client->resume_posted = true;
  loop_->Post([this, alive = alive_, id = client->id] {
    if (!*alive) return;
    const auto it = clients_.find(id);
    if (it == clients_.end()) return;
    const std::shared_ptr<Client> keep = it->second;
    keep->resume_posted = false;
    Pump(keep.get());
  });
}

void IpcServer::Remove(Client* client) {
  if (client->removed->exchange(true)) return;
  client->connection.Close();
  shares_.RemoveConnection(std::exchange(client->share, nullptr), client->id);
  handshaking_.erase(client->id);
  if (client->user != nullptr) {
    --client->user->connections;
    ForgetIfIdle(*client->user);
  }
  stats_.input_bytes -= std::exchange(client->counted_input, 0);
  stats_.output_bytes -= std::exchange(client->counted_output, 0);
  const auto it = clients_.find(client->id);
  CHECK(it != clients_.end());
  loop_->Dispose(std::move(it->second));
  clients_.erase(it);
  stats_.connections = clients_.size();
}

void IpcServer::Send(Client* client, std::string_view bytes) {
  client->connection.Send(bytes);
  CountOutput(client);
  if (stats_.output_bytes > options_.max_total_output_bytes) BoundOutput();
}

void IpcServer::SendAnswer(Client* client) {
  // A handler may answer at once, while the session still has the end of the set-up.
  if (const std::string before = client->session.TakeOutput(); !before.empty()) {
    client->connection.Send(before);
  }
  client->session.Protect(&scratch_);
  Send(client, scratch_);
  if (client->session.closing()) client->connection.CloseAfterFlush();
  Answered(client);
}

std::shared_ptr<IpcServer::Client> IpcServer::TakeSlot(IpcHandle handle, CallIdentity* identity) {
  const uint32_t index = static_cast<uint32_t>(handle);
  CHECK_LT(index, slots_.size());
  Slot& slot = slots_[index];
  CHECK(slot.used && slot.generation == handle >> 32) << "call " << handle << " is answered twice";
  slot.used = false;
  ++slot.generation;
  shares_.RemoveCall(slot.share);
  const std::shared_ptr<User> user = std::move(slot.user);
  user->load -= slot.load;
  ForgetIfIdle(*user);
  *identity = std::move(slot.identity);
  free_slots_.push_back(index);
  std::shared_ptr<Client> client = std::exchange(slot.client, {}).lock();
  if (client == nullptr || *client->removed) return nullptr;
  ++stats_.replies;
  return client;
}

void IpcServer::Answered(Client* client) {
  CHECK(client->calls > 0);
  --client->calls;
  if (!*client->removed && client->connection.reading_paused() &&
      client->connection.output_bytes() < options_.max_output_bytes) {
    Resume(client);
  }
}

std::string IpcServer::TakeAnnouncement(Client* client) const {
  if (options_.masters == nullptr || options_.masters->revision() == client->announced) return "";
  net::MasterSet set = options_.masters->learned();
  client->announced = set.revision;
  // A further namespace has the same port on all masters.
  for (std::vector<net::HostPort>* list : {&set.members, &set.removed}) {
    for (net::HostPort& address : *list) {
      if (client->port != 0) address.port = client->port;
    }
  }
  return set.Encode();
}

void IpcServer::Reply(IpcHandle handle, std::optional<int64_t> state_id,
                      const google::protobuf::MessageLite& response) {
  CallIdentity identity;
  const std::shared_ptr<Client> client = TakeSlot(handle, &identity);
  if (client == nullptr) return;
  identity.announcement = TakeAnnouncement(client.get());
  scratch_.clear();
  AppendSuccess(identity, state_id, response, &scratch_);
  SendAnswer(client.get());
}

void IpcServer::Reply(IpcHandle handle, std::optional<int64_t> state_id,
                      std::string_view response) {
  CallIdentity identity;
  const std::shared_ptr<Client> client = TakeSlot(handle, &identity);
  if (client == nullptr) return;
  identity.announcement = TakeAnnouncement(client.get());
  scratch_.clear();
  AppendSuccess(identity, state_id, response, &scratch_);
  SendAnswer(client.get());
}

void IpcServer::ReplyError(IpcHandle handle, std::optional<int64_t> state_id,
                           const IpcError& error) {
  CallIdentity identity;
  const std::shared_ptr<Client> client = TakeSlot(handle, &identity);
  if (client == nullptr) return;
  identity.announcement = TakeAnnouncement(client.get());
  scratch_.clear();
  AppendError(identity, state_id, error, &scratch_);
  SendAnswer(client.get());
  // When the client reads this, it fails all its calls. So its other calls get no answer.
  if (error.detail >= ::hadoop::common::RpcResponseHeaderProto::FATAL_UNKNOWN) {
    client->connection.CloseAfterFlush();
  }
}

void IpcServer::Abandon(IpcHandle handle) {
  CallIdentity identity;
  const std::shared_ptr<Client> client = TakeSlot(handle, &identity);
  if (client != nullptr) Remove(client.get());
}

void IpcServer::Sweep() {
  const Micros now = net::EventLoop::Now();
  const Duration idle_timeout = clients_.size() > options_.max_connections / 2
                                    ? options_.crowded_idle_timeout
                                    : options_.idle_timeout;
  std::vector<std::pair<std::shared_ptr<Client>, std::string>> gone;
  for (const auto& [id, client] : clients_) {
    const net::Connection& connection = client->connection;
    const auto older = [&](Micros when, Duration limit) { return now - when > limit; };
    if (!client->session.established() && older(client->accepted, options_.setup_timeout)) {
      ++stats_.stalled;
      gone.emplace_back(client, "it did not finish the connection's set-up in time");
    } else if (connection.output_bytes() > 0 &&
               older(connection.last_sent(), options_.stall_timeout)) {
      ++stats_.stalled;
      gone.emplace_back(client, "it does not take its answers");
    } else if (client->session.buffered_bytes() > 0 && !connection.reading_paused() &&
               older(client->frame_began, options_.frame_timeout)) {
      ++stats_.stalled;
      gone.emplace_back(client, "it did not finish a request in time");
    } else if (client->calls == 0 && connection.output_bytes() == 0 &&
               older(connection.last_received(), idle_timeout)) {
      ++stats_.idle_closed;
      gone.emplace_back(client, "");
    }
  }
  for (const auto& [client, why] : gone) {
    if (!why.empty()) {
      Warn(Concat("stalled ", client->address),
           Concat("IPC connection from ", client->connection.peer(), " closed: ", why));
    }
    Remove(client.get());
  }
  sweep_timer_ = loop_->After(options_.sweep_interval, [this] { Sweep(); });
}

void IpcServer::Warn(std::string_view key, std::string_view text) {
  if (const auto more = log_limit_.Admit(key, net::EventLoop::Now()))
    spdlog::warn(Concat(text, *more));
}

}  // namespace jfs::rpc
