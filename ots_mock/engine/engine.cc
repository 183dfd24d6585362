#include "ots_mock/engine/engine.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"

#include "core/base/check.h"
#include "core/base/codec.h"
#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/kv/overlay.h"
#include "core/kv/state_store.h"
#include "core/kv/write_batch.h"
#include "core/ots/error.h"
#include "core/ots/filter.h"
#include "core/ots/parse_message.h"
#include "core/ots/plain_buffer.h"
#include "core/ots/proto/tablestore.pb.h"
#include "core/ots/requests.h"
#include "ots_mock/engine/filter_match.h"
#include "ots_mock/engine/stored_row.h"
#include "ots_mock/engine/table.h"

namespace jfs::ots_mock {
namespace {

namespace wire = ots::wire;
using ots::ErrorCode;
using ots::RowChange;
using ots::ValueType;

constexpr uint64_t kCapacityUnitBytes = 4096;

// The store: 'm' + name -> table, 'n' -> the next table's id, 'r' + table id + key -> row,
// 'a' + table id -> the last automatic key.
constexpr char kTablePrefix[] = "m";
constexpr char kTablePrefixEnd[] = "n";
constexpr char kNextTableIdKey[] = "n";

struct Transaction {
  std::string id;
  std::string table;
  std::string partition;  // the prefix of all keys that it may use
  int64_t expires_millis = 0;
  uint64_t written_bytes = 0;
  kv::WriteBatch writes;
};

// A write of one row. It is decoded, and checked as far as possible without the stored row.
struct PreparedWrite {
  ots::RowChange::Kind kind = ots::RowChange::Kind::kPut;
  ots::Row row;
  ots::Condition condition;
  ots::wire::ReturnContent return_content;
};

// The answer to the write of a row.
struct WriteAnswer {
  ots::wire::ConsumedCapacity consumed;
  std::optional<std::string> row;  // a PlainBuffer
};

// Decodes the message of a request, or returns the service's error.
template <typename Message>
Refusal ReadMessage(std::string_view body, Message* message) {
  if (ots::ParseMessage(body, message)) return std::nullopt;
  return ots::MakeError(ots::ErrorCode::kParameterInvalid,
                        "Parse PBMessage from RawString failed.");
}

void SetCapacity(int64_t read, int64_t write, ots::wire::ConsumedCapacity* out) {
  out->mutable_capacity_unit()->set_read(static_cast<int32_t>(read));
  out->mutable_capacity_unit()->set_write(static_cast<int32_t>(write));
}

// Returns the capacity units for so many bytes: one for each 4 KiB, and at least one.
int64_t CapacityUnits(uint64_t bytes) {
  return static_cast<int64_t>(
      std::max<uint64_t>(1, (bytes + kCapacityUnitBytes - 1) / kCapacityUnitBytes));
}

std::string TableKey(const std::string& name) { return kTablePrefix + name; }

// The rows of a dropped table are deleted in batches of this size.
constexpr int kDropBatchRows = 10'000;

void FillThroughput(const Table& table, wire::ReservedThroughputDetails* out) {
  const wire::CapacityUnit& reserved = table.definition.reserved_throughput().capacity_unit();
  out->mutable_capacity_unit()->set_read(reserved.read());
  out->mutable_capacity_unit()->set_write(reserved.write());
  out->set_last_increase_time(table.created_millis / 1000);
}

bool HasPagination(const ots::Filter& filter) {
  return filter.kind == ots::Filter::Kind::kPagination ||
         std::any_of(filter.operands.begin(), filter.operands.end(), HasPagination);
}

bool HasIncrement(const ots::Row& row) {
  return std::any_of(row.cells.begin(), row.cells.end(), [](const ots::Cell& cell) {
    return cell.operation == ots::CellOperation::kIncrement;
  });
}

bool HasPlaceholder(const ots::PrimaryKey& key) {
  return std::any_of(key.begin(), key.end(), [](const ots::KeyColumn& column) {
    return column.value.is(ValueType::kAutoIncrement);
  });
}

void FillError(const ots::ServiceError& error, wire::Error* out) {
  out->set_code(error.code);
  out->set_message(error.message);
}

template <typename Response>
std::string WriteResponse(const WriteAnswer& answer) {
  Response out;
  *out.mutable_consumed() = answer.consumed;
  if (answer.row.has_value()) out.set_row(*answer.row);
  return out.SerializeAsString();
}

void FillRow(const Refusal& refusal, const WriteAnswer& answer,
             wire::RowInBatchWriteRowResponse* out) {
  out->set_is_ok(!refusal.has_value());
  if (refusal.has_value()) {
    FillError(*refusal, out->mutable_error());
    return;
  }
  *out->mutable_consumed() = answer.consumed;
  if (answer.row.has_value()) out->set_row(*answer.row);
}

constexpr int kMaxColumnsToGet = 1024;

// Reads which parts of a row are requested. All three requests have the same fields for it.
template <typename Request>
Refusal ReadSelection(const Request& in, Selection* out) {
  if (in.columns_to_get_size() > kMaxColumnsToGet) {
    return Invalid(Concat("The number of columns from the request exceeds the limit, limit count: ",
                          kMaxColumnsToGet, ", column count: ", in.columns_to_get_size(), "."));
  }
  for (const std::string& name : in.columns_to_get()) {
    if (!IsName(name)) return Invalid(Concat("Invalid column name: ", name, "."));
    out->columns.insert(name);
  }
  if (!in.has_max_versions() && !in.has_time_range()) {
    return Invalid("No version condition is specified while querying row.");
  }
  if (in.has_max_versions()) {
    if (in.max_versions() < 1) return Invalid("The max versions must be greater than 0.");
    out->max_versions = in.max_versions();
  }
  if (in.has_time_range()) {
    const wire::TimeRange& range = in.time_range();
    if (range.has_specific_time()) {
      if (range.has_start_time() || range.has_end_time()) {
        return Invalid("A specific time and a time range exclude each other.");
      }
      out->specific_time = range.specific_time();
    } else {
      if (!range.has_start_time() || !range.has_end_time()) {
        return Invalid("A time range needs both ends.");
      }
      if (range.start_time() >= range.end_time()) {
        return Invalid("The start of a time range must be less than its end.");
      }
      out->start_time = range.start_time();
      out->end_time = range.end_time();
    }
  }
  if (in.has_start_column()) out->start_column = in.start_column();
  if (in.has_end_column()) out->end_column = in.end_column();
  if (in.has_filter() && !in.filter().empty()) {
    absl::StatusOr<ots::Filter> filter = ots::DecodeFilter(in.filter());
    if (!filter.ok()) return Invalid(ToStd(filter.status().message()));
    if (HasRegex(*filter)) return Invalid("This mock has no regular expressions in filters.");
    out->filter = *std::move(filter);
  }
  return std::nullopt;
}

// Decodes a key of a request. It is a row without cells.
Refusal ReadKey(const std::string& bytes, ots::PrimaryKey* key) {
  absl::StatusOr<ots::Row> row = ots::DecodeRow(bytes);
  if (!row.ok()) return Invalid(ToStd(row.status().message()));
  *key = std::move(row->primary_key);
  return std::nullopt;
}

}  // namespace

class Engine::Impl {
 public:
  Impl(const EngineOptions& options, kv::StateStore* store) : options_(options), store_(store) {}
  absl::Status Load();
  absl::StatusOr<ots::Answer> Execute(const ots::Request& request, WallMillis now,
                                      const FailsRow& fails_row);
  size_t tables() const { return tables_.size(); }
  size_t open_transactions() const { return transactions_.size(); }

