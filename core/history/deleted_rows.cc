#include "core/history/deleted_rows.h"

#include <set>
#include <string>
#include <utility>

#include "absl/container/btree_set.h"

#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::history {
namespace {

// Returns the inode that a row of the tree belongs to: for an entry, its directory. Returns 0 for
// other rows.
ns::InodeId FindOwner(std::string_view key) {
  ns::InodeId id = 0;
  std::string_view name;
  uint32_t index = 0;
  ns::XAttrName attribute;
  const bool found = ns::ParseEntryKey(key, &id, &name) ||
                     ns::ParseInodeKey(key, ns::Prefix::kDirectory, &id) ||
                     ns::ParseBlockKey(key, &id, &index) || ns::ParseXAttrKey(key, &id, &attribute);
  return found ? id : 0;
}

// Follows the removal of a subtree. The masters remove an entry before the rows of its inode.
class Removal {
 public:
  Removal(const PathEvent& deletion, const DeletionStart& start, PlantedBugs bugs)
      : bugs_(bugs),
        top_key_(deletion.entry_key),
        members_(start.directories.begin(), start.directories.end()) {
    members_.insert(FindInodeId(deletion.entry));
  }

  void Add(const outbox::OutboxRow& row) {
    // What the entry of the deletion has moved elsewhere lives on.
    const absl::btree_set<ns::InodeId> living = FindLinkedInodes(row);
    // One entry of the log can remove several levels, whose keys are in any order.
    for (size_t known = 0; known != members_.size();) {
      known = members_.size();
      for (const outbox::RowChange& change : row.changes) Take(change, living);
    }
    for (const outbox::RowChange& change : row.changes) {
      ns::InodeId id = 0;
      if (!ns::ParseInodeKey(change.key, ns::Prefix::kPendingDelete, &id)) continue;
      pending_.erase(id);
      if (change.after && members_.contains(id)) pending_.insert(id);
    }
  }

  bool complete() const {
    return rows_.contains(top_key_) &&
           (pending_.empty() || bugs_.Has(PlantedBug::kM06UndeleteBeforeLastStep));
  }
  uint64_t bytes() const { return bytes_; }
  kv::MemoryStore::Map TakeRows() { return std::move(rows_); }

 private:
  void Take(const outbox::RowChange& change, const absl::btree_set<ns::InodeId>& living) {
    if (!change.before || rows_.contains(change.key)) return;
    const ns::InodeId child = FindChild(change.key, change.before);
    // Another file may have taken the place of the top at once.
    const bool is_top = change.key == top_key_;
    // A directory's time changes with each entry that goes.
    const bool goes =
        !change.after || change.key.starts_with(static_cast<char>(ns::Prefix::kDirectory));
    if (!is_top && !(goes && members_.contains(FindOwner(change.key)))) return;
    if (child != 0) {
      if (living.contains(child)) return;
      members_.insert(child);
    }
    // A row needs about this much besides its bytes.
    constexpr uint64_t kOverheadBytes = 150;
    bytes_ += kOverheadBytes + change.key.size() + change.before->size();
    rows_.emplace(change.key, *change.before);
  }

  const PlantedBugs bugs_;
  const std::string top_key_;
  absl::btree_set<ns::InodeId> members_;
  std::set<ns::InodeId> pending_;  // members that still have rows
  kv::MemoryStore::Map rows_;
  uint64_t bytes_ = 0;
};

}  // namespace

absl::StatusOr<kv::MemoryStore> ReadDeletedRows(const KeptJournal& journal,
                                                const PathEvent& deletion,
                                                const DeletionStart& start, uint64_t most_bytes) {
  Removal removal(deletion, start, journal.bugs());
  const absl::Status scanned =
      journal.Scan(start.moment.run, [&](const Moment& moment, const outbox::OutboxRow& row) {
        if (moment.sequence() >= start.moment.sequence()) removal.Add(row);
        if (removal.bytes() > most_bytes) {
          return absl::ResourceExhaustedError(
              "the deleted tree is too large. Allow more with --memory, or bring its directories "
              "back one by one");
        }
        return removal.complete() ? absl::CancelledError() : absl::OkStatus();
      });
  if (removal.complete() && absl::IsCancelled(scanned)) return kv::MemoryStore(removal.TakeRows());
  JFS_RETURN_IF_ERROR(scanned);
  return absl::AbortedError("the masters are still removing the deleted tree");
}

}  // namespace jfs::history
