#ifndef CORE_MIRROR_LOAD_CURSOR_H_
#define CORE_MIRROR_LOAD_CURSOR_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/mirror/fence.h"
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

// In the journal, after the whole data table.
struct JournalPlace {
  // The first sequence of the current run, which is its key in the journal.
  uint64_t run = 0;
  // Every mutation up to sequence `done` is loaded. `chain` is the chain over the outbox rows up to
  // there. Earlier leaders have verified it from the checkpoint on, so it is not computed again.
  uint64_t done = 0;
  uint64_t chain = 0;
  // How many changes of the outbox row after `done` are loaded already.
  uint64_t changes = 0;
  friend bool operator==(const JournalPlace&, const JournalPlace&) = default;
};

// Everything is loaded, and the mirror was still sealed after that.
struct EndPlace {
  friend bool operator==(const EndPlace&, const EndPlace&) = default;
};

using LoadPlace = std::variant<DataPlace, JournalPlace, EndPlace>;

// Returns the bytes of a cursor. The beginning is the empty string, the end is Loader::kEnd.
std::string EncodeCursor(const LoadPlace& place);
// Returns nothing for bytes that EncodeCursor does not write.
std::optional<LoadPlace> DecodeCursor(std::string_view cursor);

// Estimates how much of the mirror is loaded, in thousandths: 0 at the beginning, and 1000 only at
// the end. It assumes that the keys of the data table are spread evenly, and that the journal is a
// twentieth of the mirror. Returns 0 for bytes that are not a cursor.
uint32_t LoadedPermille(std::string_view cursor, const Fence& sealed);

}  // namespace jfs::mirror

#endif  // CORE_MIRROR_LOAD_CURSOR_H_
