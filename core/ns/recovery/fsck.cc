#include "core/ns/recovery/fsck.h"

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "core/base/knobs.h"
#include "core/base/status_macros.h"
#include "core/ns/recovery/fsck_rows.h"
#include "core/ns/tables/hold_table.h"

namespace jfs::ns::fsck {
namespace {

// The second half of fsck: compares the rows with each other.
class Checker {
 public:
  Checker(Rows rows, Findings findings) : rows_(std::move(rows)), findings_(std::move(findings)) {}

  std::vector<std::string> Run() {
    CheckSchema();
    CheckRoots();
    CheckDirectories();
    CheckFiles();
    CheckPlaces();
    CheckOpenFiles();
    CheckPendingDeletes();
    CheckXAttrs();
    CheckBlocks();
    CheckSnapshots();
    CheckOwnership();
    if (rows_.backlog != rows_.migration.backlog) findings_.Add("the backlog is miscounted");
    CheckRetryRows();
    CheckOutbox();
    CheckRecovery();
    CheckHash();
    CheckIndexes();
    return findings_.Take();
  }

 private:
  void CheckSchema() {
    const bool any =
        !rows_.directories.empty() || !rows_.files.empty() || !rows_.remembered.empty();
    if (any && !rows_.schema) findings_.Add("there is no schema row");
    if (any && !rows_.counters) findings_.Add("there is no counters row");
    if (rows_.schema && rows_.schema->version != SchemaRecord::kVersion) {
      findings_.Add("schema version ", static_cast<int>(rows_.schema->version), " is not known");
    }
  }

  void CheckRoots() {
    std::set<std::string> names;
    for (const auto& [id, record] : rows_.namespaces) {
      if (const std::string twice = TakeNames(record, &names); !twice.empty()) {
        findings_.Add("two namespaces have the name ", twice);
      }
      if (rows_.counters && id >= rows_.counters->next_namespace) {
        findings_.Add("namespace ", id, " is not below the next id ",
                      rows_.counters->next_namespace);
      }
      const auto root = rows_.directories.find(record.root);
      if (root == rows_.directories.end()) {
        findings_.Add("namespace ", record.name, " has root ", record.root, ", which has no row");
        continue;
      }
      if (root->second.record.parent != 0 || root->second.referrers != 0) {
        findings_.Add("root ", record.root, " of namespace ", record.name, " is in a directory");
      }
      if (!roots_.insert(record.root).second) {
        findings_.Add("directory ", record.root, " is the root of two namespaces");
      }
    }
  }

  // Checks that each directory's chain of parents ends at a root, or at an inode that waits to be
  // deleted.
  void CheckDirectories() {
    enum class End { kNowhere, kRoot, kUnlinked };
    // A directory's chain ends where the chain of its parent ends, so no step is taken twice.
    std::map<InodeId, End> ends;
    for (auto& [id, facts] : rows_.directories) {
      std::vector<InodeId> chain;
      std::set<InodeId> on_chain;
      End end = End::kNowhere;
      InodeId at = id;
      for (;;) {
        if (const auto known = ends.find(at); known != ends.end()) {
          end = known->second;
          break;
        }
        if (rows_.pending.count(at) != 0) {
          end = End::kUnlinked;
          break;
        }
        if (roots_.count(at) != 0) {
          end = End::kRoot;
          break;
        }
        const auto here = rows_.directories.find(at);
        if (here == rows_.directories.end() || !on_chain.insert(at).second) break;
        chain.push_back(at);
        at = here->second.record.parent;
      }
      for (const InodeId step : chain) ends[step] = end;
      facts.live = end == End::kRoot;
      if (end == End::kNowhere) {
        findings_.Add("directory ", id, " (", facts.record.name,
                      ") is not reachable from any root: its parents ",
                      on_chain.count(at) != 0 ? "are a cycle" : "end nowhere");
      }
      CheckDirectory(id, facts);
    }
  }

