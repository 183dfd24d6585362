#include <optional>
#include <utility>

#include "core/ns/api/refusal.h"
#include "core/ns/operations/operations.h"
#include "core/ns/operations/snapshot_roots.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/subtree_check.h"
#include "core/ns/tree/tree_changes.h"

namespace jfs::ns {

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Delete& op) {
  JFS_RETURN_IF_REFUSED(CheckNotReservedDirectory(op.path));
  Resolved at;
  JFS_RETURN_IF_REFUSED(Walk(tx->state(), tx->view(), call.caller, call.root, op.path,
                             Purpose::kChange, "delete", &at));
  JFS_RETURN_IF_REFUSED(CheckParentWrite(call.caller, at));
  JFS_RETURN_IF_REFUSED(CheckSubtree(tx->state(), tx->view(), call.caller, at,
                                     SubtreeCheck::Kind::kRemove, op.subtree));
  if (at.is_directory() && !at.directory()->empty() && !op.recursive) {
    return Refuse(Code::kDirectoryNotEmpty, {at.path.text()});
  }
  JFS_RETURN_IF_REFUSED(CheckNotProtected(tx->state(), tx->view(), at));
  if (!at.exists() || at.path.depth() == 0) return Answer(Truth{false});
  JFS_RETURN_IF_REFUSED(CheckNoSnapshots(tx, at));
  tx->AddEvent(call.root, {.kind = FileEvent::Kind::kUnlink, .path = at.path.text()});

  if (at.is_file()) {
    RemoveFile(tx, at.parent(), at.path.last(), *at.file);
  } else {
    RemoveDirectory(tx, at.directory());
  }
  return Answer(Truth{true});
}

}  // namespace jfs::ns
