#include <algorithm>

#include "absl/strings/escaping.h"

#include "core/base/concat.h"
#include "net/utf8.h"
#include "server/master/protocol/calls.h"

namespace jfs::protocol {
namespace {

using namespace ::hadoop::hdfs;  // NOLINT: many message names of one package

constexpr uint32_t kModeBits = 01777;  // clients may send more bits; HDFS keeps these

}  // namespace

bool ArePaths(std::initializer_list<std::string_view> paths, Plan* plan) {
  // Only renames can make a path above 8,000 characters. This is enough for 1,000 full names.
  constexpr size_t kMaxPathBytes = 256 << 10;
  for (const std::string_view path : paths) {
    if (path.size() > kMaxPathBytes) {
      Refuse(plan, rpc::InvalidPathError(
                       Concat("it is ", path.size(), " bytes long; the limit is ", kMaxPathBytes)));
      return false;
    }
    if (net::IsUtf8(path)) continue;
    Refuse(plan,
           rpc::InvalidPathError(Concat(absl::CHexEscape(ToAbsl(path)), ": it is not UTF-8")));
    return false;
  }
  return true;
}

bool AreNames(std::initializer_list<std::string_view> names, Plan* plan) {
  for (const std::string_view name : names) {
    if (net::IsUtf8(name)) continue;
    Refuse(plan, rpc::IllegalArgumentError(
                     Concat("Name ", absl::CHexEscape(ToAbsl(name)), " is not UTF-8.")));
    return false;
  }
  return true;
}

uint16_t ModeOf(const FsPermissionProto& permission) {
  return static_cast<uint16_t>(permission.perm() & kModeBits);
}

std::optional<uint16_t> UnmaskedOf(bool present, const FsPermissionProto& permission) {
  if (!present) return std::nullopt;
  return ModeOf(permission);
}

uint32_t ReplicationOf(uint32_t wire) {
  return static_cast<uint32_t>(int32_t{static_cast<int16_t>(wire & 0xffff)});
}

ns::Block BlockOf(const ExtendedBlockProto& block) {
  return {.id = block.blockid(),
          .generation_stamp = block.generationstamp(),
          .bytes = block.numbytes()};
}

std::string BlockText(const ExtendedBlockProto& block) {
  return Concat(block.poolid(), ":blk_", static_cast<int64_t>(block.blockid()), "_",
                static_cast<int64_t>(block.generationstamp()));
}

void FillStatus(const ns::FileStatus& in, HdfsFileStatusProto* out) {
  const bool directory = in.type == ns::FileType::kDirectory;
  out->set_filetype(directory ? HdfsFileStatusProto::IS_DIR : HdfsFileStatusProto::IS_FILE);
  out->set_path(in.name);
  out->set_length(in.length);
  out->mutable_permission()->set_perm(in.mode);
  out->set_owner(in.owner);
  out->set_group(in.group);
  out->set_modification_time(in.mtime.value);
  out->set_access_time(in.atime.value);
  out->set_block_replication(in.replication);
  out->set_blocksize(in.block_size);
  out->set_fileid(in.id);
  out->set_childrennum(static_cast<int32_t>(std::min<uint64_t>(in.children, INT32_MAX)));
  out->set_storagepolicy(static_cast<uint32_t>(in.policy));
  out->set_flags(in.has_acl ? static_cast<uint32_t>(HdfsFileStatusProto::HAS_ACL) : 0);
  if (in.in_zone) out->set_flags(out->flags() | HdfsFileStatusProto::HAS_CRYPT);
  if (!in.encryption.empty()) out->set_fileencryptioninfo(in.encryption);
  if (in.snapshottable) out->set_flags(out->flags() | HdfsFileStatusProto::SNAPSHOT_ENABLED);
}

void FillAclEntry(const ns::AclEntry& entry, AclEntryProto* to) {
  to->set_type(static_cast<AclEntryProto::AclEntryTypeProto>(entry.type));
  to->set_scope(static_cast<AclEntryProto::AclEntryScopeProto>(entry.scope));
  to->set_permissions(static_cast<AclEntryProto::FsActionProto>(entry.permission & 7));
  if (!entry.name.empty()) to->set_name(entry.name);
}

}  // namespace jfs::protocol
