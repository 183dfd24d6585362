#ifndef CORE_NS_TABLES_MIGRATION_TABLE_H_
#define CORE_NS_TABLES_MIGRATION_TABLE_H_

#include <cstdint>

#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/ns/api/migration.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

// The rows of a migration: its record, which is in memory, and one for each unfinished file. With
// these, a cutover costs what is left to do, not the tree. Statuses are read errors or corrupt
// rows.
class MigrationTable {
 public:
  absl::Status Load(const kv::View& view);

  const Migration& record() const { return record_; }
  // The caller must mark its transaction as changed.
  Migration& mutable_record() {
    dirty_ = true;
    return record_;
  }

  // A finished file has the hash 0.
  absl::StatusOr<Hashed<UnfinishedFile>> Find(const kv::View& view, InodeId file) const;
  // Updates or removes the row of a file, and the backlog.
  // `old` is what Find returns.
  void Put(InodeId file, const Hashed<UnfinishedFile>& old, const UnfinishedFile& unfinished,
           RowWriter* rows);
  // Writes the record. Call it at the end of each log entry.
  void Finish(RowWriter* rows);

 private:
  Migration record_;
  uint64_t row_hash_ = 0;
  bool dirty_ = false;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_MIGRATION_TABLE_H_
