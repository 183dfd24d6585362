#include "net/http/exchange.h"

#include <chrono>

#include "core/base/check.h"

namespace jfs::net {

void HttpExchange::Announce() {
  news_ = true;
  wake_();
}

void HttpExchange::AskForBody() {
  if (!std::exchange(wants_body_, true)) Announce();
}

bool HttpExchange::AwaitBody(Duration timeout) {
  std::unique_lock<std::mutex> lock(mutex_);
  AskForBody();
  return changed_.wait_for(lock, std::chrono::microseconds(timeout), [this] { return CanRead(); });
}

std::optional<std::string_view> HttpExchange::ReadBody() {
  std::unique_lock<std::mutex> lock(mutex_);
  AskForBody();
  changed_.wait(lock, [this] { return CanRead(); });
  if (received_.empty() && !body_ended_) return std::nullopt;
  reading_.clear();
  reading_.swap(received_);
  if (reading_.size() >= kBufferBytes) Announce();
  return reading_;
}

void HttpExchange::Answer(HttpResponse response) {
  const std::lock_guard<std::mutex> lock(mutex_);
  CHECK(!head_.has_value());
  head_ = Head{.response = std::move(response)};
  Announce();
}

void HttpExchange::BeginAnswer(HttpResponse head, std::optional<uint64_t> length) {
  const std::lock_guard<std::mutex> lock(mutex_);
  CHECK(!head_.has_value());
  head_ = Head{.response = std::move(head), .streams = true, .length = length};
  Announce();
}

void HttpExchange::AnswerAndBreak(HttpResponse response) {
  // The head keeps its copy, for a refusal in the middle of an upload.
  const std::string body = response.body;
  BeginAnswer(std::move(response), std::nullopt);
  Send(body);
}

bool HttpExchange::Send(std::string_view bytes) {
  std::unique_lock<std::mutex> lock(mutex_);
  while (!bytes.empty()) {
    changed_.wait(lock, [this] { return unsent_.size() < kBufferBytes || abandoned_; });
    if (abandoned_) break;
    const std::string_view part = bytes.substr(0, kBufferBytes - unsent_.size());
    if (unsent_.empty()) Announce();
    unsent_.append(part);
    bytes.remove_prefix(part.size());
  }
  return !abandoned_;
}

void HttpExchange::EndAnswer() {
  const std::lock_guard<std::mutex> lock(mutex_);
  answer_ended_ = true;
  Announce();
}

bool HttpExchange::TakeNews() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return std::exchange(news_, false);
}

bool HttpExchange::wants_body() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return wants_body_;
}

bool HttpExchange::answered() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return head_.has_value();
}

bool HttpExchange::refused() const {
  const std::lock_guard lock(mutex_);
  return head_.has_value() && head_->response.status >= 400;
}

bool HttpExchange::answered_whole() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return head_.has_value() && (!head_->streams || head_->response.status >= 400);
}

bool HttpExchange::Offer(std::string_view bytes) {
  const std::lock_guard<std::mutex> lock(mutex_);
  if (head_.has_value()) return true;
  if (received_.size() >= kBufferBytes) return false;
  received_.append(bytes);
  changed_.notify_one();
  return true;
}

void HttpExchange::EndBody() {
  const std::lock_guard<std::mutex> lock(mutex_);
  body_ended_ = true;
  changed_.notify_one();
}

HttpExchange::Head HttpExchange::TakeHead() {
  const std::lock_guard<std::mutex> lock(mutex_);
  CHECK(head_.has_value());
  return std::exchange(*head_, {.streams = head_->streams});
}

HttpExchange::Flow HttpExchange::Take(char* to, size_t* size) {
  const std::lock_guard<std::mutex> lock(mutex_);
  *size = unsent_.copy(to, *size, taken_);
  taken_ += *size;
  if (taken_ == unsent_.size()) {
    unsent_.clear();
    taken_ = 0;
    changed_.notify_one();
  }
  if (*size > 0) return Flow::kGoesOn;
  if (answer_ended_) return Flow::kEnded;
  return finished_ ? Flow::kBroken : Flow::kGoesOn;
}

void HttpExchange::Abandon() {
  const std::lock_guard<std::mutex> lock(mutex_);
  abandoned_ = true;
  changed_.notify_one();
}

void HttpExchange::Finish() {
  const std::lock_guard<std::mutex> lock(mutex_);
  CHECK(head_.has_value()) << "a worker has returned without an answer";
  finished_ = true;
  Announce();
}

}  // namespace jfs::net
