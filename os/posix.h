#ifndef OS_POSIX_H_
#define OS_POSIX_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#include "os/unique_fd.h"

// System calls on files. Errors say what was tried on which path.
namespace jfs::os {

// Returns a text such as "No space left on device (28)".
std::string ErrnoText(int error_number);

// Returns "cannot <what> <path>: <errno text>" with the closest code: NotFound, AlreadyExists,
// PermissionDenied, ResourceExhausted for ENOSPC and EDQUOT, FailedPrecondition for a read-only
// file system, Unavailable for EIO, else Internal.
absl::Status ErrnoStatus(int error_number, const std::string& what, const std::string& path);

std::string JoinPath(const std::string& directory, const std::string& name);

// Returns whether `name` can only mean a file directly inside a directory: not empty, no '/', no
// NUL, not "." or "..", at most 255 bytes. Check names from a peer with it before they become part
// of a path.
bool IsPlainName(std::string_view name);

absl::StatusOr<UniqueFd> OpenDirectory(const std::string& path);
// Makes the names in an open directory durable.
absl::Status SyncDirectory(int directory_fd, const std::string& path);
// Creates a directory, unless it exists, and makes its name durable. The parent must exist.
absl::Status MakeDirectory(const std::string& path);

// Returns the content of a small file. NotFound if there is none.
absl::StatusOr<std::string> ReadSmallFile(const std::string& path, uint64_t max_bytes);
// Creates or replaces `directory`/`name`. After a crash the file has either its old content or all
// of `content`. The change is durable when the call returns.
absl::Status ReplaceFile(const std::string& directory, const std::string& name,
                         std::string_view content);

// These read and write all bytes, and return 0 or the errno. ReadAt sets `*bytes_read`, which is
// smaller than `bytes` only at the end of the file.
int ReadAt(int fd, uint64_t offset, char* to, uint64_t bytes, uint64_t* bytes_read);
int WriteAt(int fd, uint64_t offset, const char* from, uint64_t bytes);
// Writes all parts one behind the other, with as few system calls as possible.
int WritePartsAt(int fd, uint64_t offset, std::span<const std::string_view> parts);

}  // namespace jfs::os

#endif  // OS_POSIX_H_
