#ifndef CORE_BASE_BUGGIFY_H_
#define CORE_BASE_BUGGIFY_H_

#include <cstdint>
#include <optional>

#include "core/base/random.h"

namespace jfs {

// A buggify point is something that a protocol allows, and that our code would never do. Another
// version may do it one day, so the other side must cope with it. Unlike a planted bug, it must do
// no harm.
enum class BuggifyPoint : uint8_t {
  kLowStart,      // a new leader begins to send entries that a follower may have already
  kShortAppend,   // an append has fewer entries than it could, or none
  kOldAppend,     // a leader sends some entries of its log out of turn
  kEarlyRoll,     // the log goes on to the next segment although there is room
  kShortRun,      // a run of the mirror's journal has only one row of the outbox
  kReadBack,      // the uploader forgets a run, and reads it back from the journal
  kApplyTwice,    // it sends rows to the data table that have arrived already
  kNeedlessSync,  // a data server syncs a packet although the writer has not asked for it
};

// The buggify points of one simulated run. `--config=release` (JFS_RELEASE) compiles all of them
// out.
class Buggify {
 public:
  // Seed 0 has no buggify points. Any other has about half of them.
  constexpr Buggify() = default;
  constexpr explicit Buggify(uint64_t seed) : seed_(seed) {}

  // Returns random numbers for the buggify point if it strikes. `occasion` must differ from one
  // attempt at something to the next, or the buggify point could strike for ever.
  std::optional<Random> Draw(BuggifyPoint point, uint64_t occasion) const {
    if constexpr (!kCompiledIn) return std::nullopt;
    if (seed_ == 0) return std::nullopt;
    const uint64_t own = Mix64(Mix64(seed_) + static_cast<uint64_t>(point));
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

#endif  // CORE_BASE_BUGGIFY_H_
