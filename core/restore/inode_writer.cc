#include "core/restore/inode_writer.h"

#include <optional>
#include <vector>

#include "core/base/concat.h"
#include "core/base/status_macros.h"
#include "core/ns/api/encryption.h"
#include "core/ns/api/restore_staging.h"

namespace jfs::restore {
namespace {

std::string RawPath(const std::string& path) { return "/.reserved/raw" + path; }

// Gives an open block the further bytes that a snapshot has stored.
absl::Status ExtendFromCapture(Client* client, ns::Block* block) {
  JFS_ASSIGN_OR_RETURN(const std::optional<ns::Block> captured, client->FindCapture(block->id));
  // Under another stamp, the file may have been truncated and have got other bytes since.
  if (captured.has_value() && captured->generation_stamp == block->generation_stamp &&
      captured->bytes > block->bytes)
    *block = *captured;
  return absl::OkStatus();
}

// `record` is of a file or a directory, and `features` has its ACL and its policy.
absl::Status WriteCommonAttributes(Client* client, const auto& record, const auto& features,
                                   const std::string& path) {
  if (features.policy != ns::StoragePolicy::kNone)
    JFS_RETURN_IF_ERROR(client->Apply(ns::SetStoragePolicy{path, features.policy}));
  JFS_RETURN_IF_ERROR(client->Apply(ns::SetOwner{path, record.owner, record.group}));
  if (std::vector<ns::AclEntry> acl = features.acl; !acl.empty()) {
    // The mode has the mask. Without it, the masters would compute a wider one.
    const auto mask = static_cast<uint8_t>(record.mode >> 3 & 7);
    if (acl.front().scope == ns::AclScope::kAccess)
      acl.push_back({.type = ns::AclType::kMask, .name = "", .permission = mask});
    JFS_RETURN_IF_ERROR(client->Apply(ns::ModifyAclEntries{path, acl}));
  }
  JFS_RETURN_IF_ERROR(client->Apply(ns::SetPermission{path, record.mode}));
  return client->Apply(ns::SetTimes{path, record.mtime, record.atime});
}

}  // namespace

absl::StatusOr<Counts> WriteFile(Client* client, const OldInode& old, const std::string& scratch,
                                 const std::string& path) {
  const ns::FileRecord& file = *old.file;
  const std::string partial = Concat(scratch, ns::kRestoringPrefix, file.id);
  FileCopy copy{partial, file.replication, file.block_size, std::nullopt, file.id, old.blocks};
  for (const ns::XAttr& xattr : old.xattrs) {
    if (xattr.name != ns::EdekXAttrName()) continue;
    copy.edek = xattr;
    copy.path = RawPath(partial);
  }
  if (file.open_block_bytes.has_value() && !copy.blocks.empty())
    JFS_RETURN_IF_ERROR(ExtendFromCapture(client, &copy.blocks.back()));
  std::erase_if(copy.blocks, [](const ns::Block& block) { return block.bytes == 0; });

  Counts done{.files = 1};
  for (const ns::Block& block : copy.blocks) done.bytes += block.bytes;
  absl::Status copied = client->Copy(copy);
  if (absl::IsOutOfRange(copied)) {
    copy.replication.reset();
    done.reshaped_files = 1;
    copied = client->Copy(copy);
  }
  JFS_RETURN_IF_ERROR(copied);
  JFS_RETURN_IF_ERROR(WriteAttributes(client, old, partial));
  JFS_RETURN_IF_ERROR(client->Apply(ns::Rename2{partial, path}));
  return done;
}

absl::Status WriteAttributes(Client* client, const OldInode& old, const std::string& path) {
  for (const ns::XAttr& xattr : old.xattrs) {
    // No client can see or set these. Only a migration brings them.
    if (xattr.name.space == ns::XAttrNamespace::kSystem || xattr.name == ns::EdekXAttrName())
      continue;
    const bool raw = xattr.name.space == ns::XAttrNamespace::kRaw;
    JFS_RETURN_IF_ERROR(client->Apply(ns::SetXAttr{raw ? RawPath(path) : path, xattr}));
  }
  if (old.file.has_value()) return WriteCommonAttributes(client, *old.file, *old.file, path);
  const ns::DirectoryFeatures& features = old.directory.features;
  if (features.has_quota()) {
    JFS_RETURN_IF_ERROR(
        client->Apply(ns::SetQuota{path, features.name_quota, features.space_quota}));
  }
  for (const auto& [type, bytes] : features.type_quotas)
    JFS_RETURN_IF_ERROR(client->Apply(ns::SetQuota{path, ns::SetQuota::kUnchanged, bytes, type}));
  return WriteCommonAttributes(client, old.directory, features, path);
}

}  // namespace jfs::restore
