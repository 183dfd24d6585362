#include "sim/blocks/draw_settings.h"

namespace jfs::sim {

void DrawCache(Dice* dice, Site* site) {
  if (dice->Percent(30)) return;
  site->cache_bytes = dice->Percent(50) ? dice->Between(2'000, 12'000) : 1 << 20;
  blocks::CacheOptions& cache = site->options.cache;
  cache.page_bytes = blocks::kChunkBytes * dice->Between(1, 2);
  cache.readahead_bytes = cache.page_bytes << dice->Between(0, 6);
  cache.readahead_memory = cache.page_bytes << dice->Between(1, 9);
  cache.retry_time = 2 * kSecond;
  cache.hang_time = dice->Percent(20) ? 10 * kMillisecond : 5 * kSecond;
  cache.review_interval = dice->Between(kSecond, 20 * kSecond);
}

void DrawBufferSizes(Dice* dice, blocks::DataNodeOptions* options) {
  if (dice->Percent(50)) options->early_upload_bytes = 600;
  options->sync_journal_bytes = dice->Percent(50) ? 3 << 10 : 16 << 10;
}

}  // namespace jfs::sim
