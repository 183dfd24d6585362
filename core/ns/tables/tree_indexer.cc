#include "core/ns/tables/tree_indexer.h"

#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/rows/keys.h"
#include "core/ns/rows/rows.h"

namespace jfs::ns {

bool TreeIndexer::SetRow(std::optional<std::string_view> value, Node* node) {
  DirectoryRecord record;
  if (value.has_value() && !DecodeRecord(*value, &record)) return false;
  node->parent = record.parent;
  node->name = std::move(record.name);
  node->own = OwnTotals(record.counts, record.mode, record.features);
  return true;
}

absl::StatusOr<TreeIndexer::Node*> TreeIndexer::Load(InodeId id) {
  if (const auto at = nodes_.find(id); at != nodes_.end()) return &at->second;
  Node node;
  if (id < unindexed_) {
    JFS_ASSIGN_OR_RETURN(const auto row, ReadRow(view_, DirectoryKey(id)));
    if (!SetRow(row, &node)) return CorruptRow(DirectoryKey(id));
  }
  JFS_ASSIGN_OR_RETURN(const auto pending, ReadRow(view_, PendingDeleteKey(id)));
  node.deleted = pending.has_value();
  JFS_ASSIGN_OR_RETURN(node.below, ReadTotalsBelow(view_, id));
  node.stored_below = node.below;
  if (node.linked() && !detached_.contains(id)) (node.counted = node.own) += node.below;
  return &nodes_.emplace(id, std::move(node)).first->second;
}

absl::Status TreeIndexer::BeforeWrite(std::string_view key, std::optional<std::string_view> value) {
  InodeId id = 0;
  const bool is_directory = ParseInodeKey(key, Prefix::kDirectory, &id);
  if (!is_directory && !ParseInodeKey(key, Prefix::kPendingDelete, &id)) return absl::OkStatus();
  JFS_ASSIGN_OR_RETURN(Node* const node, Load(id));
  const auto listed_as = [&] {
    return node->linked() ? SubdirectoryKey(node->parent, node->name, id) : "";
  };
  const std::string before = listed_as();
  if (node->linked()) {
    JFS_ASSIGN_OR_RETURN(Node* const parent, Load(node->parent));
    parent->below -= std::exchange(node->counted, {});
  }
  if (!is_directory) {
    node->deleted = value.has_value();
  } else if (!SetRow(value, node)) {
    return CorruptRow(key);
  }
  if (const std::string after = listed_as(); after != before) {
    if (!before.empty()) batch_->Delete(before);
    if (!after.empty()) batch_->Put(after, "");
  }
  return absl::OkStatus();
}

absl::Status TreeIndexer::LoadAncestors() {
  std::vector<const Node*> children;
  children.reserve(nodes_.size());
  for (const auto& [id, node] : nodes_) children.push_back(&node);
  while (!children.empty()) {
    const Node* const child = children.back();
    children.pop_back();
    if (!child->linked()) continue;
    const bool is_new = !nodes_.contains(child->parent);
    JFS_ASSIGN_OR_RETURN(Node* const parent, Load(child->parent));
    ++parent->waiting;
    if (is_new) children.push_back(parent);
  }
  return absl::OkStatus();
}

void TreeIndexer::AddUpFrom(InodeId id) {
  for (Node* node = &nodes_.at(id); node->linked() && !detached_.contains(id);) {
    id = node->parent;
    Node& parent = nodes_.at(id);
    ((parent.below -= node->counted) += node->own) += node->below;
    if (--parent.waiting > 0) break;
    node = &parent;
  }
}

absl::Status TreeIndexer::Finish() {
  for (const InodeId id : detached_) JFS_RETURN_IF_ERROR(Load(id).status());
  detached_.clear();
  JFS_RETURN_IF_ERROR(LoadAncestors());
  std::vector<InodeId> leaves;
  for (const auto& [id, node] : nodes_) {
    if (node.waiting == 0) leaves.push_back(id);
  }
  for (const InodeId id : leaves) AddUpFrom(id);
  // Only directories on a cycle still wait.
  for (const auto& [id, node] : nodes_) {
    if (node.waiting == 0) continue;
    detached_.insert(id);
    Node& parent = nodes_.at(node.parent);
    parent.below -= node.counted;
    parent.waiting = 0;
    AddUpFrom(node.parent);
  }
  for (const auto& [id, node] : nodes_) {
    if (node.below != node.stored_below) WriteTotalsBelow(id, node.below, batch_);
  }
  return absl::OkStatus();
}

}  // namespace jfs::ns