  void CheckDirectory(InodeId id, const DirectoryFacts& facts) {
    const bool root = roots_.count(id) != 0;
    const auto unlinked = rows_.pending.find(id);
    if (unlinked != rows_.pending.end()) {
      if (facts.referrers != 0)
        findings_.Add("directory ", id, " waits to be deleted but has an entry");
      if (!unlinked->second.directory)
        findings_.Add("directory ", id, " waits to be deleted as a file");
      return;  // its entries are being removed, and its counts are no longer right
    }
    if (!root && facts.referrers != 1) {
      findings_.Add("directory ", id, " has ", facts.referrers, " entries instead of one");
    }
    if (!root && facts.referrers == 1 &&
        (facts.referrer_directory != facts.record.parent ||
         facts.referrer_name != facts.record.name)) {
      findings_.Add("directory ", id, " says it is ", facts.record.parent, "/", facts.record.name,
                    ", but its entry is ", facts.referrer_directory, "/", facts.referrer_name);
    }
    const DirectCounts& stored = facts.record.counts;
    const DirectCounts& counted = facts.counted;
    if (stored != counted) {
      findings_.Add("directory ", id, " says it has ", stored.directories, " directories, ",
                    stored.files, " files, ", stored.bytes, " bytes, ", stored.space,
                    " replicated; recounted are ", counted.directories, ", ", counted.files, ", ",
                    counted.bytes, ", ", counted.space);
    }
    CheckInodeId("directory", id);
  }

  // Returns the first id that was not given out yet. After a recovery only the lineage of the old
  // ids is known. Then this is the first id of the next lineage.
  uint64_t NextId(uint64_t counter) const {
    constexpr int kShift = 48;
    if (rows_.recovery.state == RecoveryState::kFinished)
      return uint64_t{rows_.counters->lineage} << kShift;
    return uint64_t{rows_.counters->lineage - 1u} << kShift | counter;
  }

  void CheckInodeId(const char* what, InodeId id) {
    if (!rows_.counters) return;
    const InodeId next = NextId(rows_.counters->next_inode);
    if (id >= next) findings_.Add(what, " ", id, " is not below the next inode id ", next);
  }

  void CheckFiles() {
    for (const auto& [id, file] : rows_.files) {
      CheckInodeId("file", id);
      if (rows_.directories.count(id) != 0)
        findings_.Add("inode ", id, " is a file and a directory");
      if (file.block_rows != file.block_rows_due) {
        findings_.Add("file ", id, " has ", file.block_rows, " block rows instead of ",
                      file.block_rows_due);
      }
      if (file.length != file.bytes_in_blocks) {
        findings_.Add("file ", id, " says it has ", file.length, " bytes, its blocks have ",
                      file.bytes_in_blocks);
      }
      const auto place = rows_.places.find(id);
      if (place == rows_.places.end()) {
        findings_.Add("file ", id, " has no row that says where its entry is");
      } else if (place->second.directory != file.directory || place->second.name != file.name) {
        findings_.Add("file ", id, " is said to be ", place->second.directory, "/",
                      place->second.name, ", but its entry is ", file.directory, "/", file.name);
      }
      const auto open = rows_.open_files.find(id);
      if (file.open != (open != rows_.open_files.end())) {
        findings_.Add(
            "file ", id,
            file.open ? " is open without a lease row" : " is closed but has a lease row");
        continue;
      }
      if (file.open && (open->second.directory != file.directory ||
                        open->second.name != file.name || open->second.holder != file.holder)) {
        findings_.Add("the lease row of file ", id, " says ", open->second.directory, "/",
                      open->second.name, " of ", open->second.holder, ", its entry ",
                      file.directory, "/", file.name, " of ", file.holder);
      }
    }
  }

  void CheckPlaces() {
    for (const auto& [id, record] : rows_.places) {
      if (rows_.files.count(id) == 0) {
        findings_.Add("file ", id, " is said to be ", record.directory, "/", record.name,
                      ", where it has no entry");
      }
    }
  }

  void CheckOpenFiles() {
    for (const auto& [id, record] : rows_.open_files) {
      if (rows_.files.count(id) == 0)
        findings_.Add("lease row of ", record.holder, " is for file ", id, ", which has no entry");
    }
  }

  void CheckPendingDeletes() {
    for (const auto& [id, record] : rows_.pending) {
      if (record.directory) {
        if (rows_.directories.count(id) == 0)
          findings_.Add("directory ", id, " waits to be deleted but has no row");
        if (roots_.count(id) != 0) findings_.Add("root ", id, " waits to be deleted");
      } else {
        if (rows_.files.count(id) != 0)
          findings_.Add("file ", id, " waits to be deleted but has an entry");
      }
    }
    for (const auto& [file, rows] : rows_.block_rows) {
      if (!rows.referred && rows_.pending.count(file) == 0) {
        findings_.Add("file ", file, " has block rows but neither an entry nor a pending delete");
      }
    }
  }

