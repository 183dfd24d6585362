#include "sim/world/threads.h"

#include <ucontext.h>

#include <algorithm>
#include <csetjmp>
#include <exception>

#include "core/base/check.h"

extern "C" {
// Null without AddressSanitizer.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
[[gnu::weak]] void __sanitizer_start_switch_fiber(void** saved, const void* bottom, size_t bytes);
[[gnu::weak]] void __sanitizer_finish_switch_fiber(void* saved, const void** bottom, size_t* bytes);
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

// With _FORTIFY_SOURCE, the name _longjmp means a variant that refuses to jump to another stack.
[[noreturn]] void JumpAcrossStacks(jmp_buf to, int value) noexcept asm("_longjmp");
}

namespace jfs::sim {
namespace {

constexpr size_t kStackBytes = 512 << 10;

struct Killed {};

thread_local Fiber* current_fiber = nullptr;
// A new stack would cost two system calls and several page faults.
thread_local std::vector<std::unique_ptr<char[]>> free_stacks;

void BeginSwitch(void** saved, const void* bottom, size_t bytes) {
  if (__sanitizer_start_switch_fiber != nullptr)
    __sanitizer_start_switch_fiber(saved, bottom, bytes);
}
void EndSwitch(void* saved, const void** bottom, size_t* bytes) {
  if (__sanitizer_finish_switch_fiber != nullptr) {
    __sanitizer_finish_switch_fiber(saved, bottom, bytes);
  }
}

// Unlike swapcontext, this makes no system call for the signal mask.
[[gnu::noinline]] void Switch(jmp_buf from, jmp_buf to) {
  if (_setjmp(from) == 0) JumpAcrossStacks(to, 1);
}

}  // namespace

class Fiber : public std::enable_shared_from_this<Fiber> {
 public:
  Fiber(Threads* owner, std::function<void()> body) : owner_(owner), body_(std::move(body)) {}

  World* world() const { return owner_->world_; }
  uint64_t waits() const { return waits_; }

  // Ends the wait with this number at that time, unless it has ended before.
  void WakeAt(Micros at, uint64_t wait) {
    world()->At(at, [weak = weak_from_this(), wait] {
      const std::shared_ptr<Fiber> self = weak.lock();
      if (self == nullptr || self->waits_ != wait) return;
      if (self->world()->now() < self->owner_->paused_until_) {
        return self->WakeAt(self->owner_->paused_until_, wait);
      }
      self->Resume();
      if (self->failure_) std::rethrow_exception(self->failure_);
    });
  }

  // Called by the fiber itself.
  void Suspend() {
    void* saved = nullptr;
    BeginSwitch(&saved, caller_stack_, caller_stack_bytes_);
    Switch(context_, caller_);
    EndSwitch(saved, &caller_stack_, &caller_stack_bytes_);
    if (killed_) throw Killed{};
  }

  void Kill() {
    killed_ = true;
    Resume();
    CHECK(ended_);
  }

 private:
  void Resume() {
    ++waits_;
    const bool begins = stack_ == nullptr;
    if (begins) TakeStack();
    Fiber* const outer = std::exchange(current_fiber, this);
    void* saved = nullptr;
    BeginSwitch(&saved, stack_.get(), kStackBytes);
    begins ? Enter() : Switch(caller_, context_);
    EndSwitch(saved, nullptr, nullptr);
    current_fiber = outer;
    if (!ended_) return;
    free_stacks.push_back(std::move(stack_));
    std::erase(owner_->fibers_, shared_from_this());
  }

  void TakeStack() {
    if (free_stacks.empty()) free_stacks.emplace_back(new char[kStackBytes]);
    stack_ = std::move(free_stacks.back());
    free_stacks.pop_back();
  }

  [[gnu::noinline]] void Enter() {
    ucontext_t first = {};
    CHECK(getcontext(&first) == 0);
    first.uc_stack = {.ss_sp = stack_.get(), .ss_flags = 0, .ss_size = kStackBytes};
    makecontext(&first, &Main, 0);
    if (_setjmp(caller_) == 0) setcontext(&first);
  }

  static void Main() {
    Fiber* const self = current_fiber;
    EndSwitch(nullptr, &self->caller_stack_, &self->caller_stack_bytes_);
    try {
      if (!self->killed_) self->body_();
    } catch (...) {
      if (!self->killed_) self->failure_ = std::current_exception();
    }
    self->body_ = nullptr;
    self->ended_ = true;
    BeginSwitch(nullptr, self->caller_stack_, self->caller_stack_bytes_);
    JumpAcrossStacks(self->caller_, 1);
  }

  Threads* const owner_;
  std::function<void()> body_;
  std::unique_ptr<char[]> stack_;
  jmp_buf context_ = {}, caller_ = {};
  const void* caller_stack_ = nullptr;
  size_t caller_stack_bytes_ = 0;
  uint64_t waits_ = 0;  // that have ended
  bool killed_ = false, ended_ = false;
  std::exception_ptr failure_;
};

void Threads::Spawn(std::function<void()> body) {
  fibers_.push_back(std::make_shared<Fiber>(this, std::move(body)));
  fibers_.back()->WakeAt(world_->now(), 0);
}

void Threads::Kill() {
  while (!fibers_.empty()) std::shared_ptr(fibers_.back())->Kill();
  paused_until_ = {};
}

bool Unwinding() { return std::uncaught_exceptions() > 0; }

void Sleep(Duration time) {
  if (!Unwinding()) Signal().Wait(current_fiber->world()->now() + time);
}

bool Signal::Wait(Micros deadline) {
  CHECK(current_fiber != nullptr) << "only threads can wait";
  Fiber* const self = current_fiber;
  if (Unwinding() || self->world()->now() >= deadline) return false;
  std::erase_if(waiting_, [](const auto& one) {
    return one.first.expired() || one.first.lock()->waits() != one.second;
  });
  waiting_.emplace_back(self->weak_from_this(), self->waits());
  if (deadline != kNever) self->WakeAt(deadline, self->waits());
  self->Suspend();
  return self->world()->now() < deadline;
}

void Signal::Notify() {
  for (const auto& [weak, wait] : std::exchange(waiting_, {})) {
    if (const auto fiber = weak.lock()) fiber->WakeAt(fiber->world()->now(), wait);
  }
}

}  // namespace jfs::sim
