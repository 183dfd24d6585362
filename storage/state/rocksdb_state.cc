#include "storage/state/rocksdb_state.h"

#include <pthread.h>

#include <chrono>
#include <cstdarg>
#include <cstdio>
#include <cstring>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "rocksdb/cache.h"
#include "rocksdb/convenience.h"
#include "rocksdb/db.h"
#include "rocksdb/filter_policy.h"
#include "rocksdb/listener.h"
#include "rocksdb/metadata.h"
#include "rocksdb/perf_context.h"
#include "rocksdb/rate_limiter.h"
#include "rocksdb/sst_file_writer.h"
#include "rocksdb/table.h"
#include "rocksdb/utilities/checkpoint.h"

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "os/posix.h"
#include "os/thread.h"
#include "storage/state/failed_store.h"
#include "storage/state/state_files.h"

namespace jfs::storage {
namespace {

// What DB::Open fills in.
using OpenedDb =
    std::conditional_t<ROCKSDB_MAJOR >= 10, std::unique_ptr<rocksdb::DB>, rocksdb::DB*>;

constexpr size_t kMostSealedBuffers = 3;
// Each file of level 0 makes each read slower. With so many, RocksDB itself would stop its writers.
constexpr uint64_t kMostFilesInLevel0 = 36;
constexpr auto kCompactionLookInterval = std::chrono::milliseconds(20);
// The table file that is being written. RocksDB leaves a file with this name alone.
constexpr char kIncomingFile[] = "incoming";
constexpr size_t kReadAheadBytes = size_t{2} << 20;
// Nobody has asked for the rows of a ReadAhead, so it must not wade through a deleted tree.
constexpr uint64_t kMostTombstonesAhead = 64;

rocksdb::Slice ToSlice(std::string_view bytes) { return {bytes.data(), bytes.size()}; }
std::string_view ToView(const rocksdb::Slice& slice) { return {slice.data(), slice.size()}; }

// Replaces RocksDB's own LOG file, which can abort the process when the disk is full. Debian's
// library has assertions, and one of them fails after a failed write to that file.
class WarningsOnly : public rocksdb::Logger {
 public:
  explicit WarningsOnly(std::function<void(std::string_view line)> warn)
      : rocksdb::Logger(rocksdb::InfoLogLevel::WARN_LEVEL), warn_(std::move(warn)) {}
  using rocksdb::Logger::Logv;
  void Logv(const char* format, va_list arguments) override {
    if (!warn_) return;
    char line[1024];
    std::vsnprintf(line, sizeof(line), format, arguments);
    // RocksDB 7.8 says this about the first file that it ingests, although it then notes the id.
    if (std::strstr(line, "SST file opened without unique ID") != nullptr) return;
    // And this when it lists the directory of a database that it is about to create.
    if (std::strstr(line, "Error when reading") != nullptr &&
        std::strstr(line, " dir NotFound") != nullptr)
      return;
    warn_(line);
  }

 private:
  const std::function<void(std::string_view line)> warn_;
};

class BackgroundErrors : public rocksdb::EventListener {
 public:
  BackgroundErrors(std::function<void(absl::Status status)> report, std::string path)
      : report_(std::move(report)), path_(std::move(path)) {}
  void OnBackgroundError(rocksdb::BackgroundErrorReason /*reason*/,
                         rocksdb::Status* status) override {
    if (status->IsShutdownInProgress()) return;
    report_(FromRocksdb(*status, "keep", path_));
  }

