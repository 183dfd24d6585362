#include "core/ns/rows/rows.h"

#include <utility>

#include "absl/strings/str_cat.h"

#include "core/base/check.h"

namespace jfs::ns {

absl::Status CorruptRow(std::string_view key) {
  return absl::DataLossError(absl::StrCat("state row ", KeyText(key),
                                          " cannot be decoded; recover this master's state from a "
                                          "snapshot of another"));
}

absl::StatusOr<std::optional<std::string>> ReadRow(const kv::View& view, std::string_view key) {
  std::string value;
  bool found = false;
  JFS_RETURN_IF_ERROR(view.Get(key, &value, &found));
  if (!found) return std::nullopt;
  return std::optional<std::string>(std::move(value));
}

absl::StatusOr<std::vector<CopiedRow>> CopyRows(const kv::View& view, std::string_view lower,
                                                std::string_view upper, uint64_t limit) {
  std::vector<CopiedRow> rows;
  const auto at = view.Scan(lower, upper);
  for (; at->Valid() && rows.size() < limit; at->Next()) {
    rows.push_back({std::string(at->key()), std::string(at->value())});
  }
  JFS_RETURN_IF_ERROR(at->status());
  return rows;
}

absl::Status CheckSchema(const kv::View& view) {
  JFS_ASSIGN_OR_RETURN(const auto row, ReadRecord<SchemaRecord>(view, MetaKey(MetaRow::kSchema)));
  const SchemaRecord schema = row.has_value() ? row->record : SchemaRecord();
  if (schema.version != SchemaRecord::kVersion) {
    return absl::FailedPreconditionError(absl::StrCat(
        "the state has schema version ", static_cast<int>(schema.version),
        ", this version of the software reads only ", static_cast<int>(SchemaRecord::kVersion)));
  }
  if (schema.feature_level > kNewestVersion) {
    return absl::FailedPreconditionError(absl::StrCat(
        "the state has cluster version ", schema.feature_level, ", this release knows only ",
        kNewestVersion, "; start the newer version again"));
  }
  if (schema.feature_level < kFeatureLevel040) {
    return absl::FailedPreconditionError(absl::StrCat(
        "the state is older than a finalized release 0.4.0. ", kUpgradeAdvice,
        ". If the other masters are upgraded already, run 'nameraft master reset' here instead"));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<EntryRow>> ReadEntry(const kv::View& view, InodeId directory,
                                                  std::string_view name) {
  return ReadRecord<EntryRecord>(view, EntryKey(directory, name));
}

absl::StatusOr<std::optional<FilePlaceRecord>> ReadFilePlace(const kv::View& view, InodeId file) {
  JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<FilePlaceRecord>(view, FilePlaceKey(file)));
  if (!row.has_value()) return std::nullopt;
  return std::move(row->record);
}

absl::StatusOr<Block> ReadBlock(const kv::View& view, const FileRecord& file, uint64_t index,
                                uint64_t* row_hash) {
  CHECK_LT(index, file.block_count);
  *row_hash = 0;
  if (index < file.inline_blocks.size()) return file.inline_blocks[index];
  const std::string key = BlockKey(file.id, static_cast<uint32_t>(index));
  JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<Block>(view, key));
  if (!row.has_value()) return CorruptRow(key);
  *row_hash = row->hash;
  return std::move(row->record);
}

uint64_t RowWriter::Insert(std::string_view key, std::string_view value) {
  return Replace(key, 0, value);
}

uint64_t RowWriter::Replace(std::string_view key, uint64_t old_hash, std::string_view value) {
  const uint64_t hash = RowHash(key, value);
  *hash_ += hash - old_hash;
  Write({key, value}, old_hash != 0);
  return hash;
}

void RowWriter::Remove(std::string_view key, uint64_t old_hash) {
  *hash_ -= old_hash;
  Write({key, std::nullopt}, true);
}

void RowWriter::Write(const kv::WriteBatch::Change& change, bool exists) {
  if (changes_ == nullptr) return batch_->Add(change);
  changes_->Write(change, exists, batch_);
}

}  // namespace jfs::ns
