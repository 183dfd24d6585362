#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/operations.h"
#include "core/ns/tree/reserved_path.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/xattr_rows.h"
#include "core/ns/tree/xattr_rules.h"

// Queries about access control lists, extended attributes, and the rights of the caller.
namespace jfs::ns {
namespace {

// Resolves the path, and checks that something is there. `missing` is the refusal if not.
absl::StatusOr<std::optional<Reply>> ResolveExisting(const State& state, const kv::View& view,
                                                     const CallContext& call,
                                                     const std::string& raw, Code missing,
                                                     Resolved* at) {
  JFS_RETURN_IF_REFUSED(Walk(state, view, call.caller, call.root, raw, Purpose::kRead, "", at));
  if (!at->exists()) return Refuse(missing, {at->path.text()});
  return std::nullopt;
}

// Returns all attributes that the caller may see.
absl::StatusOr<XAttrs> VisibleXAttrs(const kv::View& view, const Caller& caller, const Resolved& at,
                                     const std::string& raw) {
  XAttrs visible;
  if (XAttrCountOf(at) == 0) return visible;
  JFS_ASSIGN_OR_RETURN(std::vector<XAttr> all, ReadXAttrs(at.view(view), InodeOf(at)));
  for (XAttr& xattr : all) {
    if (MaySee(caller, xattr.name, IsRawPath(raw))) visible.xattrs.push_back(std::move(xattr));
  }
  return visible;
}

}  // namespace

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const struct CheckAccess& query) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(
      ResolveExisting(state, view, call, query.path, Code::kAccessTargetNotFound, &at));
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, static_cast<Access>(query.access & 7)));
  return Reply{};
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetAclStatus& query) {
  Resolved at;
  JFS_ASSIGN_OR_RETURN(const std::optional<Reply> refused,
                       ResolveExisting(state, view, call, query.path, Code::kInodeNotFound, &at));
  if (refused) {
    // ".snapshot" is not in the tree, and has neither owner nor mode.
    const bool absent = refused->code == Code::kInodeNotFound;
    return absent && at.is_snapshot_directory() ? Answer(AclStatus{}) : *refused;
  }
  const Attributes inode = at.attributes();
  AclStatus status;
  status.owner = std::string(inode.owner);
  status.group = std::string(inode.group);
  status.mode = inode.mode;
  status.entries.assign(inode.acl.begin(), inode.acl.end());
  return Answer(std::move(status));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const GetXAttrs& query) {
  for (const XAttrName& name : query.names) {
    JFS_RETURN_IF_REFUSED(
        CheckXAttrName(call.caller, name, /*has_value=*/false, IsRawPath(query.path)));
  }
  Resolved at;
  JFS_RETURN_IF_REFUSED(ResolveExisting(state, view, call, query.path, Code::kInodeNotFound, &at));
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kRead));
  if (query.names.empty()) {
    JFS_ASSIGN_OR_RETURN(XAttrs visible, VisibleXAttrs(view, call.caller, at, query.path));
    return Answer(std::move(visible));
  }
  XAttrs wanted;
  for (const XAttrName& name : query.names) {
    JFS_ASSIGN_OR_RETURN(std::optional<XAttrRow> row, ReadXAttr(at.view(view), InodeOf(at), name));
    if (!row) return Refuse(Code::kXAttrNotFound, {});
    wanted.xattrs.push_back({name, std::move(row->value)});
  }
  return Answer(std::move(wanted));
}

absl::StatusOr<Reply> Answer(const State& state, const kv::View& view, const CallContext& call,
                             const ListXAttrs& query) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(ResolveExisting(state, view, call, query.path, Code::kInodeNotFound, &at));
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kRead));
  JFS_ASSIGN_OR_RETURN(XAttrs visible, VisibleXAttrs(view, call.caller, at, query.path));
  return Answer(std::move(visible));
}

}  // namespace jfs::ns
