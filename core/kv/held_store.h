#ifndef CORE_KV_HELD_STORE_H_
#define CORE_KV_HELD_STORE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"

#include "core/kv/overlay.h"
#include "core/kv/state_store.h"
#include "core/kv/write_batch.h"

namespace jfs::kv {

// Keeps changes in memory until they may go to the store below. Reads show them at once. So what is
// on the disk is never ahead of what everybody else knows, and an owner that loses its place drops
// the rest.
class HeldStore : public StateStore {
 public:
  // `below` must outlive this object. Meanwhile only this object may change it.
  explicit HeldStore(StateStore* below) : below_(below), present_(below, &all_) {}

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override {
    return present_.Get(key, value, found);
  }
  std::unique_ptr<Iterator> Scan(std::string_view lower, std::string_view upper) const override {
    return present_.Scan(lower, upper);
  }
  // Holds the batch back. It never fails.
  absl::Status Write(const WriteBatch& batch) override;

  // Gives a number to all batches that have none yet. REQUIRES: numbers rise.
  void Number(uint64_t number);
  // Writes the batches up to this number to the store below, all as one. After an error the
  // store must not be used any more.
  absl::Status Release(uint64_t number);

  // Returns how many batches are held back, and their bytes.
  size_t batches() const { return held_.size(); }
  size_t bytes() const { return all_.bytes(); }

 private:
  struct Held {
    uint64_t number = 0;  // 0: none yet
    WriteBatch batch;
  };

  StateStore* const below_;
  std::deque<Held> held_;
  WriteBatch all_;  // the changes of all of them
  const Overlay present_;
};

}  // namespace jfs::kv

#endif  // CORE_KV_HELD_STORE_H_
