#include "sim/model/snapshots.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/model/refusal.h"

namespace jfs::sim::model {
namespace {

auto ShownInDiff(const Node& node) {
  std::map<std::string, ns::InodeId> entries;
  for (const auto& [name, child] : node.children) entries[name] = child->id;
  return std::tuple(node.mode, node.owner, node.group, node.acl, node.xattrs, node.policy,
                    node.replication, node.Length(), node.cuts, node.name_quota, node.space_quota,
                    node.type_quotas, entries);
}

// Adds the lines of an inode that is in both trees. Targets of renames count as created here.
void DiffInode(const Tree& later, const Node& old, const Node& now, const std::string& path,
               std::vector<ns::SnapshotChange>* lines) {
  using enum ns::SnapshotChange::Kind;
  if (ShownInDiff(old) != ShownInDiff(now))
    lines->push_back({old.id, kModified, path, "", old.id, old.directory});
  const auto has = [](const Node& directory, const std::string& name, const Tree& child) {
    return directory.children.contains(name) && directory.children.at(name)->id == child->id;
  };
  const std::string prefix = path.empty() ? "" : path + "/";
  for (const auto& [name, child] : now.children) {
    if (!has(old, name, child))
      lines->push_back({old.id, kCreated, prefix + name, "", child->id, child->directory});
  }
  for (const auto& [name, child] : old.children) {
    Names place;
    const bool stays = FindById(later, child->id, &place);
    if (!has(now, name, child))
      lines->push_back({old.id, stays ? kRenamed : kDeleted, prefix + name, Join(place).substr(1),
                        child->id, child->directory});
    if (stays) DiffInode(later, *child, *Find(later, place), prefix + name, lines);
  }
}

Refusal SnapshotRefusal(const char* why) { return WithAnyMessage(SnapshotException(why)); }

}  // namespace

Tree Frozen(const Tree& tree) {
  auto copy = std::make_shared<Node>(*tree);
  for (auto& [name, child] : copy->children) child = Frozen(child);
  copy->snapshottable = false;
  copy->snapshots.clear();
  if (copy->name_quota == INT64_MAX) copy->name_quota = -1;
  copy->open = false;
  if (copy->last_block_open) {
    const ns::Block& last = copy->blocks.back();
    const uint64_t stored =
        std::min(last.object.bytes, copy->truncate_last_to.value_or(UINT64_MAX));
    copy->captured = last.bytes > stored && (last.object.exists() || !copy->server.empty());
  }
  copy->server.clear();
  return copy;
}

bool HasSnapshottable(const Tree& tree) {
  return tree->snapshottable ||
         std::any_of(tree->children.begin(), tree->children.end(),
                     [](const auto& child) { return HasSnapshottable(child.second); });
}

Tree SnapshottableOn(const Walk& walk) {
  for (const Tree& node : walk.nodes) {
    if (node != nullptr && node->snapshottable) return node;
  }
  return nullptr;
}

bool IsInAnySnapshot(const Tree& root, ns::InodeId id) {
  for (const auto& [name, snapshot] : root->snapshots) {
    if (Names place; FindById(snapshot.copy, id, &place)) return true;
  }
  return std::any_of(root->children.begin(), root->children.end(),
                     [id](const auto& child) { return IsInAnySnapshot(child.second, id); });
}

void CheckNoSnapshots(const Tree& tree) {
  if (tree == nullptr) return;
  if (!tree->snapshots.empty()) throw SnapshotRefusal("it has snapshots");
  for (const auto& [name, child] : tree->children) CheckNoSnapshots(child);
}

void CheckNoNesting(const Walk& source, const Walk& target) {
  const Tree above = SnapshottableOn(target);
  if (above != nullptr && above != target.last() && HasSnapshottable(source.last()))
    throw SnapshotRefusal("they would be nested");
}

void CheckDirectory(const Walk& walk) {
  if (walk.last() == nullptr) throw FileNotFound("Directory does not exist: " + walk.path());
  if (walk.last()->directory) return;
  throw Refusal{"org.apache.hadoop.fs.PathIsNotDirectoryException",
                "`" + walk.path() + "': Is not a directory"};
}

ns::SnapshotDiff Diff(const Walk& walk, const ns::DiffSnapshots& query) {
  CheckNoFileAbove(walk);
  if (walk.last() != nullptr && !walk.last()->directory)
    throw AccessControl(walk.path() + " (is not a directory)");
  if (!walk.is_root() && walk.parent() == nullptr) throw WithAnyMessage(FileNotFound("its parent"));
  const Tree root = walk.is_root() ? walk.last() : SnapshottableOn(walk);
  if (root == nullptr) throw SnapshotRefusal("nothing is snapshottable");
  CheckDirectory(walk);
  std::vector<Node::Snapshot> both;
  for (const std::string& name : {query.from, query.to}) {
    if (!name.empty() && !root->snapshots.contains(name)) throw SnapshotRefusal("no such snapshot");
    both.push_back(name.empty() ? Node::Snapshot{UINT64_MAX, Frozen(root)}
                                : root->snapshots.at(name));
  }
  if (query.from == query.to) return {};
  for (Node::Snapshot& side : both) {
    Names place;
    if (!FindById(side.copy, walk.last()->id, &place))
      throw SnapshotRefusal("it lacks the directory");
    side.copy = Find(side.copy, place);
  }
  ns::SnapshotDiff diff{.changes = {}, .reversed = both[0].id > both[1].id};
  if (diff.reversed) std::swap(both[0], both[1]);
  DiffInode(both[1].copy, *both[0].copy, *both[1].copy, "", &diff.changes);
  std::set<ns::InodeId> renamed;
  for (const ns::SnapshotChange& line : diff.changes) {
    if (!line.target.empty()) renamed.insert(line.inode);
  }
  std::erase_if(diff.changes, [&](const ns::SnapshotChange& line) {
    return line.kind == ns::SnapshotChange::Kind::kCreated && renamed.contains(line.inode);
  });
  std::ranges::sort(diff.changes);
  return diff;
}

}  // namespace jfs::sim::model
