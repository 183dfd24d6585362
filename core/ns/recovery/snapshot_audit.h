#ifndef CORE_NS_RECOVERY_SNAPSHOT_AUDIT_H_
#define CORE_NS_RECOVERY_SNAPSHOT_AUDIT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/ns/rows/snapshot_rows.h"

namespace jfs::ns {

// Checks that the rows of snapshots are complete, in constant memory. A snapshot that has lost a
// saved row would silently show the live value.
class SnapshotAudit {
 public:
  // The prefixes of the rows that it needs.
  static constexpr std::string_view kPrefixes = "acijpqs";

  // Take in each row once, in any order. Add returns false if the row cannot be decoded.
  bool Add(std::string_view key, std::string_view value);
  void AddDirectory(const SnapshotCounts& counts) { due_.Add(counts); }

  // Returns a sentence about what is wrong, or an empty text.
  std::string Finish() const;

 private:
  bool AddTableRow(std::string_view key, std::string_view value);

  SnapshotHeader stored_, counted_;
  SnapshotCounts due_, found_;
  uint64_t unmatched_ = 0;  // hashes of the index rows, less those that the kept rows call for
};

}  // namespace jfs::ns

#endif  // CORE_NS_RECOVERY_SNAPSHOT_AUDIT_H_