 private:
  const std::function<void(absl::Status status)> report_;
  const std::string path_;
};

rocksdb::Options ToRocksdb(const StateOptions& options, bool create) {
  rocksdb::Options out;
  out.env = options.env;
  out.create_if_missing = create;
  out.max_background_jobs = 2;
  // Each checkpoint is opened, and RocksDB throws if it cannot start the threads for that.
  out.max_file_opening_threads = 1;
  out.bytes_per_sync = 1 << 20;
  out.max_bgerror_resume_count = 0;
  out.level_compaction_dynamic_level_bytes = true;
  // A write buffer has keys of all kinds, so each compaction of level 0 rewrites the whole level
  // below it. That one should be no larger than the few packed files that come down.
  out.max_bytes_for_level_base = uint64_t{64} << 20;
  out.target_file_size_base = uint64_t{32} << 20;
  out.compression = rocksdb::kLZ4Compression;
  out.skip_stats_update_on_db_open = true;
  out.stats_dump_period_sec = 0;
  out.stats_persist_period_sec = 0;
  out.info_log = std::make_shared<WarningsOnly>(options.warn);
  if (options.background_bytes_per_second > 0) {
    out.rate_limiter.reset(
        rocksdb::NewGenericRateLimiter(static_cast<int64_t>(options.background_bytes_per_second)));
  }
  // Most lookups of a namespace are for names that do not exist (create, mkdirs). Filters answer
  // them in a tenth of the time.
  rocksdb::BlockBasedTableOptions table;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.whole_key_filtering = true;
  table.block_cache = rocksdb::NewLRUCache(options.block_cache_bytes);
  // Otherwise the filters and indexes of all files would be in memory, at 2 bytes for each row.
  table.cache_index_and_filter_blocks = true;
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  table.block_size = 16 << 10;
  table.format_version = 5;
  out.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return out;
}

// Each start makes a write-ahead log, which stays empty. RocksDB 7.8 removes those only when it
// flushes a memtable. Errors do not matter: the next start tries again.
void RemoveEmptyLogs(const StateFiles& io, const std::string& path) {
  for (const std::string& name : io.List(path).value_or(std::vector<std::string>())) {
    const std::string file = os::JoinPath(path, name);
    if (name.ends_with(".log") && io.Size(file).value_or(1) == 0) io.RemoveFile(file).IgnoreError();
  }
}

class StateIterator : public kv::Iterator {
 public:
  // Adds the tombstones and old versions that it steps over to `*skipped`, unless that is null.
  StateIterator(rocksdb::DB* db, std::string path, std::string_view lower, std::string_view upper,
                uint64_t* skipped, uint64_t most_tombstones = 0)
      : path_(std::move(path)), upper_(upper), upper_slice_(upper_), skipped_(skipped) {
    rocksdb::ReadOptions read;
    read.max_skippable_internal_keys = most_tombstones;  // 0: no limit
    if (!upper_.empty()) read.iterate_upper_bound = &upper_slice_;
    iterator_.reset(db->NewIterator(read));
    Move([&] { iterator_->Seek(ToSlice(lower)); });
  }
  bool Valid() const override { return iterator_->Valid(); }
  void Next() override {
    CHECK(Valid());
    Move([this] { iterator_->Next(); });
  }
  std::string_view key() const override { return ToView(iterator_->key()); }
  std::string_view value() const override { return ToView(iterator_->value()); }
  absl::Status status() const override { return FromRocksdb(iterator_->status(), "scan", path_); }

 private:
  uint64_t SkippedByThread() const {
    return counters_->internal_delete_skipped_count + counters_->internal_key_skipped_count;
  }
  template <typename Step>
  void Move(Step step) {
    const uint64_t before = SkippedByThread();
    step();
    if (skipped_ != nullptr) *skipped_ += SkippedByThread() - before;
  }

