#include "core/ns/tables/directory_tree.h"

#include <bit>
#include <utility>

#include "core/base/check.h"
#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {
namespace {

// Trim looks at so many directories for each one that was added. So its cost is bounded even if
// most of them are pinned.
constexpr uint64_t kTrimStepsPerAddition = 8;

RecursiveTotals OwnTotalsOf(const Directory& directory) {
  return OwnTotals(directory.counts, directory.mode, directory.features());
}

void SetFeaturesOf(Directory* directory, DirectoryFeatures features) {
  directory->is_no_zone = false;
  directory->features_or_null =
      features.none() ? nullptr : std::make_unique<const DirectoryFeatures>(std::move(features));
}

void EraseChild(Directory* parent, const Directory& child) {
  auto& children = parent->children;
  CHECK_EQ(children.erase(HashedView(child.name)), 1u);
  // Otherwise memory would grow with every directory that was ever large.
  if (children.size() <= children.capacity() / 8) children.rehash(0);
}

Directory MakeDirectory(InodeId id, DirectoryRecord record) {
  Directory directory;
  directory.id = id;
  directory.parent_id = record.parent;
  directory.name = std::move(record.name);
  directory.mode = record.mode;
  directory.owner = std::move(record.owner);
  directory.group = std::move(record.group);
  directory.mtime = record.mtime;
  directory.atime = record.atime;
  directory.counts = record.counts;
  SetFeaturesOf(&directory, std::move(record.features));
  directory.totals = OwnTotalsOf(directory);
  return directory;
}

}  // namespace

Directory* Directory::FindCachedChild(std::string_view child_name) const {
  const auto at = children.find(HashedView(child_name));
  return at == children.end() ? nullptr : at->second;
}

bool Directory::MayHaveUncachedChild(std::string_view child_name) const {
  if (children.size() == counts.directories) return false;
  return greatest_evicted == nullptr || child_name <= *greatest_evicted;
}

const DirectoryFeatures& Directory::features() const {
  static const DirectoryFeatures none;
  return features_or_null == nullptr ? none : *features_or_null;
}

DirectoryRecord Directory::Record() const {
  DirectoryRecord record;
  record.parent = parent_id;
  record.name = name;
  record.mode = mode;
  record.owner = owner;
  record.group = group;
  record.mtime = mtime;
  record.atime = atime;
  record.counts = counts;
  record.features = features();
  return record;
}

Directory* DirectoryTree::FindCached(InodeId id) const {
  const auto at = by_id_.find(id);
  return at == by_id_.end() ? nullptr : &*at->second;
}

absl::StatusOr<DirectoryTree::List> DirectoryTree::ReadChain(const kv::View& view, InodeId id,
                                                             Directory** above) const {
  List chain;
  for (InodeId passed = 0; id != 0 && (*above = FindCached(id)) == nullptr;) {
    // Brent's algorithm notices a cycle.
    if (id == passed) return CorruptRow(DirectoryKey(id));
    if (std::has_single_bit(chain.size() + 1)) passed = id;
    JFS_ASSIGN_OR_RETURN(auto row, ReadRecord<DirectoryRecord>(view, DirectoryKey(id)));
    if (!row.has_value()) break;
    Directory& directory = chain.emplace_front(MakeDirectory(id, std::move(row->record)));
    directory.row_hash = row->hash;
    if (directory.counts.directories > 0) {
      JFS_ASSIGN_OR_RETURN(const RecursiveTotals below, ReadTotalsBelow(view, id));
      directory.totals += below;
    }
    JFS_ASSIGN_OR_RETURN(const auto pending, deleted_.Find(view, id));
    if (pending.has_value()) break;
    id = directory.parent_id;
  }
  return chain;
}

absl::StatusOr<Directory*> DirectoryTree::Find(const kv::View& view, InodeId id) const {
  if (Directory* const cached = FindCached(id)) return cached;
  Directory* above = nullptr;
  JFS_ASSIGN_OR_RETURN(List chain, ReadChain(view, id, &above));
  if (chain.empty()) return nullptr;
  for (Directory& directory : chain) {
    // If the parent is missing, or two rows have the same parent and name, fsck reports it.
    if (above != nullptr &&
        above->children.try_emplace(HashedView(directory.name), &directory).second) {
      directory.parent = above;
    }
    above = &directory;
  }
  loads_ += chain.size();
  Adopt(std::move(chain));
  return above;
}

void DirectoryTree::Adopt(List directories) const {
  for (auto at = directories.begin(); at != directories.end(); ++at) {
    CHECK(by_id_.try_emplace(by_id_.end(), at->id, at)->second == at)
        << "directory " << at->id << " exists already";
  }
  trim_steps_ += kTrimStepsPerAddition * directories.size();
  directories_.splice(directories_.end(), directories);
}

void DirectoryTree::Erase(const Directory* directory) const {
  directories_.erase(by_id_.extract(directory->id).mapped());
}

void DirectoryTree::Evict(Directory* directory) const {
  if (Directory* const parent = directory->parent) {
    std::unique_ptr<std::string>& greatest = parent->greatest_evicted;
    if (greatest == nullptr && parent->children.size() == parent->counts.directories) {
      greatest = std::make_unique<std::string>();
    }
    if (greatest != nullptr && *greatest < directory->name) *greatest = directory->name;
    EraseChild(parent, *directory);
  }
  Erase(directory);
}

