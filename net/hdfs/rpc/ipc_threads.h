#ifndef NET_HDFS_RPC_IPC_THREADS_H_
#define NET_HDFS_RPC_IPC_THREADS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "net/event_loop.h"
#include "net/hdfs/rpc/ipc_server.h"

namespace jfs::rpc {

// Serves the connections of clients in several threads, each with an IpcServer of its own. To read
// calls and to send answers is half of a leader's work.
//
// The object lives on the thread of `loop`, and so does the handler. It gets the calls of one
// connection in their order. Calls and answers pass between the threads once in an iteration.
//
// A new connection goes to the thread with the fewest. Each has an equal share of the limits that
// IpcServer::Options has for all connections together.
class IpcThreads : public IpcPorts, private net::Flushable {
 public:
  // A thread pauses while so many bytes of its calls wait for the handler.
  static constexpr size_t kMostWaitingBytes = 16 << 20;

  // `loop` and `handler` must outlive the result. REQUIRES: threads > 0.
  static absl::StatusOr<std::unique_ptr<IpcThreads>> Start(net::EventLoop* loop,
                                                           CallHandler* handler,
                                                           IpcServer::Options options,
                                                           size_t threads);
  // Sends the answers that the sockets take at once, and closes all connections.
  ~IpcThreads() override;

  // IpcPorts
  absl::Status Listen(const net::HostPort& where, uint32_t tag) override {
    return listener_.Listen(where, tag);
  }
  uint16_t port(uint32_t tag) const override { return listener_.port(tag); }
  void StopListening() override { listener_.StopListening(); }
  void Reply(IpcHandle handle, std::optional<int64_t> state_id, std::string_view response) override;
  void ReplyError(IpcHandle handle, std::optional<int64_t> state_id,
                  const IpcError& error) override;
  void Abandon(IpcHandle handle) override;
  // As of the end of each thread's last iteration.
  IpcStats stats() const override;

 private:
  class Worker;
  struct Call;
  struct Answer;
  // Where a call came from.
  struct Origin {
    Worker* worker = nullptr;  // null: the call is answered, and its handle is free
    IpcHandle handle = 0;
    uint32_t generation = 0;
  };

  IpcThreads(net::EventLoop* loop, CallHandler* handler, const IpcServer::Options& options);
  void Deliver(Worker* from);
  // Frees the handle, and returns the answer that will go to its worker.
  Answer& AnswerTo(IpcHandle handle);
  // Flushable
  void OnFlush() override;

  net::EventLoop* const loop_;
  CallHandler* const handler_;
  IpcServer listener_;  // only accepts
  std::vector<std::unique_ptr<Worker>> workers_;
  std::vector<Origin> origins_;
  std::vector<uint32_t> free_origins_;
  bool flush_scheduled_ = false;
  // Tasks that were posted to the loop run only while this is true.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace jfs::rpc

#endif  // NET_HDFS_RPC_IPC_THREADS_H_
