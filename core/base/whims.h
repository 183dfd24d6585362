#ifndef CORE_BASE_WHIMS_H_
#define CORE_BASE_WHIMS_H_

#include <cstdint>
#include <optional>

#include "core/base/random.h"

namespace jfs {

// A whim is something that a protocol allows, and that our code would never do. Another version may
// do it one day, so the other side must cope with it. Unlike a planted bug, it must do no harm.
enum class Whim : uint8_t {
  kLowStart,      // a new leader begins to send entries that a follower may have already
  kShortAppend,   // an append has fewer entries than it could, or none
  kOldAppend,     // a leader sends some entries of its log out of turn
  kEarlyRoll,     // the log goes on to the next segment although there is room
  kShortRun,      // a run of the mirror's journal has only one row of the outbox
  kReadBack,      // the uploader forgets a run, and reads it back from the journal
  kFoldTwice,     // it sends rows to the data table that have arrived already
  kNeedlessSync,  // a data server syncs a packet although the writer has not asked for it
};

// The whims of one simulated run. `--config=release` (JFS_RELEASE) compiles all of them out.
class Whims {
 public:
  // Seed 0 has no whims. Any other has about half of them.
  constexpr Whims() = default;
  constexpr explicit Whims(uint64_t seed) : seed_(seed) {}

  // Returns random numbers for the whim if it strikes. `occasion` must differ from one attempt at
  // something to the next, or the whim could strike for ever.
  std::optional<Random> Draw(Whim whim, uint64_t occasion) const {
    if (!kCompiledIn || seed_ == 0) return std::nullopt;
    const uint64_t own = Mix64(Mix64(seed_) + static_cast<uint64_t>(whim));
    Random random(own ^ Mix64(occasion));
    if (own % 2 == 0 || !random.Chance(1, 3)) return std::nullopt;
    return random;
  }

 private:
#ifdef JFS_RELEASE
  static constexpr bool kCompiledIn = false;
#else
  static constexpr bool kCompiledIn = true;
#endif
  uint64_t seed_ = 0;
};

}  // namespace jfs

#endif  // CORE_BASE_WHIMS_H_
