#include "net/hdfs/rpc/ipc_threads.h"

#include <pthread.h>

#include <algorithm>
#include <condition_variable>
#include <functional>
#include <iterator>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/overload.h"
#include "core/base/status_macros.h"

namespace jfs::rpc {

struct IpcThreads::Call {
  IpcHandle handle;  // of the worker's server
  uint32_t listener;
  IpcCall call;
  std::string user, address;
  std::shared_ptr<const AuthContext> auth;
  ClosedFlag closed;

  size_t bytes() const {
    return sizeof(Call) + call.request.size() + call.method.size() + call.protocol.size() +
           user.size();
  }
};

struct IpcThreads::Answer {
  IpcHandle handle;  // of the worker's server
  std::optional<int64_t> state_id = {};
  std::variant<std::monostate, std::string, IpcError> outcome = {};  // nothing: abandoned
};

// One thread. The owner's thread calls the public functions.
class IpcThreads::Worker : private CallHandler {
 public:
  // The thread calls `on_calls` when TakeCalls has something new.
  Worker(std::unique_ptr<net::EventLoop> loop, const IpcServer::Options& options,
         std::function<void(Worker*)> on_calls)
      : loop_(std::move(loop)),
        server_(loop_.get(), this, options),
        on_calls_(std::move(on_calls)) {
    loop_->AtIterationEnd([this] { PassCallsOn(); });
  }
  ~Worker() override {
    {
      const std::lock_guard<std::mutex> lock(mutex_);
      stopping_ = true;
    }
    room_.notify_one();
    SendAnswers();
    // As a task, so that the answers before it get their turn.
    loop_->Post([this] { loop_->Stop(); });
    thread_.join();
  }

  void Start() {
    thread_ = std::thread([this] {
      pthread_setname_np(pthread_self(), "clients");
      loop_->Run();
    });
  }

  // Includes those that are on their way to the thread.
  uint64_t CountConnections() const {
    const IpcStats known = stats();
    return known.connections + adopted_ - known.accepted - known.refused;
  }

  void Adopt(IpcServer::Accepted accepted) {
    ++adopted_;
    loop_->Post([this, accepted = std::make_shared<IpcServer::Accepted>(std::move(accepted))] {
      server_.Adopt(std::move(*accepted));
    });
  }

  std::vector<Call> TakeCalls() {
    const std::lock_guard<std::mutex> lock(mutex_);
    if (std::exchange(waiting_bytes_, 0) >= kMostWaitingBytes) room_.notify_one();
    return std::exchange(waiting_, {});
  }

  // The answer is valid until the next call. It leaves with SendAnswers.
  Answer& AddAnswer(IpcHandle handle) { return answers_.emplace_back(Answer{handle}); }

  void SendAnswers() {
    if (answers_.empty()) return;
    loop_->Post([this, answers = std::exchange(answers_, {})] {
      for (const Answer& answer : answers) Send(answer);
    });
  }

  IpcStats stats() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return stats_;
  }

 private:
  void OnCall(const IncomingCall& in) override {
    arrived_.push_back(
        {in.handle, in.listener, std::move(in.call), in.user, in.address, in.auth, in.closed});
    arrived_bytes_ += arrived_.back().bytes();
    if (arrived_bytes_ >= kMostWaitingBytes) PassCallsOn();
  }

  void PassCallsOn() {
    std::unique_lock<std::mutex> lock(mutex_);
    stats_ = server_.stats();
    if (arrived_.empty()) return;
    // The owner never waits for this thread, except to end it. So this cannot last for ever.
    room_.wait(lock, [this] { return waiting_bytes_ < kMostWaitingBytes || stopping_; });
    const bool first = waiting_.empty();
    if (!stopping_) std::move(arrived_.begin(), arrived_.end(), std::back_inserter(waiting_));
    waiting_bytes_ += std::exchange(arrived_bytes_, 0);
    lock.unlock();
    arrived_.clear();
    if (first) on_calls_(this);
  }

  void Send(const Answer& answer) {
    std::visit(
        Overload{
            [&](std::monostate) { server_.Abandon(answer.handle); },
            [&](const std::string& bytes) { server_.Reply(answer.handle, answer.state_id, bytes); },
            [&](const IpcError& error) {
              server_.ReplyError(answer.handle, answer.state_id, error);
            },
        },
        answer.outcome);
  }

  // Of the worker's thread.
  const std::unique_ptr<net::EventLoop> loop_;
  IpcServer server_;
  const std::function<void(Worker*)> on_calls_;
  std::vector<Call> arrived_;  // in this iteration
  size_t arrived_bytes_ = 0;

