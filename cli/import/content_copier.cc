#include "cli/import/content_copier.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"

#include "cli/common/copy_check.h"
#include "cli/common/local_disk.h"
#include "cli/common/target.h"
#include "core/base/concat.h"
#include "core/base/hash.h"
#include "net/hdfs/client/byte_source.h"
#include "net/socket.h"

namespace jfs::cli {
namespace {

using ::jfs::jindo::OperationProto;

// Until a file is complete, only its owner may read it.
constexpr uint32_t kModeWhileCopied = 0600;

// Opens a file without changing its access time, because the import keeps that time. Only the owner
// may ask for this.
os::UniqueFd OpenSource(const std::string& path) {
  constexpr int kFlags = O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;
  int fd = open(path.c_str(), kFlags | O_NOATIME);
  if (fd < 0 && errno == EPERM) fd = open(path.c_str(), kFlags);
  return os::UniqueFd(fd);
}

// Replaces the length and the times with the present ones. Returns whether something was different.
bool Refresh(int fd, ContentCopier::File* file) {
  struct stat now = {};
  if (fstat(fd, &now) != 0) return true;
  const auto millis = [](const timespec& time) {
    return static_cast<uint64_t>(std::max<int64_t>(time.tv_sec, 0)) * 1000 +
           static_cast<uint64_t>(time.tv_nsec) / 1'000'000;
  };
  const uint64_t mtime = millis(now.st_mtim);
  const uint64_t length = static_cast<uint64_t>(now.st_size);
  const bool changed = file->mtime() != mtime || file->length() != length;
  file->set_mtime(mtime);
  file->set_length(length);
  return changed;
}

std::string HashedName(const std::string& path) {
  return ChildOf(ParentOf(path),
                 Concat(absl::StrFormat("%016x", Hash64(NameOf(path))), kCopyingSuffix));
}

}  // namespace

std::string NameWhileCopied(const std::string& path) {
  constexpr size_t kMostBytes = 255;
  const std::string_view name = NameOf(path);
  if (name.size() + kCopyingSuffix.size() <= kMostBytes) return Concat(path, kCopyingSuffix);
  return HashedName(path);
}

bool LacksContents(const client::FileStatus& found) {
  if (found.filetype() != client::FileStatus::IS_FILE || found.length() == 0) return false;
  const client::LocatedBlocks& blocks = found.locations();
  return !blocks.underconstruction() &&
         std::all_of(blocks.blocks().begin(), blocks.blocks().end(),
                     [](const client::LocatedBlock& block) { return block.locs().empty(); });
}

bool IsComplete(const client::FileStatus& found, const ContentCopier::File& file) {
  return found.filetype() == client::FileStatus::IS_FILE && found.length() == file.length() &&
         found.modification_time() == file.mtime() && !found.locations().underconstruction() &&
         !LacksContents(found);
}

ContentCopier::Copied ContentCopier::ResultOf(const Failure& failure) const {
  if (options_.interrupted != nullptr && *options_.interrupted) return {Fate::kInterrupted};
  // Only a call without an answer has no exception.
  if (failure.exception_class.empty()) return {Fate::kUnanswered, failure.message};
  const bool forbidden = failure.exception_class.ends_with("AccessControlException");
  return {forbidden ? Fate::kForbidden : Fate::kRefused, failure.message};
}

std::optional<ContentCopier::Copied> ContentCopier::LookAt(const File& file, bool* exists) {
  const Result<std::optional<client::FileStatus>> found = fs_->GetLocatedFileInfo(file.path());
  if (!found.ok()) return ResultOf(found.failure());
  *exists = found->has_value();
  if (!*exists) return std::nullopt;
  if (IsComplete(**found, file)) return Copied{.fate = Fate::kWasThere, .bytes = file.length()};
  if ((*found)->filetype() != client::FileStatus::IS_FILE) {
    return Copied{Fate::kDiffers, Concat(file.path(), " is a directory")};
  }
  if (options_.overwrite || LacksContents(**found)) return std::nullopt;
  return Copied{Fate::kDiffers,
                Concat(file.path(), " exists, and has another length or modification time. ",
                       "--overwrite replaces such files")};
}

ContentCopier::Copied ContentCopier::Copy(const std::string& source, File file) {
  const os::UniqueFd fd = OpenSource(source);
  if (!fd.valid()) {
    if (errno == ENOENT) return {Fate::kVanished};
    return {Fate::kUnreadable, std::strerror(errno)};
  }
  Refresh(fd.get(), &file);
  bool exists = false;
  if (!options_.new_tree) {
    if (std::optional<Copied> result = LookAt(file, &exists)) return *std::move(result);
  }
  std::string copy = NameWhileCopied(file.path());
  // The source directory may have an entry of that name, which is imported, too.
  while (access(Concat(source.substr(0, source.rfind('/') + 1), NameOf(copy)).c_str(), F_OK) == 0)
    copy = HashedName(copy);
  bool changed = false;
  Result<void> result = CopyTo(copy, fd.get(), source, file, &changed);
  if (result.ok()) {
    result = exists ? fs_->RenameOver(copy, file.path())
                    : fs_->RenameStrictly(copy, file.path(), /*to_trash=*/false);
  }
  if (result.ok()) return {.fate = Fate::kCopied, .bytes = file.length()};
  // If this fails too, the first failure says more.
  (void)fs_->Delete(copy, /*recursive=*/false);
  if (changed) return {Fate::kUnreadable, result.failure().message};
  return ResultOf(result.failure());
}

Result<void> ContentCopier::CopyTo(const std::string& copy, int fd, const std::string& source,
                                   const File& file, bool* changed) {
  const std::unique_ptr<client::ByteSource> bytes = ReadDescriptor(fd, source);
  ObservedSource observed(bytes.get(), [this](size_t count) {
    if (options_.interrupted != nullptr && *options_.interrupted) return false;
    if (options_.copied_bytes != nullptr) *options_.copied_bytes += count;
    return true;
  });
  const client::FileSystem::NewFile created{.mode = kModeWhileCopied,
                                            .unmasked = kModeWhileCopied,
                                            .replication = file.replication(),
                                            .block_size = file.blocksize()};
  CheckedSource checked(&observed);
  JFS_RETURN_IF_FAILED(WriteAndCheck(fs_, copy, created, &checked));
  File now = file;
  *changed = Refresh(fd, &now) || checked.bytes() != file.length();
  if (*changed) return Failure{.message = "it changed while it was copied. Import it again"};

  BatchChannel::Batch batch;
  if (file.has_user() || file.has_group()) {
    OperationProto::SetOwner* const owner = batch.add_operations()->mutable_setowner();
    owner->set_path(copy);
    if (file.has_user()) owner->set_user(file.user());
    if (file.has_group()) owner->set_group(file.group());
  }
  OperationProto::SetTimes* const times = batch.add_operations()->mutable_settimes();
  times->set_path(copy);
  times->set_mtime(file.mtime());
  times->set_atime(file.atime());
  // The mode comes last, because it may take away the right to do the rest.
  OperationProto::SetPermission* const mode = batch.add_operations()->mutable_setpermission();
  mode->set_path(copy);
  mode->set_mode(file.mode());
  return Execute(std::move(batch));
}

Result<void> ContentCopier::Execute(BatchChannel::Batch batch) {
  channel_->Submit(&batch, /*tag=*/0);
  std::vector<BatchChannel::Outcome> outcomes;
  while (outcomes.empty()) channel_->Poll(kSecond, &outcomes);
  const BatchChannel::Outcome& outcome = outcomes.front();
  JFS_RETURN_IF_FAILED(outcome.result);
  for (const auto& result : outcome.response.results()) {
    if (!result.has_exceptionclass()) continue;
    return Failure{.exception_class = result.exceptionclass(),
                   .message = result.message().substr(0, result.message().find('\n'))};
  }
  return {};
}

}  // namespace jfs::cli
