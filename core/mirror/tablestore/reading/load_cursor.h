#ifndef CORE_MIRROR_TABLESTORE_READING_LOAD_CURSOR_H_
#define CORE_MIRROR_TABLESTORE_READING_LOAD_CURSOR_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/mirror/replay.h"
#include "core/ots/row.h"

// The cursor of a recovery says how far it has come (docs/internals/formats/mirror.md). It is
// replicated, and has everything that another leader needs to continue. That leader reads only the
// current run again, or the current window of the data table.
namespace jfs::mirror {

// In the data table: rows below this key are loaded, and perhaps some others. Unset: no row is
// loaded.
struct DataPlace {
  std::optional<ots::PrimaryKey> next;
  friend bool operator==(const DataPlace&, const DataPlace&) = default;
};

// Returns the place before all rows with this hash or a greater one. `chunk` only makes it differ
// from other places there, so that each chunk of a window moves the cursor.
DataPlace PlaceBefore(int64_t hash, uint64_t chunk);
// These return the arguments of PlaceBefore. Earlier versions wrote the keys of rows: chunk 0.
int64_t HashOf(const DataPlace& place);
uint64_t ChunkOf(const DataPlace& place);

// Everything is loaded, and the mirror was still sealed after that.
struct EndPlace {
  friend bool operator==(const EndPlace&, const EndPlace&) = default;
};

using LoadPlace = std::variant<DataPlace, JournalPlace, EndPlace>;

// Returns the bytes of a cursor. The beginning is the empty string, the end is Loader::kEnd.
std::string EncodeCursor(const LoadPlace& place);
// Returns nothing for bytes that EncodeCursor does not write.
std::optional<LoadPlace> DecodeCursor(std::string_view cursor);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_TABLESTORE_READING_LOAD_CURSOR_H_