  // Checks that each inode has as many extended attributes as it says. One that waits to be deleted
  // loses them in its last step.
  void CheckXAttrs() {
    const auto check = [this](const char* what, InodeId id, uint64_t due) {
      const auto rows = rows_.xattr_rows.find(id);
      const uint64_t found = rows == rows_.xattr_rows.end() ? 0 : rows->second;
      if (found != due) {
        findings_.Add(what, " ", id, " has ", found, " rows of extended attributes instead of ",
                      due);
      }
    };
    for (const auto& [id, file] : rows_.files) check("file", id, file.xattrs_due);
    for (const auto& [id, facts] : rows_.directories) {
      if (rows_.pending.count(id) == 0) check("directory", id, facts.record.features.xattr_count);
      CheckAcl("directory", id, facts.record.features.acl, &findings_);
    }
    for (const auto& [id, rows] : rows_.xattr_rows) {
      if (rows_.files.count(id) == 0 && rows_.directories.count(id) == 0 &&
          rows_.pending.count(id) == 0) {
        findings_.Add("inode ", id, " has ", rows, " extended attributes but is nowhere");
      }
    }
  }

  void CheckBlocks() {
    for (const uint32_t volume : rows_.object_volumes) {
      if (rows_.volumes.count(volume) == 0)
        findings_.Add("there are objects in volume ", volume, ", which has no row");
    }
    if (!rows_.counters) return;
    const BlockId next_block = NextId(rows_.counters->next_block);
    if (rows_.highest_block >= next_block) {
      findings_.Add("block ", rows_.highest_block, " is not below the next block id ", next_block);
    }
    const uint64_t next_stamp = NextId(rows_.counters->next_stamp);
    if (rows_.highest_stamp >= next_stamp) {
      findings_.Add("generation stamp ", rows_.highest_stamp, " is not below the next one ",
                    next_stamp);
    }
  }

  void CheckSnapshots() {
    for (const auto& [id, facts] : rows_.directories) {
      const SnapshotCounts& counts = facts.record.features.snapshots;
      rows_.snapshots.AddDirectory(counts);
      const auto kept = rows_.kept_usage.find(id);
      if (counts.usage != (kept == rows_.kept_usage.end() ? SnapshotUsage() : kept->second))
        findings_.Add("the snapshots of directory ", id, " do not keep what it says");
    }
    if (const std::string problem = rows_.snapshots.Finish(); !problem.empty())
      findings_.Add(problem);
  }

  void CheckOwnership() {
    std::set<NamespaceId> bound;
    std::set<uint64_t> branches;
    for (const auto& [number, volume] : rows_.volumes) {
      if (volume.bound()) branches.insert(volume.branch);
      for (const NamespaceId id : volume.namespaces) {
        if (!bound.insert(id).second) findings_.Add("namespace ", id, " has two volumes");
        if (rows_.namespaces.count(id) == 0) {
          findings_.Add("volume ", number, " is bound to namespace ", id, ", which has no row");
        }
      }
    }
    if (branches.size() > 1) findings_.Add("the volumes are of ", branches.size(), " branches");
    if (rows_.holds > LimitOf(Knob::kHolds)) findings_.Add("there are ", rows_.holds, " holds");
  }

  void CheckRetryRows() {
    if (!rows_.counters || rows_.remembered.empty()) return;
    if (rows_.last_retry_time > rows_.counters->log_time_millis) {
      findings_.Add("a retry row is younger than log time");
    }
    const Position position = Position::Of(rows_.counters->lineage, rows_.counters->sequence);
    if (rows_.newest_remembered > position) {
      findings_.Add("a remembered reply has sequence ", rows_.newest_remembered.sequence(),
                    ", the state has only ", position.sequence());
    }
  }

  // Checks that the outbox has everything that the mirror does not have yet. It may exceed its cap,
  // which an operator can lower at any time.
  void CheckOutbox() {
    if (!rows_.mirror.recording() || !rows_.counters) return;
    if (rows_.mirror.last != rows_.counters->sequence) {
      findings_.Add("the outbox ends at sequence ", rows_.mirror.last, ", the state has ",
                    rows_.counters->sequence);
    }
    if (!rows_.outbox_end) {
      if (rows_.mirror.mirrored != rows_.mirror.last)
        findings_.Add("the outbox lacks what the mirror lacks");
    } else if (*rows_.outbox_end != rows_.mirror.last || rows_.outbox_chain != rows_.mirror.chain) {
      findings_.Add("the newest outbox row ends at sequence ", *rows_.outbox_end, " instead of ",
                    rows_.mirror.last, ", or its chain is another");
    } else if (*rows_.outbox_begin > rows_.mirror.mirrored + 1) {
      findings_.Add("the outbox begins at sequence ", *rows_.outbox_begin, ", the mirror ends at ",
                    rows_.mirror.mirrored);
    }
  }

