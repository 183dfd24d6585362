#ifndef NET_CONNECTION_H_
#define NET_CONNECTION_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "core/base/bytes.h"
#include "core/base/time.h"
#include "net/event_loop.h"
#include "net/socket.h"
#include "os/unique_fd.h"

namespace jfs::net {

// One non-blocking stream on an event loop. Queued bytes leave with one writev at the end of the
// turn. Received bytes go to the owner as they come. Lives on the loop's thread.
//
// Memory: none while idle. The connection does not limit its output. The owner has to look at
// output_bytes(), and pause reading or close. Reading uses the loop's buffer, so an owner that
// needs the bytes later must copy them.
class Connection : public Pollable, public Flushable {
 public:
  class Owner {
   public:
    virtual ~Owner() = default;
    // An outgoing connection is established.
    virtual void OnConnected(Connection&) {}
    // `bytes` is valid during the call only.
    virtual void OnBytes(Connection& connection, std::string_view bytes) = 0;
    // Called when all queued output has left after the socket had been full.
    virtual void OnDrained(Connection&) {}
    // Called once when the other side closed or the stream failed, but not after Close(). OK means
    // an orderly end. The owner then drops the connection. EventLoop::Dispose keeps it alive until
    // the iteration ends.
    virtual void OnClosed(Connection& connection, const absl::Status& why) = 0;
  };

  // Takes an accepted socket (`connecting` is false) or one from StartConnect (true). `owner` must
  // outlive the connection, or call Close() first.
  Connection(EventLoop* loop, os::UniqueFd fd, bool connecting, std::string peer, Owner* owner);
  ~Connection() override;
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Registers with the loop. Call it once.
  absl::Status Start();

  // Queues bytes. Does nothing on a closed connection.
  void Send(std::string_view bytes);
  void Send(SharedBytes bytes);

  // Stops or resumes OnBytes. While reading is paused, the kernel's buffers fill, and TCP slows the
  // sender down.
  void PauseReading();
  void ResumeReading();
  bool reading_paused() const { return paused_; }

  // Closes at once and drops queued bytes. The owner is not called.
  void Close();
  // Sends what is queued, then closes gracefully and calls OnClosed(OK). OnBytes is not called
  // again.
  void CloseAfterFlush();

  bool open() const { return fd_.valid(); }
  bool connecting() const { return connecting_; }
  // Returns the error number with which connecting has failed, or 0.
  int connect_error() const { return connect_error_; }
  size_t output_bytes() const { return output_bytes_; }
  // Returns when bytes last arrived, or when the connection started. last_sent() returns when the
  // socket last took bytes or there were none to send. If output is waiting, it has been stuck
  // since then.
  Micros last_received() const { return last_received_; }
  Micros last_sent() const { return last_sent_; }
  // The address of the other side, for messages.
  const std::string& peer() const { return peer_; }

  void OnReady(uint32_t events) override;
  void OnFlush() override;

 private:
  // Small writes are collected in `own`. Large ones keep their shared buffer, so they are not
  // copied.
  struct Chunk {
    std::string own;
    SharedBytes shared;
    std::string_view view() const { return shared.empty() ? std::string_view(own) : shared.view(); }
  };

  // Closes the connection, except for its socket, which it returns.
  os::UniqueFd Detach();
  void UpdateInterest();
  // Counts `bytes` more in output_.
  void Queued(size_t bytes);
  void ScheduleFlush();
  void Read();
  void Write();
  void Fail(const absl::Status& why);

  EventLoop* const loop_;
  os::UniqueFd fd_;
  bool connecting_;
  const std::string peer_;
  Owner* const owner_;
  std::deque<Chunk> output_;
  size_t output_at_ = 0;  // bytes of output_.front() already sent
  size_t output_bytes_ = 0;
  bool flush_scheduled_ = false;
  bool blocked_ = false;  // the socket is full: wait for EPOLLOUT
  bool paused_ = false;
  bool close_after_flush_ = false;
  bool started_ = false;
  uint32_t interest_ = 0;
  int connect_error_ = 0;
  Micros last_received_, last_sent_;
};

}  // namespace jfs::net

#endif  // NET_CONNECTION_H_
