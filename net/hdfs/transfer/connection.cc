#include "net/hdfs/transfer/connection.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <variant>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/hdfs/transfer/handshake.h"
#include "net/send_all.h"

namespace jfs::transfer {
namespace {

// Room for a packet of our data servers.
constexpr size_t kUsualBytes = 320 << 10;
constexpr int kIdleSeconds = 20;
constexpr Duration kLongestWait = 15 * kSecond;  // without a call of while_waiting_

absl::Status Broken(int error) {
  return absl::AbortedError(Concat("the connection broke: ", std::strerror(error)));
}

}  // namespace

absl::StatusOr<Connection> Connection::Open(const net::HostPort& server, Duration timeout,
                                            std::function<void()> while_waiting) {
  if (while_waiting) while_waiting();
  JFS_ASSIGN_OR_RETURN(
      os::UniqueFd socket,
      net::Connect(server, while_waiting ? std::min(timeout, kLongestWait) : timeout));
  // Linux also ends a connection whose other side answers, but takes no bytes for so long. A data
  // server does that while it waits for its store. So this must come after `timeout`.
  net::ConfigureStream(socket.get(), kIdleSeconds, static_cast<int>(2 * timeout / kMillisecond));
  Connection connection(std::move(socket), timeout);
  connection.while_waiting_ = std::move(while_waiting);
  return connection;
}

absl::Status Connection::Await(int16_t events) const {
  pollfd one = {.fd = socket_.get(), .events = events, .revents = 0};
  for (Duration left = timeout_; left > 0;) {
    if (while_waiting_) while_waiting_();
    const Duration wait = std::min(left, kLongestWait);
    const int ready = poll(&one, 1, static_cast<int>(wait / kMillisecond));
    if (ready > 0) return absl::OkStatus();
    if (ready == 0 || errno != EINTR) left -= wait;
  }
  return absl::DeadlineExceededError(
      Concat("the data server has done nothing for ", timeout_ / kSecond, " s"));
}

void Connection::Shutdown() const { shutdown(socket_.get(), SHUT_RDWR); }

bool Connection::HasNews() const {
  if (begin_ < end_ || !opened_.empty()) return true;
  pollfd one = {.fd = socket_.get(), .events = POLLIN, .revents = 0};
  return poll(&one, 1, 0) > 0;
}

absl::Status Connection::Send(std::initializer_list<std::string_view> parts) {
  absl::Status waited;
  const auto wait = [&] { return (waited = Await(POLLOUT)).ok(); };
  std::string sealed;
  for (const std::string_view part : parts) {
    if (sasl_ != nullptr) JFS_RETURN_IF_ERROR(sasl_->Seal(part, &sealed));
  }
  const int error = sasl_ == nullptr ? net::SendAll(socket_.get(), parts, wait)
                                     : net::SendAll(socket_.get(), {sealed}, wait);
  if (error == 0 || !waited.ok()) return waited;
  return error == EPIPE ? absl::UnavailableError("the data server has closed") : Broken(error);
}

absl::Status Connection::Receive(size_t bytes) {
  const size_t held = end_ - begin_;
  if (bytes > capacity_) {
    const size_t capacity = std::max(bytes, kUsualBytes);
    // make_unique would write to all of it.
    std::unique_ptr<char[]> larger(new char[capacity]);
    std::copy_n(buffer_.get() + begin_, held, larger.get());
    buffer_ = std::move(larger);
    capacity_ = capacity;
    begin_ = 0;
  } else if (held == 0 || begin_ + bytes > capacity_) {
    std::memmove(buffer_.get(), buffer_.get() + begin_, held);
    begin_ = 0;
  }
  end_ = begin_ + held;
  char* const room = buffer_.get() + end_;
  while (opened_.empty()) {
    JFS_ASSIGN_OR_RETURN(const size_t got, ReceiveFromSocket(room, capacity_ - end_));
    if (sasl_ == nullptr) {
      end_ += got;
      return absl::OkStatus();
    }
    JFS_RETURN_IF_ERROR(sasl_->Open({room, got}, &opened_));
  }
  const size_t copied = opened_.copy(room, capacity_ - end_);
  opened_.erase(0, copied);
  end_ += copied;
  return absl::OkStatus();
}

absl::StatusOr<size_t> Connection::ReceiveFromSocket(char* to, size_t most) {
  while (true) {
    const ssize_t got = recv(socket_.get(), to, most, MSG_DONTWAIT);
    if (got > 0) return static_cast<size_t>(got);
    if (got == 0) return absl::UnavailableError("the data server has closed");
    if (errno == EINTR) continue;
    if (errno != EAGAIN && errno != EWOULDBLOCK) return Broken(errno);
    JFS_RETURN_IF_ERROR(Await(POLLIN));
  }
}

template <typename Message>
absl::StatusOr<Message> Connection::ReadMessage(absl::StatusOr<bool> (*take)(std::string_view*,
                                                                             Message*)) {
  while (true) {
    Message message;
    std::string_view rest = received();
    JFS_ASSIGN_OR_RETURN(const bool complete, take(&rest, &message));
    if (complete) {
      Consume(received().size() - rest.size());
      return message;
    }
    JFS_RETURN_IF_ERROR(Receive(received().size() + 1));
  }
}

absl::Status Connection::Authenticate(const std::string& token, const std::string& password) {
  if (password.empty() || std::exchange(authenticated_, true)) return absl::OkStatus();
  const std::unique_ptr<AuthContext> auth = StartHandshake(token, password);
  while (true) {
    std::string_view rest = received();
    std::string answer;
    JFS_ASSIGN_OR_RETURN(const bool done, auth->Advance(&rest, &answer));
    Consume(received().size() - rest.size());
    if (done) break;
    JFS_RETURN_IF_ERROR(Send(answer));
    JFS_RETURN_IF_ERROR(Receive(received().size() + 1));
  }
  // Such bytes would pass for guarded ones.
  if (!received().empty()) return absl::InvalidArgumentError("the data server speaks too early");
  sasl_ = auth->TakeStream();
  return absl::OkStatus();
}

absl::StatusOr<Answer> Connection::Begin(const Operation& operation) {
  JFS_RETURN_IF_ERROR(std::visit(
      [this](const auto& request) {
        if constexpr (requires { request.password; })
          return Authenticate(request.token, request.password);
        return absl::OkStatus();
      },
      operation));
  std::string bytes;
  AppendOperation(operation, &bytes);
  // A server that is full or restarts can close before it has read anything. Its answer says why.
  const absl::Status sent = Send(bytes);
  absl::StatusOr<Answer> answer = ReadMessage(&TakeAnswer);
  if (!answer.ok() && !sent.ok()) return sent;
  return answer;
}

absl::StatusOr<Ack> Connection::ReadAck() { return ReadMessage(&TakeAck); }

absl::StatusOr<Connection::Packet> Connection::ReadPacket(const blocks::SumFormat& sums) {
  while (true) {
    Packet packet;
    std::string_view rest = received();
    size_t wanted = rest.size() + 1;
    JFS_ASSIGN_OR_RETURN(const bool complete, TakePacketHeader(&rest, sums, &packet.header));
    if (complete) {
      const size_t header_bytes = received().size() - rest.size();
      const size_t body = size_t{packet.header.checksum_bytes} + packet.header.data_bytes;
      if (rest.size() >= body) {
        packet.sums = rest.substr(0, packet.header.checksum_bytes);
        packet.data = rest.substr(packet.header.checksum_bytes, packet.header.data_bytes);
        Consume(header_bytes + body);
        return packet;
      }
      wanted = header_bytes + body;
    }
    JFS_RETURN_IF_ERROR(Receive(wanted));
  }
}

absl::StatusOr<std::string> Connection::ReadToEnd() {
  std::string out;
  absl::Status more;
  while (more.ok()) {
    out += received();
    Consume(received().size());
    more = Receive(1);
  }
  if (!absl::IsUnavailable(more)) return more;
  return out;
}

}  // namespace jfs::transfer
