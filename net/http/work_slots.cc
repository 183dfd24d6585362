#include "net/http/work_slots.h"

#include <map>
#include <mutex>
#include <utility>

namespace jfs::net {

struct WorkSlots::State {
  size_t count = 0;
  std::function<void()> on_free;
  std::mutex mutex;
  size_t taken = 0;
  std::map<std::string, size_t> by_owner;  // has no zeros
};

WorkSlots::WorkSlots(size_t count, std::function<void()> on_free)
    : state_(std::make_shared<State>()) {
  state_->count = count;
  state_->on_free = std::move(on_free);
}

WorkSlots::Slot WorkSlots::TryTake(const std::string& owner) {
  const std::lock_guard lock(state_->mutex);
  if (state_->taken == state_->count) return nullptr;
  const auto held = state_->by_owner.try_emplace(owner).first;
  if (held->second >= 7 * (state_->count - state_->taken)) return nullptr;
  ++held->second;
  ++state_->taken;
  return Slot(state_.get(), [state = state_, held](const void*) {
    {
      const std::lock_guard lock(state->mutex);
      --state->taken;
      if (--held->second == 0) state->by_owner.erase(held);
    }
    state->on_free();
  });
}

}  // namespace jfs::net
