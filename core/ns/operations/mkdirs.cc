#include <optional>

#include "core/ns/api/refusal.h"
#include "core/ns/operations/operations.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/tree_changes.h"

namespace jfs::ns {

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const Mkdirs& op) {
  JFS_RETURN_IF_REFUSED(CheckPathLength(op.path, "mkdirs", tx->limits()));
  Resolved at;
  JFS_RETURN_IF_REFUSED(Walk(tx->state(), tx->view(), call.caller, call.root, op.path,
                             Purpose::kCreate, "mkdirs", &at));
  // HDFS names the path as it was sent.
  if (at.is_file()) return Refuse(Code::kPathNotDirectory, {op.path});
  if (at.is_directory()) return Answer(Truth{true});
  JFS_RETURN_IF_REFUSED(CheckAncestorWrite(call.caller, at));
  if (!op.create_parent) JFS_RETURN_IF_REFUSED(CheckParentExists(at));

  // As in HDFS, directories on the way never get the sticky bit, and their owner can always use
  // them.
  const auto between = static_cast<uint16_t>((op.mode & 0777) | 0300);
  std::optional<uint16_t> unmasked;
  const bool ignored = tx->state().bugs.Has(PlantedBug::kN21UnmaskedIgnored);
  if (op.unmasked && !ignored) unmasked = *op.unmasked & 01777;
  JFS_RETURN_IF_REFUSED(MakeDirectories(tx, &at, at.path.depth(), between, op.mode & 01777,
                                        unmasked, call.caller.user));
  return Answer(Truth{true});
}

}  // namespace jfs::ns
