#include "storage/meta_directory.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"

#include "core/base/crc32c.h"
#include "core/base/status_macros.h"

namespace jfs::storage {
namespace {

constexpr char kLockFile[] = "LOCK";
constexpr char kIdentityFile[] = "IDENTITY";
constexpr char kNumberFile[] = "NUMBER";
constexpr char kPlaceFile[] = "PLACE";
constexpr char kRestoringFile[] = "RESTORING";
constexpr char kAsidePrefix[] = "set-aside-", kUnfinishedAside[] = "set-aside.new";
constexpr char kMagicLine[] = "jindofs-namespace-meta-dir";
constexpr uint64_t kMaxIdentityBytes = 4096;

// The file is readable with `cat`, and has a checksum like the binary files.
std::string EncodeIdentity(NodeId node) {
  const std::string body = absl::StrCat(kMagicLine, "\nversion ", MetaDirectory::kFormatVersion,
                                        "\nnode ", node.value, "\n");
  return absl::StrCat(body, absl::StrFormat("crc32c %08x\n", Crc32c(body)));
}

// Returns the time at which an open file was created, or an empty string if the file system does
// not keep it. No program can set it. So it tells a file from its copies.
std::string BirthOf(int fd) {
  struct statx info;
  if (statx(fd, "", AT_EMPTY_PATH, STATX_BTIME, &info) != 0) return "";
  if ((info.stx_mask & STATX_BTIME) == 0) return "";
  return absl::StrFormat("%d.%09d", info.stx_btime.tv_sec, info.stx_btime.tv_nsec);
}

std::string EncodePlace(const std::string& birth) {
  const std::string body = absl::StrCat("this file was created at ", birth, "\n");
  return absl::StrCat(body, absl::StrFormat("crc32c %08x\n", Crc32c(body)));
}

// Reads the number after `prefix` on a line.
bool ParseLine(absl::string_view line, absl::string_view prefix, uint64_t* value) {
  return absl::ConsumePrefix(&line, prefix) && absl::SimpleAtoi(line, value);
}

// Returns the node that the file `name` of the directory has. NotFound if there is no such file.
absl::StatusOr<NodeId> ReadIdentity(const std::string& path, const char* name) {
  const std::string file = os::JoinPath(path, name);
  JFS_ASSIGN_OR_RETURN(const std::string content, os::ReadSmallFile(file, kMaxIdentityBytes));
  const std::vector<absl::string_view> lines = absl::StrSplit(content, '\n');
  if (lines[0] != kMagicLine) {
    return absl::FailedPreconditionError(
        absl::StrCat(file, " is not the identity of a meta directory: its first line is not \"",
                     kMagicLine, "\". Point namespace.meta-dir at another directory."));
  }
  // Check the version before the checksum: a later version may use another checksum.
  uint64_t version = 0;
  if (lines.size() < 2 || !ParseLine(lines[1], "version ", &version)) {
    return absl::DataLossError(absl::StrCat(file, " names no version: it is corrupt"));
  }
  if (version != MetaDirectory::kFormatVersion) {
    return absl::FailedPreconditionError(absl::StrCat(
        path, " has format version ", version, "; this program knows version ",
        MetaDirectory::kFormatVersion, ". Run the program that wrote it, or a later one."));
  }
  uint64_t found = 0;
  if (lines.size() < 3 || !ParseLine(lines[2], "node ", &found) ||
      content != EncodeIdentity(NodeId(found))) {
    return absl::DataLossError(
        absl::StrCat(file,
                     " is corrupt: it does not match its own checksum. Restore the file from a "
                     "copy of this directory, or empty the directory to join with an empty disk."));
  }
  return NodeId(found);
}

// Returns the process id that the holder of the lock has written to the file, or 0 if it cannot be
// read.
uint64_t HolderOf(int fd) {
  char text[32] = {};
  uint64_t got = 0;
  uint64_t holder = 0;
  if (os::ReadAt(fd, 0, text, sizeof(text) - 1, &got) != 0) return 0;
  const absl::string_view line(text, got);
  return absl::SimpleAtoi(absl::StripSuffix(line, "\n"), &holder) ? holder : 0;
}

absl::StatusOr<os::UniqueFd> Lock(const std::string& path) {
  const std::string file = os::JoinPath(path, kLockFile);
  os::UniqueFd fd(open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0640));
  if (!fd.valid()) {
    if (errno == EROFS) {
      return absl::FailedPreconditionError(absl::StrCat(
          path,
          " lies on a read-only file system: remount it writable, or repair the disk that made the "
          "kernel do so."));
    }
    if (errno == EACCES || errno == EPERM) {
      return absl::PermissionDeniedError(absl::StrCat(path, " cannot be written by user ",
                                                      geteuid(), " (", os::ErrnoText(errno),
                                                      "): change its owner, or run as its owner."));
    }
    return os::ErrnoStatus(errno, "create", file);
  }
  if (flock(fd.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return os::ErrnoStatus(errno, "lock", file);
    const uint64_t holder = HolderOf(fd.get());
    const std::string who = holder == 0 ? "another process" : absl::StrCat("process ", holder);
    return absl::UnavailableError(absl::StrCat(
        path, " is locked by ", who, ": a master already runs on this directory. Stop it first."));
  }
  const std::string content = absl::StrCat(getpid(), "\n");
  if (ftruncate(fd.get(), 0) != 0) return os::ErrnoStatus(errno, "truncate", file);
  if (int error = os::WriteAt(fd.get(), 0, content.data(), content.size())) {
    return os::ErrnoStatus(error, "write", file);
  }
  return fd;
}

// Returns the name of a file in `path` that an empty meta directory cannot have, or an empty
// string. A crash during the first start may leave the lock and an unfinished identity. mkfs
// creates lost+found. Who empties the directory may keep the audit log.
absl::StatusOr<std::string> Foreign(const std::string& path, std::string_view except = {}) {
  std::error_code error;
  for (std::filesystem::directory_iterator it(path, error), end; !error && it != end;
       it.increment(error)) {
    const std::string name = it->path().filename().string();
    if (name != kLockFile && name != absl::StrCat(kIdentityFile, ".new") && name != "lost+found" &&
        !name.starts_with("audit.log") && !name.starts_with(kAsidePrefix) && name != except) {
      return name;
    }
  }
  if (error) return os::ErrnoStatus(error.value(), "list", path);
  return std::string();
}

}  // namespace

absl::Status MetaDirectory::AcceptPlace() {
  const std::string file = os::JoinPath(path_, kPlaceFile);
  const std::string unfinished = absl::StrCat(file, ".new");
  if (unlink(unfinished.c_str()) != 0 && errno != ENOENT) {
    return os::ErrnoStatus(errno, "remove", unfinished);
  }
  const os::UniqueFd fd(open(unfinished.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640));
  if (!fd.valid()) return os::ErrnoStatus(errno, "create", unfinished);
  const std::string content = EncodePlace(BirthOf(fd.get()));
  if (int error = os::WriteAt(fd.get(), 0, content.data(), content.size())) {
    return os::ErrnoStatus(error, "write", unfinished);
  }
  if (fsync(fd.get()) != 0) return os::ErrnoStatus(errno, "sync", unfinished);
  if (rename(unfinished.c_str(), file.c_str()) != 0)
    return os::ErrnoStatus(errno, "rename", unfinished);
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd directory, os::OpenDirectory(path_));
  JFS_RETURN_IF_ERROR(os::SyncDirectory(directory.get(), path_));
  copied_ = false;
  return absl::OkStatus();
}