  const rocksdb::PerfContext* const counters_ = rocksdb::get_perf_context();
  const std::string path_;
  const std::string upper_;
  const rocksdb::Slice upper_slice_;  // RocksDB keeps a pointer to it
  uint64_t* const skipped_;
  std::unique_ptr<rocksdb::Iterator> iterator_;
};

}  // namespace

absl::Status FromRocksdb(const rocksdb::Status& status, const std::string& what,
                         const std::string& path) {
  if (status.ok()) return absl::OkStatus();
  return absl::Status(CodeOf(status),
                      absl::StrCat("cannot ", what, " state in ", path, ": ", status.ToString()));
}

RocksdbState::RocksdbState(const StateOptions& options, std::string path)
    : options_(options),
      path_(std::move(path)),
      read_ahead_([this](std::string_view lower) {
        return std::make_unique<StateIterator>(db_.get(), path_, lower, "", nullptr,
                                               kMostTombstonesAhead);
      }),
      empty_ranges_(std::bind_front(&RocksdbState::ScanLayers, this)) {}

absl::StatusOr<std::unique_ptr<RocksdbState>> RocksdbState::Open(const StateOptions& options,
                                                                 const std::string& path,
                                                                 bool create) {
  CHECK(!options.applied_key.empty());
  std::unique_ptr<RocksdbState> state(new RocksdbState(options, path));
  RemoveEmptyLogs(StateFiles(options.env->GetFileSystem()), path);
  rocksdb::Options rocksdb_options = ToRocksdb(options, create);
  if (options.on_background_error) {
    rocksdb_options.listeners.push_back(
        std::make_shared<BackgroundErrors>(options.on_background_error, path));
  }
  OpenedDb db = nullptr;
  const rocksdb::Status status = rocksdb::DB::Open(rocksdb_options, path, &db);
  if (!status.ok()) return FromRocksdb(status, "open", path);
  state->db_ = std::unique_ptr<rocksdb::DB>(std::exchange(db, nullptr));
  state->writer_ = os::TryStartThread([self = state.get()] { self->RunWriter(); });
  if (!state->writer_.has_value())
    return absl::ResourceExhaustedError(absl::StrCat("no thread can be started to write ", path));
  return state;
}

absl::StatusOr<std::unique_ptr<RocksdbState>> RocksdbState::OpenReadOnly(
    const StateOptions& options, const std::string& path) {
  std::unique_ptr<RocksdbState> state(new RocksdbState(options, path));
  OpenedDb db = nullptr;
  const rocksdb::Status status =
      rocksdb::DB::OpenForReadOnly(ToRocksdb(options, /*create=*/false), path, &db);
  if (!status.ok()) return FromRocksdb(status, "open", path);
  state->db_ = std::unique_ptr<rocksdb::DB>(std::exchange(db, nullptr));
  return state;
}

absl::StatusOr<raft::EntryId> RocksdbState::Verify(const StateOptions& options,
                                                   const std::string& path) {
  JFS_ASSIGN_OR_RETURN(const std::unique_ptr<RocksdbState> state, OpenReadOnly(options, path));
  rocksdb::ReadOptions read;
  read.fill_cache = false;
  read.readahead_size = kReadAheadBytes;
  const rocksdb::Status status = state->db_->VerifyChecksum(read);
  if (!status.ok()) return FromRocksdb(status, "verify", path);
  return state->Persisted();
}

RocksdbState::~RocksdbState() {
  if (!writer_.has_value()) return;
  // Ignore an error: the next start replays what is missing, as after a crash.
  WriteOut().IgnoreError();
  StopWriter();
}

absl::Status RocksdbState::Get(std::string_view key, std::string* value, bool* found) const {
  uint64_t version = 0;
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    if (!failed_.ok()) return failed_;
    version = ingested_;
    std::optional<std::string> newest;
    bool changed = open_->Find(key, &newest);
    for (auto older = sealed_.rbegin(); !changed && older != sealed_.rend(); ++older) {
      changed = (*older)->Find(key, &newest);
    }
    if (changed) {
      *found = newest.has_value();
      if (*found) *value = *std::move(newest);
      return absl::OkStatus();
    }
  }
  if (read_ahead_.Get(version, key, value, found)) return absl::OkStatus();
  rocksdb::PinnableSlice pinned;
  const rocksdb::Status status =
      db_->Get(rocksdb::ReadOptions(), db_->DefaultColumnFamily(), ToSlice(key), &pinned);
  *found = status.ok();
  if (status.IsNotFound()) return absl::OkStatus();
  if (!status.ok()) return FromRocksdb(status, "read", path_);
  value->assign(pinned.data(), pinned.size());
  return absl::OkStatus();
}

std::unique_ptr<kv::Iterator> RocksdbState::Scan(std::string_view lower,
                                                 std::string_view upper) const {
  {
    // An empty range must not hide that the store has failed.
    const std::lock_guard<std::mutex> lock(mutex_);
    if (!failed_.ok()) return std::make_unique<FailedIterator>(failed_);
  }
  return empty_ranges_.Scan(lower, upper);
}

std::unique_ptr<kv::Iterator> RocksdbState::ScanLayers(std::string_view lower,
                                                       std::string_view upper,
                                                       uint64_t* skipped) const {
  std::vector<std::shared_ptr<const WriteBuffer>> buffers;
  uint64_t version = 0;
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    if (!failed_.ok()) return std::make_unique<FailedIterator>(failed_);
    version = ingested_;
    open_->Sort();
    buffers.assign(sealed_.begin(), sealed_.end());
    buffers.push_back(open_);
  }
  // RocksDB comes second. It may have ingested some of these buffers by now, which does no harm.
  std::unique_ptr<kv::Iterator> rows = read_ahead_.Scan(version, lower, upper);
  if (rows == nullptr)
    rows = std::make_unique<StateIterator>(db_.get(), path_, lower, upper, skipped);
  for (auto& buffer : buffers)
    rows = ScanThrough(std::move(buffer), std::move(rows), lower, upper, skipped);
  return rows;
}

