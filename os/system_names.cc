#include "os/system_names.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "core/base/concat.h"
#include "core/base/status_macros.h"

namespace jfs::os {
namespace {

constexpr size_t kMaxNameBuffer = 1 << 20;

// Calls a function such as getpwnam_r, with a larger buffer until it is large enough. Returns false
// if there is no such entry, and an error if the name service has failed.
template <typename Entry, typename Call>
absl::StatusOr<bool> Ask(Call call, Entry* entry, std::vector<char>* buffer) {
  buffer->resize(4096);
  while (true) {
    Entry* found = nullptr;
    const int error = call(entry, buffer->data(), buffer->size(), &found);
    switch (error) {
      case 0:
        return found != nullptr;
      // Some name services return these if there is no such entry (getpwnam(3)).
      case ENOENT:
      case ESRCH:
      case EBADF:
      case EPERM:
        return false;
      case EINTR:
        continue;
      case ERANGE:
        if (buffer->size() < kMaxNameBuffer) {
          buffer->resize(buffer->size() * 2);
          continue;
        }
        [[fallthrough]];
      default:
        return absl::ErrnoToStatus(error, "cannot ask the system's name service");
    }
  }
}

}  // namespace

std::string MachineName() {
  char name[256] = {};
  if (gethostname(name, sizeof(name) - 1) != 0) return "localhost";
  return name;
}

std::string ProcessUser() {
  passwd account;
  std::vector<char> buffer;
  const auto by_id = [](passwd* entry, char* data, size_t size, passwd** found) {
    return getpwuid_r(geteuid(), entry, data, size, found);
  };
  return Ask<passwd>(by_id, &account, &buffer).value_or(false) ? account.pw_name
                                                               : Concat(geteuid());
}

absl::StatusOr<std::vector<std::string>> SystemGroups(const std::string& user) {
  passwd account;
  std::vector<char> buffer;
  const auto by_name = [&](passwd* entry, char* data, size_t size, passwd** found) {
    return getpwnam_r(user.c_str(), entry, data, size, found);
  };
  JFS_ASSIGN_OR_RETURN(const bool known, Ask<passwd>(by_name, &account, &buffer));
  if (!known) return std::vector<std::string>();
  int count = 64;
  std::vector<gid_t> ids(static_cast<size_t>(count));
  while (getgrouplist(user.c_str(), account.pw_gid, ids.data(), &count) < 0) {
    if (static_cast<size_t>(count) <= ids.size()) {
      return absl::UnavailableError("the system's name service returns no list of groups");
    }
    ids.resize(static_cast<size_t>(count));
  }
  ids.resize(static_cast<size_t>(count));
  // The primary group must be first, whatever order the system returns.
  std::stable_partition(ids.begin(), ids.end(), [&](gid_t id) { return id == account.pw_gid; });
  std::vector<std::string> out;
  for (const gid_t id : ids) {
    group entry;
    std::vector<char> group_buffer;
    const auto by_id = [&](group* g, char* data, size_t size, group** found) {
      return getgrgid_r(id, g, data, size, found);
    };
    JFS_ASSIGN_OR_RETURN(const bool named, Ask<group>(by_id, &entry, &group_buffer));
    std::string name = named ? entry.gr_name : Concat(id);
    if (std::find(out.begin(), out.end(), name) == out.end()) out.push_back(std::move(name));
  }
  return out;
}

}  // namespace jfs::os
