#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/locations.h"
#include "core/ns/operations/operations.h"
#include "core/ns/operations/snapshot_roots.h"
#include "core/ns/rows/keys.h"
#include "core/ns/tree/quota.h"
#include "core/ns/tree/reserved_path.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/subtree_check.h"
#include "core/ns/tree/zones.h"

namespace jfs::ns {
namespace {

// How many entries a listing counts after a page, if it is not the first one. Clients only use the
// number to reserve memory, and ask for more until it is 0.
constexpr uint64_t kCountAhead = 1000;
// How many entries that its snapshot lacks one listing passes.
constexpr uint64_t kMaxPassed = 2000;

SnapshotUsage KeptBelow(const Resolved& at) {
  return at.snapshot ? SnapshotUsage() : at.directory()->totals.snapshots.usage;
}

ContentSummary SummaryOf(const Resolved& at) {
  const Directory& directory = *at.directory();
  const RecursiveTotals& totals = directory.totals;
  ContentSummary summary;
  summary.snapshots = KeptBelow(at);
  summary.length = totals.bytes;
  summary.files = totals.files;
  summary.directories = totals.directories;
  summary.space_consumed = totals.space;
  summary.name_quota = ShownNameQuota(directory);
  summary.space_quota = ShownSpaceQuota(directory);
  summary.type_quotas = directory.features().type_quotas;
  return summary;
}

// Adds a file to a listing, without its name.
absl::Status ListFile(const kv::View& view, const Resolved& at, const ZoneAt& zone,
                      const FileRecord& file, StoragePolicy inherited, const GetListing& query,
                      Listing* listing) {
  FileStatus& status = listing->entries.emplace_back(StatusOf(file, inherited));
  JFS_RETURN_IF_ERROR(DescribeEncryption(at.view(view), zone, file, at.raw, &status));
  if (!query.need_locations) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(listing->locations.emplace_back(),
                       LocationsOf(view, at, file, status.policy, 0, UINT64_MAX));
  listing->locations.back().encryption = status.encryption;
  return absl::OkStatus();
}

// Returns one page of a directory's entries. With locations, a page also ends when its blocks,
// times their replication, reach `limit`.
absl::StatusOr<Listing> ListDirectory(const State& state, const kv::View& view,
                                      const Resolved& listed, const ZoneAt& zone,
                                      const GetListing& query) {
  const Directory& directory = *listed.directory();
  Listing listing;
  const uint64_t limit = std::max<uint32_t>(query.limit, 1);
  std::string lower = EntryKey(directory.id, query.start_after);
  if (!query.start_after.empty()) lower.push_back('\0');  // the first key after it
  uint64_t behind = 0, passed = 0;
  const auto at = listed.view(view).Scan(lower, EndOf(EntriesOf(directory.id)));
  uint64_t copies = 0;
  const StoragePolicy policy = PolicyIn(&directory);
  for (; at->Valid() && behind < kCountAhead; at->Next()) {
    if (listed.snapshot && at->value().empty()) {
      if (++passed < kMaxPassed) continue;
      if (listing.entries.empty())
        listing.passed = at->key().substr(EntriesOf(directory.id).size());
      ++behind;  // so the client asks again
      break;
    }
    if (listing.entries.size() == limit || copies >= limit) {
      // The directory knows how many entries it has, so for the first page the rest is known.
      if (query.start_after.empty()) {
        const uint64_t all = directory.counts.directories + directory.counts.files;
        behind = all - listing.entries.size();
        break;
      }
      ++behind;
      continue;
    }
    EntryRecord entry;
    InodeId parent = 0;
    std::string_view name;
    if (!ParseEntryKey(at->key(), &parent, &name) || !DecodeRecord(at->value(), &entry)) {
      return CorruptRow(at->key());
    }
    if (entry.type == FileType::kDirectory) {
      JFS_ASSIGN_OR_RETURN(
          const Directory* const child,
          FindSubdirectory(listed.tree(state), listed.view(view), directory, entry.directory));
      listing.entries.push_back(StatusOf(*child, policy));
      const bool may_be_root = zone.root == nullptr && child->features().xattr_count > 0;
      JFS_ASSIGN_OR_RETURN(const ZoneAt own,
                           FindZone(listed.view(view), may_be_root ? child : nullptr));
      listing.entries.back().in_zone = zone.root != nullptr || own.root != nullptr;
      if (query.need_locations) listing.locations.emplace_back();
    } else {
      JFS_RETURN_IF_ERROR(ListFile(view, listed, zone, entry.file, policy, query, &listing));
      if (query.need_locations)
        copies += listing.locations.back().blocks.size() * entry.file.replication;
    }
    listing.entries.back().name = std::string(name);
  }
  JFS_RETURN_IF_ERROR(at->status());
  listing.remaining = behind;
  return listing;
}

}  // namespace

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetFileInfo& query) {
  Resolved at;
  JFS_ASSIGN_OR_RETURN(
      const std::optional<Reply> refused,
      Walk(state, view, call.caller, call.root, query.path, Purpose::kRead, "", &at));
  const bool anything = query.wanted == GetFileInfo::Wanted::kAnything;
  if (refused) {
    // If a name on the way is a file, HDFS tells superusers that there is no such file.
    const bool nothing = refused->code == Code::kAncestorNotDirectory && call.caller.superuser;
    return anything && nothing ? Answer(Absent{}) : *refused;
  }
  if (query.wanted == GetFileInfo::Wanted::kFile && at.is_directory()) {
    return Refuse(Code::kNotAFile, {at.path.text()});
  }
  if (at.exists()) {
    const StoragePolicy policy = PolicyIn(at.parent());
    FileStatus status = at.is_directory() ? StatusOf(*at.directory(), policy)
                                          : StatusOf(at.file->record.file, policy);
    JFS_ASSIGN_OR_RETURN(const ZoneAt zone, FindZone(state, view, at));
    status.in_zone = zone.root != nullptr;
    if (at.is_file())
      JFS_RETURN_IF_ERROR(
          DescribeEncryption(at.view(view), zone, at.file->record.file, at.raw, &status));
    return Answer(std::move(status));
  }
  if (!anything) return Refuse(Code::kFileNotFound, {at.path.text()});
  if (IsReservedDirectory(at.path)) return Answer(StatusOfReservedDirectory());
  if (at.is_snapshot_directory()) return Answer(StatusOfSnapshotDirectory());
  return Answer(Absent{});
}

