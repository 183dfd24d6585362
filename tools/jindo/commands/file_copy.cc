#include "tools/jindo/commands/file_copy.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/concat.h"
#include "tools/jindo/copy_check.h"
#include "tools/jindo/file_system.h"
#include "tools/jindo/local_disk.h"

namespace jfs::tools {
namespace {

// Counts the bytes of another source.
class CountedSource : public ByteSource {
 public:
  CountedSource(ByteSource* source, CopyProgress* progress)
      : source_(source), progress_(progress) {}
  Answer<std::string_view> Next() override {
    Answer<std::string_view> piece = source_->Next();
    if (piece.ok()) progress_->AddBytes(piece->size());
    return piece;
  }
  bool Await(Duration patience) override { return source_->Await(patience); }

 private:
  ByteSource* const source_;
  CopyProgress* const progress_;
};

Outcome WriteItem(const Item& target, const CopyOptions& options, ByteSource* source) {
  if (target.is_local()) {
    return WriteLocalFile(target.where(), options.file.mode, options.checksums, source);
  }
  const Answer<std::unique_ptr<FileWriter>> writer =
      FileWriter::Create(target.fs, target.where(), options.file);
  if (!writer.ok()) return writer.failure();
  CheckedSource checked(source);
  if (Outcome failed = (*writer)->WriteAll(&checked)) return failed;
  return CheckCopy(target.fs, target.where(), checked);
}

// Returns the checksum of what a file has.
Answer<ContentsChecksum> ChecksumOf(const Item& item) {
  if (!item.is_local()) return GetContentsChecksum(item.fs, item.where());
  const Answer<std::unique_ptr<ByteSource>> bytes = OpenLocalFile(item.where());
  if (!bytes.ok()) return bytes.failure();
  CheckedSource checked(bytes->get());
  while (true) {
    const Answer<std::string_view> piece = checked.Next();
    if (!piece.ok()) return piece.failure();
    if (piece->empty()) return ContentsChecksum{checked.bytes(), checked.crc32c()};
  }
}

// Gives the temporary file its name.
Outcome RenameCopy(const Item& copy, const Item& target) {
  if (target.exists()) {
    const Answer<bool> deleted = target.fs->Delete(target.where(), /*recursive=*/false);
    if (!deleted.ok()) return deleted.failure();
    if (!*deleted) return StepFailure("delete", target.shown);
  }
  const Answer<bool> renamed = copy.fs->Rename(copy.where(), target.where());
  if (!renamed.ok()) return renamed.failure();
  if (!*renamed) return StepFailure("rename", copy.shown, target.shown);
  return std::nullopt;
}

// Returns the whole ACL, as setAcl wants it. The masters answer without the entries that are also
// in the permissions.
std::vector<AclEntry> WholeAcl(uint32_t mode, const AclStatus& status) {
  std::vector<AclEntry> out;
  const auto add = [&](AclEntry::AclEntryTypeProto type, uint32_t permissions) {
    AclEntry entry;
    entry.set_type(type);
    entry.set_scope(AclEntry::ACCESS);
    entry.set_permissions(static_cast<AclEntry::FsActionProto>(permissions & 7));
    out.push_back(std::move(entry));
  };
  bool access = false;
  add(AclEntry::USER, mode >> 6);
  for (const AclEntry& entry : status.entries()) {
    access = access || entry.scope() == AclEntry::ACCESS;
    out.push_back(entry);
  }
  // With an ACL, the permissions of the group are the mask.
  add(access ? AclEntry::MASK : AclEntry::GROUP, mode >> 3);
  add(AclEntry::OTHER, mode);
  return out;
}

}  // namespace

Answer<std::unique_ptr<ByteSource>> OpenItem(const Item& item, bool verify) {
  if (item.is_local()) return OpenLocalFile(item.where());
  Answer<std::unique_ptr<FileReader>> reader = FileReader::Open(item.fs, item.where(), verify);
  if (!reader.ok()) return reader.failure();
  return std::unique_ptr<ByteSource>(*std::move(reader));
}

Answer<bool> IsCopied(const Item& source, const Item& target, const CopyOptions& options) {
  if (!target.is_file() || target.status->length() != source.status->length()) return false;
  if (options.keep.contains(Attribute::kTimes) &&
      target.status->modification_time() == source.status->modification_time()) {
    return true;
  }
  const Answer<ContentsChecksum> wanted = ChecksumOf(source);
  if (!wanted.ok()) return wanted.failure();
  const Answer<ContentsChecksum> found = ChecksumOf(target);
  if (!found.ok()) return found.failure();
  if (*found != *wanted) return false;
  // The copy may have ended between the contents and the attributes.
  if (Outcome failed = CopyAttributes(source, target, options.keep)) return *failed;
  return true;
}

Outcome CopyFile(const Session& session, const Item& source, const Item& target,
                 const CopyOptions& options, CopyProgress* progress) {
  const Answer<std::unique_ptr<ByteSource>> bytes = OpenItem(source, options.verify);
  if (!bytes.ok()) return bytes.failure();
  if (Outcome failed = CopyBytes(session, bytes->get(), target, options, progress)) return failed;
  return CopyAttributes(source, target, options.keep);
}

Outcome CopyBytes(const Session& session, ByteSource* source, const Item& target,
                  const CopyOptions& options, CopyProgress* progress) {
  if (target.exists() && (target.is_directory() || !options.overwrite)) {
    return FileExists(target.shown);
  }
  CountedSource counted(source, progress);
  if (options.direct) {
    if (Outcome failed = WriteItem(target, options, &counted)) return failed;
    progress->AddFile();
    return std::nullopt;
  }
  constexpr std::string_view kEnding = "._COPYING_";
  Item copy = target;
  copy.path.path += kEnding;
  copy.shown += kEnding;
  if (session.unfinished != nullptr) session.unfinished->Add(copy.path);
  Outcome failed = WriteItem(copy, options, &counted);
  if (!failed.has_value()) failed = RenameCopy(copy, target);
  // If this fails too, the first failure says more.
  if (failed.has_value()) (void)copy.fs->Delete(copy.where(), /*recursive=*/true);
  if (session.unfinished != nullptr) session.unfinished->Remove(copy.path);
  if (!failed.has_value()) progress->AddFile();
  return failed;
}

Outcome CopyAttributes(const Item& source, const Item& target, const std::set<Attribute>& keep) {
  const FileStatus& status = *source.status;
  const std::string& path = target.where();
  if (keep.contains(Attribute::kTimes)) {
    if (Outcome failed =
            target.fs->SetTimes(path, status.modification_time(), status.access_time())) {
      return failed;
    }
  }
  if (keep.contains(Attribute::kOwner)) {
    if (Outcome failed = target.fs->SetOwner(path, status.owner(), status.group())) return failed;
  }
  const uint32_t mode = status.permission().perm() & kModeBits;
  if (keep.contains(Attribute::kPermission) || keep.contains(Attribute::kAcl)) {
    if (Outcome failed = target.fs->SetPermission(path, mode)) return failed;
  }
  if (keep.contains(Attribute::kAcl) && (status.flags() & FileStatus::HAS_ACL) != 0) {
    const Answer<AclStatus> acl = source.fs->GetAclStatus(source.where());
    if (!acl.ok()) return acl.failure();
    if (Outcome failed = target.fs->SetAcl(path, WholeAcl(mode, *acl))) return failed;
  }
  if (!keep.contains(Attribute::kExtended)) return std::nullopt;
  const Answer<std::vector<ExtendedAttribute>> attributes =
      source.fs->GetAttributes(source.where(), {});
  if (!attributes.ok()) return attributes.failure();
  for (const ExtendedAttribute& attribute : *attributes) {
    if (Outcome failed = target.fs->SetAttribute(path, attribute)) return failed;
  }
  return std::nullopt;
}

}  // namespace jfs::tools
