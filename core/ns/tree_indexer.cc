#include "core/ns/tree_indexer.h"

#include <utility>

#include "core/base/status_macros.h"
#include "core/ns/keys.h"
#include "core/ns/rows.h"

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
  return &nodes_.emplace(id, std::move(node)).first->second;
}

absl::StatusOr<std::optional<std::vector<TreeIndexer::Node*>>> TreeIndexer::FindAncestors(
    InodeId id) {
  std::vector<Node*> ancestors;
  for (const Node* at = &nodes_.at(id); at->linked(); at = ancestors.back()) {
    if (at->parent == id) return std::nullopt;
    // Another cycle would have a detached directory.
    if (ancestors.size() > nodes_.size()) return CorruptRow(DirectoryKey(at->parent));
    JFS_ASSIGN_OR_RETURN(ancestors.emplace_back(), Load(at->parent));
    if (detached_.contains(at->parent)) break;
  }
  return ancestors;
}

absl::Status TreeIndexer::Attach(InodeId id) {
  JFS_ASSIGN_OR_RETURN(const Node* const node, Load(id));
  JFS_ASSIGN_OR_RETURN(const auto ancestors, FindAncestors(id));
  if (!ancestors.has_value()) {
    detached_.insert(id);
    return absl::OkStatus();
  }
  detached_.erase(id);
  for (Node* const above : *ancestors) (above->below += node->own) += node->below;
  return absl::OkStatus();
}

absl::Status TreeIndexer::Detach(InodeId id) {
  if (detached_.contains(id)) return absl::OkStatus();
  const Node& node = nodes_.at(id);
  JFS_ASSIGN_OR_RETURN(const auto ancestors, FindAncestors(id));
  if (!ancestors.has_value()) return CorruptRow(DirectoryKey(id));
  for (Node* const above : *ancestors) (above->below -= node.own) -= node.below;
  return absl::OkStatus();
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
  JFS_RETURN_IF_ERROR(Detach(id));
  if (!is_directory) {
    node->deleted = value.has_value();
  } else if (!SetRow(value, node)) {
    return CorruptRow(key);
  }
  if (const std::string after = listed_as(); after != before) {
    if (!before.empty()) batch_->Delete(before);
    if (!after.empty()) batch_->Put(after, "");
  }
  return Attach(id);
}

absl::Status TreeIndexer::Finish() {
  for (const InodeId id : std::set(detached_)) JFS_RETURN_IF_ERROR(Attach(id));
  for (const auto& [id, node] : nodes_) {
    if (node.below != node.stored_below) WriteTotalsBelow(id, node.below, batch_);
  }
  return absl::OkStatus();
}

}  // namespace jfs::ns
