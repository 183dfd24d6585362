#include "core/ns/tables/fault_table.h"

#include <string>

#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::ns {

std::optional<FaultRow> DecodeFaultRow(std::string_view key, std::string_view value) {
  FaultRow row;
  if (!ParseFaultKey(key, &row.block, &row.stamp) || !DecodeRecord(value, &row.record)) {
    return std::nullopt;
  }
  return row;
}

void FaultTable::Restore(const FaultRow& row) {
  if (row.record.fault == BlockFault::kIncomplete) {
    incomplete_[{row.record.time, row.block, row.stamp}] = row.record;
  } else {
    ++(row.record.fault == BlockFault::kMissing ? missing_ : corrupt_);
  }
}

absl::StatusOr<std::vector<FaultRow>> FaultTable::Find(const kv::View& view, BlockId block) const {
  std::vector<FaultRow> found;
  if (missing_ == 0 && corrupt_ == 0 && incomplete_.empty()) return found;
  const std::string lower = PrefixOf(Prefix::kFault, block);
  const auto at = view.Scan(lower, EndOf(lower));
  for (; at->Valid(); at->Next()) {
    const std::optional<FaultRow> row = DecodeFaultRow(at->key(), at->value());
    if (!row) return CorruptRow(at->key());
    found.push_back(*row);
  }
  JFS_RETURN_IF_ERROR(at->status());
  return found;
}

absl::StatusOr<std::vector<FaultRow>> FaultTable::FindLosses(const kv::View& view,
                                                             BlockId block) const {
  if (missing_ == 0 && corrupt_ == 0) return std::vector<FaultRow>();
  JFS_ASSIGN_OR_RETURN(std::vector<FaultRow> found, Find(view, block));
  std::erase_if(found,
                [](const FaultRow& row) { return row.record.fault == BlockFault::kIncomplete; });
  return found;
}

void FaultTable::Insert(const FaultRow& row, RowWriter* rows) {
  rows->Insert(FaultKey(row.block, row.stamp), EncodeRecord(row.record));
  Restore(row);
}

void FaultTable::Remove(const FaultRow& row, RowWriter* rows) {
  const std::string key = FaultKey(row.block, row.stamp);
  rows->Remove(key, RowHash(key, EncodeRecord(row.record)));
  if (row.record.fault == BlockFault::kIncomplete) {
    incomplete_.erase({row.record.time, row.block, row.stamp});
  } else {
    --(row.record.fault == BlockFault::kMissing ? missing_ : corrupt_);
  }
}

void FaultTable::RemoveExpired(const CountersRecord& now, RowWriter* rows) {
  for (int i = 0; i < kMaxExpired && !incomplete_.empty(); ++i) {
    const auto [time, block, stamp] = incomplete_.begin()->first;
    if (now.wall.value < time.value + kIncompleteMillis) return;
    if (const uint64_t logged = incomplete_.begin()->second.log_time_millis; logged != 0) {
      // The log time of an earlier lineage may be that of another log.
      const bool same = (stamp >> kLineageShift) + 1 == now.lineage;
      if (now.log_time_millis < (same ? logged : now.lineage_began_millis) + kIncompleteMillis)
        return;
    }
    Remove({block, stamp, incomplete_.begin()->second}, rows);
  }
}

}  // namespace jfs::ns