// A directory of an earlier version has no such file, and one with a corrupt file tells nothing.
absl::Status MetaDirectory::LookAtPlace() {
  const std::string file = os::JoinPath(path_, kPlaceFile);
  const absl::StatusOr<std::string> content = os::ReadSmallFile(file, kMaxIdentityBytes);
  if (!content.ok() && !absl::IsNotFound(content.status())) return content.status();
  const os::UniqueFd fd(open(file.c_str(), O_RDONLY | O_CLOEXEC));
  const std::string birth = fd.valid() ? BirthOf(fd.get()) : "";
  const size_t last_line = content.ok() ? content->find('\n') + 1 : 0;
  const bool whole = content.ok() && last_line > 0 &&
                     content->substr(last_line) ==
                         absl::StrFormat("crc32c %08x\n", Crc32c(content->substr(0, last_line)));
  if (!whole) return AcceptPlace();
  copied_ = !birth.empty() && *content != EncodePlace(birth) && *content != EncodePlace("");
  if (copied_) return absl::OkStatus();
  // An older copy can be put back into the files that are there. So each start makes a new file. On
  // a full disk, the old one is better than nothing.
  const absl::Status renewed = AcceptPlace();
  return absl::IsResourceExhausted(renewed) ? absl::OkStatus() : renewed;
}

