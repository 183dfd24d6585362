#include "storage/cloud/credential_cache.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "absl/time/clock.h"

#include "core/base/concat.h"
#include "net/event_loop.h"
#include "os/thread.h"

namespace jfs::storage {
namespace {

constexpr Duration kShortestRefresh = kSecond;
constexpr Duration kLongestBackoff = 10 * kSecond;
constexpr Duration kFileRefresh = 60 * kSecond;
// Also bounds the effect of a wall clock that is wrong.
constexpr Duration kLongestRefresh = 900 * kSecond;
// Outside of a cloud, nothing answers at the address of the instance metadata.
constexpr Duration kLocalTimeout = 2 * kSecond;
constexpr Duration kStsTimeout = 15 * kSecond;

std::string ProcessVariable(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? "" : value;
}

}  // namespace

CredentialCache::CredentialCache(CredentialOptions options, Cloud cloud, std::string region,
                                 const Route& route)
    : options_(std::move(options)),
      local_(Route()),
      remote_(route),
      chain_({.cloud = cloud,
              .profile = options_.profile,
              .region = std::move(region),
              .variable = options_.variable ? options_.variable : &ProcessVariable,
              .exchange = std::bind_front(&CredentialCache::Exchange, this)}),
      current_(absl::UnavailableError("the credentials are still being fetched")) {}

CredentialCache::~CredentialCache() {
  {
    const std::lock_guard lock(mutex_);
    stop_ = true;
  }
  changed_.notify_all();
  if (thread_.has_value()) thread_->join();
}

absl::StatusOr<s3::Credentials> CredentialCache::Get(Duration timeout) {
  if (options_.is_fixed()) return options_.fixed;
  std::unique_lock lock(mutex_);
  if (!thread_.has_value()) thread_ = os::TryStartThread([this] { Run(); });
  if (!thread_.has_value())
    return absl::UnavailableError("no thread can be started to fetch the credentials");
  changed_.wait_for(lock, std::chrono::microseconds(timeout), [&] { return fetched_; });
  return current_;
}

bool CredentialCache::Rejected() {
  if (options_.is_fixed()) return false;
  const std::lock_guard lock(mutex_);
  rejected_ = true;
  changed_.notify_all();
  return true;
}

std::string CredentialCache::source() const {
  const std::lock_guard lock(mutex_);
  return options_.is_fixed() ? "the configuration" : source_;
}

void CredentialCache::Run() {
  while (!stop_) {
    const Duration pause = Take(chain_.Fetch());
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, std::chrono::microseconds(kShortestRefresh),
                      [&] { return stop_.load(); });
    changed_.wait_for(lock, std::chrono::microseconds(pause - kShortestRefresh),
                      [&] { return stop_ || rejected_; });
  }
}

Duration CredentialCache::Take(const absl::StatusOr<Grant>& grant) {
  bool had = false;
  {
    const std::lock_guard lock(mutex_);
    had = current_.ok();
    if (grant.ok()) {
      current_ = grant->credentials;
    } else if (!had) {
      current_ = grant.status();
    }
    source_ = chain_.source();
    fetched_ = true;
    rejected_ = false;
  }
  changed_.notify_all();
  if (!grant.ok()) {
    // Without any credentials, the callers of Get report the error.
    if (had && backoff_ == 0 && options_.log && !stop_) {
      options_.log(true, Concat(MessageOf(grant.status()), "; the old credentials stay in use"));
    }
    return backoff_ = std::clamp(2 * backoff_, kShortestRefresh, kLongestBackoff);
  }
  if ((std::exchange(backoff_, 0) != 0 || !had) && options_.log) {
    options_.log(false, Concat("using credentials from ", chain_.source()));
  }
  if (!grant->expiration.has_value()) return kFileRefresh;
  const int64_t left = absl::ToInt64Microseconds(*grant->expiration - absl::Now());
  if (left <= 0) return kLongestBackoff;
  return std::clamp(static_cast<Duration>(left / 2), kShortestRefresh, kLongestRefresh);
}

absl::StatusOr<HttpAnswer> CredentialCache::Exchange(const OutgoingRequest& request, bool local) {
  const Micros until = net::EventLoop::Now() + (local ? kLocalTimeout : kStsTimeout);
  return (local ? local_ : remote_).Exchange(request, {.until = until, .cancelled = [this] {
                                                         return stop_.load();
                                                       }});
}

}  // namespace jfs::storage
