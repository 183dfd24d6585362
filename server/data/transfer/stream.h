#ifndef SERVER_DATA_TRANSFER_STREAM_H_
#define SERVER_DATA_TRANSFER_STREAM_H_

#include <poll.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/hdfs/transfer/protocol.h"
#include "net/hdfs/transfer/sasl_stream.h"
#include "net/socket.h"
#include "os/unique_fd.h"
#include "server/data/transfer/memory_budget.h"

namespace jfs::data_server {

// One connection of a client, for a thread of its own that waits for it. Other threads may only
// call Interrupt.
class Stream {
 public:
  // `budget` is for large packets, and must outlive the stream.
  Stream(os::UniqueFd socket, std::string peer, MemoryBudget* budget);
  ~Stream();
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // The bytes that were received and not consumed. Valid until the next Fill.
  std::string_view data() const { return {buffer_.get() + begin_, end_ - begin_}; }
  void Consume(size_t bytes) { begin_ += bytes; }

  // Waits until data() has at least `bytes` bytes. `timeout` is the longest time without any byte.
  // Unavailable if the client has closed or the connection broke, Cancelled after Interrupt,
  // DeadlineExceeded if nothing came, ResourceExhausted if there is no memory for so many bytes.
  // Also returns OK as soon as the descriptor `other` is readable.
  absl::Status Fill(size_t bytes, Duration timeout, int other = -1);

  // Until it is set to kNever again, Fill also fails with DeadlineExceeded at `deadline`, however
  // steadily bytes come.
  void set_deadline(Micros deadline) { deadline_ = deadline; }

  // Waits for the status that a client sends after a read, and a server after a block. The errors
  // are those of Fill.
  absl::StatusOr<transfer::TransferStatus> AwaitStatus(Duration timeout);

  // Sends all parts, in order. Waits while the client does not take them, up to some minutes. After
  // Interrupt it waits only a moment.
  absl::Status Send(std::initializer_list<std::string_view> parts);
  // Sends the parts, and then the bytes [offset, offset + bytes) of a file. DataLoss if the file
  // ends too early, or cannot be read.
  absl::Status SendFile(std::initializer_list<std::string_view> parts, int file, uint64_t offset,
                        uint64_t bytes);

  // From now on, Send waits while more than `bytes` have not left the socket. 0: the default.
  void LimitUnsent(int bytes);
  // Returns whether the client closes its side, or the connection breaks, within `timeout`.
  bool AwaitEndOfInput(Duration timeout) {
    return Await(POLLRDHUP, timeout, /*until_interrupt=*/false);
  }
  // Returns whether the connection breaks within `timeout`.
  bool AwaitReset(Duration timeout) { return Await(0, timeout, /*until_interrupt=*/false); }

  // From now on, all bytes pass through `sasl`, also those that are not consumed yet. With
  // null, nothing changes.
  absl::Status Protect(std::unique_ptr<transfer::SaslStream> sasl);

  // Ends the present Fill, and all later ones, as soon as the bytes that are there are consumed.
  // Any thread.
  void Interrupt();
  bool interrupted() const { return interrupted_.load(); }

  // Sends the end of the stream, and discards what arrives. Returns true once the client has
  // closed, and false after `timeout`. Interrupt does not end the wait.
  bool AwaitClose(Duration timeout);
  // Ends the connection so that the client gets everything that was sent. If bytes of the client
  // were not read, a plain close would destroy what is still on its way to it.
  void Finish();

  const std::string& peer() const { return peer_; }

 private:
  bool MakeRoom(size_t bytes);
  void FreeBuffer();
  bool AwaitRoom();
  static absl::Status Sent(int error);
  // Waits until the socket is ready for `events` of poll, and also until Interrupt if that is
  // wanted. Returns false if nothing happens.
  // It watches *other as well, unless that is null.
  bool Await(int16_t events, Duration timeout, bool until_interrupt, pollfd* other = nullptr);

  const os::UniqueFd socket_;
  const os::UniqueFd interrupt_;  // becomes readable with Interrupt
  const std::string peer_;
  MemoryBudget* const budget_;
  std::atomic<bool> interrupted_ = false;
  Micros deadline_ = kNever;
  std::unique_ptr<char[]> buffer_;
  size_t capacity_ = 0;
  size_t begin_ = 0, end_ = 0;
  std::unique_ptr<transfer::SaslStream> sasl_;  // or null
  std::string opened_;                          // by sasl_, and not in the buffer yet
};

}  // namespace jfs::data_server

#endif  // SERVER_DATA_TRANSFER_STREAM_H_
