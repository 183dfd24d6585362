#include "os/posix.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include "absl/strings/str_cat.h"

#include "core/base/status_macros.h"

namespace jfs::os {

std::string ErrnoText(int error_number) {
  return absl::StrCat(std::generic_category().message(error_number), " (", error_number, ")");
}

absl::Status ErrnoStatus(int error_number, const std::string& what, const std::string& path) {
  absl::StatusCode code = absl::StatusCode::kInternal;
  switch (error_number) {
    case ENOENT:
      code = absl::StatusCode::kNotFound;
      break;
    case EEXIST:
      code = absl::StatusCode::kAlreadyExists;
      break;
    case EACCES:
    case EPERM:
      code = absl::StatusCode::kPermissionDenied;
      break;
    case ENOSPC:
    case EDQUOT:
      code = absl::StatusCode::kResourceExhausted;
      break;
    case EROFS:
    case ENOTDIR:
      code = absl::StatusCode::kFailedPrecondition;
      break;
    case EIO:
      code = absl::StatusCode::kUnavailable;
      break;
    default:
      break;
  }
  return absl::Status(code,
                      absl::StrCat("cannot ", what, " ", path, ": ", ErrnoText(error_number)));
}

std::string JoinPath(const std::string& directory, const std::string& name) {
  return absl::StrCat(directory, "/", name);
}

bool IsPlainName(std::string_view name) {
  return !name.empty() && name.size() <= 255 && name != "." && name != ".." &&
         name.find('/') == std::string_view::npos && name.find('\0') == std::string_view::npos;
}

absl::StatusOr<UniqueFd> OpenDirectory(const std::string& path) {
  UniqueFd fd(open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!fd.valid()) return ErrnoStatus(errno, "open directory", path);
  return fd;
}

absl::Status SyncDirectory(int directory_fd, const std::string& path) {
  if (fsync(directory_fd) != 0) return ErrnoStatus(errno, "sync directory", path);
  return absl::OkStatus();
}

absl::Status MakeDirectory(const std::string& path) {
  if (mkdir(path.c_str(), 0750) != 0) {
    if (errno != EEXIST) return ErrnoStatus(errno, "create directory", path);
    struct stat info;
    if (stat(path.c_str(), &info) != 0) return ErrnoStatus(errno, "look at", path);
    if (!S_ISDIR(info.st_mode)) return ErrnoStatus(ENOTDIR, "use as a directory", path);
    // The process that created it may have ended before it synced the parent. Then a power cut
    // could remove the directory with everything in it. So sync the parent now.
  }
  const size_t slash = path.rfind('/');
  const std::string parent = slash == std::string::npos ? "." : path.substr(0, slash + 1);
  JFS_ASSIGN_OR_RETURN(UniqueFd fd, OpenDirectory(parent));
  return SyncDirectory(fd.get(), parent);
}

absl::StatusOr<std::string> ReadSmallFile(const std::string& path, uint64_t max_bytes) {
  UniqueFd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd.valid()) return ErrnoStatus(errno, "open", path);
  std::string content(max_bytes + 1, '\0');
  uint64_t got = 0;
  if (int error = ReadAt(fd.get(), 0, content.data(), content.size(), &got)) {
    return ErrnoStatus(error, "read", path);
  }
  if (got > max_bytes) {
    return absl::DataLossError(
        absl::StrCat(path, " is larger than the ", max_bytes, " bytes it may have"));
  }
  content.resize(got);
  return content;
}

absl::Status ReplaceFile(const std::string& directory, const std::string& name,
                         std::string_view content) {
  const std::string path = JoinPath(directory, name);
  const std::string temporary = path + ".new";
  UniqueFd fd(open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640));
  if (!fd.valid()) return ErrnoStatus(errno, "create", temporary);
  if (int error = WriteAt(fd.get(), 0, content.data(), content.size())) {
    return ErrnoStatus(error, "write", temporary);
  }
  if (fsync(fd.get()) != 0) return ErrnoStatus(errno, "sync", temporary);
  if (rename(temporary.c_str(), path.c_str()) != 0) return ErrnoStatus(errno, "rename", temporary);
  JFS_ASSIGN_OR_RETURN(UniqueFd parent, OpenDirectory(directory));
  return SyncDirectory(parent.get(), directory);
}

int ReadAt(int fd, uint64_t offset, char* to, uint64_t bytes, uint64_t* bytes_read) {
  *bytes_read = 0;
  while (*bytes_read < bytes) {
    const ssize_t got =
        pread(fd, to + *bytes_read, bytes - *bytes_read, static_cast<off_t>(offset + *bytes_read));
    if (got < 0) {
      if (errno == EINTR) continue;
      return errno;
    }
    if (got == 0) break;
    *bytes_read += static_cast<uint64_t>(got);
  }
  return 0;
}

int WriteAt(int fd, uint64_t offset, const char* from, uint64_t bytes) {
  uint64_t done = 0;
  while (done < bytes) {
    const ssize_t put = pwrite(fd, from + done, bytes - done, static_cast<off_t>(offset + done));
    if (put < 0) {
      if (errno == EINTR) continue;
      return errno;
    }
    if (put == 0) return EIO;
    done += static_cast<uint64_t>(put);
  }
  return 0;
}

int WritePartsAt(int fd, uint64_t offset, std::span<const std::string_view> parts) {
  constexpr size_t kMostAtOnce = 64;
  while (!parts.empty()) {
    const auto now = parts.first(std::min(parts.size(), kMostAtOnce));
    std::array<iovec, kMostAtOnce> vectors;
    for (size_t i = 0; i < now.size(); ++i) {
      vectors[i] = {const_cast<char*>(now[i].data()), now[i].size()};
    }
    const ssize_t put =
        pwritev(fd, vectors.data(), static_cast<int>(now.size()), static_cast<off_t>(offset));
    if (put < 0 && errno != EINTR) return errno;
    // The kernel may stop early. If there is a reason, it shows in the next attempt.
    uint64_t done = put < 0 ? 0 : static_cast<uint64_t>(put);
    for (const std::string_view part : now) {
      const uint64_t skipped = std::min<uint64_t>(done, part.size());
      done -= skipped;
      const int error = WriteAt(fd, offset + skipped, part.data() + skipped, part.size() - skipped);
      if (error != 0) return error;
      offset += part.size();
    }
    parts = parts.subspan(now.size());
  }
  return 0;
}

}  // namespace jfs::os
