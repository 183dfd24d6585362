#include <optional>
#include <utility>
#include <variant>

#include "core/base/status_macros.h"
#include "core/ns/api/refusal.h"
#include "core/ns/operations/operations.h"
#include "core/ns/tree/acl.h"
#include "core/ns/tree/resolve.h"
#include "core/ns/tree/tree_changes.h"

namespace jfs::ns {
namespace {

// Resolves the path, and checks that the inode exists and that the caller owns it. All calls in
// this file but those for times and policies begin like this.
absl::StatusOr<std::optional<Reply>> ResolveOwned(Transaction* tx, const CallContext& call,
                                                  const std::string& raw, const char* operation,
                                                  Resolved* at) {
  JFS_RETURN_IF_REFUSED(
      Walk(tx->state(), tx->view(), call.caller, call.root, raw, Purpose::kChange, operation, at));
  if (!at->exists()) return Refuse(Code::kAttributeTargetNotFound, {at->path.text()});
  return CheckOwner(call.caller, *at);
}

// Changes an inode with one of the two functions. The attributes of files and directories are in
// different rows. If nothing changes, nothing is written.
template <typename OnDirectory, typename OnFile>
void Change(Transaction* tx, const Resolved& at, const OnDirectory& on_directory,
            const OnFile& on_file) {
  if (at.is_file()) {
    FileRecord file = at.file->record.file;
    on_file(&file);
    UpdateFile(tx, at.parent(), at.path.last(), *at.file, file);
    return;
  }
  Directory* const directory = at.directory();
  const DirectoryRecord before = directory->Record();
  on_directory(directory);
  if (directory->Record() == before) return;
  tx->Touch(directory);
  tx->MarkChanged();
}

// Executes a change of an access control list. `change` turns an AclSubject into an AclOutcome.
template <typename ChangeAcl>
absl::StatusOr<Reply> ExecuteAcl(Transaction* tx, const CallContext& call, const std::string& path,
                                 const char* operation, const ChangeAcl& change) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(ResolveOwned(tx, call, path, operation, &at));
  const Attributes inode = at.attributes();
  AclSubject subject;
  subject.acl = {inode.mode, {inode.acl.begin(), inode.acl.end()}};
  subject.directory = inode.directory;
  subject.path = at.path.text();
  AclOutcome outcome = change(subject);
  if (Reply* const reply = std::get_if<Reply>(&outcome)) return std::move(*reply);
  const KeptAcl& acl = std::get<KeptAcl>(outcome);
  // A migration must follow its source.
  if (tx->state().HasVersion(kVersion050) && !tx->state().IsMigrating(call.root))
    JFS_RETURN_IF_REFUSED(CheckAclGrowth(subject, acl));
  const bool removed = std::string_view(operation) == "removeAcl";
  tx->AddEvent(call.root, {.kind = FileEvent::Kind::kAcl,
                           .path = subject.path,
                           .acl = removed ? std::vector<AclEntry>() : FullAcl(acl)});
  Change(
      tx, at,
      [&](Directory* directory) {
        tx->tree().SetMode(directory, acl.mode);
        DirectoryFeatures features = directory->features();
        features.acl = acl.entries;
        tx->tree().SetFeatures(directory, std::move(features));
      },
      [&](FileRecord* file) {
        file->mode = acl.mode;
        file->acl = acl.entries;
      });
  return Reply{};
}

}  // namespace

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetTimes& op) {
  Resolved at;
  JFS_RETURN_IF_REFUSED(Walk(tx->state(), tx->view(), call.caller, call.root, op.path,
                             Purpose::kChange, "setTimes", &at));
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kWrite));
  if (!at.exists()) return Refuse(Code::kTimesTargetNotFound, {at.path.text()});
  const auto set = [&op](auto* inode) {
    if (op.mtime) inode->mtime = *op.mtime;
    if (op.atime) inode->atime = *op.atime;
  };
  Change(tx, at, set, set);
  tx->AddEvent(call.root, {.kind = FileEvent::Kind::kTimes,
                           .path = at.path.text(),
                           .mtime = op.mtime,
                           .atime = op.atime});
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call,
                              const SetStoragePolicy& op) {
  const bool sets = op.policy != StoragePolicy::kNone;
  Resolved at;
  JFS_RETURN_IF_REFUSED(Walk(tx->state(), tx->view(), call.caller, call.root, op.path,
                             Purpose::kChange, sets ? "setStoragePolicy" : "unsetStoragePolicy",
                             &at));
  JFS_RETURN_IF_REFUSED(CheckAccess(call.caller, at, Access::kWrite));
  if (!at.exists()) return Refuse(Code::kUsageTargetNotFound, {at.path.text()});
  Change(
      tx, at,
      [&](Directory* directory) {
        DirectoryFeatures features = directory->features();
        features.policy = op.policy;
        tx->tree().SetFeatures(directory, std::move(features));
      },
      [&](FileRecord* file) { file->policy = op.policy; });
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetAccessTime& op) {
  JFS_ASSIGN_OR_RETURN(const std::optional<Resolved> found,
                       Locate(tx->state(), tx->view(), call.root, op.path));
  if (!found) return Reply{};
  const Resolved& at = *found;
  if (!at.is_file() || at.file->record.file.id != op.file_id) return Reply{};
  FileRecord file = at.file->record.file;
  // The leader may have proposed several reads before it applied the first of them.
  const uint64_t precision = tx->limits().access_time_precision_millis;
  if (precision == 0 || tx->wall().value <= file.atime.value + precision) return Reply{};
  file.atime = tx->wall();
  tx->AddEvent(call.root,
               {.kind = FileEvent::Kind::kTimes, .path = at.path.text(), .atime = file.atime});
  UpdateFile(tx, at.parent(), at.path.last(), *at.file, file);
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetPermission& op) {
  JFS_RETURN_IF_REFUSED(CheckNotReservedDirectory(op.path));
  Resolved at;
  JFS_RETURN_IF_REFUSED(ResolveOwned(tx, call, op.path, "setPermission", &at));
  // An ACL stays. The group's bits are then its mask.
  const auto mode = static_cast<uint16_t>(op.mode & 01777);
  tx->AddEvent(call.root, {.kind = FileEvent::Kind::kMode, .path = at.path.text(), .mode = mode});
  Change(
      tx, at, [&](Directory* directory) { tx->tree().SetMode(directory, mode); },
      [&](FileRecord* file) { file->mode = mode; });
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetOwner& op) {
  JFS_RETURN_IF_REFUSED(CheckNotReservedDirectory(op.path));
  Resolved at;
  JFS_RETURN_IF_REFUSED(ResolveOwned(tx, call, op.path, "setOwner", &at));
  if (!call.caller.superuser) {
    if (op.user.has_value() && *op.user != call.caller.user) {
      return Refuse(Code::kOwnerChangeDenied, {call.caller.user});
    }
    if (op.group.has_value() && !IsInGroup(call.caller, *op.group)) {
      return Refuse(Code::kNotInGroup, {call.caller.user, *op.group});
    }
  }
  Change(
      tx, at,
      [&](Directory* directory) {
        if (op.user) directory->owner = *op.user;
        if (op.group) directory->group = *op.group;
      },
      [&](FileRecord* file) {
        if (op.user) file->owner = *op.user;
        if (op.group) file->group = *op.group;
      });
  tx->NoteChange(at.parent());  // it may be sticky
  tx->AddEvent(call.root, {.kind = FileEvent::Kind::kOwner,
                           .path = at.path.text(),
                           .owner = op.user.value_or(""),
                           .group = op.group.value_or("")});
  return Reply{};
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call,
                              const ModifyAclEntries& op) {
  return ExecuteAcl(tx, call, op.path, "modifyAclEntries",
                    [&op](const AclSubject& inode) { return ModifyAcl(inode, op.entries); });
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call,
                              const RemoveAclEntries& op) {
  return ExecuteAcl(tx, call, op.path, "removeAclEntries",
                    [&op](const AclSubject& inode) { return RemoveFromAcl(inode, op.entries); });
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call,
                              const RemoveDefaultAcl& op) {
  return ExecuteAcl(tx, call, op.path, "removeDefaultAcl", [](const AclSubject& inode) {
    return AclOutcome(WithoutDefaultAcl(inode.acl));
  });
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const RemoveAcl& op) {
  return ExecuteAcl(tx, call, op.path, "removeAcl",
                    [](const AclSubject& inode) { return AclOutcome(WithoutAcl(inode.acl)); });
}

absl::StatusOr<Reply> Execute(Transaction* tx, const CallContext& call, const SetAcl& op) {
  return ExecuteAcl(tx, call, op.path, "setAcl",
                    [&op](const AclSubject& inode) { return ReplaceAcl(inode, op.entries); });
}

}  // namespace jfs::ns