  // Of both threads.
  mutable std::mutex mutex_;
  std::condition_variable room_;
  std::vector<Call> waiting_;
  size_t waiting_bytes_ = 0;
  IpcStats stats_;
  bool stopping_ = false;

  // Of the owner's thread.
  std::vector<Answer> answers_;
  uint64_t adopted_ = 0;
  std::thread thread_;
};

IpcThreads::IpcThreads(net::EventLoop* loop, CallHandler* handler,
                       const IpcServer::Options& options)
    : loop_(loop), handler_(handler), listener_(loop, handler, options) {
  listener_.PassConnectionsTo([this](IpcServer::Accepted accepted) {
    const auto least_busy = std::ranges::min_element(workers_, {}, &Worker::CountConnections);
    (*least_busy)->Adopt(std::move(accepted));
  });
}

absl::StatusOr<std::unique_ptr<IpcThreads>> IpcThreads::Start(net::EventLoop* loop,
                                                              CallHandler* handler,
                                                              IpcServer::Options options,
                                                              size_t threads) {
  CHECK_GT(threads, 0u);
  std::vector<std::unique_ptr<net::EventLoop>> loops(threads);
  for (std::unique_ptr<net::EventLoop>& one : loops) {
    JFS_ASSIGN_OR_RETURN(one, net::EventLoop::Create());
  }
  std::unique_ptr<IpcThreads> self(new IpcThreads(loop, handler, options));
  for (size_t* total : {&options.max_connections, &options.max_total_output_bytes,
                        &options.max_total_input_bytes}) {
    *total = std::max<size_t>(*total / threads, 1);
  }
  const auto on_calls = [loop, owner = self.get(), alive = self->alive_](Worker* from) {
    loop->Post([owner, alive, from] {
      if (*alive) owner->Deliver(from);
    });
  };
  for (std::unique_ptr<net::EventLoop>& one : loops) {
    self->workers_.push_back(std::make_unique<Worker>(std::move(one), options, on_calls));
  }
  // Only now: the constructor of a server sets a variable of protobuf that the threads read.
  for (const auto& worker : self->workers_) worker->Start();
  return self;
}

IpcThreads::~IpcThreads() {
  *alive_ = false;
  loop_->CancelFlush(this);
  workers_.clear();
}

void IpcThreads::Deliver(Worker* from) {
  for (Call& call : from->TakeCalls()) {
    if (free_origins_.empty()) {
      free_origins_.push_back(static_cast<uint32_t>(origins_.size()));
      origins_.emplace_back();
    }
    const uint32_t index = free_origins_.back();
    free_origins_.pop_back();
    Origin& origin = origins_[index];
    origin.worker = from;
    origin.handle = call.handle;
    handler_->OnCall({.handle = uint64_t{origin.generation} << 32 | index,
                      .listener = call.listener,
                      .call = call.call,
                      .user = call.user,
                      .address = call.address,
                      .auth = std::move(call.auth),
                      .closed = std::move(call.closed)});
  }
}

IpcThreads::Answer& IpcThreads::AnswerTo(IpcHandle handle) {
  const auto index = static_cast<uint32_t>(handle);
  CHECK_LT(index, origins_.size());
  Origin& origin = origins_[index];
  CHECK(origin.worker != nullptr && origin.generation == handle >> 32)
      << "call " << handle << " is answered twice";
  ++origin.generation;
  free_origins_.push_back(index);
  if (!std::exchange(flush_scheduled_, true)) loop_->FlushThisIteration(this);
  return std::exchange(origin.worker, nullptr)->AddAnswer(origin.handle);
}

void IpcThreads::Reply(IpcHandle handle, std::optional<int64_t> state_id,
                       std::string_view response) {
  Answer& answer = AnswerTo(handle);
  answer.state_id = state_id;
  answer.outcome.emplace<std::string>(response);
}

void IpcThreads::ReplyError(IpcHandle handle, std::optional<int64_t> state_id,
                            const IpcError& error) {
  Answer& answer = AnswerTo(handle);
  answer.state_id = state_id;
  answer.outcome = error;
}

void IpcThreads::Abandon(IpcHandle handle) { AnswerTo(handle); }

void IpcThreads::OnFlush() {
  flush_scheduled_ = false;
  for (const auto& worker : workers_) worker->SendAnswers();
}

IpcStats IpcThreads::stats() const {
  IpcStats sum;
  for (const auto& worker : workers_) sum += worker->stats();
  return sum;
}

}  // namespace jfs::rpc
