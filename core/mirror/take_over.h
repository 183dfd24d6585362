#ifndef CORE_MIRROR_TAKE_OVER_H_
#define CORE_MIRROR_TAKE_OVER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/mirror/fence.h"
#include "core/mirror/uploader.h"

namespace jfs::mirror {

// What the own outbox says about the history up to a sequence.
struct OwnHistory {
  std::optional<uint64_t> chain;  // there, if it is known
  bool within_row = false;        // no row ends there

  // Rows are mirrored whole, so a mirror that ends within one has another history.
  bool DiffersFrom(const Fence& fence) const {
    return within_row || chain.value_or(fence.chain) != fence.chain;
  }
};

// What a writer must do about the fence that it has read.
struct TakeOver {
  enum class Kind : uint8_t {
    kCreate,      // the mirror is new: create the fence `after`
    kChange,      // take the fence: compare-and-set to `after`
    kClaimed,     // Writer::claim_only: an earlier leader has claimed the mirror
    kSuperseded,  // a newer leader of this cluster has the fence, see `problem`
    kRefused,     // this writer can never have the fence, see `problem`
  };
  Kind kind = Kind::kRefused;
  Fence after;
  // `after` begins a new copy, whose tables may not be there yet.
  bool begins_copy = false;
  std::string problem;   // a sentence, and what to do
  bool advised = false;  // `problem` has its own advice in place of WaysOut
};

// Decides what the writer must do. `fence`: unset if there is no such row. `end`: the end of the
// own outbox. `own`: the own history at the end of the copy that the writer goes on with.
// `still_claims`: see WaysOut.
TakeOver CheckFence(const Terms& terms, const Writer& writer, const std::optional<Fence>& fence,
                    OutboxEnd end, const OwnHistory& own, bool still_claims);

// Returns the copy that the writer would go on with. For a claim, it is the one that was loaded.
Fence ContinuedCopy(const Writer& writer, const Fence& fence);

// Returns a text for messages: what an operator can do if this cluster cannot write the mirror.
// `still_claims`: the cluster was recovered from the mirror and has not claimed it yet. So it is
// still in recovery, and has no mirror that it could give up.
std::string WaysOut(const Terms& terms, bool still_claims);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TAKE_OVER_H_
