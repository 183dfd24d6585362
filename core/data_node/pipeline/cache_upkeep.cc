#include "core/data_node/pipeline/cache_upkeep.h"

#include <algorithm>
#include <optional>
#include <string>

#include "absl/status/statusor.h"

#include "core/base/crc32c.h"
#include "core/base/status_macros.h"
#include "core/data_node/store/stored_object.h"

namespace jfs::blocks {

void CacheReplica(const Context& context, Volume* volume, const ReplicaFiles& files,
                  const OpenBlock& block) {
  if (!volume->config().cached || context.cache->disks().empty() || block.bytes == 0) return;
  const absl::StatusOr<ns::BlockState> known = context.masters->FindBlock(block.file_id, block.id);
  if (!known.ok()) return;
  const ns::Object& object = known->block.object;
  const Footer footer = FooterOf(block, object.stamp);
  if (object.volume != volume->number() || object.last() != footer.extent()) return;
  const CacheItem item{StoredObject{volume, block.id, object.last()}.key(), block.file_id,
                       known->policy};
  context.cache->EvictReplaced(item.key, object);
  CacheDisk* const disk = context.cache->Open(item);
  if (disk == nullptr) return;
  // Readers verify the data. The checksums must be the writer's for that.
  std::string sums(ChunksOf(footer.bytes) * kSumBytes, '\0');
  if (files.ReadSums(object.start / kChunkBytes, ChunksOf(footer.bytes), sums.data()).ok() &&
      Crc32c(sums) == footer.sums_crc32c) {
    disk->Adopt(item, files, sums);
  }
}

absl::Status CacheReview::Step() {
  if (!context_.volumes->ready().ok()) return absl::OkStatus();
  pinned_ = !pinned_;
  CacheKey& cursor = cursors_[pinned_ ? 1 : 0];
  std::optional<CacheItem> item = disk_->FindAfter(cursor, pinned_);
  cursor = item.has_value() ? item->key : CacheKey();
  if (!item.has_value()) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(
      const ns::BlockState known,
      context_.masters->FindExtent(item->file_id, item->key.block, item->key.stamp));
  const absl::StatusOr<Volume*> volume = context_.volumes->Numbered(known.block.object.volume);
  const auto is_cached = [&](const ns::Extent& extent) {
    return StoredObject{*volume, known.block.id, extent}.key() == item->key;
  };
  if (volume.ok() && std::ranges::any_of(known.block.object.extents(), is_cached)) {
    item->policy = known.policy;
    disk_->Apply(*item);
  } else {
    disk_->Evict(item->key);
  }
  return absl::OkStatus();
}

}  // namespace jfs::blocks
