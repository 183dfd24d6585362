#include "core/history/deletion_start.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"

namespace jfs::history {
namespace {

// What has lately happened in a directory, and in those that were deleted from it.
struct Emptying {
  std::optional<Moment> first;  // of a series of deletions
  WallMillis last;
  std::vector<ns::InodeId> directories;  // that the series has deleted
  Moment other_change;                   // the last one

  // Forgets the series unless it goes on at that time.
  void ContinueAt(WallMillis wall) {
    if (wall.value <= last.value + kMaxDeletionPauseMillis) return;
    first.reset();
    directories = {};
  }
};

bool ChangesAccess(const outbox::RowChange& change) {
  ns::DirectoryRecord a, b;
  const auto access = [](const ns::DirectoryRecord& one) {
    return std::tie(one.parent, one.name, one.mode, one.owner, one.group, one.features.acl);
  };
  return ns::DecodeRecord(*change.before, &a) && ns::DecodeRecord(*change.after, &b) &&
         access(a) != access(b);
}

// Follows all directories, since only the last deletion shows which ones were in the tree.
class EmptyingTracker {
 public:
  void Add(const Moment& moment, const outbox::OutboxRow& row) {
    const auto living = FindLinkedInodes(row);
    Deletions deletions;
    for (const outbox::RowChange& change : row.changes) {
      ns::InodeId directory = 0;
      std::string_view name;
      if (ns::ParseEntryKey(change.key, &directory, &name)) {
        const ns::InodeId before = FindChild(change.key, change.before);
        if (before == FindChild(change.key, change.after)) continue;
        if (change.after || living.contains(before)) {
          all_[directory].other_change = moment;
        } else {
          deletions.emplace(directory, before);
        }
      } else if (ns::ParseInodeKey(change.key, ns::Prefix::kDirectory, &directory) &&
                 change.before && change.after && ChangesAccess(change)) {
        all_[directory].other_change = moment;
      }
    }
    while (!deletions.empty()) TakeDeletionsIn(deletions.begin()->first, moment, &deletions);
  }

  Emptying Take(ns::InodeId directory) {
    auto found = all_.extract(directory);
    return found ? std::move(found.mapped()) : Emptying();
  }

  // An upper bound.
  uint64_t bytes() const {
    return all_.size() * 2 * sizeof(Emptying) + deleted_directories_ * 2 * sizeof(ns::InodeId);
  }

 private:
  using Deletions = std::multimap<ns::InodeId, ns::InodeId>;  // from a directory to its entries

  // One entry of the log can delete several levels. The lowest go first.
  void TakeDeletionsIn(ns::InodeId directory, const Moment& moment, Deletions* deletions) {
    while (const auto deletion = deletions->extract(directory)) {
      const ns::InodeId id = deletion.mapped();
      TakeDeletionsIn(id, moment, deletions);
      Emptying below = Take(id);
      below.ContinueAt(moment.wall);
      const Moment first = below.first.value_or(moment);
      Emptying& own = all_[directory];
      own.ContinueAt(first.wall);
      if (!own.first || first.position < own.first->position) own.first = first;
      own.last = moment.wall;
      if (below.other_change.position > own.other_change.position)
        own.other_change = below.other_change;
      if (!below.first) continue;
      own.directories.append_range(below.directories);
      own.directories.push_back(id);
      ++deleted_directories_;
    }
  }

  std::map<ns::InodeId, Emptying> all_;
  uint64_t deleted_directories_ = 0;
};

}  // namespace

absl::StatusOr<DeletionStart> FindDeletionStart(const KeptJournal& journal,
                                                const PathEvent& deletion, uint64_t most_bytes) {
  const DeletionStart at_once{deletion.moment};
  if (deletion.entry.type != ns::FileType::kDirectory ||
      deletion.directory.counts != ns::DirectCounts())
    return at_once;
  EmptyingTracker tracker;
  const absl::Status scanned =
      journal.Scan(0, [&](const Moment& moment, const outbox::OutboxRow& row) {
        if (moment.position >= deletion.moment.position) return absl::CancelledError();
        tracker.Add(moment, row);
        if (tracker.bytes() <= most_bytes) return absl::OkStatus();
        return absl::ResourceExhaustedError(
            "too many directories have changed. Allow more with --memory");
      });
  if (!absl::IsCancelled(scanned)) JFS_RETURN_IF_ERROR(scanned);
  Emptying top = tracker.Take(deletion.entry.directory);
  top.ContinueAt(deletion.moment.wall);
  if (!top.first) return at_once;
  if (top.other_change.position >= top.first->position) {
    top.first = top.other_change;
    ++top.first->position;
  }
  return DeletionStart{*top.first, std::move(top.directories)};
}

}  // namespace jfs::history
