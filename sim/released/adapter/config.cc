#include "sim/released/adapter/convert.h"

namespace jfs::sim {

released::node::Config ToReleased(const node::Config& config) {
  released::node::Config old;
#define JFS_COPY(setting) old.setting = config.setting
  JFS_COPY(raft.self);
  JFS_COPY(raft.initial_members);
  JFS_COPY(raft.election_timeout);
  JFS_COPY(raft.heartbeat_interval);
  JFS_COPY(raft.slow_disk);
  JFS_COPY(raft.uncommitted_bytes);
  JFS_COPY(raft.in_flight_bytes);
  JFS_COPY(raft.in_flight_messages);
  JFS_COPY(raft.unapplied_bytes);
  JFS_COPY(raft.unstable_bytes);
  JFS_COPY(raft.append_bytes);
  JFS_COPY(raft.cached_bytes);
  JFS_COPY(raft.snapshot_pin_bytes);
  JFS_COPY(raft.trailing_bytes);
  JFS_COPY(raft.spare_append_interval);
  JFS_COPY(raft.buggify);
  JFS_COPY(raft.check_invariants);

  JFS_COPY(log.identity.node);
  JFS_COPY(log.identity.incarnation);
  JFS_COPY(log.segment_bytes);
  JFS_COPY(log.block_bytes);
  JFS_COPY(log.spare_segments);
  JFS_COPY(log.writes_in_flight);
  JFS_COPY(log.buggify);

  JFS_COPY(limits.retry_cache_millis);
  JFS_COPY(limits.max_directory_items);
  old.limits.rules = released::ns::kNewestRules;
  JFS_COPY(directory_cache_size);
  JFS_COPY(follower_reads.timeout);
  JFS_COPY(follower_reads.waiting);
  JFS_COPY(flush_after_log_bytes);
  JFS_COPY(batch_bytes);
  JFS_COPY(batch_commands);
  JFS_COPY(max_command_bytes);
  JFS_COPY(apply_entries_per_step);
  JFS_COPY(apply_commands_per_step);
  JFS_COPY(apply_bytes_per_step);
  JFS_COPY(apply_row_bytes_per_step);
  JFS_COPY(read_rows_per_step);
  JFS_COPY(subtree_rows_per_step);
  JFS_COPY(snapshot_chunk_bytes);
  JFS_COPY(snapshot_chunks_in_flight);
  JFS_COPY(snapshot_retry);
  JFS_COPY(snapshot_timeout);
  JFS_COPY(idle_watermark_delay);
  JFS_COPY(finish_deletes_interval);
  JFS_COPY(finish_deletes_rows);
  JFS_COPY(file_leases.soft);
  JFS_COPY(file_leases.hard);
  JFS_COPY(file_leases.release_files);

  JFS_COPY(mirror.upload);
  JFS_COPY(mirror.instance);
  JFS_COPY(mirror.endpoint);
  JFS_COPY(mirror.outbox_bytes);
  JFS_COPY(mirror.upload_limits.run_bytes);
  JFS_COPY(mirror.upload_limits.part_bytes);
  JFS_COPY(mirror.upload_limits.apply_rows);
  JFS_COPY(mirror.upload_limits.apply_calls);
  JFS_COPY(mirror.upload_limits.memory_bytes);
  JFS_COPY(mirror.upload_limits.touch_interval);
  JFS_COPY(mirror.upload_limits.retry_first);
  JFS_COPY(mirror.upload_limits.retry_longest);
  JFS_COPY(mirror.upload_limits.call_deadline);
  JFS_COPY(mirror.upload_limits.late_landing_bound);
  JFS_COPY(mirror.upload_limits.tombstone_interval);
  JFS_COPY(mirror.upload_limits.append_interval);
  JFS_COPY(mirror.upload_limits.apply_delay);
  JFS_COPY(mirror.upload_limits.backfill_calls);
  JFS_COPY(mirror.upload_limits.backfill_rows_per_second);
  JFS_COPY(mirror.upload_limits.keep_runs);
  JFS_COPY(mirror.upload_limits.buggify);
#undef JFS_COPY
  return old;
}

}  // namespace jfs::sim
