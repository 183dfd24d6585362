#ifndef CORE_NS_TABLES_TREE_INDEXER_H_
#define CORE_NS_TABLES_TREE_INDEXER_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "core/kv/view.h"
#include "core/kv/write_batch.h"
#include "core/ns/api/request.h"
#include "core/ns/rows/index_rows.h"

namespace jfs::ns {

// Keeps the index rows of directories up to date while rows are copied from elsewhere, in any
// order, instead of being changed by commands. One object serves one batch of rows. That takes
// time linear in the number of the changed directories and their ancestors. Statuses are read
// errors or corrupt rows.
class TreeIndexer {
 public:
  // `view` must show `batch`. `detached`: see IndexSummary. Directories from the id `unindexed` on
  // count as absent until BeforeWrite is called for them.
  TreeIndexer(const kv::View* view, kv::WriteBatch* batch, std::set<InodeId>* detached,
              InodeId unindexed = UINT64_MAX)
      : view_(*view), batch_(batch), detached_(*detached), unindexed_(unindexed) {}

  // Call it before any row gets `value`, or is removed.
  absl::Status BeforeWrite(std::string_view key, std::optional<std::string_view> value);
  // Writes the totals. The object must not be used afterwards.
  absl::Status Finish();

 private:
  struct Node {
    InodeId parent = 0;  // as its row says; 0 also if there is no row
    std::string name;
    bool deleted = false;
    RecursiveTotals own, below, stored_below;
    RecursiveTotals counted;  // what the parent's `below` has of this directory
    size_t waiting = 0;       // children among the nodes that Finish has not added up yet

    bool linked() const { return parent != 0 && !deleted; }
  };

  static bool SetRow(std::optional<std::string_view> value, Node* node);
  absl::StatusOr<Node*> Load(InodeId id);
  absl::Status LoadAncestors();
  // Adds the totals up from `id`, as far as no other child is waited for.
  void AddUpFrom(InodeId id);

  const kv::View& view_;
  kv::WriteBatch* const batch_;
  std::set<InodeId>& detached_;
  const InodeId unindexed_;
  std::map<InodeId, Node> nodes_;
};

}  // namespace jfs::ns

#endif  // CORE_NS_TABLES_TREE_INDEXER_H_
