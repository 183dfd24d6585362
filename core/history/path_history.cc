#include "core/history/path_history.h"

#include <algorithm>
#include <map>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/history/find_namespace.h"
#include "core/kv/memory_store.h"
#include "core/ns/api/path.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::history {
namespace {

using Value = std::optional<std::string>;

// Returns 0 if the value is not that of an entry.
ns::InodeId FindInodeIdIn(const Value& value) {
  ns::EntryRecord entry;
  return value && ns::DecodeRecord(*value, &entry) ? FindInodeId(entry) : 0;
}

bool IsOf(ns::Prefix prefix, std::string_view key) {
  return key.starts_with(static_cast<char>(prefix));
}

// Returns the key of the entry that has the inode of `value` on the other side of a move.
std::string FindOtherKey(const outbox::OutboxRow& row, const Value& value,
                         Value outbox::RowChange::* other_side) {
  const ns::InodeId id = FindInodeIdIn(value);
  if (id == 0) return "";
  for (const outbox::RowChange& change : row.changes) {
    if (IsOf(ns::Prefix::kEntry, change.key) && FindInodeIdIn(change.*other_side) == id) {
      return change.key;
    }
  }
  return "";
}

// The rows that one path may have led through, at every moment of the journal.
class PastRows {
 public:
  struct Change {
    uint64_t sequence = 0;
    Value after;
    std::string went_to, came_from;  // keys of entries, if an inode has moved
  };

  PastRows(const KeptJournal& journal, const ns::Path& path) : journal_(journal), path_(path) {}

  void Add(const Moment& moment, const outbox::OutboxRow& row) {
    for (const outbox::RowChange& change : row.changes) {
      if (row.last > journal_.fence().checkpoint && IsOf(ns::Prefix::kDirectory, change.key)) {
        unapplied_[change.key] = change.after;
      }
      if (!Matters(change)) continue;
      Change kept{.sequence = row.last, .after = change.after, .went_to = {}, .came_from = {}};
      if (IsOf(ns::Prefix::kEntry, change.key) &&
          FindInodeIdIn(change.before) != FindInodeIdIn(change.after)) {
        kept.went_to = FindOtherKey(row, change.before, &outbox::RowChange::after);
        kept.came_from = FindOtherKey(row, change.after, &outbox::RowChange::before);
      }
      // A row needs about this much besides its bytes.
      constexpr uint64_t kOverheadBytes = 300;
      bytes_ += kOverheadBytes + change.key.size() + change.after.value_or("").size();
      rows_.try_emplace(change.key, Row{change.before, {}})
          .first->second.changes.push_back(std::move(kept));
      if (moments_.empty() || moments_.back().position != moment.position) {
        moments_.push_back(moment);
      }
    }
  }

  uint64_t bytes() const { return bytes_; }
  // Returns when one of the rows has changed.
  const std::vector<Moment>& moments() const { return moments_; }

  // Returns the last change of the row up to this sequence, or null.
  const Change* FindChange(const std::string& key, uint64_t sequence) const {
    const auto row = rows_.find(key);
    if (row == rows_.end()) return nullptr;
    const std::vector<Change>& changes = row->second.changes;
    const auto next = std::partition_point(changes.begin(), changes.end(), [&](const Change& one) {
      return one.sequence <= sequence;
    });
    return next == changes.begin() ? nullptr : &*std::prev(next);
  }

  // REQUIRES: the path leads through this row at that time, or it is the row of a namespace.
  absl::StatusOr<Value> Get(const std::string& key, uint64_t sequence) {
    if (const Change* const change = FindChange(key, sequence)) return change->after;
    if (!rows_.contains(key)) {
      JFS_ASSIGN_OR_RETURN(Value unchanged, journal_.ReadUnchanged(key));
      rows_[key].first = std::move(unchanged);
    }
    return rows_[key].first;
  }

  // Returns the path of an entry, by today's path of its directory. Empty: that is deleted.
  absl::StatusOr<std::string> FindPresentPath(const std::string& entry_key, ns::InodeId root) {
    ns::InodeId id = 0;
    std::string_view name;
    if (!ns::ParseEntryKey(entry_key, &id, &name)) return ns::CorruptRow(entry_key);
    std::string path = Concat("/", name);
    // The rows are of different moments, so they could lead in a circle.
    for (uint32_t depth = 0; id != root; ++depth) {
      const std::string key = ns::DirectoryKey(id);
      if (!unapplied_.contains(key)) {
        JFS_ASSIGN_OR_RETURN(mirror::DataRow row, journal_.ReadApplied(key));
        unapplied_[key] = std::move(row.value);
      }
      ns::DirectoryRecord directory;
      if (!unapplied_[key] || !ns::DecodeRecord(*unapplied_[key], &directory) ||
          depth > ns::SetLimits().max_path_depth) {
        return "";
      }
      path.insert(0, Concat("/", directory.name));
      id = directory.parent;
    }
    return path;
  }

