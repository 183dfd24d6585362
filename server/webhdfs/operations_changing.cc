// Operations that change names and attributes.

#include <cstdint>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"

#include "core/base/concat.h"
#include "net/hdfs/client/acl_spec.h"
#include "net/hdfs/client/attribute_value.h"
#include "nlohmann/json.hpp"
#include "server/webhdfs/answers.h"
#include "server/webhdfs/operations.h"

namespace jfs::webhdfs {
namespace {

using client::ExtendedAttribute;
using client::FileSystem;

constexpr uint32_t kModeOfDirectory = 0755;

OperationResult AnswerTruth(const Result<bool>& truth) {
  return truth.ok() ? Succeed(AnswerJson("boolean", *truth)) : truth.failure();
}

std::vector<std::string> SplitList(const std::string& text) {
  return absl::StrSplit(text, ',', absl::SkipEmpty());
}

OperationResult MakeDirectories(const Call& call) {
  const uint32_t mode = call.request.permission.value_or(kModeOfDirectory);
  return AnswerTruth(
      call.fs->Mkdirs(call.request.path, mode, call.request.unmasked_permission.value_or(mode)));
}

OperationResult Rename(const Call& call) {
  const std::string& source = call.request.path;
  const std::string target = call.request.text("destination");
  if (target.empty()) return Miss(call, "destination");
  if (!target.starts_with('/')) return RefuseParameter("destination", "it must begin with /.");
  const std::vector<std::string> options =
      SplitList(absl::AsciiStrToUpper(call.request.text("renameoptions")));
  if (options.empty()) return AnswerTruth(call.fs->Rename(source, target));
  bool overwrite = false, to_trash = false;
  for (const std::string& option : options) {
    if (option != "NONE" && option != "OVERWRITE" && option != "TO_TRASH") {
      return RefuseParameter("renameoptions", "it may have NONE, OVERWRITE and TO_TRASH.");
    }
    overwrite = overwrite || option == "OVERWRITE";
    to_trash = to_trash || option == "TO_TRASH";
  }
  return Conclude(overwrite ? call.fs->RenameOver(source, target)
                            : call.fs->RenameStrictly(source, target, to_trash));
}

OperationResult Delete(const Call& call) {
  return AnswerTruth(call.fs->Delete(call.request.path, call.request.recursive.value_or(false)));
}

OperationResult Truncate(const Call& call) {
  if (!call.request.new_length.has_value()) return Miss(call, "newlength");
  return AnswerTruth(call.fs->Truncate(call.request.path, *call.request.new_length));
}

OperationResult Concatenate(const Call& call) {
  const std::vector<std::string> sources = SplitList(call.request.text("sources"));
  if (sources.empty()) return Miss(call, "sources");
  return Conclude(call.fs->Concat(call.request.path, sources));
}

OperationResult SetPermission(const Call& call) {
  return Conclude(call.fs->SetPermission(call.request.path,
                                         call.request.permission.value_or(kModeOfDirectory)));
}

OperationResult SetOwner(const Call& call) {
  const std::string owner = call.request.text("owner"), group = call.request.text("group");
  if (owner.empty() && group.empty()) return Misuse("Both owner and group are empty.");
  return Conclude(call.fs->SetOwner(call.request.path, owner, group));
}

OperationResult SetReplication(const Call& call) {
  if (call.request.replication.has_value()) {
    return AnswerTruth(call.fs->SetReplication(call.request.path, *call.request.replication));
  }
  JFS_ASSIGN_OR_FAIL(const client::ServerDefaults defaults, call.fs->GetServerDefaults());
  return AnswerTruth(call.fs->SetReplication(call.request.path, defaults.replication()));
}

OperationResult SetStoragePolicy(const Call& call) {
  const std::string name = call.request.text("storagepolicy");
  if (name.empty()) return Misuse("Storage policy name is empty.");
  return Conclude(call.fs->SetStoragePolicy(call.request.path, name));
}

OperationResult UnsetStoragePolicy(const Call& call) {
  return Conclude(call.fs->SetStoragePolicy(call.request.path, ""));
}

OperationResult SetTimes(const Call& call) {
  // -1 becomes kUnchanged.
  return Conclude(call.fs->SetTimes(call.request.path, call.request.modification_time.value_or(-1),
                                    call.request.access_time.value_or(-1)));
}

constexpr int64_t kAsItIs = std::numeric_limits<int64_t>::max();

OperationResult SetTypeQuota(const Call& call) {
  ::hadoop::hdfs::StorageTypeProto type = ::hadoop::hdfs::DISK;
  if (!StorageTypeProto_Parse(absl::AsciiStrToUpper(call.request.text("storagetype")), &type))
    return RefuseParameter("storagetype", "it is no storage type, such as DISK.");
  return Conclude(call.fs->SetQuota(call.request.path, kAsItIs,
                                    call.request.space_quota.value_or(kAsItIs), type));
}

OperationResult SetQuota(const Call& call) {
  return Conclude(call.fs->SetQuota(call.request.path, call.request.names_quota.value_or(kAsItIs),
                                    call.request.space_quota.value_or(kAsItIs)));
}

template <auto kChange, bool kWithPermissions>
OperationResult ChangeAcl(const Call& call) {
  const std::string spec = call.request.text("aclspec");
  if (spec.empty()) return Miss(call, "aclspec");
  const auto entries = client::ParseAclSpec(spec, kWithPermissions);
  if (!entries.ok()) return RefuseParameter("aclspec", entries.failure().message);
  return Conclude((call.fs->*kChange)(call.request.path, *entries));
}

template <auto kChange>
OperationResult ChangePath(const Call& call) {
  return Conclude((call.fs->*kChange)(call.request.path));
}

Result<ExtendedAttribute> ReadAttributeName(const Call& call) {
  const std::string name = call.request.text("xattr.name");
  if (name.empty()) return Miss(call, "xattr.name");
  return client::ParseAttributeName(name);
}

OperationResult SetAttribute(const Call& call) {
  JFS_ASSIGN_OR_FAIL(ExtendedAttribute attribute, ReadAttributeName(call));
  uint32_t flags = 0;
  for (const std::string& flag : SplitList(absl::AsciiStrToUpper(call.request.text("flag")))) {
    ::hadoop::hdfs::XAttrSetFlagProto bit = ::hadoop::hdfs::XATTR_CREATE;
    if (!XAttrSetFlagProto_Parse("XATTR_" + flag, &bit)) {
      return RefuseParameter("flag", "it may have CREATE and REPLACE.");
    }
    flags |= bit;
  }
  if (flags == 0) return Miss(call, "flag");
  if (const std::string text = call.request.text("xattr.value"); !text.empty()) {
    JFS_ASSIGN_OR_FAIL(const std::string value, client::DecodeAttributeValue(text));
    attribute.set_value(value);
  }
  return Conclude(call.fs->SetAttribute(call.request.path, attribute, flags));
}

OperationResult RemoveAttribute(const Call& call) {
  JFS_ASSIGN_OR_FAIL(const ExtendedAttribute attribute, ReadAttributeName(call));
  return Conclude(call.fs->RemoveAttribute(call.request.path, attribute));
}

constexpr Operation kChangingOperations[] = {
    {"POST", "CONCAT", Concatenate},
    {"DELETE", "DELETE", Delete},
    {"PUT", "MKDIRS", MakeDirectories},
    {"PUT", "MODIFYACLENTRIES", ChangeAcl<&FileSystem::ModifyAclEntries, true>},
    {"PUT", "REMOVEACL", ChangePath<&FileSystem::RemoveAcl>},
    {"PUT", "REMOVEACLENTRIES", ChangeAcl<&FileSystem::RemoveAclEntries, false>},
    {"PUT", "REMOVEDEFAULTACL", ChangePath<&FileSystem::RemoveDefaultAcl>},
    {"PUT", "REMOVEXATTR", RemoveAttribute},
    {"PUT", "RENAME", Rename},
    {"PUT", "SETACL", ChangeAcl<&FileSystem::SetAcl, true>},
    {"PUT", "SETOWNER", SetOwner},
    {"PUT", "SETPERMISSION", SetPermission},
    {"PUT", "SETQUOTA", SetQuota},
    {"PUT", "SETQUOTABYSTORAGETYPE", SetTypeQuota},
    {"PUT", "SETREPLICATION", SetReplication},
    {"PUT", "SETSTORAGEPOLICY", SetStoragePolicy},
    {"PUT", "SETTIMES", SetTimes},
    {"PUT", "SETXATTR", SetAttribute},
    {"POST", "TRUNCATE", Truncate},
    {"POST", "UNSETSTORAGEPOLICY", UnsetStoragePolicy},
};

}  // namespace

std::span<const Operation> ListChangingOperations() { return kChangingOperations; }

}  // namespace jfs::webhdfs
