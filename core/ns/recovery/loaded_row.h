#ifndef CORE_NS_RECOVERY_LOADED_ROW_H_
#define CORE_NS_RECOVERY_LOADED_ROW_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/ns/api/request.h"
#include "core/ns/rows/records.h"

namespace jfs::ns {

// A row of a mirror, as far as it must be understood to be loaded. The views point into the row
// that was parsed.
struct LoadedRow {
  // What is wrong with the row: a sentence that names its key. Empty if nothing is wrong.
  std::string fault;
  // For an entry: its directory, its name, and the id of the file that it leads to, if it is a
  // file.
  bool is_entry = false;
  InodeId directory = 0;
  std::string_view name;
  std::optional<InodeId> file;
  bool is_migration = false;  // the row belongs to a migration
};

// Parses a row from a mirror of this lineage. A row without a value is one that was removed. It is
// a fault if the row cannot be decoded, or has an id that only a later lineage could give out.
LoadedRow ParseLoadedRow(const LoadRows::Row& row, uint16_t lineage);

// Sets *file to the file that an entry leads to, or to nothing if it leads to a directory. Returns
// false if `value` cannot be decoded.
bool FileOfEntry(std::string_view value, std::optional<InodeId>* file);

}  // namespace jfs::ns

#endif  // CORE_NS_RECOVERY_LOADED_ROW_H_