absl::StatusOr<NodeId> MetaDirectory::ReadNumber(const std::string& path) {
  absl::StatusOr<NodeId> number = ReadIdentity(path, kNumberFile);
  if (absl::IsNotFound(number.status())) return NodeId{};
  return number;
}

absl::StatusOr<NodeId> MetaDirectory::ReadFirstNumber(const std::string& path) {
  return ReadIdentity(path, kIdentityFile);
}

absl::Status MetaDirectory::KeepNumber(NodeId node) {
  if (node == kept_number_) return absl::OkStatus();
  JFS_RETURN_IF_ERROR(os::ReplaceFile(path_, kNumberFile, EncodeIdentity(node)));
  kept_number_ = node;
  return absl::OkStatus();
}

bool MetaDirectory::HasLog(const std::string& path) {
  std::error_code error;
  return !std::filesystem::is_empty(os::JoinPath(path, "log"), error) && !error;
}

absl::StatusOr<std::string> MetaDirectory::SetAside(const std::string& path,
                                                    const std::string& suffix) {
  JFS_ASSIGN_OR_RETURN(std::string name, Foreign(path));
  if (name.empty()) return name;
  const std::string unfinished = os::JoinPath(path, kUnfinishedAside);
  const bool has_identity = access(os::JoinPath(path, kIdentityFile).c_str(), F_OK) == 0;
  if (!has_identity && access(unfinished.c_str(), F_OK) != 0) {
    return absl::FailedPreconditionError(absl::StrCat(path, " is not a meta directory"));
  }
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd lock, Lock(path));
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd directory, os::OpenDirectory(path));
  JFS_RETURN_IF_ERROR(os::MakeDirectory(unfinished));
  const auto move = [&](const std::string& from, const std::string& to) {
    if (rename(os::JoinPath(path, from).c_str(), to.c_str()) != 0)
      return os::ErrnoStatus(errno, "create", to);
    return os::SyncDirectory(directory.get(), path);
  };
  // The identity goes first, so that no master starts on the rest.
  if (has_identity)
    JFS_RETURN_IF_ERROR(move(kIdentityFile, os::JoinPath(unfinished, kIdentityFile)));
  while (true) {
    JFS_ASSIGN_OR_RETURN(name, Foreign(path, kUnfinishedAside));
    if (name.empty()) break;
    JFS_RETURN_IF_ERROR(move(name, os::JoinPath(unfinished, name)));
  }
  // A new file, because a master that gets this content back must count as a copy.
  JFS_RETURN_IF_ERROR(os::ReplaceFile(unfinished, kPlaceFile, EncodePlace("an earlier time")));
  std::string aside = os::JoinPath(path, kAsidePrefix + suffix);
  JFS_RETURN_IF_ERROR(move(kUnfinishedAside, aside));
  return aside;
}

