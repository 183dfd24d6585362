#include "core/mirror/take_over.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/concat.h"

namespace jfs::mirror {
namespace {

TakeOver Refuse(std::string problem) {
  return {.kind = TakeOver::Kind::kRefused, .problem = std::move(problem)};
}

std::string Named(const Fence& fence) { return Concat("(", FormatFence(fence), ")"); }

// Makes `writer` the owner of the fence. An unfinished run begins again, because the previous
// writer may have cut it into other parts.
void SetOwner(const Writer& writer, Fence* fence) {
  fence->holder = writer.lease.has_value() ? writer.lease->holder : 0;
  if (writer.claim.has_value()) fence->kept_after = fence->last;
  if (fence->holder == 0) fence->kept_after = 0;
  fence->state = FenceState::kOpen;
  fence->cluster = writer.cluster;
  fence->lineage = writer.lineage;
  fence->term = writer.term;
  fence->parts = 0;
  fence->vacant = false;
  fence->slot.secured = writer.secured;
}

TakeOver Take(const Writer& writer, const Fence& fence) {
  TakeOver out{.kind = TakeOver::Kind::kChange, .after = fence};
  ++out.after.revision;
  SetOwner(writer, &out.after);
  return out;
}

TakeOver Supersede(const Fence& fence) {
  return {
      .kind = TakeOver::Kind::kSuperseded,
      .problem = Concat("A newer leader of this cluster writes the mirror: ", FormatFence(fence))};
}

// Checks that the mirror's history is the beginning of this store's history.
std::optional<TakeOver> CheckPrefix(const Fence& fence, OutboxEnd end, const OwnHistory& own) {
  if (fence.last > end.last) {
    return Refuse(Concat("The mirror and this store have diverged: the mirror ", Named(fence),
                         " has mutations up to ", fence.last, ", this store only up to ", end.last,
                         ". Perhaps an old copy of the store was restored."));
  }
  if (!own.chain.has_value() && !own.within_row) {
    TakeOver behind =
        Refuse(Concat("The mirror ", Named(fence), " ends at sequence ", fence.last,
                      ", but the outbox of this store does not go on from there up to ", end.last,
                      ". It has lost its newest changes, or is an older copy. The masters have "
                      "them, so do not recover from it. Run 'nameraft mirror rebuild', or end it "
                      "with 'nameraft mirror disable'."));
    behind.advised = true;
    return behind;
  }
  if (own.DiffersFrom(fence)) {
    return Refuse(Concat("The mirror and this store have diverged: up to sequence ", fence.last,
                         " the mirror ", Named(fence), " has other mutations than this store."));
  }
  return std::nullopt;
}

// Begins a new copy. `fence` is the one to be replaced, or an empty one.
TakeOver BeginCopy(const Writer& writer, TakeOver::Kind kind, const Fence& fence) {
  TakeOver out{.kind = kind, .after = fence, .begins_copy = true};
  Fence& after = out.after;
  // The journal begins with the first mutation of the backfill.
  static_cast<CopyEnd&>(after) = CopyEnd();
  after.last = after.checkpoint = writer.backfill->begins - 1;
  after.begins = writer.backfill->begins;
  SetOwner(writer, &after);
  after.filling.emplace();
  if (kind == TakeOver::Kind::kCreate) return out;
  after.copy = ++after.revision;
  // Earlier moments are no longer promised if their file data is not kept by this cluster.
  Floor& floor = after.slot.floor;
  if (fence.cluster != writer.cluster || floor.position < writer.backfill->floor)
    floor.position = 0;
  if (const std::optional<Fence> before = ReadableCopy(fence)) after.filling->before = *before;
  return out;
}

// Decides about a fence that does not have this writer's backfill yet.
TakeOver CheckBackfill(const Terms& terms, const Writer& writer, const Fence& fence) {
  const bool own = fence.cluster == writer.cluster;
  if (own && fence.state == FenceState::kOpen) {
    if (fence.term <= writer.term) return BeginCopy(writer, TakeOver::Kind::kChange, fence);
    return Supersede(fence);
  }
  if (!fence.cluster.empty() && fence.cluster == writer.backfill->replaces) {
    return BeginCopy(writer, TakeOver::Kind::kChange, fence);
  }
  return Refuse(Concat("The backfill cannot begin: ", terms.here, " has the mirror of ",
                       own ? "this cluster, but it was sealed for a recovery " : "another cluster ",
                       Named(fence), ". Name ", terms.elsewhere,
                       " in the configuration of all masters. Or, if nobody needs that "
                       "mirror any more, replace it with 'nameraft mirror rebuild --replace ",
                       fence.cluster, "'. In a rehearsal, run 'nameraft mirror disable' instead."));
}

// Returns whether the fence has this writer's backfill, complete or not.
bool HasBegun(const Writer& writer, const Fence& fence) {
  return fence.cluster == writer.cluster && fence.lineage == writer.lineage &&
         fence.begins == writer.backfill->begins;
}

TakeOver Create(const Terms& terms, const Writer& writer, OutboxEnd end, bool still_claims) {
  if (writer.backfill.has_value() && !writer.needs_fence) {
    return BeginCopy(writer, TakeOver::Kind::kCreate, Fence());
  }
  if (writer.claim.has_value() || writer.needs_fence || end.last > 0) {
    return Refuse(Concat(
        "The mirror is gone: ", terms.store, " has no fence, although ",
        writer.claim.has_value() ? "this store was recovered from it up to sequence "
                                 : "this store has been mirrored up to now, sequence ",
        writer.claim.has_value() ? writer.claim->last : end.last,
        ". It was deleted or is not mounted, or the configuration names ", terms.elsewhere,
        ". Restore ", terms.contents,
        still_claims ? Concat(". Until then this cluster stays readable, but takes no writes. To "
                              "write without a mirror, start a new, empty cluster with ",
                              terms.off, ".")
                     : ", build the mirror again with 'nameraft mirror rebuild', or give the "
                       "mirror up with 'nameraft mirror disable'."));
  }
  TakeOver out{.kind = TakeOver::Kind::kCreate, .begins_copy = true};
  SetOwner(writer, &out.after);
  return out;
}

TakeOver CheckSealed(const Writer& writer, const Fence& fence, OutboxEnd end,
                     const OwnHistory& own) {
  if (!writer.claim.has_value()) {
    const bool is_own = fence.cluster == writer.cluster;
    return Refuse(Concat("The mirror ", Named(fence), is_own ? ", this cluster's own," : "",
                         " has been sealed for a recovery, so nothing can be added to it."));
  }
  const Recovered& claim = *writer.claim;
  if (fence.lineage != claim.lineage || fence.last != claim.last || fence.chain != claim.chain ||
      (claim.loaded.has_value() &&
       (claim.loaded->revision != fence.revision || claim.loaded->state != fence.state))) {
    return Refuse(Concat("This store was recovered from a mirror sealed at lineage ", claim.lineage,
                         ", sequence ", claim.last, ", but the mirror that is there now ",
                         Named(fence), " is another one."));
  }
  // Without a mirror of its own a store has no outbox to compare.
  if (!writer.claim_only) {
    if (auto diverged = CheckPrefix(fence, end, own)) return *std::move(diverged);
  }
  return Take(writer, fence);
}

TakeOver Check(const Writer& writer, const Fence& fence, OutboxEnd end, const OwnHistory& own) {
  if (fence.state == FenceState::kSealed) {
    return CheckSealed(writer, ContinuedCopy(writer, fence), end, own);
  }
  if (fence.cluster != writer.cluster) {
    if (writer.claim.has_value() && fence.lineage > writer.claim->lineage) {
      return Refuse(
          Concat("Another cluster has recovered from the same mirror and has claimed it first ",
                 Named(fence), "."));
    }
    return Refuse(Concat("The mirror belongs to another cluster ", Named(fence), "."));
  }
  if (fence.lineage != writer.lineage) {
    return Refuse(Concat("The mirror ", Named(fence), " is of lineage ", fence.lineage,
                         ", this store of lineage ", writer.lineage,
                         ": one of the two is an old copy."));
  }
  if (fence.term > writer.term) {
    return Supersede(fence);
  }
  if (writer.claim_only) return {.kind = TakeOver::Kind::kClaimed};
  if (auto diverged = CheckPrefix(fence, end, own)) return *std::move(diverged);
  return Take(writer, fence);
}

}  // namespace

Fence ContinuedCopy(const Writer& writer, const Fence& fence) {
  if (!writer.claim.has_value() || !writer.claim->loaded.has_value()) {
    return ReadableCopy(fence).value_or(fence);
  }
  Fence loaded = *writer.claim->loaded;
  if (loaded.revision != fence.revision || loaded.slot != fence.slot) return fence;
  loaded.lineage = writer.claim->lineage;
  return loaded;
}

std::string WaysOut(const Terms& terms, bool still_claims) {
  if (still_claims) {
    return Concat(
        "This cluster stays readable, but takes no writes. To write, use the cluster that has "
        "the mirror, or start a new, empty one. In recovery mode "
        "(namespace.backend.raft.recovery.mode=true, or the same key of rocksdb) the new "
        "cluster loads the mirror, after the other cluster has stopped writing to it. With ",
        terms.off, " it starts empty and has no mirror.");
  }
  return "To continue from the mirror, stop all masters, run 'nameraft master reset' on each, and "
         "'nameraft recover --from mirror' on one. To go on with this cluster instead, see \"A "
         "superseded cluster\" in docs/operating/recover.md.";
}

TakeOver CheckFence(const Terms& terms, const Writer& writer, const std::optional<Fence>& fence,
                    OutboxEnd end, const OwnHistory& own, bool still_claims) {
  if (writer.claim.has_value()) CHECK_EQ(writer.lineage, writer.claim->lineage + 1);
  if (!fence.has_value()) return Create(terms, writer, end, still_claims);
  if (writer.backfill.has_value() && !HasBegun(writer, *fence)) {
    return CheckBackfill(terms, writer, *fence);
  }
  TakeOver take = Check(writer, *fence, end, own);
  if (take.kind != TakeOver::Kind::kRefused || take.advised) return take;
  const bool is_new =
      !writer.claim.has_value() && end.last == 0 && fence->cluster != writer.cluster;
  take.problem += is_new ? Concat(
                               " To recover that cluster, run 'nameraft recover --from mirror' on "
                               "one master. A new cluster needs ",
                               terms.elsewhere, ".")
                         : Concat(" ", WaysOut(terms, still_claims));
  return take;
}

}  // namespace jfs::mirror
