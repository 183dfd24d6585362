#ifndef CORE_OTS_RETRYING_CALL_H_
#define CORE_OTS_RETRYING_CALL_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "core/base/time.h"
#include "core/ots/exchange.h"

// One call to Tablestore: its attempts, the pauses between them, and its outcome. Pure: a driver
// makes the attempts, and provides time and random numbers. storage/tablestore and the simulator
// use the same code.
namespace jfs::ots {

struct CallOptions {
  // True if doing the operation twice has the same effect as doing it once. Then an attempt with an
  // unknown result may be repeated. Reads are always repeated. For PutRow, DeleteRow and UpdateRow
  // without increment it may be true. But the caller must accept that an attempt can arrive late,
  // and overwrite something newer.
  bool repeatable = false;
  // Time for the whole call, including pauses.
  Duration deadline = 30 * kSecond;
  // Time for one attempt.
  Duration attempt_timeout = 10 * kSecond;
  // Pauses double from the first to the longest. Each is shortened by a random part of up to
  // one half.
  Duration first_pause = 20 * kMillisecond;
  Duration longest_pause = 2 * kSecond;
};

// How an attempt ended.
struct AttemptAnswered {
  Answer answer;
};
// No answer came. `sent`: something may have reached the service.
struct AttemptFailed {
  bool sent = false;
  std::string problem;  // for people
};
using AttemptEnd = std::variant<AttemptAnswered, AttemptFailed>;

struct Outcome {
  enum class Kind : uint8_t {
    kDone,     // `body` is the answer
    kRefused,  // it did not happen and will not: see `error`
    kUnknown,  // it may have happened, or may still happen: see `problem`
  };
  Kind kind = Kind::kUnknown;
  std::string body;
  // The error answer to the last attempt. Its code is empty if there was no such answer.
  ServiceError error;
  std::string problem;  // a sentence for people, empty if done
  uint32_t attempts = 0;
  // Attempts with an unknown result. Each may still take effect, even after a later one
  // was answered.
  uint32_t in_doubt = 0;
};

// Returns "done", "refused" or "unknown", with the number of attempts and the problem. Leaves out
// the body.
std::string FormatOutcome(const Outcome& outcome);

// Make an attempt now, and give it up at `until`.
struct MakeAttempt {
  Micros until;
};
// Call Resume at that time.
struct Pause {
  Micros until;
};
using NextStep = std::variant<MakeAttempt, Pause, Outcome>;

class RetryingCall {
 public:
  RetryingCall(Operation operation, const CallOptions& options)
      : operation_(operation), options_(options) {}

  // Starts the call with its first attempt.
  NextStep Start(Micros now);
  // Says how the attempt ended. `jitter` is a new random number; equal numbers give equal pauses.
  NextStep AttemptEnded(const AttemptEnd& end, Micros now, uint64_t jitter);
  // Continues after a pause.
  NextStep Resume(Micros now);
  // Ends the call early, at any time. `sent`: an attempt is under way, and may have reached
  // the service.
  Outcome Abandon(std::string problem, bool sent);

  uint32_t attempts() const { return attempts_; }

 private:
  NextStep Attempt(Micros now);
  NextStep Retry(Micros now, uint64_t jitter);
  Outcome Finish(Outcome::Kind kind) const;

  const Operation operation_;
  const CallOptions options_;
  Micros deadline_ = kNever;
  uint32_t attempts_ = 0;
  uint32_t in_doubt_ = 0;
  ServiceError last_error_;
  std::string last_problem_;
};

// Returns the pause after the attempt with this number (from 1).
Duration PauseAfter(uint32_t attempt, const CallOptions& options, uint64_t jitter);

}  // namespace jfs::ots

#endif  // CORE_OTS_RETRYING_CALL_H_
