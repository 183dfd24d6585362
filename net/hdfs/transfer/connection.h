#ifndef NET_HDFS_TRANSFER_CONNECTION_H_
#define NET_HDFS_TRANSFER_CONNECTION_H_

#include <cstddef>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/base/time.h"
#include "net/hdfs/transfer/messages.h"
#include "net/hdfs/transfer/sasl_stream.h"
#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::transfer {

// One connection of a client to a data server, for one thread. All functions wait for the server:
//   Unavailable       it has closed
//   Aborted           the connection broke, and bytes of the server may be lost
//   DeadlineExceeded  it did nothing for the whole `timeout`
//   InvalidArgument   it sent something that is not the protocol
// After an error, only a new connection helps.
class Connection {
 public:
  // `while_waiting`, if set, is called at least every 15 s while a function waits.
  static absl::StatusOr<Connection> Open(const net::HostPort& server, Duration timeout,
                                         std::function<void()> while_waiting = nullptr);

  absl::Status Send(std::initializer_list<std::string_view> parts);
  absl::Status Send(std::string_view bytes) { return Send({bytes}); }
  // Sends the beginning of an operation, and returns the server's answer. That can be a refusal.
  // Authenticates before the first one, if its token has a password. FailedPrecondition: that is
  // refused.
  absl::StatusOr<Answer> Begin(const Operation& operation);

  absl::StatusOr<Ack> ReadAck();
  struct Packet {
    PacketHeader header;
    std::string_view sums, data;
  };
  // Returns the next packet of a read. Its bytes are valid until the next call.
  absl::StatusOr<Packet> ReadPacket(const blocks::SumFormat& sums);
  // Waits until the server closes. Returns what it has sent before.
  absl::StatusOr<std::string> ReadToEnd();
  // Returns whether the server has sent something that was not read yet, or has closed. Does not
  // wait.
  bool HasNews() const;
  // For poll, once HasNews has returned false.
  int descriptor() const { return socket_.get(); }

  // Ends the present wait and all later ones with an error. Any thread may call it.
  void Shutdown() const;
  void Close() { socket_.Reset(); }

 private:
  Connection(os::UniqueFd socket, Duration timeout)
      : socket_(std::move(socket)), timeout_(timeout) {}
  std::string_view received() const { return {buffer_.get() + begin_, end_ - begin_}; }
  void Consume(size_t bytes) { begin_ += bytes; }
  // Waits until at least one more byte has come. Makes room for `bytes` bytes in all.
  absl::Status Receive(size_t bytes);
  // Returns how many bytes have come, at least one.
  absl::StatusOr<size_t> ReceiveFromSocket(char* to, size_t most);
  absl::Status Authenticate(const std::string& token, const std::string& password);
  absl::Status Await(int16_t events) const;
  template <typename Message>
  absl::StatusOr<Message> ReadMessage(absl::StatusOr<bool> (*take)(std::string_view*, Message*));

  os::UniqueFd socket_;
  Duration timeout_;
  std::function<void()> while_waiting_;
  std::unique_ptr<char[]> buffer_;
  size_t capacity_ = 0;
  size_t begin_ = 0, end_ = 0;  // what was received and not consumed
  bool authenticated_ = false;
  std::unique_ptr<SaslStream> sasl_;  // or null
  std::string opened_;                // by sasl_, and not in the buffer yet
};

}  // namespace jfs::transfer

#endif  // NET_HDFS_TRANSFER_CONNECTION_H_
