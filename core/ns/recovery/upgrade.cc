#include "core/ns/recovery/upgrade.h"

#include <optional>
#include <string>

#include "core/base/status_macros.h"
#include "core/ns/api/cluster_version.h"
#include "core/ns/rows/index_rows.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

absl::Status UpgradeBackup(kv::StateStore* store) {
  const std::string schema_key = MetaKey(MetaRow::kSchema), limits_key = MetaKey(MetaRow::kLimits);
  JFS_ASSIGN_OR_RETURN(auto schema, ReadRecord<SchemaRecord>(*store, schema_key));
  if (!schema.has_value() || schema->record.version != SchemaRecord::kVersion ||
      schema->record.feature_level >= kNewestVersion) {
    return absl::OkStatus();
  }
  JFS_ASSIGN_OR_RETURN(auto limits, ReadRecord<SetLimits>(*store, limits_key));
  if (!limits.has_value()) return CorruptRow(limits_key);
  JFS_ASSIGN_OR_RETURN(const std::optional<IndexSummary> indexed, ReadSummary(*store));
  IndexSummary summary = indexed.value_or(IndexSummary());
  JFS_ASSIGN_OR_RETURN(summary.state_hash, ReadStateHash(*store));

  kv::WriteBatch batch;
  RowWriter rows(&batch, &summary.state_hash, nullptr);
  schema->record.feature_level = limits->record.version = kNewestVersion;
  rows.Replace(schema_key, schema->hash, EncodeRecord(schema->record));
  rows.Replace(limits_key, limits->hash, EncodeRecord(limits->record));
  WriteHashAndSummary(summary, &batch);
  if (!indexed.has_value()) batch.Delete(kSummaryKey);  // EnsureIndexes builds them
  return store->Write(batch);
}

}  // namespace jfs::ns
