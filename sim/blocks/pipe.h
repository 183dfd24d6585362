#ifndef SIM_BLOCKS_PIPE_H_
#define SIM_BLOCKS_PIPE_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/blocks/pipeline.h"
#include "sim/world/probes.h"
#include "sim/world/world.h"

namespace jfs::sim {

// One end of a connection in a write pipeline. Messages arrive in order, or the connection breaks.
// The data of a packet can change on the way. The destructor closes the connection, which the other
// end may not notice if the process was killed.
class Pipe final : public blocks::Downstream {
 public:
  struct Answer {
    absl::Status status;
    std::string bad_target = {};  // empty: the server that answers
  };
  struct OwnedPacket {
    blocks::Packet header;  // without its views
    std::string data, sums;
  };
  using Message = std::variant<Answer, OwnedPacket, blocks::Ack, blocks::Verdict>;

  // Returns both ends. `on_fault` is called when a fault strikes the connection. Each wait of the
  // first end has the `timeout`.
  static std::pair<std::unique_ptr<Pipe>, std::unique_ptr<Pipe>> Open(
      World* world, Probes* probes, DecisionKey who, Duration timeout,
      std::function<void()> on_fault);
  ~Pipe() override;

  absl::Status Post(Message message);
  // Waits until a message is there. Unavailable if the connection has ended, Cancelled after
  // Interrupt, DeadlineExceeded.
  // Also returns OK as soon as `other`, if not null, has news.
  absl::Status Await(Duration timeout, Pipe* other = nullptr);
  // As blocks::Upstream::AwaitClose.
  bool AwaitClose(Duration timeout);
  // Returns the next message if it is there, or null.
  Message* Peek();
  template <typename Expected>
  absl::StatusOr<Expected> Receive(Duration timeout) {
    if (absl::Status came = Await(timeout); !came.ok()) return came;
    Message message = Pop();
    if (auto* const expected = std::get_if<Expected>(&message)) return std::move(*expected);
    return absl::InvalidArgumentError("a message of another kind has come");
  }
  // Returns a function that interrupts this end, as long as it exists.
  std::function<void()> Interrupter() const;
  bool interrupted() const;

  // Waits for the answer to the operation. It names no target if none has come.
  Answer AwaitAnswer();
  absl::Status Send(const blocks::Packet& packet) override;
  absl::StatusOr<blocks::Ack> AwaitAck() override { return Receive<blocks::Ack>(timeout_); }
  bool HasNews() override;
  absl::Status SendVerdict(blocks::Verdict verdict) override { return Post(verdict); }
  const std::string& address() const override { return address_; }
  void set_address(std::string address) { address_ = std::move(address); }

 private:
  struct Inbox;
  struct Link;

  Pipe(std::shared_ptr<Link> link, int side, Duration timeout)
      : link_(std::move(link)), side_(side), timeout_(timeout) {}
  Inbox& inbox() const;
  Message Pop();
  // Changes the inbox of the other end after all that was sent before.
  void Deliver(absl::AnyInvocable<void(Inbox&) &&> change);

  const std::shared_ptr<Link> link_;
  const int side_;
  const Duration timeout_;
  std::string address_;
};

}  // namespace jfs::sim

#endif  // SIM_BLOCKS_PIPE_H_
