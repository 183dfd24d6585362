#include "sim/mirror_store/slot_oracles.h"

#include <algorithm>
#include <set>
#include <vector>

#include "core/base/concat.h"
#include "core/mirror/bucket/layout.h"
#include "core/mirror/bucket/manifest.h"
#include "sim/oracle/violation.h"

namespace jfs::sim {

void CheckNewSlot(const MirrorBucket& bucket, Micros now, Duration retention,
                  std::optional<WallMillis> wall) {
  const mirror::Fence& fence = bucket.slots().rbegin()->second.fence;
  if (fence.revision == 1) return;
  const mirror::Fence& before = bucket.slots().at(fence.revision - 1).fence;
  const bool claims = before.state == mirror::FenceState::kSealed && !fence.filling.has_value();
  if (claims && std::ranges::any_of(bucket.slots(), [&](const auto& one) {
        return one.first < fence.revision && one.second.fence.lineage >= fence.lineage;
      })) {
    Violate("mirror", "a cluster repeats a lineage, and so its ids: " + FormatFence(fence));
  }
  const mirror::Floor& floor = fence.slot.floor;
  if (floor.position == 0 || before.slot.floor.position == 0 || floor == before.slot.floor) return;
  const MirrorBucket::Slot& oldest = bucket.slots().at(floor.revision);
  const Duration age = wall.has_value()
                           ? (wall->value - oldest.fence.slot.written.value) * kMillisecond
                           : now - oldest.created;
  if (age + kMillisecond < retention) {
    Violate("retention", Concat("the floor has risen to slot ", floor.revision, ", which is only ",
                                age / kMillisecond, " ms old"));
  }
}

void CheckCounted(const MirrorBucket& bucket, const mirror::Writer& writer, uint64_t revision) {
  if (revision == 0) return;
  const auto slot = bucket.slots().find(revision);
  if (slot != bucket.slots().end() && slot->second.fence.cluster == writer.cluster &&
      slot->second.fence.term == writer.term &&
      slot->second.fence.state == mirror::FenceState::kOpen)
    return;
  Violate("mirror", Concat(writer.cluster, " in term ", writer.term, " counts slot ", revision,
                           ", which is not its own"));
}

std::string FindGarbage(MirrorBucket* bucket) {
  const mirror::Floor& floor = bucket->slots().rbegin()->second.fence.slot.floor;
  std::set<std::string> needed;
  if (floor.manifest.writer != 0) {
    const std::string name = *needed.insert(mirror::ManifestName(floor.manifest)).first;
    const mirror::Manifest manifest =
        mirror::DecodeManifest(bucket->objects().at(name).body).value();
    for (const mirror::TableRef& table : manifest.tables)
      needed.insert(mirror::TableName(table.id));
  }
  for (const auto& [name, object] : bucket->objects()) {
    const std::optional<uint64_t> revision = mirror::ParseSlotName(name);
    const std::optional<mirror::CheckpointId> id = mirror::ParseCheckpointName(name);
    // An unfinished checkpoint waits for the next complete one.
    if (id.has_value() && !needed.contains(name) && *id < floor.manifest) return name;
    if (revision.has_value() && !object.late && *revision < floor.keep_from &&
        bucket->slots().at(*revision).fence.slot.first != *revision)
      return name;
  }
  return "";
}

std::string TamperWithObject(MirrorBucket* bucket, Dice* dice) {
  std::vector<std::string> names;
  for (const auto& [name, object] : bucket->objects()) {
    if (!name.starts_with(mirror::kProbeFolder)) names.push_back(name);
  }
  const std::string name = names[dice->Between(0, names.size() - 1)];
  const std::string other = bucket->objects()[names[dice->Between(0, names.size() - 1)]].body;
  std::string& body = bucket->objects()[name].body;
  const uint64_t at = dice->Between(0, body.size() - 1);
  const uint64_t how = dice->Between(0, 4);
  if (how == 0) body.resize(at);
  if (how == 1) body[at] = static_cast<char>(body[at] ^ 4);
  if (how == 2) body += 'x';
  if (how == 3) body = other;
  if (how == 4) bucket->objects().erase(name);
  return name;
}

}  // namespace jfs::sim
