#include "server/data/transfer/data_port.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>
#include <thread>
#include <utility>
#include <variant>

#include "core/base/concat.h"
#include "core/base/overload.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/hdfs/transfer/answer.h"
#include "net/hdfs/transfer/operation.h"
#include "os/thread.h"
#include "server/data/transfer/operations.h"
#include "spdlog/spdlog.h"

namespace jfs::data_server {
namespace {

constexpr int kBacklog = 1024;
// For the whole of a handshake and the first request.
constexpr Duration kFirstOperationTimeout = 60 * kSecond;
// Clients use a connection again for 3 s.
constexpr Duration kNextOperationTimeout = 4 * kSecond;
// A thread without a client ends after this time, unless it is the last one. It ends at once if so
// many others wait already.
constexpr int kIdleSeconds = 10;
constexpr size_t kMostIdle = 32;
constexpr int kKeepAliveSeconds = 60;
// Linux also ends the connection of a client that lives, but reads nothing for so long. HDFS's data
// servers wait for it for 8 minutes.
constexpr int kUserTimeoutMillis = 480'000;

absl::Status ReceiveOperation(Stream* stream, transfer::Operation* operation) {
  while (true) {
    std::string_view rest = stream->data();
    JFS_ASSIGN_OR_RETURN(const bool complete, transfer::TakeOperation(&rest, operation));
    if (complete) {
      stream->Consume(stream->data().size() - rest.size());
      return absl::OkStatus();
    }
    JFS_RETURN_IF_ERROR(stream->Fill(stream->data().size() + 1, kFirstOperationTimeout));
  }
}

std::string PeerHost(const Stream& stream) {
  return stream.peer().substr(0, stream.peer().rfind(':'));
}

absl::Status ChangeToBlocking(int fd) {
  const int flags = fcntl(fd, F_GETFL);
  if (flags >= 0 && fcntl(fd, F_SETFL, flags & ~O_NONBLOCK) == 0) return absl::OkStatus();
  return absl::ErrnoToStatus(errno, "cannot configure a socket");
}

}  // namespace

DataPort::DataPort(const Services& services, uint32_t max_connections)
    : services_(services), max_connections_(max_connections) {}

absl::Status DataPort::Start(const net::HostPort& where) {
  JFS_ASSIGN_OR_RETURN(listener_, net::Listen(where, kBacklog));
  JFS_RETURN_IF_ERROR(ChangeToBlocking(listener_.get()));
  JFS_ASSIGN_OR_RETURN(const net::Endpoint local, net::LocalEndpoint(listener_.get()));
  port_ = local.Port();
  const timeval timeout = {.tv_sec = kIdleSeconds, .tv_usec = 0};
  if (setsockopt(listener_.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)) != 0) {
    return absl::ErrnoToStatus(errno, "cannot configure a socket");
  }
  const std::lock_guard lock(mutex_);
  if (StartThread()) return absl::OkStatus();
  return absl::ResourceExhaustedError("cannot start a thread for clients");
}

uint32_t DataPort::connections() {
  const std::lock_guard lock(mutex_);
  return static_cast<uint32_t>(streams_.size());
}

bool DataPort::StartThread() {
  if (!os::TryStartDetached([this] { Work(); })) {
    spdlog::warn("cannot start a thread for a client: check the limits on tasks and memory");
    return false;
  }
  ++threads_;
  ++awaiting_;
  return true;
}

void DataPort::Work() {
  while (std::unique_ptr<Stream> stream = AwaitStream()) {
    Serve(stream.get());
    EndPending(stream.get());
    {
      const std::lock_guard lock(mutex_);
      // Stop must not interrupt a stream that is gone.
      streams_.erase(stream.get());
      ++awaiting_;
    }
    stream.reset();
  }
}

std::unique_ptr<Stream> DataPort::AwaitStream() {
  std::unique_lock lock(mutex_);
  while (!stopping_ && awaiting_ <= kMostIdle) {
    lock.unlock();
    net::Endpoint client;
    client.size = sizeof(client.address);
    os::UniqueFd socket(accept4(listener_.get(), reinterpret_cast<sockaddr*>(&client.address),
                                &client.size, SOCK_CLOEXEC));
    const int error = errno;
    std::unique_ptr<Stream> stream;
    if (socket.valid()) {
      net::ConfigureStream(socket.get(), kKeepAliveSeconds, kUserTimeoutMillis);
      stream = std::make_unique<Stream>(std::move(socket), client.ToString(), services_.memory);
    }
    lock.lock();
    if (stopping_) break;
    if (stream == nullptr) {
      if (error == EAGAIN && awaiting_ > 1) break;
      if (error == ECONNABORTED || error == EINTR || error == EAGAIN) continue;
      lock.unlock();
      // Out of descriptors or memory. Clients wait in the backlog meanwhile.
      spdlog::warn(Concat("cannot accept a client: ", std::strerror(error)));
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      lock.lock();
      continue;
    }
    ++services_.counters->connections;
    if (streams_.size() >= max_connections_ && !EvictPending()) {
      // The client tries another server, or the same one again.
      ++services_.counters->refused_connections;
      continue;
    }
    // Somebody must accept the next client.
    if (awaiting_ == 1 && !StartThread()) continue;
    --awaiting_;
    streams_.insert(stream.get());
    pending_[PeerHost(*stream)].push_back(stream.get());
    return stream;
  }
  --awaiting_;
  --threads_;
  // Under the lock: Stop returns after the last use of this object.
  ended_.notify_all();
  return nullptr;
}