namespace {

// Answers a listing of a path that is not in the tree.
Reply ListWhatIsNotThere(const State& state, const Resolved& at) {
  if (IsReservedDirectory(at.path)) return Answer(ListingOfReservedDirectory(state.counters.wall));
  if (at.path.last() != kSnapshotName) return Answer(Absent{});
  const std::string above = at.path.Parent();
  return Refuse(at.parent() == nullptr ? Code::kQuotaTargetNotFound : Code::kNotSnapshottable,
                {above});
}

// A page begins after a name. Clients may also send a path by inode id. Then this replaces it by
// the name of that entry.
absl::StatusOr<std::optional<Reply>> FindStart(const State& state, const kv::View& view,
                                               const Directory* root, std::string* start_after) {
  if (start_after->substr(0, kReservedPrefix.size()) != kReservedPrefix) return std::nullopt;
  std::optional<Reply> refused;
  JFS_ASSIGN_OR_RETURN(const Path path,
                       PathBehind(state.tree, view, root, *Path::Parse(*start_after), &refused));
  if (refused) return Refuse(Code::kStartAfterNotFound, {*start_after});
  *start_after = path.depth() == 0 ? std::string() : std::string(path.last());
  return std::nullopt;
}

}  // namespace

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetListing& query) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(
      Walk(state, view, call.caller, call.root, query.path, Purpose::kRead, "", &at));
  GetListing page = query;
  JFS_RETURN_IF_REFUSED(FindStart(state, view, call.root, &page.start_after));
  JFS_ASSIGN_OR_RETURN(const ZoneAt zone, FindZone(state, view, at));
  if (at.is_snapshot_directory()) {
    Listing snapshots = ListSnapshotDirectory(state, *at.directory(), page);
    for (FileStatus& status : snapshots.entries) status.in_zone = zone.root != nullptr;
    return Answer(std::move(snapshots));
  }
  if (!at.exists()) return ListWhatIsNotThere(state, at);
  if (at.is_file()) {
    Listing listing;
    const FileRecord& file = at.file->record.file;
    JFS_RETURN_IF_ERROR(ListFile(view, at, zone, file, PolicyIn(at.parent()), query, &listing));
    return Answer(std::move(listing));
  }
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kReadExecute));
  JFS_ASSIGN_OR_RETURN(Listing listing, ListDirectory(state, view, at, zone, page));
  return Answer(std::move(listing));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetContentSummary& query) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(
      Walk(state, view, call.caller, call.root, query.path, Purpose::kRead, "", &at));
  if (!at.exists()) return Refuse(Code::kFileNotFound, {at.path.text()});
  if (at.is_file()) {
    const FileRecord& file = at.file->record.file;
    ContentSummary summary;
    summary.length = file.length;
    summary.files = 1;
    summary.space_consumed = file.charged_bytes() * file.replication;
    return Answer(summary);
  }
  // A summary needs the same rights on each directory as a listing of it.
  JFS_RETURN_IF_REFUSED(
      CheckSubtree(state, view, call.caller, at, SubtreeCheck::Kind::kSummary, *call.subtree));
  return Answer(SummaryOf(at));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetQuotaUsage& query) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(
      Walk(state, view, call.caller, call.root, query.path, Purpose::kRead, "", &at));
  // As in HDFS, this check is stricter than that of a summary: it includes sticky bits.
  JFS_RETURN_IF_REFUSED(
      CheckSubtree(state, view, call.caller, at, SubtreeCheck::Kind::kUsage, *call.subtree));
  if (!at.exists()) return Refuse(Code::kUsageTargetNotFound, {at.path.text()});
  const Usage used = UsageOf(at);
  QuotaUsage usage;
  usage.names = used.names;
  usage.space_consumed = used.space;
  if (at.is_directory()) {
    usage.snapshots = KeptBelow(at);
    usage.name_quota = ShownNameQuota(*at.directory());
    usage.space_quota = ShownSpaceQuota(*at.directory());
    usage.type_quotas = at.directory()->features().type_quotas;
  }
  return Answer(usage);
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListOpenFiles& query) {
  if (!call.caller.superuser) {
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "listOpenFiles"});
  }
  const std::optional<Path> below = Path::Parse(query.below);
  if (!below) return Refuse(Code::kPathNotAbsolute, {query.below});
  OpenFileList list;
  const auto& files = state.open_files.files();
  for (auto at = files.upper_bound(query.start_after); at != files.end(); ++at) {
    const OpenFileRecord& record = at->second.record;
    const Directory* const parent = state.tree.FindCached(record.directory);
    if (parent == nullptr || !state.tree.IsLive(parent) ||
        !state.tree.IsAtOrUnder(parent, call.root)) {
      continue;
    }
    const std::string directory = parent->root_of != 0 ? "" : state.tree.PathOf(parent);
    const Path path = *Path::Parse(directory + "/" + record.name);
    if (path.text() != below->text() && !path.IsUnder(*below)) continue;
    if (list.files.size() == std::max<uint32_t>(query.limit, 1)) {
      list.more = true;
      break;
    }
    JFS_ASSIGN_OR_RETURN(const std::optional<EntryRow> row,
                         ReadEntry(view, parent->id, record.name));
    if (!row) return CorruptRow(EntryKey(parent->id, record.name));
    list.files.push_back({at->first, path.text(), record.holder, row->record.file.holder_address});
  }
  return Answer(std::move(list));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListEvents& query) {
  if (!call.caller.bypasses_permissions())
    return Refuse(Code::kSuperuserRequired, {call.caller.user, "getEditsFromTxid"});
  if (state.IsMigrating(call.root) && query.from != ListEvents::kEnd)
    return Refuse(Code::kMigrating, {state.migration.record().source});
  const uint64_t offset = state.counters.event_offset;
  const ListEvents stored{query.from - std::min(query.from, offset), query.limit};
  JFS_ASSIGN_OR_RETURN(EventPage page,
                       ReadEvents(view, state.counters, call.root->root_of, stored, state.bugs));
  page.first += offset;
  page.last += offset;
  page.newest = state.position().packed + offset;
  for (FileEvent& event : page.events) event.position += offset;
  return Answer(std::move(page));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View&, const CallContext&,
                             const GetSafeMode&) {
  return Answer(Truth{state.counters.safe_mode});
}

}  // namespace jfs::ns
