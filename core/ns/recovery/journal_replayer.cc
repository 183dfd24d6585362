#include "core/ns/recovery/journal_replayer.h"

#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status_macros.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/recovery/loaded_row.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/records.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {
namespace {

// An older schema row is no reason to stop: the journal may go on with the finalization.
bool IsSchemaOfLaterRelease(const outbox::RowValue& row) {
  SchemaRecord schema;
  return row.key == MetaKey(MetaRow::kSchema) && row.value.has_value() &&
         DecodeRecord(*row.value, &schema) && schema.feature_level > kNewestVersion;
}

}  // namespace

absl::StatusOr<JournalReplayer> JournalReplayer::Open(const kv::View& view, PlantedBugs bugs) {
  const std::string record_key = MetaKey(MetaRow::kMirror);
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> record, ReadRow(view, record_key));
  JFS_ASSIGN_OR_RETURN(IndexSummary summary, RequireSummary(view));
  if (summary.state_hash == 0) {
    return JournalReplayer(MirrorRecord{.state = MirrorState::kOn, .whole = true}, bugs);
  }
  MirrorRecord decoded;
  if (record.has_value() && !DecodeRecord(*record, &decoded)) return CorruptRow(record_key);
  if (!decoded.whole) {
    return absl::FailedPreconditionError(
        "namespace.meta-dir has the state of a master with another namespace.backend.type. Give "
        "this master an empty directory. docs/operating/tablestore.md says how to change the "
        "backend of a cluster");
  }
  JournalReplayer replayer(decoded, bugs);
  replayer.record_hash_ = RowHash(record_key, *record);
  replayer.state_hash_ = summary.state_hash;
  replayer.calls_ = CallIndex(summary.retries);
  replayer.detached_ = std::move(summary.detached);
  const std::string outbox = PrefixOf(Prefix::kOutbox);
  const auto at = view.Scan(outbox, EndOf(outbox));
  for (; at->Valid(); at->Next()) {
    replayer.own_outbox_.emplace_back(at->key(), RowHash(at->key(), at->value()));
  }
  JFS_RETURN_IF_ERROR(at->status());
  return replayer;
}

JournalReplayer JournalReplayer::BeginLoading(uint64_t last, uint64_t chain, PlantedBugs bugs) {
  JournalReplayer replayer(
      MirrorRecord{
          .state = MirrorState::kOn, .mirrored = last, .last = last, .chain = chain, .whole = true},
      bugs);
  replayer.loading_ = true;
  return replayer;
}

void JournalReplayer::FinishLoading() {
  loading_ = false;
  changed_.clear();
}

absl::Status JournalReplayer::Finish(Changes* changes) {
  JFS_RETURN_IF_ERROR(changes->indexer.Finish());
  WriteHashAndSummary({state_hash_, calls_.totals(), detached_}, changes->batch);
  return absl::OkStatus();
}

absl::Status JournalReplayer::Write(const std::string& key, const std::optional<std::string>& value,
                                    Changes* changes) {
  JFS_ASSIGN_OR_RETURN(const std::optional<std::string> before, ReadRow(changes->present, key));
  JFS_RETURN_IF_ERROR(changes->indexer.BeforeWrite(key, value));
  const bool is_call = key.starts_with(static_cast<char>(Prefix::kRetry));
  if (is_call && before.has_value() != value.has_value()) {
    JFS_ASSIGN_OR_RETURN(const CallIndex::Row row, CallIndex::Parse(key, value ? *value : *before));
    JFS_RETURN_IF_ERROR(value ? calls_.Add(changes->present, row, changes->batch)
                              : calls_.Remove(changes->present, row, changes->batch));
  }
  if (before) state_hash_ -= RowHash(key, *before);
  if (value) {
    state_hash_ += RowHash(key, *value);
    changes->batch->Put(key, *value);
  } else {
    changes->batch->Delete(key);
  }
  return absl::OkStatus();
}

absl::Status JournalReplayer::DerivePlace(const std::string& key, const std::string& value,
                                          Changes* changes) {
  InodeId directory = 0;
  std::string_view name;
  if (!ParseEntryKey(key, &directory, &name)) return absl::OkStatus();
  std::optional<InodeId> file;
  if (!FileOfEntry(value, &file)) return CorruptRow(key);
  if (!file.has_value()) return absl::OkStatus();
  const std::string place = FilePlaceKey(*file);
  if (changed_.contains(Hash64(place, 0))) return absl::OkStatus();
  const FilePlaceRecord record{directory, std::string(name)};
  return Write(place, EncodeRecord(record), changes);
}

absl::Status JournalReplayer::AddRows(const kv::View& view,
                                      std::span<const std::pair<std::string, std::string>> rows,
                                      kv::WriteBatch* batch) {
  CHECK(loading_);
  if (rows.empty()) return absl::OkStatus();
  Changes changes(&view, batch, &detached_);
  for (const auto& [key, value] : rows) {
    if (changed_.contains(Hash64(key, 0))) continue;
    JFS_RETURN_IF_ERROR(Write(key, value, &changes));
    JFS_RETURN_IF_ERROR(DerivePlace(key, value, &changes));
  }
  return Finish(&changes);
}

absl::Status JournalReplayer::Apply(const kv::View& view, const outbox::OutboxRow& row,
                                    uint64_t chain, kv::WriteBatch* batch) {
  if (row.others.empty()) {
    return absl::DataLossError(absl::StrCat("the journal entry of sequence ", row.first,
                                            " has not every row of the state"));
  }
  if (row.first != record_.last + 1 || row.previous_chain != record_.chain) {
    return absl::DataLossError(absl::StrCat("the journal goes on with sequence ", row.first,
                                            " after sequence ", record_.last,
                                            ", or is that of another cluster"));
  }
  Changes changes(&view, batch, &detached_);
  for (const outbox::RowValue& other : row.others) {
    JFS_RETURN_IF_ERROR(Write(other.key, other.value, &changes));
    if (IsSchemaOfLaterRelease(other)) return CheckSchema(changes.present);
    if (loading_) changed_.try_emplace(Hash64(other.key, 0), true);
  }
  for (const outbox::RowChange& change : row.changes) {
    if (bugs_.Has(PlantedBug::kJ04FollowerSkipsRow) && Hash64(change.key, row.last) % 500 == 0) {
      continue;
    }
    JFS_RETURN_IF_ERROR(Write(change.key, change.after, &changes));
    if (!loading_) continue;
    changed_.try_emplace(Hash64(change.key, 0), true);
    // The file may be older than the journal. Then AddRows leaves its entry out.
    if (change.after.has_value()) {
      JFS_RETURN_IF_ERROR(DerivePlace(change.key, *change.after, &changes));
    }
  }
  for (const auto& [key, hash] : std::exchange(own_outbox_, {})) {
    state_hash_ -= hash;
    batch->Delete(key);
  }

  record_.last = record_.mirrored = row.last;
  record_.chain = chain;
  record_hash_ = RowWriter(batch, &state_hash_, nullptr)
                     .Replace(MetaKey(MetaRow::kMirror), record_hash_, EncodeRecord(record_));
  return Finish(&changes);
}

}  // namespace jfs::ns
