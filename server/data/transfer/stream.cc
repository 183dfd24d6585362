#include "server/data/transfer/stream.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "net/event_loop.h"
#include "net/hdfs/transfer/operation.h"
#include "net/send_all.h"

namespace jfs::data_server {
namespace {

// Room for some packets of the usual 64 KiB.
constexpr size_t kUsualBytes = 256 << 10;
// Enough for a client that only reads.
constexpr size_t kRequestBytes = 4 << 10;
// HDFS's data servers wait as long for a client that does not read.
constexpr Duration kSendTimeout = 480 * kSecond;
// How long a client gets to read the last response and close, normally and after Interrupt.
constexpr Duration kCloseTimeout = 2 * kSecond, kLastTimeout = kSecond;
constexpr Duration kMemoryTimeout = 30 * kSecond;

}  // namespace

Stream::Stream(os::UniqueFd socket, std::string peer, MemoryBudget* budget)
    : socket_(std::move(socket)),
      interrupt_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      peer_(std::move(peer)),
      budget_(budget) {
  // sendfile has no flag for this.
  CHECK(fcntl(socket_.get(), F_SETFL, O_NONBLOCK) == 0);
}

Stream::~Stream() { FreeBuffer(); }

void Stream::FreeBuffer() {
  buffer_.reset();
  if (capacity_ > kUsualBytes) budget_->Return(capacity_);
  capacity_ = 0;
}

bool Stream::MakeRoom(size_t bytes) {
  const size_t held = end_ - begin_;
  // The more one read can take, the fewer writes and acknowledgements follow.
  if (held == 0 && capacity_ <= kUsualBytes) begin_ = end_ = 0;
  if (begin_ + bytes <= capacity_) return true;
  const size_t capacity =
      std::max(bytes, std::max(bytes, capacity_) <= kRequestBytes ? kRequestBytes : kUsualBytes);
  // A large buffer goes as soon as its packet is done.
  if (capacity > capacity_ || (capacity < capacity_ && held <= capacity)) {
    const std::string kept(data());
    FreeBuffer();
    if (capacity > kUsualBytes && !budget_->Take(capacity, kMemoryTimeout)) {
      begin_ = end_ = 0;
      return false;
    }
    // make_unique would write to all of it.
    buffer_.reset(new char[capacity]);
    capacity_ = capacity;
    std::copy(kept.begin(), kept.end(), buffer_.get());
  } else if (held > 0) {
    std::memmove(buffer_.get(), buffer_.get() + begin_, held);
  }
  begin_ = 0;
  end_ = held;
  return true;
}

absl::Status Stream::Fill(size_t bytes, Duration timeout, int other) {
  if (end_ - begin_ >= bytes) return absl::OkStatus();
  if (!MakeRoom(bytes)) {
    return absl::ResourceExhaustedError("other clients send so large packets that memory is short");
  }
  while (end_ - begin_ < bytes) {
    char* const room = buffer_.get() + end_;
    if (!opened_.empty()) {
      const size_t copied = opened_.copy(room, capacity_ - end_);
      opened_.erase(0, copied);
      end_ += copied;
      continue;
    }
    const size_t most =
        sasl_ == nullptr ? capacity_ - end_ : std::min(capacity_ - end_, kUsualBytes);
    const ssize_t got = recv(socket_.get(), room, most, MSG_DONTWAIT);
    if (got > 0) {
      if (sasl_ == nullptr) {
        end_ += static_cast<size_t>(got);
      } else {
        JFS_RETURN_IF_ERROR(sasl_->Open({room, static_cast<size_t>(got)}, &opened_));
      }
      continue;
    }
    if (got < 0 && errno == EINTR) continue;
    if (got == 0) return absl::UnavailableError("the client has closed the connection");
    if (errno != EAGAIN && errno != EWOULDBLOCK) {
      return absl::UnavailableError(Concat("the connection broke: ", std::strerror(errno)));
    }
    if (interrupted_) return absl::CancelledError("the connection was interrupted here");
    if (deadline_ != kNever) {
      const Micros now = net::EventLoop::Now();
      if (now >= deadline_)
        return absl::DeadlineExceededError("the client's request came too slowly");
      timeout = std::min(timeout, deadline_ - now);
    }
    pollfd watched = {.fd = other, .events = POLLIN, .revents = 0};
    if (!Await(POLLIN, timeout, /*until_interrupt=*/true, &watched)) {
      return absl::DeadlineExceededError(
          Concat("the client has sent nothing for ", timeout / kSecond, " s"));
    }
    if (watched.revents != 0) break;
  }
  return absl::OkStatus();
}

absl::StatusOr<transfer::TransferStatus> Stream::AwaitStatus(Duration timeout) {
  while (true) {
    std::string_view rest = data();
    transfer::TransferStatus status = transfer::TransferStatus::kSuccess;
    JFS_ASSIGN_OR_RETURN(const bool complete, transfer::TakeReadStatus(&rest, &status));
    if (complete) {
      Consume(data().size() - rest.size());
      return status;
    }
    JFS_RETURN_IF_ERROR(Fill(data().size() + 1, timeout));
  }
}

bool Stream::AwaitRoom() {
  const bool last = interrupted_;
  return Await(POLLOUT, last ? kLastTimeout : kSendTimeout, !last);
}

absl::Status Stream::Sent(int error) {
  if (error == 0) return absl::OkStatus();
  if (error == EAGAIN) return absl::UnavailableError("the client takes nothing");
  if (error == ENODATA) return absl::DataLossError("the file ends too early");
  if (error == EIO) return absl::DataLossError("the disk cannot read the file");
  return absl::UnavailableError(Concat("the connection broke: ", std::strerror(error)));
}

absl::Status Stream::Send(std::initializer_list<std::string_view> parts) {
  const auto wait = [this] { return AwaitRoom(); };
  if (sasl_ == nullptr) return Sent(net::SendAll(socket_.get(), parts, wait));
  std::string sealed;
  for (const std::string_view part : parts) JFS_RETURN_IF_ERROR(sasl_->Seal(part, &sealed));
  return Sent(net::SendAll(socket_.get(), {sealed}, wait));
}

void Stream::LimitUnsent(int bytes) {
  // Without it, only readahead is less exact.
  (void)setsockopt(socket_.get(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &bytes, sizeof(bytes));
}

absl::Status Stream::Protect(std::unique_ptr<transfer::SaslStream> sasl) {
  sasl_ = std::move(sasl);
  if (sasl_ == nullptr) return absl::OkStatus();
  const std::string_view early = data();
  Consume(early.size());
  return sasl_->Open(early, &opened_);
}

absl::Status Stream::SendFile(std::initializer_list<std::string_view> parts, int file,
                              uint64_t offset, uint64_t bytes) {
  if (sasl_ != nullptr) {
    std::string all;
    for (const std::string_view part : parts) all += part;
    const size_t before = all.size();
    all.resize(before + bytes);
    const ssize_t got = pread(file, all.data() + before, bytes, static_cast<off_t>(offset));
    return got == static_cast<ssize_t>(bytes) ? Send({all}) : Sent(got < 0 ? EIO : ENODATA);
  }
  const auto wait = [this] { return AwaitRoom(); };
  const int error = net::SendAll(socket_.get(), parts, wait, /*more=*/true);
  return Sent(error != 0 ? error : net::SendFile(socket_.get(), file, offset, bytes, wait));
}

bool Stream::Await(int16_t events, Duration timeout, bool until_interrupt, pollfd* other) {
  pollfd ready[] = {{.fd = socket_.get(), .events = events, .revents = 0},
                    {.fd = until_interrupt ? interrupt_.get() : -1, .events = POLLIN, .revents = 0},
                    other != nullptr ? *other : pollfd{.fd = -1, .events = 0, .revents = 0}};
  const int found = poll(ready, std::size(ready), static_cast<int>(timeout / kMillisecond));
  if (other != nullptr) *other = ready[2];
  return found != 0;
}

void Stream::Interrupt() {
  interrupted_ = true;
  // Without it, because there are too many files open, the client may lose the last answer.
  if (eventfd_write(interrupt_.get(), 1) != 0) shutdown(socket_.get(), SHUT_RD);
}

bool Stream::AwaitClose(Duration timeout) {
  shutdown(socket_.get(), SHUT_WR);
  const Micros end = net::EventLoop::Now() + timeout;
  for (Micros now; (now = net::EventLoop::Now()) < end;) {
    if (net::DiscardInput(socket_.get())) return true;
    Await(POLLIN, end - now + kMillisecond, /*until_interrupt=*/false);
  }
  return net::DiscardInput(socket_.get());
}

void Stream::Finish() { AwaitClose(interrupted_ ? kLastTimeout : kCloseTimeout); }

}  // namespace jfs::data_server
