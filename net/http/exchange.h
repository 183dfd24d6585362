#ifndef NET_HTTP_EXCHANGE_H_
#define NET_HTTP_EXCHANGE_H_

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/time.h"
#include "net/http/message.h"

namespace jfs::net {

// Connects the thread of the HTTP server with a worker, which may block while it answers one
// request. Bodies of any size pass through it in both directions. It holds little more than
// kBufferBytes of each: the faster side waits for the slower one.
class HttpExchange {
 public:
  static constexpr size_t kBufferBytes = 256 << 10;

  // The worker's thread calls `wake` when the server can go on.
  explicit HttpExchange(std::function<void()> wake) : wake_(std::move(wake)) {}

  // ---- For the worker ----

  // Waits until ReadBody has something to return. Returns false if `timeout` ends first.
  bool AwaitBody(Duration timeout);
  // Returns the next bytes of the request's body. They are valid until the next call, and empty at
  // the end. Returns nothing if the client has left before the end.
  std::optional<std::string_view> ReadBody();

  // Gives the whole answer. What is left of the request's body is dropped.
  void Answer(HttpResponse response);
  // Gives an answer whose body comes through Send. Without EndAnswer the connection breaks, so the
  // client knows that a part is missing.
  void BeginAnswer(HttpResponse head, std::optional<uint64_t> length);
  // Gives an answer that never ends properly. Even a client that ignores the status then fails,
  // instead of taking the body for what it has asked for.
  void AnswerAndBreak(HttpResponse response);
  // Returns false if the client has left.
  bool Send(std::string_view bytes);
  void EndAnswer();

  // ---- For the server. None of these waits. ----

  struct Head {
    HttpResponse response;
    bool streams = false;  // the body comes through Take
    std::optional<uint64_t> length;
  };

  // Returns whether the worker has done something since the last call.
  bool TakeNews();
  bool wants_body() const;
  bool answered() const;
  bool answered_whole() const;  // with Answer, or with any error
  bool refused() const;         // with an error
  // Takes all of `bytes`, or returns false because there is no room now.
  bool Offer(std::string_view bytes);
  void EndBody();
  // REQUIRES: answered(), and this is the first call.
  Head TakeHead();
  enum class Flow : uint8_t { kGoesOn, kEnded, kBroken };
  // Copies up to *size bytes of the answer's body, and sets *size. That is 0 unless it goes on.
  Flow Take(char* to, size_t* size);
  // The connection is closed.
  void Abandon();
  // The worker has returned.
  void Finish();

 private:
  // REQUIRES: mutex_ is held.
  void Announce();
  void AskForBody();
  bool CanRead() const { return !received_.empty() || body_ended_ || abandoned_; }

  const std::function<void()> wake_;
  std::string reading_;  // belongs to the worker

  mutable std::mutex mutex_;  // guards all below
  std::condition_variable changed_;
  bool news_ = false, abandoned_ = false, finished_ = false;
  bool wants_body_ = false, body_ended_ = false;
  std::string received_;
  std::optional<Head> head_;
  std::string unsent_;
  size_t taken_ = 0;  // of unsent_
  bool answer_ended_ = false;
};

}  // namespace jfs::net

#endif  // NET_HTTP_EXCHANGE_H_