 private:
  struct Row {
    Value first;  // before all changes
    std::vector<Change> changes;
  };

  bool Matters(const outbox::RowChange& change) const {
    ns::InodeId directory = 0;
    std::string_view name;
    if (ns::ParseEntryKey(change.key, &directory, &name)) {
      for (size_t i = 0; i < path_.depth(); ++i) {
        if (path_.name(i) == name) return true;
      }
      return false;
    }
    if (!IsOf(ns::Prefix::kDirectory, change.key)) return IsOf(ns::Prefix::kNamespace, change.key);
    const auto has_last_name = [&](const Value& value) {
      ns::DirectoryRecord record;
      return value && ns::DecodeRecord(*value, &record) &&
             record.name == (path_.depth() == 0 ? "" : path_.last());
    };
    return has_last_name(change.before) || has_last_name(change.after);
  }

  const KeptJournal& journal_;
  const ns::Path& path_;
  std::map<std::string, Row> rows_;
  std::vector<Moment> moments_;
  uint64_t bytes_ = 0;
  std::map<std::string, Value> unapplied_;  // directories of today, which the data table may lack
};

// What a path leads through at one moment.
struct Walked {
  struct Level {
    std::string key;  // empty for the root
    ns::EntryRecord entry;
  };
  std::vector<Level> levels;  // from the root, as far as they exist
  bool exists = false;
  ns::DirectoryRecord directory;  // if the path is one

  ns::InodeId FindId(size_t level) const {
    return level < levels.size() ? FindInodeId(levels[level].entry) : 0;
  }
};

absl::StatusOr<Walked> Walk(const ns::Path& path, ns::InodeId root, uint64_t sequence,
                            PastRows* rows) {
  Walked walked;
  walked.levels.push_back({"", {.type = ns::FileType::kDirectory, .directory = root, .file = {}}});
  for (size_t i = 0; i < path.depth(); ++i) {
    const ns::EntryRecord& parent = walked.levels.back().entry;
    if (parent.type != ns::FileType::kDirectory) return walked;
    Walked::Level next{.key = ns::EntryKey(parent.directory, path.name(i)), .entry = {}};
    JFS_ASSIGN_OR_RETURN(const Value value, rows->Get(next.key, sequence));
    if (!value) return walked;
    if (!ns::DecodeRecord(*value, &next.entry)) return ns::CorruptRow(next.key);
    walked.levels.push_back(std::move(next));
  }
  if (const ns::EntryRecord& last = walked.levels.back().entry;
      last.type == ns::FileType::kDirectory) {
    const std::string key = ns::DirectoryKey(last.directory);
    JFS_ASSIGN_OR_RETURN(const Value value, rows->Get(key, sequence));
    if (!value) return walked;  // the root, before its namespace was made
    if (!ns::DecodeRecord(*value, &walked.directory)) return ns::CorruptRow(key);
  }
  walked.exists = true;
  return walked;
}

// Leaves out the steps of a writer, and what readers and the entries of a directory change.
bool LooksDifferent(const Walked& a, const Walked& b) {
  const auto show = [](const Walked& walked) {
    const ns::FileRecord& file = walked.levels.back().entry.file;
    const ns::DirectoryRecord& directory = walked.directory;
    return std::tuple(
        std::tie(file.mode, file.owner, file.group, file.acl, file.xattr_count, file.replication,
                 file.policy, file.mtime, file.open),
        file.open ? 0 : file.length,
        std::tie(directory.mode, directory.owner, directory.group, directory.features));
  };
  return show(a) != show(b);
}

class EventFinder {
 public:
  EventFinder(const ns::Path& path, ns::InodeId root, PastRows* rows)
      : path_(path), root_(root), rows_(rows) {}

  absl::StatusOr<std::vector<PathEvent>> Run() {
    JFS_ASSIGN_OR_RETURN(Walked before, Walk(path_, root_, 0, rows_));
    for (const Moment& moment : rows_->moments()) {
      JFS_ASSIGN_OR_RETURN(Walked after, Walk(path_, root_, moment.sequence(), rows_));
      JFS_RETURN_IF_ERROR(Compare(moment, before, after));
      before = std::move(after);
    }
    return std::move(events_);
  }