absl::Status MetaDirectory::BeginRestore() {
  for (const std::string& part : {log_path(), state_path()}) {
    if (!restoring_) break;
    std::error_code error;
    std::filesystem::remove_all(part, error);
    if (error) return os::ErrnoStatus(error.value(), "remove", part);
    JFS_RETURN_IF_ERROR(os::MakeDirectory(part));
  }
  JFS_RETURN_IF_ERROR(os::ReplaceFile(path_, kRestoringFile, "see namespaced --restore\n"));
  restoring_ = true;
  return absl::OkStatus();
}

absl::Status MetaDirectory::EndRestore() {
  const std::string file = os::JoinPath(path_, kRestoringFile);
  if (unlink(file.c_str()) != 0 && errno != ENOENT) return os::ErrnoStatus(errno, "remove", file);
  JFS_ASSIGN_OR_RETURN(const os::UniqueFd directory, os::OpenDirectory(path_));
  JFS_RETURN_IF_ERROR(os::SyncDirectory(directory.get(), path_));
  restoring_ = false;
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<MetaDirectory>> MetaDirectory::Open(const std::string& path,
                                                                   NodeId node, Use use) {
  struct stat info;
  if (stat(path.c_str(), &info) != 0) {
    if (errno != ENOENT) return os::ErrnoStatus(errno, "look at", path);
    return absl::NotFoundError(absl::StrCat(
        "namespace.meta-dir ", path, " does not exist: create it, or mount the disk it lies on."));
  }
  if (!S_ISDIR(info.st_mode)) {
    return absl::FailedPreconditionError(
        absl::StrCat("namespace.meta-dir ", path, " is not a directory."));
  }
  JFS_ASSIGN_OR_RETURN(os::UniqueFd lock, Lock(path));

  const absl::StatusOr<NodeId> identity = ReadIdentity(path, kIdentityFile);
  JFS_ASSIGN_OR_RETURN(const NodeId kept, ReadNumber(path));
  if (identity.ok()) {
    if (kept == NodeId{} && *identity != node) {
      return absl::FailedPreconditionError(absl::StrCat(
          path, " belongs to node ", identity->value, ", but this is node ", node.value,
          ": check namespace.meta-dir and namespace.backend.raft.hostname."));
    }
  } else if (absl::IsNotFound(identity.status())) {
    JFS_ASSIGN_OR_RETURN(const std::string foreign, Foreign(path));
    if (access(os::JoinPath(path, kUnfinishedAside).c_str(), F_OK) == 0) {
      return absl::FailedPreconditionError(
          absl::StrCat("'nameraft master reset' was interrupted in ", path, ": repeat it."));
    }
    if (!foreign.empty()) {
      return absl::FailedPreconditionError(absl::StrCat(
          path, " has no ", kIdentityFile, " but holds \"", foreign,
          "\": it is not a meta directory. Point namespace.meta-dir at an empty directory."));
    }
    JFS_RETURN_IF_ERROR(os::ReplaceFile(path, kIdentityFile, EncodeIdentity(node)));
  } else {
    return identity.status();
  }

  std::unique_ptr<MetaDirectory> directory(new MetaDirectory(path, std::move(lock)));
  directory->first_number_ = identity.value_or(node);
  directory->kept_number_ = kept;
  directory->restoring_ = access(os::JoinPath(path, kRestoringFile).c_str(), F_OK) == 0;
  if (directory->restoring_ && use == Use::kRun) {
    return absl::FailedPreconditionError(absl::StrCat(
        "a restore into ", path, " has not finished: repeat it, or run 'nameraft master reset'."));
  }
  for (const std::string& part : {directory->log_path(), directory->state_path()}) {
    JFS_RETURN_IF_ERROR(os::MakeDirectory(part));
  }
  JFS_RETURN_IF_ERROR(directory->LookAtPlace());
  return directory;
}

}  // namespace jfs::storage
