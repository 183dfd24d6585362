#ifndef CORE_MIRROR_TABLESTORE_READING_FOLLOWER_H_
#define CORE_MIRROR_TABLESTORE_READING_FOLLOWER_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/mirror/backoff.h"
#include "core/mirror/fence.h"
#include "core/mirror/fence_watch.h"
#include "core/mirror/io.h"
#include "core/mirror/journal.h"
#include "core/mirror/tablestore/rows/run_reader.h"

// Follows the journal that another master writes, and watches whether that master lives.
namespace jfs::mirror {

struct FollowLimits {
  // A writer that has not changed the fence for so long has lost its place. It must know that, too,
  // so this is no setting. The next leader must serve five seconds after a crash, and after a busy
  // time it needs two of them to open its state.
  Duration lease = 2 * kSecond;
  Duration look_interval = 200 * kMillisecond;  // between two looks at the fence
  uint32_t page_rows = 200;
  uint64_t run_bytes = kMaxRunBytes;  // of an unpacked run
  Duration retry_first = 100 * kMillisecond;
  Duration retry_longest = 5 * kSecond;
  Duration call_deadline = 10 * kSecond;
};

// How far a state goes.
struct FollowedTo {
  uint64_t last = 0;
  uint64_t chain = 0;
};

struct FollowOutput {
  std::vector<Call> calls;
  std::vector<JournalRun> runs;  // to be applied, in order
  Micros next_deadline = kNever;
};

class Follower {
 public:
  enum class Phase : uint8_t {
    kLooking,    // nothing is known yet
    kAbsent,     // there is no journal
    kFollowing,  // somebody writes it
    kVacant,     // nobody writes it any more, and the state has everything
    kTooOld,     // the state must be loaded anew, because the journal does not go on from there
    kUnfit,      // the journal is not that of this state, see problem()
    kNoLog,      // the journal is that of an ordinary mirror, or it is sealed
  };

  // Goes on after `from`. Nothing: begins with the oldest run that the journal keeps.
  Follower(const FollowLimits& limits, const std::optional<FollowedTo>& from);

  // Performs one step. Call it when calls have ended, or when the deadline has passed.
  [[nodiscard]] FollowOutput Step(Micros now, std::span<const CallEnded> ended);

  Phase phase() const { return phase_; }
  // Returns the fence as it was seen last.
  const std::optional<Fence>& fence() const { return fence_; }
  // Returns when that look began.
  Micros looked_at() const { return looked_at_; }
  // Returns what is wrong, or the error of the last call. Empty if all is well.
  const std::string& problem() const { return problem_; }

 private:
  enum class Purpose : uint8_t { kNone, kLook, kRead };

  void Ended(const CallEnded& ended);
  void Looked(const ots::Outcome& outcome);
  void Saw(const Fence& fence);
  void Read(const ots::Outcome& outcome);
  void Advance();
  void Send(Purpose purpose, ots::Request request);
  void Stop(Phase phase, std::string problem);
  void Failed(std::string problem);
  bool stopped() const {
    return phase_ == Phase::kTooOld || phase_ == Phase::kUnfit || phase_ == Phase::kNoLog;
  }
  bool behind() const { return fence_.has_value() && done_.last < fence_->last; }

  const FollowLimits limits_;
  const bool anew_;
  FollowedTo done_;
  Phase phase_ = Phase::kLooking;
  std::string problem_;
  std::optional<Fence> fence_;
  Micros looked_at_;
  bool lease_ended_ = false;  // that of fence_
  FenceWatch watch_;
  std::optional<RunReader> reader_;
  Backoff backoff_;

  // One call at a time.
  Purpose purpose_ = Purpose::kNone;
  uint64_t token_ = 0;
  Micros called_at_;
  Micros next_look_;

  Micros now_;
  FollowOutput out_;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_READING_FOLLOWER_H_
