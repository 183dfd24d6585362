#ifndef CORE_HISTORY_PATH_HISTORY_H_
#define CORE_HISTORY_PATH_HISTORY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/status/statusor.h"

#include "core/history/kept_journal.h"
#include "core/ns/rows/records.h"

namespace jfs::history {

// Returns the id of the file or directory that an entry leads to.
ns::InodeId FindInodeId(const ns::EntryRecord& entry);
// The same for a row. Returns 0 if it has no value, or is no entry.
ns::InodeId FindChild(std::string_view key, const std::optional<std::string>& value);
// Returns the inodes that have an entry among the changed rows afterwards, such as the moved ones.
absl::btree_set<ns::InodeId> FindLinkedInodes(const outbox::OutboxRow& row);

// One thing that has happened at a path.
struct PathEvent {
  enum class Kind : uint8_t { kCreated, kMovedHere, kChanged, kMovedAway, kDeleted };
  Kind kind = Kind::kCreated;
  Moment moment;
  // Not empty: it has happened to this directory above the path, and so to the path.
  std::string ancestor;
  // Of a move: the other place. Its directory has the path of today. Empty: that is deleted.
  std::string other_path;

  // What was at the path: before it went, and otherwise after the event.
  std::string entry_key;
  ns::EntryRecord entry;
  ns::DirectoryRecord directory;  // if the entry is one
};

struct PathHistory {
  ns::NamespaceId ns = 0;
  std::optional<Moment> first, last;  // of the journal; not set if it is empty
  std::vector<PathEvent> events;      // oldest first
};

// Finds out what has happened at an absolute path, as far back as the journal goes. Changes of the
// entries of a directory are no events of the directory. Changes that were committed together show
// only their sum. `namespace_name` may be empty if there is only one namespace.
//
// Reads the whole journal, and keeps the changes of all names that the path has. Returns
// ResourceExhausted if these have more than `most_bytes`.
absl::StatusOr<PathHistory> ReadPathHistory(const KeptJournal& journal,
                                            std::string_view namespace_name, std::string_view path,
                                            uint64_t most_bytes);

}  // namespace jfs::history

#endif  // CORE_HISTORY_PATH_HISTORY_H_