absl::Status RocksdbState::Write(const kv::WriteBatch& batch) {
  empty_ranges_.OnWrite(batch);
  std::unique_lock<std::mutex> lock(mutex_);
  changed_.wait(lock, [this] { return sealed_.size() <= kMostSealedBuffers || !failed_.ok(); });
  if (!failed_.ok()) return failed_;
  const bool has_full = open_->Add(batch);
  if (open_->bytes() >= options_.write_buffer_bytes) {
    Seal();
  } else if (has_full) {
    to_insert_ = open_;
    lock.unlock();
    changed_.notify_all();
  }
  return absl::OkStatus();
}

void RocksdbState::Seal() {
  if (open_->empty()) return;
  open_->Sort();
  to_insert_ = nullptr;
  sealed_.push_back(std::exchange(open_, std::make_shared<WriteBuffer>()));
  changed_.notify_all();
}

absl::Status RocksdbState::WriteOut() {
  std::unique_lock<std::mutex> lock(mutex_);
  if (!failed_.ok()) return failed_;
  Seal();
  const uint64_t wanted = ingested_ + sealed_.size();
  changed_.wait(lock, [&] { return ingested_ >= wanted || !failed_.ok(); });
  return failed_;
}

void RocksdbState::RunWriter() {
  pthread_setname_np(pthread_self(), "state-writer");
  while (true) {
    // The last reference usually ends with this one. So no other thread has to free the memory.
    std::shared_ptr<const WriteBuffer> buffer;
    {
      std::unique_lock<std::mutex> lock(mutex_);
      changed_.wait(lock, [this] { return stop_ || to_insert_ != nullptr || !sealed_.empty(); });
      if (stop_) return;
      if (const std::shared_ptr<WriteBuffer> open = std::exchange(to_insert_, nullptr)) {
        lock.unlock();
        open->InsertFull();
        continue;
      }
      buffer = sealed_.front();
    }
    absl::Status status = WaitForCompactions();
    if (absl::IsCancelled(status)) return;
    if (status.ok()) status = Ingest(*buffer);
    if (!status.ok() && options_.on_background_error) options_.on_background_error(status);
    const std::lock_guard<std::mutex> lock(mutex_);
    changed_.notify_all();
    if (!status.ok()) {
      failed_ = status;
      return;
    }
    sealed_.pop_front();
    ++ingested_;
  }
}

// RocksDB slows writes down if compactions fall behind, but it ingests any number of files
// (findings/rocksdb_ingest_passes_write_stop.sh).
absl::Status RocksdbState::WaitForCompactions() {
  while (true) {
    rocksdb::ColumnFamilyMetaData files;
    db_->GetColumnFamilyMetaData(&files);
    if (files.levels[0].files.size() < kMostFilesInLevel0) return absl::OkStatus();
    uint64_t errors = 0;
    db_->GetIntProperty(rocksdb::DB::Properties::kBackgroundErrors, &errors);
    if (errors > 0) {
      return absl::UnavailableError(
          absl::StrCat("cannot write state in ", path_, ": a compaction has failed"));
    }
    std::unique_lock<std::mutex> lock(mutex_);
    if (changed_.wait_for(lock, kCompactionLookInterval, [this] { return stop_; })) {
      return absl::CancelledError("the state is being closed");
    }
  }
}

// In a sorted bulk load, the keys of a kind go on where the last buffer ended. A file of their own
// overlaps no other, so RocksDB never has to rewrite it.
std::vector<std::string> RocksdbState::ChooseCuts(const WriteBuffer& buffer) const {
  const size_t many = std::max<size_t>(buffer.rows() * 2 / 5, 1000);
  std::vector<std::string> cuts;
  bool goes_on = false;
  for (size_t kind = 0; kind + 1 < last_keys_.size(); ++kind) {
    const std::string first(1, static_cast<char>(kind));
    if (buffer.RowsOfKind(first[0]) < many) continue;
    goes_on = goes_on || WriteBuffer::Cursor(&buffer, first).change().key > last_keys_[kind];
    cuts.insert(cuts.end(), {first, std::string(1, static_cast<char>(kind + 1))});
  }
  return goes_on ? cuts : std::vector<std::string>();
}

