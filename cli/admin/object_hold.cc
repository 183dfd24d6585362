#include "cli/admin/object_hold.h"

#include <string>
#include <utility>

#include "core/base/codec.h"
#include "core/base/concat.h"
#include "net/jindo/proto/jindo.pb.h"

namespace jfs::cli {

uint64_t DrawHoldId() {
  const std::string random = rpc::RandomClientId();
  return Decoder(random).U64();
}

Result<void> HoldObjects(client::CallChannel* masters, uint64_t id, uint64_t since,
                         std::chrono::milliseconds duration) {
  ::jfs::jindo::HoldObjectsRequestProto request;
  request.set_id(id);
  request.set_since(since);
  request.set_millis(duration.count());
  const Result<std::string> answer = masters->CallJindo("holdObjects", request);
  if (answer.ok()) return {};
  if (!answer.failure().exception_class.ends_with(".RpcNoSuchMethodException")) {
    return answer.failure();
  }
  return Failure{.exception_class = answer.failure().exception_class,
                 .message = "the masters are too old to hold objects. Upgrade them"};
}

RenewedHold::RenewedHold(client::CallChannel* masters, std::chrono::milliseconds duration)
    : masters_(masters), duration_(duration) {
  Renew();
  if (expires_ != Clock::time_point::min()) renewer_ = std::thread([this] { KeepRenewing(); });
}

RenewedHold::~RenewedHold() {
  if (!renewer_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stop_ = true;
  }
  stop_requested_.notify_all();
  renewer_.join();
  // If this fails, the hold expires.
  (void)HoldObjects(masters_, id_, 0, {});
}

Result<void> RenewedHold::Check() const {
  const std::lock_guard lock(mutex_);
  if (Clock::now() < expires_) return {};
  return Failure{
      .exception_class = last_failure_.exception_class,
      .message = Concat("cannot keep the contents from being deleted: ", last_failure_.message)};
}

void RenewedHold::Renew() {
  const Clock::time_point asked = Clock::now();
  Result<void> result = HoldObjects(masters_, id_, /*since=*/0, duration_);
  const std::lock_guard lock(mutex_);
  if (!result.ok()) {
    last_failure_ = result.failure();
  } else {
    expires_ = asked + duration_;
  }
}

void RenewedHold::KeepRenewing() {
  constexpr int kRenewalsPerDuration = 5;
  std::unique_lock lock(mutex_);
  while (
      !stop_requested_.wait_for(lock, duration_ / kRenewalsPerDuration, [this] { return stop_; })) {
    lock.unlock();
    Renew();
    lock.lock();
  }
}

}  // namespace jfs::cli