  // Checks that a store under recovery has no changes of its own.
  void CheckRecovery() {
    if (rows_.recovery.state == RecoveryState::kNone || !rows_.counters) return;
    if (rows_.mirror.state != MirrorState::kUndecided) {
      findings_.AddAnyway("there is a mirror of its own before the recovered one is claimed");
    }
    if (rows_.incomplete) {
      if (rows_.counters->sequence != 0)
        findings_.AddAnyway("something has changed before all rows are loaded");
      return;
    }
    const BeginRecovery& source = rows_.recovery.source;
    if (rows_.counters->lineage != source.lineage || rows_.counters->sequence != source.last) {
      findings_.Add("the recovered state is at sequence ", rows_.counters->sequence, " of lineage ",
                    rows_.counters->lineage, ", the mirror was at ", source.last, " of ",
                    source.lineage);
    }
    TreeTotals totals;
    for (const auto& [id, facts] : rows_.directories) {
      if (!facts.live) continue;
      ++totals.directories;
      totals.files += facts.counted.files;
      totals.bytes += facts.counted.bytes;
    }
    const std::string difference = DifferenceOf(totals, TotalsOf(source));
    if (!difference.empty()) findings_.Add("the recovered tree has ", difference);
  }

  void CheckHash() {
    if (rows_.hash != rows_.stored_hash) {
      findings_.AddAnyway("the stored state hash is ", rows_.stored_hash, ", the rows give ",
                          rows_.hash);
    }
  }

  // Returns the index rows that the directories should have. Sums them up from the leaves.
  std::map<std::string, std::string> DirectoryIndexDue() const {
    std::map<std::string, std::string> due;
    std::map<InodeId, uint64_t> children_left;
    const auto linked = [this](InodeId id, const DirectoryRecord& record) {
      return record.parent != 0 && !rows_.pending.contains(id);
    };
    for (const auto& [id, facts] : rows_.directories) {
      if (!linked(id, facts.record)) continue;
      due[SubdirectoryKey(facts.record.parent, facts.record.name, id)] = "";
      ++children_left[facts.record.parent];
    }
    std::map<InodeId, RecursiveTotals> below;
    for (auto leaf = rows_.directories.begin(); leaf != rows_.directories.end(); ++leaf) {
      if (children_left.contains(leaf->first)) continue;
      for (auto at = leaf; at != rows_.directories.end() && linked(at->first, at->second.record);) {
        const DirectoryRecord& record = at->second.record;
        RecursiveTotals totals = OwnTotals(record.counts, record.mode, record.features);
        below[record.parent] += totals += below[at->first];
        if (--children_left[record.parent] > 0) break;
        due[TotalsKey(record.parent)] = EncodeTotals(below[record.parent]);
        at = rows_.directories.find(record.parent);
      }
    }
    return due;
  }

  // Stale indexes are no fault: the next start builds them.
  void CheckIndexes() {
    if (!rows_.summary || rows_.summary->state_hash != rows_.hash || !findings_.empty()) return;
    const RetryTotals& retries = rows_.summary->retries;
    if (retries.rows != rows_.remembered.size() || retries.bytes != rows_.retry_bytes ||
        retries.from_index > rows_.first_retry_index) {
      findings_.AddAnyway("the summary of the indexes does not match the retry rows");
    }
    if (!rows_.summary->detached.empty()) {
      return findings_.Add("directory ", *rows_.summary->detached.begin(), " is not indexed");
    }
    std::map<std::string, std::string> due = DirectoryIndexDue();
    due.merge(rows_.call_rows_due);
    for (const auto& [key, value] : rows_.index_rows) {
      const auto row = due.extract(key);
      if (row.empty() || row.mapped() != value) {
        findings_.AddAnyway("index row ", KeyText(key), " does not match the other rows");
      }
    }
    for (const auto& [key, value] : due)
      findings_.AddAnyway("index row ", KeyText(key), " is missing");
  }

  Rows rows_;
  Findings findings_;
  std::set<InodeId> roots_;
};

}  // namespace
}  // namespace jfs::ns::fsck

namespace jfs::ns {

absl::StatusOr<std::vector<std::string>> Fsck(const kv::View& view) {
  fsck::Findings findings;
  JFS_ASSIGN_OR_RETURN(fsck::Rows rows, fsck::ReadRows(view, &findings));
  return fsck::Checker(std::move(rows), std::move(findings)).Run();
}

}  // namespace jfs::ns
