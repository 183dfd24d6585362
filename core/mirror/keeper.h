#ifndef CORE_MIRROR_KEEPER_H_
#define CORE_MIRROR_KEEPER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "core/mirror/fence.h"
#include "core/mirror/journal.h"
#include "core/mirror/ledger.h"
#include "core/mirror/upload_io.h"

namespace jfs::mirror {

// A change of the fence that has taken effect.
struct Commit {
  Micros confirmed_at;            // the writer held the fence at this time or later
  std::optional<JournalRun> run;  // that it has completed
};

// The part of an uploader that depends on the kind of store. It checks the store, keeps the rows
// below the journal up to date, and collects the garbage.
//
// `fence` is always the one that this writer last wrote.
class Keeper {
 public:
  struct Prepared {
    enum class Kind : uint8_t {
      kReady,
      kFailed,   // prepare again later
      kRefused,  // the store cannot hold this copy
    };
    Kind kind = Kind::kReady;
    std::string problem;
  };

  // What the keeper wants of the next change of the fence.
  struct Wishes {
    bool wait = false;    // no change now
    bool news = false;    // Record has something that is worth a change
    bool verify = false;  // a heartbeat before any new run
  };

  virtual ~Keeper() = default;

  virtual Ledger& ledger() = 0;
  // Returns the greatest size of a part of a run.
  virtual uint64_t part_bytes() const = 0;

  // Checks the store before the writer takes the fence. `may_create`: the copy is a new one. Call
  // AdvancePreparation in each step until it has a result.
  virtual void Prepare(uint64_t copy, bool may_create) = 0;
  virtual std::optional<Prepared> AdvancePreparation() = 0;

  // Begins with a fence that was just acquired; the next four REQUIRE this. Calls from before must
  // have been abandoned.
  virtual void Start(const Fence& fence) = 0;
  virtual Wishes wishes(const Fence& fence) const = 0;
  // Puts the keeper's progress into the successor of `fence`.
  virtual void Record(const Fence& fence, Fence* next) const = 0;
  // Does what is due. `confirmed`: see JournalWriter::Confirmed.
  virtual void Advance(const Fence& fence, bool confirmed) = 0;
  virtual void OnCommitted(const Fence& fence, const Commit& commit) = 0;

  // Takes the response to any call that is not the ledger's.
  virtual void OnResponse(const Fence& fence, const PendingCall& call,
                          const StoreOutcome& outcome) = 0;
};

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_KEEPER_H_