 private:
  // These functions decode `body`. They fill in the answer, or return the error.
  Refusal CreateTable(std::string_view body, std::string* answer);
  Refusal UpdateTable(std::string_view body, std::string* answer);
  Refusal DescribeTable(std::string_view body, std::string* answer);
  Refusal ListTable(std::string_view body, std::string* answer);
  Refusal DeleteTable(std::string_view body, std::string* answer);
  Refusal ComputeSplitPoints(std::string_view body, std::string* answer);
  Refusal PutRow(std::string_view body, std::string* answer);
  Refusal UpdateRow(std::string_view body, std::string* answer);
  Refusal DeleteRow(std::string_view body, std::string* answer);
  Refusal BatchWriteRow(std::string_view body, std::string* answer, const FailsRow& fails_row);
  Refusal GetRow(std::string_view body, std::string* answer);
  Refusal BatchGetRow(std::string_view body, std::string* answer);
  Refusal GetRange(std::string_view body, std::string* answer);
  Refusal StartLocalTransaction(std::string_view body, std::string* answer);
  Refusal CommitTransaction(std::string_view body, std::string* answer);
  Refusal AbortTransaction(std::string_view body, std::string* answer);

  Refusal FindTable(const std::string& name, Table** table);

  // Prepare checks the request itself. Apply checks it against the stored row, and adds the change
  // to `batch`. It sees earlier changes in `batch`. If it refuses the write, `batch` is unchanged.
  Refusal Prepare(const Table& table, ots::RowChange::Kind kind, const std::string& row,
                  const ots::wire::Condition& condition,
                  const ots::wire::ReturnContent& return_content, PreparedWrite* out) const;
  Refusal Apply(const Table& table, PreparedWrite write, bool in_transaction, kv::WriteBatch* batch,
                WriteAnswer* answer);
  // Executes a whole single-row operation.
  Refusal WriteOne(const std::string& table, ots::RowChange::Kind kind, const std::string& row,
                   const ots::wire::Condition& condition,
                   const ots::wire::ReturnContent& return_content, bool has_transaction,
                   const std::string& transaction, WriteAnswer* answer);
  Refusal ChooseAutoIncrement(const Table& table, PreparedWrite* write, kv::WriteBatch* batch);
  Refusal CheckBatchSize(const ots::wire::BatchWriteRowRequest& request, size_t bytes) const;
  void WriteAtomically(const Table& table, const ots::wire::TableInBatchWriteRowRequest& in,
                       std::vector<PreparedWrite> writes, bool in_transaction,
                       kv::WriteBatch* batch, ots::wire::TableInBatchWriteRowResponse* out);

  Refusal ReadOne(const Table& table, const std::string& key, const Selection& selection,
                  const kv::View& view, ots::wire::ConsumedCapacity* consumed, std::string* row);

  // Finds the open transaction with this id, or returns the service's error.
  Refusal FindTransaction(const std::string& id, Transaction** transaction);
  // Checks that `transaction` may write a row with this key, or read it. Null: a write outside of
  // any transaction.
  Refusal CheckAccess(const Table& table, const ots::PrimaryKey& key,
                      const Transaction* transaction, bool write) const;
  void DropExpiredTransactions();
  void Forget(const std::string& transaction);

  // Returns a row of the view, or nothing. Keeps an error of the store in store_status_.
  std::optional<ots::Row> Load(const kv::View& view, const std::string& stored_key);
  void Commit(const kv::WriteBatch& batch);
  bool Failed(const absl::Status& status) {
    if (store_status_.ok()) store_status_ = status;
    return !status.ok();
  }
  int64_t now() const { return now_millis_; }

