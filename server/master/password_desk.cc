#include "server/master/password_desk.h"

#include <chrono>
#include <future>
#include <utility>

namespace jfs::master {

absl::StatusOr<std::string> PasswordDesk::FindPassword(const std::string& identifier) {
  using Password = absl::StatusOr<std::string>;
  constexpr std::chrono::seconds kPatience(5);
  const auto answer = std::make_shared<std::promise<Password>>();
  std::future<Password> password = answer->get_future();
  {
    const std::lock_guard lock(mutex_);
    if (service_ == nullptr) return absl::FailedPreconditionError("This master ends.");
    loop_->Post([self = shared_from_this(), identifier, answer] {
      if (self->service_ == nullptr) return;
      self->service_->FindPassword(
          identifier, [answer](Password found) { answer->set_value(std::move(found)); });
    });
  }
  if (password.wait_for(kPatience) == std::future_status::ready) return password.get();
  return absl::FailedPreconditionError("This master cannot check the token in time.");
}

void PasswordDesk::Close() {
  const std::lock_guard lock(mutex_);
  service_ = nullptr;
}

}  // namespace jfs::master
