#include "core/ns/tables/pending_objects.h"

#include <string>

#include "core/ns/rows/keys.h"

namespace jfs::ns {

bool PendingObjects::Restore(std::string_view key, std::string_view value) {
  PendingObjectId id;
  if (ParsePendingKey(key, Prefix::kPendingDeath, &id))
    return objects_.contains(id) && DecodeRecord(value, &objects_[id].death.emplace());
  PendingObject object;
  if (!ParsePendingKey(key, Prefix::kPendingObject, &id) || !DecodeRecord(value, &object))
    return false;
  objects_[id] = {object.volume, object.contents.size(), RowHash(key, value)};
  bytes_ += object.contents.size();
  return true;
}

std::optional<uint64_t> PendingObjects::FindPendingFrom(BlockId block, const Object& object) const {
  const auto first = objects_.lower_bound({block, 0});
  if (first == objects_.end() || first->first.block != block) return std::nullopt;
  for (const Extent& extent : object.extents()) {
    if (objects_.contains({block, extent.stamp})) return extent.start;
  }
  return object.bytes;
}

void PendingObjects::Insert(const PendingObjectId& id, const PendingObject& object,
                            RowWriter* rows) {
  if (objects_.contains(id)) return;
  const uint64_t hash = rows->Insert(PendingKey(Prefix::kPendingObject, id), EncodeRecord(object));
  objects_[id] = {object.volume, object.contents.size(), hash};
  bytes_ += object.contents.size();
}

bool PendingObjects::NoteDeath(const PendingObjectId& id, const DeadObjectRecord& death,
                               RowWriter* rows) {
  const auto at = objects_.find(id);
  if (at == objects_.end()) return false;
  if (!at->second.death.has_value()) {
    at->second.death = death;
    rows->Insert(PendingKey(Prefix::kPendingDeath, id), EncodeRecord(death));
  }
  return true;
}

std::optional<DeadObjectRecord> PendingObjects::Remove(const PendingObjectId& id, RowWriter* rows) {
  const auto removed = objects_.extract(id);
  if (removed.empty()) return std::nullopt;
  const One& one = removed.mapped();
  bytes_ -= one.bytes;
  rows->Remove(PendingKey(Prefix::kPendingObject, id), one.row_hash);
  if (one.death.has_value()) {
    const std::string key = PendingKey(Prefix::kPendingDeath, id);
    rows->Remove(key, RowHash(key, EncodeRecord(*one.death)));
  }
  return one.death;
}

}  // namespace jfs::ns
