#include "sim/file_system/file_system.h"

#include <algorithm>
#include <cerrno>

#include "absl/strings/str_split.h"

#include "core/directory/store_directory.h"

namespace jfs::sim {
namespace {

using InodePtr = FileSystem::InodePtr;

std::vector<std::string> SplitName(const std::string& name) {
  return absl::StrSplit(name, '/', [](absl::string_view part) { return part != "."; });
}

InodePtr EntryOf(const InodePtr& folder, const std::string& part) {
  if (folder == nullptr) return nullptr;
  const auto found = folder->entries.find(part);
  return found == folder->entries.end() ? nullptr : found->second;
}

}  // namespace

WallMillis FileSystem::now() const {
  return WallMillis(1'700'000'000'000 + world_->now().value / kMillisecond);
}

InodePtr FileSystem::NewInode(bool is_folder) {
  return std::make_shared<Inode>(Inode{++inodes_, is_folder, now()});
}

InodePtr FileSystem::Find(const std::string& name) const {
  InodePtr inode = root_;
  for (const std::string& part : SplitName(name)) inode = EntryOf(inode, part);
  return inode;
}

void FileSystem::SetEntry(const std::string& name, const InodePtr& inode) {
  const InodePtr folder = Find(directory::FolderOf(name));
  const std::string part = name.substr(name.rfind('/') + 1);
  const InodePtr before = std::exchange(folder->entries[part], inode);
  if (inode == nullptr) folder->entries.erase(part);
  if (!options_.share) folder->earlier[part].push_back(before);
  if (name.starts_with('.') || (inode == nullptr ? before : inode)->is_folder) return;
  options_.on_change(name, inode == nullptr ? nullptr : &inode->bytes);
}

int FileSystem::Link(const InodePtr& inode, const std::string& name) {
  const InodePtr folder = Find(directory::FolderOf(name));
  if (inode == nullptr || folder == nullptr) return ENOENT;
  if (!folder->is_folder) return ENOTDIR;
  if (Find(name) != nullptr) return EEXIST;
  if (!options_.has_room(0)) return ENOSPC;
  SetEntry(name, inode);
  return 0;
}

int FileSystem::Unlink(const std::string& name, bool is_folder) {
  const InodePtr inode = Find(name);
  if (inode == nullptr) return ENOENT;
  if (inode->is_folder != is_folder) return is_folder ? ENOTDIR : EISDIR;
  if (!inode->entries.empty()) return ENOTEMPTY;
  SetEntry(name, nullptr);
  return 0;
}

void FileSystem::CutPower() {
  world_->Trace("!fs", "loses power");
  ++power_cuts_;
  LoseUnsynced(root_.get());
}

void FileSystem::LoseUnsynced(Inode* inode) {
  if (const size_t synced = inode->durable.size(); synced < inode->bytes.size()) {
    // The size can be ahead of the bytes.
    const size_t written = dice_.Between(synced, inode->bytes.size());
    inode->durable.append(inode->bytes, synced, written - synced);
    if (dice_.Percent(50)) inode->durable.resize(inode->bytes.size());
  }
  inode->bytes = inode->durable;
  for (const auto& [part, versions] : std::exchange(inode->earlier, {})) {
    const size_t kept = dice_.Between(0, versions.size());
    if (kept < versions.size()) inode->entries[part] = versions[kept];
  }
  std::erase_if(inode->entries, [](const auto& entry) { return entry.second == nullptr; });
  for (const auto& [part, child] : inode->entries) LoseUnsynced(child.get());
}

bool FileSystem::IsDurable(const std::string& name, const Content& content) const {
  std::vector<InodePtr> possible = {root_};
  for (const std::string& part : SplitName(name)) {
    for (const InodePtr& folder : std::exchange(possible, {})) {
      possible.push_back(EntryOf(folder, part));
      if (folder == nullptr || !folder->earlier.contains(part)) continue;
      for (const InodePtr& version : folder->earlier.at(part)) possible.push_back(version);
    }
  }
  return std::ranges::all_of(possible, [&](const InodePtr& file) {
    return file == nullptr ? !content.has_value()
                           : file->bytes == content && file->durable == content;
  });
}

}  // namespace jfs::sim