bool DataPort::EvictPending() {
  // The threads of evicted clients need a moment to end.
  if (pending_.empty() || streams_.size() >= size_t{2} * max_connections_) return false;
  const auto most =
      std::ranges::max_element(pending_, {}, [](const auto& one) { return one.second.size(); });
  most->second.front()->Interrupt();
  most->second.pop_front();
  if (most->second.empty()) pending_.erase(most);
  ++services_.counters->refused_connections;
  return true;
}

bool DataPort::EndPending(Stream* stream) {
  const std::lock_guard lock(mutex_);
  const auto own = pending_.find(PeerHost(*stream));
  if (own != pending_.end() && own->second.remove(stream) > 0 && own->second.empty())
    pending_.erase(own);
  return !stream->interrupted();
}

void DataPort::Serve(Stream* stream) {
  stream->set_deadline(net::EventLoop::Now() + kFirstOperationTimeout);
  absl::Status result;
  bool wait = true;
  const BlockTokenVerifier* const verifier = services_.verifier;
  const absl::StatusOr<bool> logged_in =
      verifier == nullptr ? false : Authenticate(*verifier, stream);
  result = logged_in.status();
  if (absl::IsCancelled(result)) return;
  if (!result.ok() && !absl::IsUnavailable(result)) ++services_.counters->denied_clients;
  while (result.ok() && !services_.context().tasks->stopped()) {
    transfer::Operation operation;
    result = ReceiveOperation(stream, &operation);
    if (!result.ok()) {
      // The request is malformed, and the client should know why. Other errors mean that it is
      // gone, or that it is no client of HDFS.
      if (absl::IsInvalidArgument(result)) {
        result = Refuse(result, stream);
      } else {
        // An untrusted client may have sent more. A plain close would then break its connection.
        wait = absl::IsUnimplemented(result);
        result = absl::OkStatus();
      }
      break;
    }
    if (verifier != nullptr) result = Admit(*verifier, *logged_in, operation, stream);
    if (!result.ok()) {
      ++services_.counters->denied_clients;
      break;
    }
    if (!EndPending(stream)) return;
    stream->set_deadline(kNever);
    const bool reads = std::holds_alternative<transfer::ReadBlock>(operation);
    result = std::visit(
        Overload{
            [&](const transfer::ReadBlock& in) { return ReadBlock(services_, in, stream); },
            [&](const transfer::WriteBlock& in) { return WriteBlock(services_, in, stream); },
            [&](const transfer::TransferBlock& in) { return TransferBlock(services_, in, stream); },
            [&](const transfer::BlockChecksum& in) { return ChecksumBlock(services_, in, stream); },
            [&](const transfer::Unsupported& in) {
              std::string answer;
              transfer::AppendRefusal(in.op, &answer);
              return stream->Send({answer});
            }},
        operation);
    // A reader that has enough closes in the middle.
    const bool writes = std::holds_alternative<transfer::WriteBlock>(operation);
    if (!writes && !result.ok() && !absl::IsUnavailable(result)) ++services_.counters->failed_reads;
    if (writes && !result.ok()) ++services_.counters->failed_writes;
    if (!reads) break;
    stream->set_deadline(net::EventLoop::Now() + kNextOperationTimeout);
  }
  if (!result.ok() && !absl::IsUnavailable(result)) {
    spdlog::warn(Concat("client ", stream->peer(), ": ", ToStd(result.message())));
  }
  if (wait) stream->Finish();
}

bool DataPort::Stop(Duration timeout) {
  std::unique_lock lock(mutex_);
  stopping_ = true;
  shutdown(listener_.get(), SHUT_RDWR);
  for (Stream* const stream : streams_) stream->Interrupt();
  return ended_.wait_for(lock, std::chrono::microseconds(timeout),
                         [this] { return threads_ == 0; });
}

}  // namespace jfs::data_server