absl::Status RocksdbState::WriteTable(const std::string& file, const std::string& end,
                                      WriteBuffer::Cursor* at) {
  // After a crash, this may be a second name of a table file. To write over it would destroy that.
  const StateFiles io(options_.env->GetFileSystem());
  JFS_ASSIGN_OR_RETURN(const bool left_over, io.Exists(file));
  if (left_over) JFS_RETURN_IF_ERROR(io.RemoveFile(file));

  const rocksdb::Options options = db_->GetOptions();
  rocksdb::SstFileWriter table(rocksdb::EnvOptions(options), options, db_->DefaultColumnFamily(),
                               /*invalidate_page_cache=*/false, rocksdb::Env::IO_HIGH);
  rocksdb::Status status = table.Open(file);
  std::array<std::string_view, 256> last;
  for (; status.ok() && at->Valid(); at->Next()) {
    const auto [key, value] = at->change();
    if (!end.empty() && key >= end) break;
    if (!key.empty()) last[static_cast<uint8_t>(key[0])] = key;
    status = value ? table.Put(ToSlice(key), ToSlice(*value)) : table.Delete(ToSlice(key));
  }
  for (size_t kind = 0; kind < last.size(); ++kind) {
    if (!last[kind].empty()) last_keys_[kind] = last[kind];
  }
  return FromRocksdb(status.ok() ? table.Finish() : status, "write", path_);
}

absl::Status RocksdbState::Ingest(const WriteBuffer& buffer) {
  std::vector<std::string> ends = ChooseCuts(buffer);
  ends.emplace_back();
  std::vector<std::string> files;
  WriteBuffer::Cursor at(&buffer, "");
  for (const std::string& end : ends) {
    if (!at.Valid() || (!end.empty() && at.change().key >= end)) continue;
    files.push_back(os::JoinPath(path_, kIncomingFile + std::string(files.size(), '+')));
    JFS_RETURN_IF_ERROR(WriteTable(files.back(), end, &at));
  }
  rocksdb::IngestExternalFileOptions ingest;
  ingest.move_files = true;
  ingest.write_global_seqno = false;  // the MANIFEST has it, and the file stays as it was synced
  // One record of the MANIFEST has all files.
  return FromRocksdb(db_->IngestExternalFile(files, ingest), "write", path_);
}

void RocksdbState::StopWriter() {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    stop_ = true;
  }
  changed_.notify_all();
  std::exchange(writer_, std::nullopt)->join();
}

absl::StatusOr<raft::EntryId> RocksdbState::Flush() {
  JFS_RETURN_IF_ERROR(WriteOut());
  return Persisted();
}

absl::StatusOr<raft::EntryId> RocksdbState::Persisted() const {
  std::string row;
  const rocksdb::Status status = db_->Get(rocksdb::ReadOptions(), options_.applied_key, &row);
  if (status.IsNotFound()) return raft::EntryId{};
  if (!status.ok()) return FromRocksdb(status, "read the applied position of", path_);
  return options_.decode_applied(row);
}

absl::Status RocksdbState::Checkpoint(const std::string& path) {
  JFS_RETURN_IF_ERROR(WriteOut());
  rocksdb::Checkpoint* raw = nullptr;
  rocksdb::Status status = rocksdb::Checkpoint::Create(db_.get(), &raw);
  const std::unique_ptr<rocksdb::Checkpoint> checkpoint(raw);
  if (status.ok()) status = checkpoint->CreateCheckpoint(path);
  return FromRocksdb(status, absl::StrCat("make checkpoint ", path, " of"), path_);
}

void RocksdbState::Abandon() {
  StopWriter();
  rocksdb::CancelAllBackgroundWork(db_.get(), /*wait=*/true);
  const std::lock_guard<std::mutex> lock(mutex_);
  open_ = to_insert_ = nullptr;
  sealed_.clear();
  failed_ = absl::FailedPreconditionError(absl::StrCat("the state in ", path_, " is closed"));
  db_.reset();
}

}  // namespace jfs::storage
