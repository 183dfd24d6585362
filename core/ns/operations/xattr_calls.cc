#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/operations.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/xattr_rows.h"
#include "core/ns/tree/xattr_rules.h"
#include "core/ns/tree/zones.h"

namespace jfs::ns {
namespace {

// Resolves the path, and checks that the caller may change an attribute of the inode. Only the
// namespace `user` needs rights on the inode. For the others CheckXAttrName decides.
absl::StatusOr<std::optional<Reply>> ResolveForChange(Transaction* tx, const CallContext& call,
                                                      const std::string& raw, const char* operation,
                                                      XAttrNamespace space, Resolved* at) {
  JFS_RETURN_IF_REFUSED(
      Walk(tx->state(), tx->view(), call.caller, call.root, raw, Purpose::kChange, operation, at));
  if (!at->exists()) return Refuse(Code::kInodeNotFound, {at->path.text()});
  if (space != XAttrNamespace::kUser) return std::nullopt;
  // Often every user may write into a directory with a sticky bit. That must not be enough.
  if (at->is_directory() && (at->directory()->mode & 01000) != 0) {
    return CheckOwner(call.caller, *at);
  }
  return CheckAccess(call.caller, *at, Access::kWrite);
}

std::optional<Reply> CheckFlags(const SetXAttr& op, bool exists) {
  if ((op.flags & (SetXAttr::kCreate | SetXAttr::kReplace)) == 0) {
    return Refuse(Code::kXAttrNoFlag, {});
  }
  if (exists && (op.flags & SetXAttr::kReplace) == 0) {
    return Refuse(Code::kXAttrExists, {op.xattr.name.name});
  }
  if (!exists && (op.flags & SetXAttr::kCreate) == 0) {
    return Refuse(Code::kXAttrMissing, {op.xattr.name.name});
  }
  return std::nullopt;
}

// Checks the number of attributes before one is added.
absl::StatusOr<std::optional<Reply>> CheckNumber(const kv::View& view, const Resolved& at,
                                                 XAttrNamespace space, uint32_t limit) {
  if (!CountsAsVisible(space) || XAttrCountOf(at) < limit) return std::nullopt;
  JFS_ASSIGN_OR_RETURN(const std::vector<XAttr> all, ReadXAttrs(view, InodeOf(at)));
  uint32_t visible = 0;
  for (const XAttr& xattr : all) visible += CountsAsVisible(xattr.name.space) ? 1 : 0;
  if (visible >= limit) return Refuse(Code::kTooManyXAttrs, {std::to_string(limit)});
  return std::nullopt;
}

}  // namespace

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetXAttr& op) {
  const SitePolicy& site = tx->limits().site;
  const XAttrName& name = op.xattr.name;
  const size_t bytes = name.name.size() + op.xattr.value.size();
  if (bytes > site.max_xattr_bytes) {
    return Refuse(Code::kXAttrTooBig,
                  {std::to_string(site.max_xattr_bytes), std::to_string(bytes)});
  }
  JFS_RETURN_IF_REFUSED(
      CheckXAttrName(call.caller, name, !op.xattr.value.empty(), IsRawPath(op.path)));
  Resolved at;
  JFS_RETURN_IF_REFUSED(ResolveForChange(tx, call, op.path, "setXAttr", name.space, &at));

  JFS_ASSIGN_OR_RETURN(const std::optional<XAttrRow> old, ReadXAttr(tx->view(), InodeOf(at), name));
  JFS_RETURN_IF_REFUSED(CheckFlags(op, old.has_value()));
  if (!old) JFS_RETURN_IF_REFUSED(CheckNumber(tx->view(), at, name.space, site.max_xattrs));
  if (at.is_directory() && name == UnreadableBySuperuser()) {
    return Refuse(Code::kXAttrOnlyOnFile, {PrefixedName(name)});
  }
  // HDFS lets a superuser replace or remove keys, which a migration has to follow.
  const bool guarded = old && !tx->state().IsMigrating(call.root);
  JFS_RETURN_IF_REFUSED(CheckKeyXAttr(at, op.xattr, guarded ? old->value : ""));
  if (name == ZoneXAttrName()) {
    JFS_ASSIGN_OR_RETURN(const auto listed, ReadReencryption(tx->view(), InodeOf(at)));
    if (listed.hash == 0) WriteReencryption(tx, InodeOf(at), listed);
  }
  PutXAttr(tx, at, op.xattr, old);
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RemoveXAttr& op) {
  JFS_RETURN_IF_REFUSED(
      CheckXAttrName(call.caller, op.name, /*has_value=*/false, IsRawPath(op.path)));
  Resolved at;
  JFS_RETURN_IF_REFUSED(ResolveForChange(tx, call, op.path, "removeXAttr", op.name.space, &at));

  // If the inode has no attributes, HDFS reports even the protected one as missing.
  if (XAttrCountOf(at) == 0) return Refuse(Code::kXAttrNotRemoved, {});
  if (op.name == UnreadableBySuperuser()) {
    return Refuse(Code::kXAttrPermanent, {PrefixedName(op.name)});
  }
  JFS_ASSIGN_OR_RETURN(const std::optional<XAttrRow> old,
                       ReadXAttr(tx->view(), InodeOf(at), op.name));
  if (!old) return Refuse(Code::kXAttrNotRemoved, {});
  if (op.name == ZoneXAttrName()) return Refuse(Code::kKeyPermanent, {"encryption zone"});
  if (op.name == EdekXAttrName() && !tx->state().IsMigrating(call.root))
    return Refuse(Code::kKeyPermanent, {"file encryption"});
  DropXAttr(tx, at, op.name, *old);
  return Reply{};
}

}  // namespace jfs::ns