 private:
  using Kind = PathEvent::Kind;

  absl::Status Compare(const Moment& moment, const Walked& before, const Walked& after) {
    const size_t depth = path_.depth();
    if (before.exists && after.exists && before.FindId(depth) == after.FindId(depth)) {
      if (LooksDifferent(before, after)) Add(Kind::kChanged, moment, after);
      return absl::OkStatus();
    }
    // The highest entry that has changed is the cause.
    size_t level = 0;
    while (level < depth && before.FindId(level) == after.FindId(level)) ++level;
    if (before.exists) JFS_RETURN_IF_ERROR(AddEnd(/*goes=*/true, moment, before, level));
    if (after.exists) JFS_RETURN_IF_ERROR(AddEnd(/*goes=*/false, moment, after, level));
    return absl::OkStatus();
  }

  absl::Status AddEnd(bool goes, const Moment& moment, const Walked& walked, size_t level) {
    std::string other;
    // One entry of the log can move a directory away, and then delete the one above it.
    for (size_t below = level; below <= path_.depth(); ++below) {
      const PastRows::Change* const change =
          rows_->FindChange(walked.levels[below].key, moment.sequence());
      if (change == nullptr || change->sequence != moment.sequence()) continue;
      const std::string& key = goes ? change->went_to : change->came_from;
      if (key.empty()) continue;
      other = key;
      level = below;
    }
    if (other.empty()) {
      Add(goes ? Kind::kDeleted : Kind::kCreated, moment, walked);
    } else {
      Add(goes ? Kind::kMovedAway : Kind::kMovedHere, moment, walked);
      JFS_ASSIGN_OR_RETURN(events_.back().other_path, rows_->FindPresentPath(other, root_));
    }
    if (level < path_.depth()) events_.back().ancestor = path_.Prefix(level);
    return absl::OkStatus();
  }

  void Add(Kind kind, const Moment& moment, const Walked& walked) {
    events_.push_back({.kind = kind,
                       .moment = moment,
                       .ancestor = {},
                       .other_path = {},
                       .entry_key = walked.levels.back().key,
                       .entry = walked.levels.back().entry,
                       .directory = walked.directory});
  }

  const ns::Path& path_;
  const ns::InodeId root_;
  PastRows* const rows_;
  std::vector<PathEvent> events_;
};

}  // namespace

ns::InodeId FindInodeId(const ns::EntryRecord& entry) {
  return entry.type == ns::FileType::kDirectory ? entry.directory : entry.file.id;
}

ns::InodeId FindChild(std::string_view key, const std::optional<std::string>& value) {
  return IsOf(ns::Prefix::kEntry, key) ? FindInodeIdIn(value) : 0;
}

absl::btree_set<ns::InodeId> FindLinkedInodes(const outbox::OutboxRow& row) {
  absl::btree_set<ns::InodeId> linked;
  for (const outbox::RowChange& change : row.changes)
    linked.insert(FindChild(change.key, change.after));
  return linked;
}

absl::StatusOr<PathHistory> ReadPathHistory(const KeptJournal& journal,
                                            std::string_view namespace_name, std::string_view path,
                                            uint64_t most_bytes) {
  const std::optional<ns::Path> parsed = ns::Path::Parse(path);
  if (!parsed) return absl::InvalidArgumentError(Concat(path, " is no absolute path"));
  PathHistory history;
  PastRows rows(journal, *parsed);
  JFS_RETURN_IF_ERROR(journal.Scan(0, [&](const Moment& moment, const outbox::OutboxRow& row) {
    if (!history.first) history.first = moment;
    history.last = moment;
    rows.Add(moment, row);
    if (rows.bytes() <= most_bytes) return absl::OkStatus();
    return absl::ResourceExhaustedError(
        "the names of this path have changed too often. Allow more with --memory");
  }));
  kv::MemoryStore::Map namespaces;
  for (ns::NamespaceId id = 1; id < journal.fence().carried.next_namespace; ++id) {
    JFS_ASSIGN_OR_RETURN(const Value value, rows.Get(ns::NamespaceKey(id), journal.fence().last));
    if (value) namespaces.emplace(ns::NamespaceKey(id), *value);
  }
  JFS_ASSIGN_OR_RETURN(const FoundNamespace found,
                       FindNamespace(kv::MemoryStore(std::move(namespaces)), namespace_name));
  history.ns = found.id;
  JFS_ASSIGN_OR_RETURN(history.events, EventFinder(*parsed, found.root, &rows).Run());
  return history;
}

}  // namespace jfs::history
