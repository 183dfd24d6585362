#include "core/kv/held_store.h"

#include "core/base/check.h"
#include "core/base/status_macros.h"

namespace jfs::kv {

absl::Status HeldStore::Write(const WriteBatch& batch) {
  held_.emplace_back().batch.Append(batch);
  all_.Append(batch);
  return absl::OkStatus();
}

void HeldStore::Number(uint64_t number) {
  for (auto held = held_.rbegin(); held != held_.rend() && held->number == 0; ++held) {
    held->number = number;
  }
  const bool rises = held_.size() < 2 || held_[held_.size() - 2].number <= held_.back().number;
  CHECK(rises) << "number " << number << " is below an earlier one";
}

absl::Status HeldStore::Release(uint64_t number) {
  const size_t before = held_.size();
  WriteBatch released;
  while (!held_.empty() && held_.front().number != 0 && held_.front().number <= number) {
    released.Append(held_.front().batch);
    held_.pop_front();
  }
  if (held_.size() == before) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(below_->Write(released));
  all_.Clear();
  for (const Held& held : held_) all_.Append(held.batch);
  return absl::OkStatus();
}

}  // namespace jfs::kv
