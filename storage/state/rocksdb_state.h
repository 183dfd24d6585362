#ifndef STORAGE_STATE_ROCKSDB_STATE_H_
#define STORAGE_STATE_ROCKSDB_STATE_H_

#include <array>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "rocksdb/env.h"

#include "core/kv/state_store.h"
#include "core/kv/write_batch.h"
#include "core/raft/types.h"
#include "storage/state/empty_ranges.h"
#include "storage/state/read_ahead.h"
#include "storage/state/write_buffer.h"

// In RocksDB 11, db.h needs exceptions, and the master is compiled without them.
namespace rocksdb {
class DB;
}  // namespace rocksdb

namespace jfs::storage {

struct StateOptions {
  // The key of the row that is part of every batch and says how far the state goes; and how to read
  // that row.
  std::string applied_key;
  std::function<absl::StatusOr<raft::EntryId>(std::string_view row)> decode_applied;

  uint64_t block_cache_bytes = uint64_t{256} << 20;
  // The memory of a write buffer. Up to four of them wait for the disk.
  uint64_t write_buffer_bytes = uint64_t{64} << 20;
  // The limit for flushes and compactions together. 0: no limit. They share the disk with the log,
  // and every write waits for the log's syncs.
  uint64_t background_bytes_per_second = uint64_t{128} << 20;
  rocksdb::Env* env = rocksdb::Env::Default();

  // Called by a background thread when a flush or a compaction has failed. Writes then fail sooner
  // or later, but an idle master would not notice for a long time. Must not block. Unset: not
  // called.
  std::function<void(absl::Status status)> on_background_error;

  // Gets RocksDB's own warnings, one line in each call. Called by RocksDB's threads. Unset: the
  // warnings are dropped.
  std::function<void(std::string_view line)> warn;
};

// The state of one master in one RocksDB directory: one column family, no write-ahead log.
//
// Batches go into a write buffer, and not into RocksDB's memtable. A thread of this object writes
// each full buffer to a table file, and RocksDB ingests the file. Readers see no difference.
//
// After a crash, the state is always that after some whole batch. A buffer has whole batches.
// Buffers become durable in the order in which they were filled, each by one synced record of the
// MANIFEST. Any error is terminal: RocksDB's own recovery from background errors is off.
//
// Only one thread may call Get, Scan and Write. A second thread may call the other functions at the
// same time.
class RocksdbState : public kv::StateStore {
 public:
  // Opens a database. With `create`, creates a missing one. Without, returns NotFound or DataLoss
  // if it is missing.
  static absl::StatusOr<std::unique_ptr<RocksdbState>> Open(const StateOptions& options,
                                                            const std::string& path, bool create);
  // Reads the whole database at `path`, without changing a file, and returns its last applied
  // entry. Returns EntryId{} if there is no applied row, and DataLoss if a block is corrupt.
  // REQUIRES: the database is not open.
  static absl::StatusOr<raft::EntryId> Verify(const StateOptions& options, const std::string& path);
  // Opens a database that nobody changes, without changing a file. REQUIRES: only Get and Scan are
  // called.
  static absl::StatusOr<std::unique_ptr<RocksdbState>> OpenReadOnly(const StateOptions& options,
                                                                    const std::string& path);

  // Flushes, so that the next start has nothing to replay. Call Abandon() first to avoid this.
  ~RocksdbState() override;

  absl::Status Get(std::string_view key, std::string* value, bool* found) const override;
  std::unique_ptr<kv::Iterator> Scan(std::string_view lower, std::string_view upper) const override;
  // Waits if the disk is so slow that all write buffers are full.
  absl::Status Write(const kv::WriteBatch& batch) override;

  // Makes all written batches durable. Returns Persisted().
  absl::StatusOr<raft::EntryId> Flush();

  // Returns the last applied entry that would survive a crash now, or EntryId{} if there is none.
  // It asks RocksDB, which shows a table file only after the file and its MANIFEST record are
  // synced.
  absl::StatusOr<raft::EntryId> Persisted() const;

  // Makes a copy of the state in `path`, which does not change later. It has the state of some
  // moment during the call. `path` must not exist; its parent must, on the same file system. Table
  // files are linked, not copied.
  absl::Status Checkpoint(const std::string& path);

  // Closes without flushing, because the state is about to be deleted. No other function may be
  // called after it.
  void Abandon();

 private:
  RocksdbState(const StateOptions& options, std::string path);

  // Scans the write buffers and RocksDB: an EmptyRanges::Source.
  std::unique_ptr<kv::Iterator> ScanLayers(std::string_view lower, std::string_view upper,
                                           uint64_t* skipped) const;
  // Hands the open buffer to the writer, unless it is empty. REQUIRES: mutex_ is held.
  void Seal();
  // Returns when all batches so far are durable.
  absl::Status WriteOut();

  // These run in the writer's thread.
  void RunWriter();
  absl::Status WaitForCompactions();
  absl::Status Ingest(const WriteBuffer& buffer);
  // Returns the keys at which the buffer is cut into files, in order.
  std::vector<std::string> ChooseCuts(const WriteBuffer& buffer) const;
  // Writes the changes from `*at` to before `end`, or all if that is empty.
  absl::Status WriteTable(const std::string& file, const std::string& end, WriteBuffer::Cursor* at);
  // Returns when the writer has ended. It leaves the buffers that it has not begun.
  void StopWriter();

  const StateOptions options_;
  const std::string path_;
  std::unique_ptr<rocksdb::DB> db_;
  // Of db_, whose rows change only by ingestion, so ingested_ is their version. Until that counts a
  // buffer, the buffer hides the rows that it changes.
  mutable ReadAhead read_ahead_;
  mutable EmptyRanges empty_ranges_;
  // By first byte: the last key in the last buffer that had one. Only for the writer's thread.
  std::array<std::string, 256> last_keys_;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<WriteBuffer> open_ = std::make_shared<WriteBuffer>();
  std::shared_ptr<WriteBuffer> to_insert_;  // open_, while it has work for the writer
  std::deque<std::shared_ptr<const WriteBuffer>> sealed_;  // the oldest first; newer than db_
  uint64_t ingested_ = 0;                                  // buffers that have left sealed_
  absl::Status failed_;                                    // the writer's error ends all access
  bool stop_ = false;
  std::optional<std::thread> writer_;  // none if the state is only read
};

// Converts an error, and adds `what` and `path` to its message.
absl::Status FromRocksdb(const rocksdb::Status& status, const std::string& what,
                         const std::string& path);

}  // namespace jfs::storage

#endif  // STORAGE_STATE_ROCKSDB_STATE_H_