  const EngineOptions options_;
  kv::StateStore* const store_;
  const kv::WriteBatch no_writes_;
  absl::Status store_status_;
  int64_t now_millis_ = 0;
  uint32_t next_table_id_ = 1;
  uint64_t next_transaction_ = 1;
  std::map<std::string, Table> tables_;
  std::map<std::string, Transaction> transactions_;  // by id
  std::map<std::string, std::string> locks_;         // partition prefix -> transaction id
};

absl::Status Engine::Impl::Load() {
  std::string next;
  bool found = false;
  JFS_RETURN_IF_ERROR(store_->Get(kNextTableIdKey, &next, &found));
  if (found) {
    Decoder in(next);
    next_table_id_ = in.U32();
    if (!in.Done()) return absl::DataLossError("the stored number of the next table is corrupt");
  }
  const std::unique_ptr<kv::Iterator> it = store_->Scan(kTablePrefix, kTablePrefixEnd);
  for (; it->Valid(); it->Next()) {
    JFS_ASSIGN_OR_RETURN(Table table, DecodeTable(it->value()));
    std::string name = table.name();
    tables_.insert_or_assign(std::move(name), std::move(table));
  }
  return it->status();
}

absl::StatusOr<ots::Answer> Engine::Impl::Execute(const ots::Request& request, WallMillis now,
                                                  const FailsRow& fails_row) {
  now_millis_ = static_cast<int64_t>(now.value);
  DropExpiredTransactions();
  Refusal refusal;
  std::string body;
  switch (request.operation) {
    case ots::Operation::kCreateTable:
      refusal = CreateTable(request.body, &body);
      break;
    case ots::Operation::kUpdateTable:
      refusal = UpdateTable(request.body, &body);
      break;
    case ots::Operation::kDescribeTable:
      refusal = DescribeTable(request.body, &body);
      break;
    case ots::Operation::kListTable:
      refusal = ListTable(request.body, &body);
      break;
    case ots::Operation::kDeleteTable:
      refusal = DeleteTable(request.body, &body);
      break;
    case ots::Operation::kGetRow:
      refusal = GetRow(request.body, &body);
      break;
    case ots::Operation::kPutRow:
      refusal = PutRow(request.body, &body);
      break;
    case ots::Operation::kUpdateRow:
      refusal = UpdateRow(request.body, &body);
      break;
    case ots::Operation::kDeleteRow:
      refusal = DeleteRow(request.body, &body);
      break;
    case ots::Operation::kBatchGetRow:
      refusal = BatchGetRow(request.body, &body);
      break;
    case ots::Operation::kBatchWriteRow:
      refusal = BatchWriteRow(request.body, &body, fails_row);
      break;
    case ots::Operation::kGetRange:
      refusal = GetRange(request.body, &body);
      break;
    case ots::Operation::kStartLocalTransaction:
      refusal = StartLocalTransaction(request.body, &body);
      break;
    case ots::Operation::kCommitTransaction:
      refusal = CommitTransaction(request.body, &body);
      break;
    case ots::Operation::kAbortTransaction:
      refusal = AbortTransaction(request.body, &body);
      break;
    case ots::Operation::kComputeSplitPointsBySize:
      refusal = ComputeSplitPoints(request.body, &body);
      break;
    case ots::Operation::kBulkImport:
    case ots::Operation::kBulkExport:
    case ots::Operation::kListStream:
    case ots::Operation::kDescribeStream:
    case ots::Operation::kGetShardIterator:
    case ots::Operation::kGetStreamRecord:
      refusal =
          Invalid(Concat("Unsupported operation: ", ots::OperationName(request.operation), "."));
      break;
  }
  if (!store_status_.ok()) return store_status_;
  ots::Answer answer;
  if (refusal.has_value()) {
    answer.error = *std::move(refusal);
  } else {
    answer.body = std::move(body);
  }
  return answer;
}

std::optional<ots::Row> Engine::Impl::Load(const kv::View& view, const std::string& stored_key) {
  std::string bytes;
  bool found = false;
  if (Failed(view.Get(stored_key, &bytes, &found)) || !found) return std::nullopt;
  absl::StatusOr<ots::Row> row = ots::DecodeRow(bytes);
  if (Failed(row.status())) return std::nullopt;
  return *std::move(row);
}

void Engine::Impl::Commit(const kv::WriteBatch& batch) {
  if (!batch.empty()) Failed(store_->Write(batch));
}

Refusal Engine::Impl::FindTable(const std::string& name, Table** table) {
  const auto found = tables_.find(name);
  if (found == tables_.end()) return ots::MakeError(ots::ErrorCode::kObjectNotExist);
  *table = &found->second;
  return std::nullopt;
}

// ---- Tables ----

Refusal Engine::Impl::CreateTable(std::string_view body, std::string* answer) {
  Table table;
  if (Refusal refusal = ReadMessage(body, &table.definition)) return refusal;
  if (Refusal refusal = CheckDefinition(table.definition)) return refusal;
  if (tables_.count(table.name()) > 0) return ots::MakeError(ots::ErrorCode::kObjectAlreadyExist);
  if (tables_.size() >= options_.max_tables) return ots::MakeError(ots::ErrorCode::kQuotaExhausted);
  table.id = next_table_id_++;
  table.created_millis = now();
  Complete(&table);
  kv::WriteBatch batch;
  std::string next;
  Encoder(&next).U32(next_table_id_);
  batch.Put(kNextTableIdKey, next);
  batch.Put(TableKey(table.name()), EncodeTable(table));
  Commit(batch);
  std::string name = table.name();
  tables_.emplace(std::move(name), std::move(table));
  *answer = wire::CreateTableResponse().SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::UpdateTable(std::string_view body, std::string* answer) {
  wire::UpdateTableRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Table* table = nullptr;
  if (Refusal refusal = FindTable(in.table_name(), &table)) return refusal;
  if (!in.has_reserved_throughput() && !in.has_table_options() && !in.has_stream_spec()) {
    return Invalid("No parameter is specified in UpdateTable.");
  }
  if (in.has_stream_spec() && in.stream_spec().enable_stream()) {
    return Invalid("This mock has no streams.");
  }
  if (in.has_table_options()) {
    const wire::TableOptions& options = in.table_options();
    if (!options.has_time_to_live() && !options.has_max_versions() &&
        !options.has_deviation_cell_version_in_sec()) {
      return Invalid("No parameter is specified in table options.");
    }
    if (Refusal refusal = CheckOptions(options)) return refusal;
    table->definition.mutable_table_options()->MergeFrom(options);
  }
  if (in.has_reserved_throughput()) {
    table->definition.mutable_reserved_throughput()->MergeFrom(in.reserved_throughput());
  }
  kv::WriteBatch batch;
  batch.Put(TableKey(table->name()), EncodeTable(*table));
  Commit(batch);
  wire::UpdateTableResponse out;
  FillThroughput(*table, out.mutable_reserved_throughput_details());
  *out.mutable_table_options() = table->definition.table_options();
  out.mutable_stream_details()->set_enable_stream(false);
  *answer = out.SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::DescribeTable(std::string_view body, std::string* answer) {
  wire::DescribeTableRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Table* table = nullptr;
  if (Refusal refusal = FindTable(in.table_name(), &table)) return refusal;
  wire::DescribeTableResponse out;
  *out.mutable_table_meta() = table->definition.table_meta();
  FillThroughput(*table, out.mutable_reserved_throughput_details());
  *out.mutable_table_options() = table->definition.table_options();
  out.set_table_status(wire::TABLE_ACTIVE);
  out.mutable_stream_details()->set_enable_stream(false);
  out.set_creation_time(table->created_millis * 1000);
  *answer = out.SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::ListTable(std::string_view body, std::string* answer) {
  wire::ListTableRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  wire::ListTableResponse out;
  for (const auto& [name, table] : tables_) out.add_table_names(name);
  *answer = out.SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::DeleteTable(std::string_view body, std::string* answer) {
  wire::DeleteTableRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Table* table = nullptr;
  if (Refusal refusal = FindTable(in.table_name(), &table)) return refusal;
  const std::string begin = TablePrefix(*table);
  const std::string end = TableEnd(*table);
  std::vector<std::string> ended;
  for (const auto& [id, transaction] : transactions_) {
    if (transaction.table == in.table_name()) ended.push_back(id);
  }
  for (const std::string& id : ended) Forget(id);
  // Delete the table first. If a crash leaves rows behind, they belong to a table id that is never
  // reused.
  kv::WriteBatch batch;
  batch.Delete(TableKey(in.table_name()));
  Commit(batch);
  tables_.erase(in.table_name());
  while (store_status_.ok()) {
    batch.Clear();
    const std::unique_ptr<kv::Iterator> it = store_->Scan(begin, end);
    for (int i = 0; i < kDropBatchRows && it->Valid(); ++i, it->Next()) batch.Delete(it->key());
    if (Failed(it->status()) || batch.empty()) break;
    Commit(batch);
  }
  *answer = wire::DeleteTableResponse().SerializeAsString();
  return std::nullopt;
}

// Returns one split, because each table of this engine has only one.
Refusal Engine::Impl::ComputeSplitPoints(std::string_view body, std::string* answer) {
  wire::ComputeSplitPointsBySizeRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Table* table = nullptr;
  if (Refusal refusal = FindTable(in.table_name(), &table)) return refusal;
  if (in.split_size() <= 0) return Invalid("SplitSize must be greater than 0.");
  wire::ComputeSplitPointsBySizeResponse out;
  SetCapacity(1, 0, out.mutable_consumed());
  *out.mutable_schema() = table->definition.table_meta().primary_key();
  wire::SplitLocation* const location = out.add_locations();
  location->set_location("mock");
  location->set_repeat(1);
  *answer = out.SerializeAsString();
  return std::nullopt;
}

// ---- Writes ----

Refusal Engine::Impl::Prepare(const Table& table, RowChange::Kind kind, const std::string& row,
                              const wire::Condition& condition,
                              const wire::ReturnContent& return_content, PreparedWrite* out) const {
  absl::StatusOr<ots::Row> decoded = ots::DecodeRow(row);
  if (!decoded.ok()) return Invalid(ToStd(decoded.status().message()));
  out->kind = kind;
  out->row = *std::move(decoded);
  out->return_content = return_content;
  out->condition.existence = static_cast<ots::Existence>(condition.row_existence());
  if (condition.has_column_condition()) {
    absl::StatusOr<ots::Filter> filter = ots::DecodeFilter(condition.column_condition());
    if (!filter.ok()) return Invalid(ToStd(filter.status().message()));
    if (HasRegex(*filter)) return Invalid("This mock has no regular expressions in conditions.");
    if (HasPagination(*filter)) return Invalid("A pagination is no condition.");
    out->condition.columns = *std::move(filter);
  }
  return CheckCells(table, out->row, kind, now());
}

Refusal Engine::Impl::ChooseAutoIncrement(const Table& table, PreparedWrite* write,
                                          kv::WriteBatch* batch) {
  if (!HasPlaceholder(write->row.primary_key)) return std::nullopt;
  if (write->kind == RowChange::Kind::kDelete) {
    return Invalid("The placeholder of an auto-increment column can't be used in DeleteRow.");
  }
  if (write->condition.existence != ots::Existence::kIgnore ||
      write->condition.columns.has_value()) {
    return Invalid("A write with the placeholder of an auto-increment column has no condition.");
  }
  // Use one counter for each table. So the numbers are unique and increase within a partition key,
  // but have gaps. The counter is always at least the time in microseconds.
  std::string key = "a";
  Encoder(&key).U32(table.id);
  const kv::Overlay view(store_, batch);
  std::string stored;
  bool found = false;
  if (Failed(view.Get(key, &stored, &found))) return std::nullopt;
  uint64_t next = static_cast<uint64_t>(now()) * 1000;
  if (found) next = std::max(next, Decoder(stored).U64() + 1);
  std::string encoded;
  Encoder(&encoded).U64(next);
  batch->Put(key, encoded);
  write->row.primary_key[*table.auto_increment()].value =
      ots::Value::Integer(static_cast<int64_t>(next));
  return std::nullopt;
}

Refusal Engine::Impl::Apply(const Table& table, PreparedWrite write, bool in_transaction,
                            kv::WriteBatch* batch, WriteAnswer* answer) {
  if (Refusal refusal = CheckKey(table, write.row.primary_key, KeyUse::kWrite)) return refusal;
  if (table.auto_increment().has_value() && in_transaction) {
    return Invalid("Tables with an auto-increment column have no local transactions.");
  }
  if (Refusal refusal = ChooseAutoIncrement(table, &write, batch)) return refusal;
  const std::string key = StoredKey(table, write.row.primary_key);
  const kv::Overlay view(store_, batch);
  const bool conditional =
      write.condition.existence != ots::Existence::kIgnore || write.condition.columns.has_value();
  std::optional<ots::Row> before;
  if (conditional || write.kind != RowChange::Kind::kPut) before = Load(view, key);
  if (!store_status_.ok()) return std::nullopt;  // the caller reports it
  if (before.has_value() && !Exists(table, *before, now())) before.reset();

  const bool existence_holds =
      write.condition.existence == ots::Existence::kIgnore ||
      (write.condition.existence == ots::Existence::kExpectExist) == before.has_value();
  if (!existence_holds) return ots::MakeError(ErrorCode::kConditionCheckFail);
  if (write.condition.columns.has_value()) {
    const std::vector<ots::Cell> cells =
        before.has_value() ? VisibleCells(table, *before, now()) : std::vector<ots::Cell>();
    if (!Matches(*write.condition.columns, cells)) {
      return ots::MakeError(ErrorCode::kConditionCheckFail);
    }
  }

  std::set<std::string> touched;
  std::optional<ots::Row> after;
  switch (write.kind) {
    case RowChange::Kind::kPut:
      after = AfterPut(table, write.row, now());
      break;
    case RowChange::Kind::kUpdate:
      if (Refusal refusal = AfterUpdate(table, before.has_value() ? &*before : nullptr, write.row,
                                        now(), &after, &touched)) {
        return refusal;
      }
      break;
    case RowChange::Kind::kDelete:
      break;
  }
  if (after.has_value()) {
    batch->Put(key, ots::EncodeRow(*after));
  } else if (before.has_value()) {
    batch->Delete(key);
  }

  const uint64_t key_bytes = KeyBytes(write.row.primary_key);
  SetCapacity(conditional ? CapacityUnits(key_bytes) : 0, CapacityUnits(RowBytes(write.row)),
              &answer->consumed);
  switch (write.return_content.return_type()) {
    case wire::RETURN_NONE:
      break;
    case wire::RETURN_PRIMARY_KEY:
      answer->row = ots::EncodeKey(write.row.primary_key);
      break;
    case wire::RETURN_AFTER_MODIFY: {
      ots::Row changed;
      changed.primary_key = write.row.primary_key;
      for (const std::string& name : write.return_content.return_column_names()) {
        const ots::Cell* const cell = after.has_value() ? FindCell(*after, name) : nullptr;
        if (cell != nullptr && touched.count(name) > 0) changed.cells.push_back(*cell);
      }
      answer->row = ots::EncodeRow(changed);
      break;
    }
  }
  return std::nullopt;
}

Refusal Engine::Impl::WriteOne(const std::string& table_name, RowChange::Kind kind,
                               const std::string& row, const wire::Condition& condition,
                               const wire::ReturnContent& return_content, bool has_transaction,
                               const std::string& transaction_id, WriteAnswer* answer) {
  Table* table = nullptr;
  if (Refusal refusal = FindTable(table_name, &table)) return refusal;
  PreparedWrite write;
  if (Refusal refusal = Prepare(*table, kind, row, condition, return_content, &write)) {
    return refusal;
  }
  Transaction* transaction = nullptr;
  if (has_transaction) {
    if (Refusal refusal = FindTransaction(transaction_id, &transaction)) return refusal;
  }
  if (Refusal refusal = CheckKey(*table, write.row.primary_key, KeyUse::kWrite)) return refusal;
  if (Refusal refusal = CheckAccess(*table, write.row.primary_key, transaction, true)) {
    return refusal;
  }
  if (transaction == nullptr) {
    kv::WriteBatch batch;
    if (Refusal refusal = Apply(*table, std::move(write), false, &batch, answer)) return refusal;
    Commit(batch);
    return std::nullopt;
  }
  const uint64_t bytes = RowBytes(write.row);
  if (transaction->written_bytes + bytes > options_.max_transaction_bytes) {
    return ots::MakeError(ErrorCode::kOutOfTransactionDataSizeLimit);
  }
  if (Refusal refusal = Apply(*table, std::move(write), true, &transaction->writes, answer)) {
    return refusal;
  }
  transaction->written_bytes += bytes;
  return std::nullopt;
}

Refusal Engine::Impl::PutRow(std::string_view body, std::string* answer) {
  wire::PutRowRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  WriteAnswer out;
  if (Refusal refusal =
          WriteOne(in.table_name(), RowChange::Kind::kPut, in.row(), in.condition(),
                   in.return_content(), in.has_transaction_id(), in.transaction_id(), &out)) {
    return refusal;
  }
  *answer = WriteResponse<wire::PutRowResponse>(out);
  return std::nullopt;
}

Refusal Engine::Impl::UpdateRow(std::string_view body, std::string* answer) {
  wire::UpdateRowRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  WriteAnswer out;
  if (Refusal refusal =
          WriteOne(in.table_name(), RowChange::Kind::kUpdate, in.row_change(), in.condition(),
                   in.return_content(), in.has_transaction_id(), in.transaction_id(), &out)) {
    return refusal;
  }
  *answer = WriteResponse<wire::UpdateRowResponse>(out);
  return std::nullopt;
}

Refusal Engine::Impl::DeleteRow(std::string_view body, std::string* answer) {
  wire::DeleteRowRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  WriteAnswer out;
  if (Refusal refusal =
          WriteOne(in.table_name(), RowChange::Kind::kDelete, in.primary_key(), in.condition(),
                   in.return_content(), in.has_transaction_id(), in.transaction_id(), &out)) {
    return refusal;
  }
  *answer = WriteResponse<wire::DeleteRowResponse>(out);
  return std::nullopt;
}

Refusal Engine::Impl::CheckBatchSize(const wire::BatchWriteRowRequest& in, size_t bytes) const {
  int rows = 0;
  for (const wire::TableInBatchWriteRowRequest& table : in.tables()) {
    if (table.rows_size() == 0) {
      return Invalid(Concat("No operation is specified for table:'", table.table_name(), "'."));
    }
    rows += table.rows_size();
  }
  if (rows == 0) return Invalid("No row is specified in BatchWriteRow.");
  if (rows > static_cast<int>(ots::kMaxBatchWriteRows)) {
    return Invalid(Concat("Rows count exceeds the upper limit: ", ots::kMaxBatchWriteRows, "."));
  }
  if (bytes > ots::kMaxBatchWriteBytes) {
    return Invalid(
        Concat("The total data size of BatchWriteRow request exceeds the limit, limit size: ",
               ots::kMaxBatchWriteBytes, ", data size: ", bytes, "."));
  }
  return std::nullopt;
}

void Engine::Impl::WriteAtomically(const Table& table, const wire::TableInBatchWriteRowRequest& in,
                                   std::vector<PreparedWrite> writes, bool in_transaction,
                                   kv::WriteBatch* batch, wire::TableInBatchWriteRowResponse* out) {
  Refusal refusal;
  for (const PreparedWrite& write : writes) {
    if (!refusal) refusal = CheckKey(table, write.row.primary_key, KeyUse::kWrite);
    if (!refusal && write.row.primary_key.front() != writes.front().row.primary_key.front()) {
      refusal = ots::MakeError(ErrorCode::kDataOutOfRange);
    }
  }
  kv::WriteBatch all;
  all.Append(*batch);
  std::vector<WriteAnswer> answers(writes.size());
  for (size_t i = 0; i < writes.size() && !refusal; ++i) {
    refusal = Apply(table, std::move(writes[i]), in_transaction, &all, &answers[i]);
  }
  for (int i = 0; i < in.rows_size(); ++i) {
    FillRow(refusal, answers[static_cast<size_t>(i)], out->add_rows());
  }
  if (!refusal) *batch = std::move(all);
}

Refusal Engine::Impl::BatchWriteRow(std::string_view body, std::string* answer,
                                    const FailsRow& fails_row) {
  wire::BatchWriteRowRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  if (Refusal refusal = CheckBatchSize(in, body.size())) return refusal;
  Transaction* transaction = nullptr;
  if (in.has_transaction_id()) {
    if (Refusal refusal = FindTransaction(in.transaction_id(), &transaction)) return refusal;
    if (in.tables_size() != 1 || in.tables(0).table_name() != transaction->table) {
      return ots::MakeError(ErrorCode::kDataOutOfRange);
    }
    if (transaction->written_bytes + body.size() > options_.max_transaction_bytes) {
      return ots::MakeError(ErrorCode::kOutOfTransactionDataSizeLimit);
    }
  }

  // Check the request itself first. An error here fails all of it, before anything is written.
  std::set<std::string> names;
  std::vector<std::vector<PreparedWrite>> prepared;
  for (const wire::TableInBatchWriteRowRequest& table_in : in.tables()) {
    if (!names.insert(table_in.table_name()).second) {
      return Invalid(Concat("Duplicated table name: ", table_in.table_name(), "."));
    }
    std::vector<PreparedWrite>& writes = prepared.emplace_back();
    Table* table = nullptr;
    if (FindTable(table_in.table_name(), &table)) continue;
    std::map<std::string, const PreparedWrite*> by_key;
    writes.resize(static_cast<size_t>(table_in.rows_size()));
    for (int i = 0; i < table_in.rows_size(); ++i) {
      const wire::RowInBatchWriteRowRequest& row = table_in.rows(i);
      PreparedWrite& write = writes[static_cast<size_t>(i)];
      if (Refusal refusal =
              Prepare(*table, static_cast<RowChange::Kind>(row.type()), row.row_change(),
                      row.condition(), row.return_content(), &write)) {
        return refusal;
      }
      if (HasPlaceholder(write.row.primary_key)) continue;
      const auto [other, first] = by_key.emplace(ots::EncodeKey(write.row.primary_key), &write);
      if (first) continue;
      for (const PreparedWrite* const one :
           {other->second, static_cast<const PreparedWrite*>(&write)}) {
        if (one->condition.existence != ots::Existence::kIgnore) {
          return Invalid(
              "Repeated rows do not support row exist expectation check in BatchModify.");
        }
        if (one->condition.columns.has_value()) {
          return Invalid("Repeated rows do not support row condition check in BatchModify.");
        }
        if (HasIncrement(one->row)) {
          return Invalid("Repeated rows do not support increment in BatchModify.");
        }
      }
    }
  }

  wire::BatchWriteRowResponse out;
  kv::WriteBatch own;
  kv::WriteBatch* const batch = transaction != nullptr ? &transaction->writes : &own;
  size_t place = 0;
  for (int t = 0; t < in.tables_size(); ++t) {
    const wire::TableInBatchWriteRowRequest& table_in = in.tables(t);
    wire::TableInBatchWriteRowResponse* const table_out = out.add_tables();
    table_out->set_table_name(table_in.table_name());
    Table* table = nullptr;
    const Refusal no_table = FindTable(table_in.table_name(), &table);
    std::vector<PreparedWrite>& writes = prepared[static_cast<size_t>(t)];
    if (!no_table && in.is_atomic() && options_.honours_atomic_batches) {
      bool fails = false;
      Refusal refusal;
      for (const PreparedWrite& write : writes) {
        if (fails_row != nullptr && fails_row(place)) fails = true;
        ++place;
        if (!refusal) refusal = CheckKey(*table, write.row.primary_key, KeyUse::kWrite);
        if (!refusal) refusal = CheckAccess(*table, write.row.primary_key, transaction, true);
      }
      if (!refusal && fails) refusal = ots::MakeError(ErrorCode::kServerBusy);
      if (refusal) {
        for (size_t i = 0; i < writes.size(); ++i) FillRow(refusal, {}, table_out->add_rows());
      } else {
        WriteAtomically(*table, table_in, std::move(writes), transaction != nullptr, batch,
                        table_out);
      }
      continue;
    }
    for (int i = 0; i < table_in.rows_size(); ++i, ++place) {
      Refusal refusal = no_table;
      WriteAnswer row_answer;
      if (!refusal) {
        PreparedWrite& write = writes[static_cast<size_t>(i)];
        refusal = CheckKey(*table, write.row.primary_key, KeyUse::kWrite);
        if (!refusal) refusal = CheckAccess(*table, write.row.primary_key, transaction, true);
        if (!refusal && fails_row != nullptr && fails_row(place)) {
          refusal = ots::MakeError(ErrorCode::kServerBusy);
        }
        if (!refusal) {
          refusal = Apply(*table, std::move(write), transaction != nullptr, batch, &row_answer);
        }
      }
      FillRow(refusal, row_answer, table_out->add_rows());
    }
  }
  if (transaction != nullptr) {
    transaction->written_bytes += body.size();
  } else {
    Commit(own);
  }
  *answer = out.SerializeAsString();
  return std::nullopt;
}

// ---- Reads ----

Refusal Engine::Impl::ReadOne(const Table& table, const std::string& key_bytes,
                              const Selection& selection, const kv::View& view,
                              wire::ConsumedCapacity* consumed, std::string* row) {
  ots::PrimaryKey key;
  if (Refusal refusal = ReadKey(key_bytes, &key)) return refusal;
  if (Refusal refusal = CheckKey(table, key, KeyUse::kRead)) return refusal;
  const std::optional<ots::Row> stored = Load(view, StoredKey(table, key));
  std::optional<ots::Row> selected;
  if (stored.has_value()) selected = Select(table, *stored, selection, now());
  SetCapacity(CapacityUnits(selected.has_value() ? RowBytes(*selected) : KeyBytes(key)), 0,
              consumed);
  if (selected.has_value()) *row = ots::EncodeRow(*selected);
  return std::nullopt;
}

Refusal Engine::Impl::GetRow(std::string_view body, std::string* answer) {
  wire::GetRowRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Table* table = nullptr;
  if (Refusal refusal = FindTable(in.table_name(), &table)) return refusal;
  Selection selection;
  if (Refusal refusal = ReadSelection(in, &selection)) return refusal;
  const kv::WriteBatch* writes = &no_writes_;
  if (in.has_transaction_id()) {
    Transaction* transaction = nullptr;
    if (Refusal refusal = FindTransaction(in.transaction_id(), &transaction)) return refusal;
    ots::PrimaryKey key;
    if (Refusal refusal = ReadKey(in.primary_key(), &key)) return refusal;
    if (Refusal refusal = CheckKey(*table, key, KeyUse::kRead)) return refusal;
    if (Refusal refusal = CheckAccess(*table, key, transaction, false)) return refusal;
    writes = &transaction->writes;
  }
  wire::GetRowResponse out;
  const kv::Overlay view(store_, writes);
  if (Refusal refusal = ReadOne(*table, in.primary_key(), selection, view, out.mutable_consumed(),
                                out.mutable_row())) {
    return refusal;
  }
  *answer = out.SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::BatchGetRow(std::string_view body, std::string* answer) {
  wire::BatchGetRowRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  int rows = 0;
  std::set<std::string> names;
  std::vector<Selection> selections;
  for (const wire::TableInBatchGetRowRequest& table : in.tables()) {
    if (!names.insert(table.table_name()).second) {
      return Invalid(Concat("Duplicated table name: ", table.table_name(), "."));
    }
    if (table.primary_key_size() == 0) {
      return Invalid(Concat("No row is specified for table:'", table.table_name(), "'."));
    }
    rows += table.primary_key_size();
    if (Refusal refusal = ReadSelection(table, &selections.emplace_back())) return refusal;
  }
  if (rows == 0) return Invalid("No row specified in the request of BatchGetRow.");
  if (rows > static_cast<int>(ots::kMaxBatchReadRows)) {
    return Invalid(Concat("Rows count exceeds the upper limit: ", ots::kMaxBatchReadRows, "."));
  }
  wire::BatchGetRowResponse out;
  for (int t = 0; t < in.tables_size(); ++t) {
    wire::TableInBatchGetRowResponse* const table_out = out.add_tables();
    table_out->set_table_name(in.tables(t).table_name());
    Table* table = nullptr;
    const Refusal no_table = FindTable(in.tables(t).table_name(), &table);
    for (const std::string& key : in.tables(t).primary_key()) {
      wire::RowInBatchGetRowResponse* const row = table_out->add_rows();
      std::string bytes;
      Refusal refusal = no_table;
      if (!refusal) {
        refusal = ReadOne(*table, key, selections[static_cast<size_t>(t)], *store_,
                          row->mutable_consumed(), &bytes);
      }
      row->set_is_ok(!refusal.has_value());
      if (refusal.has_value()) {
        row->clear_consumed();
        row->mutable_error()->set_code(refusal->code);
        row->mutable_error()->set_message(refusal->message);
      } else {
        row->set_row(bytes);
      }
    }
  }
  *answer = out.SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::GetRange(std::string_view body, std::string* answer) {
  wire::GetRangeRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Table* table = nullptr;
  if (Refusal refusal = FindTable(in.table_name(), &table)) return refusal;
  Selection selection;
  if (Refusal refusal = ReadSelection(in, &selection)) return refusal;
  if (in.has_limit() && in.limit() <= 0) return Invalid("The limit must be greater than 0.");
  ots::PrimaryKey start;
  ots::PrimaryKey end;
  if (Refusal refusal = ReadKey(in.inclusive_start_primary_key(), &start)) return refusal;
  if (Refusal refusal = ReadKey(in.exclusive_end_primary_key(), &end)) return refusal;
  if (Refusal refusal = CheckKey(*table, start, KeyUse::kRange)) return refusal;
  if (Refusal refusal = CheckKey(*table, end, KeyUse::kRange)) return refusal;
  const std::string start_key = StoredKey(*table, start);
  const std::string end_key = StoredKey(*table, end);
  const bool forward = in.direction() == wire::FORWARD;
  if (forward && start_key >= end_key)
    return Invalid("Begin key must less than end key in FORWARD");
  if (!forward && start_key <= end_key) {
    return Invalid("Begin key must more than end key in BACKWARD");
  }
  const kv::WriteBatch* writes = &no_writes_;
  if (in.has_transaction_id()) {
    Transaction* transaction = nullptr;
    if (Refusal refusal = FindTransaction(in.transaction_id(), &transaction)) return refusal;
    if (Refusal refusal = CheckAccess(*table, start, transaction, false)) return refusal;
    if (Refusal refusal = CheckAccess(*table, end, transaction, false)) return refusal;
    writes = &transaction->writes;
  }
  const kv::Overlay view(store_, writes);

  std::string encoded;
  size_t rows = 0;
  std::optional<ots::PrimaryKey> next;
  uint64_t scanned_rows = 0;
  uint64_t scanned_bytes = 0;
  // Adds a row. Returns false if the page is full; then `next` is set to this row, which begins the
  // next page.
  const auto add = [&](std::string_view value) {
    absl::StatusOr<ots::Row> row = ots::DecodeRow(value);
    if (Failed(row.status())) return false;
    // An expired row does not exist, so the next page cannot begin with it.
    if (!Exists(*table, *row, now())) return true;
    if ((in.has_limit() && rows >= static_cast<size_t>(in.limit())) ||
        scanned_rows >= options_.max_scanned_rows || scanned_bytes >= options_.max_scanned_bytes) {
      next = row->primary_key;
      return false;
    }
    ++scanned_rows;
    scanned_bytes += RowBytes(*row);
    if (SelectsAll(*table, *row, selection)) {
      ots::AppendEncodedRow(value, &encoded);
      ++rows;
    } else if (const std::optional<ots::Row> selected = Select(*table, *row, selection, now())) {
      ots::AppendEncodedRow(ots::EncodeRow(*selected), &encoded);
      ++rows;
    }
    return true;
  };
  if (forward) {
    const std::unique_ptr<kv::Iterator> it = view.Scan(start_key, end_key);
    while (it->Valid() && add(it->value())) it->Next();
    Failed(it->status());
  } else {
    // Views can only be read forwards. So read the whole range, and keep the last keys. The start
    // is included, and the end is not.
    std::deque<std::string> last;
    const std::unique_ptr<kv::Iterator> it = view.Scan(end_key + '\0', start_key + '\0');
    for (; it->Valid(); it->Next()) {
      last.emplace_back(it->key());
      if (last.size() > options_.max_scanned_rows + 1) last.pop_front();
    }
    Failed(it->status());
    std::string value;
    bool found = true;
    while (!last.empty() && store_status_.ok()) {
      if (Failed(view.Get(last.back(), &value, &found)) || !found || !add(value)) break;
      last.pop_back();
    }
  }
  wire::GetRangeResponse out;
  SetCapacity(CapacityUnits(scanned_bytes), 0, out.mutable_consumed());
  out.set_rows(std::move(encoded));
  if (next.has_value()) out.set_next_start_primary_key(ots::EncodeKey(*next));
  *answer = out.SerializeAsString();
  return std::nullopt;
}

// ---- Local transactions ----

// A transaction is an exclusive lock on one partition key, and writes that wait for the commit.

Refusal Engine::Impl::StartLocalTransaction(std::string_view body, std::string* answer) {
  wire::StartLocalTransactionRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Table* table = nullptr;
  if (Refusal refusal = FindTable(in.table_name(), &table)) return refusal;
  const bool enabled = options_.transactions_on_every_table || table->definition.enable_local_txn();
  if (!enabled || table->auto_increment().has_value()) {
    return Invalid(
        "Try to call method using explicit transaction on explicit-transaction-disabled table.");
  }
  absl::StatusOr<ots::Row> row = ots::DecodeRow(in.key());
  if (!row.ok()) return Invalid(ToStd(row.status().message()));
  if (row->primary_key.size() != 1) {
    return Invalid("StartLocalTransaction support only one primary key.");
  }
  // Check it like the first column of a whole key.
  ots::PrimaryKey whole = row->primary_key;
  Table first = *table;
  first.key.resize(1);
  if (Refusal refusal = CheckKey(first, whole, KeyUse::kRead)) return refusal;
  const std::string partition = PartitionPrefix(*table, whole.front());
  if (locks_.count(partition) > 0) return ots::MakeError(ErrorCode::kRowOperationConflict);

  Transaction transaction;
  // Opaque like the ids of the service. After a restart, the ids are different.
  transaction.id = absl::StrFormat("%016x-%08x", now(), next_transaction_++);
  transaction.table = in.table_name();
  transaction.partition = partition;
  transaction.expires_millis = now() + static_cast<int64_t>(options_.transaction_lifetime_millis);
  wire::StartLocalTransactionResponse out;
  out.set_transaction_id(transaction.id);
  locks_.emplace(partition, transaction.id);
  transactions_.emplace(out.transaction_id(), std::move(transaction));
  *answer = out.SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::CommitTransaction(std::string_view body, std::string* answer) {
  wire::CommitTransactionRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Transaction* transaction = nullptr;
  if (Refusal refusal = FindTransaction(in.transaction_id(), &transaction)) return refusal;
  Commit(transaction->writes);
  Forget(in.transaction_id());
  *answer = wire::CommitTransactionResponse().SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::AbortTransaction(std::string_view body, std::string* answer) {
  wire::AbortTransactionRequest in;
  if (Refusal refusal = ReadMessage(body, &in)) return refusal;
  Transaction* transaction = nullptr;
  if (Refusal refusal = FindTransaction(in.transaction_id(), &transaction)) return refusal;
  Forget(in.transaction_id());
  wire::AbortTransactionResponse out;
  out.set_transaction_id(in.transaction_id());
  *answer = out.SerializeAsString();
  return std::nullopt;
}

Refusal Engine::Impl::FindTransaction(const std::string& id, Transaction** transaction) {
  if (id.empty()) return Invalid("TransactionID is invalid.");
  const auto found = transactions_.find(id);
  if (found == transactions_.end()) return ots::MakeError(ErrorCode::kSessionNotExist);
  *transaction = &found->second;
  return std::nullopt;
}

Refusal Engine::Impl::CheckAccess(const Table& table, const ots::PrimaryKey& key,
                                  const Transaction* transaction, bool write) const {
  const ots::Value& first = key.front().value;
  const bool concrete = !first.is(ots::ValueType::kInfMin) && !first.is(ots::ValueType::kInfMax);
  if (transaction != nullptr) {
    if (transaction->table != table.name() || !concrete ||
        PartitionPrefix(table, key.front()) != transaction->partition) {
      return ots::MakeError(ErrorCode::kDataOutOfRange);
    }
    return std::nullopt;
  }
  if (write && concrete && locks_.count(PartitionPrefix(table, key.front())) > 0) {
    return ots::MakeError(ErrorCode::kRowOperationConflict);
  }
  return std::nullopt;
}

void Engine::Impl::DropExpiredTransactions() {
  for (auto it = transactions_.begin(); it != transactions_.end();) {
    if (it->second.expires_millis > now()) {
      ++it;
      continue;
    }
    locks_.erase(it->second.partition);
    it = transactions_.erase(it);
  }
}

void Engine::Impl::Forget(const std::string& id) {
  const auto found = transactions_.find(id);
  locks_.erase(found->second.partition);
  transactions_.erase(found);
}

Engine::Engine(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Engine::~Engine() = default;

absl::StatusOr<std::unique_ptr<Engine>> Engine::Open(const EngineOptions& options,
                                                     kv::StateStore* store) {
  auto impl = std::make_unique<Impl>(options, store);
  JFS_RETURN_IF_ERROR(impl->Load());
  return std::unique_ptr<Engine>(new Engine(std::move(impl)));
}

absl::StatusOr<ots::Answer> Engine::Execute(const ots::Request& request, WallMillis now,
                                            const FailsRow& fails_row) {
  return impl_->Execute(request, now, fails_row);
}

size_t Engine::tables() const { return impl_->tables(); }
size_t Engine::open_transactions() const { return impl_->open_transactions(); }

}  // namespace jfs::ots_mock
