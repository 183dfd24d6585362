#ifndef CORE_MIRROR_LEDGER_H_
#define CORE_MIRROR_LEDGER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "core/base/time.h"
#include "core/mirror/fence.h"
#include "core/mirror/io.h"
#include "core/mirror/journal.h"

namespace jfs::mirror {

// A compare-and-set of the fence. It takes effect only if the fence has the revision before.
struct FenceChange {
  enum class Kind : uint8_t {
    kCreate,    // there is no fence yet
    kTake,      // another writer or cluster gets the fence
    kSeal,      // by a recovery
    kContinue,  // by the writer that holds the fence
  };

  Kind kind = Kind::kContinue;
  Fence after;
  std::optional<JournalRow> part;  // written atomically with the fence
};

// Reads and changes the fence in one kind of store. An operation takes one call or a few, one at a
// time. To begin an operation abandons the previous one.
class Ledger {
 public:
  struct NextCall {
    StoreRequest request;
    ots::CallOptions options;
  };

  struct Result {
    enum class Kind : uint8_t {
      kDone,
      kRefused,  // an earlier attempt or another writer has changed the fence: read it
      kLocked,   // nothing is written, because a transaction has locked the fence
      kUnknown,  // the change may have taken effect, or may still do so: read the fence
      kFailed,   // nothing is read or written: try again
      kBroken,   // no retry helps
    };

    Kind kind = Kind::kDone;
    std::string problem;         // unless kDone; also why a read has found no fence
    std::optional<Fence> fence;  // that was read
    bool too_new = false;        // kBroken: a later version has written the fence
  };

  using Step = std::variant<NextCall, Result>;

  virtual ~Ledger() = default;

  // Completes a change with what this kind of store records, once, before it is written. `before`
  // is the fence that it replaces, or an empty one.
  virtual void Stamp(const Fence& /*before*/, WallMillis /*wall*/, FenceChange*) const {}

  virtual NextCall Read() = 0;
  // Ends with `fence`, but with the CopyEnd that a recovery to `target` must load, or with kBroken.
  // REQUIRES: ReadableCopy(fence) exists.
  virtual Step Find(const Fence& fence, const RecoveryTarget& target) = 0;
  // Repeat a change unmodified until a read shows that the fence has changed.
  virtual NextCall Write(const FenceChange& change) = 0;
  // Finds out whether the fence is locked, which a read does not show. Ends with kRefused if not.
  virtual Step CheckLock(const Fence& fence) = 0;
  // Takes the outcome of the last call.
  virtual Step Continue(Micros now, const StoreOutcome& outcome) = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_LEDGER_H_
