#include "core/mirror/fence.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/concat.h"

namespace jfs::mirror {

bool IsLog(const Fence& fence) {
  if (fence.state != FenceState::kOpen || fence.holder == 0) return false;
  // A mirror that was just recovered has no run with every row yet.
  return fence.last > fence.kept_after || (fence.last == 0 && fence.lineage == 1);
}

void GoBackTo(const CopyEnd& end, Fence* fence) {
  // That backfill came later. One that the next lineage begins there must not count as done.
  if (end.copy != fence->copy || end.last < fence->begins) fence->begins = 0;
  static_cast<CopyEnd&>(*fence) = end;
}

std::optional<Fence> ReadableCopy(const Fence& fence) {
  if (!fence.filling.has_value()) return fence;
  if (!fence.filling->before.has_value()) return std::nullopt;
  Fence out = fence;
  GoBackTo(*fence.filling->before, &out);
  // The cluster that made the backfill may have used ids of its own lineage. Whoever continues the
  // old copy must begin after it.
  out.lineage = std::max(fence.lineage, out.lineage);
  out.parts = 0;
  out.filling.reset();
  return out;
}

std::string FormatFence(const Fence& fence) {
  return Concat(fence.state == FenceState::kOpen ? "open" : "sealed", ", lineage ", fence.lineage,
                ", cluster ", fence.cluster, ", term ", fence.term, ", sequence ", fence.last,
                fence.in_bucket() ? ", checkpoint at " : ", applied up to ", fence.checkpoint,
                fence.copy == 1 ? "" : Concat(", copy ", fence.copy),
                fence.vacant ? ", given up" : "",
                fence.filling.has_value() ? ", backfill not complete" : "");
}

}  // namespace jfs::mirror