void DirectoryTree::Trim(absl::FunctionRef<bool(InodeId)> pinned) const {
  const auto evictable = [&](const Directory& directory) {
    return !directory.used && directory.children.empty() && directory.root_of == 0 &&
           !pinned(directory.id);
  };
  const uint64_t steps = std::exchange(trim_steps_, 0);
  if (steps == 0 || size() <= capacity_) return;
  // The oldest directories are in no CPU cache. So their misses overlap.
  constexpr size_t kMostPrefetched = 128;
  auto next = directories_.begin();
  for (size_t left = std::min(size() - capacity_, kMostPrefetched); left > 0; --left, ++next) {
    if (next->parent != nullptr) next->parent->children.prefetch(HashedView(next->name));
  }
  for (uint64_t left = steps; left > 0 && size() > capacity_; --left) {
    Directory* at = &directories_.front();
    if (!evictable(*at)) {
      at->used = false;
      directories_.splice(directories_.end(), directories_, directories_.begin());
      continue;
    }
    // Otherwise a deep path would lose only one directory in each round.
    while (at != nullptr && size() > capacity_ && evictable(*at))
      Evict(std::exchange(at, at->parent));
  }
}

void DirectoryTree::Clear() {
  by_id_.clear();
  directories_.clear();
}

Directory* DirectoryTree::Add(InodeId id, const DirectoryRecord& record) {
  List one;
  one.push_back(MakeDirectory(id, record));
  Adopt(std::move(one));
  return &directories_.back();
}

// If a chain of parents is longer than the number of directories, it is a cycle. Correct code makes
// none. The limit keeps a planted bug from hanging the process before fsck can report the cycle.
void DirectoryTree::AddToChain(Directory* from, RecursiveTotals change) {
  if (change == RecursiveTotals{}) return;
  size_t steps = 0;
  for (Directory* at = from; at != nullptr && steps <= size(); at = at->parent, ++steps) {
    at->totals += change;
    if (!std::exchange(at->totals_dirty, true)) totals_dirty_.push_back(at->id);
  }
}

void DirectoryTree::UpdateOwnTotals(Directory* directory, const RecursiveTotals& before) {
  RecursiveTotals change = OwnTotalsOf(*directory);
  change -= before;
  directory->totals += change;
  AddToChain(directory->parent, change);
}

void DirectoryTree::WriteTotals(
    kv::WriteBatch* batch,
    absl::FunctionRef<void(const Directory&, const RecursiveTotals&)> before) {
  // From the top down, for Transaction::SnapshotSetOf.
  std::ranges::reverse(totals_dirty_);
  for (const InodeId id : totals_dirty_) {
    Directory* const directory = FindCached(id);
    if (directory == nullptr) continue;  // this entry removed it
    RecursiveTotals below = directory->totals;
    before(*directory, below -= OwnTotalsOf(*directory));
    WriteTotalsBelow(id, below, batch);
    directory->totals_dirty = false;
  }
  totals_dirty_.clear();
}

void DirectoryTree::Link(Directory* directory, Directory* parent, std::string_view name,
                         kv::WriteBatch* batch) {
  CHECK(directory->parent == nullptr);
  directory->name = std::string(name);
  directory->parent_id = parent->id;
  AddToChain(parent, directory->totals);
  directory->parent = parent;
  CHECK(parent->children.try_emplace(HashedView(directory->name), directory).second)
      << "directory " << parent->id << " has a directory of that name already";
  batch->Put(SubdirectoryKey(parent->id, name, directory->id), "");
}

void DirectoryTree::Unlink(Directory* directory, kv::WriteBatch* batch) {
  CHECK(directory->parent != nullptr);
  Directory* const parent = std::exchange(directory->parent, nullptr);
  EraseChild(parent, *directory);
  AddToChain(parent, RecursiveTotals() -= directory->totals);
  batch->Delete(SubdirectoryKey(parent->id, directory->name, directory->id));
}

void DirectoryTree::Remove(Directory* directory, kv::WriteBatch* batch) {
  CHECK(directory->parent == nullptr);
  CHECK(directory->children.empty());
  if (directory->totals_dirty) WriteTotalsBelow(directory->id, {}, batch);
  Erase(directory);
}

void DirectoryTree::SetMode(Directory* directory, uint16_t mode) {
  const RecursiveTotals before = OwnTotalsOf(*directory);
  directory->mode = mode;
  UpdateOwnTotals(directory, before);
}

void DirectoryTree::SetFeatures(Directory* directory, DirectoryFeatures features) {
  const RecursiveTotals before = OwnTotalsOf(*directory);
  SetFeaturesOf(directory, std::move(features));
  UpdateOwnTotals(directory, before);
}

void DirectoryTree::AddFiles(Directory* directory, uint64_t files, uint64_t bytes, uint64_t space) {
  const RecursiveTotals before = OwnTotalsOf(*directory);
  directory->counts.files += files;
  directory->counts.bytes += bytes;
  directory->counts.space += space;
  UpdateOwnTotals(directory, before);
}

NamespaceId DirectoryTree::NamespaceOf(const Directory* directory) const {
  size_t steps = 0;
  for (const Directory* at = directory; at != nullptr && steps <= size();
       at = at->parent, ++steps) {
    if (at->root_of != 0) return at->root_of;
  }
  return 0;
}

bool DirectoryTree::IsAtOrUnder(const Directory* directory, const Directory* ancestor) const {
  size_t steps = 0;
  for (const Directory* at = directory; at != nullptr && steps <= size();
       at = at->parent, ++steps) {
    if (at == ancestor) return true;
  }
  return false;
}

std::string DirectoryTree::PathOf(const Directory* directory) const {
  std::vector<const Directory*> chain;
  for (const Directory* at = directory; at != nullptr && at->root_of == 0 && chain.size() <= size();
       at = at->parent) {
    chain.push_back(at);
  }
  if (chain.empty()) return "/";
  std::string path;
  for (auto at = chain.rbegin(); at != chain.rend(); ++at) {
    path.push_back('/');
    path.append((*at)->name);
  }
  return path;
}

}  // namespace jfs::ns
