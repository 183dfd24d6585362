#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/keys.h"
#include "core/ns/operations/locations.h"
#include "core/ns/operations/operations.h"
#include "core/ns/quota.h"
#include "core/ns/refusal.h"
#include "core/ns/reserved_path.h"
#include "core/ns/resolve.h"
#include "core/ns/subtree_check.h"

namespace jfs::ns {
namespace {

// How many entries a listing counts after a page, if it is not the first one. Clients only use the
// number to reserve memory, and ask for more until it is 0.
constexpr uint64_t kCountAhead = 1000;

ContentSummary SummaryOf(const Directory& directory) {
  const RecursiveTotals& totals = directory.totals;
  ContentSummary summary;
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
absl::Status ListFile(const kv::View& view, const FileRecord& file, StoragePolicy inherited,
                      const GetListing& query, Listing* listing) {
  const StoragePolicy policy = listing->entries.emplace_back(StatusOf(file, inherited)).policy;
  if (!query.need_locations) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(listing->locations.emplace_back(),
                       LocationsOf(view, file, policy, 0, UINT64_MAX));
  return absl::OkStatus();
}

// Returns one page of a directory's entries. With locations, a page also ends when its blocks,
// times their replication, reach `limit`.
absl::StatusOr<Listing> ListDirectory(const State& state, const kv::View& view,
                                      const Directory& directory, const GetListing& query) {
  Listing listing;
  const uint64_t limit = std::max<uint32_t>(query.limit, 1);
  std::string lower = EntryKey(directory.id, query.start_after);
  if (!query.start_after.empty()) lower.push_back('\0');  // the first key after it
  uint64_t behind = 0;
  const auto at = view.Scan(lower, EndOf(EntriesOf(directory.id)));
  uint64_t copies = 0;
  const StoragePolicy policy = PolicyIn(&directory);
  for (; at->Valid() && behind < kCountAhead; at->Next()) {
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
      JFS_ASSIGN_OR_RETURN(const Directory* const child,
                           FindSubdirectory(state.tree, view, directory, entry.directory));
      listing.entries.push_back(StatusOf(*child, policy));
      if (query.need_locations) listing.locations.emplace_back();
    } else {
      JFS_RETURN_IF_ERROR(ListFile(view, entry.file, policy, query, &listing));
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
    return Answer(at.is_directory() ? StatusOf(*at.directory(), policy)
                                    : StatusOf(at.file->record.file, policy));
  }
  if (!anything) return Refuse(Code::kFileNotFound, {at.path.text()});
  if (IsReservedDirectory(at.path)) return Answer(StatusOfReservedDirectory());
  if (IsSnapshotDirectory(at.path)) return Answer(StatusOfSnapshotDirectory());
  return Answer(Absent{});
}

namespace {

// Answers a listing of a path that is not in the tree.
Reply ListWhatIsNotThere(const State& state, const Resolved& at) {
  if (IsReservedDirectory(at.path)) return Answer(ListingOfReservedDirectory(state.counters.wall));
  if (at.path.last() != kSnapshotName) return Answer(Absent{});
  // Only the root may have snapshots, and it has none.
  if (at.path.depth() == 1) return Answer(Listing{});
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
  if (!at.exists()) return ListWhatIsNotThere(state, at);
  if (at.is_file()) {
    Listing listing;
    const FileRecord& file = at.file->record.file;
    JFS_RETURN_IF_ERROR(ListFile(view, file, PolicyIn(at.parent()), query, &listing));
    return Answer(std::move(listing));
  }
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kReadExecute));
  JFS_ASSIGN_OR_RETURN(Listing listing, ListDirectory(state, view, *at.directory(), page));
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
  return Answer(SummaryOf(*at.directory()));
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

}  // namespace jfs::ns
